package causes

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file writes causes. A cause is what a student reads about one mistake: a title, the requirement that it breaks,
// a line of the test set, and one sentence of evidence, such as "committed, but item 1 is 10 on n1, expected 7".
//
// The input is a theory, which has an explanation for each mistake that was found: the calls, balances and nodes that
// the mistake accounts for. Most of the work is to choose the proof, the one fact among these that shows the mistake
// best.
//
// Proofs are taken from statements where possible, so that the two agree. A statement is the report on one wrong item,
// and its marks point at the commands that it blames. The audit is the reads with which the runner ends a set.

// describer turns the explanations of a finished theory into causes.
type describer struct {
	evidence *evidence
	theory   *theory
	// model makes all mistakes of the theory, and otherwise answers rightly. It is nil if the set cannot be replayed.
	model *model
}

// newDescriber returns what turns the mistakes of a finished theory into causes. It replays the set once with all these
// mistakes, to know the balance of each item at each call.
func newDescriber(e *evidence, t *theory) *describer {
	m, _ := replayWithout(e, t, nil)
	return &describer{evidence: e, theory: t, model: m}
}

// noCall stands for the position of a call where there is none.
const noCall = -1

// proof is the part of a record that shows a mistake best.
type proof struct {
	call int // where it shows, or noCall
	text string
	// statement is the one that the text is taken from, or nil.
	statement *result.Statement
}

// describe returns the cause that reports one mistake that was found: its title, the broken requirement, a sentence of
// evidence, the nodes, items and line concerned, and other mistakes that would fit. checks are the positions of the
// findings that follow from it.
func (d *describer) describe(x *explanation, checks []int) result.Cause {
	e := d.evidence
	shown := d.prove(x)

	text := cmp.Or(shown.text, evidenceOf(&e.findings[checks[0]]))
	for _, i := range x.problems {
		if logged := e.set.Problems[i].Logged; logged != "" { // the bank's own words come first
			text = logged + "; " + text
		}
	}
	for _, claim := range x.claims {
		if shown.call != noCall && !strings.Contains(text, claim(e, shown.call)) {
			text += "; " + claim(e, shown.call)
		}
	}

	cause := x.mistake.cause(text, checks)
	cause.Title = cmp.Or(d.preciseTitle(x, shown.call), x.title, cause.Title)
	cause.Rule = cmp.Or(x.requirement, cause.Rule)
	if d.isUnfundedCommit(x) {
		cause.Rule = fundsRule
	}
	cause.Nodes = x.nodes
	cause.Items = x.items
	addSuspects(&cause, x.suspects)
	pointAtLine(e, &cause, x.line)
	pointAtProof(e, &cause, shown)
	return cause
}

// prove returns the sentence of evidence for a mistake that was found, with the call that shows it. It takes the first
// that exists of: a breach of the protocol, a wrong balance, a lock or record that is left, a bad final read, the
// explanation's own text, and a wrong answer. If none does, the text is "".
func (d *describer) prove(x *explanation) proof {
	if x.mistake == brokenAnswer && len(x.violations) > 0 {
		return proveBrokenAnswer(d.evidence, x.violations)
	}

	byText := func(x *explanation) proof { return proof{call: noCall, text: x.text} }
	if x.mistake == reportsDiffer && len(x.violations) > 0 { // the balances of such a node prove nothing
		return byText(x)
	}

	ways := []func(*explanation) proof{d.proveByBalance, d.proveByLeftover, d.proveByFinalRead, byText, d.proveByAnswer}
	for _, way := range ways {
		if shown := way(x); shown.text != "" {
			return shown
		}
	}
	return proof{call: noCall}
}

