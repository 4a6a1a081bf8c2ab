package launch

import (
	"errors"
	"os/exec"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"paxbank/internal/child"
	"paxbank/internal/topology"
)

// The memory that a node may use before Go collects garbage more often. Our own server
// uses less than half of ownServerMemory under full load, and ownServerItemMemory for
// each item: its balance, two checkpoints, and the buffers that the last checkpoint
// outgrew while it was written. Nothing is known about other programs.
const (
	otherMemory         = 512 << 20
	ownServerMemory     = 112 << 20
	ownServerItemMemory = 64
)

// memoryLimit returns the memory limit of a node that command starts for a topology.
func memoryLimit(command []string, t *topology.Topology) int64 {
	if !isOwn(command) {
		return otherMemory
	}
	return ownServerMemory + ownServerItemMemory*slices.Max(t.ClusterSizes())
}

// process is a running node, in a sandbox or not.
type process interface {
	pid() int
	// ended is closed when the process has ended.
	ended() <-chan struct{}
	// exitReason describes how the process ended. REQUIRES: ended is closed.
	exitReason() string
	// signal sends a signal to the process and its children. An error means that none is left,
	// or that none can get it: Windows needs a console for that.
	signal(sig syscall.Signal) error
	// halt keeps the process from doing anything more, without a search for its children.
	halt()
	// kill kills all of them and waits until the process has ended.
	kill()
}

// plain is a process in a group of its own.
type plain struct {
	cmd  *exec.Cmd
	all  *child.Process
	done chan struct{}
	err  error // how it ended; valid once done is closed
	// killed keeps a second kill from a group that has got the same ID since.
	killed sync.Once
}

// spawner starts processes that end with this one, even if it is killed.
type spawner struct {
	env    []string // of the processes
	dir    string   // in which they start
	closed atomic.Bool
}

func newSpawner(env []string) *spawner { return &spawner{env: env} }

func (s *spawner) close() { s.closed.Store(true) }

// start starts a program in its own process group and appends its output to a log.
func (s *spawner) start(args []string, log *nodeLog) (process, error) {
	if s.closed.Load() {
		return nil, errors.New("the nodes are being stopped")
	}
	out, err := openOutput(log, !isOwn(args)) // our own server writes each line at once anyway
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr = out.file, out.file
	cmd.Env, cmd.Dir = slices.Concat(s.env, out.variables()), s.dir
	// With its own process group, a node does not receive Ctrl-C from the terminal: this
	// program does, and stops the nodes in order. Children of a node are killed with it.
	p := &plain{cmd: cmd, all: child.New(cmd), done: make(chan struct{})}
	if err := p.all.StartBound(); err != nil {
		out.close()
		return nil, err
	}
	go func() {
		p.err = cmd.Wait()
		p.killed.Do(p.all.Kill) // what it leaves behind, as a sandbox does
		out.close()
		close(p.done)
	}()
	return p, nil
}

func (p *plain) pid() int { return p.cmd.Process.Pid }

func (p *plain) ended() <-chan struct{} { return p.done }

func (p *plain) exitReason() string {
	if p.err == nil {
		return "exit status 0"
	}
	return p.err.Error()
}

func (p *plain) signal(sig syscall.Signal) error { return p.all.Signal(sig) }

func (p *plain) halt() { p.all.Halt() }

func (p *plain) kill() {
	p.killed.Do(p.all.Kill)
	<-p.done
}

// stop asks a process to end, and kills it after grace.
func stop(p process, grace time.Duration) {
	if grace > 0 && !hasEnded(p) && p.signal(syscall.SIGTERM) == nil {
		select {
		case <-p.ended():
		case <-time.After(grace):
		}
	}
	p.kill() // also after an orderly exit: its children may still run
}

// quickConnect retries to connect to a starting node every few milliseconds.
func quickConnect() grpc.DialOption {
	return grpc.WithConnectParams(grpc.ConnectParams{
		Backoff:           backoff.Config{BaseDelay: pollInterval, Multiplier: 1.3, Jitter: 0.2, MaxDelay: 50 * time.Millisecond},
		MinConnectTimeout: 2 * time.Second,
	})
}

func hasEnded(p process) bool {
	select {
	case <-p.ended():
		return true
	default:
		return false
	}
}
