package deps

import (
	"context"
	"path"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"github.com/BurntSushi/toml"

	"paxbank/client/input/project"
	"paxbank/client/support/sandbox"
)

var (
	// requirement matches a name with extras, versions and markers (PEP 508), and no option, URL or path.
	requirement = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*( *\[[\w, .-]*\])?( *[(<>=!~][\w.*+<>=!~,() ]*)?( *;[\w.<>=!~'"() ]*)?$`)
	// remoteRequirement matches a package at a URL. It is declared like any other, although few suites permit it.
	remoteRequirement = regexp.MustCompile(`^([A-Za-z0-9][\w.-]* *@ *)?(git\+|https?://)\S+$`)
	// afterRequirement matches a comment, hashes or a line continuation.
	afterRequirement = regexp.MustCompile(`\s(#|--|\\).*`)
	makesVenv        = regexp.MustCompile(`-m +venv\b|\bvirtualenv\b`)
)

// IsRequirement reports whether a line names a Python package of the registry, such as grpcio>=1.60.
func IsRequirement(line string) bool { return requirement.MatchString(line) }

// targetSite, in privateDir, has the packages where python3 is that of a virtual environment.
const targetSite = "python-site"

// pipInstall installs for the user. A virtual environment of the project does not see that, so its pip installs
// the same packages again, with their programs.
const pipInstall = `python3 -c 'import site; exit(not site.ENABLE_USER_SITE)' && set -- --user "$@" ||
	set -- --upgrade --target ` + privateDir + "/" + targetSite + ` "$@"
` + breakPackages + ` exec python3 -m pip install --prefer-binary --no-warn-script-location "$@"`

// pipDryRun succeeds if python3 has some requirements. A virtual environment may have no pip, and then that of its
// installation looks into it. --isolated: a setting may name a folder from which pip would install them.
const pipDryRun = `set -- --isolated install --dry-run --no-index --break-system-packages "$@"
python3 -c 'import pip' 2>/dev/null && exec python3 -m pip "$@"
exec "$(python3 -c 'import sys; print(sys._base_executable)')" -m pip --python "$(command -v python3)" "$@"`

// maxPipTries is enough to find three bad lines among a hundred.
const maxPipTries = 40

func (s *source) usesPython() bool {
	return len(s.find("*.py")) > 0 || strings.Contains(s.build, "pip")
}

// pythonCommand matches a command that runs Python, and the first line of a Python script.
var pythonCommand = regexp.MustCompile(`(?i)python|\b(pip[\d.x]*|pipenv|py|pypy3?|pytest|poetry|uv|uvicorn|gunicorn|flask)\b`)

// mayStartPython reports whether the text that starts a project may run Python. Any text may do so if most of the
// project's own source files are Python: it can name a program that a package installs, or not be known yet.
func (s *source) mayStartPython(start string) bool {
	if pythonCommand.MatchString(start) {
		return true
	}

	python, other := 0, 0
	for _, file := range s.files {
		switch {
		case isThirdParty(file):
		case path.Ext(file) == ".py":
			python++
		case project.IsSourceFile(path.Base(file)):
			other++
		}
	}
	return python > other
}

// pythonFiles returns the files that declare Python packages, whether the project needs them or not.
func (s *source) pythonFiles() []string {
	return slices.Concat(s.find(requirementFiles), s.find("pyproject.toml"))
}

const requirementFiles = "[Rr]equirement*.[Tt][Xx][Tt]"

func (s *source) runsPython() bool { return pythonCommand.MatchString(s.build + s.start) }

// neededPythonFiles returns the files whose packages are installed. A project in C++ needs none for its plotting script.
func (s *source) neededPythonFiles() []string {
	if !s.runsPython() {
		return nil
	}
	declaresNothing := func(file string) bool { return len(s.requirements(file)) == 0 }
	return slices.DeleteFunc(s.projects(requirementFiles, "pyproject.toml"), declaresNothing)
}

// providePython installs what the project declares, before its build: that may need it and not install it.
func (s *Supplier) providePython(ctx context.Context) {
	if !s.copy.usesPython() {
		return
	}
	files := s.copy.neededPythonFiles()
	tries := maxPipTries
	if takesSuitePackages(files) {
		s.problem(suitePackages, s.installLines(ctx, s.PythonPackages, &tries))
	}
	// The last version of a package stays.
	for _, file := range slices.Backward(files) {
		s.Progress("installing Python packages")
		// pip follows the files that one includes. It cannot install only the dependencies of a pyproject.toml.
		if path.Ext(file) == ".toml" || s.pip(ctx, "-r", "./"+file) != "" {
			s.problem(file, s.installLines(ctx, s.copy.requirements(file), &tries))
		}
	}
}

// suitePackages is the field of a suite that stands in for a project's own files.
const suitePackages = "python_packages"

// takesSuitePackages reports whether a project with these files declares nothing itself. A file deep inside may be that
// of a library which the student has copied.
func takesSuitePackages(files []string) bool {
	return !slices.ContainsFunc(files, func(file string) bool { return strings.Count(file, "/") <= 1 })
}

// lacksPython returns a file that declares a package which programs do not have, or "". The suite's `tools` may have it.
func (s *Supplier) lacksPython(ctx context.Context) string {
	if !s.copy.usesPython() || !s.copy.runsPython() {
		return ""
	}
	files := s.copy.neededPythonFiles()
	if takesSuitePackages(files) && len(s.PythonPackages) > 0 && !s.hasPython(ctx, s.PythonPackages) {
		return suitePackages
	}
	for _, file := range files {
		if !s.hasPython(ctx, s.copy.requirements(file)) {
			return file
		}
	}
	return ""
}

// hasPython asks pip, which knows versions and markers, whether requirements are met as things are.
func (s *Supplier) hasPython(ctx context.Context, requirements []string) bool {
	step := s.step(append([]string{"sh", "-c", pipDryRun, "pip"}, requirements...))
	o, err := s.inCopy(ctx, step, s.installEnv)
	return err == nil && o.Cause == sandbox.Succeeded
}

func (s *Supplier) pip(ctx context.Context, args ...string) (why string) {
	return s.install(ctx, append([]string{"sh", "-c", pipInstall, "pip"}, args...)...)
}

// installLines installs as many requirements as it can, and says what is missing. pip freeze on Windows lists
// packages that exist nowhere else, and the project does without them.
func (s *Supplier) installLines(ctx context.Context, lines []string, tries *int) (why string) {
	if len(lines) == 0 {
		return ""
	}
	*tries--
	why = s.pip(ctx, lines...)
	if why == "" {
		return ""
	}
	if len(lines) == 1 || *tries <= 0 || ctx.Err() != nil {
		return strings.Join(lines, ", ") + ": " + why
	}
	half := len(lines) / 2
	both := []string{s.installLines(ctx, lines[:half], tries), s.installLines(ctx, lines[half:], tries)}
	return strings.Trim(strings.Join(both, "; "), "; ")
}

// maxTOMLNesting bounds the characters that can open a level. The decoder has no limit of its own, and its
// memory grows with the square of the depth.
const maxTOMLNesting = 2000

// requirements returns the packages that a file asks for, and the files that it includes.
func (s *source) requirements(file string) (required []string) {
	text := s.read(file)
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	if path.Ext(file) == ".toml" {
		var p struct {
			Project struct{ Dependencies []string }
		}
		if strings.Count(text, "[")+strings.Count(text, "{")+strings.Count(text, ".") <= maxTOMLNesting {
			_, _ = toml.Decode(text, &p) // the build says what is wrong with it
		}
		lines = p.Project.Dependencies
	}
	for _, line := range lines {
		line = strings.TrimSpace(afterRequirement.ReplaceAllString(line, ""))
		if included, ok := strings.CutPrefix(line, "-r "); ok {
			required = append(required, "-r./"+path.Join(path.Dir(file), strings.TrimSpace(included)))
		} else if IsRequirement(line) || remoteRequirement.MatchString(line) {
			required = append(required, line)
		}
	}
	return required
}
