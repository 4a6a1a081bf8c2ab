package runner

import (
	"sync/atomic"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/launch"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
)

// bankTraits is what the runner knows about the kind of bank that it tests. The options give some traits, and the bank
// shows the others during the run.
type bankTraits struct {
	// lenientRules lets the bank elect a leader, or bring a recovered node up to date, only when a request arrives.
	lenientRules bool
	// coordinatorMayBlock lets the coordinator of a transfer wait for the other cluster's vote without a time limit.
	coordinatorMayBlock bool
	// startedByPaxbank says that the nodes are processes on this machine, whose output paxbank can read.
	startedByPaxbank bool

	// behindAdapter says that each node is a student's program with an adapter in front, which translates paxbank's
	// calls. An adapter answers reads by itself, from its node's stored balances. It shows itself by asking for the
	// list of live nodes, in its answer to SetLive.
	behindAdapter *atomic.Bool
	// nodesReportIdleness says that some node has reported itself as idle, in the optional field "quiet" of its status.
	nodesReportIdleness bool
	// watchedTransfers counts the transfers during which paxbank has tried to see the bank count a lock.
	watchedTransfers atomic.Int64
	// electsAnyNode says that further resets did not make the first live node of each cluster its leader.
	electsAnyNode bool
	// mayHaveBacklog says that the nodes may still have requests of the last set in their queues.
	mayHaveBacklog bool
	// lacksTrace has the nodes that do not implement the optional call Trace.
	lacksTrace map[string]bool
}

// localProcesses is implemented by Processes that paxbank has started on this machine.
type localProcesses interface {
	// Printed returns a function that tells what a node has printed since this call.
	Printed() func(id string) launch.Printed
	// HasStacks reports whether the nodes can be asked where their threads stand.
	HasStacks() bool
	// OnExit adds a function that hears of each node which ends by itself.
	OnExit(report func(launch.Exit))
}

// newBankTraits returns the traits that are known before the first set. behindAdapter is set later, by the nodes'
// answers.
func newBankTraits(options Options, behindAdapter *atomic.Bool) *bankTraits {
	_, startedByPaxbank := options.Processes.(localProcesses)
	return &bankTraits{
		lenientRules:        options.Lenient,
		coordinatorMayBlock: options.CoordinatorMayBlock,
		startedByPaxbank:    startedByPaxbank,
		behindAdapter:       behindAdapter,
		lacksTrace:          map[string]bool{},
	}
}

func (t *bankTraits) noteReportsIdleness(reports bool) { t.nodesReportIdleness = reports }

func (t *bankTraits) noteElectsAnyNode() { t.electsAnyNode = true }

func (t *bankTraits) noteBacklog(mayHaveOne bool) { t.mayHaveBacklog = mayHaveOne }

func (t *bankTraits) noteLacksTrace(id string) { t.lacksTrace[id] = true }

// isFinal reports whether an answer to one send of a transfer holds for all its sends: the transfer was executed, or
// the node has marked its refusal as final. A refusal from an adapter is never final, since it knows only the sends
// that went through it.
func (t *bankTraits) isFinal(answer *session.Result) bool {
	wasExecuted := answer.Outcome == outcome.Committed || answer.Outcome == outcome.InsufficientFunds
	isFinalRefusal := answer.Final && !t.behindAdapter.Load()
	return wasExecuted || isFinalRefusal
}

// nodeForResend returns the node to which a transfer must go if it is sent again, or "" if any node of its cluster will
// do. If each node is behind an adapter, it is the node that was asked before, because only its adapter can recognise
// the repetition.
func (t *bankTraits) nodeForResend(call *record.Call) string {
	if t.behindAdapter.Load() {
		return call.Asked
	}
	return ""
}
