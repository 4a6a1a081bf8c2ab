package cli

import (
	"cmp"
	"path/filepath"

	"paxbank/client/console/transcript"
	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/support/textfmt"
	"paxbank/internal/yamlfile"
)

// readConsole reads the description of a console.
func (d *cli) readConsole(path string) (*transcript.Console, error) {
	data, err := plan.ReadFile(path, plan.MaxCourse)
	if err != nil {
		return nil, usage("--console %s: %w", path, err)
	}
	c, err := transcript.ParseConsole(path, data)
	if err != nil {
		return nil, &exitError{result.ExitUsage, err}
	}
	d.noteEach(yamlfile.Warnings(path, data)...)
	return c, nil
}

// modelPlan returns the test set whose format and bank the sets get that paxbank makes for a console: the given one, or
// else the program's own. It returns nil if there is neither.
func (d *cli) modelPlan(path, dir string, description *transcript.Console, course string, bank plan.Bank) (*plan.Plan, error) {
	if own := filepath.Join(dir, description.TestSet); path == "" && description.TestSet != "" && exists(own) {
		path = own
	}
	if path == "" {
		return nil, nil
	}
	o := bank.Options()
	o.Course = course
	plans, err := d.plans(&o, []string{path})
	if err != nil {
		return nil, err
	}
	return plans[0], nil
}

// checkConsole reports flags that have no meaning for a submission's own console.
func (f *harnessFlags) checkConsole(file string, step bool) error {
	rules := f.given().Without(setting.Usual)
	forNodesOnly := rules.Without(rules.For(setting.Console)).Args()
	other := cmp.Or(textfmt.If(f.Attach, "--attach"), textfmt.If(f.NodeCmd != "", "--node-cmd"), textfmt.If(f.Server, "--server"), textfmt.If(f.TLS != "", "--tls"),
		textfmt.If(step, "--step"), textfmt.If(f.Listen == launch.ListenUnix, "--listen"), cmp.Or(forNodesOnly...))
	if file != "" && other != "" {
		return usage("--console and %s exclude each other: the program runs the test set and its nodes itself", other)
	}
	return nil
}

// console returns the implementation that runs with its own console. It builds the program.
func (f *harnessFlags) console(d *cli, file string, plans []*plan.Plan) (harness.Implementation, error) {
	impl := harness.Implementation{Source: file, WorkDir: f.consoleDir(file)}
	var err error
	if impl.Console, err = d.readConsole(file); err != nil {
		return impl, err
	}
	if missing := impl.Console.Missing(); missing != "" {
		return impl, usage("%s: it lacks %s", file, missing)
	}
	impl.Name = impl.Console.Start
	if impl.Sandbox, err = f.policy(d, plans, f.Results, impl.WorkDir); err != nil {
		return impl, err
	}
	if impl.Sandbox != nil {
		showCompilers(&impl)
		if err := impl.Sandbox.Check(impl.OwnNetwork()); err != nil {
			return impl, &exitError{result.ExitNodes, err}
		}
	}
	return impl, f.buildConsole(d, file, impl.Console.Build)
}

// nodesOrConsole returns the implementation with a console's description, or without one that of the flags.
func (f *harnessFlags) nodesOrConsole(d *cli, file string, plans []*plan.Plan) (harness.Implementation, error) {
	if file != "" {
		return f.console(d, file, plans)
	}
	return f.implementation(d, plans)
}

// nodesNeedNetwork is needsPrivateNetwork for commands with --console: such a program has a network for itself.
func (f *harnessFlags) nodesNeedNetwork(file string) bool {
	return file == "" && f.ownConsole() == "" && f.needsPrivateNetwork()
}

func (c *runCommand) needsPrivateNetwork() bool { return c.nodesNeedNetwork(c.Console) }
