package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// The rules name the mistake behind each wrong answer by itself, so one bug can get two names. Say one transfer of a
// whole balance and one smaller transfer are both refused for lack of money. The first gives "a sender cannot spend its
// whole balance", and the second "transfers are refused although the sender has enough". This file keeps only the
// general mistake, which covers both.

// generalForm is a pair of mistakes in answers, of which the general one includes the special one.
type generalForm struct {
	general, special *mistake
	// hasCounterexample reports whether a right answer in the set shows that the bank does not always make the general
	// mistake. It is nil if the special mistake can be named without such an answer.
	hasCounterexample func(e *evidence, m *model, wrongCalls []int) bool
}

// generalForms are the pairs of mistakes in answers of which a set should name only one.
var generalForms = []generalForm{
	{general: commitWithoutMajority, special: readWithoutMajority}, // what commits without a majority answers reads too
	{general: noLeader, special: noNewLeader},
	{general: staleRead, special: staleLeader, hasCounterexample: someReadIsFresh},
	{general: refusesFunded, special: refusesWholeBalance, hasCounterexample: somePartialPaymentCommits},
	{general: missesOwnTransfer, special: wentBackwards},
}

// generalise returns a copy of the known mistakes in which each special mistake is replaced by its general form, unless
// the record bears out the special one.
func generalise(e *evidence, known *theory) *theory {
	var kept, replaced []*explanation
	for _, expl := range known.explanations {
		at := slices.IndexFunc(generalForms, func(g generalForm) bool { return g.special == expl.mistake })
		if at < 0 {
			kept = append(kept, expl)
			continue
		}

		pair := generalForms[at]
		asGeneral := *expl
		asGeneral.mistake = pair.general
		switch {
		case known.has(pair.general) || e.refutedByOtherSets[pair.special]:
			replaced = append(replaced, &asGeneral)
		case pair.hasCounterexample != nil && !pair.hasCounterexample(e, known.replay, expl.calls):
			// Nothing in the set tells the two mistakes apart.
			asGeneral.suspects = []*mistake{pair.special, pair.general}
			replaced = append(replaced, &asGeneral)
		default:
			kept = append(kept, expl)
		}
	}

	// Only names have changed, so the replay of the set stays the same.
	next := &theory{evidence: e, assumedCommitted: known.assumedCommitted, replay: known.replay}
	next.setExplanations(slices.Concat(kept, replaced))
	return next
}

// somePartialPaymentCommits reports whether a transfer of less than a whole balance has committed that is of the same
// kind as the first of some refused transfers.
func somePartialPaymentCommits(e *evidence, m *model, refused []int) bool {
	return hasControl(e, refused[0], m.spendsWholeBalance)
}

// someReadIsFresh reports whether a read of the same level as some stale reads has rightly returned a changed balance.
func someReadIsFresh(e *evidence, m *model, stale []int) bool {
	// If no call is stale, the stale reads are among those with which the runner ends the set. These are linearizable.
	level := testset.Linearizable
	if len(stale) > 0 {
		level = e.call(stale[0]).Command.Level
	}
	isFresh := func(reply outcome.Reply, item int64, after int) bool {
		isRight := reply.Outcome == outcome.Value && reply.Value == m.balanceAfter(item, after)
		return isRight && reply.Value != e.set.StartBalance(item)
	}

	for call := range e.set.Calls {
		if c := e.call(call); c.Command.Level == level && isFresh(c.Reply, c.Command.Item, call) {
			return true
		}
	}
	return level == testset.Linearizable && slices.ContainsFunc(e.set.Audit, func(audit record.AuditRead) bool {
		return isFresh(audit.Reply, audit.Item, len(e.set.Calls))
	})
}
