package cli

import (
	"context"
	"errors"
	"io"

	"paxbank/client/harness"
	"paxbank/client/harness/repeat"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// repeatFlags run a test set several times to measure pass rates.
type repeatFlags struct {
	Repeat       *int    `placeholder:"N" help:"Run the test set N times and print how often each set passes."`
	FlakeBudget  *string `placeholder:"K|P%" help:"With --repeat: let a set pass, marked as flaky, if it fails in at most K runs, or in P% of its runs (default 0). A set that never passes still fails."`
	RepeatFailed bool    `help:"With --repeat: after the first run, repeat only the sets that did not pass."`
}

// checkRepeat reports flags that contradict each other, and parses the budget.
func (c *runCommand) checkRepeat() (repeat.Budget, error) {
	var budget repeat.Budget
	switch {
	case c.Repeat != nil && *c.Repeat < 1:
		return budget, usage("--repeat %d: must be at least 1", *c.Repeat)
	case c.Repeat == nil && (c.FlakeBudget != nil || c.RepeatFailed):
		return budget, usage("--flake-budget and --repeat-failed need repeated runs: add --repeat N")
	case c.Repeat == nil:
		return budget, nil
	case c.Step:
		return budget, usage("--step and --repeat exclude each other: repeated runs are not interactive")
	case c.FailFast:
		return budget, usage("--fail-fast and --repeat exclude each other: a pass rate needs all runs of all sets")
	case len(c.Print) > 0:
		return budget, usage("--print and --repeat exclude each other: the tables of every run are in its summary.txt")
	}
	if c.FlakeBudget == nil {
		return budget, nil
	}
	budget, err := repeat.ParseBudget(*c.FlakeBudget)
	if err != nil {
		return budget, usage("--flake-budget: %w", err)
	}
	return budget, nil
}

// runRepeated runs one test set several times. An interrupt, or nodes that cannot be started, end the series; the
// results so far are printed and written.
func (c *runCommand) runRepeated(ctx context.Context, d *cli, f *testFile, impl harness.Implementation, budget repeat.Budget) error {
	p, dir := f.plan, f.dir
	d.notes(p)
	d.noteSandbox(&impl)
	defer d.note("results in %s", harness.Shown(dir))
	o := c.harnessOptions(d, p, impl)
	o.Dir, o.Progress = dir, progressTo(d.stderr)
	k, err := repeat.Run(ctx, p, repeat.Options{
		Harness: o, Runs: *c.Repeat, Budget: budget, OnlyFailed: c.RepeatFailed, Note: d.note,
		Command: func(v *result.SetVerdict) []string { return c.repeatArgs(p, v) },
	})
	if f.result = k.Result(); f.result == nil {
		return err
	}
	f.json = func(w io.Writer) error { return textfmt.JSON(w, k) }
	err = errors.Join(err, f.result.Store())
	if c.JSON {
		return err
	}
	k.Program = unexpectedProgram(&impl, p.Path)
	return errors.Join(err, k.Print(d.stdout))
}