// proveByBalance returns as evidence the clearest wrong final balance that follows from an explanation, set against the
// answer to the transfer to blame if that is known: "committed, but item 1 is 10 on n1, expected 7". The proof is empty
// if there is no such balance.
func (d *describer) proveByBalance(x *explanation) proof {
	e := d.evidence
	s := e.statements.clearest(func(s *result.Statement) bool { return d.accountsFor(x, s) })
	if s == nil {
		return proof{}
	}

	call := blamedCall(e, s, x.provenCalls)
	// If several mistakes fit, an unproven transfer may have been right, and was only undone by another one.
	if x.suspects != nil && !slices.Contains(x.provenCalls, call) {
		call = noCall
	}
	shown := proveByStatement(e, s, call)

	provenOfItem := lists.Intersection(x.provenCalls, e.index.TransfersOf([]int64{s.Item}, 0))
	several := sentence.If(len(provenOfItem) > 1, "; several transfers make the difference")
	if line := lineOfLastingFailure(e, s.Nodes[0]); x.mistake == failureIgnored && line > 0 {
		shown.text = fmt.Sprintf("%s%s: %s failed at line %d", s.Title, several, s.Nodes[0], line)
		return shown
	}
	if call != noCall && d.isUnfundedCommit(x) {
		shown.text = d.overdraftText(call)
		return shown
	}

	shown.text += several
	if call != noCall && d.theory.mistakeOfAnswer[call] == x.mistake {
		shown.text += sentence.InBrackets(claimSentAgain(e, call))
	}
	otherNodes := lists.Filtered(without(x.nodes, s.Nodes), func(id string) bool { return len(x.nodeErrors[id]) > 0 })
	shown.text += sentence.If(otherNodes != nil, "; balances are also wrong on %s", strings.Join(otherNodes, " "))
	return shown
}

// accountsFor reports whether s is about a wrong final balance, and an explanation has an error in the same item: by a
// transfer, at the start of the set, or on one of the nodes that show the balance.
func (d *describer) accountsFor(x *explanation, s *result.Statement) bool {
	ofTransfer := d.theory.mistakeOfItem[s.Item] == x.mistake
	ofStart := x.startErrors[s.Item] != 0 && slices.Contains(x.items, s.Item)
	ofNode := slices.ContainsFunc(s.Nodes, func(id string) bool { return x.nodeErrors[id][s.Item] != 0 })
	hasErrorInItem := ofTransfer || ofStart || ofNode

	return s.IsOfBalance() && hasErrorInItem
}

// blamedCall returns the call to name as the reason for a statement's wrong item, or noCall. A statement marks mere
// suspects too, so a marked call is named only if something confirms it. proven are the calls that went wrong in every
// way of explaining the record.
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

// markedCalls returns the positions in the record of the calls that the statements of some wrong items blame.
func markedCalls(e *evidence, shown ...result.Statement) (calls []int) {
	for _, s := range shown {
		for _, m := range s.Marks {
			if call, found := slices.BinarySearch(e.index.CommandOfCall, m.Command); found {
				calls = append(calls, call)
			}
		}
	}
	return calls
}

// proveByStatement returns the proof that sets the title of a statement against the answer to a call, which may be
// noCall: "committed, but item 1 is 10 on n1 n2 n3, expected 7".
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
func (d *describer) proveByLeftover(x *explanation) proof {
	isOfLeftovers := x.mistake == lockNotReleased || x.mistake == leftBehind || x.mistake == neverFinished
	if !isOfLeftovers || len(x.leftoversOn) == 0 {
		return proof{}
	}

	e := d.evidence
	if s := e.statements.clearest(func(s *result.Statement) bool { return s.Kind == "lock" }); s != nil {
		return proveByStatement(e, s, blamedCall(e, s, nil))
	}
	return proof{call: noCall, text: countLeftovers(e.index.Node(x.leftoversOn[0]))}
}

// countLeftovers says what a node has left at the end of the set: "2 locks left on n1 at the end".
func countLeftovers(n *record.Node) string {
	switch {
	case n.Locks > 0:
		return sentence.Counted(n.Locks, "lock") + " left on " + n.ID + " at the end"
	case n.UndoRecords > 0:
		return sentence.Counted(n.UndoRecords, "undo record") + " left on " + n.ID + " at the end"
	case n.Prepared > 0:
		return sentence.Counted(n.Prepared, "transfer") + " still prepared on " + n.ID + " at the end"
	}
	return sentence.Counted(n.Decided, "decision") + " still to be delivered on " + n.ID
}

