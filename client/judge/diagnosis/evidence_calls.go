package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file answers questions about single calls of a set, such as which clusters had a majority when a call was made.
// A call is a transfer, a read or a move with its answer, and is given by its position in the record. A batch is the
// calls between two fault commands, during which the same nodes are live.

// call returns the call at a position of the record.
func (e *evidence) call(i int) *record.Call { return &e.set.Calls[i] }

// callsWhere returns the positions of the calls that meet a condition, ascending.
func (e *evidence) callsWhere(meets func(call int) bool) (calls []int) {
	for i := range e.set.Calls {
		if meets(i) {
			calls = append(calls, i)
		}
	}
	return calls
}

// transfersOf returns the positions of the transfers from or to an item.
func (e *evidence) transfersOf(item int64) []int { return e.transfersOfAny([]int64{item}) }

// transfersOfAny returns the positions of the transfers from or to one of some items, which must be ascending.
func (e *evidence) transfersOfAny(items []int64) []int { return e.transfersSince(items, 0) }

// transfersSince is like transfersOfAny, but leaves out the transfers before the position firstCall.
func (e *evidence) transfersSince(items []int64, firstCall int) []int {
	return e.index.TransfersOf(items, firstCall)
}

// callOnLine returns the position of the first call on a line of the test set, or -1.
func callOnLine(set *record.Set, line int) int {
	return slices.IndexFunc(set.Calls, func(c record.Call) bool { return c.Command.Line == line })
}

// wasLive reports whether a node was live, and reached by the majority of its cluster, when a call was made.
func (e *evidence) wasLive(node string, call int) bool {
	return e.timeline.Live[e.index.BatchOfCall(call)][node]
}

// clustersOfCall returns the clusters that had the items of a call when it was made, the sender's first.
func (e *evidence) clustersOfCall(call int) (clusters []int) {
	for _, item := range e.call(call).Command.Items() {
		if cluster, exists := e.index.OwnerAtCall(item, call); exists {
			clusters = append(clusters, cluster)
		}
	}
	return slices.Compact(clusters)
}

// receiverCluster returns the cluster that had the receiver of a transfer when the transfer was made.
func (e *evidence) receiverCluster(call int) int {
	cluster, _ := e.index.OwnerAtCall(e.call(call).Command.To, call)
	return cluster
}

// preconditions says what a request found when it was sent, apart from the balances.
type preconditions struct {
	valid bool
	// ownMajority is about the cluster of the sender, or of the item that is read or moved. otherMajority is about the
	// cluster of the receiver, or the cluster that the item moves to. For a read, the two are the same.
	ownMajority, otherMajority bool
}

// preconditionsOf returns whether a call is valid, and whether its clusters had majorities.
func (e *evidence) preconditionsOf(call int) preconditions {
	c := &e.call(call).Command
	quorum := e.timeline.Quorum[e.index.BatchOfCall(call)]
	hasMajority := func(item int64) bool {
		cluster, exists := e.index.OwnerAtCall(item, call)
		return exists && quorum[cluster]
	}
	if c.Kind == testset.Transfer {
		valid := c.ValidTransfer(e.index.Topology)
		return preconditions{valid: valid, ownMajority: hasMajority(c.From), otherMajority: hasMajority(c.To)}
	}

	_, itemExists := e.index.OwnerAtCall(c.Item, call)
	if c.Kind == testset.Move {
		target := e.index.Topology.ClusterIndex(c.Cluster)
		targetExists := target >= 0
		return preconditions{
			valid:         itemExists && targetExists,
			ownMajority:   hasMajority(c.Item),
			otherMajority: targetExists && quorum[target],
		}
	}
	return preconditions{valid: itemExists, ownMajority: hasMajority(c.Item), otherMajority: hasMajority(c.Item)}
}

// answeredAsLeader reports whether a call has an answer that only a leader gives.
func answeredAsLeader(c *record.Call) bool {
	isLinearizableRead := c.Outcome == outcome.Value && !c.Command.Level.Local()
	needsLeader := c.Outcome == outcome.Committed || isLinearizableRead
	return c.Node != "" && needsLeader
}

// leadersBefore returns the nodes that have led before a call, by their own word or by their answers.
func (e *evidence) leadersBefore(call int) []string {
	leaders := slices.Clone(e.set.Leaders)
	for i := range call {
		if answeredAsLeader(e.call(i)) {
			leaders = lists.Including(leaders, e.call(i).Node)
		}
	}
	return slices.DeleteFunc(leaders, func(id string) bool { return id == "" })
}

// hadLedBefore reports whether the node that answered a call is known to have led before the call was sent.
func (e *evidence) hadLedBefore(c *record.Call) bool {
	return slices.Contains(e.set.Leaders, c.Node) || slices.ContainsFunc(e.set.Calls, func(earlier record.Call) bool {
		return earlier.Outcome == outcome.Committed && earlier.Node == c.Node && earlier.End <= c.Start
	})
}

// wasContended reports whether another transfer used an item of a call while the call was under way.
func (e *evidence) wasContended(call int) bool {
	c := e.call(call)
	sameItems := e.transfersOfAny(sortedUnique(c.Command.Items()))
	return slices.ContainsFunc(sameItems, func(other int) bool {
		return other != call && e.call(other).Start < c.End && c.Start < e.call(other).End
	})
}

// logShowsCommit reports whether a log of an item's cluster shows that the cluster has committed its side of a transfer
// between clusters.
func (e *evidence) logShowsCommit(c *record.Call, item int64) bool {
	cluster, exists := e.index.OwnerAtEnd(item)
	return exists && slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		logged := onnodes.LoggedChanges(n, item)[indexed.RequestOf(c)]
		// A change that was prepared (phase P), is still in effect, and no longer waits for a decision has committed.
		return logged != nil && logged.Row.Phase == "P" && !logged.Prepared
	})
}

// uncommittedTransfersChanging returns the transfers before a call that did not commit, and would have changed an item
// by exactly some amount.
func (e *evidence) uncommittedTransfersChanging(item, amount int64, before int) []int {
	return lists.Filtered(e.transfersOf(item), func(i int) bool {
		c := e.call(i)
		return i < before && c.Outcome != outcome.Committed && effectOf(&c.Command)[item] == amount
	})
}

// effectOf returns how a transfer changes its two items if it commits.
func effectOf(transfer *testset.Command) amountByItem { return scaledEffectOf(transfer, -1, +1) }

// scaledEffectOf returns changes of a transfer's sender and receiver by some multiples of its amount. It leaves out an
// item that does not change.
func scaledEffectOf(transfer *testset.Command, senderFactor, receiverFactor int64) amountByItem {
	changes := amountByItem{transfer.From: senderFactor * transfer.Amount}
	changes[transfer.To] += receiverFactor * transfer.Amount
	for item, amount := range changes {
		if amount == 0 {
			delete(changes, item)
		}
	}
	return changes
}
