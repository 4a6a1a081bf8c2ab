package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"paxbank/client/console/describe"
	"paxbank/client/console/operator"
	"paxbank/client/grade"
	"paxbank/client/grade/machine"
	"paxbank/client/grade/suite"
	"paxbank/client/grade/worker"
	"paxbank/client/harness"
	"paxbank/client/judge/result"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/client/support/sandbox"
)

// describeCommand is `client describe`.
type describeCommand struct {
	Submission string `arg:"" optional:"" placeholder:"NAME" help:"A submission of the class by its name, or the path of one that is not graded yet. Default: all that need a description, one after the other."`
	Suite      string `required:"" placeholder:"SUITE.yaml" help:"Suite file (docs/reference/suites.md)."`
	Build      string `placeholder:"CMD" help:"Build the submission with this. Default: the command of its manifest or of the suite."`
	startFlags
	Fetch        bool              `help:"Let the build download from this machine's package registries."`
	Dependencies string            `placeholder:"DIR" help:"Directory of the downloaded dependencies (default: .dependencies in the results)."`
	Sandbox      string            `enum:"auto,none,permissions,required" default:"auto" help:"The sandbox, as for grade: auto, permissions, required or none."`
	Provide      map[string]string `mapsep:"none" placeholder:"NAME=PATH" help:"Copy this file or directory into the submission, as for grade. May be repeated."`
	Env          map[string]string `mapsep:"none" placeholder:"NAME=VALUE" help:"Environment variable for the build and the programs, as for grade. May be repeated."`
	Results      string            `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"Directory of the results, with the class in DIR/class/SUITE (default: results)."`
}

// describing is one call of the command.
type describing struct {
	d        *cli
	options  grade.Options
	flags    string // the fields that they give
	keyboard *operator.Keyboard
	// unattended has the work that goes on while the person describes.
	unattended *unattended
	sources    []string // of the submissions that were described
}

func (c *describeCommand) run(d *cli) (int, error) {
	x := &describing{d: d, keyboard: d.keyboard()}
	defer x.keyboard.Close()
	names, err := c.prepare(x)
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	ctx, stop := d.interruptible()
	defer stop()
	if names != nil { // the limits of builds are longer on a slow machine
		if speed, err := machine.MeasureSpeed(ctx, os.TempDir()); err == nil {
			x.options.Speed = speed
		}
	}
	x.unattended = newUnattended(ctx, x.options)
	code, err := x.all(ctx, names)
	x.unattended.end()
	if x.sources != nil {
		again := commandForClass("grade", c.Suite, c.Results, c.Fetch)
		d.note("Grade with:")
		fmt.Fprintln(d.stderr, escape.CommandLine(append(again, x.sources...)))
	}
	return code, err
}

// prepare reads the flags and the suite, and returns the submissions.
func (c *describeCommand) prepare(x *describing) (names []string, err error) {
	suite, err := suite.Read(c.Suite)
	if err == nil {
		err = suite.Add(c.Provide, c.Env)
	}
	if err == nil {
		x.flags, _, err = c.base([2]string{"build", c.Build})
	}
	if err != nil {
		return nil, err
	}
	if sandbox.Mode(c.Sandbox) == sandbox.None {
		x.d.note("without a sandbox: the submission runs with all your permissions, and can read and change all your files")
	}
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("finding the path of this program: %w", err)
	}
	x.options = grade.Options{
		Worker: []string{self, worker.Command},
		Suite:  suite, Dir: filepath.Join(c.Results, "class", harness.Stem(c.Suite)), Sandbox: sandbox.Mode(c.Sandbox), Note: x.d.note,
		Fetch: c.Fetch, Dependencies: cmp.Or(c.Dependencies, filepath.Join(c.Results, ".dependencies")),
		Speed: machine.Reference, Machine: machine.Read(), Progress: ticking(progressTo(x.d.stderr)),
	}
	x.noteLimits()
	if c.Submission != "" {
		return []string{c.Submission}, nil
	}
	if _, err := os.Stat(x.options.Dir); err != nil {
		return nil, fmt.Errorf("%s has no grades: grade the class first, or name a submission", harness.Shown(x.options.Dir))
	}
	if names = grade.Undescribed(x.options); names == nil {
		x.d.note("No submission of the class waits for a description.")
	}
	return names, nil
}

// noteLimits says which sections no description will let paxbank judge in full.
func (x *describing) noteLimits() {
	noteCautions(x.d, x.options.Suite)
	for i := range x.options.Suite.Sections {
		section := &x.options.Suite.Sections[i]
		if !suite.FitsConsole(section) {
			x.d.note("Section %s has mid-flight faults: it fails servers in the middle of a transfer. A console cannot "+
				"run that, so a described submission gets no score.", escape.Text(section.Name))
		}
	}
}

// all describes the submissions in turn. One that fails does not keep a person from the next.
func (x *describing) all(ctx context.Context, names []string) (code int, err error) {
	for i, name := range names {
		if len(names) > 1 {
			x.d.note("\n== %s, %d of %d. To skip this submission, press Ctrl-D at a question.", escape.Text(name), i+1, len(names))
		}
		own, err := x.one(ctx, name, names[i+1:])
		if ctx.Err() != nil || len(names) == 1 {
			return own, err
		}
		if err != nil && !errors.Is(err, describe.ErrNoCommands) {
			x.d.note("%s has no description yet: %v", escape.Text(name), err)
		}
		if own != result.ExitPass {
			code = result.ExitUnknown
		}
	}
	return code, nil
}

