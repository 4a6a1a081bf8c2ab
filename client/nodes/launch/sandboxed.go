package launch

import (
	"os"
	"path/filepath"
	"slices"
	"syscall"

	"paxbank/client/support/sandbox"
	"paxbank/internal/topology"
)

// sandboxed is a process in a sandbox.
type sandboxed struct{ *sandbox.Process }

func (p sandboxed) pid() int               { return p.PID() }
func (p sandboxed) ended() <-chan struct{} { return p.Done() }
func (p sandboxed) halt()                  { p.Kill() }
func (p sandboxed) kill()                  { p.Kill() }
func (p sandboxed) exitReason() string     { return string(p.Result()) }

func (p sandboxed) signal(sig syscall.Signal) error {
	p.Signal(sig)
	return nil
}

// prepare creates the socket directory and the sandbox policy of all nodes.
func (f *Processes) prepare() error {
	if f.cfg.Listen == ListenUnix {
		longest := slices.MaxFunc(f.cfg.Topology.Nodes(), func(a, b topology.Node) int { return len(a.ID) - len(b.ID) })
		var err error
		if f.sockets, err = socketDirectory(longest.ID); err != nil {
			return err
		}
	}
	if f.cfg.Sandbox == nil {
		return nil
	}
	return f.cfg.Sandbox.Check(f.cfg.Listen == ListenUnix)
}

// ShowProgram lets nodes read the program that a command starts, wherever it lies. It is
// not for commands that come with a submission: they could start the program of another submission.
func ShowProgram(policy *sandbox.Policy, command []string) {
	if program := command[0]; filepath.IsAbs(program) && policy.Inside(program) == program {
		if _, err := os.Stat(program); err == nil {
			policy.Visible = append(slices.Clone(policy.Visible), program)
		}
	}
}

// startSandboxed starts the program of a node in a sandbox.
func (f *Processes) startSandboxed(id, address, data, log string) (process, error) {
	inside := data
	if f.cfg.Sandbox.HasOwnFiles() {
		inside = sandbox.DataDir
	}
	args := f.arguments(id, address, inside)
	for i := range args {
		args[i] = f.cfg.Sandbox.Inside(args[i])
	}
	p, err := sandbox.Start(sandbox.Step{
		Policy: f.cfg.Sandbox, Args: args, Log: log, Data: data, Sockets: f.sockets,
		Env:        slices.Concat(nodeVariables(f.cfg.Sandbox.Env, &f.cfg, f.token), withoutTerminal),
		OwnNetwork: f.cfg.Listen == ListenUnix,
	})
	if err != nil {
		return nil, err
	}
	return sandboxed{p}, nil
}
