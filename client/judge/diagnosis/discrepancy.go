package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file measures which wrong balances are still unexplained. It compares the nodes with the model, a replay of the
// set with the mistakes found so far.
//
// Say the model ends with 7 for item 1. If n1, n2 and n3 all have 4, their cluster is off by -3. If only n3 has 4, that
// node is off by -3 and the cluster is right.

// discrepancy is how the balances of a node, or of whole clusters, differ from the model.
type discrepancy struct {
	// off has the items that differ: the balance that was seen, less the balance of the model.
	off amountByItem
	// isKnown reports whether the balance of an item was seen. Such an item is right unless it is in off.
	isKnown func(item int64) bool
	// callCount is how many of the set's first calls can have led to the balances.
	callCount int
}

// nodeDifferences returns by how much the balances of a node differ from a model. A node that has failed need not have
// the final balances, so a balance is right if the model had it at any point at which the node may have stopped.
func nodeDifferences(e *evidence, m *model, n *record.Node) amountByItem {
	// Compare the items that the set names, and any other items of the cluster that the node lists.
	cluster := e.clusterOf(n.ID)
	items := slices.Clip(e.namedItems[cluster]) // so that append copies it
	for item := range n.Balances {
		if owner, exists := e.index.OwnerAtEnd(item); exists && owner == cluster && !e.isNamed[item] {
			items = append(items, item)
		}
	}

	off := amountByItem{}
	span := e.timeline.Applied[n.ID]
	for _, item := range items {
		if balance := e.balanceWithoutUndecided(n, item); !m.hadBalanceDuring(item, balance, span) {
			off[item] = balance - m.balanceAfter(item, span.AtMost)
		}
	}
	return off
}

// nodeDiscrepancy returns how the balances of a node differ from the model of the known mistakes.
func nodeDiscrepancy(e *evidence, known *theory, n *record.Node) discrepancy {
	isOfNode := func(item int64) bool {
		owner, exists := e.index.OwnerAtEnd(item)
		return exists && owner == e.clusterOf(n.ID)
	}
	return discrepancy{off: nodeDifferences(e, known.replay, n), isKnown: isOfNode, callCount: e.mostCallsApplied(n)}
}

// clusterDiscrepancy returns how the balances of whole clusters differ from the model of the known mistakes. An item on
// which the replicas disagree is left out, and counts as not known.
func clusterDiscrepancy(e *evidence, known *theory) discrepancy {
	off := amountByItem{}
	disputed := map[int64]bool{}
	hasBalances := make([]bool, len(e.index.Topology.Clusters))
	for cluster := range hasBalances {
		offByNode, mayBeRight := differencesOfRepresentatives(e, known, cluster)
		hasBalances[cluster] = offByNode != nil

		// A single wrong node cannot be compared with its peers. But if a node that has stopped has one of the items
		// right, the errors are the single node's own, and not its cluster's.
		isSingleWrongNode := len(offByNode) == 1 && !mayBeRight
		errorsAreItsOwn := isSingleWrongNode && slices.ContainsFunc(sortedItems(offByNode[0]), func(item int64) bool {
			return someNodeHasFinalBalance(e, known.replay, cluster, item)
		})

		for _, offOnNode := range offByNode {
			for item, amount := range offOnNode {
				nodesDisagree := slices.ContainsFunc(offByNode, func(other amountByItem) bool {
					return other[item] != amount
				})
				off[item] = amount
				disputed[item] = errorsAreItsOwn || nodesDisagree
			}
		}
	}

	maps.DeleteFunc(off, func(item, _ int64) bool { return disputed[item] })
	isKnown := func(item int64) bool {
		owner, exists := e.index.OwnerAtEnd(item)
		return exists && hasBalances[owner] && !disputed[item]
	}
	return discrepancy{off: off, isKnown: isKnown, callCount: len(e.set.Calls)}
}

// differencesOfRepresentatives returns how each node that represents a cluster differs from the model. If some of these
// nodes are right, at least for some outcomes of the unanswered transfers, it returns only these, and mayBeRight is
// true.
func differencesOfRepresentatives(e *evidence, known *theory, cluster int) (offByNode []amountByItem, mayBeRight bool) {
	var ofAllNodes, ofRightNodes []amountByItem
	for _, n := range representatives(e, known, cluster) {
		diff := nodeDiscrepancy(e, known, n)
		ofAllNodes = append(ofAllNodes, diff.off)
		if mayNeedNoMistake(e, known, diff) {
			ofRightNodes = append(ofRightNodes, diff.off)
		}
	}

	if ofRightNodes != nil {
		return ofRightNodes, true
	}
	return ofAllNodes, false
}

// representatives returns the nodes whose balances count as the balances of their cluster. These are the nodes that
// must have come furthest in the set. If some of them must be up to date at its end, it returns only these.
func representatives(e *evidence, known *theory, cluster int) []*record.Node {
	candidates := lists.Filtered(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		mayBeHalfway := e.hasMidflightFaults() && n.Prepared > 0
		return e.isComparable(n) && !known.explainsNode(n.ID) && !mayBeHalfway
	})

	furthest := 0 // the most calls that any candidate must have applied
	for _, n := range candidates {
		furthest = max(furthest, e.fewestCallsApplied(n))
	}
	latest := lists.Filtered(candidates, func(n *record.Node) bool { return e.fewestCallsApplied(n) == furthest })

	if current := lists.Filtered(latest, e.mustBeUpToDate); current != nil {
		return current
	}
	return latest
}

// someNodeHasFinalBalance reports whether some node of a cluster has the model's final balance of an item, and has
// applied every transfer that can have changed the item. The node may have stopped after that.
func someNodeHasFinalBalance(e *evidence, m *model, cluster int, item int64) bool {
	changedNothing := func(call int) bool {
		// An aborted transfer may have been prepared first, and a bank may fail to undo that.
		ended := e.call(call).Outcome
		mayHavePrepared := ended == outcome.Aborted && e.timeline.Quorum[e.index.BatchOfCall(call)][cluster]
		return ended.WithoutEffect() && !mayHavePrepared
	}
	return slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		hasBalance := n.Complete() && !e.progressIsUnknown(n) && e.balanceWithoutUndecided(n, item) == m.balance(item)
		return hasBalance && lists.All(e.transfersSince([]int64{item}, e.fewestCallsApplied(n)), changedNothing)
	})
}

// countUnexplained returns how many balances of whole clusters, and how many answers, a theory leaves unexplained.
func countUnexplained(e *evidence, known *theory) int {
	return len(clusterDiscrepancy(e, known).off) + len(known.replay.wrongAnswers)
}
