package cli

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/explore/form"
	"paxbank/client/explore/shrink"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/report"
)

// searchFlags select a bank that runs sets which paxbank writes.
type searchFlags struct {
	harnessFlags
	Console string `group:"Nodes:" placeholder:"FILE" help:"Operate the project's own client program as FILE describes (docs/reference/consoles.md). It gets only sets in the style of the course's test file."`
}

func (f *searchFlags) check() error {
	return cmp.Or(f.harnessFlags.check(), f.checkConsole(f.Console, false))
}

func (f *searchFlags) needsPrivateNetwork() bool { return f.nodesNeedNetwork(f.Console) }

func (f *searchFlags) implementation(d *cli, plans []*plan.Plan) (harness.Implementation, error) {
	impl, err := f.nodesOrConsole(d, f.Console, plans)
	if err == nil && impl.Console != nil && !impl.Console.TakesTestSet() {
		err = usage("%s gives the program no test set, so it would run its own file (docs/reference/consoles.md)", f.Console)
	}
	return impl, err
}

// command returns the command that runs a test set on the same bank.
func (f *searchFlags) command(path string, bank *plan.Options) []string {
	return f.runArgs(path, "", bank, f.Console)
}

// shrinkCommand is `client shrink`.
type shrinkCommand struct {
	TestSet      string `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test set (CSV) in which a set fails. The first failing set is reduced; --sets restricts the choice."`
	plan.Options `group:"Test set and bank:"`
	expectedFlag `group:"Test set and bank:"`
	searchFlags
	Check    string        `placeholder:"'TEXT'" help:"Keep the failure whose cause or check contains this text, as a report words it. Default: the first failed check."`
	Attempts int           `default:"3" placeholder:"N" help:"Run each candidate up to N times until it fails (default 3)."`
	Budget   time.Duration `default:"5m" help:"Time limit; the result is the smallest set found so far. It is exceeded only if the set takes most of it to fail."`
	Output   string        `short:"o" placeholder:"FILE" help:"File for the reduced test set; - for stdout. Default: shrunk.csv in the results."`
}

func (c *shrinkCommand) run(d *cli) (int, error) {
	c.Console = cmp.Or(c.Console, c.ownConsole())
	switch {
	case c.Console != "" && c.Expected != "":
		return result.ExitUsage, usage("--expected does not apply to a console: its rows describe the whole set")
	case c.KeepState != nil && *c.KeepState && c.Console == "":
		return result.ExitUsage, usage("--keep-state: a reduced set runs alone, with the initial balances; remove the flag")
	case c.Attempts < 1:
		return result.ExitUsage, usage("--attempts %d: must be at least 1", c.Attempts)
	case c.Budget <= 0:
		return result.ExitUsage, usage("--budget %s is too short", c.Budget)
	}
	if _, err := os.Stat(filepath.Dir(c.Output)); err != nil {
		return result.ExitUsage, usage("--output: %w", err)
	}
	if err := c.searchFlags.check(); err != nil {
		return result.ExitUsage, err
	}
	c.ExpectedFile = c.Expected
	plans, err := d.plans(&c.Options, []string{c.TestSet})
	if err != nil {
		return result.ExitUsage, err
	}
	if err := refuseOverlooked(plans); err != nil {
		return result.ExitUsage, err
	}
	var like *form.Form
	if c.Console != "" {
		plans[0].Expected = nil
		if like, err = form.OfPlan(plans[0], c.Options); err != nil {
			return result.ExitUsage, usage("%w", err)
		}
	} else if plans[0].KeepState { // as a course file or the expected file says
		plans[0].KeepState, c.KeepState = false, new(bool)
		plans[0].Expected, plans[0].ExpectedPath = nil, "" // its rows are for kept balances
		plans[0].Notes = append(plans[0].Notes, "But shrink runs each set alone, with the initial balances and no "+
			"expected file. It cannot find a failure that needs the balances of earlier sets")
	}
	impl, err := c.implementation(d, plans)
	if err != nil {
		return result.ExitUsage, err
	}
	ctx, stop := d.interruptible()
	defer stop()
	return c.shrink(ctx, d, plans[0], like, impl)
}

// shrink finds a failing set, reduces it and measures how often the result fails.
func (c *shrinkCommand) shrink(ctx context.Context, d *cli, p *plan.Plan, like *form.Form,
	impl harness.Implementation) (int, error) {
	dir, err := runDirFor(c.Results, "latest-shrink", p, &impl)
	if err != nil {
		return result.ExitUsage, &exitError{result.ExitUsage, err}
	}
	d.notes(p)
	defer d.note("results in %s", harness.Shown(dir))
	o := c.harnessFlags.options(impl, d)
	o.Notice = onceEach(o.Notice)
	o.Dir, o.Progress = dir, longProgress(d)
	// The reduced set is an ordinary file with no course beside it, so its command needs flags for what this one brings.
	used := o.Decide(p).Chosen
	c.Fault, c.Delay = used.Fault, used.Delay
	columns, _ := report.Size(d.stdout)
	res, err := shrink.Run(ctx, p, shrink.Options{
		Harness: o, Bank: c.Options, Check: c.Check, Attempts: c.Attempts, Budget: c.Budget, Output: c.Output,
		Stdout: d.stdout, Stderr: d.stderr, Note: d.note,
		Form: like, Command: c.command, Columns: columns,
	})
	return res.ExitCode, err
}
