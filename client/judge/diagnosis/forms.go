package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/support/lists"
)

// This file chooses how precisely a mistake with transfers is named. "A transfer that was sent again is applied twice"
// is a special form of "a transfer is applied twice": it also says how the mistake came about.
//
// A form is named only if the record shows its circumstance, here that the transfer was sent again. Mostly it also
// needs a control, as an experiment does: a transfer that went right without the circumstance. Without a control, the
// bank may apply every transfer twice, so both mistakes are listed as suspects.

// specialForm is a form of a general mistake.
type specialForm struct {
	general, form *mistake
	claim         claim // tests whether a transfer was in the form's circumstance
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
	{appliedTwice, twiceAfterRecovery, claimNodeFailedLater, circumstantial},
	{commitLost, earlyAnswer, claimAnsweredWhileCutOff, suggestive},
	{commitLost, earlyAnswer, ifOneRoundOfFaults(claimAnsweredEarly), conclusive},
	{commitLost, stateLost, ifOneRoundOfFaults(claimOnlyOnDisks), circumstantial},
	{commitLost, lostByLeader, ifOneRoundOfFaults(claimMissedByNextLeader), circumstantial},
	{notCredited, decisionsDiffer, ifOneRoundOfFaults(claimOnlyCoordinatorCommitted), circumstantial},
	// No vote is in the record, so these two cannot be told apart.
	{decisionsDiffer, earlyVote, ifOneRoundOfFaults(claimPrepareWithoutMajority), suggestive},
	{decisionsDiffer, missingVote, ifOneRoundOfFaults(claimPrepareWithoutMajority), suggestive},
	{creditedAlthoughFailed, earlyCommit, ifOneRoundOfFaults(claimCoordinatorAborted), conclusive},
	{creditedAlthoughFailed, notUndone, ifOneRoundOfFaults(claimParticipantLoggedNoCommit), suggestive},
	{debitedTwice, notPaidBack, claimMayHaveAbortedFirst, suggestive},
	{creditedTwice, notUndone, claimMayHaveAbortedFirst, suggestive},
	{notDebited, undoneTwice, claimMayHaveAbortedFirst, suggestive},
}

// naming is the name that the record allows for a mistake.
type naming struct {
	mistake *mistake
	// suspects are the forms between which the record does not decide, or nil.
	suspects []*mistake
	// claims are the circumstances that speak for the mistake or its suspects.
	claims []claim
}

// specialise returns the most precise name for a mistake that was made with some transfers. If the record decides on
// one special form, that is the name. If several forms fit, or a circumstance may be chance, the name stays the general
// mistake, and the candidates are suspects.
func specialise(e *evidence, general *mistake, calls []int) naming {
	var candidates []*mistake
	var claims []claim
	generalIsRuledOut := false
	for _, special := range specialForms {
		if special.general != general || !special.fitsAll(e, calls) {
			continue
		}
		candidates = append(candidates, special.form)
		claims = append(claims, special.claim)
		generalIsRuledOut = generalIsRuledOut || special.rulesOutGeneral(e, calls)
	}

	if candidates != nil && !generalIsRuledOut {
		candidates = append(candidates, general)
	}
	if len(candidates) != 1 {
		return naming{mistake: general, suspects: candidates, claims: claims}
	}

	// The one form that is left may have special forms of its own.
	named := specialise(e, candidates[0], calls)
	named.claims = slices.Concat(claims, named.claims)
	return named
}

// appliesTo reports whether the transfer at a position was in the form's circumstance.
func (s specialForm) appliesTo(e *evidence, call int) bool { return s.claim(e, call) != "" }

// fitsAll reports whether the form can explain some wrong transfers: there is at least one, all were in the form's
// circumstance, and no other set has refuted the form.
func (s specialForm) fitsAll(e *evidence, calls []int) bool {
	return len(calls) > 0 && !e.refutedByOtherSets[s.form] &&
		lists.All(calls, func(call int) bool { return s.appliesTo(e, call) })
}

// rulesOutGeneral reports whether the record shows that the form's circumstance is the reason why some transfers went
// wrong, so that the bank does not simply always make the general mistake.
func (s specialForm) rulesOutGeneral(e *evidence, calls []int) bool {
	// Failures follow most transfers, so with only one such transfer that may be a coincidence.
	mayBeCoincidence := s.form == twiceAfterRecovery && len(calls) == 1
	if s.strength == circumstantial && !mayBeCoincidence {
		inCircumstance := func(call int) bool { return s.appliesTo(e, call) }
		return e.refutedByOtherSets[s.general] || hasControl(e, calls[0], inCircumstance)
	}
	return s.strength == conclusive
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
