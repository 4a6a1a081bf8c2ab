package deps

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/BurntSushi/toml"

	"paxbank/client/sandbox"
)

var (
	// requirement matches a name with extras, versions and markers (PEP 508), and no option, URL or path.
	requirement = regexp.MustCompile(`^[A-Za-z0-9][\w.-]*( *\[[\w, .-]*\])?( *[(<>=!~][\w.*+<>=!~,() ]*)?( *;[\w.<>=!~'"() ]*)?$`)
	// afterRequirement matches a comment, hashes or a line continuation.
	afterRequirement = regexp.MustCompile(`\s(#|--|\\).*`)
)

// IsRequirement reports whether a line names a Python package of the registry, such as grpcio>=1.60.
func IsRequirement(line string) bool { return requirement.MatchString(line) }

const (
	requirementsFile = "requirements.txt"
	// maxRequirementFiles is how many files of a submission are fetched, the most relevant first.
	maxRequirementFiles = 10
)

var (
	pipInstall = regexp.MustCompile(`\bpip[\d.]* +install +([^\n;&|#]*)`)
	// included matches the option by which a command or a file of requirements reads another.
	included = regexp.MustCompile(`(?m)(?:^|\s)(?:-r|--requirement)[ =]*["']?([\w./-]+)`)
)

// relevance says how likely a build reads a file of requirements.
type relevance int

const (
	named  relevance = iota // the commands name its path, or change to its directory
	atTop                   // of the submission
	beside                  // the commands name something in its directory
	stray
)

func (s *source) relevanceOf(file string) relevance {
	switch dir := path.Dir(file); {
	case s.mentions(file) || s.mentions("cd "+dir) || s.mentions("cd ./"+dir) || s.mentions("-C "+dir):
		return named
	case dir == ".":
		return atTop
	case s.mentions(dir):
		return beside
	}
	return stray
}

// declarePython declares every file by itself, so that one which the build never reads cannot spoil another.
// Where two have the same package, programs import that of the first.
func declarePython(src *source) (list []declaration) {
	var direct, patterns []string
	for _, m := range pipInstall.FindAllStringSubmatch(src.commands, maxProjects) {
		direct = append(direct, namedPackages(m[1])...)
		for _, option := range included.FindAllStringSubmatch(m[1], maxProjects) {
			patterns = append(patterns, path.Base(option[1]))
		}
	}
	slices.Sort(patterns)
	patterns = slices.Compact(patterns)
	files := src.projectFiles(append(patterns[:min(len(patterns), maxRequirementFiles)], "[Rr]equirement*.[Tt][Xx][Tt]", "pyproject.toml")...)
	if len(files) == 0 && direct == nil && (src.request.PythonPackages == nil || len(src.find("*.py")) == 0) {
		return nil
	}
	slices.SortFunc(files, func(a, b string) int { return cmp.Or(depth(a)-depth(b), cmp.Compare(a, b)) })
	files = slices.Compact(files)
	rank := map[string]relevance{}
	for _, file := range files {
		rank[file] = src.relevanceOf(file)
	}
	// After `cd lab3`, the name requirements.txt is not that of the file at the top.
	slices.SortStableFunc(files, func(a, b string) int {
		if rank[a] == named && rank[b] == named {
			return depth(b) - depth(a)
		}
		return int(rank[a] - rank[b])
	})
	declare := func(lines []string) {
		slices.Sort(lines)
		d := declaration{requirementsFile: strings.Join(slices.Compact(lines), "\n")}
		if lines != nil && len(list) < maxRequirementFiles && !slices.ContainsFunc(list, func(other declaration) bool { return maps.Equal(d, other) }) {
			list = append(list, d)
		}
	}
	declareFiles := func(strays bool) {
		for _, file := range files {
			if strays == (rank[file] == stray) {
				declare(src.requirements(file, map[string]bool{}))
			}
		}
	}
	declareFiles(false)
	declare(direct)
	declaresNothing := list == nil
	declareFiles(true)
	if declaresNothing {
		list = list[:min(len(list), maxRequirementFiles-1)]
		declare(slices.Clone(src.request.PythonPackages))
	}
	if list == nil {
		return []declaration{{}}
	}
	return list
}

// namedPackages returns the packages among the arguments of pip install.
func namedPackages(arguments string) (packages []string) {
	flags := []string{"-q", "-qq", "--quiet", "-U", "--upgrade", "--user", "--no-cache-dir", "--break-system-packages"}
	isValue := false // of an option
	for argument := range strings.FieldsSeq(arguments) {
		argument = strings.Trim(argument, `"'`)
		if strings.ContainsAny(argument[:min(1, len(argument))], "<>") || strings.HasPrefix(argument, "2>") {
			break
		}
		if isFile := path.Ext(argument) == ".whl" || path.Ext(argument) == ".gz"; !isValue && !isFile && argument != "pip" && IsRequirement(argument) {
			packages = append(packages, argument)
		}
		isValue = strings.HasPrefix(argument, "-") && !strings.Contains(argument, "=") && !slices.Contains(flags, argument)
	}
	return packages
}

