package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"paxbank/client/harness"
	"paxbank/client/harness/repeat"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/expectfile"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/invoked"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// runOfFiles is what the steps of the run command hand on to each other.
type runOfFiles struct {
	flags *runCommand
	d     *cli
	began time.Time

	budget repeat.Budget // of --repeat
	files  []*testFile
	bank   harness.Implementation
	// leftOut is the number of sets that --failed does not run again.
	leftOut int
	// interrupted says that the user has interrupted the command, and so any files that have no result.
	interrupted bool
}

// runFiles runs the test sets of the command line on the bank that chooseBank provides. However that ends, each test
// set gets a result.
func (c *runCommand) runFiles(d *cli, chooseBank func(*runOfFiles) error) (int, error) {
	c.TestSets = c.testSets()
	r := &runOfFiles{flags: c, d: d, began: time.Now(), files: testFiles(c.TestSets)}
	step, log := report.GitHubFrom(os.Getenv), d.stdout
	if c.JSON {
		log = d.stderr
	}
	if step != nil {
		_ = step.Begin(log) // what is printed next fails too
	}

	err := r.prepare(chooseBank)
	if err == nil {
		ctx, stop := d.interruptible()
		defer stop()
		err = r.runEach(ctx)
		r.printEnd()
	}

	code, err := r.conclude(err)
	if step != nil {
		if err := step.Finish(log, r.gradeOfAll(step)); err != nil {
			d.note("%s: GitHub Actions summary: %v", invoked.Name(), err)
		}
	}
	return code, err
}

// prepare does all that comes before the first set.
func (r *runOfFiles) prepare(chooseBank func(*runOfFiles) error) error {
	// The files are read before latest moves on, since the command line may name some through it.
	for _, step := range []func() error{r.checkFlags, r.readFiles, r.makeDirs} {
		if err := step(); err != nil {
			return err
		}
	}
	if err := chooseBank(r); err != nil {
		return err
	}
	return cmp.Or(r.selectFailed(), r.selectLastFailure())
}

// checkFlags refuses flags that do not go together.
func (r *runOfFiles) checkFlags() (err error) {
	switch {
	case len(r.flags.TestSets) == 0:
		return usage("no test set given, for example: %s %s", invoked.Command(), examples["run"][0].here())
	case r.flags.Step && r.flags.JSON:
		return usage("--step and --json exclude each other: --json prints nothing but the summary")
	case r.flags.Quiet && (r.flags.Step || len(r.flags.Print) > 0):
		return usage("--quiet prints no tables: leave --step and --print out")
	case r.flags.Verbose && r.flags.Repeat != nil:
		return usage("--verbose and --repeat exclude each other: each run has its merged.log in the results")
	case r.flags.JSON && len(r.flags.TestSets) > 1:
		return usage("--json prints one summary: give one test set")
	}
	r.flags.Console = cmp.Or(r.flags.Console, r.flags.ownConsole())
	r.budget, err = r.flags.checkRepeat()
	return cmp.Or(r.flags.harnessFlags.check(), r.flags.checkConsole(r.flags.Console, r.flags.Step), err)
}

// readFiles reads and checks all test sets with their expected files, before anything starts.
func (r *runOfFiles) readFiles() error {
	r.flags.ExpectedFile, r.flags.Use = r.flags.Expected, r.flags.question()
	plans, err := r.d.plans(&r.flags.Options, r.flags.TestSets)
	if err != nil {
		return err
	}
	if err := refuseOverlooked(plans); err != nil {
		return err
	}
	limitGarbageOfRun(plans)
	warnings := expectfile.WarningsBeforeRun
	if r.flags.JSON || r.flags.Repeat != nil { // their output does not end with the mistakes
		warnings = expectfile.Warnings
	}
	for i, p := range plans {
		r.files[i].plan = p
		if r.flags.RepeatFailed && p.KeepState {
			return usage("--repeat-failed: the balances of %s are kept from set to set, and a set that depends on an earlier one cannot be repeated alone", p.Path)
		}
		p.Warn(warnings(p, r.flags.Order))
	}
	return nil
}