// proveByFinalRead returns as evidence a read of the audit that an explanation accounts for, if possible one with a
// wrong value. The proof is empty if there is no such read, or if the explanation has better evidence.
func (d *describer) proveByFinalRead(x *explanation) proof {
	e := d.evidence
	showsInCalls := len(x.wrongAnswers) > 0 || len(x.transferErrors) > 0
	if len(x.audits) == 0 || showsInCalls {
		return proof{}
	}

	clearestFirst := slices.SortedStableFunc(slices.Values(x.audits), func(a, b int) int {
		return cmp.Compare(e.statements.rank(e.set.Audit[a].Item), e.statements.rank(e.set.Audit[b].Item))
	})
	for _, k := range clearestFirst {
		if audit := &e.set.Audit[k]; audit.Outcome == outcome.Value && audit.Value != d.model.balance(audit.Item) {
			return d.proveByFinalValue(x, audit)
		}
	}

	// No read has a wrong value. A read without a value says less than the explanation's own text, if it has one.
	if x.text != "" {
		return proof{}
	}
	return proof{call: noCall, text: whyUnread(&e.set.Audit[x.audits[0]])}
}

// proveByFinalValue shows a wrong value that a read after the last command has returned. For a read of an uncommitted
// transfer it names that transfer, if only one fits.
func (d *describer) proveByFinalValue(x *explanation, audit *record.AuditRead) proof {
	e := d.evidence
	balance := d.model.balance(audit.Item)
	against := "expected"
	if d.theory.mistakeOfItem[audit.Item] != nil { // the read may be what is right
		against = "but its balance is"
	}
	shown := proof{call: noCall}
	shown.statement = e.statements.clearest(func(s *result.Statement) bool { return s.Item == audit.Item })
	shown.text = fmt.Sprintf("%s returned %d for item %d at the end, %s %d",
		audit.Node, audit.Value, audit.Item, against, balance)

	uncommitted := e.uncommittedTransfersChanging(audit.Item, audit.Value-balance, len(e.set.Calls))
	if x.mistake == dirtyRead && len(uncommitted) == 1 {
		shown.call = uncommitted[0]
		shown.text = answerInWords(e.call(uncommitted[0])) + ", but " + shown.text
	}
	return shown
}

// whyUnread says why an item could not be read at the end of the set.
func whyUnread(audit *record.AuditRead) string {
	return sentence.Clip(fmt.Sprintf("item %d cannot be read at the end: %s",
		audit.Item, cmp.Or(audit.Message, "no answer")))
}

// evidenceOf returns in short what a finding has seen, for a cause that has no better proof.
func evidenceOf(f *finding.Finding) string {
	if f.Kind == onboth.KindPredictedBalance && f.Difference != nil { // its text begins with the node
		return fmt.Sprintf("item %d on %s", f.Item, f.ShortText())
	}
	return f.ShortText()
}

// pointAtLine makes a cause name a line of the test set, unless the line is 0.
func pointAtLine(e *evidence, cause *result.Cause, line int) {
	if position := e.index.CommandOnLine(line); position >= 0 && line > 0 {
		cause.Line = line
		cause.Command = e.set.Set.Commands[position].Text
	}
}

// pointAtProof sets the line and the command of a cause to the call that its evidence is about, if there is one. It
// puts the item that the evidence shows first among the cause's items, and then the items of the call. It also notes
// whether the evidence is a wrong final balance.
func pointAtProof(e *evidence, cause *result.Cause, shown proof) {
	if shown.call != noCall {
		c := &e.call(shown.call).Command
		cause.Line = c.Line
		cause.Command = c.Text

		own := c.Items()
		if len(cause.Items) > 0 {
			own = lists.Intersection(own, cause.Items)
		}
		cause.Items = inFront(own, cause.Items)
	}
	if shown.statement != nil {
		cause.Items = inFront([]int64{shown.statement.Item}, cause.Items)
		cause.OfBalance = shown.statement.IsOfBalance()
	}
}

// inFront returns some first items, followed by the other items of a list.
func inFront(first, items []int64) []int64 { return slices.Concat(first, without(items, first)) }

// addSuspects adds to a cause the names of some mistakes that would each explain it, and appends a sentence with their
// titles to its evidence.
func addSuspects(cause *result.Cause, suspects []*mistake) {
	var titles []string
	for i, m := range suspects {
		cause.Suspects = append(cause.Suspects, m.name)
		if m.name == cause.Name && i > 0 { // its title would only repeat the title of the cause
			titles = append(titles, "another mistake with this effect")
		} else {
			titles = append(titles, m.title)
		}
	}
	cause.Evidence += sentence.If(titles != nil, ". Each of these would explain it: %s",
		strings.Join(titles, "; or "))
}
