package cli

import (
	"cmp"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/check"
	"paxbank/client/harness"
	"paxbank/client/internal/explore"
	"paxbank/client/internal/reduce"
	"paxbank/client/plan"
)

// exploreCommand is `client explore`.
type exploreCommand struct {
	Budget       time.Duration `default:"5m" help:"Time limit of the search."`
	Seed         uint64        `default:"1" placeholder:"N" help:"Seed for the histories and the order of the schedules (default 1)."`
	Schedules    int           `placeholder:"N" help:"End after N schedules, also if time is left. Histories then run only with --histories."`
	Histories    int           `placeholder:"N" help:"End after N random histories, also if time is left. Schedules then run only with --schedules."`
	Jobs         *int          `placeholder:"N" help:"Run N banks at a time. Default: 3, or 1 if two banks might share a file or a port."`
	Restarts     bool          `help:"Also restart nodes and whole clusters. The bank needs a disk for that."`
	ShrinkBudget time.Duration `default:"1m" help:"Time limit for reducing a schedule that fails."`
	Output       string        `short:"o" placeholder:"FILE" help:"File for the reduced test set. Default: finding-N/shrunk.csv in the results."`
	plan.Options `group:"Test set and bank:"`
	harnessFlags
}

// maxExploreJobs bounds the processes and ports that a mistyped number can take.
const maxExploreJobs = 32

func (c *exploreCommand) check() error {
	switch {
	case c.Sets != "" || c.KeepState != nil && *c.KeepState:
		return usage("--sets and --keep-state do not apply: explore makes its own sets, each on a new bank")
	case c.Attach:
		return usage("--attach: explore kills and freezes nodes, so it has to start them")
	case c.Budget <= 0 || c.ShrinkBudget <= 0:
		return usage("--budget and --shrink-budget must be positive")
	case c.Schedules < 0:
		return usage("--schedules %d: must be at least 1", c.Schedules)
	case c.Histories < 0:
		return usage("--histories %d: must be at least 1", c.Histories)
	case c.Jobs != nil && (*c.Jobs < 1 || *c.Jobs > maxExploreJobs):
		return usage("--jobs %d: must be from 1 to %d", *c.Jobs, maxExploreJobs)
	case c.Output == "-":
		return usage("--output must name a file")
	}
	if _, err := os.Stat(filepath.Dir(c.Output)); err != nil {
		return usage("--output: %w", err)
	}
	return c.harnessFlags.check()
}

func (c *exploreCommand) run(d *cli) (int, error) {
	if err := c.check(); err != nil {
		return check.ExitUsage, err
	}
	c.KeepState = nil
	if c.Course != "" { // it may keep balances
		c.KeepState = new(bool)
	}
	dir, err := harness.RunDir(c.Results, "explore", time.Now())
	if err != nil {
		return check.ExitUsage, usage("%w", err)
	}
	bank, err := explore.Bank(dir, &c.Options)
	if err != nil {
		return check.ExitUsage, usage("%w", err)
	}
	impl, err := c.implementation(d, []*plan.Plan{bank})
	if err != nil {
		return check.ExitUsage, err
	}
	ctx, stop := d.interruptible()
	defer stop()
	d.notes(bank)
	defer d.note("results in %s", harness.Shown(dir))
	o := c.harnessFlags.options(impl, d)
	o.Notice = onceEach(o.Notice)
	o.Dir, o.Progress = dir, progressTo(d.stderr, false)
	return explore.Run(ctx, bank.Sets[0].Topology, explore.Options{
		Seed: c.Seed, Budget: c.Budget, Schedules: c.Schedules, Histories: c.Histories,
		Jobs: *cmp.Or(c.Jobs, new(int)), Restarts: c.Restarts,
		Reduce: reduce.Options{
			Harness: o, Bank: c.Options, Attempts: 3, Budget: c.ShrinkBudget, Output: c.Output, Stdout: d.stdout, Stderr: d.stderr, Note: d.note,
			Command: func(path string, bank *plan.Options) []string { return runArgs(path, "", bank, &c.harnessFlags) },
		},
	})
}