// requirements returns the packages that a file and those that it includes ask of the registry.
func (s *source) requirements(file string, read map[string]bool) (required []string) {
	if read[file] || len(read) > maxRequirementFiles {
		return nil
	}
	read[file] = true
	text := s.read(file)
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	if path.Ext(file) == ".toml" {
		var p struct {
			Project     struct{ Dependencies []string }
			BuildSystem struct{ Requires []string } `toml:"build-system"`
		}
		if err := decodeTOML(text, &p); err != nil {
			s.skip(file, err)
		}
		lines = slices.Concat(p.Project.Dependencies, p.BuildSystem.Requires)
	}
	for _, line := range lines {
		if m := included.FindStringSubmatch(line); m != nil && strings.HasPrefix(line, "-") {
			required = append(required, s.requirements(path.Join(path.Dir(file), m[1]), read)...)
		} else if line = strings.TrimSpace(afterRequirement.ReplaceAllString(line, "")); IsRequirement(line) {
			required = append(required, line)
		}
	}
	return required
}

// maxTOMLNesting bounds the characters that can open a level. The decoder has no limit of its own, and its
// memory grows with the square of the depth.
const maxTOMLNesting = 2000

func decodeTOML(text string, to any) error {
	if strings.Count(text, "[")+strings.Count(text, "{")+strings.Count(text, ".") > maxTOMLNesting {
		return errors.New("it is too large")
	}
	_, err := toml.Decode(text, to)
	return err
}

func fetchPython(ctx context.Context, f *fetcher) error {
	configured := map[string]string{}
	for line := range strings.Lines(setting(ctx, "python3", "-m", "pip", "config", "list")) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), "=")
		configured[key] = strings.TrimSpace(strings.ReplaceAll(strings.Trim(value, `'"`), `\n`, " "))
	}
	for variable, key := range map[string]string{"PIP_INDEX_URL": "index-url", "PIP_EXTRA_INDEX_URL": "extra-index-url", "PIP_TRUSTED_HOST": "trusted-host"} {
		if value := cmp.Or(os.Getenv(variable), configured["global."+key]); value != "" {
			f.setenv(variable + "=" + value)
		}
	}
	// Only wheels: to learn what a source package needs, pip would run its setup.py.
	f.setenv("PIP_ONLY_BINARY=:all:", "PIP_DISABLE_PIP_VERSION_CHECK=1", "PIP_RETRIES=2")
	required, refused := f.downloadWheels(ctx, nil, strings.Split(f.declared[requirementsFile], "\n"), new(maxPipTries))
	if refused != nil {
		f.gaps = append(f.gaps, gap{Dir: ".", Why: fmt.Sprintf("%s (see %s)", strings.Join(refused, ", "), filepath.Base(f.log))})
	}
	if required == nil {
		return nil
	}
	return f.offline(ctx, append([]string{"python3", "-m", "pip", "install", "--no-index", "--find-links", wheelsDir, "--target", outDir + "/site"}, required...)...)
}

const (
	wheelsDir = outDir + "/wheels"
	// maxPipTries is enough to find three bad lines among a hundred.
	maxPipTries = 40
)

// downloadWheels adds lines to the requirements that are known to work together. If pip refuses them, it tries
// each half: pip freeze on Windows lists packages that exist nowhere else, and the project does without them.
func (f *fetcher) downloadWheels(ctx context.Context, known, lines []string, tries *int) (required, refused []string) {
	if *tries--; *tries < 0 {
		return known, lines
	}
	all := slices.Concat(known, lines)
	if f.online(ctx, append([]string{"python3", "-m", "pip", "download", "--dest", wheelsDir}, all...)...) == nil {
		return all, nil
	}
	if len(lines) == 1 {
		return known, lines
	}
	known, first := f.downloadWheels(ctx, known, lines[:len(lines)/2], tries)
	known, second := f.downloadWheels(ctx, known, lines[len(lines)/2:], tries)
	return known, slices.Concat(first, second)
}

func usePython(layers []*layer, src *source, env *Environment) error {
	if src.request.Policy.Mode == sandbox.None && layers == nil { // the build has the network, and the system's packages to break
		return nil
	}
	var sites, wheels []string
	for _, l := range layers {
		env.visible = append(env.visible, l.dir)
		sites, wheels = append(sites, filepath.Join(l.dir, "site")), append(wheels, fileURL(filepath.Join(l.dir, "wheels")))
	}
	env.pythonPath = strings.Join(sites, string(os.PathListSeparator))
	// Debian's pip refuses to run outside of a virtual environment, even with nothing to install.
	env.writableEnv = append(env.writableEnv, "PIP_BREAK_SYSTEM_PACKAGES=1")
	if layers != nil {
		env.writableEnv = append(env.writableEnv, "PIP_NO_INDEX=1", "PIP_FIND_LINKS="+strings.Join(wheels, " "))
	}
	return nil
}
