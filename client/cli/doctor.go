package cli

import (
	"cmp"
	"errors"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"paxbank/client/harness"
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/doctor"
	"paxbank/client/support/invoked"
	"paxbank/internal/topology"
)

// doctorCommand is `client doctor`.
type doctorCommand struct {
	nodeFlags       `group:"Nodes:"`
	Course          string `group:"Bank:" placeholder:"NAME|FILE" help:"Take the clusters and items from a course. Give the name of a course that paxbank knows, a YAML file, or the YAML itself (docs/reference/testsets.md). Default: the course of paxbank.yaml."`
	Topology        string `group:"Bank:" placeholder:"FILE" help:"Topology file (YAML), instead of the size flags below."`
	Clusters        *int   `group:"Bank:" placeholder:"N" help:"Number of clusters (default 2)."`
	NodesPerCluster *int   `group:"Bank:" placeholder:"N" help:"Nodes in a cluster (default 3)."`
	Items           *int64 `group:"Bank:" placeholder:"N" help:"Number of items (default 600)."`
	InitialBalance  *int64 `group:"Bank:" placeholder:"N" help:"Initial balance of every item (default 10)."`
	Console         string `group:"Console:" placeholder:"FILE" help:"Test the description of a console instead of a bank. A few simple transfers are run, and a wrong field is named (docs/reference/consoles.md)."`
	TestSet         string `arg:"" optional:"" name:"testset" placeholder:"TESTSET.csv" help:"With --console: a test set of the course. The trial uses its bank and its format."`
	Results         string `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"Directory for the nodes' logs, in DIR/doctor/TIME/nodes (default: results)."`
	All             bool   `help:"Also list the checks that passed."`
	JSON            bool   `name:"json" help:"Print the report as JSON."`
}

func (c *doctorCommand) run(d *cli) (int, error) {
	if c.Console = cmp.Or(c.Console, c.ownConsole()); c.Console != "" || c.TestSet != "" {
		return c.examineConsole(d)
	}
	o, err := c.options(d)
	if err != nil {
		return result.ExitUsage, err
	}
	if !o.Attach {
		if o.Dir, err = harness.RunDir(c.Results, "doctor", time.Now()); err != nil {
			return result.ExitUsage, &exitError{result.ExitUsage, err}
		}
	}
	ctx, stop := d.interruptible()
	defer stop()
	if !c.JSON {
		o.Found = func(f *doctor.Finding) {
			if f.Result == doctor.OK && !c.All {
				return
			}
			if err := f.Print(d.stdout); err != nil {
				stop() // nobody reads the results any more
			}
		}
	}
	report, err := doctor.Examine(ctx, o)
	o.Progress("")
	if !o.Attach { // before the report, which ends with the next thing to build
		d.note("logs in %s", filepath.Join(harness.Shown(o.Dir), "nodes"))
	}
	switch {
	case ctx.Err() != nil:
		return result.ExitInterrupted, nil
	case errors.Is(err, syscall.ENOSPC):
		return result.ExitInternal, &exitError{result.ExitInternal, err}
	case err != nil:
		return result.ExitNodes, &exitError{result.ExitNodes, err}
	}
	if c.JSON {
		err = report.JSON(d.stdout)
	} else {
		err = report.Print(d.stdout)
	}
	if err != nil || report.Sound() {
		return result.ExitPass, err
	}
	return result.ExitFail, nil
}

// options checks the flags and returns the options of the check suite.
func (c *doctorCommand) options(d *cli) (o doctor.Options, err error) {
	if err := c.check(); err != nil {
		return o, err
	}
	if c.Attach && c.Topology == "" {
		return o, usage("--attach: specify the addresses of the nodes with --topology FILE")
	}
	if o.Topology, err = c.bank(2, 600); err != nil {
		return o, &exitError{result.ExitUsage, err}
	}
	if err := doctor.Suits(o.Topology); err != nil {
		return o, &exitError{result.ExitUsage, err}
	}
	impl, err := c.implementation(d, []*plan.Plan{{Sets: []plan.Set{{Topology: o.Topology}}}})
	if err != nil {
		return o, err
	}
	o.Command, o.WorkDir, o.Attach, o.Access = impl.Command, impl.WorkDir, impl.Attach, impl.Access
	o.Steps, o.Program, o.Flags = stepsDir(), invoked.Command(), d.args[slices.Index(d.args, "doctor")+1:]
	o.Progress, o.Processes = ticking(progressTo(d.stderr)), d.setProcesses
	o.Facts = d.facts()
	o.Notice = func(text string) {
		o.Progress("")
		d.note("%s", text)
	}
	return o, nil
}

// bank returns the topology that the flags specify, with these defaults.
func (c *doctorCommand) bank(clusters int, items int64) (*topology.Topology, error) {
	p, err := blankPlan(c.bankFlags(), c.Course, course.Bank{}, course.Bank{Clusters: &clusters, Items: &items})
	if err != nil {
		return nil, err
	}
	return p.Sets[0].Topology, nil
}

func (c *doctorCommand) bankFlags() plan.Bank {
	return plan.Bank{Topology: c.Topology, Clusters: c.Clusters, NodesPerCluster: c.NodesPerCluster, Items: c.Items, InitialBalance: c.InitialBalance}
}
