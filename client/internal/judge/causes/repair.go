package causes

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file rewrites the record of a set as if some mistakes had not happened. The caller judges the repaired record
// again, and the checks that pass then are the consequences of these mistakes.
//
// It compares two models, which are replays of the set: one with all mistakes that were found (the theory), and one
// without the removed ones. If item 1 ends at 4 in the first and at 7 in the second, each node's balance of it is
// raised by 3. Adding the difference, rather than setting the balance to 7, keeps any further error of a node in the
// record.
//
// An explanation lists the parts of the record that one mistake accounts for. The Span of a node bounds the calls that
// it has applied; it has at most the first Span.AtMost.

// repair takes some mistakes out of a record. Whatever none of them accounts for stays as it is.
type repair struct {
	evidence *evidence
	// removed has the explanations of the mistakes that are taken out.
	removed []*explanation
	// before is the model with all mistakes, and after is the model without the removed ones.
	before, after *model
	answers       []answer // that the model after gives, by call
}

// repairedSet returns the record as it would be if some mistakes of a theory had not happened. withAll is the model
// that makes all mistakes of the theory.
func repairedSet(e *evidence, t *theory, withAll *model, removed []*mistake) *record.Set {
	r := repair{evidence: e, before: withAll}
	r.after, r.answers = replayWithout(e, t, removed)
	r.removed = lists.Filtered(t.explanations, func(x *explanation) bool { return slices.Contains(removed, x.mistake) })

	set := *e.set
	set.Calls = r.calls()
	set.Audit = r.audit()
	set.Nodes = nil
	for i := range e.set.Nodes {
		set.Nodes = append(set.Nodes, r.node(&e.set.Nodes[i]))
	}
	r.relocateMovedItems(&set)

	var violations, problems []int
	for _, x := range r.removed {
		violations = append(violations, x.violations...)
		problems = append(problems, x.problems...)
	}
	set.Violations = withoutPositions(set.Violations, violations)
	set.Problems = withoutPositions(set.Problems, problems)
	if slices.Contains(removed, nodeExits) {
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

// calls returns a copy of the recorded calls with the answers that they would have got without the removed mistakes. A
// call whose answer changes loses its message, and is answered at once if it had timed out.
func (r *repair) calls() []record.Call {
	calls := slices.Clone(r.evidence.set.Calls)
	for i, repaired := range r.answers {
		c := &calls[i]
		if repaired == (answer{c.Outcome, c.Value}) {
			continue
		}

		if r.evidence.index.TimedOut(c) { // now it is answered at once
			c.End = c.Start + time.Microsecond
			c.Resolved = false
		}
		c.Outcome = repaired.outcome
		c.Value = repaired.value
		c.Message = ""
	}
	return calls
}

// audit returns a copy of the reads at the end of the set, with the values that they would have returned without the
// removed mistakes. A read that one of these mistakes had spoilt returns the balance of its item.
func (r *repair) audit() []record.AuditRead {
	audit := slices.Clone(r.evidence.set.Audit)
	for k := range audit {
		if read := &audit[k]; read.Outcome == outcome.Value {
			read.Value += r.after.balance(read.Item) - r.before.balance(read.Item)
		}
	}

	for _, x := range r.removed {
		for _, k := range x.audits {
			audit[k].Outcome = outcome.Value
			audit[k].Value = r.after.balance(audit[k].Item)
		}
	}
	return audit
}

// node returns the final state that a node would have reported without the removed mistakes: with corrected balances,
// and without the locks and records that they left. A node that is blamed or changes loses its log and checksum, and
// counts as caught up if it must be. A blamed node that has reported nothing gets a state.
func (r *repair) node(n *record.Node) record.Node {
	e := r.evidence
	isBlamed := slices.ContainsFunc(r.removed, func(x *explanation) bool { return slices.Contains(x.nodes, n.ID) })
	if !n.Complete() {
		if isBlamed {
			return r.revivedNode(n)
		}
		return *n
	}

	repaired := *n
	var balancesChanged bool
	repaired.Balances, balancesChanged = r.balances(n)

	hadLeftovers := slices.ContainsFunc(r.removed, func(x *explanation) bool {
		return slices.Contains(x.leftoversOn, n.ID)
	})
	if hadLeftovers {
		repaired.Locks = 0
		repaired.UndoRecords = 0
		repaired.Prepared = 0
		repaired.Decided = 0
		repaired.LockTable = nil
	}
	if !isBlamed && !balancesChanged && !hadLeftovers {
		return repaired
	}

	// The log and the checksum describe the node as it was.
	repaired.Log = nil
	repaired.Checksum = 0
	for _, peer := range e.index.NodesOfCluster[e.clusterOf(n.ID)] {
		if e.mustBeCurrent(n) && e.mustBeCurrent(peer) {
			repaired.AppliedIndex = max(repaired.AppliedIndex, peer.AppliedIndex)
		}
	}
	return repaired
}

// revivedNode returns the report of a node that has not reported its state, as if it had: with the right balances.
func (r *repair) revivedNode(n *record.Node) record.Node {
	e := r.evidence
	revived := record.Node{ID: n.ID, Cluster: n.Cluster, Live: n.Live, Reachable: true, Balances: change{}}
	for _, item := range e.namedItems[e.clusterOf(n.ID)] {
		revived.Balances[item] = r.after.balanceAfter(item, e.timeline.Applied[n.ID].AtMost)
	}
	return revived
}

// balances returns the balances that a node would have without the removed mistakes, and whether any of them differs
// from what the node has reported.
func (r *repair) balances(n *record.Node) (balances change, changed bool) {
	e := r.evidence
	balances = change{}
	for _, item := range e.namedItems[e.clusterOf(n.ID)] {
		balances[item] = e.index.Topology.Balance(item)
	}
	maps.Copy(balances, n.Balances)

	applied := e.timeline.Applied[n.ID].AtMost
	for item := range balances {
		correction := r.after.balanceAfter(item, applied) - r.before.balanceAfter(item, applied)
		for _, x := range r.removed {
			correction -= x.nodeErrors[n.ID][item]
		}
		balances[item] += correction
		changed = changed || correction != 0
	}
	return balances, changed
}

// relocateMovedItems corrects a copy of the record from which mistakes were removed. If an item now ends in another
// cluster because a move has another outcome, it takes the item from the nodes of the recorded cluster and gives it to
// the nodes of the new one. These nodes lose their logs and checksums.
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
				n.Balances[item] = r.after.balance(item)
			}
			n.Log = nil
			n.Checksum = 0
		}
	}
}
