package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file measures which wrong balances are still unexplained. It compares the nodes with the model: a bank without
// replicas that has replayed the set with the mistakes found so far (the theory).
//
// Say the model ends with 7 for item 1. If n1, n2 and n3 all have 4, their cluster is off by -3. If only n3 has 4, that
// node is off by -3 and the cluster is right. A change is such an amount by item.
//
// A node that has failed need not have the final balances. Its Span bounds the calls that it has applied: at least the
// first From, and at most the first To.

// discrepancy is how the balances of a node, or of whole clusters, differ from the model.
type discrepancy struct {
	// off has the items that differ: the balance that was seen, less the balance of the model.
	off change
	// isKnown reports whether the balance of an item was seen. An explanation must leave such an item as it is, unless
	// the item is in off.
	isKnown func(item int64) bool
	// before is a position in the record. Only the calls before it can explain the discrepancy.
	before int
}

// nodeDifferences returns by how much the balances of a node differ from a model. It leaves out a balance that the
// model had at any point at which the node may have stopped.
func nodeDifferences(e *evidence, m *model, n *record.Node) change {
	cluster := e.clusterOf(n.ID)
	items := slices.Clip(e.namedItems[cluster])
	for item := range n.Balances {
		if owner, exists := e.index.OwnerAtEnd(item); exists && owner == cluster && !e.isNamed[item] {
			items = append(items, item)
		}
	}

	off := change{}
	span := e.timeline.Applied[n.ID]
	for _, item := range items {
		if balance := e.decidedBalance(n, item); !m.hadDuring(item, balance, span) {
			off[item] = balance - m.balanceAfter(item, span.AtMost)
		}
	}
	return off
}

// nodeDiscrepancy returns by how much each balance of a node differs from a replay of the set with the mistakes found
// so far. The result also says that only the items of the node's cluster are known, and how many calls the node can
// have executed.
func nodeDiscrepancy(e *evidence, t *theory, n *record.Node) discrepancy {
	isOfNode := func(item int64) bool {
		owner, exists := e.index.OwnerAtEnd(item)
		return exists && owner == e.clusterOf(n.ID)
	}
	return discrepancy{off: nodeDifferences(e, t.model, n), isKnown: isOfNode, before: e.timeline.Applied[n.ID].AtMost}
}

// clusterDiscrepancy returns by how much the balances that the replicas of each cluster share differ from a replay of
// the set with the mistakes found so far. If some replicas may be right, only these count. An item on which the
// replicas disagree is left out, and counts as not known.
func clusterDiscrepancy(e *evidence, t *theory) discrepancy {
	off := change{}
	unclear := map[int64]bool{}
	hasBalances := make([]bool, len(e.index.Topology.Clusters))
	for cluster := range hasBalances {
		var offByNode, mayBeRight []change
		for _, n := range representatives(e, t, cluster) {
			d := nodeDiscrepancy(e, t, n)
			offByNode = append(offByNode, d.off)
			if unknownOutcomesMayExplain(e, t, d) { // it is right, at least for some outcomes of unanswered transfers
				mayBeRight = append(mayBeRight, d.off)
			}
		}
		hasBalances[cluster] = offByNode != nil
		if mayBeRight != nil {
			offByNode = mayBeRight
		}

		// If the only representative is wrong in an item that a stopped node has right, the error is its own, and not
		// its cluster's.
		rightElsewhere := func(item int64) bool { return stoppedNodeHasItRight(e, t.model, cluster, item) }
		isOwnMistake := len(offByNode) == 1 && mayBeRight == nil &&
			slices.ContainsFunc(sortedItems(offByNode[0]), rightElsewhere)
		for _, differences := range offByNode {
			for item, amount := range differences {
				off[item] = amount
				unclear[item] = isOwnMistake || slices.ContainsFunc(offByNode, func(other change) bool {
					return other[item] != amount
				})
			}
		}
	}

	maps.DeleteFunc(off, func(item, _ int64) bool { return unclear[item] })
	isKnown := func(item int64) bool {
		owner, exists := e.index.OwnerAtEnd(item)
		return exists && hasBalances[owner] && !unclear[item]
	}
	return discrepancy{off: off, isKnown: isKnown, before: len(e.set.Calls)}
}

// representatives returns the nodes whose balances count as the balances of their cluster: the ones that were last in a
// majority, and of these the live ones if there are any.
func representatives(e *evidence, t *theory, cluster int) []*record.Node {
	candidates := lists.Filtered(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		mayBeHalfway := e.midflight() && n.Prepared > 0
		return e.isComparable(n) && !t.explainsNode(n.ID) && !mayBeHalfway
	})

	furthest := 0 // the most calls that any candidate must have applied
	for _, n := range candidates {
		furthest = max(furthest, e.timeline.Applied[n.ID].AtLeast)
	}
	latest := lists.Filtered(candidates, func(n *record.Node) bool { return e.timeline.Applied[n.ID].AtLeast == furthest })

	if current := lists.Filtered(latest, e.mustBeCurrent); current != nil {
		return current
	}
	return latest
}

// stoppedNodeHasItRight reports whether some node of a cluster has the model's final balance of an item, and stopped
// only after the last transfer that can have touched the item.
func stoppedNodeHasItRight(e *evidence, m *model, cluster int, item int64) bool {
	neverPrepared := func(call int) bool {
		o := e.call(call).Outcome
		mayHavePrepared := o == outcome.Aborted && e.timeline.Quorum[e.index.BatchOfCall(call)][cluster]
		return o.WithoutEffect() && !mayHavePrepared
	}
	return slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		span := e.timeline.Applied[n.ID]
		hasItRight := n.Complete() && !span.MayHaveOldState && e.decidedBalance(n, item) == m.balance(item)
		return hasItRight && lists.All(e.index.TransfersOf([]int64{item}, span.AtLeast), neverPrepared)
	})
}

// countWrong returns how many balances of whole clusters, and how many answers, a theory leaves unexplained.
func countWrong(e *evidence, t *theory) int {
	return len(clusterDiscrepancy(e, t).off) + len(t.model.wrongAnswers)
}
