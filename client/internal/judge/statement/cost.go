package statement

import (
	"slices"

	"paxbank/client/outcome"
)

// This file says how unlikely an explanation of a wrong balance is, as a cost. The search keeps the cheapest.
//
// Say item 1 has committed debits of 1, 2 and 3, and is 3 too high. "The debit of 3 is lost" costs 4, or only 1 if the
// receiver of that transfer is 3 too low. "The debits of 1 and 2 are lost" costs 8 if their receivers are right.

// The parts of the cost of an explanation.
const (
	costOfTransfer        = 4 // for each transfer that went wrong
	costOfOddity          = 2 // for each circumstance that speaks against it
	costOfUnexplainedRead = 5 // if a wrong read stays unexplained
	discountForOtherItem  = 3 // if it also explains the other item of the transfer
)

// costOf returns how unlikely one mistake is. The cost is lower if the transfer's other item is off to match, and
// higher for each circumstance that makes the mistake odd.
func (s *search) costOf(mistake transferMistake) int {
	cost := costOfTransfer
	if s.otherItemConfirms(mistake) {
		cost -= discountForOtherItem
	}

	transfer := mistake.side.transfer
	reversed := mistake.timesApplied() < 0
	repeated := mistake.timesApplied() > 1
	sentOnlyOnce := !transfer.resent && transfer.call.Attempts < 2
	ofRead := s.wrong.read != nil
	oddities := [...]bool{
		reversed,
		reversed || mistake.extraTimes == 2, // so a reversal counts as two oddities
		repeated && sentOnlyOnce,            // banks mostly repeat a transfer that reaches them again
		repeated && ofRead,                  // a wrong read is mostly too old or too new
		transfer.call.Outcome == outcome.InsufficientFunds, // such a refusal comes before any change
		transfer.end < s.lastRightRead && !ofRead,          // it would have gone wrong only after it had been right
	}
	for _, odd := range oddities {
		if odd {
			cost += costOfOddity
		}
	}
	return cost
}

// costOfGroup returns how unlikely some mistakes are together. group has the latest mistake first, and only its first
// maxCharged mistakes add to the cost.
func (s *search) costOfGroup(group explanation, maxCharged int) int {
	cost := 0
	for _, mistake := range group[:min(len(group), maxCharged)] {
		cost += mistake.cost

		sameOutcome := mistake.side.transfer.timesToApply == group[0].side.transfer.timesToApply
		sameBug := sameOutcome && mistake.extraTimes == group[0].extraTimes
		if !sameBug { // the bank would need two bugs
			cost += costOfOddity
		}
	}
	if !s.explainsFirstWrongRead(group) {
		cost += costOfUnexplainedRead
	}
	return cost
}

// explainsFirstWrongRead reports whether one mistake of an explanation, or its earliest ones together, account for
// the first wrong read. It is true if there is no such read. group has the latest mistake first.
func (s *search) explainsFirstWrongRead(group explanation) bool {
	if s.firstWrongRead == nil {
		return true
	}

	sum := int64(0)
	for _, mistake := range slices.Backward(group) {
		sum += mistake.amount()
		fits := s.firstWrongReadDifference.explainedBy(sum) || s.firstWrongReadDifference.explainedBy(mistake.amount())
		if fits && mistake.side.transfer.start <= s.firstWrongRead.until {
			return true
		}
	}
	return false
}
