package causes

import (
	"cmp"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found, and a model: a bank without replicas that replays the set with
// these mistakes.
//
// This rule is about balances that are wrong on a whole cluster. Say a committed transfer sends 3 from item 1 to item
// 2, and these end off by -3 and +3 (the discrepancy). The rule looks for fits: a pattern, which is a way to misapply a
// transfer, with some transfers whose errors add up to the discrepancy. Here "applied twice" fits. It replays the set
// with each fit, and keeps the ones that leave the least unexplained. If they name different mistakes, these are only
// suspects.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "wrong_transfer", rank: rankTransfers, find: findWrongTransfers}) }

// maxPatterns is how many patterns may explain the balances of one set together.
const maxPatterns = 4

// findWrongTransfers explains the wrong balances that the replicas of a cluster share, by transfers that were all
// misapplied in the same way, such as lost or applied twice. It takes the pattern that explains most, and repeats that
// for the rest, up to maxPatterns times. If the choice is doubtful, the explanation only says that balances are wrong.
func findWrongTransfers(e *evidence, known *theory) (found []explanation) {
	for round := range maxPatterns {
		d := clusterDiscrepancy(e, known)
		if unknownOutcomesMayExplain(e, known, d) {
			break
		}

		fits, reliable := findFits(e, known, d, clusterPatterns)
		if e.isHuge() && fits != nil {
			fits = []fit{widestFit(fits, d.off)}
		}
		best := bestFits(e, known, fits, len(d.off)+len(known.model.wrongAnswers))
		if best.fits == nil {
			break
		}

		x := best.fits[0].blaming(wrongBalance)
		if reliable && !isDoubtful(e, known, d, best, round > 0) {
			x = nameFits(e, known, d, best.fits)
		}
		if best.fits[0].pattern.mistake == executedAlthoughFailed {
			x.wrongAnswers = x.calls // also where another reason for the answer is possible
		}

		if e.isHuge() {
			return []explanation{withRemainingErrors(e, best.theory, x)}
		}
		found = append(found, x)
		known = known.with(x)
	}
	return found
}

// widestFit returns the fit that explains most items. If no money has appeared or vanished, it prefers a pattern that
// keeps the total.
func widestFit(fits []fit, off change) fit {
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

// bestFits returns the fits that leave the fewest balances and answers unexplained. It returns none unless they leave
// fewer than wrongNow.
func bestFits(e *evidence, known *theory, fits []fit, wrongNow int) equalFits {
	var best []equalFits
	fewest := wrongNow
	for _, f := range fits {
		after := known.with(f.blaming(f.pattern.mistake))
		// To be answered as committed without the money, and to change nothing, is one mistake.
		wrongAnswers := lists.Filtered(after.model.wrongAnswers, func(call int) bool {
			isLost := f.pattern.mistake == commitLost && after.errorsOfCall[call] != nil
			return !isLost || after.model.isFunded(call)
		})

		stillWrong := len(clusterDiscrepancy(e, after).off) + len(wrongAnswers)
		tried := equalFits{fits: []fit{f}, theory: after, wrongAnswers: wrongAnswers}
		if stillWrong < fewest {
			best = []equalFits{tried}
			fewest = stillWrong
		} else if stillWrong == fewest && best != nil && slices.Equal(f.items, best[0].fits[0].items) {
			best = append(best, tried)
		}
	}
	if best == nil {
		return equalFits{}
	}

	// Among equally good fits, prefer a pattern that has already explained other items.
	seenBefore := lists.Filtered(best, func(b equalFits) bool {
		return mistakeWithPattern(known, b.fits[0].pattern) != nil
	})
	if seenBefore != nil {
		best = seenBefore
	}
	for _, other := range best[1:] {
		best[0].fits = append(best[0].fits, other.fits...)
	}
	return best[0]
}

// mistakeWithPattern returns the mistake that a theory blames for transfers which follow a pattern, or nil.
func mistakeWithPattern(t *theory, p *pattern) *mistake {
	x := t.first(func(x *explanation) bool {
		hasPattern := slices.ContainsFunc(x.transferErrors, func(wrong transferError) bool {
			return wrong.pattern == p
		})
		return hasPattern && x.mistake != wrongBalance
	})
	if x == nil {
		return nil
	}
	return x.mistake
}

// isDoubtful reports whether the best fit is too doubtful to name a mistake. It is if it
// explains only a few of the wrong items of a small set. One that changes the total is also doubtful if it makes a
// right answer wrong, or if a concurrent transfer or an overdraft may be the reason. afterOtherPattern says whether
// some balances were explained in another way already.
func isDoubtful(e *evidence, known *theory, d discrepancy, best equalFits, afterOtherPattern bool) bool {
	f := best.fits[0]

	// Among wrong balances that it leaves unexplained, a pattern fits a few by chance.
	isPartial := afterOtherPattern || len(f.items) < len(d.off)
	explainsFew := len(f.items) <= itemsOfOneTransfer || len(f.items) < len(f.calls)
	if isPartial && explainsFew && e.isSmall() {
		return true
	}
	if f.pattern.keepsTotal() { // a whole transfer can be lost or repeated at any time, so no answer refutes it
		return false
	}

	// A right answer may show that the transfer had changed both sides rightly.
	if len(lists.Merged(best.wrongAnswers, known.model.wrongAnswers)) > len(known.model.wrongAnswers) {
		return true
	}
	if e.midflight() {
		// Both sides of a transfer within a cluster are one entry of the log. So if another transfer used its items
		// meanwhile, that one may be wrong.
		return slices.ContainsFunc(f.calls, func(call int) bool {
			return e.call(call).Kind == "intra" && e.wasContended(call)
		})
	}
	// A bank that pays without the money may debit only as much as there is.
	return f.pattern.mistake == notDebited && !known.model.isFunded(f.calls[0])
}

// nameFits turns some equally good fits into one explanation, with the errors of the first. If they agree on the
// mistake, it names that as precisely as it can. If they do not, or if a rollback or unapplied log entries give the
// same balances, it only says that balances are wrong, and lists the suspects.
func nameFits(e *evidence, known *theory, d discrepancy, fits []fit) explanation {
	first := fits[0]
	earlier := mistakeWithPattern(known, first.pattern)
	suspects, proven := commonGround(fits)

	// Some mistakes leave the same balances as a pattern, although no transfer went wrong.
	var rivals []*mistake
	if !first.pattern.repeats() && first.pattern.mistake != swapped && mayBeUnapplied(e, known, d.off) {
		rivals = []*mistake{notApplied}
	}
	var rollbacks []*mistake
	if e.isSmall() && earlier == nil && first.pattern.mistake != commitLost { // "lost" includes a rollback
		rollbacks = possibleRollbacks(e, known, d.off)
	}
	if len(rivals)+len(rollbacks) > 0 {
		suspects[0] = specialise(e, suspects[0], proven).mistake
		suspects = slices.Concat(suspects, rivals, rollbacks)
	}
	if rollbacks != nil {
		proven = nil
	}

	x := first.blaming(first.pattern.mistake)
	x.provenCalls = proven
	switch {
	case len(suspects) > 1:
		x.mistake = wrongBalance
		x.suspects = suspects
	case earlier != nil:
		x.mistake = earlier
	case first.pattern.mistake == executedAlthoughFailed && mayBeSecondAnswers(e, known.model, first.calls):
		x.mistake = known.firstFound(executedAlthoughFailed, twiceAfterRecovery, twiceAfterResend, appliedTwice)
		x.suspects = []*mistake{appliedTwice, executedAlthoughFailed}
	case slices.Equal(proven, sortedUnique(first.calls)):
		special := specialise(e, first.pattern.mistake, proven)
		x.mistake = special.mistake
		x.suspects = special.suspects
		x.claims = special.claims
	}
	return x
}

// mayBeUnapplied reports whether all nodes that show some wrong items also have entries that they have yet to apply.
func mayBeUnapplied(e *evidence, t *theory, off change) bool {
	hasPendingEntries := func(n *record.Node) bool {
		mayBeCommitted := !n.Ready && n.LastIndex > n.AppliedIndex // a ready leader knows which entries are committed
		pending := n.CommitIndex > n.AppliedIndex || mayBeCommitted
		return pending && e.isSmall() && e.nodes.HasPastState(n)
	}
	return lists.All(sortedItems(off), func(item int64) bool {
		cluster, _ := e.index.OwnerAtEnd(item)
		return lists.All(representatives(e, t, cluster), hasPendingEntries)
	})
}

// mayBeSecondAnswers reports whether some transfers were all refused for lack of money, although their senders could
// pay exactly once. The answers may then be from a second execution.
func mayBeSecondAnswers(e *evidence, m *model, calls []int) bool {
	return !e.midflight() && lists.All(calls, func(call int) bool {
		c := e.call(call)
		return c.Outcome == outcome.InsufficientFunds && m.isFunded(call) && m.senderBalance(call) < 2*c.Command.Amount
	})
}

// withRemainingErrors returns an explanation that also accounts for every balance that a theory leaves wrong. In a huge
// set the search cannot find a transfer for each of them.
func withRemainingErrors(e *evidence, t *theory, x explanation) explanation {
	x.nodeErrors = map[string]change{}
	for cluster := range e.index.NodesOfCluster {
		for _, n := range representatives(e, t, cluster) {
			if off := nodeDifferences(e, t.model, n); len(off) > 0 {
				x.nodeErrors[n.ID] = off
				x.explainedNodes = append(x.explainedNodes, n.ID)
			}
		}
	}
	return x
}
