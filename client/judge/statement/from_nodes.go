package statement

import (
	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file fills a ledger from a set that ran on nodes, which have answered each request and reported their final
// state. It enters the requests and the reads. node_balances.go enters the final balances, and locks.go the locks.

// nodeReader enters a set that ran on nodes into a ledger.
type nodeReader struct {
	ledger   *Ledger
	nodes    *onnodes.Evidence
	timeline *indexed.Timeline
	// hasPartitions means that a command of the set cuts links.
	hasPartitions bool
}

// newNodeReader returns a reader that fills a ledger from the record of a set that
// ran on nodes. It notes when each node was live, and whether the set has partitions.
func newNodeReader(l *Ledger, nodes *onnodes.Evidence) nodeReader {
	return nodeReader{
		ledger: l, nodes: nodes, timeline: nodes.Index.Timeline(), hasPartitions: faults.Cuts.In(&nodes.Set.Set),
	}
}

// enterSet enters the requests of the set, all balances that were seen, and the locks that are left. It finds the
// wrong balances, and the holders of the locks.
func (r nodeReader) enterSet() {
	l := r.ledger
	l.severalUnanswered = len(r.nodes.UnknownTransfers) > 1
	r.enterRequests()
	r.ruleOutImpossibleCommits()

	r.addCurrentNodes()
	r.addStoppedNodes()
	r.addNodesWithImpossibleStates()
	r.addBalancesOfLostCommits()
	r.addReads()
	r.addLocks()

	l.events = eventsByCluster(l.index, l.requests, l.set.Executed())
	l.findWrongBalances()
	r.findLockHolders() // that uses the outcomes which the balances have decided
}

// enterRequests enters the calls of the set, after the transfers that earlier sets have left undecided.
func (r nodeReader) enterRequests() {
	l := r.ledger
	for i := range l.set.Carried {
		l.enter(notInSet, &record.Call{Command: l.set.Carried[i].Command})
	}
	for position, call := range l.index.CallOfCommand {
		if call != nil {
			l.enter(position, call)
		}
	}

	if l.set.Midflight == nil {
		return
	}
	for _, i := range l.set.Midflight.Resent {
		if 0 <= i && i < len(l.requests) {
			l.requests[i].resent = true
		}
	}
}

// ruleOutImpossibleCommits counts as not applied the unanswered transfers of wrong items that never had a majority.
// Otherwise they would excuse the very balances that they have made wrong.
func (r nodeReader) ruleOutImpossibleCommits() {
	prediction := lists.Lazy(func() *oracle.Expectation { return onnodes.Predict(r.ledger.set) })
	for _, wrong := range r.ledger.unpredictedBalances() {
		for _, side := range r.ledger.account(wrong.Item).sides {
			t := side.transfer
			if t.undecided && t.inSet() && !prediction().MayCommit(t.position) {
				t.decide(never, cannotCommit)
			}
		}
	}
}

// addReads adds the values of the set's reads, and of the reads with which the runner has ended the set.
func (r nodeReader) addReads() {
	l := r.ledger
	noSerialOrder := l.hasFailed(onnodes.KindSerialisable)
	for _, read := range l.requests {
		if read.call.Outcome != outcome.Value {
			continue
		}
		// A read of a weaker level may be old. Only its own check knows by how much.
		if read.command.Level == testset.Linearizable || l.failsCheck(read) {
			l.account(read.command.Item).addReadValue(read, noSerialOrder || l.failsCheck(read))
		}
	}

	auditFailed := l.hasFailed(onnodes.KindFinalRead)
	for _, audit := range l.set.Audit {
		command := testset.Command{Kind: testset.Read, Item: audit.Item}
		read := l.enter(notInSet, &record.Call{Command: command, Reply: audit.Reply, Start: atEnd, End: atEnd})
		if audit.Outcome == outcome.Value {
			l.account(audit.Item).addReadValue(read, auditFailed)
		}
	}
}
