package cli

import (
	"cmp"
	"context"
	"os"
	"slices"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/schema"
	"paxbank/client/support/invoked"
	"paxbank/internal/auth"
)

// nodeFlags select the nodes under test.
type nodeFlags struct {
	NodeCmd string `placeholder:"\"CMD {id} {listen} {data}\"" help:"Program to start as a node. Default: the one that paxbank.yaml names, in this directory or above it, else the reference server."`
	Server  bool   `help:"Use the reference server, even if there is a paxbank.yaml."`
	Attach  bool   `group:"Running nodes and TLS:" help:"Use nodes that are already running, at the addresses in the topology. A test resets their bank, so one with changed or unseen balances is refused."`
	eraseFlag
	NoBuild bool `help:"Do not run the build command of paxbank.yaml."`
	// EarlyRelease is passed on to the server.
	EarlyRelease bool `help:"Use the reference server with --early-release. It then unlocks and answers a cross-shard transfer before the participant acknowledges the commit."`
	// FaultCmd is for running nodes.
	FaultCmd string `group:"Running nodes and TLS:" placeholder:"\"CMD {host} {action}\"" help:"With --attach and --fault kill: the command that stops and starts a node, such as 'ssh {host} systemctl {action} paxbank'. {action} is stop or start, {id} the node."`
	tlsFlag
}

// namesOwnNodes reports whether the flags select nodes other than the reference server.
func (f *nodeFlags) namesOwnNodes() bool { return f.Attach || f.NodeCmd != "" }

// namesProgram reports whether the flags select a bank, so that the one in paxbank.yaml does not count.
func (f *nodeFlags) namesProgram() bool { return f.namesOwnNodes() || f.Server || f.EarlyRelease }

// tlsFlag selects the client's certificate.
type tlsFlag struct {
	TLS string `group:"Running nodes and TLS:" name:"tls" placeholder:"DIR" help:"Use mutual TLS, with cert.pem, key.pem and ca.pem in DIR. Each node of the reference server finds its certificate beside DIR, under its own name. paxbank-server certificates creates them."`
}

// access returns the client's certificate and, for running nodes, the control token from
// the environment.
func (f *tlsFlag) access(attach bool) (*auth.Access, error) {
	a := &auth.Access{}
	if attach {
		a.Token = os.Getenv(auth.TokenVariable)
	}
	if f.TLS == "" {
		return a, nil
	}
	var err error
	if a.TLS, err = auth.Load(f.TLS); err != nil {
		return nil, usage("--tls: %w", err)
	}
	if role := a.TLS.Missing(); role != "" {
		return nil, usage("--tls %s: the certificate of %q lacks the role %q; paxbank needs client, control and inspect, as the one in driver has", f.TLS, a.TLS.Name, role)
	}
	return a, nil
}

// harnessFlags select the nodes, their sandbox and how test sets are run.
type harnessFlags struct {
	nodeFlags    `group:"Nodes:"`
	sandboxFlags `group:"Nodes:"`
	runFlags     `group:"How sets are run:"`
}

// runFlags determine how test sets are run. All commands that run test sets have them.
type runFlags struct {
	setting.Rules
	Results string `default:"results" env:"PAXBANK_RESULTS" placeholder:"DIR" help:"Directory for the results (default: results)."`
}

// expectedFlag selects the expected file.
type expectedFlag struct {
	Expected string `placeholder:"FILE" help:"Expected file (default: NAME.expected.csv next to NAME.csv, if it exists)."`
}

// check reports flags that contradict each other.
func (f *harnessFlags) check() error {
	if err := cmp.Or(f.Rules.Check(), f.nodeFlags.check()); err != nil {
		return usage("%w", err)
	}
	switch {
	case f.Attach && (f.contained() || f.Listen == launch.ListenUnix):
		return usage("--sandbox and --listen work only with nodes that paxbank starts: remove --attach")
	case f.contained() && f.TLS != "":
		return usage("--sandbox and --tls exclude each other: sandboxed nodes cannot read certificates. Use --listen unix to keep other processes out")
	case f.Attach && f.Fault == setting.Kill && f.FaultCmd == "":
		return usage("--fault kill needs to know how running nodes are stopped and started: add --fault-cmd 'ssh {host} systemctl {action} paxbank', or use --fault pause")
	}
	return nil
}

func (f *nodeFlags) check() error {
	switch {
	case f.Attach && f.NodeCmd != "":
		return usage("--attach and --node-cmd exclude each other: nodes are either running or started by paxbank")
	case f.Erase && !f.Attach:
		return usage("--erase is for running nodes: add --attach, or leave it out")
	case f.FaultCmd != "" && !f.Attach:
		return usage("--fault-cmd is for running nodes: add --attach, or leave it out, since paxbank kills nodes that it has started by itself")
	case f.Server && f.namesOwnNodes():
		return usage("--server excludes --node-cmd and --attach: it selects the reference server")
	case f.EarlyRelease && f.namesOwnNodes():
		return usage("--early-release excludes --node-cmd and --attach: add it to the command that starts the nodes")
	}
	return nil
}

