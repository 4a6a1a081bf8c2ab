package witness

import (
	"math"
	"slices"
)

// This file searches for a witness by trying every choice of the transfers that commit. For each choice that fits the
// balances, it looks for an order.
//
// Equations say which choices fit. For example, an item goes from 10 to 7, and its transfers would change it by -3, -5
// and +2. These are the terms of its equation, and the committed ones must add up to -3. So either the first transfer
// commits, or the other two.

// searchAllChoices tries all choices for the undecided transfers that satisfy the equations. For each, it searches for
// an order with at most orderSteps. It returns Refuted only if all these searches have finished without a witness.
func searchAllChoices(s *search, choices []Choice, orderSteps int) Verdict {
	next, found := mostConstrainedTransfer(s, choices)
	if !found { // all equations are settled
		return findOrder(s, choices, orderSteps)
	}

	best := Refuted
	for _, choice := range [...]Choice{Commit, LeaveOut} {
		if s.isOutOfSteps() {
			return OutOfSteps
		}

		extended := slices.Clone(choices)
		extended[next] = choice
		affectedEquations := slices.Clone(s.model.transfers[next].equation[:])
		if canHold := deduceFromEquations(s, extended, affectedEquations); canHold {
			best = min(best, searchAllChoices(s, extended, orderSteps)) // Found < OutOfSteps < Refuted
		}
		if best == Found {
			break
		}
	}
	return best
}

// mostConstrainedTransfer returns the transfer to decide next: the largest undecided transfer of the equation that has
// the fewest undecided transfers. A wrong choice for it shows soonest. found is false if no equation has an undecided
// transfer.
func mostConstrainedTransfer(s *search, choices []Choice) (transfer int, found bool) {
	s.chargeSteps(8 + len(s.model.transfers))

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
