package witness

import (
	"math"
	"slices"
)

// This file searches for a witness by tabu search. It switches single transfers between committed and left out until
// the balances fit, and then looks for an order.
//
// For example, an item goes from 10 to 7, and its transfers would change it by -3, -5 and +2. Its equation demands that
// the committed ones add up to -3. All three add up to -6, so 3 is missing: that is the equation's residual. Leaving
// out the first transfer makes the residual 0, and the equation holds.

// searchChoicesByTabu chooses transfers that add up to the observed balances, and searches for an order of them with at
// most orderSteps. It repeats both until it returns Found or OutOfSteps. required has the choices that hold in every
// witness.
func searchChoicesByTabu(s *search, required []Choice, orderSteps int) Verdict {
	for !s.isOutOfSteps() {
		choices := newTabuSearch(s, required).run()
		if choices != nil && findOrder(s, choices, orderSteps) == Found {
			return Found
		}
	}
	return OutOfSteps
}

// tabuSearch starts with all undecided transfers committed, and keeps flipping the best transfer of a violated
// equation. An equation that stays violated gains weight, which leads out of local minima.
type tabuSearch struct {
	search    *search
	required  []Choice // by transfer: only the Undecided ones may be flipped
	choices   []Choice
	tabuUntil []int   // by transfer: the round before which it may not be flipped again
	residual  []int64 // by equation
	weight    []int64 // by equation
}

// The parts of the cost of a flip.
const (
	baseWeight       = 16 // for each unit by which a residual moves away from 0, besides the weight of its equation
	costOfLeavingOut = 4  // a transfer that is left out will need a reason
	maxTieBreak      = 8  // a random number below this breaks ties
)

// noTransfer says that no transfer of an equation may be flipped.
const noTransfer = -1

// newTabuSearch returns a search that starts from the required choices, and commits each undecided transfer that takes
// part in an equation.
func newTabuSearch(s *search, required []Choice) *tabuSearch {
	choices := slices.Clone(required)
	for i := range choices {
		isInEquation := s.model.transfers[i].equation != [2]int{noEquation, noEquation}
		if choices[i] == Undecided && isInEquation {
			choices[i] = Commit
		}
	}

	return &tabuSearch{
		search: s, required: required, choices: choices, tabuUntil: make([]int, len(choices)),
		residual: residuals(s, choices), weight: make([]int64, len(s.model.equations)),
	}
}

// run returns choices that satisfy all equations, or nil if the steps run out first.
func (t *tabuSearch) run() []Choice {
	const (
		worseFlipOneIn                  = 16 // how seldom a flip is taken that makes things clearly worse
		minTabuRounds, tabuRoundsSpread = 2, 8
	)

	s := t.search
	for round := 1; !s.isOutOfSteps(); round++ {
		violated, found := pickNonZero(s, t.residual)
		if !found {
			return t.choices
		}

		transfer, cost := t.cheapestFlip(violated, round)
		if noFlipHelps := cost > 0; noFlipHelps {
			t.weight[violated]++
		}
		if transfer == noTransfer {
			continue
		}

		isClearlyWorse := cost > maxTieBreak+costOfLeavingOut
		if isClearlyWorse && s.random.IntN(worseFlipOneIn) > 0 {
			continue
		}
		t.flip(transfer)
		// Forbid flipping it back for a few rounds. A random number of them keeps the search out of cycles.
		t.tabuUntil[transfer] = round + minTabuRounds + s.random.IntN(tabuRoundsSpread)
	}
	return nil
}

// cheapestFlip returns the transfer of an equation whose flip costs least, and that cost. It skips the transfers that
// have a required choice or are still tabu. If none is left, it returns noTransfer and the highest possible cost.
func (t *tabuSearch) cheapestFlip(equation, round int) (best int, lowestCost int64) {
	terms := t.search.model.equations[equation].terms
	t.search.chargeSteps(4 + 2*len(terms))

	best, lowestCost = noTransfer, math.MaxInt64
	for _, term := range terms {
		isTabu := t.tabuUntil[term.transfer] > round
		if isTabu || t.required[term.transfer] != Undecided {
			continue
		}
		if cost := t.costOfFlip(term.transfer); cost < lowestCost {
			best = term.transfer
			lowestCost = cost
		}
	}
	return best, lowestCost
}

// costOfFlip says how much worse a flip makes the choices. It is negative for a flip that brings the residuals of the
// transfer's equations closer to 0.
func (t *tabuSearch) costOfFlip(transfer int) int64 {
	cost := t.search.random.Int64N(maxTieBreak)
	if t.choices[transfer] == Commit {
		cost += costOfLeavingOut
	}

	for side, equation := range t.search.model.transfers[transfer].equation {
		if equation != noEquation {
			residual := t.residual[equation]
			growth := abs(residual+t.effectOfFlip(transfer, side)) - abs(residual)
			cost += (baseWeight + t.weight[equation]) * growth
		}
	}
	return cost
}

// effectOfFlip returns what flipping a transfer adds to the residual of the equation of one of its sides.
func (t *tabuSearch) effectOfFlip(transfer, side int) int64 {
	change := t.search.model.transfers[transfer].change(side)
	if t.choices[transfer] == Commit {
		return change
	}
	return -change
}

// flip switches a transfer between committed and left out, and updates the residuals.
func (t *tabuSearch) flip(transfer int) {
	for side, equation := range t.search.model.transfers[transfer].equation {
		if equation != noEquation {
			t.residual[equation] += t.effectOfFlip(transfer, side)
		}
	}
	t.choices[transfer] = t.choices[transfer].opposite()
}