// implementation returns the implementation that the flags select. With --attach, every
// node in the topologies of the plans needs an address.
func (f *nodeFlags) implementation(d *cli, plans []*plan.Plan) (harness.Implementation, error) {
	impl := harness.Implementation{Attach: f.Attach, Name: f.NodeCmd}
	var err error
	if impl.Access, err = f.access(f.Attach); err != nil {
		return impl, err
	}
	if f.FaultCmd != "" {
		if impl.FaultCommand, err = launch.ParseFaultCommand(f.FaultCmd); err != nil {
			return impl, usage("--fault-cmd: %w", err)
		}
	}
	switch {
	case f.Attach:
		return impl, f.checkRunning(plans, impl.Access)
	case f.NodeCmd != "":
		if impl.Command, err = launch.ParseCommand(f.NodeCmd); err != nil {
			return impl, usage("%w", err)
		}
	default:
		if !f.namesProgram() {
			own, err := f.project(d)
			if err != nil {
				return impl, err
			}
			if own != nil {
				if impl.Command, err = own.Command(); err != nil {
					return impl, &exitError{result.ExitUsage, err}
				}
				impl.Name, impl.Source, impl.WorkDir = own.Node, manifest(own), own.Dir
				if impl.Schema, err = schema.Compile(context.Background(), own.Dir, own.Proto...); err != nil {
					return impl, usage("%s: proto: %w", manifest(own), err)
				}
				return impl, nil
			}
			if err := refuseSetsOfAProject(plans); err != nil {
				return impl, err
			}
		}
		if impl.Command, err = launch.DefaultCommand(); err != nil {
			return impl, &exitError{result.ExitNodes, err}
		}
		if f.EarlyRelease {
			impl.Command = append(impl.Command, "--early-release")
		}
	}
	return impl, nil
}

// implementation returns the implementation that the flags select, with its sandbox.
func (f *harnessFlags) implementation(d *cli, plans []*plan.Plan) (harness.Implementation, error) {
	if err := f.checkFault(d, plans); err != nil {
		return harness.Implementation{}, err
	}
	impl, err := f.nodeFlags.implementation(d, plans)
	if err != nil {
		return impl, err
	}
	impl.Listen = f.Listen
	if impl.Sandbox, err = f.policy(d, plans, f.Results, impl.WorkDir); err != nil || impl.Sandbox == nil {
		return impl, err
	}
	showCompilers(&impl)
	launch.ShowProgram(impl.Sandbox, impl.Command)
	if err := impl.Sandbox.Check(impl.OwnNetwork()); err != nil {
		return impl, &exitError{result.ExitNodes, err}
	}
	return impl, nil
}

// checkFault reports test sets that need --fault kill, and do not get it.
func (f *harnessFlags) checkFault(d *cli, plans []*plan.Plan) error {
	for _, p := range plans {
		switch {
		case p.Fault == "":
		case f.Fault != "" && f.Fault != p.Fault:
			d.note("warning: %s needs --fault %s; with --fault %s a pass does not show what it is meant to", p.Path, p.Fault, f.Fault)
		case f.Attach && f.FaultCmd == "":
			return usage("%s needs --fault %s: add --fault-cmd 'ssh {host} systemctl {action} paxbank', which stops and starts running nodes", p.Path, p.Fault)
		}
	}
	return nil
}

// options returns the options of a run.
func (f *runFlags) options(impl harness.Implementation, d *cli) harness.Options {
	return harness.Options{
		Implementation: impl, Rules: f.Rules, Args: d.args,
		Hooks: harness.Hooks{Processes: d.setProcesses, Notice: func(text string) { d.note("%s", text) }},
	}
}

// args returns the flags as command line arguments, without defaults and without the
// results directory.
func (f *nodeFlags) args() []string {
	var args []string
	switch {
	case f.Attach:
		args = append([]string{"--attach"}, option("--fault-cmd", f.FaultCmd)...)
	case f.NodeCmd != "":
		args = []string{"--node-cmd", f.NodeCmd}
	case f.EarlyRelease:
		args = []string{"--early-release"}
	case f.Server:
		args = []string{"--server"}
	}
	return append(args, option("--tls", f.TLS)...)
}

// option returns a flag and its value as arguments, or none if the value is empty.
func option(flag, value string) []string {
	if value == "" {
		return nil
	}
	return []string{flag, value}
}

// given returns the rules that the command line has chosen. The parser fills in the deadline if it has not.
func (f *runFlags) given() setting.Setting {
	parsersDefault := setting.Setting{Rules: setting.Rules{Deadline: setting.DefaultDeadline}}
	return setting.Setting{Rules: f.Rules}.Without(parsersDefault)
}

// args returns the flags as command line arguments, without the results directory.
func (f *harnessFlags) args() []string {
	return slices.Concat(f.given().Args(), f.sandboxFlags.args(), f.nodeFlags.args())
}

// runArgs returns the command that runs a test set with these flags. console is the file of --console. Both sets and
// console may be empty.
func (f *harnessFlags) runArgs(path, sets string, bank *plan.Options, console string) []string {
	args := []string{invoked.Command(), "run", harness.Shown(path)}
	return slices.Concat(args, option("--sets", sets), bank.Args(), f.args(), option("--console", console))
}
