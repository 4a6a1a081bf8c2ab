package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"time"

	"paxbank/client/cli/dialogue"
	"paxbank/client/cli/watch"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/escape"
)

// runCommand is `client run`.
type runCommand struct {
	TestSets     []string `arg:"" optional:"" name:"testset" placeholder:"TESTSET.csv" help:"Test sets (CSV). Default: the value of PAXBANK_TESTSET."`
	plan.Options `group:"Test set and bank:"`
	expectedFlag `group:"Test set and bank:"`
	harnessFlags
	repeatFlags `group:"Repeated runs:"`
	watchFlag
	Console string   `group:"Nodes:" placeholder:"FILE" help:"Operate the project's own client program as FILE describes, and check the balances that it prints (docs/reference/consoles.md). The nodes need no gRPC services of paxbank."`
	Step    bool     `help:"Show the commands and outcomes of each set, and stop after it, so that you can type commands such as PrintDB, PrintBalance(2) or F(n1)."`
	Print   []string `enum:"all,balance,db,view,performance,log,status,locks,timeline" placeholder:"TABLE" help:"Print these tables for every set: balance, db, view, performance, log (of each node), status (of each transfer), locks, timeline (of each transfer across clusters), or all. The file summary.txt in the results has the tables of every set."`
	Quiet   bool     `help:"Print only whether each set passed, and if not, why. The report still has the tables. Progress shows only on a terminal."`
	Verbose bool     `help:"Show merged.log while it is written: what the nodes print, between paxbank's requests and faults. The sets then run one after the other."`
	JSON    bool     `name:"json" help:"Print only the summary, as JSON."`
	Trace   int      `default:"1000" placeholder:"N" help:"Record the messages between nodes in sets of up to N commands, for the report's diagrams (default: 1000). With 0 nothing is recorded, and nodes call each other directly unless the test set cuts or holds links."`

	Failed    bool `group:"How sets are run:" help:"Run only the sets that failed last time, have changed since they passed, or never ran with this node command, and the sets on which they depend. If there are none, run all."`
	FailFast  bool `group:"How sets are run:" help:"Stop after the first set that does not pass. The sets that are left earn no points."`
	NoOverlap bool `group:"How sets are run:" help:"Run one set after the other. By default, while a set waits, later sets may run on additional nodes (docs/reference/protocol.md) or copies of a console (docs/reference/consoles.md)."`
}

// execution is a run of one test set.
type execution struct {
	flags  *runCommand
	d      *cli
	plan   *plan.Plan
	out    io.Writer // tables; discarded with --json
	opts   report.Options
	screen *report.Screen
	// began is when the user began to wait for this test set.
	began time.Time
	// skipped are the sentences of printSkipped so far.
	skipped []string
}

// testSets returns those of the command line, or else that of the environment.
func (c *runCommand) testSets() []string {
	if name := os.Getenv("PAXBANK_TESTSET"); len(c.TestSets) == 0 && name != "" {
		return []string{name}
	}
	return c.TestSets
}

// buildFirst names a bank that comes from the expected file, and then builds. The second run reads the test set again,
// so a pipe is left to it, and so are errors.
func (c *runCommand) buildFirst(d *cli) ([]string, error) {
	if paths := c.testSets(); len(paths) > 0 && isRegular(paths[0]) && isRegular(cmp.Or(c.Expected, paths[0])) {
		o := c.Options
		o.ExpectedFile, o.Use = c.Expected, c.question()
		if plans, err := d.plans(&o, paths[:1]); err == nil {
			d.noteRecordedBank(plans[0])
		}
	}
	flags, buildErr := c.nodeFlags.buildFirst(d)
	if buildErr != nil {
		_, buildErr = c.runFiles(d, func(*runOfFiles) error { return buildErr })
	}
	return flags, buildErr
}

func isRegular(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.Mode().IsRegular()
}

func (c *runCommand) run(d *cli) (int, error) {
	c.TestSets = c.testSets()
	if c.Watch && d.parent == nil {
		return c.watch(d)
	}
	return c.runFiles(d, (*runOfFiles).chooseBank)
}

