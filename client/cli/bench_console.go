package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/bench"
	"paxbank/client/bench/pace"
	"paxbank/client/bench/stopwatch"
	"paxbank/client/console/operator"
	"paxbank/client/console/transcript"
	"paxbank/client/harness"
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/report"
	"paxbank/client/support/escape"
	"paxbank/client/support/textfmt"
)

// benchConsoleFlags are those of `paxbank bench --console`.
type benchConsoleFlags struct {
	Console string        `placeholder:"FILE" help:"Measure the project's own client program, operated as FILE describes (docs/reference/consoles.md). paxbank runs a small and a large set, and times each until its balances are right. --repeat is then the number of runs of each size (default: 3 to 6)."`
	TestSet string        `name:"testset" placeholder:"FILE" help:"With --console: a test set of the course. The generated sets get its format and its bank."`
	Budget  time.Duration `placeholder:"TIME" help:"With --console: end after this time with the best estimate (default: 2m45s, or no limit with --repeat)."`
	Course  string        `group:"Bank:" placeholder:"NAME|FILE" help:"Take the clusters, items and delay from a course file, or from a course that paxbank knows by name (docs/reference/testsets.md). With --console, the course also says which results are right. Default: the course of paxbank.yaml."`
}

// notForConsoles are the flags of bench that need nodes which paxbank drives itself.
var notForConsoles = []string{
	"--transactions", "--duration", "--warmup", "--clients", "--inflight", "--rate", "--arrivals", "--unary", "--read-level", "--groups", "--reshard",
	"--fail", "--recover", "--fault", "--deadline", "--delay", "--compare", "--save", "--sweep", "--threshold", "--serve", "--floor", "--cpuprofile", "--profile",
	"--node-cmd", "--server", "--attach", "--erase", "--early-release", "--fault-cmd", "--tls",
}

// defaultConsoleBudget leaves the time to end the program within three minutes.
const defaultConsoleBudget = 165 * time.Second

// consoleResultFile has the result of a console's measurement, in the run directory.
const consoleResultFile = "console.json"

// measureConsole is `paxbank bench --console`.
func (c *benchCommand) measureConsole(ctx context.Context, d *cli, machine string) (int, error) {
	o, err := c.consoleOptions(d)
	if err != nil {
		return result.ExitUsage, err
	}
	if err := c.makeDir(); err != nil {
		return result.ExitUsage, err
	}
	if err := c.buildConsole(d, c.Console, o.Session.Console.Build); err != nil {
		return codeOf(err), err
	}
	dir := c.dir
	defer d.note("Results: %s", harness.Shown(dir))
	columns, _ := report.Size(d.stdout)
	out, progress := report.Fit(d.stdout, columns), progressTo(d.stderr)
	if c.JSON {
		out = io.Discard
	}
	o.Session.Dir, o.Session.Logs, o.Session.Progress = filepath.Join(dir, "data"), dir, progress
	o.Ran = func(number int, r pace.Run) {
		if progress(""); number == 1 {
			fmt.Fprintln(out, stopwatch.Header)
		}
		fmt.Fprintln(out, stopwatch.Row(number, r))
	}
	if delay := o.Plan.Rules.Delay; delay != "" {
		d.note("The course's delay of %s is left out, since paxbank has not started the nodes.", delay)
	}
	fmt.Fprintln(out, "Measuring:", escape.Text(o.Describe().String()))
	watch := &launch.Watch{Dir: dir}
	ctx, stopWatching := watch.Start(ctx)
	defer stopWatching()
	measured, err := stopwatch.Measure(ctx, *o)
	progress("")
	if full, ok := errors.AsType[*launch.FullDiskError](context.Cause(ctx)); ok {
		return result.ExitInternal, &exitError{result.ExitInternal, full}
	}
	if err != nil {
		return result.ExitNodes, &exitError{result.ExitNodes, err}
	}
	code := stopwatch.ExitCode(measured)
	if ctx.Err() != nil {
		code = result.ExitInterrupted
	}
	return c.concludeConsole(out, measured, code, machine)
}

