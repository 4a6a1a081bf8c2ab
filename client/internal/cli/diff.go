package cli

import (
	"cmp"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"paxbank/client/check"
	"paxbank/client/harness"
	"paxbank/client/internal/cli/compare"
	"paxbank/client/internal/judge/rows"
	"paxbank/client/internal/support/format"
	"paxbank/client/plan"
	"paxbank/client/project"
)

// diffCommand is `client diff`.
type diffCommand struct {
	TestSet      string `arg:"" name:"testset" placeholder:"TESTSET.csv" help:"Test set (CSV) to run on both; or the first of two run directories."`
	Second       string `arg:"" optional:"" name:"run_dir" placeholder:"RUN_DIR" help:"The second run directory. Nothing is run then: the verdicts, outcomes, balances and speed of the two stored runs are compared."`
	plan.Options `group:"Test set and bank:"`
	runFlags     `group:"How sets are run:"`
	tlsFlag
	A    string `name:"a" placeholder:"\"CMD {id} {listen} {data}\"" help:"First implementation; attach:FILE uses running nodes at the addresses in a topology file. Default: the reference server."`
	B    string `name:"b" placeholder:"\"CMD {id} {listen} {data}\"" help:"Second implementation, in the same form. Default: the one that paxbank.yaml in the working directory names."`
	JSON bool   `name:"json" help:"Print the comparison as JSON."`
}

// attachPrefix selects nodes that are already running.
const attachPrefix = "attach:"

func (c *diffCommand) run(d *cli) (int, error) {
	if c.Second != "" {
		return c.stored(d)
	}
	if info, err := os.Stat(c.TestSet); err == nil && info.IsDir() {
		return check.ExitUsage, usage("%s is a directory: name a test set, or two run directories", c.TestSet)
	}
	if _, err := os.Stat(project.File); c.A == "" && c.B == "" && err != nil {
		return check.ExitUsage, usage(`no implementation to compare with: give --b "CMD {id} {listen} {data}", or --a and --b, or write %s`, project.File)
	}
	if err := c.runFlags.check(); err != nil {
		return check.ExitUsage, err
	}
	sides := [2]*compare.Side{{Flag: "--a", Spec: c.A}, {Flag: "--b", Spec: c.B}}
	for _, s := range sides {
		if err := c.prepare(d, s); err != nil {
			return check.ExitUsage, err
		}
	}
	if err := sameTopologies(sides); err != nil {
		return check.ExitUsage, err
	}
	dir, err := harness.RunDir(c.Results, c.TestSet, time.Now())
	if err != nil {
		return check.ExitUsage, &exitError{check.ExitUsage, err}
	}
	sides[0].Plan.Warn(rows.Warnings(sides[0].Plan, c.Order))
	d.notes(sides[0].Plan)
	defer d.note("results in %s", harness.Shown(dir))
	ctx, stop := d.interruptible()
	defer stop()
	o := c.runFlags.options(harness.Implementation{}, d)
	o.Dir, o.Progress = dir, progressTo(d.stderr, false)
	x, err := compare.Run(ctx, sides, o)
	err = errors.Join(err, c.print(d, x))
	if ctx.Err() != nil {
		return check.ExitInterrupted, err
	}
	return x.ExitCode(), err
}

// stored compares two run directories.
func (c *diffCommand) stored(d *cli) (int, error) {
	for _, flag := range d.givenFlags() {
		if flag != "--json" && flag != "--" {
			return check.ExitUsage, usage("two stored runs are compared as they are: leave %s out", flag)
		}
	}
	for _, dir := range []string{c.TestSet, c.Second} {
		if info, err := os.Stat(dir); err == nil && !info.IsDir() {
			return check.ExitUsage, usage("%s is a file: name one test set, or two run directories", dir)
		}
		if exists(filepath.Join(dir, "bench.json")) {
			return check.ExitUsage, usage("%s is a benchmark: compare two of them with bench --compare DIR --compare DIR", dir)
		}
	}
	x, err := compare.Stored(c.TestSet, c.Second)
	if err != nil {
		return check.ExitUsage, usage("%w", err)
	}
	d.noteEach(x.Notes...)
	return x.ExitCode(), c.print(d, x)
}

func (c *diffCommand) print(d *cli, x *compare.Comparison) error {
	if c.JSON {
		return format.JSON(d.stdout, x)
	}
	return x.Print(d.stdout)
}

// prepare reads the test set for a side and selects its nodes.
func (c *diffCommand) prepare(d *cli, s *compare.Side) error {
	topologyFlags, nodes := c.Options, nodeFlags{NodeCmd: s.Spec, Server: s.Spec == "" && s.Flag == "--a", tlsFlag: c.tlsFlag}
	if file, attached := strings.CutPrefix(s.Spec, attachPrefix); attached {
		nodes = nodeFlags{Attach: true, tlsFlag: c.tlsFlag}
		if len(topologyFlags.Topology)+len(topologyFlags.Bank.Args()) > 0 {
			return usage("%s %s: the file specifies the topology; remove --topology and the size flags", s.Flag, s.Spec)
		}
		topologyFlags.Topology = []string{file}
		if c.Fault == "kill" {
			return usage("--fault kill works only with nodes that paxbank starts: %s names running nodes", s.Flag)
		}
	}
	plans, err := d.plans(&topologyFlags, []string{c.TestSet})
	if err != nil {
		return err
	}
	s.Plan = plans[0]
	if s.Implementation, err = nodes.implementation(d, plans); err != nil {
		// The errors are those of client run, which names other flags.
		text := strings.ReplaceAll(err.Error(), "--node-cmd", s.Flag)
		return &exitError{codeOf(err), errors.New(strings.ReplaceAll(text, "--attach:", s.Flag+":"))}
	}
	s.Spec = cmp.Or(s.Spec, s.Implementation.Name) // of paxbank.yaml
	return nil
}

// sameTopologies reports an error if the topologies differ, because the results cannot
// be compared then.
func sameTopologies(sides [2]*compare.Side) error {
	a, b := sides[0].Plan, sides[1].Plan
	for i := range a.Sets {
		if a.Sets[i].Topology.Hash() != b.Sets[i].Topology.Hash() {
			return usage("set %d: A and B have different topologies: both need the same clusters, items and balances; use --topology for nodes that paxbank starts", a.Sets[i].Number)
		}
	}
	return nil
}