// runPlan runs one test set, and gives it its result. In all cases it stops the nodes that it started and writes the
// results so far. next is the command to try after a pass, or "".
func (c *runCommand) runPlan(ctx context.Context, d *cli, f *testFile, impl harness.Implementation, began time.Time, next string) (err error) {
	p, dir := f.plan, f.dir
	columns, _ := report.Size(d.stdout)
	x := &execution{flags: c, d: d, plan: p, out: report.Fit(d.stdout, columns), opts: c.options(d.stdout), began: began}
	if c.JSON {
		x.out = io.Discard
	}
	x.screen = report.NewScreen(x.out, p, x.opts)
	x.screen.Quiet, x.screen.Reference = c.Quiet, isReference(&impl)
	x.screen.Program = unexpectedProgram(&impl, p.Path)
	x.screen.PassedEarlier, x.screen.Next = f.leftOut, next
	x.screen.LinesAreIn(harness.Shown(p.Path))
	if p.Generated {
		x.screen.LinesAreIn(harness.Shown(filepath.Join(dir, plan.TestSetInput)))
	}
	ended := false
	defer func() {
		if v := recover(); v != nil {
			d.note("%s", debug.Stack())
			err = fmt.Errorf("internal error: %v", v)
		}
		if (!ended || c.JSON) && !watch.Outdated(ctx) { // otherwise the screen ends with the path of the report
			d.note("results in %s", harness.Shown(dir))
		}
	}()
	o := c.harnessOptions(d, p, impl)
	o.Dir, o.TraceLimit, o.Direct = dir, c.Trace, c.Trace == 0
	o.Progress = ticking(longProgress(d))
	if c.Quiet {
		o.Progress = ticking(progressTo(d.stderr))
		d.briefNotes(p)
	} else {
		d.notes(p)
	}
	if err := x.screen.Begin(filepath.Base(p.Path), impl.Title(), o.Decide(p).Semantics); err != nil {
		return fmt.Errorf("printing: %w", err)
	}
	d.noteSandbox(&impl)
	if c.Step {
		o.Links = true // the user may cut them
		o.Before = x.before
		o.ProcessIDs = onceEach(func(ids string) { d.note("Process ids, for a debugger: %s", ids) })
		o.Progress = progressTo(d.stderr) // nothing may overwrite a prompt
	}
	if c.Verbose {
		o.Log = func(line string) { fmt.Fprintln(d.stderr, line) }
		o.Progress = nowAndThen(d.stderr) // a line that is drawn again would run into those of the log
	}
	if !c.Quiet || canRedraw(d.stderr) { // like the progress
		o.Facts = d.facts()
	}
	o.After, o.EndsAtFailure = x.after, c.Watch || c.FailFast
	o.AsksNodes = c.prints("timeline")
	o.Overlap = !c.NoOverlap && !o.AsksNodes && !c.Verbose
	f.result, err = harness.Run(ctx, p, o)
	if c.JSON || watch.Outdated(ctx) {
		return err
	}
	ended = true
	return errors.Join(err, x.end(f.result))
}

// isReference reports whether a bank is the reference server.
func isReference(bank *harness.Implementation) bool {
	return bank.Name == "" && !bank.Attach && bank.Console == nil
}

// noteSandbox prints how the nodes are contained, if they are.
func (d *cli) noteSandbox(impl *harness.Implementation) {
	if impl.Sandbox != nil {
		d.note("sandbox: %s", impl.Containment())
	}
}

// notes prints on which bank the test set runs, which files were found next to it, and the
// warnings.
func (d *cli) notes(p *plan.Plan) {
	d.noteBank(p)
	d.noteEach(p.Notes...)
	d.noteEach(p.Warnings...)
}

// briefNotes prints the warnings, after a bank that comes from the expected file.
func (d *cli) briefNotes(p *plan.Plan) {
	d.noteRecordedBank(p)
	d.noteEach(p.Warnings...)
}

// noteRecordedBank names the bank if that comes from the expected file, where a user may not look for it.
func (d *cli) noteRecordedBank(p *plan.Plan) {
	if !p.RecordedBank().IsBuiltInBank() {
		d.noteBank(p)
	}
}

// noteBank names the bank of a test set, unless that was done before a build.
func (d *cli) noteBank(p *plan.Plan) {
	named := p.Path + p.Bank
	if d.bankNamed != named {
		d.note("%s", bankFor(d.stderr, p))
	}
	d.bankNamed = named
}

// bankFor says on which bank a test set runs, in lines that fit an output.
func bankFor(output *os.File, p *plan.Plan) string {
	columns, _ := report.Size(output)
	return report.Wrap(escape.Text(p.Bank), columns)
}

// repeatArgs returns the command that runs the set again. It includes the sets before if the set depends on their
// balances: if these are kept, or if the nodes do not reset them.
func (c *runCommand) repeatArgs(p *plan.Plan, v *result.SetVerdict) []string {
	return c.runArgs(p.Path, p.SetsToRepeat(v.Set, p.KeepState || judge.NeedsSetsBefore(v)), &c.Options, c.Console)
}

