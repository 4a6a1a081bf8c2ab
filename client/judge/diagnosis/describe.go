package diagnosis

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file writes causes. A cause is what a student reads about one mistake: a title, the requirement that it breaks,
// a line of the test set, and one sentence of evidence, such as "committed, but item 1 is 10 on n1, expected 7".
//
// The input is an explanation, which has all calls, balances and nodes that the mistake accounts for. proof.go chooses
// the one fact among these that shows the mistake best.

// describer turns the mistakes that the rules have found (the theory) into causes.
type describer struct {
	evidence *evidence
	theory   *theory
	// model makes all mistakes of the theory, and otherwise answers rightly. It is nil if the set cannot be replayed.
	model *model
}

// newDescriber returns a describer for the mistakes that the rules have found. It replays the set once with all these
// mistakes, to know the balance of each item at each call.
func newDescriber(e *evidence, known *theory) *describer {
	m, _ := replayWithout(e, known, nil)
	return &describer{evidence: e, theory: known, model: m}
}

// describe returns the cause that reports the mistake of an explanation. checks are the positions of the findings that
// follow from the mistake.
func (d *describer) describe(expl *explanation, checks []int) result.Cause {
	e := d.evidence
	shown := d.prove(expl)

	cause := expl.mistake.cause(d.evidenceText(expl, shown, &e.findings[checks[0]]), checks)
	cause.Title = cmp.Or(d.preciseTitle(expl, shown.call), expl.title, cause.Title)
	cause.Rule = cmp.Or(expl.requirement, cause.Rule)
	if d.isUnfundedCommit(expl) { // the balances are right, so the broken requirement is the one about answers
		cause.Rule = fundsRule
	}
	cause.Nodes = expl.nodes
	cause.Items = expl.items
	for _, i := range expl.problems {
		cause.Logged = cmp.Or(e.set.Problems[i].LoggedError(), cause.Logged)
	}
	quotesAnswer := shown.call != noCall && e.call(shown.call).Message != ""
	cause.QuotesBank = cause.Logged != "" || quotesAnswer
	addSuspects(&cause, expl.suspects)

	pointAtLine(e, &cause, expl.line)
	pointAtProof(e, &cause, shown) // a call that is shown takes precedence over that line
	return cause
}

// evidenceText returns the sentence of evidence for an explanation. Its core is the text of the proof or, if the proof
// has none, what the first failed check has seen.
func (d *describer) evidenceText(expl *explanation, shown proof, firstCheck *finding.Finding) string {
	e := d.evidence
	text := cmp.Or(shown.text, evidenceOf(firstCheck))

	// What the bank itself has logged about a wait that timed out comes first.
	for _, i := range expl.problems {
		if logged := e.set.Problems[i].Logged; logged != "" {
			text = logged + "; " + text
		}
	}
	// The circumstances of the call, such as "it was sent again", come last.
	for _, circumstance := range expl.claims {
		if shown.call != noCall && !strings.Contains(text, circumstance(e, shown.call)) {
			text += "; " + circumstance(e, shown.call)
		}
	}
	return text
}

// evidenceOf returns in short what a finding has seen, for a cause that has no better proof.
func evidenceOf(f *finding.Finding) string {
	if f.Kind == finding.KindPredictedBalance && f.Difference != nil { // its text begins with the node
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

// pointAtProof makes a cause name the line, the command and the items that its proof is about. These items come before
// the other items of the cause.
func pointAtProof(e *evidence, cause *result.Cause, shown proof) {
	if shown.call != noCall {
		c := &e.call(shown.call).Command
		cause.Line = c.Line
		cause.Command = c.Text

		itemsOfCall := c.Items()
		if len(cause.Items) > 0 { // the cause knows which items are wrong, so add no right ones
			itemsOfCall = lists.Intersection(itemsOfCall, cause.Items)
		}
		cause.Items = withItemsFirst(itemsOfCall, cause.Items)
	}
	if shown.statement != nil {
		cause.Items = withItemsFirst([]int64{shown.statement.Item}, cause.Items)
		cause.OfBalance = shown.statement.IsOfBalance()
	}
}

// withItemsFirst returns some first items, followed by the other items of a list.
func withItemsFirst(first, items []int64) []int64 { return slices.Concat(first, without(items, first)) }

// addSuspects adds to a cause the names of some mistakes that would each explain it, and appends a sentence with their
// titles to its evidence. That leaves out the cause's own title.
func addSuspects(cause *result.Cause, suspects []*mistake) {
	cause.Suspects = lists.Map(suspects, func(m *mistake) string { return m.name })

	others := lists.Filtered(suspects, func(m *mistake) bool { return m.name != cause.Name })
	titles := strings.Join(lists.Map(others, func(m *mistake) string { return m.title }), "; or ")
	if len(others) < len(suspects) {
		cause.Evidence += textfmt.If(others != nil, ". Perhaps %s", titles)
	} else {
		cause.Evidence += textfmt.If(others != nil, ". Each of these would explain it: %s", titles)
	}
}
