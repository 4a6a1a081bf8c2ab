package running

import (
	"cmp"
	"context"
	"net"
	"slices"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/input/course"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/rpc"
	"paxbank/client/record/events"
	"paxbank/client/support/textfmt"
	"paxbank/internal/auth"
	"paxbank/internal/links"
	"paxbank/internal/topology"
)

// Spec says which nodes make a bank.
type Spec struct {
	// Config says how to start them. With Attach, only its Topology and Access count.
	launch.Config
	// Attach uses nodes that are already running. FaultCommand may stop and start these; see launch.Hosts.
	Attach       bool
	FaultCommand []string
	// OnProcesses is called with the processes of this machine, and with nil once they have stopped. It may be nil.
	OnProcesses func(*launch.Processes)
}

// Bank is a bank of nodes that runs.
type Bank struct {
	// Processes is nil if paxbank has not started the nodes.
	Processes Processes
	// Killer is nil if paxbank cannot kill them.
	Killer Killer
	// Proxy carries the messages between the nodes. It is nil unless StartProxy was called.
	Proxy *links.Links
	// Startup is how long the nodes took to start.
	Startup time.Duration

	spec    Spec
	events  events.Sink
	givenUp givenUpCalls
}

// Start starts the nodes of a bank, or attaches to them. From then on, a node that ends by itself is an event.
func Start(ctx context.Context, spec Spec, host Host, sink events.Sink) (*Bank, error) {
	b := &Bank{spec: spec, events: sink}
	if spec.Attach {
		if len(spec.FaultCommand) > 0 {
			b.Killer = launch.NewHosts(spec.FaultCommand, spec.Topology, spec.Access)
		}
		return b, spec.Access.Check(ctx, spec.Topology.Nodes())
	}

	sink.Progress("starting " + textfmt.Count(len(spec.Topology.Nodes()), "node"))
	began := time.Now()
	spec.Notice = sink.Notice
	processes, err := host.Start(ctx, spec.Config)
	if err != nil {
		return b, err
	}
	b.Processes, b.Killer, b.Startup = processes, processes, time.Since(began)

	processes.OnExit(func(exit launch.Exit) { sink.Send(events.Crashed(CrashOf(exit))) })
	if local, isLocal := processes.(*launch.Processes); isLocal && spec.OnProcesses != nil {
		spec.OnProcesses(local)
	}
	return b, nil
}

// Topology returns the topology with the addresses at which the nodes listen now.
func (b *Bank) Topology() *topology.Topology {
	if b.Processes == nil {
		return b.spec.Topology
	}
	return b.Processes.Topology()
}

// Access returns the credentials for the nodes.
func (b *Bank) Access() *auth.Access {
	if b.Processes == nil {
		return b.spec.Access
	}
	access := *cmp.Or(b.Processes.Access(), &auth.Access{})
	access.Transport = append(slices.Clip(access.Transport), grpc.WithUnaryInterceptor(b.givenUp.intercept))
	return &access
}

// Ended returns the nodes that paxbank has started and whose process has ended, each with the reason.
func (b *Bank) Ended() map[string]string {
	if b.Processes == nil {
		return nil
	}
	return b.Processes.Ended()
}

// StartProxy starts the proxy that counts, delays, holds and cuts the messages between the nodes. They use it once they
// are configured with its addresses.
func (b *Bank) StartProxy(options links.Options, delay course.Delay) (err error) {
	options.Listen = func(_, _ string) (net.Listener, error) {
		if b.Processes == nil {
			return net.Listen("tcp", "127.0.0.1:0")
		}
		return b.Processes.Listen() // which the nodes can reach even from a sandbox
	}
	if b.Proxy, err = links.New(b.Topology(), options); err != nil {
		return err
	}
	b.Proxy.SetLatency(delay.Within, delay.Between)
	return nil
}

// Bypassed says how the nodes have talked past the proxy, or returns "". A commit needs messages, so the proxy must have
// seen some. REQUIRES: paxbank has started the nodes, and a proxy.
func (b *Bank) Bypassed(anyCommitted, crossShardCommitted bool) string {
	return cmp.Or(b.Proxy.Bypassed(anyCommitted, crossShardCommitted), b.Processes.DirectConnection())
}

// Kill ends the processes of some nodes, all at the same time. It calls stopped as soon as they do nothing more, which is
// the time of the fault: the search for their last processes can take as long as a failover.
func Kill(killer Killer, ids []string, stopped func()) error {
	kill := func(_ int, id string) error { return killer.Kill(id) }
	processes, isLocal := killer.(Processes)
	if !isLocal {
		defer stopped()
		return rpc.Each(ids, kill)
	}

	for _, id := range ids {
		processes.Halt(id)
	}
	stopped()
	return rpc.Each(ids, kill)
}

// Restart starts a node again, and returns its address. The node is not configured yet.
func (b *Bank) Restart(ctx context.Context, id string) (address string, err error) {
	address, err = b.Killer.Restart(ctx, id)
	if err == nil && b.Proxy != nil {
		b.Proxy.Moved(id, address)
	}
	return address, err
}

// Close ends the processes that paxbank has started, and the proxy. It may follow a Start that has failed.
func (b *Bank) Close() {
	if b.Processes != nil {
		b.events.Progress("stopping the nodes")
		b.Processes.Stop()
		if b.spec.OnProcesses != nil {
			b.spec.OnProcesses(nil)
		}
	}
	if b.Proxy != nil {
		b.Proxy.Close() // an error has no consequence now
	}
}
