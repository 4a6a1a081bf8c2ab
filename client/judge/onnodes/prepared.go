package onnodes

import (
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/record"
)

// In two-phase commit, a cluster applies its side of a transfer when it prepares, and undoes it if the transfer aborts.
// So a node's final balances may include transfers that are not decided. This file finds them in the node's log.
//
// For example, item 1 began with 10. The coordinator's log has an executed prepare of (1, 3001, 5), and no commit or
// abort for it. The node then shows 5, and the change -5 is only prepared.

// preparedTransfers are the cross-shard transfers that a node has prepared and not decided. They are part of the
// node's balances, and may still be undone.
type preparedTransfers struct {
	entries  []record.LogRow
	requests map[indexed.Request]bool
	change   map[int64]int64 // by item: what these transfers have done to its balance
	// allLogged is true if the node's log shows as many prepared transfers as the node reports in its status.
	allLogged bool
}

// preparedOn returns the transfers that a node has prepared and not decided, according to its log. node may be nil.
func preparedOn(node *record.Node) preparedTransfers {
	if node == nil {
		return preparedTransfers{}
	}

	prepared := preparedTransfers{
		entries:  PreparedEntries(node),
		requests: map[indexed.Request]bool{},
		change:   map[int64]int64{},
	}
	prepared.allLogged = len(prepared.entries) == node.Prepared

	for i := range prepared.entries {
		entry := &prepared.entries[i]
		prepared.requests[requestOfEntry(entry)] = true
		if entry.Role == roleCoordinator {
			prepared.change[entry.From] -= entry.Amount
		} else {
			prepared.change[entry.To] += entry.Amount
		}
	}
	return prepared
}

// PreparedEntries returns the prepare entries that a node has executed, and for which it has executed no commit or
// abort. Their changes are part of the node's balances.
func PreparedEntries(node *record.Node) (entries []record.LogRow) {
	tookEffect := func(entry *record.LogRow) bool { return entry.Status == statusExecuted && changesState(entry) }

	decided := map[uint64]bool{} // by the sequence number that a prepare and its decision share
	for i := range node.Log {
		if entry := &node.Log[i]; isDecision(entry) && tookEffect(entry) {
			decided[entry.Seq] = true
		}
	}

	for i := range node.Log {
		if entry := &node.Log[i]; entry.Phase == phasePrepare && tookEffect(entry) && !decided[entry.Seq] {
			entries = append(entries, *entry)
		}
	}
	return entries
}

// mayHavePrepared reports whether a node's balances may include a transfer that is not decided. It says no only if the
// node's status and its log both rule that out.
func mayHavePrepared(node *record.Node) bool {
	if node.Prepared > 0 || node.LogErr != "" {
		return true
	}

	// A bank need not log its prepares. And a log that was read after the balances says nothing about them.
	logsPrepares := slices.ContainsFunc(node.Log, func(entry record.LogRow) bool {
		return entry.Phase == phasePrepare && entry.Status == statusExecuted
	})
	logIsNewer := slices.ContainsFunc(node.Log, func(entry record.LogRow) bool {
		return entry.Status == statusExecuted && entry.Index > node.AppliedIndex
	})
	return !logsPrepares || logIsNewer || len(PreparedEntries(node)) > 0
}
