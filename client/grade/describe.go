package grade

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/client/console/transcript"
	"paxbank/client/grade/build"
	"paxbank/client/grade/disk"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/input/plan"
	"paxbank/client/record"
	"paxbank/client/support/escape"
	"paxbank/client/support/sandbox"
)

// Opened is the unpacked copy of one submission, for a person who describes its console.
type Opened struct {
	Name string
	// Plan is a test set of the suite that a console can run. It has nothing that is hidden from students.
	Plan *plan.Plan
	// Files are the paths of its files. Build is the command that would build it, or "".
	Files []string
	Build string
	// Readme is the beginning of its README files.
	Readme string
	// Console is the description that it would run by, or an empty one. ConsoleText is its YAML.
	Console     *transcript.Console
	ConsoleText string
	// Unproven are the lines of its public sections of which it is not known whether they show a balance.
	Unproven []record.Printed
	// Description is the file from which the suite takes the description of this submission.
	Description string
	// Sources are the files and folders that were handed in.
	Sources []string

	// Root is the directory of the unpacked project. It is the Folder of what was handed in, which may be ".".
	Root, Folder string
	class        *grader
	classDir     string // that of the real class
	source       *source
	reserved     io.Closer // the sandbox, if only one may use it at a time
}

// OpenSubmission unpacks a submission of the class by its name, or one that is not graded yet by its path. It changes nothing in
// the class. The caller must call Close.
func OpenSubmission(o Options, name string) (_ *Opened, err error) {
	if name, err = o.collectOne(name); err != nil {
		return nil, err
	}
	opened := &Opened{Name: name, Description: o.Suite.DescriptionOf(name), class: newGrader(o), classDir: o.Dir}
	opened.class.hidesCount = true
	defer func() {
		if err != nil {
			err = errors.Join(err, opened.Close())
		}
	}()

	if err := opened.makeScratch(); err != nil {
		return nil, err
	}
	if err := opened.reserveSandbox(); err != nil {
		return nil, err
	}
	if err := opened.unpack(); err != nil {
		return nil, err
	}

	for _, part := range o.handedIn(name).Parts {
		opened.Sources = append(opened.Sources, part.Path)
	}
	opened.Sources = slices.Compact(opened.Sources)
	opened.Unproven = opened.class.unprovenLines(o.Dir, name, opened.Console.LinePatterns)
	opened.Plan, err = o.Suite.ConsolePlan()
	return opened, err
}

// makeScratch makes a temporary class, which takes the copy and the logs of its build.
func (o *Opened) makeScratch() (err error) {
	g := o.class
	if g.scratch, err = os.MkdirTemp("", disk.ScratchPrefix); err != nil {
		return err
	}
	if g.hidden, err = g.hiddenPaths(); err != nil { // of the real class
		return err
	}
	g.Dir = filepath.Join(g.scratch, "class")
	return cmp.Or(g.policy().LetEnter(g.scratch), os.MkdirAll(g.resultDir(o.Name), 0o755))
}

// reserveSandbox checks the sandbox, and takes it if only one may use it at a time.
func (o *Opened) reserveSandbox() (err error) {
	g := o.class
	if err := cmp.Or(g.policy().Check(true), g.withhold()); err != nil {
		return err
	}
	policy := g.policy()
	if !policy.Alone() {
		return nil
	}
	if o.reserved, err = policy.Reserve(); err != nil {
		return err
	}
	g.Note("%s", policy.Fallback())
	return nil
}

// unpack reads the submission's files, and the commands that it has so far.
func (o *Opened) unpack() error {
	src, err := o.class.read(o.Name)
	if src.files == nil { // other errors are about its commands, which are what is to be supplied
		return err
	}
	o.source, o.Root, o.Folder = src, src.root, src.inner
	for _, e := range src.files.Entries {
		o.Files = append(o.Files, e.Path)
	}
	o.Readme = readmeOf(o.Root, o.Files)

	how := src.commands
	o.Build, o.ConsoleText = how.Build, how.Console
	if o.Console, err = transcript.ParseConsole(o.Name, []byte(cmp.Or(how.Console, "{}"))); err != nil {
		o.Console = &transcript.Console{}
	}
	return nil
}

