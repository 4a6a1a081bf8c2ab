package diagnosis

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file rewrites the record of a set as if some mistakes had not happened. The caller judges the repaired record
// again, and the checks that pass then are the consequences of these mistakes.
//
// Say a debit of 3 was applied twice. A replay of the set with that mistake ends with 4 for the item, and a replay
// without it ends with 7. So the balance is raised by 3 on each node that has applied the debit. Setting it to 7
// instead would also hide any other error that a node has in the item.

// repair takes some mistakes out of a record. Whatever none of them accounts for stays as it is.
type repair struct {
	evidence *evidence
	// toUndo has an explanation for each mistake that is taken out: the parts of the record that it accounts for.
	toUndo []*explanation

	faulty          *model   // the replay of the set with all mistakes that were found
	repaired        *model   // the replay without the mistakes that are taken out
	repairedAnswers []answer // the answers in that second replay, by call
}

// repairedSet returns a copy of the record as it would be without the mistakes in takenOut. known has all mistakes that
// were found, and faulty is the replay of the set with all of them.
func repairedSet(e *evidence, known *theory, faulty *model, takenOut []*mistake) *record.Set {
	r := repair{evidence: e, faulty: faulty}
	r.repaired, r.repairedAnswers = replayWithout(e, known, takenOut)
	r.toUndo = lists.Filtered(known.explanations, func(expl *explanation) bool {
		return slices.Contains(takenOut, expl.mistake)
	})

	set := *e.set
	set.Calls = r.repairCalls()
	set.Audit = r.repairFinalReads()
	set.Nodes = nil
	for i := range e.set.Nodes {
		set.Nodes = append(set.Nodes, r.repairNode(&e.set.Nodes[i]))
	}
	r.relocateMovedItems(&set)

	// Drop the protocol violations, the timed-out waits and the crashes that these mistakes account for.
	var violations, problems []int
	for _, expl := range r.toUndo {
		violations = append(violations, expl.violations...)
		problems = append(problems, expl.problems...)
	}
	set.Violations = withoutPositions(set.Violations, violations)
	set.Problems = withoutPositions(set.Problems, problems)
	if slices.Contains(takenOut, nodeExits) {
		set.Crashed = nil
	}
	return &set
}

// withoutPositions returns a copy of a list without the elements at some positions.
func withoutPositions[T any](list []T, positions []int) (kept []T) {
	for i, element := range list {
		if !slices.Contains(positions, i) {
			kept = append(kept, element)
		}
	}
	return kept
}

// repairCalls returns a copy of the recorded calls with the answers of the repaired replay. A call whose answer changes
// loses its message.
func (r *repair) repairCalls() []record.Call {
	calls := slices.Clone(r.evidence.set.Calls)
	for i, repaired := range r.repairedAnswers {
		c := &calls[i]
		if repaired == recordedAnswer(c) {
			continue
		}

		if r.evidence.index.TimedOut(c) { // let the new answer come at once, or the call would still count as timed out
			c.End = c.Start + time.Microsecond
			c.Resolved = false
		}
		c.Outcome = repaired.outcome
		c.Value = repaired.value
		c.Message = ""
	}
	return calls
}

// repairFinalReads returns a copy of the reads that end the set, with the values that they would have returned without
// the mistakes.
func (r *repair) repairFinalReads() []record.AuditRead {
	// A read that has returned a value follows the correction of its item's balance.
	reads := slices.Clone(r.evidence.set.Audit)
	for k := range reads {
		if read := &reads[k]; read.Outcome == outcome.Value {
			read.Value += r.repaired.balance(read.Item) - r.faulty.balance(read.Item)
		}
	}

	// A read that was itself wrong or unanswered because of one of the mistakes gets the repaired balance.
	for _, expl := range r.toUndo {
		for _, k := range expl.finalReads {
			reads[k].Outcome = outcome.Value
			reads[k].Value = r.repaired.balance(reads[k].Item)
		}
	}
	return reads
}

