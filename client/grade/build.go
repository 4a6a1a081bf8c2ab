package grade

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"paxbank/client/launch"
	"paxbank/client/sandbox"
)

const buildLog = "build.log"

// maxBuilds is how often a submission is built at most. Each failed build must have led to more dependencies, or to bash.
const maxBuilds = 8

// build builds the copy. It returns false if the build failed or was interrupted.
func (s *submission) build(ctx context.Context, key string, how commands) (bool, error) {
	b := &Build{Key: key, Command: how.Build, OK: true}
	s.grade.Build = b
	if how.Build == "" {
		return true, nil
	}
	args, err := launch.Argv(how.Build)
	if err != nil {
		return false, &rejected{"build: " + err.Error()}
	}
	// A build has a limit of its own, and those that only find dependencies are part of fetching.
	s.time.stop()
	last, err := s.buildRepeatedly(ctx, args, how)
	s.time.spend(last.took)
	s.time.start()
	b.Log, b.Seconds, b.How, b.OK = buildLog, tidy(last.took.Seconds()), string(last.result), err == nil && last.result == sandbox.Success
	if err == nil && last.result.TimedOut() {
		err = s.overloaded()
	}
	switch {
	case b.OK:
		return true, nil
	case errors.Is(err, exec.ErrNotFound): // without a sandbox
		return false, &heldError{missingTool, err.Error()}
	case ctx.Err() != nil && !errors.Is(context.Cause(ctx), errSubmissionTime):
		s.grade.Build = nil
		return false, nil // interrupted: the sections stay open
	case err != nil: // the sandbox could not be set up, or the machine is busy
		s.grade.Build = nil
		return false, err
	}
	return false, s.judgeBuild(last, how)
}

// buildRun is one run of a build.
type buildRun struct {
	result sandbox.Result
	output string
	took   time.Duration
}

// buildRepeatedly builds until the build lacks nothing that can be provided, and returns the last run.
func (s *submission) buildRepeatedly(ctx context.Context, args []string, how commands) (buildRun, error) {
	start := time.Now()
	for n := 1; ; n++ {
		last, err := s.buildOnce(ctx, args, tolerant)
		if err == nil && last.result.TimedOut() && s.machine.sharedSince(time.Now().Add(-last.took)) { // other submissions may be why
			if err = errors.Join(removeAll(s.work), s.prepare(ctx, s.files, how)); err == nil {
				last, err = s.buildOnce(ctx, args, exclusive)
			}
		}
		if err != nil || last.result == sandbox.Success || n == maxBuilds || time.Since(start) > scaled(fetchLimit, s.factor) {
			return last, err
		}
		missed, toBash := s.deps.Missed(last.output), s.wantsBash(last.output)
		if !toBash && !slices.ContainsFunc(missed, func(c string) bool { return !slices.Contains(s.missed, c) }) {
			return last, nil
		}
		// In a new copy, since a build need not work a second time.
		s.missed, s.withBash = append(s.missed, missed...), s.withBash || toBash
		if err := errors.Join(removeAll(s.work), s.prepare(ctx, s.files, how)); err != nil || !toBash && !s.deps.Has(missed) {
			return last, err
		}
	}
}

func (s *submission) buildOnce(ctx context.Context, args []string, turn use) (buildRun, error) {
	s.progress(s.grade.Submission, "building")
	defer s.machine.hold(turn)()
	log := filepath.Join(s.resultDir(), buildLog)
	if s.FetchOnly { // the other belongs to the grade
		log = filepath.Join(s.resultDir(), "fetch-"+buildLog)
	}
	if err := os.RemoveAll(log); err != nil {
		return buildRun{}, err
	}
	policy := s.policy()
	policy.Work = s.work
	policy.Env = append(policy.Env, s.Machine.buildEnv(s.Suite)...)
	s.deps.Apply(policy)
	if s.withBash {
		if policy.Env = append(policy.Env, bashEnv()...); args[0] == "sh" {
			args = append([]string{"bash"}, args[1:]...)
		}
	}
	start := time.Now()
	result, err := sandbox.Run(ctx, sandbox.Step{
		Policy: policy, Args: args, Log: log, OwnNetwork: true, Timeout: scaled(min(s.Suite.Limits.Build, s.Suite.Limits.Submission), s.factor),
	})
	output, _ := os.ReadFile(log) // at most 1 MiB, and none if nothing started
	return buildRun{result, strings.ReplaceAll(plainOutput(string(output)), s.work, sandbox.WorkDir), time.Since(start)}, err
}

