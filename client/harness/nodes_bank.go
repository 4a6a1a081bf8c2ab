package harness

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/client/report/mergedlog"
	"paxbank/client/support/crashlog"
	"paxbank/internal/links"
	"paxbank/internal/topology"
)

// bank is one running copy of the bank under test: its nodes, and everything through which paxbank uses them.
type bank struct {
	plannedTopology *topology.Topology // as the plan has it
	topology        *topology.Topology // with the addresses at which the nodes listen

	processes   nodeProcesses       // nil for attached nodes
	nodeLogs    *mergedlog.Follower // reads what the processes print; nil for attached nodes
	proxy       *links.Links        // carries the messages between the nodes; nil if they talk directly
	connections *session.Nodes      // from paxbank to the nodes
	runner      setRunner

	// startupTime is how long the processes took to start.
	startupTime time.Duration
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

// setRunner executes sets on a bank. It is a *runner.Runner, except in tests.
type setRunner interface {
	// RunSet executes a set, and returns all that was observed. The error says why the nodes cannot go on.
	RunSet(context.Context, testset.Set) (record.Set, error)
	// StartOver gives up the kept balances after the set with some record, and reports whether the reset has worked.
	StartOver(context.Context, *record.Set) bool
	// OmitLogs lets the next record leave out each node's log entries up to an index. With nil it has all entries.
	OmitLogs(known map[string]uint64)
	// Backlogged reports whether the nodes may still have requests of the last set in a queue.
	Backlogged() bool
	// Release leaves attached nodes running and connected to each other, whatever faults the last set had.
	Release() error
}

// nodeProcesses are the processes that paxbank has started for a bank. They are a *launch.Processes, except in tests.
type nodeProcesses interface {
	// Ended says, by node, how the processes have ended that no longer run.
	Ended() map[string]string
	// PID returns the process id of a node, or 0.
	PID(node string) int
	// Copies returns how many further banks like this one the machine has room for.
	Copies() int
	// ProcessorTime returns the processor time that the nodes have used.
	ProcessorTime() time.Duration
	// DirectConnection describes a connection between two nodes that does not go through the proxy, or returns "".
	DirectConnection() string
	// Elsewhere says how the nodes may have communicated without the proxy, or returns "".
	Elsewhere() (why string, hasLooked bool)
	// Listen opens a port that the nodes can reach, even from a sandbox.
	Listen() (net.Listener, error)
	// Stacks asks nodes where their threads stand, which ends them.
	Stacks(ctx context.Context, ids []string) map[string][]crashlog.Stack
	// Dumped returns the nodes that Stacks has asked.
	Dumped() []string
	// Stop ends all processes.
	Stop()
}

// startedByPaxbank reports whether paxbank has started the nodes, rather than attached to running ones.
func (b *bank) startedByPaxbank() bool { return b.processes != nil }

// hasLeftoversFor reports whether a set might fail for what the last one has left. A set may rightly end with locks,
// and nothing shows whether the reset has released them. Another attempt of the same set needs these processes, though.
func (b *bank) hasLeftoversFor(next *plan.Set) bool {
	endedWithLocks := slices.ContainsFunc(b.lastSet.Nodes, func(n record.Node) bool { return n.Locks > 0 || n.Prepared > 0 })
	mayKeepLocks := endedWithLocks && next.Number != b.lastSet.Set.Number
	return b.hasLeftovers || mayKeepLocks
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

	nodeExited := len(b.processes.Ended()) > 0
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
		if pid := b.processes.PID(node.ID); pid != 0 {
			entries = append(entries, fmt.Sprintf("%s=%d", node.ID, pid))
		}
	}
	return strings.Join(entries, " ")
}

// listenForProxy opens a port for the proxy's link between two nodes, at an address that the nodes can reach.
func (b *bank) listenForProxy(_, _ string) (net.Listener, error) {
	if b.startedByPaxbank() {
		return b.processes.Listen()
	}
	return net.Listen("tcp", "127.0.0.1:0")
}

// whyCannotDelay returns why paxbank cannot delay the messages between the nodes, or "" if it can.
func (b *bank) whyCannotDelay() string {
	if !b.startedByPaxbank() {
		return "paxbank has not started the nodes"
	}
	if err := links.Possible(b.topology); err != nil {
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

	// A commit needs messages. If the proxy has seen none, the nodes have sent them in another way.
	measured := speed.Measure(*set)
	anyCommitted := measured.All.Committed > 0
	crossShardCommitted := measured.Of(record.CrossCall).Committed > 0
	proxyUnused := b.proxy.Bypassed(anyCommitted, crossShardCommitted)
	return cmp.Or(proxyUnused, b.processes.DirectConnection())
}
