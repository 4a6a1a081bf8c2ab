package statement

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file uses the Paxos logs that the nodes have reported, in two ways.
//
// First, a log tests a guess. Say item 1 is 3 too low on n1, and has a committed debit of 3. If the log of n1 has
// applied that transfer twice, it explains the balance. If it has applied it once, it contradicts the guess that the
// debit was doubled. Such a guess about one transfer is a deviation, and the balance that was seen is a sighting.
//
// Second, the log is quoted in the notes of a draft, which is the unfinished report on a wrong item.
//
// A LogRow is an entry of a log. The type entry is something else: a debit or a credit in the account of an item.

// nodeLogs looks up items in the logs that the nodes have reported.
type nodeLogs struct {
	index *indexed.Index
	// rows has the transfers in each log, by node and item. A log is indexed when it is first needed.
	rows map[string]map[int64][]*record.LogRow
}

// newNodeLogs returns an empty cache for looking up the log entries of a set's nodes by item. It is filled on demand.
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
// nil unless they make the whole difference of the sighting.
func (logs *nodeLogs) explain(a *account, wrong *sighting) (found explanation) {
	n := logs.ofItem(wrong.firstNode(), a.item)
	if n == nil || wrong.read != nil || wrong.from != atEnd {
		return nil
	}

	changes := onnodes.LoggedChanges(n, a.item)
	sum := int64(0)
	for _, e := range a.entries {
		timesLogged := int64(changes[indexed.RequestOf(e.transfer.call)].Times())
		d := deviation{entry: e, extra: timesLogged - e.transfer.times}
		if d.extra != 0 && !e.optional() {
			found = append(found, d)
			sum += d.amount()
		}
	}
	if !a.difference(wrong).explainedBy(sum) {
		return nil
	}
	return found
}

// contradict reports whether a node's log speaks against the guess that a transfer was misapplied: the first node with
// the draft's wrong balance has a complete log, which has the transfer exactly as often as it should. It is false for a
// wrong read.
func (logs *nodeLogs) contradict(guess deviation, d *draft) bool {
	n := logs.ofItem(d.wrong.firstNode(), d.account.item)
	if n == nil || d.wrong.read != nil {
		return false
	}

	transfer := guess.entry.transfer
	shouldHave := transfer.times
	if transfer.start > d.wrong.until { // it was sent after the node had stopped
		shouldHave = 0
	}
	timesLogged := onnodes.LoggedChanges(n, d.account.item)[indexed.RequestOf(transfer.call)].Times()
	return int64(timesLogged) == shouldHave
}

// requestOf returns the request that a row of a log belongs to.
func requestOf(row record.LogRow) indexed.Request {
	return indexed.Request{Client: row.ClientID, Timestamp: row.Timestamp}
}

// logNotes returns the sentences of a draft that quote the nodes' logs: an entry of its item that no client has
// sent, the entries of the first blamed transfer, and the entries around that transfer on the wrong node.
func (l *Ledger) logNotes(d *draft) (notes []string) {
	wrongLog := l.logs.ofItem(cmp.Or(d.nodes...), d.account.item)
	beganWithReset := l.set.StartBalances == nil // otherwise the log may have requests of earlier sets
	if wrongLog != nil && beganWithReset {
		notes = l.unrequestedEntryNotes(wrongLog, d.account)
	}

	firstTransfer := slices.IndexFunc(d.marks, func(m mark) bool { return m.request.command.Kind == testset.Transfer })
	if firstTransfer >= 0 {
		notes = append(notes, l.loggedTransferNotes(d.marks[firstTransfer].request)...)
	}
	if firstTransfer == 0 && wrongLog != nil {
		notes = append(notes, l.logOrderNotes(wrongLog, d.account, d.marks[0].request)...)
	}
	return notes
}

// unrequestedEntryNotes names the first entry of a log that has changed an item and belongs to no request of the set.
func (l *Ledger) unrequestedEntryNotes(n *record.Node, a *account) []string {
	unrequested := onnodes.LoggedChanges(n, a.item)
	for _, e := range a.entries {
		delete(unrequested, indexed.RequestOf(e.transfer.call))
	}

	for _, row := range n.Log {
		if unrequested[requestOf(row)] != nil {
			transfer := l.words.transfer(row.From, row.To, row.Amount)
			return []string{fmt.Sprintf("the log of %s has %s at index %d, which no client sent",
				n.ID, transfer, row.Index)}
		}
	}
	return nil
}

// loggedTransferNotes quotes what the logs have of a transfer. It takes one log for each balance that its items show.
func (l *Ledger) loggedTransferNotes(transfer *request) (notes []string) {
	quoted := map[string]bool{}
	for _, item := range transfer.command.Items() {
		for _, s := range l.account(item).sightings {
			id := s.firstNode()
			if s.read != nil || quoted[id] {
				continue
			}
			if n := l.logs.ofItem(id, item); n != nil {
				notes = append(notes, fmt.Sprintf("line %d in the log of %s: %s",
					transfer.command.Line, id, entriesOf(n, transfer)))
				quoted[id] = true
			}
		}
	}
	return notes
}

// logOrderNotes quotes an item's entries in a log around a transfer, if other transfers are among them. That shows an
// entry between the prepare and the decision of another transfer.
func (l *Ledger) logOrderNotes(n *record.Node, a *account, transfer *request) []string {
	const around = 4 // rows on each side
	isOfTransfer := func(row record.LogRow) bool { return requestOf(row) == indexed.RequestOf(transfer.call) }
	at := slices.IndexFunc(n.Log, isOfTransfer)
	near := n.Log[max(at-around, 0):min(at+1+around, len(n.Log))]
	if at < 0 || lists.All(near, isOfTransfer) {
		return nil
	}

	list := sentence.FirstFew(near, len(near), func(row record.LogRow) string {
		phase := sentence.If(row.Phase != "", "%s of ", row.Phase)
		return phase + l.words.transfer(row.From, row.To, row.Amount) + placeOf(row)
	})
	return []string{fmt.Sprintf("%s in the log of %s: %s", l.words.item(a.item), n.ID, list)}
}

// entriesOf lists the entries of a transfer in a node's log: "P at index 7 (ballot 1.n1), A at index 9".
func entriesOf(n *record.Node, transfer *request) string {
	rows := lists.Filtered(n.Log, func(row record.LogRow) bool {
		return requestOf(row) == indexed.RequestOf(transfer.call)
	})
	text := sentence.FirstFew(rows, sentence.MaxNamed, func(row record.LogRow) string {
		return cmp.Or(row.Phase, "entry") + placeOf(row) + sentence.If(row.Ballot != "", " (ballot %s)",
			row.Ballot)
	})
	return cmp.Or(text, "no entry")
}

// placeOf returns the index of a log entry, and says so if the entry had no effect: " at index 7 not executed".
func placeOf(row record.LogRow) string {
	unusualEffect := !slices.Contains([]string{"", "applied", "prepared"}, row.Effect)
	notExecuted := row.Status != "" && row.Status != "E" // E stands for executed
	return fmt.Sprintf(" at index %d", row.Index) +
		sentence.If(unusualEffect, " with effect %s", row.Effect) +
		sentence.If(notExecuted, " not executed")
}
