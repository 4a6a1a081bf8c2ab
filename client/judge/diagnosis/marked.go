package diagnosis

import (
	"cmp"
	"slices"

	"paxbank/client/input/rowkind"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onnodes"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/support/lists"
)

// This file reads mistakes directly from statements, on nodes and consoles alike. A statement is the report on one
// wrong item, such as "item 1 is 7, expected 10". It has marks, each of which blames something for the balance. Say a
// mark blames the start of the set, with the effect NotReset. That gives the mistake "the reset leaves balances of an
// earlier set", without any search.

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

// causeOutsideTransfers returns a cause if the clearest statement blames the start of the set or a move for its item's
// balance, rather than a transfer. The cause takes all checks that such a balance can have failed. found is false if
// there is no such blame, or no such check.
func causeOutsideTransfers(f failure) (cause result.Cause, found bool) {
	if len(f.statements) == 0 {
		return cause, false
	}
	clearest := &f.statements[0]
	at := slices.IndexFunc(clearest.Marks, func(m result.Mark) bool {
		return mistakesOutsideTransfers[m.Effect] != nil
	})
	if at < 0 {
		return cause, false
	}
	mark, laterMarks := clearest.Marks[at], clearest.Marks[at+1:]

	checks := lists.Filtered(f.open, func(i int) bool {
		return mayFollowFromWrongBalance(&f.judgement.Findings[i], f.statements)
	})

	m := mistakesOutsideTransfers[mark.Effect]
	if m == leftByEarlierSet && len(laterMarks) > 0 {
		// A transfer is marked too, and explains the balance as well as the reset does. So both are only suspects.
		rival := cmp.Or(mistakesOfWholeTransfers[laterMarks[0].Effect], wrongBalance)
		cause = wrongBalance.cause(clearest.Title, checks)
		addSuspects(&cause, []*mistake{m, rival})
	} else {
		cause = m.cause(clearest.Title+"; "+mark.Reason, checks)
	}

	cause.Items = []int64{clearest.Item}
	cause.OfBalance = clearest.IsOfBalance()
	if clearest.Kind == "replica" { // only some nodes have the wrong balance
		cause.Nodes = clearest.Nodes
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
	finding.KindPredictedBalance, finding.KindTotal, finding.KindOutcome, onnodes.KindCommittedBalance,
	onnodes.KindAgreement,
	onnodes.KindState, onnodes.KindLostCommit, onnodes.KindFinalRead, onnodes.KindSerialisable, onnodes.KindLevels,
}

// mayFollowFromWrongBalance reports whether a balance that went wrong outside any transfer can explain a finding. It
// cannot if the finding is about something else, such as a lock, or if a statement has proven a transfer of the
// finding's item wrong.
func mayFollowFromWrongBalance(f *finding.Finding, all statements) bool {
	isRowOfResults := f.Row != nil && rowkind.IsPredicted(f.Row.Check)
	isOfConsoleBalances := f.Kind.AboutWitness()
	isOfBalances := slices.Contains(kindsOfBalances, cmp.Or(f.Kind.SameAs, f.Kind))
	dependsOnBalances := isRowOfResults || isOfConsoleBalances || isOfBalances

	transferIsProvenWrong := slices.ContainsFunc(all, func(s result.Statement) bool {
		hasCertainMark := slices.ContainsFunc(s.Marks, func(m result.Mark) bool { return m.Certain })
		return s.Item == f.Item && s.IsOfBalance() && hasCertainMark
	})
	return dependsOnBalances && !transferIsProvenWrong
}

// nameVagueCause gives a precise name to the cause that only says that balances are wrong, if the statements allow it.
// Say that cause points at line 3, and the statements of both items of that transfer blame only line 3, as "lost". The
// cause then becomes "a committed transfer is missing from the balances".
func nameVagueCause(causes []result.Cause, all statements) {
	at := slices.IndexFunc(causes, func(c result.Cause) bool {
		return c.Name == wrongBalance.name && c.Suspects == nil
	})
	if at < 0 {
		return
	}
	vague := &causes[at]

	var marks []result.Mark // of the items that blame nothing but that line
	for _, s := range all {
		if s.Kind == "balance" && len(s.Marks) == 1 && s.Marks[0].Line == vague.Line {
			marks = append(marks, s.Marks[0])
		}
	}
	bothItemsAgree := len(marks) == 2 && marks[0].Command == marks[1].Command && marks[0].Effect == marks[1].Effect
	if !bothItemsAgree || !marks[0].Needed { // a mark is needed if no other commands can make the difference
		return
	}

	// No two causes of a set may have the same name.
	m := mistakesOfWholeTransfers[marks[0].Effect]
	if m != nil && !slices.ContainsFunc(causes, func(other result.Cause) bool { return other.Name == m.name }) {
		vague.Name = m.name
		vague.Title = m.title
		vague.Rule = m.requirement
		vague.Consequences = 0
	}
}
