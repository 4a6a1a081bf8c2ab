package grade

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/deps"
	"paxbank/client/internal/intake"
	"paxbank/client/launch"
	"paxbank/client/yamlfile"
)

func (s *submission) notice(notes ...string) {
	for _, note := range notes {
		s.grade.Notices = append(s.grade.Notices, oneLine(note))
	}
}

// read finds the project in what was handed in, and returns its files and commands.
func (s *submission) read() (*fileSet, commands, error) {
	s.progress(s.grade.Submission, "reading")
	s.grade.Notices = nil
	supplied, err := s.Suite.suppliedConsole(s.grade.Submission)
	if err == nil {
		err = s.unpack()
	}
	if err == nil {
		err = s.enterProject(supplied)
	}
	if err != nil {
		return nil, commands{}, err
	}
	files, err := scan(s.root, s.Suite.Limits)
	if s.notice(files.noticesOrNone()...); err != nil {
		return nil, commands{}, err
	}
	how, notes, err := s.Suite.commandsOf(s.root, supplied)
	s.notice(notes...)
	return files, how, err
}

func (s *submission) unpack() (err error) {
	if s.unpacked, err = os.MkdirTemp(s.scratch, "archives-"); err != nil {
		return err
	}
	var notes []string
	limits := s.Suite.Limits
	s.root, notes, err = s.handedIn(s.dir).Unpack(s.unpacked, intake.Limits{Bytes: limits.Bytes, Files: limits.Files})
	s.notice(notes...)
	switch {
	case err == nil || machineFault(err):
		return err
	case errors.Is(err, intake.ErrTooLarge):
		return limits.tooLarge()
	case errors.Is(err, intake.ErrTooManyFiles):
		return limits.tooManyFiles()
	case errors.Is(err, os.ErrPermission) || errors.Is(err, os.ErrNotExist):
		return unreadable(".", err)
	}
	return &heldError{badArchive, err.Error()}
}

// enterProject moves root to the folder with the manifest or, without one, through the top folders.
func (s *submission) enterProject(supplied string) error {
	content := intake.Survey(s.root)
	manifests := content.Manifests
	if content.Link != "" && !content.HasSource && manifests == nil {
		return &heldError{elsewhere, content.Link}
	}
	if s.Suite.Manifest == ManifestIgnored {
		manifests = nil
	}
	inner := intake.Unwrap(s.root, s.Suite.mentions()+supplied)
	// A project that the suite's commands build may contain an example with a manifest.
	selfContained := (s.Suite.Node != "" || supplied != "") && intake.IsProject(filepath.Join(s.root, inner))
	switch {
	case len(manifests) == 1 && (!selfContained || manifests[0] == "."):
		inner = manifests[0]
	case len(manifests) > 1 && !selfContained && supplied == "":
		return &heldError{noCommands, "it has a " + ManifestFile + " in each of " + strings.Join(manifests, ", ")}
	}
	if inner != "." {
		s.root = filepath.Join(s.root, inner)
		s.notice("the project is in the folder " + inner)
	}
	return nil
}

// mentions returns the texts in which the suite may refer to the folders of a submission.
func (s *Suite) mentions() string {
	makefile, _ := os.ReadFile(s.Provide["Makefile"]) // most provide none
	return strings.Join(append(sortedKeys(s.Provide), s.Build, s.Node, s.Console, string(makefile), ""), "\n")
}

func (r *suiteReader) pythonPackages(f yamlfile.Fields, s *Suite) {
	if f["python_packages"] == nil {
		return
	}
	for _, n := range r.List(f["python_packages"], "python_packages") {
		if !deps.IsRequirement(n.Value) {
			r.Bad(n.Line, "python_packages: %q is not a package with an optional version, such as grpcio>=1.60", n.Value)
		}
		s.PythonPackages = append(s.PythonPackages, n.Value)
	}
}

// fetchLimit is the time for downloading and compiling the dependencies of one ecosystem.
const fetchLimit = 10 * time.Minute

// prepare makes the copy that is built: repaired, with the suite's files and its dependencies.
func (s *submission) prepare(ctx context.Context, files *fileSet, how commands) (err error) {
	s.progress(s.grade.Submission, "copying")
	if s.work, err = os.MkdirTemp(s.scratch, "work-"); err != nil {
		return err
	}
	if err := errors.Join(os.Chmod(s.work, 0o755), files.copyTo(s.root, s.work)); err != nil {
		return err
	}
	repairs, err := intake.Repair(s.work)
	if err = errors.Join(err, provide(s.Suite.Provide, s.work)); err != nil {
		return err
	}
	if s.withBash {
		if err := s.useBash(); err != nil {
			return err
		}
		repairs = append(repairs, "built with bash in the place of sh")
	}
	err = s.provideDependencies(ctx, how)
	s.grade.Repairs = nil
	for _, note := range slices.Concat(repairs, s.deps.Notes, s.deps.Problems) {
		s.grade.Repairs = append(s.grade.Repairs, oneLine(note))
	}
	return err
}

func (s *submission) provideDependencies(ctx context.Context, how commands) (err error) {
	if s.Dependencies == "" {
		return nil
	}
	log := filepath.Join(s.resultDir(), "fetch.log")
	if s.missed == nil {
		if err := os.RemoveAll(log); err != nil {
			return err
		}
	}
	defer s.machine.hold(tolerant)() // compiling would disturb a measurement
	policy := s.policy()
	policy.Env = append(policy.Env, s.Machine.buildEnv(s.Suite)...)
	s.deps, err = deps.Provide(ctx, deps.Request{
		Store: abs(s.Dependencies), Work: s.work, Commands: strings.Join(append([]string{how.Build, how.Node}, s.Suite.Env...), "\n"),
		PythonPackages: s.Suite.PythonPackages, Missed: s.missed,
		Fetch: s.Fetch, Policy: *policy, Timeout: scaled(fetchLimit, s.factor), Log: log,
		Progress: func(text string) { s.progress(s.grade.Submission, text) },
	})
	return err
}

// clear removes the copies. If that fails, the scratch directory is removed later, and
// errors are reported then.
func (s *submission) clear() { _, _ = removeAll(s.work), removeAll(s.unpacked) }

// fetchAll fetches the dependencies of all submissions, and changes no grade.
func (g *grader) fetchAll(ctx context.Context) error {
	for _, dir := range g.Submissions {
		s := &submission{grader: g, dir: dir, grade: g.newGrade(filepath.Base(dir), nil)}
		if err := errors.Join(ctx.Err(), os.MkdirAll(s.resultDir(), 0o755)); err != nil {
			return err
		}
		files, how, err := s.read()
		if files != nil { // its commands can still be supplied
			s.files = files
			err = s.prepare(ctx, files, how)
		}
		if args, invalid := launch.Argv(how.Build); err == nil && invalid == nil && how.Build != "" && s.deps.LearnsFromBuilds() {
			_, err = s.buildRepeatedly(ctx, args, how)
		}
		s.clear()
		result := "ready"
		if err != nil {
			result = err.Error()
		} else if s.deps.Problems != nil {
			result = strings.Join(s.deps.Problems, "; ")
		}
		g.handled++
		g.progress(s.grade.Submission, "")
		g.Progress("")
		g.Note("%s", oneLine(fmt.Sprintf("%d of %d: %s: %s", g.handled, len(g.Submissions), s.grade.Submission, result)))
	}
	return nil
}