// refuseOverlooked refuses test sets that would pass without the expected results that were meant for them.
func refuseOverlooked(plans []*plan.Plan) error {
	if err := errors.Join(lists.Map(plans, func(p *plan.Plan) error { return p.Overlooked })...); err != nil {
		return usage("%w", err)
	}
	return nil
}

// question returns what the command line says about the rules of the run.
func (c *runCommand) question() *setting.Question {
	q := &setting.Question{Flags: c.Rules}
	own, _ := findProject() // an error is reported when the files are read
	switch {
	case c.Console != "":
		q.Program = setting.Console
	case c.namesOwnNodes():
		q.Program = setting.Nodes
	case !c.namesProgram():
		q.Program = programOf(own)
	}
	return q
}

// chooseBank finds the nodes or the console to run, and builds them.
func (r *runOfFiles) chooseBank() (err error) {
	plans := lists.Map(r.files, func(f *testFile) *plan.Plan { return f.plan })
	r.d.noteRecordedBank(plans[0])
	r.bank, err = r.flags.nodesOrConsole(r.d, r.flags.Console, plans)
	if err != nil {
		return err
	}
	o := r.flags.harnessFlags.options(r.bank, r.d)
	for _, p := range plans {
		if err := o.CheckDelay(p); err != nil {
			return usage("%w", err)
		}
	}
	return nil
}

// runEach runs the files in turn, until one has an error or the user ends the run.
func (r *runOfFiles) runEach(ctx context.Context) error {
	since := r.began // the first file also took the time to read and to build
	for i, f := range r.files {
		if i > 0 {
			fmt.Fprintln(r.d.stdout)
		}
		if err := r.runOne(ctx, f, since); err != nil {
			return err
		}
		since = time.Now()

		left := len(r.files) - i - 1
		if f.result == nil || ctx.Err() != nil {
			r.interrupted = true
			return nil
		}
		if f.result.Quit && left > 0 {
			why := cmp.Or(textfmt.If(r.flags.Step, "stopped"), "stopped at the first set that did not pass")
			r.d.note("%s, with %s still to run", why, textfmt.Count(left, "file"))
			return nil
		}
	}
	return nil
}

func (r *runOfFiles) runOne(ctx context.Context, f *testFile, since time.Time) error {
	if err := assignDir(f.dir, &r.bank); err != nil {
		return usage("%w", err)
	}
	if r.flags.Repeat != nil {
		return r.flags.runRepeated(ctx, r.d, f, r.bank, r.budget)
	}
	return r.flags.runPlan(ctx, r.d, f, r.bank, since, r.trafficLine(f))
}

// printEnd prints what concerns all files.
func (r *runOfFiles) printEnd() {
	if len(r.files) > 1 {
		r.printFiles()
	}
	r.printLeftOut()
}

// printFiles ends a run of several files with one verdict for all.
func (r *runOfFiles) printFiles() {
	verdict := result.Pass
	var others []string
	for _, f := range r.files {
		own, label := result.Unknown, "not run"
		if f.result != nil {
			own = f.result.Verdict().Verdict
			label = string(own)
		}
		if own != result.Pass {
			others = append(others, fmt.Sprintf("%s (%s)", f.path, label))
		}
		verdict = result.MoreSevere(verdict, own)
	}

	took := time.Since(r.began).Seconds()
	line := fmt.Sprintf("All files: %s, %d of %d passed, %.1f s", verdict, len(r.files)-len(others), len(r.files), took)
	if r.leftOut > 0 && verdict == result.Pass {
		line = fmt.Sprintf("All files: the sets that ran now passed, %.1f s", took)
	}
	line += textfmt.InBrackets(cmp.Or(lists.Map(r.files, func(f *testFile) string { return unexpectedProgram(&r.bank, f.path) })...))
	if others != nil {
		line += "; not passed: " + strings.Join(others, ", ")
	}
	columns, _ := report.Size(r.d.stdout)
	fmt.Fprintf(r.d.stdout, "\n%s\n", report.Wrap(escape.Text(line), columns))
}
