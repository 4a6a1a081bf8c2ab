package causes

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for.
//
// This rule is about reads in mid-flight sets, which inject faults while requests are under way. Their requests
// overlap, so the set cannot be replayed in one order. The rule relies on the statements instead, which are the reports
// on the wrong items. A statement calls a read proven wrong if no outcomes of unanswered transfers explain it.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "midflight_read", rank: rankAnswers, find: findMidflightRead}) }

// findMidflightRead returns one explanation for the wrong reads of a set with faults during requests. It shows the
// clearest read that is proven wrong, and names it stale, dirty, answered by a deposed leader, or just wrong. It
// returns nil for other sets, without such a read, or if final balances are wrong too.
func findMidflightRead(e *evidence, _ *theory) []explanation {
	shown := e.statements.clearest(func(s *result.Statement) bool { return s.Read.Proven })
	// A wrong read of a wrong balance is no second mistake.
	balancesAreWrong := e.failedChecks(onnodes.KindCommittedBalance) != nil ||
		e.failedChecks(onnodes.KindAgreement) != nil
	if !e.midflight() || shown == nil || balancesAreWrong {
		return nil
	}

	read := wrongReadOf(e, shown)
	m := staleOrDirty(shown.Read.Stale, shown.Read.Dirty)
	if m == staleRead && e.index.IsolatedDuring(read.Node, read.Start, read.End) && e.hadLedBefore(read) {
		m = deposedRead
	}

	return []explanation{{
		mistake: m,
		checks:  slices.Concat(e.failedChecks(onnodes.KindSerialisable), e.failedChecks(onnodes.KindAuditRead)),
		line:    read.Command.Line,
		items:   []int64{shown.Item},
		text:    sentence.If(read.Command.Line == 0, "at the end, ") + shown.Title,
	}}
}

// wrongReadOf returns the call of the wrong read that a statement shows. For a read after the last command, which has
// no call, it makes one up with the node and the time.
func wrongReadOf(e *evidence, s *result.Statement) *record.Call {
	if len(s.Marks) > 0 && s.Marks[0].Effect == "wrong-read" {
		return e.index.CallOfCommand[s.Marks[0].Command]
	}
	return &record.Call{Reply: outcome.Reply{Node: cmp.Or(s.Nodes...)}, Start: e.set.Ended, End: e.set.Ended}
}
