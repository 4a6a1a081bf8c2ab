package causes

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/statement"
	"paxbank/client/testset"
)

// This file has the mistakes that can be read directly from a statement, on nodes and consoles alike. A statement is
// the report on one wrong item. Each of its marks points at something to blame, and has an effect, which says what went
// wrong. For example, a mark on the start of the set with the effect NotReset gives the mistake "the reset leaves
// balances of an earlier set". A cause is the report of such a mistake, with the failed checks that follow from it.

// statements are the statements of a set, the clearest first.
type statements []result.Statement

// clearest returns the clearest statement that meets a condition, or nil.
func (list statements) clearest(meets func(*result.Statement) bool) *result.Statement {
	for i := range list {
		if meets(&list[i]) {
			return &list[i]
		}
	}
	return nil
}

// rank returns the position of the clearest statement about one of some items. It is len(list) if there is none.
func (list statements) rank(items ...int64) int {
	if at := slices.IndexFunc(list, func(s result.Statement) bool { return slices.Contains(items, s.Item) }); at >= 0 {
		return at
	}
	return len(list)
}

// mistakesOutsideTransfers has the mistakes that change a balance without any transfer, by the effect of their mark.
var mistakesOutsideTransfers = map[string]*mistake{
	statement.NotReset:    leftByEarlierSet,
	statement.NotCaughtUp: noCatchUp,
	statement.WrongBefore: wrongSinceEarlierSet,
	statement.LostByMove:  lostOnMove,
}

// mistakesOfWholeTransfers has the mistakes that a mark shows if both items of its transfer have it, by its effect.
var mistakesOfWholeTransfers = map[string]*mistake{
	"doubled":         appliedTwice,
	"lost":            commitLost,
	"wrongly-applied": executedAlthoughFailed,
}

// causeOfMark returns a cause if the clearest statement of a wrong item blames its balance at the start of the set, or
// a move of the item, rather than a transfer. The cause takes all checks that such a balance can have failed. found is
// false if there is no such blame, or no such check.
func causeOfMark(f failure) (cause result.Cause, found bool) {
	if len(f.statements) == 0 {
		return cause, false
	}
	shown := &f.statements[0]
	at := slices.IndexFunc(shown.Marks, func(m result.Mark) bool { return mistakesOutsideTransfers[m.Effect] != nil })
	if at < 0 {
		return cause, false
	}

	var checks []int
	for _, i := range f.open {
		if mayFollowFromWrongBalance(&f.judgement.Findings[i], f.statements) {
			checks = append(checks, i)
		}
	}

	mark := shown.Marks[at]
	m := mistakesOutsideTransfers[mark.Effect]
	cause = m.cause(shown.Title+"; "+mark.Reason, checks)
	// If a transfer is marked too, it explains the balance as well as the reset does, and both are only suspects.
	if rivals := shown.Marks[at+1:]; len(rivals) > 0 && m == leftByEarlierSet {
		cause = wrongBalance.cause(shown.Title, checks)
		addSuspects(&cause, []*mistake{m, cmp.Or(mistakesOfWholeTransfers[rivals[0].Effect], wrongBalance)})
	}

	cause.Items = []int64{shown.Item}
	cause.OfBalance = shown.IsOfBalance()
	if shown.Kind == "replica" {
		cause.Nodes = shown.Nodes
	}
	if mark.Line > 0 {
		cause.Line = mark.Line
		cause.Command = mark.Text
	}
	return cause, len(checks) > 0
}

// kindsOfBalances are the kinds of check that a wrong balance can fail, by itself or through the answers that it leads
// to.
var kindsOfBalances = []*finding.Kind{
	onboth.KindPredictedBalance, onboth.KindTotal, onboth.KindOutcome, onnodes.KindCommittedBalance,
	onnodes.KindAgreement,
	onnodes.KindState, onnodes.KindLostCommit, onnodes.KindAuditRead, onnodes.KindSerialisable, onnodes.KindLevels,
}

// mayFollowFromWrongBalance reports whether a balance that went wrong outside any transfer can explain a finding. It
// cannot if the finding is about something else, such as a lock, or if a statement has proven a transfer of its item
// wrong.
func mayFollowFromWrongBalance(f *finding.Finding, shown statements) bool {
	isRowOfResults := f.Row != nil && !testset.Measured(f.Row.Check) && f.Row.Check != testset.CheckViews
	if !isRowOfResults && !f.Kind.AboutWitness() && !slices.Contains(kindsOfBalances, cmp.Or(f.Kind.SameAs, f.Kind)) {
		return false
	}

	ofCertainTransfer := shown.clearest(func(s *result.Statement) bool {
		return s.Item == f.Item && s.IsOfBalance() && slices.ContainsFunc(s.Marks, func(m result.Mark) bool {
			return m.Certain
		})
	})
	return ofCertainTransfer == nil
}

// nameByMarks replaces the name, title and requirement of the cause that only says that balances are wrong by a
// specific mistake, such as a lost commit. It does so if the statements of both items of the cause's transfer blame
// only that transfer, for the same effect, and no other cause has that name.
func nameByMarks(causes []result.Cause, shown statements) {
	at := slices.IndexFunc(causes, func(c result.Cause) bool {
		return c.Name == wrongBalance.name && c.Suspects == nil
	})
	if at < 0 {
		return
	}
	vague := &causes[at]

	var sides []result.Mark
	for _, s := range shown {
		if s.Kind == "balance" && len(s.Marks) == 1 && s.Marks[0].Line == vague.Line {
			sides = append(sides, s.Marks[0])
		}
	}
	agree := len(sides) == 2 && sides[0].Command == sides[1].Command && sides[0].Effect == sides[1].Effect
	if !agree || !sides[0].Needed { // a mark is needed if no other commands can make the difference
		return
	}

	m := mistakesOfWholeTransfers[sides[0].Effect]
	if m != nil && !slices.ContainsFunc(causes, func(other result.Cause) bool { return other.Name == m.name }) {
		vague.Name = m.name
		vague.Title = m.title
		vague.Rule = m.requirement
		vague.Consequences = 0
	}
}
