package statement

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file quotes the Paxos logs of the nodes in the notes of a statement, so that a student can find the blamed
// transfer there: "line 3 in the log of n1: P at index 7 (ballot 1.n1), A at index 9".

// logNotes returns the sentences of a draft that quote the nodes' logs: an entry of its item that no client has
// sent, the entries of the first blamed transfer, and the entries around that transfer on the wrong node.
func (l *Ledger) logNotes(draft *draftStatement) (notes []string) {
	wrongLog := l.logs.ofItem(cmp.Or(draft.nodes...), draft.account.item)
	beganWithReset := l.set.StartBalances == nil // otherwise the log may have requests of earlier sets
	if wrongLog != nil && beganWithReset {
		notes = l.unrequestedEntryNotes(wrongLog, draft.account)
	}

	blamesTransfer := func(b blame) bool { return b.request.command.Kind == testset.Transfer }
	firstTransfer := slices.IndexFunc(draft.blames, blamesTransfer)
	if firstTransfer >= 0 {
		notes = append(notes, l.loggedTransferNotes(draft.blames[firstTransfer].request)...)
	}
	return append(notes, l.logOrderNotes(draft)...)
}

// unrequestedEntryNotes names the first entry of a log that has changed an item and belongs to no request of the set.
func (l *Ledger) unrequestedEntryNotes(n *record.Node, a *account) []string {
	unrequested := onnodes.LoggedChanges(n, a.item)
	for _, side := range a.sides {
		delete(unrequested, indexed.RequestOf(side.transfer.call))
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
		for _, seen := range l.account(item).seenBalances {
			id := seen.firstNode()
			if seen.read != nil || quoted[id] {
				continue
			}
			if n := l.logs.ofItem(id, item); n != nil {
				notes = append(notes, fmt.Sprintf("line %d in the log of %s: %s",
					transfer.command.Line, id, logEntriesOf(n, transfer)))
				quoted[id] = true
			}
		}
	}
	return notes
}

// entriesAroundBlamed returns the entries of a draft's item in the wrong node's log around the first blamed transfer,
// if other transfers are among them. That shows an entry between the prepare and the decision of another transfer.
func (l *Ledger) entriesAroundBlamed(draft *draftStatement) []record.LogRow {
	n := l.logs.ofItem(cmp.Or(draft.nodes...), draft.account.item)
	if n == nil || len(draft.blames) == 0 || draft.blames[0].request.command.Kind != testset.Transfer {
		return nil
	}

	const around = 4 // rows on each side
	blamed := indexed.RequestOf(draft.blames[0].request.call)
	isOfTransfer := func(row record.LogRow) bool { return requestOf(row) == blamed }
	at := slices.IndexFunc(n.Log, isOfTransfer)
	near := n.Log[max(at-around, 0):min(at+1+around, len(n.Log))]
	if at < 0 || lists.All(near, isOfTransfer) {
		return nil
	}
	return near
}

// logOrderNotes quotes the entriesAroundBlamed of a draft, if it has any.
func (l *Ledger) logOrderNotes(draft *draftStatement) []string {
	near := l.entriesAroundBlamed(draft)
	if near == nil {
		return nil
	}

	list := textfmt.List(lists.Map(near, func(row record.LogRow) string {
		phase := textfmt.If(row.Phase != "", "%s of ", row.Phase)
		return phase + l.words.transfer(row.From, row.To, row.Amount) + placeOf(row)
	}), len(near))

	return []string{fmt.Sprintf("%s in the log of %s: %s", l.words.item(draft.account.item), draft.nodes[0], list)}
}

// logEntriesOf lists the entries of a transfer in a node's log: "P at index 7 (ballot 1.n1), A at index 9".
func logEntriesOf(n *record.Node, transfer *request) string {
	rows := lists.Filtered(n.Log, func(row record.LogRow) bool {
		return requestOf(row) == indexed.RequestOf(transfer.call)
	})
	text := textfmt.List(lists.Map(rows, func(row record.LogRow) string {
		return cmp.Or(row.Phase, "entry") + placeOf(row) + textfmt.If(row.Ballot != "", " (ballot %s)",
			row.Ballot)
	}), textfmt.MaxNamed)

	return cmp.Or(text, "no entry")
}

// placeOf returns the index of a log entry, and says so if the entry had no effect: " at index 7 not executed".
func placeOf(row record.LogRow) string {
	unusualEffect := !slices.Contains([]string{"", "applied", "prepared"}, row.Effect)
	notExecuted := row.Status != "" && row.Status != "E" // E stands for executed
	return fmt.Sprintf(" at index %d", row.Index) +
		textfmt.If(unusualEffect, " with effect %s", row.Effect) +
		textfmt.If(notExecuted, " not executed")
}
