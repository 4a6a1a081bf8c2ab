package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file finds the transfers that can explain some wrong balances. Say item 1 is off by -3, and has sent a committed
// transfer of 3 and an aborted transfer of 3. Then "the first was debited twice" and "the second was not paid back"
// both fit. So all fits are collected, and the caller names only what they agree on.
//
// A transfer without an answer counts as failed, unless an earlier rule has assumed that it committed. A fit may flip
// that assumption, which is no mistake of the bank.

// fit is one way to explain wrong balances: some transfers were all misapplied in the same way.
type fit struct {
	pattern *pattern // the way in which they were misapplied, such as "debited twice"
	calls   []int    // the transfers, ascending; one that went wrong twice is there twice
	flipped []int    // the unanswered transfers that must have had the other outcome than was assumed
	items   []int64  // the wrong items that the fit explains, ascending
	// allAreKnown means that the search has found every fit that explains the same items.
	allAreKnown bool
}

// fromFirstCall lets a search use the transfers of the whole set.
const fromFirstCall = 0

// blaming returns the explanation that blames a mistake for the misapplied transfers of a fit.
func (f fit) blaming(m *mistake) explanation {
	expl := explanation{mistake: m, calls: f.calls, flipped: f.flipped, fits: []fit{f}}
	for _, call := range f.calls {
		expl.transferErrors = append(expl.transferErrors, transferError{call, f.pattern})
	}
	return expl
}

// suspectsAndSharedCalls returns the mistakes that any of some fits names, each once, and the calls that all fits
// blame.
func suspectsAndSharedCalls(fits []fit) (mistakes []*mistake, calls []int) {
	for k, f := range fits {
		mistakes = lists.Including(mistakes, f.pattern.mistake)
		if k == 0 {
			calls = sortedUnique(f.calls)
		}
		calls = lists.Intersection(calls, f.calls)
	}
	return mistakes, calls
}

// findFits returns the fits of some patterns for the wrong balances in diff. It prefers fits that explain all wrong
// items, but may return fits that explain only some. reliable is false if the search may have missed a better fit.
func findFits(e *evidence, known *theory, diff discrepancy, patterns []pattern) (fits []fit, reliable bool) {
	// How often one transfer may go wrong in a fit.
	const once, twice = 1, 2

	// The search for all whole fits takes exponential time, so only small sets get it.
	complete := true
	if e.isSmallSet() {
		fits, complete = findWholeFits(e, known, diff, patterns, once)
	}
	// A transfer goes wrong more than once if it is sent again and again, or if several leaders replay it.
	mayTryRepeats := e.isSmallSet() || e.hasMidflightFaults()
	if fits == nil && complete && mayTryRepeats {
		fits, complete = findWholeFits(e, known, diff, patterns, twice)
	}
	if complete && fits != nil {
		for i := range fits {
			fits[i].allAreKnown = true
		}
		return fits, true
	}

	for k := range patterns {
		if partial := findPartialFit(e, diff, &patterns[k], fromFirstCall); partial.items != nil {
			fits = append(fits, partial)
		}
	}
	// A fit of more items than one transfer has is hardly a coincidence, even if the search was not complete.
	return fits, complete || len(diff.off) > itemsOfOneTransfer
}

// findWholeFits returns the fits of some patterns that explain all wrong items of diff exactly. A fit may blame one
// transfer up to maxRepeats times. complete is false if the search has stopped at a limit.
func findWholeFits(
	e *evidence, known *theory, diff discrepancy, patterns []pattern, maxRepeats int,
) (fits []fit, complete bool) {
	flips := flipTerms(e, known, diff)
	complete = true
	for k := range patterns {
		p := &patterns[k]
		if maxRepeats > 1 && !p.repeats() { // a transfer can be applied three times, but not be lost twice
			continue
		}

		// Each term is a change of balances that a fit may include: a flip, or the error of one transfer.
		terms := slices.Clone(flips)
		for i := range diff.callCount {
			if mayFollowPattern(e, p, e.call(i)) {
				wrong := newTerm(transferAt(e, i), p.senderFactor, p.receiverFactor, diff.isKnown)
				terms = append(terms, slices.Repeat([]term{wrong}, maxRepeats)...)
			}
		}

		subsets, foundAll := subsetsAddingUpTo(terms, diff.off)
		complete = complete && foundAll
		for _, s := range subsets {
			if hasOutcomesOfPattern(e, known, s, p) {
				fits = append(fits, fit{pattern: p, calls: s.wrong, flipped: s.flipped, items: sortedItems(diff.off)})
			}
		}
	}
	return fits, complete
}

