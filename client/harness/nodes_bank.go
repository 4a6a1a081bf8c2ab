package harness

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/running"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/client/report/mergedlog"
	"paxbank/internal/links"
	"paxbank/internal/topology"
)

// bank is one running copy of the bank under test: its nodes, and everything through which paxbank uses them.
type bank struct {
	*running.Bank
	plannedTopology *topology.Topology // without addresses

	nodeLogs    *mergedlog.Follower // reads what the processes print; nil for attached nodes
	connections *session.Nodes      // from paxbank to the nodes
	runner      SetRunner

	// roomForCopies returns how many further banks like this one the machine has room for. Only its first call asks the
	// processes, which must be running then.
	roomForCopies func() int
	// damaged says that after the last set a node had exited, did not answer, or had failed to restart from its disk.
	damaged bool
	// hasLeftovers says that the reset after the last set has failed, or that the nodes may still have requests of that
	// set in a queue, which a reset need not empty.
	hasLeftovers bool
	// lastSet is the record of the set that the nodes have run last.
	lastSet record.Set
}

// SetRunner executes sets on a bank. It is a *runner.Runner, except in tests.
type SetRunner interface {
	// RunSet executes a set, and returns all that was observed. The error says why the nodes cannot go on.
	RunSet(context.Context, testset.Set) (record.Set, error)
	// StartOver gives up the kept balances after the set with some record, and reports whether the reset has worked.
	StartOver(context.Context, *record.Set) bool
	// OmitLogs lets the next record leave out each node's log entries up to an index. With nil it has all entries.
	OmitLogs(known map[string]uint64)
	// Backlogged reports whether the nodes may still have requests of the last set in a queue.
	Backlogged() bool
	// OwesReset reports whether the last set has ended without its reset.
	OwesReset() bool
	// Release leaves attached nodes running and connected to each other, whatever faults the last set had.
	Release() error
}

// startedByPaxbank reports whether paxbank has started the nodes, rather than attached to running ones.
func (b *bank) startedByPaxbank() bool { return b.Processes != nil }

// hasLeftoversFor reports whether a set might fail for what the last one has left. A set may rightly end with locks,
// and nothing shows whether the reset has released them. Another attempt of the same set needs these processes, though.
func (b *bank) hasLeftoversFor(next *plan.Set) bool {
	return b.hasLeftovers || b.endedWithLocks() && next.Number != b.lastSet.Set.Number
}

func (b *bank) endedWithLocks() bool {
	return slices.ContainsFunc(b.lastSet.Nodes, func(n record.Node) bool { return n.Locks > 0 || n.Prepared > 0 })
}

// noteConditionAfter takes the record of the set that the bank has just executed. Only nodes that paxbank has started
// count as damaged.
func (b *bank) noteConditionAfter(set *record.Set) {
	endedByUserOrTimeLimit := set.CutShort()
	b.hasLeftovers = b.runner.Backlogged() || endedByUserOrTimeLimit || set.ResetFailed()
	b.lastSet = *set
	if !b.startedByPaxbank() {
		return // paxbank could not replace damaged nodes anyway
	}

	nodeExited := len(b.Ended()) > 0
	nodeSilent := slices.ContainsFunc(set.Nodes, func(n record.Node) bool { return n.Err != "" })
	mayKillNodes := set.Fault == setting.Kill || set.Set.Midflight()
	restartFailed := mayKillNodes && set.HasProblem(record.NotExecuted)
	b.damaged = nodeExited || nodeSilent || restartFailed
}

// listProcessIDs returns the process id of each running node, as in "n1=4711 n2=4712", so that a user can attach a
// debugger. The nodes must have been started by paxbank.
func (b *bank) listProcessIDs() string {
	var entries []string
	for _, node := range b.plannedTopology.Nodes() {
		if pid := b.Processes.PID(node.ID); pid != 0 {
			entries = append(entries, fmt.Sprintf("%s=%d", node.ID, pid))
		}
	}
	return strings.Join(entries, " ")
}

// whyCannotDelay returns why paxbank cannot delay the messages between the nodes, or "" if it can.
func (b *bank) whyCannotDelay() string {
	if !b.startedByPaxbank() {
		return "paxbank has not started the nodes"
	}
	if err := links.Possible(b.Topology()); err != nil {
		return err.Error()
	}
	return ""
}

// whyNotDelayed returns why the messages of the set that has just ended may have escaped the requested network delay,
// or "" if they were delayed.
func (b *bank) whyNotDelayed(set *record.Set) string {
	if reason := b.whyCannotDelay(); reason != "" {
		return reason
	}

	measured := speed.Measure(*set)
	anyCommitted := measured.All.Committed > 0
	crossShardCommitted := measured.Of(record.CrossCall).Committed > 0
	return b.Bypassed(anyCommitted, crossShardCommitted)
}
