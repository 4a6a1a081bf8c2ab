package witness

import (
	"math"
	"slices"
)

// This file has two strategies that search for a witness: an execution of some transfers that explains all observed
// balances. Both first choose which transfers commit and which are omitted. Then they look for an order.
//
// The choices must satisfy equations. An equation says by how much the committed transfers change one item (an account)
// between two observed balances. Its terms are what each transfer would add to the item. If an item goes from 10 to 7
// and has the terms -3, -5 and +2, then either the first transfer commits, or the other two. The residual of an
// equation is what is missing from its sum: if all three commit, it is -3 - (-6) = 3. The equation holds if that is 0.
//
// A strategy returns Found, Refuted if it has ruled out every execution, or OutOfSteps if its budget has run out. Every
// piece of work subtracts an estimate of its time from stepsLeft, the search's budget. The numbers in these estimates
// only weigh the pieces against each other.

// searchAllChoices tries all choices for the undecided transfers that satisfy the equations. For each, it searches for
// an order with at most orderSteps.
func searchAllChoices(s *search, choices []Choice, orderSteps int) Verdict {
	next, found := mostConstrainedTransfer(s, choices)
	if !found {
		return findOrder(s, choices, orderSteps)
	}

	best := Refuted
	for _, choice := range [...]Choice{Commit, LeaveOut} {
		if s.stepsLeft < 0 {
			return OutOfSteps
		}

		extended := slices.Clone(choices)
		extended[next] = choice
		if deduceFromEquations(s, extended, slices.Clone(s.model.transfers[next].equation[:])) {
			best = min(best, searchAllChoices(s, extended, orderSteps)) // Found < OutOfSteps < Refuted
		}
		if best == Found {
			break
		}
	}
	return best
}

// mostConstrainedTransfer returns the largest undecided transfer of the equation that has the fewest undecided
// transfers. found is false if no equation has one.
func mostConstrainedTransfer(s *search, choices []Choice) (transfer int, found bool) {
	s.stepsLeft -= 8 + len(s.model.transfers)

	fewest := math.MaxInt
	for _, equation := range s.model.equations {
		undecided, largest := 0, term{}
		for _, term := range equation.terms {
			if choices[term.transfer] != Undecided {
				continue
			}
			undecided++
			if abs(term.change) > abs(largest.change) {
				largest = term
			}
		}

		if 0 < undecided && undecided < fewest {
			transfer = largest.transfer
			fewest = undecided
		}
	}
	return transfer, fewest != math.MaxInt
}

// searchChoicesLocally chooses by local search which transfers commit, so that they add up to the observed balances.
// Then it searches for a serial order of them, with at most orderSteps. It repeats both until it has found an execution
// or has used up its budget of steps. fixed has the choices that hold in every execution.
func searchChoicesLocally(s *search, fixed []Choice, orderSteps int) Verdict {
	for s.stepsLeft >= 0 {
		choices := newTabuSearch(s, fixed).run()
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
	fixed     []Choice // by transfer: only the Undecided ones may be flipped
	choices   []Choice
	tabuUntil []int   // by transfer: the round before which it may not be flipped again
	residual  []int64 // by equation
	weight    []int64 // by equation
}

// The parts of the cost of a flip.
const (
	baseWeight     = 16 // for each unit by which a residual moves away from 0, besides the weight of its equation
	costOfOmitting = 4  // a transfer that is left out will need a reason
	maxTieBreak    = 8  // a random number below this breaks ties
)

// noTransfer says that no transfer of an equation may be flipped.
const noTransfer = -1

// newTabuSearch prepares a local search for the transfers that must commit to give the observed balances. It keeps the
// choices in fixed, and begins by committing each undecided transfer that takes part in an equation.
func newTabuSearch(s *search, fixed []Choice) *tabuSearch {
	choices := slices.Clone(fixed)
	for i := range choices {
		isInEquation := s.model.transfers[i].equation != [2]int{noEquation, noEquation}
		if choices[i] == Undecided && isInEquation {
			choices[i] = Commit
		}
	}

	return &tabuSearch{
		search: s, fixed: fixed, choices: choices, tabuUntil: make([]int, len(choices)),
		residual: residuals(s, choices), weight: make([]int64, len(s.model.equations)),
	}
}

// run returns choices that satisfy all equations, or nil if the steps run out first.
func (t *tabuSearch) run() []Choice {
	s := t.search
	for round := 1; s.stepsLeft >= 0; round++ {
		violated, found := randomNonZero(s, t.residual)
		if !found {
			return t.choices
		}

		transfer, cost := t.cheapestFlip(violated, round)
		if cost > 0 {
			t.weight[violated]++
		}
		if transfer == noTransfer {
			continue
		}

		// A flip that makes things clearly worse is taken only once in 16 times.
		if isClearlyWorse := cost > maxTieBreak+costOfOmitting; isClearlyWorse && s.random.IntN(16) > 0 {
			continue
		}
		t.flip(transfer)
		// Forbid flipping it back for a few rounds. A random number of them keeps the search out of cycles.
		t.tabuUntil[transfer] = round + 2 + s.random.IntN(8)
	}
	return nil
}

// cheapestFlip returns the transfer of an equation that is best switched between committed and omitted, and the cost:
// mainly how much the weighted errors of its equations grow. It skips fixed and recently switched transfers, and
// returns noTransfer if none is left.
func (t *tabuSearch) cheapestFlip(equation, round int) (best int, lowestCost int64) {
	s := t.search
	terms := s.model.equations[equation].terms
	s.stepsLeft -= 4 + 2*len(terms)

	best, lowestCost = noTransfer, math.MaxInt64
	for _, term := range terms {
		i := term.transfer
		if t.fixed[i] != Undecided || t.tabuUntil[i] > round {
			continue
		}

		cost := s.random.Int64N(maxTieBreak)
		if t.choices[i] == Commit {
			cost += costOfOmitting
		}
		for side, e := range s.model.transfers[i].equation {
			if e != noEquation {
				growth := abs(t.residual[e]+t.effectOfFlip(i, side)) - abs(t.residual[e])
				cost += (baseWeight + t.weight[e]) * growth
			}
		}

		if cost < lowestCost {
			best = i
			lowestCost = cost
		}
	}
	return best, lowestCost
}

// effectOfFlip returns what flipping a transfer adds to the residual of the equation of one of its sides.
func (t *tabuSearch) effectOfFlip(transfer, side int) int64 {
	change := t.search.model.transfers[transfer].change(side)
	if t.choices[transfer] == Commit {
		return change
	}
	return -change
}

// flip omits a committed transfer or commits an omitted one, and updates the residuals.
func (t *tabuSearch) flip(transfer int) {
	for side, equation := range t.search.model.transfers[transfer].equation {
		if equation != noEquation {
			t.residual[equation] += t.effectOfFlip(transfer, side)
		}
	}
	t.choices[transfer] = t.choices[transfer].opposite()
}

// randomNonZero returns the position of a random number in a list that is not 0. found is false if all are 0.
func randomNonZero(s *search, numbers []int64) (position int, found bool) {
	candidates := 0
	for i, number := range numbers {
		if number == 0 {
			continue
		}
		candidates++
		if s.random.IntN(candidates) == 0 { // reservoir sampling
			position = i
		}
	}

	s.stepsLeft -= len(numbers)/8 + candidates/2
	return position, candidates > 0
}
