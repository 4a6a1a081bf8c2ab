package cli

import (
	"context"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"golang.org/x/term"

	"paxbank/client/harness"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/launch"
	"paxbank/client/support/sandbox"
	"paxbank/client/support/toolchain"
)

// sandboxFlags determine what the nodes that the client starts can access.
type sandboxFlags struct {
	Sandbox string `enum:"none,auto,permissions,required" default:"none" help:"Run the nodes in a sandbox: auto (bubblewrap or, as root in a container without namespaces, separate users and Landlock), permissions (the same, but also without Landlock), required (bubblewrap only), none. If the sandbox is not available, nothing starts."`
	Listen  string `enum:"tcp,unix" default:"tcp" help:"How nodes listen: on loopback ports (tcp) or on unix:// sockets."`
}

func (f *sandboxFlags) contained() bool {
	return f.Sandbox != "" && f.Sandbox != string(sandbox.None)
}

// args returns the flags as command line arguments.
func (f *sandboxFlags) args() (args []string) {
	if f.contained() {
		args = append(args, "--sandbox", f.Sandbox)
	}
	if f.Listen == launch.ListenUnix {
		args = append(args, "--listen", f.Listen)
	}
	return args
}

// policy returns the sandbox of the nodes, or nil without one. The nodes can read the
// directory in which they start, workDir, except for the results and the input files, including the copies
// that editors and git keep of them.
func (f *sandboxFlags) policy(d *cli, plans []*plan.Plan, results, workDir string) (*sandbox.Policy, error) {
	if !f.contained() {
		return nil, nil
	}
	here, err := os.Getwd()
	if err != nil {
		return nil, err
	}
	work := filepath.Join(here, workDir)
	if home, err := os.UserHomeDir(); err == nil && strings.HasPrefix(filepath.Clean(home)+"/", strings.TrimSuffix(work, "/")+"/") {
		return nil, usage("nodes can read the working directory, and %s contains your home directory: start paxbank in the directory of the nodes' program", work)
	}
	hidden := []string{results}
	if git := filepath.Join(work, ".git"); exists(git) {
		hidden = append(hidden, git)
	}
	for _, read := range plans {
		copies, err := sandbox.Copies(read.Path, read.ExpectedPath)
		if err != nil {
			return nil, err
		}
		hidden = append(hidden, copies...)
	}
	p := &sandbox.Policy{Mode: sandbox.Mode(f.Sandbox), Work: work, WorkReadOnly: true}
	for _, path := range hidden {
		if !filepath.IsAbs(path) {
			path = filepath.Join(here, path)
		}
		p.Hidden = append(p.Hidden, path)
	}
	if p.Alone() {
		if _, err := p.Reserve(); err != nil { // until this process exits
			return nil, err
		}
	}
	if notice := p.Fallback(); notice != "" {
		d.note("%s", notice)
	}
	return p, nil
}

// showCompilers lets the sandbox of a user's own bank have the shell's compilers and interpreters, as grading does. The
// project has no say in which they are. The system's packages stay, and those in a home directory do not.
func showCompilers(impl *harness.Implementation) {
	if impl.Name != "" {
		const neutralDir = string(filepath.Separator)
		toolchain.Find(context.Background(), neutralDir).Access(nil, sandbox.Prefixes()).Show(impl.Sandbox)
	}
}

// isolated is implemented by commands that may need a private network for themselves and
// their nodes.
type isolated interface {
	needsPrivateNetwork() bool
	buildFirst(d *cli) (flags []string, err error)
}

func (f *harnessFlags) needsPrivateNetwork() bool {
	return f.contained() && f.Listen != launch.ListenUnix && !f.Attach
}

// bankNamedVariable gives cli.bankNamed to the second run, which then does not name the bank again.
const bankNamedVariable = "PAXBANK_BANK_NAMED"

// rerun runs this command line again in a private network, with additional flags. done is
// false if the system does not support one.
func (d *cli) rerun(flags []string) (code int, done bool) {
	cmd := exec.Command(os.Args[0], slices.Insert(slices.Clone(d.args), 1, flags...)...)
	if self, err := os.Executable(); err == nil {
		cmd.Path = self
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr = d.stdin, d.stdout, d.stderr
	cmd.Env = append(os.Environ(), bankNamedVariable+"="+d.bankNamed)
	if !sandbox.Worker(cmd) {
		return 0, false // if there is a reason, it is reported when the nodes are started
	}
	runtime.LockOSThread() // see sandbox.Worker
	defer runtime.UnlockOSThread()
	signals := make(chan os.Signal, 2)
	notifyOfInterrupts(signals)
	defer signal.Stop(signals)
	if err := cmd.Start(); err != nil {
		printError(d.stderr, err)
		return result.ExitInternal, true
	}
	ended := make(chan error, 1)
	go func() { ended <- cmd.Wait() }()
	// A terminal sends Ctrl-C to both processes.
	terminal := term.IsTerminal(int(d.stdin.Fd())) || term.IsTerminal(int(d.stderr.Fd()))
	for {
		select {
		case sig := <-signals:
			if sig != syscall.SIGINT || !terminal {
				_ = cmd.Process.Signal(sig) // fails only when it has ended
			}
		case err := <-ended:
			if state := cmd.ProcessState; state != nil && state.Exited() {
				return state.ExitCode(), true
			}
			printError(d.stderr, err)
			return result.ExitInternal, true
		}
	}
}
