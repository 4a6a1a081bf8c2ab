package diagnosis

import (
	"cmp"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains balances that are wrong on all replicas of a cluster. Say a committed transfer sends 3 from item 1
// to item 2, and these items end off by -3 and +3. Then "this transfer was applied twice" fits.
//
// Such a fit has a pattern, which is the way in which transfers were misapplied, and the transfers that it blames.
// Often several fits add up to the same balances. The set is replayed with each, and the fits that leave the least
// unexplained are kept. If they name different mistakes, the report lists these as suspects.

func init() { register(rule{name: "wrong_transfer", rank: rankTransfers, find: findWrongTransfers}) }

// maxPatterns is how many patterns may explain the balances of one set together.
const maxPatterns = 4

// findWrongTransfers returns explanations for the wrong balances that the replicas of a cluster share. known has the
// mistakes that earlier rules have found. Each round takes the pattern that explains most of what is still wrong.
func findWrongTransfers(e *evidence, known *theory) (found []explanation) {
	for round := range maxPatterns {
		diff := clusterDiscrepancy(e, known)
		if mayNeedNoMistake(e, known, diff) {
			break
		}

		fits, reliable := findFits(e, known, diff, clusterPatterns)
		if e.isHugeSet() && fits != nil { // a replay for each fit would take too long
			fits = []fit{widestFit(fits, diff.off)}
		}
		unexplainedNow := len(diff.off) + len(known.replay.wrongAnswers)
		best := bestFits(e, known, fits, unexplainedNow)
		if best.fits == nil {
			break
		}

		// A doubtful fit still accounts for the balances, but the report then only says that balances are wrong.
		expl := best.fits[0].blaming(wrongBalance)
		isLaterRound := round > 0
		isOneOfMany := !best.fits[0].allAreKnown && mayHaveRival(e, diff, best.fits[0])
		if reliable && !isOneOfMany && !isDoubtful(e, known, diff, best, isLaterRound) {
			expl = explanationOfFits(e, known, diff, best.fits)
		}
		expl.fits = best.fits
		if isOneOfMany { // statements mark the transfers of fits, and any others would do as well as these
			expl.fits = lists.Filtered(best.fits, func(f fit) bool { return standsOut(e, f) })
		}

		// A transfer that was executed should not have been answered as failed, even if a refusal was allowed.
		if best.fits[0].pattern.mistake == executedAlthoughFailed {
			expl.wrongAnswers = expl.calls
		}

		if e.isHugeSet() {
			return []explanation{withRemainingErrors(e, best.theory, expl)}
		}
		found = append(found, expl)
		known = known.with(expl)
	}
	return found
}

// widestFit returns the fit that explains most items. If no money has appeared or vanished, it prefers a pattern that
// keeps the total.
func widestFit(fits []fit, off amountByItem) fit {
	keepingTotal := lists.Filtered(fits, func(f fit) bool { return f.pattern.keepsTotal() })
	if totalOf(off) == 0 && keepingTotal != nil {
		fits = keepingTotal
	}
	return slices.MaxFunc(fits, func(a, b fit) int { return cmp.Compare(len(a.items), len(b.items)) })
}

// equalFits are fits that explain the same items equally well.
type equalFits struct {
	fits []fit
	// theory includes the first of the fits, and wrongAnswers are the calls whose answers it leaves unexplained.
	theory       *theory
	wrongAnswers []int
}

// bestFits replays the set with each fit, and returns the fits that leave the fewest balances and answers unexplained.
// It returns no fits unless they leave fewer than unexplainedNow.
func bestFits(e *evidence, known *theory, fits []fit, unexplainedNow int) equalFits {
	var best []equalFits // each has a single fit
	fewest := unexplainedNow
	for _, f := range fits {
		tried, unexplained := tryFit(e, known, f)
		tiesWithBest := unexplained == fewest && best != nil && slices.Equal(f.items, best[0].fits[0].items)
		switch {
		case unexplained < fewest:
			best = []equalFits{tried}
			fewest = unexplained
		case tiesWithBest:
			best = append(best, tried)
		}
	}
	if best == nil {
		return equalFits{}
	}

	// A bank is likelier to repeat one bug than to have two, so prefer a pattern that has explained other items.
	seenBefore := lists.Filtered(best, func(b equalFits) bool {
		return mistakeWithPattern(known, b.fits[0].pattern) != nil
	})
	if seenBefore != nil {
		best = seenBefore
	}

	merged := best[0]
	for _, other := range best[1:] {
		merged.fits = append(merged.fits, other.fits...)
	}
	return merged
}

// tryFit replays the set with the known mistakes and one fit. It returns the result, and how many balances and answers
// are still unexplained.
func tryFit(e *evidence, known *theory, f fit) (tried equalFits, unexplained int) {
	withFit := known.with(f.blaming(f.pattern.mistake))

	// A bank may answer "committed" to a transfer that lacks the money, and change nothing. The fit "the commit is
	// lost" then explains the answer as well.
	wrongAnswers := lists.Filtered(withFit.replay.wrongAnswers, func(call int) bool {
		isLost := f.pattern.mistake == commitLost && withFit.errorsOfCall[call] != nil
		explainedByFit := isLost && !withFit.replay.isFunded(call)
		return !explainedByFit
	})

	tried = equalFits{fits: []fit{f}, theory: withFit, wrongAnswers: wrongAnswers}
	return tried, len(clusterDiscrepancy(e, withFit).off) + len(wrongAnswers)
}

// mistakeWithPattern returns the mistake that a theory blames for transfers which follow a pattern, or nil.
func mistakeWithPattern(known *theory, p *pattern) *mistake {
	expl := known.first(func(expl *explanation) bool {
		hasPattern := slices.ContainsFunc(expl.transferErrors, func(wrong transferError) bool {
			return wrong.pattern == p
		})
		return hasPattern && expl.mistake != wrongBalance
	})
	if expl == nil {
		return nil
	}
	return expl.mistake
}

// isDoubtful reports whether the first of the best fits may match the balances by chance, so that its mistake should
// not be named. afterOtherPattern says whether another pattern has explained some balances already.
func isDoubtful(e *evidence, known *theory, diff discrepancy, best equalFits, afterOtherPattern bool) bool {
	f := best.fits[0]

	// Among wrong balances that it leaves unexplained, a pattern fits a few by chance.
	isPartial := afterOtherPattern || len(f.items) < len(diff.off)
	explainsFew := len(f.items) <= itemsOfOneTransfer || len(f.items) < len(f.calls)
	mayBeChance := e.isSmallSet() || e.hasMidflightFaults()
	if isPartial && explainsFew && mayBeChance {
		return true
	}
	if f.pattern.keepsTotal() { // a whole transfer can be lost or repeated at any time, so no answer refutes it
		return false
	}

	// The fit says that only one side of a transfer went wrong. An answer that was right so far may contradict that.
	wrongBeforeOrAfter := lists.Merged(best.wrongAnswers, known.replay.wrongAnswers)
	if spoilsRightAnswer := len(wrongBeforeOrAfter) > len(known.replay.wrongAnswers); spoilsRightAnswer {
		return true
	}
	if e.hasMidflightFaults() {
		// Both sides of a transfer within a cluster are one entry of the log. So if another transfer used its items
		// meanwhile, that one may be wrong.
		return slices.ContainsFunc(f.calls, func(call int) bool {
			return e.call(call).Kind == record.IntraCall && e.wasContended(call)
		})
	}
	// A bank that pays without the money may debit only as much as there is.
	return f.pattern.mistake == notDebited && !known.replay.isFunded(f.calls[0])
}

// explanationOfFits turns some equally good fits into one explanation, which accounts for the errors of the first fit.
// If only one mistake can have led to the balances, the explanation names it as precisely as the record allows.
// Otherwise it only says that balances are wrong, and lists the suspects.
func explanationOfFits(e *evidence, known *theory, diff discrepancy, fits []fit) explanation {
	first := fits[0]
	suspects, proven := suspectsAndSharedCalls(fits)
	namedEarlier := mistakeWithPattern(known, first.pattern)

	expl := first.blaming(first.pattern.mistake)
	expl.provenCalls = proven

	// "A commit is lost" says already that the transfer may have been undone later.
	mayNeedRival := e.isSmallSet() && namedEarlier == nil && first.pattern.mistake != commitLost
	switch {
	case mayNeedRival && mayBeRolledBack(e, diff.off): // the blamed transfers may have been right
		expl.mistake = wrongBalance
		suspects[0] = specialise(e, suspects[0], proven).mistake
		expl.suspects = append(suspects, undoesOthers)
		expl.provenCalls = nil

	case len(suspects) > 1:
		expl.mistake = wrongBalance
		expl.suspects = suspects

	case namedEarlier != nil:
		expl.mistake = namedEarlier

	case first.pattern.mistake == executedAlthoughFailed && mayBeSecondAnswers(e, known.replay, first.calls):
		repetition := known.firstFoundOf(twiceAfterRecovery, twiceAfterResend, appliedTwice)
		expl.mistake = cmp.Or(repetition, executedAlthoughFailed)
		expl.suspects = []*mistake{appliedTwice, executedAlthoughFailed}

	case slices.Equal(proven, sortedUnique(first.calls)): // the transfers are certain, so their circumstances count
		special := specialise(e, first.pattern.mistake, proven)
		expl.mistake = special.mistake
		expl.suspects = special.suspects
		expl.claims = special.claims
	}
	return expl
}

// mayBeSecondAnswers reports whether some transfers were all refused for lack of money, although their senders could
// pay exactly once. The bank may then have executed each transfer twice, and have answered for the second execution.
func mayBeSecondAnswers(e *evidence, m *model, calls []int) bool {
	return !e.hasMidflightFaults() && lists.All(calls, func(call int) bool {
		c := e.call(call)
		return c.Outcome == outcome.InsufficientFunds && m.isFunded(call) && m.senderBalance(call) < 2*c.Command.Amount
	})
}

// withRemainingErrors returns an explanation that also accounts for every balance that a theory leaves wrong. In a huge
// set the search cannot find a transfer for each of them.
func withRemainingErrors(e *evidence, known *theory, expl explanation) explanation {
	expl.nodeErrors = map[string]amountByItem{}
	for cluster := range e.index.NodesOfCluster {
		for _, n := range representatives(e, known, cluster) {
			if off := nodeDifferences(e, known.replay, n); len(off) > 0 {
				expl.nodeErrors[n.ID] = off
				expl.explainedNodes = append(expl.explainedNodes, n.ID)
			}
		}
	}
	return expl
}
