package statement

import (
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/support/textfmt"
)

// This file makes the rows of a statement that are about the item itself: the start of the set, the item's requests,
// and its final balances. Each row has the balance that the item should have after it. If the item starts at 10 and a
// debit of 3 commits, the rows have 10, 7 and 7, whatever the nodes show.

// itemRows returns a row for all that has happened to the item of a draft, in the order of time, with the balance that
// the item should have after each. clusters are the clusters that are involved.
func (l *Ledger) itemRows(draft *draftStatement, clusters []int) []row {
	a := draft.account
	rows := []row{{kind: "start", position: notInSet, text: l.startText(draft, clusters)}}
	for _, side := range a.sides {
		r := requestRow("transfer", side.transfer.end, side.transfer)
		r.change = side.rightChange()
		rows = append(rows, r)
	}
	for _, move := range a.moves {
		rows = append(rows, requestRow("move", move.end, move))
	}
	rows = append(rows, readRows(draft)...)
	if draft.consequences != nil {
		rows = append(rows, rowsOfOtherItems(draft)...)
	}
	slices.SortStableFunc(rows, byTime)

	balance := a.start
	for i := range rows {
		balance += rows[i].change
		rows[i].balance = new(balance)
	}
	return append(rows, endRows(a, balance)...)
}

// rowsOfOtherItems returns a row for each blamed transfer of a draft that does not name its item.
func rowsOfOtherItems(draft *draftStatement) (rows []row) {
	for _, b := range draft.blames {
		if c := b.request.command; c.Kind == testset.Transfer && !slices.Contains(c.Items(), draft.account.item) {
			rows = append(rows, requestRow("transfer", b.request.end, b.request))
		}
	}
	return rows
}

// startText returns the text of the first row of a draft. It names the nodes of some clusters that are down, and the
// balance with which the wrong nodes have begun, if that is not the right one.
func (l *Ledger) startText(draft *draftStatement, clusters []int) string {
	var down []string
	for _, n := range l.index.Topology.Nodes() {
		if slices.Contains(clusters, l.index.ClusterOfNode[n.ID]) && !l.set.Set.StartsLive(n.ID) {
			down = append(down, n.ID)
		}
	}
	text := "the set begins" + textfmt.If(down != nil, " without %s", strings.Join(down, " "))

	switch old := draft.wrongStart; {
	case old == nil:
		return text
	case old.state.effect == NotReset:
		return fmt.Sprintf("%s; before the reset the item was %d%s", text, old.balance, onNodes(draft.nodes))
	case old.state.effect == NotCaughtUp:
		return fmt.Sprintf("%s; %s comes back with %d, having missed earlier transfers",
			text, draft.wrong.firstNode(), old.balance)
	default:
		return fmt.Sprintf("%s; the item is already %d on %s", text, old.balance, draft.wrong.firstNode())
	}
}

// readRows returns the rows of the reads of a draft's item.
func readRows(draft *draftStatement) (rows []row) {
	wrong := map[*request]bool{}
	for _, seen := range draft.account.seenBalances {
		wrong[seen.read] = seen.wrong
	}

	for _, read := range draft.account.reads {
		repeatsFinalBalance := !read.inSet() && read.call.Outcome == outcome.Value && draft.kind != "read"
		if !repeatsFinalBalance {
			r := requestRow("read", read.end, read)
			r.wrong = wrong[read]
			rows = append(rows, r)
		}
	}
	return rows
}

// endRows returns a row for each balance that nodes show of an account at the end of the set. final is the balance that
// follows from all answers.
func endRows(a *account, final int64) (rows []row) {
	for _, seen := range a.seenBalances {
		if seen.read != nil {
			continue
		}
		want, remark := wantedAtEnd(a, seen, final)
		text := fmt.Sprintf("at the end: %d%s%s", seen.value, onNodes(seen.nodes), remark)
		rows = append(rows, row{
			kind: "end", at: afterEnd, position: notInSet, text: text, balance: &want, wrong: seen.wrong,
		})
	}
	return rows
}

// wantedAtEnd returns the balance that a statement sets against what some nodes show at the end. That is final, unless
// the nodes had to stop earlier. remark says why they need not have the final balance, or is "".
func wantedAtEnd(a *account, seen *seenBalance, final int64) (want int64, remark string) {
	whenStopped, mayAlsoHave := a.expected(seen)
	if stoppedEarly := seen.until < atEnd && whenStopped != final; !stoppedEarly {
		return final, ""
	}

	// Under the lenient rules, a node that came back and failed again may or may not have caught up in between.
	// Unless its balance is wrong in any case, no single earlier balance is expected of it.
	if len(mayAlsoHave) > 0 && !seen.wrong {
		return final, ", which need not have caught up"
	}
	return whenStopped, ", down or cut off before the last transfers"
}

// requestRowText returns the text of a row with a request: "(1, 2, 3): committed, answered by n1".
func (w wording) requestRowText(shown row) string {
	r := shown.request
	isTransfer := r.command.Kind == testset.Transfer
	text := textfmt.If(r.command.WarmUp, "warm-up ") + w.request(r)
	switch {
	case shown.kind == "sent":
		return text + " is sent" + textfmt.If(r.call.Asked != "", " to %s", r.call.Asked)
	case r.position < 0 && isTransfer:
		return text + " of an earlier set has no outcome yet"
	case r.position < 0:
		text = "last read"
	}

	text += ": " + answerOf(r)
	if r.call.Node != "" && r.call.Outcome.Definite() {
		text += ", answered by " + r.call.Node
	}
	if isTransfer && r.call.Attempts > 1 {
		text += fmt.Sprintf(", paxbank sent it %d times", r.call.Attempts)
	} else if isTransfer && r.resent {
		text += ", paxbank sent it again later"
	}
	return text
}
