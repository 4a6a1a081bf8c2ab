package witness

import (
	"slices"
)

// This file deduces, without a search, which transfers must commit and which must be left out, so that the observed
// balances come about.
//
// For example, an item goes from 10 to 7, and its transfers would change it by -3, -5 and +1. These are the terms of
// its equation, and the committed ones must add up to the sum -3. Only -3 alone does, so the first transfer commits and
// the others are left out. That in turn decides a term in the equations of their other items.

// deduceChoices fills in choices, by transfer, as far as they follow from the senders' money and from the observed
// balances. It returns false if it finds that no execution can explain the observations.
func deduceChoices(s *search, choices []Choice) bool {
	allEquations := make([]int, len(s.model.equations))
	for i := range allEquations {
		allEquations[i] = i
	}

	for range 2 { // each kind of deduction can enable the other
		if !deduceFromSendersMoney(s.model, choices) || !deduceFromEquations(s, choices, allEquations) {
			return false
		}
	}
	return moneyIsConserved(s, choices)
}

// slack returns how far the sum of an equation is above the lowest sum that the choices still allow, and how far it is
// below the highest. If either is negative, the equation cannot hold.
//
// With the sum -3 and the undecided terms -5 and +2, the lowest sum is -5 and the highest is +2. So the slack is 2 and
// 5.
func (e *equation) slack(choices []Choice) (aboveLowest, belowHighest int64) {
	var lowest, highest int64
	for _, term := range e.terms {
		switch choices[term.transfer] {
		case Commit:
			lowest += term.change
			highest += term.change
		case Undecided:
			lowest += min(term.change, 0)
			highest += max(term.change, 0)
		}
	}
	return e.sum - lowest, highest - e.sum
}

// deduceFromEquations decides the transfers to which the equations in a queue leave no choice, and goes on with the
// other equations of these transfers. It returns false if an equation cannot hold.
func deduceFromEquations(s *search, choices []Choice, queue []int) bool {
	var undecided []term // only its memory is reused from one equation to the next
	for ; len(queue) > 0 && !s.isOutOfSteps(); queue = queue[1:] {
		if queue[0] == noEquation {
			continue
		}
		equation := &s.model.equations[queue[0]]
		s.chargeSteps(4 + len(equation.terms))

		aboveLowest, belowHighest := equation.slack(choices)
		if aboveLowest < 0 || belowHighest < 0 {
			return false
		}

		undecided = equation.appendUndecided(undecided[:0], choices)
		for i, term := range undecided {
			canCommit, canBeLeftOut := possibleChoices(s, undecided, i, aboveLowest, belowHighest)
			switch {
			case canCommit && canBeLeftOut:
				continue
			case canCommit:
				choices[term.transfer] = Commit
			case canBeLeftOut:
				choices[term.transfer] = LeaveOut
			default:
				return false
			}
			queue = append(queue, s.model.transfers[term.transfer].equation[term.otherSide()])
		}
	}
	return true
}

// appendUndecided appends to a list the terms of an equation whose transfers are undecided.
func (e *equation) appendUndecided(list []term, choices []Choice) []term {
	for _, term := range e.terms {
		if choices[term.transfer] == Undecided {
			list = append(list, term)
		}
	}
	return list
}

// possibleChoices reports whether an equation may still hold if the transfer of undecided[i] commits, and if it is left
// out. undecided are all undecided terms of the equation, and the last two arguments are its slack.
//
// A credit that commits and a debit that is left out both raise the sum above the lowest. The sizes of all such terms
// must add up to aboveLowest, and the sizes of the other terms to belowHighest.
func possibleChoices(s *search, undecided []term, i int, aboveLowest, belowHighest int64) (commit, leaveOut bool) {
	size := abs(undecided[i].change)
	canRaiseSum := canSplitInto(s, undecided, i, aboveLowest-size, belowHighest)
	canKeepSumLow := canSplitInto(s, undecided, i, aboveLowest, belowHighest-size)

	if isCredit := undecided[i].change > 0; isCredit {
		return canRaiseSum, canKeepSumLow
	}
	return canKeepSumLow, canRaiseSum
}

// maxExactTerms is the number of terms up to which canSplitInto solves the subset sum exactly.
const maxExactTerms = 12

// canSplitInto reports whether the sizes of some terms, without the one at the position except, may be split into two
// parts with the sums a and b. The sizes must add up to a+b. For many terms, it says yes unless a sum is negative.
func canSplitInto(s *search, terms []term, except int, a, b int64) bool {
	target := min(a, b) // if a subset has this sum, the other terms have the other sum
	if target <= 0 || len(terms) > maxExactTerms {
		return target >= 0
	}

	// For a small target, one word has a bit for each sum that a subset can have.
	const bitsPerWord = 64
	if target < bitsPerWord {
		s.chargeSteps(1 + len(terms)/4)
		sums := uint64(1) // the empty subset has the sum 0
		for i, term := range terms {
			if i != except {
				sums |= sums << abs(term.change)
			}
		}
		return sums&(1<<target) != 0
	}

	// Otherwise put the last term into either part.
	s.chargeSteps(1)
	last := len(terms) - 1
	if last == except {
		return canSplitInto(s, terms[:last], except, a, b)
	}
	size := abs(terms[last].change)
	return canSplitInto(s, terms[:last], except, a-size, b) || canSplitInto(s, terms[:last], except, a, b-size)
}

// residuals returns, by equation, the part of its sum that the committed transfers do not give.
func residuals(s *search, choices []Choice) []int64 {
	s.chargeSteps(len(s.model.transfers))

	residual := make([]int64, len(s.model.equations))
	for i, equation := range s.model.equations {
		residual[i] = equation.sum
		for _, term := range equation.terms {
			if choices[term.transfer] == Commit {
				residual[i] -= term.change
			}
		}
	}
	return residual
}

// moneyIsConserved reports whether the residuals add up to 0 in each set of equations that undecided transfers connect.
// A set that is connected to an unobserved item may have any sum.
//
// An undecided transfer takes from one equation what it gives to another. So if one item still has to lose 5, and the
// only item connected to it has to gain 3, no choices can satisfy both.
func moneyIsConserved(s *search, choices []Choice) bool {
	// The sets need numbers from 0. noEquation is -1, so it becomes 0 and stands for all unobserved items together.
	element := func(equation int) int { return equation - noEquation }

	connected := newDisjointSets(len(s.model.equations) + 1)
	for i := range s.model.transfers {
		if equations := s.model.transfers[i].equation; choices[i] == Undecided {
			connected.union(element(equations[sender]), element(equations[receiver]))
		}
	}

	sums := make([]int64, len(connected))
	for equation, residual := range residuals(s, choices) {
		sums[connected.find(element(equation))] += residual
	}
	sums[connected.find(element(noEquation))] = 0 // unobserved items can make up for any amount
	return !slices.ContainsFunc(sums, func(sum int64) bool { return sum != 0 })
}
