package statement

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/oracle"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// This file fills a ledger from a set that ran on nodes, which have answered each request and reported their final
// state. A ledger has an account for each item, with its debits and credits, and with its sightings: the balances that
// nodes and reads have shown.
//
// The hard part is what each balance is compared with. A node that is live and connected must have all transfers. A
// node that failed after the third of five requests must have only the first three, so its sighting is dated just
// before the fourth. A node that may rightly lag is left out, unless a failed check names it.

// nodeReader enters a set that ran on nodes into a ledger.
type nodeReader struct {
	ledger   *Ledger
	nodes    *onnodes.Evidence
	timeline *indexed.Timeline
	// hasPartitions means that a command of the set cuts links.
	hasPartitions bool
}

// newNodeReader returns a reader that fills a ledger, which has an account for each item, from the record of a set that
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
	r.addImpossibleStates()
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
		l.enter(-1, &record.Call{Command: l.set.Carried[i].Command})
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
		for _, e := range r.ledger.account(wrong.Item).entries {
			t := e.transfer
			if t.undecided && t.position >= 0 && !prediction().MayCommit(t.position) {
				t.decide(0, cannotCommit)
			}
		}
	}
}

// addCurrentNodes adds the balances of the nodes that must have all transfers at the end of the set.
func (r nodeReader) addCurrentNodes() {
	l := r.ledger
	for i := range l.set.Nodes {
		for item := range l.set.Nodes[i].Balances {
			l.account(item) // an item may be wrong that no command names
		}
	}

	current := make([][]*record.Node, len(l.index.NodesOfCluster))
	for cluster := range current {
		current[cluster] = slices.DeleteFunc(r.nodes.CurrentNodes(cluster), r.rightlyLags)
	}
	someCheckFailed := l.hasFailed(onnodes.KindCommittedBalance, onnodes.KindAgreement, onnodes.KindState,
		onboth.KindPredictedBalance)
	blamed := l.itemsOfFailedChecks()

	for _, a := range l.accounts {
		cluster, exists := l.index.OwnerAtEnd(a.item)
		_, disputedBefore := slices.BinarySearch(l.set.Disputed, a.item)
		excused := disputedBefore && !blamed[a.item] // an earlier set has failed for it
		if !exists || excused || !r.nodes.HasQuorum[cluster] {
			continue
		}

		somePrepared := false
		for _, n := range current[cluster] {
			a.addNodeBalance(n.ID, finalSighting(l.index.Balance(n, a.item), someCheckFailed))
			_, beganBehind := l.set.Outdated[n.ID]
			a.mayLag = a.mayLag || beganBehind
			somePrepared = somePrepared || n.Prepared > 0
		}
		for i, e := range a.entries {
			a.entries[i].mayWait = somePrepared && r.mayKeep(a.item, e.transfer).Prepared
		}
	}
}

// rightlyLags reports whether a node has come back under lenient rules, its cluster has committed nothing since, and it
// shows an earlier state of the cluster. The lenient rules let such a node wait for the next commit before it catches
// up. A check may still fail it, because some transfer should have committed since, but then the transfers that the
// node has missed are not to blame.
func (r nodeReader) rightlyLags(n *record.Node) bool {
	l := r.ledger
	absences := r.timeline.Absences[n.ID]
	if absences == nil || !l.index.Lenient() {
		return false
	}

	cameBack := min(absences[len(absences)-1].To, len(l.requests))
	committedSince := slices.ContainsFunc(l.requests[cameBack:], func(t *request) bool {
		return t.times > 0 && slices.Contains(clustersOf(l.index, t), l.index.ClusterOfNode[n.ID])
	})
	return !committedSince && r.nodes.HasPastState(n)
}

// mayKeep returns whether the cluster of an item may rightly still have one of the item's transfers prepared, or hold
// its lock, at the end of the set.
func (r nodeReader) mayKeep(item int64, transfer *request) blocking.Allowance {
	cluster, _ := r.ledger.index.OwnerAtEnd(item)
	return r.nodes.MayKeep(cluster, transfer.call)
}

