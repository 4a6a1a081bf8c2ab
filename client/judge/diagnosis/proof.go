package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// A mistake may account for many wrong balances, locks and answers. This file chooses the proof: the one fact among
// them that a report shows, such as "committed, but item 1 is 10 on n1, expected 7".
//
// The report also prints statements, each of which is about one wrong item. Where possible a proof quotes a statement,
// so that the two agree.

// noCall stands for the position of a call where there is none.
const noCall = -1

// proof is the part of a record that shows a mistake best.
type proof struct {
	call int // where it shows, or noCall
	text string
	// statement is the one that the text is taken from, or nil.
	statement *result.Statement
}

// prove returns the best proof of an explanation's mistake. If there is none, the text of the proof is "".
func (d *describer) prove(expl *explanation) proof {
	if expl.mistake == brokenAnswer && len(expl.violations) > 0 {
		return proveBrokenAnswer(d.evidence, expl.violations)
	}
	if expl.mistake == reportsDiffer && len(expl.violations) > 0 { // the balances of such a node prove nothing
		return proveByOwnText(expl)
	}

	bestFirst := []func(*explanation) proof{
		d.proveByBalance, d.proveByLeftover, d.proveByFinalRead, proveByOwnText, d.proveByAnswer,
	}
	for _, attempt := range bestFirst {
		if shown := attempt(expl); shown.text != "" {
			return shown
		}
	}
	return proof{call: noCall}
}

// proveByOwnText returns as evidence the text that the rule has put into an explanation, which may be "".
func proveByOwnText(expl *explanation) proof { return proof{call: noCall, text: expl.text} }

// proveByBalance returns as evidence the clearest wrong final balance that an explanation accounts for. If it is known
// which transfer is to blame, the text begins with its answer: "committed, but item 1 is 10 on n1, expected 7". The
// proof is empty if there is no such balance.
func (d *describer) proveByBalance(expl *explanation) proof {
	e := d.evidence
	s := e.statements.clearest(func(s *result.Statement) bool { return d.accountsFor(expl, s) })
	if s == nil {
		return proof{}
	}

	call := blamedCall(e, s, expl.provenCalls)
	// If several mistakes fit, an unproven transfer may have been right, and was only undone by another one.
	if expl.suspects != nil && !slices.Contains(expl.provenCalls, call) {
		call = noCall
	}
	shown := proveByStatement(e, s, call)

	provenOfItem := lists.Intersection(expl.provenCalls, e.transfersOf(s.Item))
	severalTransfers := textfmt.If(len(provenOfItem) > 1, "; several transfers make the difference")
	failedAtLine := lineOfLastingFailure(e, s.Nodes[0])
	switch {
	case expl.mistake == failureIgnored && failedAtLine > 0: // the transfers were right, but this node was down
		shown.text = fmt.Sprintf("%s%s: %s failed at line %d", s.Title, severalTransfers, s.Nodes[0], failedAtLine)
	case call != noCall && d.isUnfundedCommit(expl): // the balance is right, and the answer is wrong
		shown.text = d.overdraftText(call)
	default:
		shown.text += severalTransfers + d.noteOnResend(expl, call) + noteOnOtherNodes(expl, s)
	}
	return shown
}

// noteOnResend returns " (it was sent again)" if an explanation blames the answer to a call that was sent more than
// once. Otherwise, and for noCall, it returns "".
func (d *describer) noteOnResend(expl *explanation, call int) string {
	if call != noCall && d.theory.mistakeOfAnswer[call] == expl.mistake {
		return textfmt.InBrackets(claimSentAgain(d.evidence, call))
	}
	return ""
}

// noteOnOtherNodes returns "; balances are also wrong on n2 n3" for the wrong nodes of an explanation that a statement
// does not name. It returns "" if there are none.
func noteOnOtherNodes(expl *explanation, s *result.Statement) string {
	hasErrors := func(id string) bool { return len(expl.nodeErrors[id]) > 0 }
	others := lists.Filtered(without(expl.nodes, s.Nodes), hasErrors)
	return textfmt.If(others != nil, "; balances are also wrong on %s", strings.Join(others, " "))
}

// accountsFor reports whether s is about a wrong final balance, and an explanation has an error in the same item: by a
// transfer, at the start of the set, or on one of the nodes that show the balance.
func (d *describer) accountsFor(expl *explanation, s *result.Statement) bool {
	ofTransfer := d.theory.mistakeOfItem[s.Item] == expl.mistake
	ofStart := expl.startErrors[s.Item] != 0 && slices.Contains(expl.items, s.Item)
	ofNode := slices.ContainsFunc(s.Nodes, func(id string) bool { return expl.nodeErrors[id][s.Item] != 0 })
	hasErrorInItem := ofTransfer || ofStart || ofNode

	return s.IsOfBalance() && hasErrorInItem
}

// blamedCall returns the call to name as the reason for a statement's wrong item, or noCall. A statement also marks
// calls that are mere suspects, so a marked call is named only if something confirms it. proven are the calls that went
// wrong in every way of explaining the record.
func blamedCall(e *evidence, s *result.Statement, proven []int) int {
	marked := markedCalls(e, *s)
	if confirmed := lists.Intersection(marked, proven); len(confirmed) > 0 {
		return confirmed[0]
	}

	hasOneSuspect := len(s.Marks) == 1 && len(marked) == 1
	if hasOneSuspect && s.Marks[0].Needed { // no mistakes in other commands add up to the difference
		return marked[0]
	}
	return noCall
}