// harnessOptions returns the options for a run of a plan.
func (c *runCommand) harnessOptions(d *cli, p *plan.Plan, impl harness.Implementation) harness.Options {
	o := c.harnessFlags.options(impl, d)
	o.Again = c.runArgs(p.Path, "", &c.Options, c.Console)[1:]
	return o
}

func (x *execution) before(ctx context.Context, set *plan.Set) harness.Answer {
	return x.d.dialogue().Before(ctx, x.plan, set)
}

// after prints a set that was checked and, with --step, accepts commands about it.
func (x *execution) after(ctx context.Context, r *runner.Runner, set *record.Set, v *result.SetVerdict) (harness.Answer, error) {
	if watch.Outdated(ctx) {
		return harness.Quit, nil
	}
	if x.flags.lastFailure != nil && ctx.Err() == nil {
		x.flags.lastFailure.note(x.plan.Path, v)
	}
	if err := cmp.Or(x.printSet(set, v), x.printSkipped(set, v)); err != nil {
		return harness.Go, fmt.Errorf("printing: %w", err)
	}
	if x.flags.prints("timeline") && r != nil {
		x.printTimelines(ctx, r, set)
	}
	if x.flags.Step && ctx.Err() == nil && x.d.dialogue().After(ctx, r, x.plan, set) == harness.Quit {
		return harness.Quit, nil
	}
	if (x.flags.Watch || x.flags.FailFast) && v.Verdict != result.Pass {
		return harness.Quit, nil
	}
	return harness.Go, nil
}

func (x *execution) printSet(set *record.Set, v *result.SetVerdict) error {
	if x.flags.prints("all") {
		return report.PrintSet(x.out, set, v, x.opts)
	}
	return x.screen.Set(set, v)
}

// end prints the verdict of the run.
func (x *execution) end(res *harness.Result) error {
	verdict := res.Verdict()
	file := harness.Shown(filepath.Join(res.Dir, report.HTMLFile))
	x.screen.Waited, x.screen.Stopped = time.Since(x.began), x.flags.Step && res.Quit
	x.screen.Shrink, x.screen.Explore = x.shrinkLine, x.exploreLine()
	x.screen.Remedy = sync.OnceValue(func() string { return remedyForRows(x.plan, &x.flags.Options) })
	if !x.flags.prints("all") {
		return x.screen.End(&res.Run, &verdict, x.repeatLine, file)
	}

	if err := report.PrintRun(x.out, &res.Run, &verdict, x.opts); err != nil {
		return err
	}
	return x.screen.Advise(&res.Run, &verdict, x.repeatLine, file)
}

// repeatLine returns the command that runs the set again.
func (x *execution) repeatLine(v *result.SetVerdict) string {
	return escape.CommandLine(x.flags.repeatArgs(x.plan, v))
}

// shrinkLine returns the command that shrinks the set, or "" if it cannot fail alone.
func (x *execution) shrinkLine(v *result.SetVerdict) string {
	refused := x.flags.Console != "" && x.flags.Expected != ""
	if refused || x.plan.KeepState || judge.NeedsSetsBefore(v) {
		return ""
	}
	args := x.flags.repeatArgs(x.plan, v)
	args[1] = "shrink"
	return escape.CommandLine(args)
}

func (c *runCommand) options(out *os.File) report.Options {
	o := report.OptionsFor(out)
	o.Log, o.Status, o.Locks = c.prints("log"), c.prints("status"), c.prints("locks")
	o.Balance, o.DB, o.View, o.Performance = c.prints("balance"), c.prints("db"), c.prints("view"), c.prints("performance")
	o.Outcomes = c.Step
	return o
}

// prints reports whether --print asks for a table.
func (c *runCommand) prints(table string) bool {
	return slices.Contains(c.Print, table) || slices.Contains(c.Print, "all")
}

// maxTimelines is how many timelines --print timeline prints for a set. With --step the
// user can ask for any.
const maxTimelines = 20

func (x *execution) printTimelines(ctx context.Context, r *runner.Runner, set *record.Set) {
	printed := 0
	for i := range set.Calls {
		c := &set.Calls[i]
		if c.Kind != record.CrossCall || c.ClientID == 0 {
			continue
		}
		if printed++; printed > maxTimelines {
			fmt.Fprintf(x.out, "… only the first %d transfers across clusters have a timeline here\n", maxTimelines)
			return
		}
		if err := dialogue.Timeline(ctx, r, x.out, c); err != nil {
			x.d.note("%v", err)
		}
	}
}