func (x *describing) one(ctx context.Context, name string, later []string) (int, error) {
	w, err := x.unattended.take(name)
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	defer w.close()
	if len(later) > 0 && w.opened.SharesMachine() {
		x.unattended.prepare(later[0])
	}
	path := w.opened.Description
	if w.opened.Unproven != nil && x.flags == "" {
		return x.askLinePatterns(ctx, w.opened)
	}
	s, err := x.d.newRecorder(w.opened.Plan, w.project(), x.keyboard, path, x.flags)
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	defer s.close(x.d)
	s.NeedsViews = slices.ContainsFunc(x.options.Suite.Sections, func(sec suite.Section) bool { return describe.StopsLeaders(sec.Plan) })
	if err := s.Resume(suite.HidesSets(x.options.Suite)); err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	s.FromSaved()
	if err := s.Hold(ctx); err != nil {
		code, err := s.failure(ctx, x.d, err)
		if ctx.Err() == nil && !x.keyboard.Person { // its next input begins at the questions
			err = errors.Join(err, describe.SetAside(path))
		}
		return code, err
	}
	if !x.keyboard.Person {
		return x.saveConfirmed(ctx, s, w.opened)
	}
	return x.saveResult(ctx, s, w.opened)
}

// saveConfirmed saves what a trial run confirms where the suite finds it. Anything else stays a draft.
func (x *describing) saveConfirmed(ctx context.Context, s *learning, opened *grade.Opened) (int, error) {
	p, confirmed := s.confirm(ctx, x.d)
	if ctx.Err() != nil {
		return s.failure(ctx, x.d, ctx.Err())
	}
	if _, err := reportSession(x.d, p, confirmed); err != nil {
		x.d.note("%v", err)
	}
	fmt.Fprint(x.d.stdout, p.YAML(""))
	if confirmed {
		return x.saveAndTry(ctx, opened, p.YAML(""), describe.DraftEnding, describe.SessionEnding)
	}
	draft := s.Path + describe.DraftEnding
	if err := errors.Join(s.SaveDraft(p.YAML("")), describe.SetAside(s.Path)); err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	x.d.note("Saved as %s, which grading does not use. Try again, or correct it and remove .draft from its name.", harness.Shown(draft))
	return result.ExitUnknown, nil
}

// saveResult saves the description of a person's recording.
func (x *describing) saveResult(ctx context.Context, s *learning, opened *grade.Opened) (int, error) {
	text, done, err := s.result(x.d)
	if err != nil {
		return codeOf(err), err
	}
	fmt.Fprint(x.d.stdout, text)
	if _, confirmed := s.Result(); !confirmed { // the person has skipped the trial runs
		return x.save(opened, text, done...)
	}
	return x.saveAndTry(ctx, opened, text, done...)
}

// saveAndTry saves a description, and shows what grading makes of it while the person can still change it.
func (x *describing) saveAndTry(ctx context.Context, opened *grade.Opened, text string, done ...string) (int, error) {
	if code, err := x.save(opened, text, done...); err != nil {
		return code, err
	}
	x.d.note("Now a trial grading, which stores no score:")
	lines, fits, err := opened.Try(ctx)
	switch {
	case ctx.Err() != nil:
		return result.ExitInterrupted, nil
	case err != nil:
		x.d.note("The trial grading has failed: %v", err)
		return result.ExitUnknown, nil
	}
	for _, line := range lines {
		x.d.note("%s", line)
	}
	if !fits {
		x.d.note("If the description is the cause, correct %s, or describe the submission again.", harness.Shown(opened.Description))
		return result.ExitUnknown, nil
	}
	return result.ExitPass, nil
}

// askLinePatterns asks only about the lines that have left sets unknown.
func (x *describing) askLinePatterns(ctx context.Context, opened *grade.Opened) (int, error) {
	text, err := describe.AskLinePatterns(ctx, x.keyboard, x.d.stderr, opened.ConsoleText, opened.Unproven)
	switch {
	case ctx.Err() != nil:
		return result.ExitInterrupted, nil
	case err != nil:
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	return x.save(opened, text)
}

// save writes a description where the suite finds it, and removes the files of the recording with these endings.
func (x *describing) save(opened *grade.Opened, text string, done ...string) (int, error) {
	path := opened.Description
	if err := replaceDescription(x.d, path, text); err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	if err := describe.RemoveDraft(path, done...); err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	x.d.note("Saved as %s.", harness.Shown(path))
	for _, source := range opened.Sources {
		if shown := harness.Shown(source); !slices.Contains(x.sources, shown) {
			x.sources = append(x.sources, shown)
		}
	}
	return result.ExitPass, nil
}

// commandForClass returns a command that works on the same class, and builds in the same way.
func commandForClass(name, suite, results string, fetch bool) []string {
	args := []string{invoked.Name(), name, "--suite", suite}
	if results != "results" {
		args = append(args, "--results", results)
	}
	if fetch {
		args = append(args, "--fetch")
	}
	return args
}
