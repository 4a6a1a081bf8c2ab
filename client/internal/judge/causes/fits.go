package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file finds the transfers that can explain a discrepancy, which says by how much each wrong item is off. A
// pattern is a way to misapply a transfer, such as "applied twice". A fit is a pattern with some transfers whose errors
// add up to the discrepancy.
//
// Say item 1 is off by -3, and has sent a committed transfer of 3 and an aborted one of 3. Then "the first was debited
// twice" and "the second was not paid back" both fit. So all fits are collected, and the caller names only what they
// agree on.
//
// A transfer without an answer has the outcome that the theory, which is all that was found so far, assumes for it. A
// fit may flip that outcome, which is no mistake. A term is one error or one flip, as a change of balances.

// fit is one way to explain wrong balances: some transfers follow a pattern, and some without an answer have the other
// outcome than was assumed.
type fit struct {
	pattern *pattern
	calls   []int // ascending; a call that went wrong twice is there twice
	flipped []int
	items   []int64 // the items that it explains, ascending
}

// blaming turns a fit into an explanation that names a mistake. A fit is some transfers that were all misapplied in one
// way, such as "credited twice", and so add up to the wrong balances. The explanation keeps the outcomes that the fit
// assumes for unanswered transfers.
func (f fit) blaming(m *mistake) explanation {
	x := explanation{mistake: m, calls: f.calls, flipped: f.flipped}
	for _, call := range f.calls {
		x.transferErrors = append(x.transferErrors, transferError{call, f.pattern})
	}
	return x
}

// commonGround returns all mistakes that any of some fits names, each once, and the calls
// that every one of them blames.
func commonGround(fits []fit) (mistakes []*mistake, calls []int) {
	for k, f := range fits {
		mistakes = lists.Including(mistakes, f.pattern.mistake)
		if k == 0 {
			calls = sortedUnique(f.calls)
		}
		calls = lists.Intersection(calls, f.calls)
	}
	return mistakes, calls
}

// findFits returns the choices of transfers whose errors, all by one pattern, add up to
// the balance differences d. If it finds none or the set is large, it returns for each pattern a choice that explains
// some items, except in a set with faults during requests. reliable is false if the search has given up and may have
// missed a rival.
func findFits(e *evidence, t *theory, d discrepancy, patterns []pattern) (fits []fit, reliable bool) {
	complete := true
	if e.isSmall() {
		fits, complete = findWholeFits(e, t, d, patterns, 1)
	}
	if e.midflight() {
		if fits == nil && complete { // what is sent again and again can go wrong more than once
			return findWholeFits(e, t, d, patterns, 2)
		}
		return fits, complete
	}
	if complete && fits != nil {
		return fits, true
	}

	for k := range patterns {
		if partial := findPartialFit(e, d, &patterns[k], 0); partial.items != nil {
			fits = append(fits, partial)
		}
	}
	// A fit of more items than one transfer has is hardly a coincidence, even if the search was not complete.
	return fits, complete || len(d.off) > itemsOfOneTransfer
}

// findWholeFits returns the choices of transfers whose errors, all by one pattern, add
// up to exactly the balance differences d. Unanswered transfers may have either outcome. A transfer may go wrong up to
// the given number of times; above 1, only patterns that repeat it count. complete says whether these are all choices.
func findWholeFits(e *evidence, t *theory, d discrepancy, patterns []pattern, times int) (fits []fit, complete bool) {
	flips := flipTerms(e, t, d)
	complete = true
	for k := range patterns {
		p := &patterns[k]
		if times > 1 && !p.repeats() {
			continue
		}

		terms := slices.Clone(flips)
		for i := range d.before {
			if mayFollowPattern(e, p, e.call(i)) {
				wrong := newTerm(transferAt(e, i), p.senderError, p.receiverError, d.isKnown)
				terms = append(terms, slices.Repeat([]term{wrong}, times)...)
			}
		}

		subsets, foundAll := subsetsAddingUpTo(terms, d.off)
		complete = complete && foundAll
		for _, s := range subsets {
			if hasOutcomesOfPattern(e, t, s, p) {
				fits = append(fits, fit{pattern: p, calls: s.wrong, flipped: s.flipped, items: sortedItems(d.off)})
			}
		}
	}
	return fits, complete
}

