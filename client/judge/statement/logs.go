package statement

import (
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
)

// This file tests a guess about a wrong balance against the Paxos log that the node has reported.
//
// Say item 1 is 3 too low on n1, and has a committed debit of 3. If the log of n1 has applied that transfer twice, the
// log explains the balance. If it has applied the transfer once, it contradicts the guess that the debit was doubled.

// nodeLogs looks up items in the logs that the nodes have reported.
type nodeLogs struct {
	index *indexed.Index
	// rows has the transfers in each log, by node and item. A log is indexed when it is first needed.
	rows map[string]map[int64][]*record.LogRow
}

func newNodeLogs(index *indexed.Index) *nodeLogs {
	return &nodeLogs{index: index, rows: map[string]map[int64][]*record.LogRow{}}
}

// ofItem returns an excerpt of a node's report, whose log has only the rows that name an item. It returns nil unless
// the node's log goes back to the start of the set, and says which request each of these rows belongs to.
func (logs *nodeLogs) ofItem(id string, item int64) *record.Node {
	n := logs.index.Node(id)
	if n == nil || n.LogErr != "" || len(n.Log) == 0 {
		return nil
	}
	if n.CheckpointIndex > n.EarlierIndex { // a checkpoint may have replaced entries of this set
		return nil
	}
	if _, cached := logs.rows[id]; !cached {
		logs.rows[id] = rowsByItem(n.Log)
	}
	if logs.rows[id] == nil {
		return nil
	}

	excerpt := &record.Node{ID: id, AppliedIndex: n.AppliedIndex}
	for _, row := range logs.rows[id][item] {
		if row.ClientID == 0 { // the row does not name its request
			return nil
		}
		excerpt.Log = append(excerpt.Log, *row)
	}
	return excerpt
}

// rowsByItem returns the transfers of a log by their items. It returns nil if the log has transfers, but gives the
// items and amount of none.
func rowsByItem(log []record.LogRow) map[int64][]*record.LogRow {
	byItem := map[int64][]*record.LogRow{}
	hasTransfers := false
	for i := range log {
		row := &log[i]
		if !row.IsTransfer() {
			continue
		}
		hasTransfers = true
		if row.Amount != 0 {
			byItem[row.From] = append(byItem[row.From], row)
			byItem[row.To] = append(byItem[row.To], row)
		}
	}

	if hasTransfers && len(byItem) == 0 {
		return nil
	}
	return byItem
}

// explain returns the transfers that the log of a wrong node has more or less often than their answers say. It returns
// nil unless they account for the whole error of the wrong balance.
func (logs *nodeLogs) explain(a *account, wrong *seenBalance) explanation {
	if wrong.read != nil || wrong.from != atEnd {
		return nil
	}

	found := logs.mistakes(wrong.firstNode(), a)
	if !a.difference(wrong).explainedBy(found.amount()) {
		return nil
	}
	return found
}

// mistakes returns the transfers of an item that the log of a node has more or less often than their answers say.
func (logs *nodeLogs) mistakes(id string, a *account) (found explanation) {
	n := logs.ofItem(id, a.item)
	if n == nil {
		return nil
	}

	changes := onnodes.LoggedChanges(n, a.item)
	for _, side := range a.sides {
		timesLogged := int64(changes[indexed.RequestOf(side.transfer.call)].Times())
		mistake := transferMistake{side: side, extraTimes: timesLogged - side.transfer.timesToApply}
		if mistake.extraTimes != 0 && !side.optional() {
			found = append(found, mistake)
		}
	}
	return found
}

// contradict reports whether a node's log speaks against the guess that a transfer was misapplied: the first node with
// the draft's wrong balance has a complete log, which has the transfer exactly as often as it should. It is false for a
// wrong read.
func (logs *nodeLogs) contradict(guess transferMistake, draft *draftStatement) bool {
	n := logs.ofItem(draft.wrong.firstNode(), draft.account.item)
	if n == nil || draft.wrong.read != nil {
		return false
	}

	transfer := guess.side.transfer
	shouldHave := transfer.timesToApply
	if draft.wrong.precedes(transfer) { // it was sent after the node had stopped
		shouldHave = 0
	}
	timesLogged := onnodes.LoggedChanges(n, draft.account.item)[indexed.RequestOf(transfer.call)].Times()
	return int64(timesLogged) == shouldHave
}

// requestOf returns the request that a row of a log belongs to.
func requestOf(row record.LogRow) indexed.Request {
	return indexed.Request{Client: row.ClientID, Timestamp: row.Timestamp}
}
