package cli

import (
	"cmp"
	"context"
	"os"
	"path/filepath"
	"strings"

	"golang.org/x/term"

	"paxbank/client/bench"
	"paxbank/client/harness"
	"paxbank/client/input/course"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/report"
	"paxbank/client/support/invoked"
)

// benchCommand is `paxbank bench`.
type benchCommand struct {
	bench.Command
	plan.Bank         `group:"Bank:"`
	nodeFlags         `group:"Nodes:"`
	benchConsoleFlags `group:"Consoles:"`
	Results           string `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"Directory for the results (default: results)."`

	dir      string // of this command's results, once it is made
	previous string // the run that was the latest before
	saving   string // says what --save has done with a benchmark that has passed
	// jsonOut is the standard output with --json.
	jsonOut usedWriter
}

func (c *benchCommand) run(d *cli) (int, error) {
	env := bench.Env{Stdin: d.stdin, Stdout: fitting{d.stdout}, Stderr: d.stderr, Commit: harness.Commit(), Host: bench.DescribeMachine()}
	ctx, stop := d.interruptible()
	defer stop()
	if c.EchoServer { // a child process of paxbank bench, which needs no topology
		return c.Command.Run(ctx, env)
	}
	if c.JSON {
		c.jsonOut.w = d.stdout
		env.Stdout = &c.jsonOut
	}

	code, err := c.measureOrCompare(ctx, d, env)
	if err != nil {
		code = maxSeverity(code, codeOf(err))
	}
	c.conclude(d, code, err)
	return code, err
}

func (c *benchCommand) measureOrCompare(ctx context.Context, d *cli, env bench.Env) (int, error) {
	if len(c.Compare) < 2 {
		c.Console = cmp.Or(c.Console, c.ownConsole())
	}
	if c.Console != "" {
		return c.measureConsole(ctx, d, env.Host)
	}
	if c.TestSet != "" {
		return result.ExitUsage, usage("--testset is for a console: add --console FILE")
	}

	env.Flags = d.givenFlags()
	stored, err := c.openCompared(d)
	if err != nil {
		return result.ExitUsage, usage("%w", err)
	}
	if len(stored) > 0 {
		env.Before = stored[0]
	}
	if len(stored) == 2 { // measure nothing
		return c.compareStored(d, env, stored[1])
	}
	if err := cmp.Or(c.baselines().CheckName(c.Save), c.chooseBank(d, &env)); err != nil {
		return result.ExitUsage, usage("%w", err)
	}
	if err := c.Inherit(&env); err != nil {
		return result.ExitUsage, usage("--compare: %w", err)
	}
	if err := c.nodeFlags.check(); err != nil {
		return result.ExitUsage, err
	}
	env.Name, env.Attach = c.NodeCmd, c.Attach
	p, projectErr := findProject() // which is reported when the bank is built
	if p != nil && !c.Server {
		env.Name = cmp.Or(env.Name, p.Node)
	}
	if isNamed := c.namesProgram() || env.Name != "" || projectErr != nil; !isNamed {
		if c.EarlyRelease, err = c.InheritServer(env.Before); err != nil {
			return result.ExitUsage, usage("--compare %s: %w", c.Compare[0], err)
		}
	}
	if c.FaultCmd != "" {
		if env.FaultCommand, err = launch.ParseFaultCommand(c.FaultCmd); err != nil {
			return result.ExitUsage, usage("--fault-cmd: %w", err)
		}
	}
	if err := c.Command.Check(env); err != nil { // before a build
		return result.ExitUsage, usage("%w", err)
	}
	if err := c.makeDir(); err != nil {
		return result.ExitUsage, err
	}
	impl, err := c.implementation(d, []*plan.Plan{{Sets: []plan.Set{{Topology: env.Topology}}}})
	if err != nil {
		return result.ExitUsage, err
	}
	env.WorkDir, env.Program = impl.WorkDir, impl.Title()
	env.Command, env.Name, env.Attach, env.Access = impl.Command, impl.Name, impl.Attach, impl.Access
	if err := c.Command.Check(env); err != nil {
		return result.ExitUsage, usage("%w", err)
	}
	return c.measureNodes(ctx, d, env)
}

// chooseBank sets the bank and the delay. The balances of a course would run dry under a load, so they are left out.
func (c *benchCommand) chooseBank(d *cli, env *bench.Env) error {
	p, err := blankPlan(c.Bank, c.Course, course.Bank{InitialBalance: new(int64(bench.DefaultInitialBalance))}, course.Bank{})
	if err != nil {
		return err
	}
	env.Course, env.ShapedByCourse = setting.DescribeCourse(p.Course), c.Bank == plan.Bank{}
	if chosen := p.Course != "" || !env.ShapedByCourse; chosen { // otherwise the preset decides
		env.Topology = p.Sets[0].Topology
	}
	switch {
	case p.Rules.Delay == "" || c.Preset == "cost": // which has delays of its own
	case c.Attach:
		d.note("The course's delay of %s is left out, since paxbank has not started the nodes.", p.Rules.Delay)
	default:
		c.Delay = cmp.Or(c.Delay, p.Rules.Delay)
	}
	return nil
}

// measureNodes runs a checked benchmark, and says where its results are.
func (c *benchCommand) measureNodes(ctx context.Context, d *cli, env bench.Env) (code int, err error) {
	env.Dir = c.dir
	env.Progress, env.Processes, env.Facts = longProgress(d), d.setProcesses, d.facts()
	if c.Save != "" {
		env.Save = c.save
	}
	code, err = c.Command.Run(ctx, env)
	page := filepath.Join(env.Dir, bench.PageFile)
	switch {
	case exists(page):
		d.note("Report: %s", harness.Shown(page))
		d.note("As Markdown: %s", harness.Shown(filepath.Join(env.Dir, bench.MarkdownFile)))
	case exists(filepath.Join(env.Dir, "cost.json")):
		d.note("Results: %s", harness.Shown(env.Dir))
	default:
		d.note("Logs of the nodes: %s", harness.Shown(env.Dir))
	}
	switch {
	case c.Save == "":
	case code == result.ExitPass:
		d.note("%s", c.saving)
	default:
		d.note("Not saved as the baseline %s, since that needs a pass on an idle machine.", c.Save)
	}
	if err != nil {
		err = &exitError{code, err}
	}
	return code, err
}

// fitting is an output whose tables fit its width if it is a terminal.
type fitting struct{ *os.File }

func (f fitting) Table(header []string, rows [][]string) error {
	return report.PrintTable(f.File, header, rows)
}

// Wrap breaks a text at words, if the output is a terminal.
func (f fitting) Wrap(text string) string {
	if !term.IsTerminal(int(f.Fd())) {
		return text
	}
	columns, _ := report.Size(f.File)
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if isCommand := strings.HasPrefix(line, "    "+invoked.Command()+" "); !isCommand { // it must work when pasted
			lines[i] = report.Wrap(line, columns)
		}
	}
	return strings.Join(lines, "\n")
}