// maxReadme is how much is read of the README files of a submission.
const maxReadme = 64 << 10

// readmeOf returns the README files among some files, those near the top first.
func readmeOf(dir string, files []string) string {
	files = slices.DeleteFunc(slices.Clone(files), func(name string) bool {
		return !strings.HasPrefix(strings.ToLower(filepath.Base(name)), "readme")
	})
	slices.SortStableFunc(files, func(a, b string) int { return strings.Count(a, "/") - strings.Count(b, "/") })
	var text strings.Builder
	for _, name := range files {
		if f, err := os.OpenInRoot(dir, name); err == nil { // a link must not lead out of the submission
			_, _ = io.CopyN(&text, f, int64(maxReadme-text.Len())) // what cannot be read offers nothing
			f.Close()
		}
	}
	return text.String()
}

// unprovenLines returns a line of a submission's stored runs for each form that nobody has decided yet. What a
// program has printed in a hidden section may quote its commands, so only the place of such lines is told.
func (g *grader) unprovenLines(class, name string, known transcript.LinePatterns) (lines []record.Printed) {
	dir := filepath.Join(class, "submissions", name)
	stored, err := store.Read(filepath.Join(dir, store.GradeFile))
	if err != nil || stored == nil {
		return nil
	}
	hidden := map[string]string{} // the history that has a form
	for _, section := range stored.Sections {
		public := slices.ContainsFunc(g.Suite.Sections, func(s suite.Section) bool {
			return suite.Public(&s) && s.Inputs == section.Inputs
		})
		for _, run := range section.Runs {
			history := filepath.Join(dir, run.Dir, record.HistoryFile)
			for _, b := range unprovenIn(history) {
				switch _, decided := known[b.LinePattern]; {
				case decided:
				case public:
					lines, known = append(lines, b), known.With(transcript.LinePatterns{b.LinePattern: false})
					delete(hidden, b.LinePattern)
				default:
					hidden[b.LinePattern] = history
				}
			}
		}
	}
	for _, history := range slices.Compact(slices.Sorted(maps.Values(hidden))) {
		g.Note("In a hidden section, paxbank cannot tell whether some lines show a balance. They are not shown here. "+
			"Staff find them as `unproven` in %s, and decide them with `forms` in the description.", history)
	}
	return lines
}

func unprovenIn(history string) (lines []record.Printed) {
	f, err := os.Open(history)
	if err != nil {
		return nil
	}
	defer f.Close()
	run, err := record.Read(f)
	if err != nil {
		return nil
	}
	for i := range run.Sets {
		if c := run.Sets[i].Console; c != nil {
			lines = append(lines, c.Unproven...)
		}
	}
	return lines
}

// Undescribed returns the submissions of a class that wait for a description, and have not got one since they were graded.
func Undescribed(o Options) (names []string) {
	for _, g := range store.All(o.Dir) {
		info, err := os.Stat(o.Suite.DescriptionOf(g.Submission))
		described := err == nil && info.ModTime().After(g.Started)
		if r := g.Review(); r != nil && r.Reason().NeedsDescription() && !described {
			names = append(names, g.Submission)
		}
	}
	ReadyFirst(o.Dir, names)
	return names
}

