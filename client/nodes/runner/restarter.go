package runner

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"paxbank/client/nodes/rpc"
	"paxbank/client/nodes/running"
	"paxbank/client/record"
	"paxbank/client/support/exit"
	"paxbank/client/support/lists"
)

// restarter kills the processes of nodes, starts them again, and opens gRPC connections to the new processes.
// A restarted node is not live yet: it takes no part in its cluster until it gets SetLive(true).
type restarter struct {
	// processes is nil if paxbank cannot kill or start the nodes.
	processes running.Killer

	nodes     *nodeStates
	proxy     *proxy
	control   *nodeControl
	record    *recorder
	prompter  *electionPrompter
	tracer    *tracer
	lockHolds *lockHolds
}

// kill kills the processes of some nodes. It first fetches the events that they have traced, which would be lost.
// If a node survives, the bank has not had the fault that the set asks for, and the set cannot be judged.
// stopped is called at the moment of the fault.
func (r *restarter) kill(ctx context.Context, ids []string, stopped func()) error {
	r.tracer.stopRecordingEvents(ctx, ids)
	err := running.Kill(r.processes, ids, stopped)
	if err == nil {
		return nil
	}

	for _, id := range ids {
		r.nodes.markExited(id) // the end of its start script is no crash
	}
	r.record.addProblem(record.Problem{Kind: record.Survived, Nodes: ids, Text: err.Error()})
	r.record.set.Unfinished = cmp.Or(r.record.set.Unfinished, err.Error())
	return err
}

// restartAllEnded restarts every node whose process has ended, and returns these nodes. They are not configured yet.
func (r *restarter) restartAllEnded(ctx context.Context) (ids []string, err error) {
	if r.processes == nil {
		return nil, nil
	}

	ids = slices.Sorted(maps.Keys(r.processes.Ended()))
	return ids, r.restart(ctx, ids...)
}

// restartIfKilled restarts the nodes among ids that the command Kill has ended, and ignores the others. They go on with
// the balances on their disks, and are not live yet.
func (r *restarter) restartIfKilled(ctx context.Context, ids ...string) error {
	killed := lists.Filtered(ids, func(id string) bool { return r.nodes.killed[id] })
	if len(killed) == 0 {
		return nil
	}

	if err := r.restart(ctx, killed...); err != nil {
		return err
	}
	err := callNodes(ctx, killed, resetTimeout, func(ctx context.Context, _ int, id string) error {
		return r.control.configureAgain(ctx, id)
	})
	r.tracer.startRecordingEvents(ctx, killed)
	return err
}

// restart starts the processes of some nodes again, all at the same time, and opens connections to them. It does not
// configure them. Meanwhile it sends reads to the clusters that are without a leader.
func (r *restarter) restart(ctx context.Context, ids ...string) error {
	// Some banks elect a leader only when a request arrives. Without reads to the other nodes, the seconds of the
	// restart would be measured as a part of the failover.
	others := r.nodes.where(func(id string) bool { return !slices.Contains(ids, id) })
	stopPrompting := r.prompter.promptDuringPause(ctx, others)
	defer stopPrompting()

	addresses := make([]string, len(ids))
	errs := make([]error, len(ids))
	err := rpc.Each(ids, func(i int, id string) error {
		addresses[i], errs[i] = r.processes.Restart(ctx, id)
		return errs[i]
	})

	for i, id := range ids {
		hasStarted := addresses[i] != ""
		if hasStarted {
			switchErr := r.switchToNewProcess(ctx, id, addresses[i])
			err = cmp.Or(err, switchErr) // the first error is kept
		} else {
			r.noteFailedRestart(id, errs[i])
		}
	}
	return err
}

// noteFailedRestart handles a node that the set had killed, and whose new process has ended by itself. That is a crash
// and not the end that the set asked for, so the node must no longer count as killed.
func (r *restarter) noteFailedRestart(id string, err error) {
	// After any other error, the last exit is still a kill by paxbank.
	endedByItself := exit.Of(err) != ""
	if r.nodes.killed[id] && endedByItself {
		r.nodes.forgetExit(id) // so exitMonitor takes the exit for a new one, and records it as a crash
	}
}

// switchToNewProcess forgets the old process of a node, and opens a connection to the new one at the given address. If
// the address has changed, it also tells the proxy or the other nodes.
func (r *restarter) switchToNewProcess(ctx context.Context, id, address string) error {
	r.lockHolds.forget(id)
	r.nodes.forgetExit(id)

	if err := r.control.connections.Renew(id, address); err != nil {
		return err
	}
	if address == r.nodes.addressOf(id) {
		return nil
	}
	return r.announceNewAddress(ctx, id, address)
}

// announceNewAddress tells the other nodes where a node listens now, because another program took its port while it was
// down. This disconnects them for a moment, which can cause an election.
func (r *restarter) announceNewAddress(ctx context.Context, id, address string) error {
	r.nodes.changeAddress(id, address)
	r.record.set.Topology = r.nodes.topology
	r.record.note(noLine, "node %s now uses %s, since its port was taken", id, address)

	if r.proxy.links != nil {
		r.proxy.links.Moved(id, address)
	}

	// Nodes that use the proxy know only the proxy's addresses, and those stay the same.
	wereConfigured := r.control.epoch != 0
	if r.proxy.inUse || !wereConfigured {
		return nil
	}

	// The caller configures the node itself. A node that is down learns the address when it is restarted.
	others := r.nodes.where(func(other string) bool { return other != id && !r.nodes.exited[other] })
	return r.control.announceAddresses(ctx, others)
}
