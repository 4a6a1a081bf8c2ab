package build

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

	"paxbank/client/internal/grading/disk"
	"paxbank/client/internal/grading/machine"
	"paxbank/client/internal/grading/score"
	"paxbank/client/internal/grading/source"
	"paxbank/client/launch"
	"paxbank/client/sandbox"
)

const buildLog = "build.log"

// MaxBuilds is how often a submission is built at most. Each failed build must have led to more dependencies, or to bash.
const MaxBuilds = 8

// Build builds the copy. It returns no result if the build was interrupted or could not be tried. clock is the time
// of the submission.
func (c *Copy) Build(ctx context.Context, clock *machine.Allowance) (*score.Build, error) {
	b := &score.Build{Command: c.Commands.Build, OK: true}
	if b.Command == "" {
		return b, c.share()
	}
	args, err := launch.Argv(b.Command)
	if err != nil {
		return b, &score.RejectedError{Why: "build: " + err.Error()}
	}
	// A build has a limit of its own, and those that only find dependencies are part of fetching.
	clock.Stop()
	last, err := c.buildRepeatedly(ctx, args)
	clock.Spend(last.took)
	clock.Start()
	b.Log, b.Seconds, b.How = buildLog, score.Tidy(last.took.Seconds()), string(last.result)
	b.OK = err == nil && last.result == sandbox.Success
	if err == nil && last.result.TimedOut() {
		err = c.Overloaded()
	}
	switch {
	case b.OK:
		return b, c.share()
	case errors.Is(err, exec.ErrNotFound): // without a sandbox
		return b, &score.HeldError{Review: score.MissingTool, Detail: err.Error()}
	case ctx.Err() != nil && !errors.Is(context.Cause(ctx), machine.ErrSubmissionTime):
		return nil, nil // interrupted: the sections stay open
	case err != nil: // the sandbox could not be set up, or the machine is busy
		return nil, err
	}
	return b, c.judgeBuild(last)
}

// buildRun is one run of a build.
type buildRun struct {
	result sandbox.Result
	output string
	took   time.Duration
}

// buildRepeatedly builds until the build lacks nothing that can be provided, and returns the last run.
func (c *Copy) buildRepeatedly(ctx context.Context, args []string) (buildRun, error) {
	start := time.Now()
	for n := 1; ; n++ {
		last, err := c.buildOnce(ctx, args, machine.Tolerant)
		if err == nil && last.result.TimedOut() && c.Turns.SharedSince(time.Now().Add(-last.took)) { // other submissions may be why
			if err = errors.Join(disk.RemoveAll(c.Work), c.Prepare(ctx)); err == nil {
				last, err = c.buildOnce(ctx, args, machine.Exclusive)
			}
		}
		if err != nil || last.result == sandbox.Success || n == MaxBuilds || time.Since(start) > machine.Scaled(FetchLimit, c.Factor) {
			return last, err
		}
		missed, toBash := c.deps.Missed(last.output), c.wantsBash(last.output)
		if !toBash && !slices.ContainsFunc(missed, func(name string) bool { return !slices.Contains(c.missed, name) }) {
			return last, nil
		}
		// In a new copy, since a build need not work a second time.
		c.missed, c.withBash = append(c.missed, missed...), c.withBash || toBash
		if err := errors.Join(disk.RemoveAll(c.Work), c.Prepare(ctx)); err != nil || !toBash && !c.deps.Has(missed) {
			return last, err
		}
	}
}