// markedCalls returns the positions in the record of the calls that some statements mark as possible reasons.
func markedCalls(e *evidence, list ...result.Statement) (calls []int) {
	for _, s := range list {
		for _, m := range s.Marks {
			if call, found := slices.BinarySearch(e.index.CommandOfCall, m.Command); found {
				calls = append(calls, call)
			}
		}
	}
	return calls
}

// proveByStatement returns a proof that quotes a statement, after the answer to a call: "committed, but item 1 is 10 on
// n1 n2 n3, expected 7". For noCall it only quotes the statement.
func proveByStatement(e *evidence, s *result.Statement, call int) proof {
	shown := proof{call: call, text: s.Title, statement: s}
	if call != noCall {
		shown.text = answerInWords(e.call(call)) + ", but " + s.Title
	}
	return shown
}

// lineOfLastingFailure returns the line of the command that has last stopped a node. It returns 0 if the node is live
// at the end of the set.
func lineOfLastingFailure(e *evidence, node string) (line int) {
	if slices.Contains(e.set.LiveAtEnd, node) {
		return 0
	}
	for _, event := range e.set.Events {
		if slices.Contains(event.Nodes, node) && faults.Does(event.CommandKind(), faults.Stops) {
			line = event.Line
		}
	}
	return line
}

// proveByLeftover returns as evidence an item that is still locked at the end of the set, or else how many locks or
// records a node has left. The proof is empty unless the explanation is about such leftovers and names a node with
// them.
func (d *describer) proveByLeftover(expl *explanation) proof {
	isOfLeftovers := expl.mistake == lockNotReleased || expl.mistake == leftBehind || expl.mistake == neverFinished
	if !isOfLeftovers || len(expl.leftoversOn) == 0 {
		return proof{}
	}

	e := d.evidence
	if s := e.statements.clearest(func(s *result.Statement) bool { return s.Kind == "lock" }); s != nil {
		return proveByStatement(e, s, blamedCall(e, s, nil))
	}
	return proof{call: noCall, text: countLeftovers(e.index.Node(expl.leftoversOn[0]))}
}

// countLeftovers says what a node has left at the end of the set: "2 locks left on n1 at the end".
func countLeftovers(n *record.Node) string {
	switch {
	case n.Locks > 0:
		return textfmt.Count(n.Locks, "lock") + " left on " + n.ID + " at the end"
	case n.UndoRecords > 0:
		return textfmt.Count(n.UndoRecords, "undo record") + " left on " + n.ID + " at the end"
	case n.Prepared > 0:
		return textfmt.Count(n.Prepared, "transfer") + " still prepared on " + n.ID + " at the end"
	}
	return textfmt.Count(n.Decided, "decision") + " still to be delivered on " + n.ID
}

// proveByFinalRead returns as evidence one of the reads with which the runner has ended the set, if possible a read
// with a wrong value. The proof is empty if the explanation accounts for no such read, or has better evidence.
func (d *describer) proveByFinalRead(expl *explanation) proof {
	e := d.evidence
	showsInCalls := len(expl.wrongAnswers) > 0 || len(expl.transferErrors) > 0
	if len(expl.finalReads) == 0 || showsInCalls {
		return proof{}
	}

	clearestFirst := slices.SortedStableFunc(slices.Values(expl.finalReads), func(a, b int) int {
		return cmp.Compare(e.statements.rank(e.set.Audit[a].Item), e.statements.rank(e.set.Audit[b].Item))
	})
	for _, k := range clearestFirst {
		if audit := &e.set.Audit[k]; audit.Outcome == outcome.Value && audit.Value != d.model.balance(audit.Item) {
			return d.proveByFinalValue(expl, audit)
		}
	}

	// No read has a wrong value. A read without a value says less than the explanation's own text, if it has one.
	if expl.text != "" {
		return proof{}
	}
	return proof{call: noCall, text: whyUnread(&e.set.Audit[expl.finalReads[0]])}
}

// proveByFinalValue shows a wrong value that a read after the last command has returned. For a read of an uncommitted
// transfer it names that transfer, if only one fits.
func (d *describer) proveByFinalValue(expl *explanation, audit *record.AuditRead) proof {
	e := d.evidence
	balance := d.model.balance(audit.Item)
	against := "expected"
	if d.theory.mistakeOfItem[audit.Item] != nil { // the balance is known to be wrong, so it is not what was expected
		against = "but its balance is"
	}
	shown := proof{call: noCall}
	shown.statement = e.statements.clearest(func(s *result.Statement) bool { return s.Item == audit.Item })
	shown.text = fmt.Sprintf("%s returned %d for item %d at the end, %s %d",
		audit.Node, audit.Value, audit.Item, against, balance)

	uncommitted := e.uncommittedTransfersChanging(audit.Item, audit.Value-balance, len(e.set.Calls))
	if expl.mistake == dirtyRead && len(uncommitted) == 1 {
		shown.call = uncommitted[0]
		shown.text = answerInWords(e.call(uncommitted[0])) + ", but " + shown.text
	}
	return shown
}

// whyUnread says why an item could not be read at the end of the set.
func whyUnread(audit *record.AuditRead) string {
	return textfmt.Excerpt(fmt.Sprintf("item %d cannot be read at the end: %s",
		audit.Item, cmp.Or(audit.Message, "no answer")))
}