// judgeBuild returns a *rejected if there is evidence that a failed build is the submission's fault, and
// otherwise a *heldError.
func (s *submission) judgeBuild(a buildRun, how commands) error {
	hint := s.hintForBuild(a.output, how)
	nothingLacks := hint == nil && s.deps.Problems == nil
	if hint == nil || hint.Review != unclearRoot {
		evidence := ownFault(a.output, buildFacts{
			own:        s.ownFiles(),
			incomplete: func(name string) bool { return hint != nil || s.deps.Lacks(name) || s.generatesCode(name) },
		})
		if silent := strings.TrimSpace(a.output) == ""; evidence != "" || nothingLacks && (silent || a.result.Exceeded()) {
			return &rejected{"it did not build: " + string(a.result) + endOf(a.output, evidence)}
		}
	}
	switch {
	case hint != nil:
	case s.deps.Problems != nil:
		hint = &heldError{notFetchable, s.deps.Problems[0]}
	default:
		hint = &heldError{unexplainedBuild, keyLines(a.output)[0]}
	}
	own := []string{s.grade.Submission}
	for _, e := range s.files.entries {
		own = append(own, e.path)
	}
	return &heldBuild{
		heldError{hint.Review, string(a.result) + cmp.Or(endOf(a.output, hint.detail), "; "+hint.detail)},
		failureOf(cmp.Or(strings.TrimSpace(a.output), hint.detail), own),
	}
}

// heldBuild is the heldError of a failed build.
type heldBuild struct {
	heldError
	failure *Failure
}

// holdBuild puts a submission whose build waits for staff into the group of its failure.
func (s *submission) holdBuild(e *heldBuild) {
	s.hold(&e.heldError)
	for i := range s.grade.Sections {
		if r := &s.grade.Sections[i]; !r.Status.final() {
			r.Failure = e.failure
		}
	}
	s.grade.Override = s.Suite.overrideOf(s.grade)
}

const (
	// maxSource is the size above which a file is not taken for a student's source, in bytes.
	maxSource = 1 << 20
	// maxFilesRead bounds the names of an output that are looked up, and maxNamesakes the files for each.
	maxFilesRead = 30
	maxNamesakes = 10
)

// ownFiles returns buildFacts.own. A file is not the student's if the suite has provided it, the build has
// rewritten it, or it is a copy of a library.
func (s *submission) ownFiles() func(string) []ownFile {
	known := map[string][]ownFile{}
	// Scripts are repaired in the copy, and may get another first line.
	plain := func(text []byte) []byte {
		text = bytes.ReplaceAll(bytes.TrimPrefix(text, []byte("\ufeff")), []byte("\r"), nil)
		if bytes.HasPrefix(text, []byte("#!")) {
			_, text, _ = bytes.Cut(text, []byte("\n"))
		}
		return text
	}
	return func(file string) []ownFile {
		if _, ok := known[file]; ok || len(known) == maxFilesRead {
			return known[file]
		}
		known[file] = nil
		for _, name := range s.files.named(file) {
			if built := readRegular(s.work, name); built != nil && bytes.Equal(plain(built), plain(readRegular(s.root, name))) && !s.Suite.provides(name) {
				known[file] = append(known[file], ownFile{name, built})
			}
		}
		return known[file]
	}
}

// libraryDirs hold code that others wrote.
var libraryDirs = []string{"node_modules", "vendor", "site-packages"}

// named returns the files that a program may mean by a name, in whichever directory it ran.
func (h *fileSet) named(file string) (names []string) {
	file = path.Clean(strings.TrimSpace(file))
	exact, isExact := strings.CutPrefix(file, sandbox.WorkDir+"/")
	for strings.HasPrefix(file, "../") {
		file = file[len("../"):]
	}
	for _, e := range h.entries {
		matches := isExact && e.path == exact || strings.HasSuffix("/"+e.path, "/"+file)
		if matches && len(names) < maxNamesakes && !slices.ContainsFunc(strings.Split(e.path, "/"), func(dir string) bool { return slices.Contains(libraryDirs, dir) }) {
			names = append(names, e.path)
		}
	}
	return names
}

// readRegular returns the content of a file below dir, or nil. A build may have left anything in its place.
func readRegular(dir, name string) []byte {
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil
	}
	defer root.Close()
	if info, err := root.Lstat(name); err != nil || !info.Mode().IsRegular() || info.Size() > maxSource {
		return nil
	}
	content, _ := root.ReadFile(name) // what cannot be read is no evidence
	return content
}

func (s *Suite) provides(name string) bool {
	return slices.ContainsFunc(sortedKeys(s.Provide), func(provided string) bool { return strings.HasPrefix(name+"/", filepath.ToSlash(provided)+"/") })
}

// generatesCode reports whether a Java file may rely on methods that Lombok adds. Whether it does depends on the
// version of the JDK, and javac reports only the missing methods.
func (s *submission) generatesCode(name string) bool {
	return path.Ext(name) == ".java" && slices.ContainsFunc(s.files.entries, func(e entry) bool {
		return path.Ext(e.path) == ".java" && bytes.Contains(readRegular(s.root, e.path), []byte("import lombok"))
	})
}
