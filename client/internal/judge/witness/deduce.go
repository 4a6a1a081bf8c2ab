package witness

import (
	"slices"
)

// This file deduces, without a search, which transfers must commit and which must be omitted, so that the observed
// balances come about. A list of choices has Commit, LeaveOut or Undecided for each transfer.
//
// An item is an account. Time is a sequence of phases. A transfer is active, which means that it may commit, in the
// phases from its first to its last. An equation says by how much the committed transfers change one item between two
// observed balances: that is its sum. Its terms are what each transfer would add to the item. So a transfer is in up to
// two equations, one for its sender and one for its receiver.
//
// For example, an item goes from 10 to 7, and has the terms -3, -5 and +1. Only -3 alone gives the sum -3, so the first
// transfer commits and the others are omitted. That in turn decides a term in the equations of their other items.
//
// Every piece of work subtracts an estimate of its time from stepsLeft, the search's budget. The numbers in these
// estimates only weigh the pieces against each other.

// deduceChoices fills in the transfers that must commit or must be omitted, as follows from the senders' money and the
// observed balances. It returns false if it finds that no execution can explain the observations.
func deduceChoices(s *search, choices []Choice) bool {
	allEquations := make([]int, len(s.model.equations))
	for i := range allEquations {
		allEquations[i] = i
	}

	for range 2 { // each kind of deduction can enable the other
		if !deduceFromMoney(s.model, choices) || !deduceFromEquations(s, choices, allEquations) {
			return false
		}
	}
	return moneyIsConserved(s, choices)
}

// deduceFromMoney commits the transfers whose sender always has the money and that may be refused for no other reason.
// It omits those whose sender never has it. It returns false if that contradicts a choice that was already made.
func deduceFromMoney(m *model, choices []Choice) bool {
	least, most := slices.Clone(m.start), slices.Clone(m.start) // by item: bounds for its balance in the present phase
	for phase := range m.phases {
		active := m.phases[phase].active

		// A transfer that may commit from now on widens the bounds.
		for _, i := range active {
			if t := &m.transfers[i]; t.first == phase && choices[i] != LeaveOut {
				least[t.item[sender]] -= t.amount
				most[t.item[receiver]] += t.amount
			}
		}

		for _, i := range active {
			t := &m.transfers[i]
			leastBefore := least[t.item[sender]]
			if choices[i] != LeaveOut {
				leastBefore += t.amount // the bound includes this transfer's own debit
			}

			var forced Choice
			switch {
			case t.last == phase && most[t.item[sender]] < t.amount:
				forced = LeaveOut
			case t.needsLackOfMoney() && leastBefore >= t.amount:
				forced = Commit
			default:
				continue
			}
			if choices[i] == forced.opposite() {
				return false
			}
			choices[i] = forced
		}

		// A transfer that has certainly committed by now narrows them again.
		for _, i := range active {
			if t := &m.transfers[i]; t.last == phase && choices[i] == Commit {
				most[t.item[sender]] -= t.amount
				least[t.item[receiver]] += t.amount
			}
		}
	}
	return true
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
	var undecided []term
	for ; len(queue) > 0 && s.stepsLeft >= 0; queue = queue[1:] {
		if queue[0] == noEquation {
			continue
		}
		equation := &s.model.equations[queue[0]]
		s.stepsLeft -= 4 + len(equation.terms)

		aboveLowest, belowHighest := equation.slack(choices)
		if aboveLowest < 0 || belowHighest < 0 {
			return false
		}

		undecided = undecided[:0]
		for _, term := range equation.terms {
			if choices[term.transfer] == Undecided {
				undecided = append(undecided, term)
			}
		}

		// Each term either raises the sum above the lowest, or keeps it below the highest. A credit raises it by
		// committing, and a debit by being left out.
		for i, term := range undecided {
			// The sizes of the terms that raise the sum must add up to aboveLowest, and the rest to belowHighest.
			size := abs(term.change)
			canRaise := canSplitInto(s, undecided, i, aboveLowest-size, belowHighest)
			canKeepLow := canSplitInto(s, undecided, i, aboveLowest, belowHighest-size)
			isCredit := term.change > 0

			switch {
			case canRaise && canKeepLow:
				continue
			case !canRaise && !canKeepLow:
				return false
			case canRaise == isCredit: // a credit that must raise the sum, or a debit that must keep it low
				choices[term.transfer] = Commit
			default:
				choices[term.transfer] = LeaveOut
			}

			otherSide := 1 - term.side()
			queue = append(queue, s.model.transfers[term.transfer].equation[otherSide])
		}
	}
	return true
}

// maxExactTerms is the number of terms up to which canSplitInto solves the subset sum exactly.
const maxExactTerms = 12

// canSplitInto reports whether the sizes of some terms, without the one at the position except, may be split into two
// parts with the sums a and b. The sizes must add up to a+b. For many terms, it says yes unless a sum is negative.
func canSplitInto(s *search, terms []term, except int, a, b int64) bool {
	target := min(a, b)
	if target <= 0 || len(terms) > maxExactTerms {
		return target >= 0
	}

	// For a small target, one word has a bit for each sum that a subset can have.
	const bitsPerWord = 64
	if target < bitsPerWord {
		s.stepsLeft -= 1 + len(terms)/4
		sums := uint64(1)
		for i, term := range terms {
			if i != except {
				sums |= sums << abs(term.change)
			}
		}
		return sums>>target&1 == 1
	}

	// Otherwise put the last term into either part.
	s.stepsLeft--
	last := len(terms) - 1
	if last == except {
		return canSplitInto(s, terms[:last], except, a, b)
	}
	size := abs(terms[last].change)
	return canSplitInto(s, terms[:last], except, a-size, b) || canSplitInto(s, terms[:last], except, a, b-size)
}

// residuals returns, by equation, the part of its sum that the committed transfers do not give.
func residuals(s *search, choices []Choice) []int64 {
	s.stepsLeft -= len(s.model.transfers)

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
	sums[connected.find(element(noEquation))] = 0
	return !slices.ContainsFunc(sums, func(sum int64) bool { return sum != 0 })
}