// consoleResult is the content of consoleResultFile.
type consoleResult struct {
	Verdict string `json:"verdict"`
	*pace.Result
}

// concludeConsole stores and shows a measurement. If that fails, its verdict is taken back.
func (c *benchCommand) concludeConsole(out io.Writer, measured *pace.Result, code int, machine string) (int, error) {
	store := func() error {
		if err := report.WriteJSON(filepath.Join(c.dir, consoleResultFile), consoleResult{bench.VerdictOf(code), measured}); err != nil {
			return err
		}
		return stopwatch.Report(measured, code, machine).Store(c.dir)
	}

	err := store()
	switch {
	case err != nil:
	case c.JSON:
		err = textfmt.JSON(&c.jsonOut, consoleResult{bench.VerdictOf(code), measured})
	default:
		_, err = io.WriteString(out, textfmt.If(measured.Runs != nil, "\n")+stopwatch.Summary(measured))
	}
	if err != nil {
		code = result.ExitInternal
		_ = store() // the command ends with an error anyway
	}
	return code, err
}

// consoleOptions checks the flags and reads the files that they name.
func (c *benchCommand) consoleOptions(d *cli) (*stopwatch.Options, error) {
	o := &stopwatch.Options{Seed: c.Seed, Budget: cmp.Or(c.Budget, defaultConsoleBudget), BestEffort: true}
	if c.Budget < 0 {
		return nil, usage("--budget must be a positive time, such as 3m")
	}
	for _, flag := range d.givenFlags() {
		switch {
		case slices.Contains(notForConsoles, flag):
			return nil, usage("--console and %s exclude each other: the program runs its sets and its nodes itself, and its speed decides their sizes", flag)
		case flag == "--repeat" && c.Repeat < 1:
			return nil, usage("--repeat must be at least 1")
		case flag == "--repeat":
			o.Pairs, o.Budget = c.Repeat, c.Budget
		}
	}
	description, err := d.readConsole(c.Console)
	if err != nil {
		return nil, err
	}
	if missing := description.Missing(); missing != "" {
		return nil, usage("%s: it lacks %s", c.Console, missing)
	}
	if c.TestSet == "" && filepath.Ext(c.Preset) != "" { // as in run and doctor
		c.TestSet, c.Preset = c.Preset, ""
	}
	if o.Plan, err = c.consolePlan(d, description); err != nil {
		return nil, err
	}
	o.Session = operator.OptionsFor(o.Plan, description)
	o.Session.Project = c.consoleDir(c.Console)
	if o.Shares, err = c.Shares(o.Session.Topology); err != nil {
		return nil, usage("%w", err)
	}
	if err := o.Check(); err != nil {
		return nil, usage("%w", err)
	}
	if o.Shares.Reads > 0 && o.Session.TestSet != nil && stopwatch.SharesOf(o.Plan).Reads == 0 {
		d.note("%s has no reads. If the program does not know them, add --read 0.", o.Plan.Path)
	}
	return o, nil
}

// consolePlan returns the test set whose format and bank the generated sets get: the given one, the program's
// own, or an empty one on the chosen bank.
func (c *benchCommand) consolePlan(d *cli, description *transcript.Console) (*plan.Plan, error) {
	path := cmp.Or(c.TestSet, os.Getenv("PAXBANK_TESTSET"))
	p, err := d.modelPlan(path, c.consoleDir(c.Console), description, c.Course, c.Bank)
	if err != nil {
		return nil, err
	}
	if p != nil {
		d.note("%s", p.Bank)
		return p, nil
	}
	if c.Course != "" {
		return nil, usage("--course needs a test set of that course, whose format the generated sets get: add --testset FILE")
	}
	p, err = blankPlan(c.Bank, "", course.Bank{}, course.Bank{})
	if err != nil {
		return nil, usage("%w", err)
	}
	d.note("Without --testset, the generated sets have the usual three columns.")
	p.Path = "sets.csv"
	return p, nil
}