// findPartialFit returns a fit of a pattern that explains as many wrong items of diff as it can, which may be none. It
// blames only answered transfers, and none before the position from.
func findPartialFit(e *evidence, diff discrepancy, p *pattern, from int) fit {
	calls, items := explainPartly(errorTerms(p, transfersMatching(e, diff, p, from), diff.isKnown), diff.off)
	return fit{pattern: p, calls: calls, items: items}
}

// transfersMatching returns the transfers from a position on whose answers allow a pattern.
func transfersMatching(e *evidence, diff discrepancy, p *pattern, from int) (transfers []witness.Transfer) {
	for i := from; i < diff.callCount; i++ {
		if p.matchesAnswer(e.call(i)) {
			transfers = append(transfers, transferAt(e, i))
		}
	}
	return transfers
}

// someMistakeExplains reports whether one of some mistakes explains all wrong items of diff, without blaming a transfer
// before the position from.
func someMistakeExplains(e *evidence, diff discrepancy, from int, mistakes ...*mistake) bool {
	return slices.ContainsFunc(clusterPatterns, func(p pattern) bool {
		return slices.Contains(mistakes, p.mistake) && len(findPartialFit(e, diff, &p, from).items) == len(diff.off)
	})
}

// oneTransferExplains reports whether a replica's mistake in a single transfer explains a whole discrepancy.
func oneTransferExplains(e *evidence, known *theory, diff discrepancy) bool {
	fits, _ := findFits(e, known, diff, replicaPatterns)
	return slices.ContainsFunc(fits, func(f fit) bool { return len(f.items) == len(diff.off) && len(f.calls) == 1 })
}

// transferAt returns the items and the amount of the call at a position.
func transferAt(e *evidence, call int) witness.Transfer {
	c := &e.call(call).Command
	return witness.Transfer{ID: call, From: c.From, To: c.To, Amount: c.Amount}
}

// flipTerms returns, for each unanswered transfer, how the balances would change if it had the other outcome than is
// assumed so far. It leaves out the transfers that are blamed already, and the ones that came too late to affect diff.
func flipTerms(e *evidence, known *theory, diff discrepancy) (terms []term) {
	for i := range diff.callCount {
		if c := e.call(i); c.Kind == record.ReadCall || c.Outcome.Definite() || known.errorsOfCall[i] != nil {
			continue
		}

		senderFactor, receiverFactor := int64(-1), int64(+1) // the transfer is applied after all
		if known.assumedCommitted[i] {
			senderFactor, receiverFactor = +1, -1 // the transfer is taken back
		}
		flip := newTerm(transferAt(e, i), senderFactor, receiverFactor, diff.isKnown)
		flip.isFlip = true
		terms = append(terms, flip)
	}
	return terms
}

// mayNeedNoMistake reports whether a right bank may have the balances of diff. That is so if no item is off, if other
// outcomes of unanswered transfers explain the differences, or if there are too many such transfers to tell.
func mayNeedNoMistake(e *evidence, known *theory, diff discrepancy) bool {
	if len(diff.off) == 0 {
		return true
	}
	_, found, gaveUp := anySubset(changesOf(flipTerms(e, known, diff)), maps.Clone(diff.off), maxSearchSteps)
	return found || gaveUp
}

// mayFollowPattern reports whether a call can have gone wrong by a pattern. Each pattern is either about committed
// transfers or about failed ones, so this depends on how the call can have ended.
func mayFollowPattern(e *evidence, p *pattern, c *record.Call) bool {
	if c.Kind == record.ReadCall || c.Outcome.Definite() {
		return p.matchesAnswer(c)
	}
	if p.isOppositeOutcome() { // without an answer, either outcome is right
		return false
	}

	// The logs may show the outcome. The sender's cluster decides, so a commit in its log settles it.
	if e.logShowsCommit(c, c.Command.From) {
		return p.ofCommitted
	}
	// A commit in the receiver's log alone means that the transfer has failed, and the receiver has kept the credit.
	if e.logShowsCommit(c, c.Command.To) {
		return !p.ofCommitted
	}
	return true
}

// hasOutcomesOfPattern reports whether a subset blames at least one transfer, and each blamed transfer has the outcome
// that a pattern is about: committed or failed. An unanswered transfer has the outcome that is assumed for it, or the
// other outcome if the subset flips it.
func hasOutcomesOfPattern(e *evidence, known *theory, s subset, p *pattern) bool {
	return len(s.wrong) > 0 && lists.All(s.wrong, func(call int) bool {
		assumedCommitted := known.assumedCommitted[call] != slices.Contains(s.flipped, call)
		committed := e.call(call).Outcome == outcome.Committed || assumedCommitted
		return committed == p.ofCommitted
	})
}