// findPartialFit returns one choice among the answered transfers from a position on whose errors by a pattern
// explain as many wrong items of d as they can, and these items.
func findPartialFit(e *evidence, d discrepancy, p *pattern, from int) fit {
	var transfers []witness.Transfer
	for i := from; i < d.before; i++ {
		if p.matchesAnswer(e.call(i)) {
			transfers = append(transfers, transferAt(e, i))
		}
	}
	calls, items := explainPartly(errorTerms(p, transfers, d.isKnown), d.off)
	return fit{pattern: p, calls: calls, items: items}
}

// someMistakeExplains reports whether one of some mistakes explains a whole discrepancy, by the transfers from a
// position on.
func someMistakeExplains(e *evidence, d discrepancy, from int, mistakes ...*mistake) bool {
	return slices.ContainsFunc(clusterPatterns, func(p pattern) bool {
		return slices.Contains(mistakes, p.mistake) && len(findPartialFit(e, d, &p, from).items) == len(d.off)
	})
}

// oneTransferExplains reports whether a replica's mistake in a single transfer explains a whole discrepancy.
func oneTransferExplains(e *evidence, t *theory, d discrepancy) bool {
	fits, _ := findFits(e, t, d, replicaPatterns)
	return slices.ContainsFunc(fits, func(f fit) bool { return len(f.items) == len(d.off) && len(f.calls) == 1 })
}

// transferAt returns the items and the amount of the call at a position.
func transferAt(e *evidence, call int) witness.Transfer {
	c := &e.call(call).Command
	return witness.Transfer{ID: call, From: c.From, To: c.To, Amount: c.Amount}
}

// flipTerms returns, for each transfer without a known outcome, how the balances would change if it had the opposite of
// the outcome that a theory assumes. It leaves out the transfers that are blamed already, and the ones that came too
// late for the balances of d.
func flipTerms(e *evidence, t *theory, d discrepancy) (terms []term) {
	for i := range d.before {
		if c := e.call(i); c.Kind == "read" || c.Outcome.Definite() || t.errorsOfCall[i] != nil {
			continue
		}

		flip := newTerm(transferAt(e, i), -1, 1, d.isKnown) // apply it after all
		if t.tookEffect[i] {                                // take it back
			flip = newTerm(transferAt(e, i), 1, -1, d.isKnown)
		}
		flip.isFlip = true
		terms = append(terms, flip)
	}
	return terms
}

// unknownOutcomesMayExplain reports whether a discrepancy needs no mistake: it is empty, other outcomes of unanswered
// transfers explain it, or there are too many of these to tell.
func unknownOutcomesMayExplain(e *evidence, t *theory, d discrepancy) bool {
	if len(d.off) == 0 {
		return true
	}
	_, found, gaveUp := lists.ChooseAny(changesOf(flipTerms(e, t, d)), maps.Clone(d.off), maxSteps)
	return found || gaveUp
}

// mayFollowPattern reports whether a call can have the outcome, committed or failed, that a pattern of wrong balances
// is about. A definite answer decides that. Without one, a commit in the logs of the nodes does, and a pattern that
// only contradicts the answer never fits.
func mayFollowPattern(e *evidence, p *pattern, c *record.Call) bool {
	if c.Kind == "read" || c.Outcome.Definite() {
		return p.matchesAnswer(c)
	}
	if p.contradictsAnswerOnly() {
		return false
	}

	if e.logShowsCommit(c, c.Command.From) {
		return p.ofCommitted
	}
	return !p.ofCommitted || !e.logShowsCommit(c, c.Command.To)
}

// hasOutcomesOfPattern reports whether a subset blames at least one transfer, and all that it blames have committed if
// the pattern is about commits, or else have all failed. An unanswered transfer has the outcome that the theory
// assumes, or the opposite if the subset flips it.
func hasOutcomesOfPattern(e *evidence, t *theory, s subset, p *pattern) bool {
	return len(s.wrong) > 0 && lists.All(s.wrong, func(call int) bool {
		assumedCommitted := t.tookEffect[call] != slices.Contains(s.flipped, call)
		committed := e.call(call).Outcome == outcome.Committed || assumedCommitted
		return committed == p.ofCommitted
	})
}