func (c *Copy) buildOnce(ctx context.Context, args []string, turn machine.Use) (buildRun, error) {
	c.Progress("building")
	defer c.Turns.Hold(turn)()
	log := filepath.Join(c.Logs, buildLog)
	if c.FetchOnly { // the other belongs to the grade
		log = filepath.Join(c.Logs, "fetch-"+buildLog)
	}
	if err := os.RemoveAll(log); err != nil {
		return buildRun{}, err
	}
	policy := c.Policy()
	policy.Work = c.Work
	policy.Env = append(policy.Env, c.Machine.BuildEnv(c.Suite)...)
	c.deps.Apply(policy)
	if c.withBash {
		if policy.Env = append(policy.Env, bashEnv()...); args[0] == "sh" {
			args = append([]string{"bash"}, args[1:]...)
		}
	}
	start := time.Now()
	result, err := sandbox.Run(ctx, sandbox.Step{
		Policy: policy, Args: args, Log: log, OwnNetwork: true, Timeout: machine.Scaled(min(c.Suite.Limits.Build, c.Suite.Limits.Submission), c.Factor),
	})
	output, _ := os.ReadFile(log) // at most 1 MiB, and none if nothing started
	return buildRun{result, strings.ReplaceAll(plainOutput(string(output)), c.Work, sandbox.WorkDir), time.Since(start)}, err
}

// judgeBuild returns a *rejected if there is evidence that a failed build is the submission's fault, and
// otherwise a *heldError.
func (c *Copy) judgeBuild(a buildRun) error {
	hint := c.hintForBuild(a.output)
	nothingLacks := hint == nil && c.deps.Problems == nil
	if hint == nil || hint.Review != score.UnclearRoot {
		evidence := ownFault(a.output, buildFacts{
			own:        c.ownFiles(),
			incomplete: func(name string) bool { return hint != nil || c.deps.Lacks(name) || c.generatesCode(name) },
		})
		if silent := strings.TrimSpace(a.output) == ""; evidence != "" || nothingLacks && (silent || a.result.Exceeded()) {
			return &score.RejectedError{Why: "it did not build: " + string(a.result) + endOf(a.output, evidence)}
		}
	}
	switch {
	case hint != nil:
	case c.deps.Problems != nil:
		hint = &score.HeldError{Review: score.NotFetchable, Detail: c.deps.Problems[0]}
	default:
		hint = &score.HeldError{Review: score.UnexplainedBuild, Detail: keyLines(a.output)[0]}
	}
	own := []string{c.Name}
	for _, e := range c.Files.Entries {
		own = append(own, e.Path)
	}
	return &HeldError{
		score.HeldError{Review: hint.Review, Detail: string(a.result) + cmp.Or(endOf(a.output, hint.Detail), "; "+hint.Detail)},
		failureOf(cmp.Or(strings.TrimSpace(a.output), hint.Detail), own),
	}
}

// HeldError is the heldError of a failed build.
type HeldError struct {
	score.HeldError
	Failure *score.Failure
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
func (c *Copy) ownFiles() func(string) []ownFile {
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
		for _, name := range named(c.Files, file) {
			if built := readRegular(c.Work, name); built != nil && bytes.Equal(plain(built), plain(readRegular(c.Root, name))) && !c.Suite.Provides(name) {
				known[file] = append(known[file], ownFile{name, built})
			}
		}
		return known[file]
	}
}

// libraryDirs hold code that others wrote.
var libraryDirs = []string{"node_modules", "vendor", "site-packages"}

// named returns the files that a program may mean by a name, in whichever directory it ran.
func named(h *source.Files, file string) (names []string) {
	file = path.Clean(strings.TrimSpace(file))
	exact, isExact := strings.CutPrefix(file, sandbox.WorkDir+"/")
	for strings.HasPrefix(file, "../") {
		file = file[len("../"):]
	}
	for _, e := range h.Entries {
		matches := isExact && e.Path == exact || strings.HasSuffix("/"+e.Path, "/"+file)
		if matches && len(names) < maxNamesakes && !slices.ContainsFunc(strings.Split(e.Path, "/"), func(dir string) bool { return slices.Contains(libraryDirs, dir) }) {
			names = append(names, e.Path)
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

// generatesCode reports whether a Java file may rely on methods that Lombok adds. Whether it does depends on the
// version of the JDK, and javac reports only the missing methods.
func (c *Copy) generatesCode(name string) bool {
	return path.Ext(name) == ".java" && slices.ContainsFunc(c.Files.Entries, func(e source.Entry) bool {
		return path.Ext(e.Path) == ".java" && bytes.Contains(readRegular(c.Root, e.Path), []byte("import lombok"))
	})
}
