package causes

import (
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file chooses how precisely a mistake is named. A special form of a general mistake says how it came about: "a
// transfer that was sent again is applied twice" is a form of "a transfer is applied twice".
//
// A form is named only if its claim holds, that is, if the record shows its circumstance: here, that the transfer was
// sent again. Mostly it also needs a control: a transfer that went right without the circumstance. Without one, the
// bank may apply every transfer twice, so both mistakes are listed as suspects. A mistake is refuted if other sets of
// the run have ruled it out.

// specialForm is a form of a general mistake, with the claim that it rests on.
type specialForm struct {
	general, form *mistake
	claim         claim
	strength      strength
}

// strength says how much a claim shows, if no other form fits.
type strength int

const (
	// A conclusive claim shows its form.
	conclusive strength = iota
	// A circumstantial claim shows its form only beside a control, since the bank may make the mistake in any case.
	circumstantial
	// A suggestive claim makes its form a suspect, and never more.
	suggestive
)

// specialForms are all known forms of mistakes with transfers.
var specialForms = []specialForm{
	{notCredited, foreignItem, claimSenderHasReceiver, conclusive},
	{executedAlthoughFailed, commitWithoutMajority, claimNeverHadMajority, conclusive},
	{appliedTwice, twiceAfterResend, claimSentAgain, circumstantial},
	{appliedTwice, twiceAfterRecovery, claimFailureFollowed, circumstantial},
	{commitLost, earlyAnswer, claimAnsweredWhileCutOff, suggestive},
	{commitLost, earlyAnswer, inOneSituation(claimAnsweredEarly), conclusive},
	{commitLost, stateLost, inOneSituation(claimOnlyOnDisks), circumstantial},
	{commitLost, lostByLeader, inOneSituation(claimMissedByNextLeader), circumstantial},
	{notCredited, decisionsDiffer, inOneSituation(claimOnlyCoordinatorCommitted), circumstantial},
	// No vote is in the record, so these two cannot be told apart.
	{decisionsDiffer, earlyVote, inOneSituation(claimPrepareWithoutMajority), suggestive},
	{decisionsDiffer, missingVote, inOneSituation(claimPrepareWithoutMajority), suggestive},
	{creditedAlthoughFailed, earlyCommit, inOneSituation(claimCoordinatorAborted), conclusive},
	{creditedAlthoughFailed, notUndone, inOneSituation(claimParticipantLoggedNoCommit), suggestive},
	{debitedTwice, notPaidBack, claimMayHaveAbortedFirst, suggestive},
	{creditedTwice, notUndone, claimMayHaveAbortedFirst, suggestive},
	{notDebited, undoneTwice, claimMayHaveAbortedFirst, suggestive},
}

// naming is the name that the record allows for a mistake.
type naming struct {
	mistake *mistake
	// suspects are the forms between which the record does not decide, or nil.
	suspects []*mistake
	claims   []claim
}

// specialise narrows a mistake down to a form whose circumstance holds for all of some wrong transfers, such as
// "applied twice after being sent again", and then narrows that down in turn. If several forms fit, or the
// circumstance may be chance, it returns the mistake itself with the candidates as suspects.
func specialise(e *evidence, m *mistake, calls []int) naming {
	named := naming{mistake: m}
	mayBeGeneral := true
	for _, special := range specialForms {
		holds := func(call int) bool { return special.claim(e, call) != "" }
		if special.general != m || len(calls) == 0 || e.refuted[special.form] || !lists.All(calls, holds) {
			continue
		}
		named.suspects = append(named.suspects, special.form)
		named.claims = append(named.claims, special.claim)

		// Failures follow most transfers, so with only one such transfer that may be a coincidence.
		mayBeCoincidence := special.form == twiceAfterRecovery && len(calls) == 1
		controlCounts := special.strength == circumstantial && !mayBeCoincidence
		isControlled := controlCounts && (e.refuted[m] || hasControl(e, calls[0], holds))
		if special.strength == conclusive || isControlled {
			mayBeGeneral = false
		}
	}

	if named.suspects != nil && mayBeGeneral {
		named.suspects = append(named.suspects, m)
	}
	if len(named.suspects) != 1 {
		return named
	}

	moreSpecial := specialise(e, named.suspects[0], calls)
	moreSpecial.claims = slices.Concat(named.claims, moreSpecial.claims)
	return moreSpecial
}

// hasControl reports whether a transfer has committed that is of the same kind as a wrong one (within a cluster, or
// between clusters), but was not in the circumstance that is blamed.
func hasControl(e *evidence, wrong int, inCircumstance func(call int) bool) bool {
	for call := range e.set.Calls {
		c := e.call(call)
		if c.Outcome == outcome.Committed && c.Kind == e.call(wrong).Kind && !inCircumstance(call) {
			return true
		}
	}
	return false
}

// generalForm is a mistake in answers that includes a more special one.
type generalForm struct {
	general, special *mistake
	// hasControl reports whether the set shows that the bank does not make the general mistake. It is nil if the
	// special mistake needs no control.
	hasControl func(e *evidence, m *model, wrongCalls []int) bool
}

// generalForms are the pairs of mistakes in answers of which a set should name only one.
var generalForms = []generalForm{
	{general: commitWithoutMajority, special: readWithoutMajority}, // what commits without a majority answers reads too
	{general: noLeader, special: noNewLeader},
	{general: staleRead, special: staleLeader, hasControl: someReadIsFresh},
	{general: refusesFunded, special: refusesWholeBalance, hasControl: somePartialPaymentCommits},
	{general: missesOwnTransfer, special: wentBackwards},
}

// generalise returns a copy of a theory (the mistakes that were found) in which each special mistake, such as refusing
// to spend a whole balance, is replaced by its general form if that was found too or the special one is refuted. If no
// right answer in the set speaks against the general form, it is replaced as well, and both are listed as suspects.
func generalise(e *evidence, t *theory) *theory {
	var kept, renamed []*explanation
	for _, x := range t.explanations {
		at := slices.IndexFunc(generalForms, func(g generalForm) bool { return g.special == x.mistake })
		if at < 0 {
			kept = append(kept, x)
			continue
		}

		pair := generalForms[at]
		general := *x
		general.mistake = pair.general
		switch {
		case t.has(pair.general) || e.refuted[pair.special]:
			renamed = append(renamed, &general)
		case pair.hasControl != nil && !pair.hasControl(e, t.model, x.calls):
			general.suspects = []*mistake{pair.special, pair.general}
			renamed = append(renamed, &general)
		default:
			kept = append(kept, x)
		}
	}

	next := &theory{evidence: e, tookEffect: t.tookEffect, model: t.model}
	next.setExplanations(slices.Concat(kept, renamed))
	return next
}

// somePartialPaymentCommits reports whether a transfer of less than a whole balance has committed that is of the same
// kind as the first of some refused transfers.
func somePartialPaymentCommits(e *evidence, m *model, refused []int) bool {
	return hasControl(e, refused[0], m.spendsWholeBalance)
}

// someReadIsFresh reports whether a read of the same level as some stale reads has rightly returned a changed balance.
func someReadIsFresh(e *evidence, m *model, stale []int) bool {
	level := testset.Linearizable // the level of the audit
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
