package running

import (
	"context"
	"net"
	"time"

	"paxbank/client/nodes/launch"
	"paxbank/client/support/crashlog"
	"paxbank/internal/auth"
	"paxbank/internal/topology"
)

// Host is where nodes run.
type Host interface {
	// Start returns once all nodes answer. After an error none is left.
	Start(context.Context, launch.Config) (Processes, error)
	// Probe writes a block to a directory, to see whether its disk is full.
	Probe(dir string) error
}

// Local is this machine.
type Local struct{}

// Start starts a process for each node.
func (Local) Start(ctx context.Context, config launch.Config) (Processes, error) {
	processes, err := launch.Start(ctx, config)
	if err != nil {
		return nil, err
	}
	return processes, nil
}

// Probe writes a file, and removes it.
func (Local) Probe(dir string) error { return launch.WriteOneBlock(dir) }

// Killer ends and starts the processes of nodes.
type Killer interface {
	// Kill returns when the node's processes have ended.
	Kill(id string) error
	// Restart starts a node again from its data directory, and returns its address.
	Restart(ctx context.Context, id string) (address string, err error)
	// Ended returns the nodes whose process has ended, each with the reason, such as "exit status 1".
	Ended() map[string]string
}

// Processes are the nodes that a host has started. launch.Processes describes the methods.
type Processes interface {
	Killer
	Topology() *topology.Topology
	Access() *auth.Access
	Halt(id string)
	Freeze(id string, frozen bool) error
	Stop()

	OnExit(report func(launch.Exit))
	Printed() func(id string) launch.Printed
	HasStacks() bool
	Stacks(ctx context.Context, ids []string) map[string]crashlog.Dump

	PID(id string) int
	PIDs() []int
	ProcessorTime() time.Duration
	Copies() int

	Listen() (net.Listener, error)
	DirectConnection() string
	Elsewhere() (why string, hasLooked bool)
}
