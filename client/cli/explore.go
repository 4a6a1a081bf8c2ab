package cli

import (
	"cmp"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"paxbank/client/explore"
	"paxbank/client/explore/form"
	"paxbank/client/explore/list"
	"paxbank/client/explore/shrink"
	"paxbank/client/grade/suite"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/client/support/textfmt"
	"paxbank/client/support/userfile"
)

// exploreCommand is `client explore`.
type exploreCommand struct {
	Budget       time.Duration `default:"5m" help:"Time limit of the search."`
	Seed         uint64        `default:"1" placeholder:"N" help:"Seed for the random sets and the order of the schedules (default 1)."`
	Schedules    int           `placeholder:"N" help:"End after N schedules, also if time is left. Random sets then run only with --histories."`
	Histories    int           `placeholder:"N" help:"End after N random sets, also if time is left. Schedules then run only with --schedules."`
	Jobs         *int          `placeholder:"N" help:"Run N banks at a time. Default: as many as the machine bears, at most 8, or 1 if two banks might share a file or a port."`
	Restarts     bool          `help:"Also restart nodes and whole clusters. The bank needs a disk for that."`
	ShrinkBudget time.Duration `default:"3m" help:"Time limit for reducing a schedule that fails."`
	Output       string        `short:"o" placeholder:"FILE" help:"File for the reduced test set. Default: finding-N/shrunk.csv in the results."`
	Like         string        `placeholder:"TESTSET.csv" help:"Generate only random sets in the style of this test file, with its kinds of step and failure. A console needs it."`
	Write        string        `placeholder:"FILE" help:"Write the sets of --histories and --schedules to a new file, and run nothing."`
	plan.Options `group:"Test set and bank:"`
	searchFlags
}

// maxExploreJobs bounds the processes and ports that a mistyped number can take.
const maxExploreJobs = 32

func (c *exploreCommand) check() error {
	switch {
	case c.Console != "" && c.Like == "":
		return usage("a console runs only sets in the style of its course: name the course's test file with --like")
	case c.Like != "" && (c.Schedules > 0 || c.Restarts || c.Jobs != nil):
		return usage("--schedules, --restarts and --jobs do not apply with --like: its sets run as the course's do")
	case c.Write != "" && (c.Schedules+c.Histories == 0 || max(c.Schedules, c.Histories) > suite.MaxSchedules):
		return usage("--write needs a number of sets up to %d, as in --histories 20", suite.MaxSchedules)
	case c.Like == "" && (c.Sets != "" || c.KeepState != nil && *c.KeepState):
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
	return c.searchFlags.check()
}

// course reads the file of --like, and leaves flags that give its bank to the generated files.
func (c *exploreCommand) course(d *cli) (*plan.Plan, *form.Form, error) {
	if c.Like == "" {
		c.KeepState = nil
		c.Options = list.Fresh(c.Options)
		return nil, nil, nil
	}
	plans, err := d.plans(&c.Options, []string{c.Like})
	if err != nil {
		return nil, nil, err
	}
	p := plans[0]
	c.Options = *c.Elsewhere(p, p.Sets[0].Number)
	like, err := form.Of(p, c.Options)
	if err != nil {
		return nil, nil, usage("--like %w", err)
	}
	return p, like, nil
}

// write writes the sets that a suite gets for the same numbers.
func (c *exploreCommand) write(d *cli) (int, error) {
	listed := list.List{Schedules: c.Schedules, Histories: c.Histories, Seed: c.Seed, Restarts: c.Restarts}
	p, err := suite.ReadPlan(c.Like, &suite.Generated{List: listed, Like: c.Like != ""}, c.Options)
	if err == nil {
		err = userfile.Create(c.Write, 0o666, form.Text(p))
	}
	if errors.Is(err, fs.ErrExist) {
		return result.ExitUsage, usage("--write %s: the file exists; remove it, or choose another name", c.Write)
	}
	if err != nil {
		return result.ExitUsage, usage("%w", err)
	}
	d.note("%s", p.Bank)
	d.note("%s written to %s", textfmt.Count(len(p.Sets), "set"), c.Write)
	return result.ExitPass, nil
}

func (c *exploreCommand) run(d *cli) (int, error) {
	c.Console = cmp.Or(c.Console, c.ownConsole())
	if err := cmp.Or(c.check(), ownCourse(&c.Options)); err != nil {
		return result.ExitUsage, err
	}
	if c.Write != "" {
		return c.write(d)
	}
	bank, like, err := c.course(d)
	if err != nil {
		return result.ExitUsage, err
	}
	link := harness.Latest
	if exists(harness.ResolveLatest(filepath.Join(c.Results, "explore", link, report.SummaryFile))) { // of a test set explore.csv
		link = "latest-explore"
	}
	dir, err := harness.LinkedDir(c.Results, "explore", link, time.Now())
	if err == nil && bank == nil {
		bank, err = explore.Bank(dir, &c.Options)
	}
	if err != nil {
		return result.ExitUsage, usage("%w", err)
	}
	impl, err := c.implementation(d, []*plan.Plan{bank})
	if err != nil {
		return result.ExitUsage, err
	}
	ctx, stop := d.interruptible()
	defer stop()
	d.notes(bank)
	defer d.note("results in %s", harness.Shown(dir))
	o := c.harnessFlags.options(impl, d)
	o.Notice = onceEach(o.Notice)
	o.Dir, o.Progress = dir, longProgress(d)
	columns, _ := report.Size(d.stdout)
	return explore.Run(ctx, bank.Sets[0].Topology, explore.Options{
		Seed: c.Seed, Budget: c.Budget, Schedules: c.Schedules, Histories: c.Histories,
		Jobs: *cmp.Or(c.Jobs, new(int)), Restarts: c.Restarts,
		Reduce: shrink.Options{
			Harness: o, Bank: c.Options, Attempts: 3, Budget: c.ShrinkBudget, Output: c.Output, Stdout: d.stdout, Stderr: d.stderr, Note: d.note,
			Form: like, Command: c.command, Columns: columns,
		},
	})
}