// collectOne finds a submission, and returns its name in the class.
func (o *Options) collectOne(name string) (string, error) {
	var paths []string
	for _, g := range store.All(o.Dir) {
		if g.Submission != name {
			continue
		}
		for _, source := range g.Sources {
			paths = append(paths, store.Paths(source, o.Dir)...)
		}
		slices.Sort(paths)
		if paths = slices.DeleteFunc(slices.Compact(paths), func(p string) bool { _, err := os.Stat(p); return err != nil }); len(paths) == 0 {
			return "", fmt.Errorf("the files of %s are no longer where they were graded: give their path in place of the name", escape.Text(name))
		}
	}
	known := len(paths) > 0
	if _, err := os.Stat(name); !known && err != nil {
		return "", fmt.Errorf("%s is no submission of the class in %s, and no file or folder", escape.Text(name), o.Dir)
	} else if !known {
		paths = []string{name}
	}
	quiet := *o
	if known { // its grading has said how it was read
		quiet.Note = nil
	}
	err := quiet.Collect(paths, "auto")
	o.Submissions, o.collected = quiet.Submissions, quiet.collected
	switch {
	case err != nil:
		return "", err
	case known && slices.Contains(o.Submissions, name):
		return name, nil
	case !known && len(o.Submissions) == 1:
		return o.Submissions[0], nil
	}
	o.release()
	return "", fmt.Errorf("name one of these submissions, once they are graded: %s", escape.Text(strings.Join(o.Submissions, ", ")))
}

// Built builds the copy as grading would, and returns the sandbox in which its programs run. command may be "".
func (o *Opened) Built(ctx context.Context, command, start string) (*sandbox.Policy, error) {
	defer o.class.Progress("")
	src := *o.source
	src.commands = intake.Commands{Build: command, Node: start}
	work, err := o.class.newWorkspace(&src, o.class.Again)
	if err != nil {
		return nil, err
	}
	work.copy.ForTrial = true
	if err := work.copy.Prepare(ctx); err != nil {
		return nil, err
	}

	clock := machine.NewAllowance(o.class.Suite.Limits.Submission, func() {})
	defer clock.Stop()
	if b, err := work.build(ctx, clock); !b.ok {
		return nil, cmp.Or(ctx.Err(), withBuildLog(err, work.copy.Logs))
	}
	policy := work.nodePolicy()
	policy.WorkReadOnly = false
	work.copy.Apply(policy)
	return policy, nil
}

// buildError is a build that has run and failed, for the person who can correct its command.
type buildError struct {
	error
	output string
}

func (e *buildError) Unwrap() error { return e.error }

// Output returns the whole log of the build.
func (e *buildError) Output() string { return e.output }

// Cause returns what the output does not say, or "".
func (e *buildError) Cause() string {
	if rejected, is := errors.AsType[*score.RejectedError](e.error); is && !rejected.Ended {
		return rejected.Why // a limit has stopped it
	}
	held, isHeld := errors.AsType[*build.HeldError](e.error)
	switch {
	case !isHeld:
		return ""
	case held.Reason == score.CompileError, held.Reason == score.UnexplainedBuild:
		return held.Refuser
	case held.Reason == score.SlowBuild:
		return "it took longer than the suite's `limits.build` allows"
	case held.Reason == score.NotFetched:
		return "it needs downloads: add --fetch"
	}
	return held.Error()
}

// LacksDownload reports whether the build may work once it gets a download.
func (e *buildError) LacksDownload() bool {
	held, isHeld := errors.AsType[*build.HeldError](e.error)
	return isHeld && (held.Reason == score.NotFetched || held.Reason == score.DownloadFailed)
}

// withBuildLog adds the log to the error of a build that has printed something.
func withBuildLog(err error, logs string) error {
	output, _ := os.ReadFile(filepath.Join(logs, build.LogFiles[0])) // there is none if nothing started
	if err == nil || len(output) == 0 {
		return err
	}
	return &buildError{err, string(output)}
}

// SharesMachine reports whether other submissions can be built and run while this one is open.
func (o *Opened) SharesMachine() bool { return o.class.policy().HasOwnFiles() }

// Close removes the copy.
func (o *Opened) Close() error {
	if o.class.release(); o.reserved != nil {
		defer o.reserved.Close()
	}
	return disk.RemoveAll(o.class.scratch)
}
