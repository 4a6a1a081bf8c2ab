package onnodes

import (
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
)

// This file reads the logs of nodes. A bank need not return its log, so no check fails because of a log. Logs only
// help to explain the failures that other checks have found.
//
// A transfer within a cluster is one entry. A cross-shard transfer has two in each of its clusters, with the same
// sequence number: a prepare, which already changes the balance of the item, and a commit or an abort. An abort undoes
// the change.

// The words in the entries of a log, as docs/reference/protocol.md defines them.
const (
	phasePrepare    = "P"
	phaseCommit     = "C"
	phaseAbort      = "A"
	statusExecuted  = "E"
	roleCoordinator = "coordinator" // the sender's cluster
	roleParticipant = "participant" // the receiver's cluster
)

// isDecision reports whether an entry commits or aborts a prepared transfer.
func isDecision(entry *record.LogRow) bool {
	return entry.Phase == phaseCommit || entry.Phase == phaseAbort
}

// movesMoney reports whether an entry is a transfer, or a phase of a transfer, with an amount.
func movesMoney(entry *record.LogRow) bool { return entry.IsTransfer() && entry.Amount != 0 }

// changesState reports whether executing an entry changes the state. A refused entry does not. An entry that names no
// effect is taken to change it.
func changesState(entry *record.LogRow) bool {
	return entry.Effect == "applied" || entry.Effect == "prepared" || entry.Effect == ""
}

// isAppliedTransfer reports whether an entry of a node's log is a transfer that the node has executed with effect.
func isAppliedTransfer(node *record.Node, entry *record.LogRow) bool {
	executed := entry.Status == statusExecuted
	if entry.Status == "" {
		executed = entry.Index <= node.AppliedIndex
	}
	return executed && movesMoney(entry) && changesState(entry)
}

// appliesAmount reports whether an entry is the one at which a node has added a transfer's amount to its balances. For
// a cross-shard transfer, that is the prepare, and not the decision.
func appliesAmount(node *record.Node, entry *record.LogRow) bool {
	return isAppliedTransfer(node, entry) && !isDecision(entry)
}

func requestOfEntry(entry *record.LogRow) indexed.Request {
	return indexed.Request{Client: entry.ClientID, Timestamp: entry.Timestamp}
}

// LoggedChange says how one transfer has changed one item on a node, according to the node's log.
type LoggedChange struct {
	// Row is the first entry that has applied the change.
	Row *record.LogRow
	// Prepared is true if the last such entry is a prepare that is not committed yet.
	Prepared bool

	times int
}

// Times returns how often the change was applied and not undone. It is 0 for a nil change.
func (change *LoggedChange) Times() int {
	if change == nil {
		return 0
	}
	return change.times
}

// appliedDecisions returns the sequence numbers of the prepares that a node's log has committed, and of those that it
// has aborted.
func appliedDecisions(node *record.Node) (committed, aborted map[uint64]bool) {
	committed, aborted = map[uint64]bool{}, map[uint64]bool{}
	for i := range node.Log {
		entry := &node.Log[i]
		if !isAppliedTransfer(node, entry) {
			continue
		}

		switch entry.Phase {
		case phaseCommit:
			committed[entry.Seq] = true
		case phaseAbort:
			aborted[entry.Seq] = true
		}
	}
	return committed, aborted
}

// LoggedChanges returns the changes of an item that a node's log has applied and not undone, by transfer.
func LoggedChanges(node *record.Node, item int64) map[indexed.Request]*LoggedChange {
	committed, aborted := appliedDecisions(node)

	changes := map[indexed.Request]*LoggedChange{}
	for i := range node.Log {
		entry := &node.Log[i]
		debitsItem := entry.From == item && entry.Role != roleParticipant
		creditsItem := entry.To == item && entry.Role != roleCoordinator
		changesItem := debitsItem || creditsItem
		undone := entry.Phase == phasePrepare && aborted[entry.Seq]
		if !changesItem || !appliesAmount(node, entry) || undone {
			continue
		}

		request := requestOfEntry(entry)
		if changes[request] == nil {
			changes[request] = &LoggedChange{Row: entry}
		}
		changes[request].times++
		changes[request].Prepared = entry.Phase == phasePrepare && !committed[entry.Seq]
	}
	return changes
}