// addStoppedNodes adds the wrong balances of nodes that should have stopped applying transfers at some point of the
// set, because they failed or were cut off.
func (r nodeReader) addStoppedNodes() {
	l := r.ledger
	nodesInOrder := topology.IDs(l.index.Topology.Nodes())

	for _, f := range l.unpredictedBalances() {
		a := l.account(f.Item)
		for _, b := range f.Balances {
			applied := r.timeline.Applied[b.Node]
			if applied.MayHaveOldState || a.balanceOn(b.Node) != nil {
				continue
			}
			if absences := r.timeline.Absences[b.Node]; absences != nil && l.index.Lenient() {
				applied.AtLeast = min(applied.AtLeast, absences[0].From) // it need not have caught up
			}

			// A node that stopped after the item's last transfer must have the same balance as the nodes that went on.
			seen := r.sightingAfter(applied, b.Got)
			if lists.All(a.entries, func(e entry) bool { return e.due() < seen.from }) {
				seen = finalSighting(b.Got, true)
			}
			a.addNodeBalance(b.Node, seen)

			// The live nodes were added first, so this one may stand in the wrong place.
			shared := a.balanceOn(b.Node)
			shared.nodes = lists.Intersection(nodesInOrder, shared.nodes)
		}
	}
}

// sightingAfter returns the sighting of a balance on a node that has applied only the first requests of the set.
// If it has applied at least 3 and at most 5, the sighting lasts from just before the fourth request was sent until
// just before the sixth was, or until the end of the set if there is no sixth.
func (r nodeReader) sightingAfter(applied indexed.AppliedRange, balance int64) sighting {
	s := finalSighting(balance, true)
	for i, later := range r.ledger.requests {
		if i >= applied.AtLeast {
			s.from = min(s.from, later.start-1)
		}
		if i >= applied.AtMost {
			s.until = min(s.until, later.start-1)
		}
	}
	return s
}

// addImpossibleStates adds the balances of the live nodes that may lag, but show a state that their cluster never had.
// Such a node does not just lag, so it is compared with the end of the set.
func (r nodeReader) addImpossibleStates() {
	l := r.ledger
	for _, f := range l.failed {
		n := l.index.Node(cmp.Or(f.Nodes...))
		if f.Kind != onnodes.KindState || n == nil || !l.index.LiveAndConnected(n.ID) {
			continue
		}

		for _, a := range l.accounts {
			cluster, exists := l.index.OwnerAtEnd(a.item)
			if exists && cluster == l.index.ClusterOfNode[n.ID] && a.balanceOn(n.ID) == nil {
				a.mayLag = true
				a.addNodeBalance(n.ID, finalSighting(l.index.Balance(n, a.item), true))
			}
		}
	}
}

// addBalancesOfLostCommits enters one wrong final balance into the ledger for each check that has found a committed
// transfer lost. It takes the check's first item, with its balance on the check's first node and on the others that
// agree. It notes that these nodes may lag, and skips an item for which the ledger already has a failed balance.
func (r nodeReader) addBalancesOfLostCommits() {
	l := r.ledger
	for _, f := range l.failed {
		if f.Kind != onnodes.KindLostCommit || f.Items == nil {
			continue
		}
		a := l.account(f.Items[0])
		if slices.ContainsFunc(a.sightings, func(s *sighting) bool { return s.inFailedCheck }) {
			continue
		}

		a.mayLag = true
		balance := l.index.Balance(l.index.Node(f.Nodes[0]), a.item)
		for _, id := range f.Nodes {
			if l.index.Balance(l.index.Node(id), a.item) == balance {
				a.addNodeBalance(id, finalSighting(balance, true))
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

	auditFailed := l.hasFailed(onnodes.KindAuditRead)
	for _, audit := range l.set.Audit {
		command := testset.Command{Kind: testset.Read, Item: audit.Item}
		read := l.enter(-1, &record.Call{Command: command, Reply: audit.Reply, Start: atEnd, End: atEnd})
		if audit.Outcome == outcome.Value {
			l.account(audit.Item).addReadValue(read, auditFailed)
		}
	}
}