// repairNode returns the final state that a node would have reported without the mistakes.
func (r *repair) repairNode(n *record.Node) record.Node {
	isBlamed := slices.ContainsFunc(r.toUndo, func(expl *explanation) bool { return slices.Contains(expl.nodes, n.ID) })
	if hasReported := n.Complete(); !hasReported {
		if isBlamed {
			return r.reportForSilentNode(n)
		}
		return *n
	}

	node := *n
	balances, balancesChanged := r.repairBalances(n)
	node.Balances = balances

	// If one of the mistakes has left locks or records on the node, all of the node's locks and records are cleared.
	hasLeftovers := slices.ContainsFunc(r.toUndo, func(expl *explanation) bool {
		return slices.Contains(expl.leftoversOn, n.ID)
	})
	if hasLeftovers {
		node.Locks = 0
		node.UndoRecords = 0
		node.Prepared = 0
		node.Decided = 0
		node.LockTable = nil
	}

	// The log, the checksum and the applied index describe the node with the mistakes, and would contradict the repair.
	if isBlamed || balancesChanged || hasLeftovers {
		node.Log = nil
		node.Checksum = 0
		node.AppliedIndex = r.repairAppliedIndex(n)
	}
	return node
}

// repairAppliedIndex returns how many log entries a repaired node has applied. A node that must be up to date gets the
// highest index among such nodes of its cluster. Any other node keeps its own index.
func (r *repair) repairAppliedIndex(n *record.Node) uint64 {
	e := r.evidence
	applied := n.AppliedIndex
	for _, peer := range e.index.NodesOfCluster[e.clusterOf(n.ID)] {
		if e.mustBeUpToDate(n) && e.mustBeUpToDate(peer) {
			applied = max(applied, peer.AppliedIndex)
		}
	}
	return applied
}

// reportForSilentNode makes up the final state of a node that has not reported one, for example because it hangs. The
// node gets the balances of the repaired replay.
func (r *repair) reportForSilentNode(n *record.Node) record.Node {
	e := r.evidence
	node := record.Node{ID: n.ID, Cluster: n.Cluster, Live: n.Live, Reachable: true, Balances: balanceByItem{}}
	for _, item := range e.namedItems[e.clusterOf(n.ID)] {
		node.Balances[item] = r.repaired.balanceAfter(item, e.mostCallsApplied(n))
	}
	return node
}

// repairBalances returns the balances that a node would have without the mistakes, and whether any of them differs from
// what the node has reported.
func (r *repair) repairBalances(n *record.Node) (balances balanceByItem, changed bool) {
	// An item that the node does not list has its initial balance.
	e := r.evidence
	balances = balanceByItem{}
	for _, item := range e.namedItems[e.clusterOf(n.ID)] {
		balances[item] = e.index.Topology.Balance(item)
	}
	maps.Copy(balances, n.Balances)

	// A node that has failed early lacks the later calls, so the replays are compared at the point where it stopped.
	applied := e.mostCallsApplied(n)
	for item := range balances {
		correction := r.repaired.balanceAfter(item, applied) - r.faulty.balanceAfter(item, applied)
		// The replays have no replicas, so an error that only this node has made is in neither of them.
		for _, expl := range r.toUndo {
			correction -= expl.nodeErrors[n.ID][item]
		}

		balances[item] += correction
		changed = changed || correction != 0
	}
	return balances, changed
}

// relocateMovedItems hands an item to the nodes of another cluster, if the repair has changed the outcome of the item's
// move. set is the repaired record. The nodes of both clusters lose their logs and checksums.
func (r *repair) relocateMovedItems(set *record.Set) {
	owners := set.Owners()
	for _, item := range owners.Moved() {
		recordedOwner, _ := r.evidence.index.OwnerAtEnd(item)
		owner, _ := owners.End(item)
		if owner == recordedOwner {
			continue
		}

		for i := range set.Nodes {
			n := &set.Nodes[i]
			cluster, known := r.evidence.index.ClusterOfNode[n.ID]
			isConcerned := cluster == recordedOwner || cluster == owner
			if !known || !n.Complete() || !isConcerned {
				continue
			}

			delete(n.Balances, item)
			if cluster == owner {
				n.Balances[item] = r.repaired.balance(item)
			}
			n.Log = nil
			n.Checksum = 0
		}
	}
}
