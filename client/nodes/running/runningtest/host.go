package runningtest

import (
	"context"
	"errors"
	"maps"
	"net"
	"path/filepath"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"paxbank/client/nodes/fakebank"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/running"
	"paxbank/client/support/crashlog"
	"paxbank/internal/auth"
	"paxbank/internal/topology"
)

// Frame is where every node's thread stands when it is asked for its stacks.
const Frame = "node.go:7 Submit"

// Host is a running.Host whose nodes are those of package fakebank. The zero value is ready to use.
type Host struct {
	// Prepare gets each bank before its first call. Its error fails the start. It may be nil.
	Prepare func(*Nodes) error
	// DiskIsFull makes every probe fail.
	DiskIsFull atomic.Bool
}

// Start starts a bank on a network of its own.
func (h *Host) Start(_ context.Context, config launch.Config) (running.Processes, error) {
	nodes := &Nodes{config: config, ended: map[string]string{}}
	bank, err := fakebank.StartOn(config.Topology, func(id, _ string) (net.Listener, string, error) {
		address := id + ".invalid:1" // which is not of this machine, so no proxy is put before it
		return nodes.network.Listen(address), address, nil
	})
	if err != nil {
		return nil, err
	}

	nodes.Bank = bank
	if h.Prepare != nil {
		err = h.Prepare(nodes)
	}
	if err != nil {
		bank.Stop()
		return nil, err
	}
	return nodes, nil
}

// Probe writes nothing.
func (h *Host) Probe(string) error {
	if h.DiskIsFull.Load() {
		return syscall.EDQUOT
	}
	return nil
}

// Nodes are the running.Processes of a Host.
type Nodes struct {
	*fakebank.Bank
	config  launch.Config
	network Network

	mu        sync.Mutex
	ended     map[string]string
	listeners []func(launch.Exit)
}

// Crash ends a node with an exception, whose further lines are its frames.
func (n *Nodes) Crash(id string, exception ...string) {
	const status = "exit status 2"
	exit := launch.Exit{
		Node: id, At: time.Now(), Status: status, Reason: status + ": " + exception[0], Exception: exception,
		Log: filepath.Join(n.config.LogDir, id+".log"),
	}
	_ = n.Bank.Kill(id) // which never fails

	n.mu.Lock()
	n.ended[id] = exit.Reason
	listeners := n.listeners
	n.mu.Unlock()

	n.config.Watch.NoteCrash(exit)
	for _, report := range listeners {
		report(exit)
	}
}

// Kill ends a node on purpose.
func (n *Nodes) Kill(id string) error {
	n.mu.Lock()
	n.ended[id] = "signal: killed"
	n.mu.Unlock()
	return n.Bank.Kill(id)
}

// Restart starts a node again.
func (n *Nodes) Restart(ctx context.Context, id string) (string, error) {
	n.mu.Lock()
	delete(n.ended, id)
	n.mu.Unlock()
	return n.Bank.Restart(ctx, id)
}

// Ended returns the nodes that were killed or have crashed.
func (n *Nodes) Ended() map[string]string {
	n.mu.Lock()
	defer n.mu.Unlock()
	return maps.Clone(n.ended)
}

// OnExit adds a listener for Crash.
func (n *Nodes) OnExit(report func(launch.Exit)) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners = append(n.listeners, report)
}

// Stacks gives each node one stack, with Frame.
func (*Nodes) Stacks(_ context.Context, ids []string) map[string]crashlog.Dump {
	dumps := map[string]crashlog.Dump{}
	for _, id := range ids {
		dumps[id] = crashlog.Dump{Stacks: []crashlog.Stack{{Count: 1, Frames: []string{Frame}}}}
	}
	return dumps
}

var errInMemory = errors.New("these nodes are in memory")

// Access leads to the nodes' network.
func (n *Nodes) Access() *auth.Access { return n.network.Access() }

// Topology has the nodes' addresses.
func (n *Nodes) Topology() *topology.Topology { return n.Bank.Topology() }

// Halt disconnects a node.
func (n *Nodes) Halt(id string) { n.SetLive(false, id) }

// Freeze fails.
func (*Nodes) Freeze(string, bool) error { return errInMemory }

// Listen fails.
func (*Nodes) Listen() (net.Listener, error) { return nil, errInMemory }

// Printed tells of no output.
func (*Nodes) Printed() func(string) launch.Printed {
	return func(string) launch.Printed { return launch.Printed{} }
}

// HasStacks returns true.
func (*Nodes) HasStacks() bool { return true }

// PID returns 0.
func (*Nodes) PID(string) int { return 0 }

// PIDs returns none.
func (*Nodes) PIDs() []int { return nil }

// ProcessorTime returns 0.
func (*Nodes) ProcessorTime() time.Duration { return 0 }

// Copies returns 0.
func (*Nodes) Copies() int { return 0 }

// DirectConnection finds none.
func (*Nodes) DirectConnection() string { return "" }

// Elsewhere does not look.
func (*Nodes) Elsewhere() (why string, hasLooked bool) { return "", false }
