package cli

import (
	"paxbank/client/check"
	"paxbank/client/harness"
	"paxbank/client/launch"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/runner"
	"paxbank/client/transcript"
)

// readConsole reads the description of a console.
func readConsole(path string) (*transcript.Console, error) {
	data, err := plan.ReadFile(path, plan.MaxCourse)
	if err != nil {
		return nil, usage("--console %s: %w", path, err)
	}
	c, err := transcript.ParseConsole(path, data)
	if err != nil {
		return nil, &exitError{check.ExitUsage, err}
	}
	return c, nil
}

// checkConsole reports flags that have no meaning for a submission's own console.
func (c *runCommand) checkConsole() error {
	for _, other := range []struct {
		flag string
		set  bool
	}{
		{"--attach", c.Attach}, {"--node-cmd", c.NodeCmd != ""}, {"--server", c.Server}, {"--tls", c.TLS != ""}, {"--step", c.Step},
		{"--listen", c.Listen == launch.ListenUnix}, {"--fault", c.Fault != record.FaultPause}, {"--deadline", c.Deadline != runner.DefaultDeadline},
	} {
		if c.Console != "" && other.set {
			return usage("--console and %s exclude each other: the program runs the test set and its nodes itself", other.flag)
		}
	}
	return nil
}

// console returns the implementation that runs with its own console. It builds the program.
func (c *runCommand) console(d *cli, plans []*plan.Plan) (harness.Implementation, error) {
	impl := harness.Implementation{Source: c.Console}
	var err error
	if impl.Console, err = readConsole(c.Console); err != nil {
		return impl, err
	}
	if missing := impl.Console.Missing(); missing != "" {
		return impl, usage("%s: it lacks %s", c.Console, missing)
	}
	impl.Name = impl.Console.Start
	if impl.Sandbox, err = c.policy(d, plans, c.Results); err != nil {
		return impl, err
	}
	if impl.Sandbox != nil {
		if err := impl.Sandbox.Check(impl.OwnNetwork()); err != nil {
			return impl, &exitError{check.ExitNodes, err}
		}
	}
	return impl, c.buildConsole(d, c.Console, impl.Console.Build)
}

// needsPrivateNetwork: a program with its own console has a network for itself.
func (c *runCommand) needsPrivateNetwork() bool {
	return c.Console == "" && c.ownConsole() == "" && c.harnessFlags.needsPrivateNetwork()
}
