package statement

import (
	"slices"
	"time"
)

// This file searches for the transfers to blame for a wrong balance. It tries which of them, if applied too often or
// too seldom, add up to the difference. Many such explanations may fit, so the one that assumes least wins.
//
// Say item 1 has committed debits of 1, 2 and 3, and is 3 too high. "The debit of 3 is lost" wins over "the debits of 1
// and 2 are lost", unless the receivers of these two lack their credits. cost.go has the numbers.

const (
	// maxTransfersCombined is the size up to which all combinations of transfers are tried.
	maxTransfersCombined = 3
	// maxSteps bounds the tries for each size.
	maxSteps = 50_000
)

// search looks for the transfers that explain one wrong balance.
type search struct {
	accounts   map[int64]*account
	account    *account
	wrong      *seenBalance
	difference difference
	// required is the position of a transfer that every explanation must include, or anyCommand.
	required int

	// firstWrongRead is the earliest wrong read before the wrong balance, or nil.
	firstWrongRead           *seenBalance
	firstWrongReadDifference difference
	// lastRightRead is when the item was last read rightly, before anything wrong was seen of it.
	lastRightRead time.Duration

	// best has the cheapest explanations so far, which all cost bestCost.
	best     []explanation
	bestCost int
	// stepsLeft bounds the further tries for combinations of the current size.
	stepsLeft int
}

// newSearch prepares the search for the misapplied transfers that explain a wrong balance of an item. accounts has all
// accounts, by item. required is the position of a transfer that must be blamed, or anyCommand.
func newSearch(accounts map[int64]*account, a *account, wrong *seenBalance, required int) *search {
	s := &search{accounts: accounts, account: a, wrong: wrong, difference: a.difference(wrong), required: required}
	if !a.replicasDiffer { // otherwise a read may have come from another replica
		s.noteEarlierReads()
	}
	return s
}

// noteEarlierReads notes the first wrong read before the wrong balance, and the last right read before both. The item
// most likely went wrong between the two.
func (s *search) noteEarlierReads() {
	for _, seen := range s.account.seenBalances {
		if seen.read == nil || seen.from >= s.wrong.from {
			continue
		}
		if seen.wrong {
			s.firstWrongRead = seen
			s.firstWrongReadDifference = s.account.difference(seen)
			return
		}
		s.lastRightRead = seen.from
	}
}

// cheapestExplanations returns the likeliest groups of misapplied transfers that add up to the wrong balance, or nil.
// It tries combinations of up to maxTransfersCombined transfers, and series of the latest transfers that all went wrong
// alike. Only if none fits does it try one transfer that was applied again and again.
func (s *search) cheapestExplanations() []explanation {
	candidates := s.possibleMistakes()
	for size := 1; size <= maxTransfersCombined; size++ {
		s.stepsLeft = maxSteps + len(candidates)
		s.tryCombinations(candidates, nil, size)
	}
	s.trySeries(candidates)
	if s.best == nil {
		s.tryManyRepeats()
	}
	return s.best
}

// possibleMistakes returns each way in which one of the set's transfers of the item can have been applied too often
// or too seldom, with a cost for how unlikely that is, the latest transfer first. A transfer that came after the wrong
// balance counts only as applied by a node that should have been down.
func (s *search) possibleMistakes() (all []transferMistake) {
	for _, side := range slices.Backward(s.account.sides) {
		if !side.transfer.inSet() {
			continue
		}
		if s.wrong.precedes(side.transfer) {
			if s.wrong.read == nil { // the node was down by then, and may have gone on working
				all = append(all, transferMistake{side: side, extraTimes: 1, cost: costOfTransfer})
			}
			continue
		}

		// To lack a commit that was not due yet when the balance was seen is no mistake.
		mayBeMissing := side.transfer.timesToApply == once && side.dueAt() >= s.wrong.from
		for _, extraTimes := range usualExtraTimes[side.transfer.timesToApply] {
			if extraTimes == -1 && mayBeMissing {
				continue
			}
			mistake := transferMistake{side: side, extraTimes: extraTimes}
			mistake.cost = s.costOf(mistake)
			all = append(all, mistake)
		}
	}
	return all
}

// tryCombinations offers each way to add count candidates to chosen so that all of them add up to the wrong balance.
// It gives up when s.stepsLeft is 0.
func (s *search) tryCombinations(candidates []transferMistake, chosen explanation, count int) {
	sum := chosen.amount()
	for i := 0; i < len(candidates) && s.stepsLeft > 0; i++ {
		s.stepsLeft--
		next := candidates[i]
		// A transfer goes wrong in only one way. Its candidates are neighbours, so the last chosen one tells.
		if len(chosen) > 0 && chosen[len(chosen)-1].side.transfer == next.side.transfer {
			continue
		}

		addsUp := s.difference.explainedBy(sum + next.amount())
		if addsUp && count == 1 {
			s.offer(append(chosen, next), maxTransfersCombined)
		} else if !addsUp && count > 1 {
			s.tryCombinations(candidates[i+1:], append(chosen, next), count-1)
		}
	}
}

// tryManyRepeats offers each committed transfer that gives the wrong balance if it was repeated more than twice, as in
// a bank that retries without end. The transfer's other item must show more than two repeats too. The two numbers may
// differ, because a console prints one balance after the other while the repeats go on.
func (s *search) tryManyRepeats() {
	for _, side := range s.account.sides {
		if side.transfer.timesToApply != once || side.change == 0 {
			continue
		}

		repeats := s.difference.off / side.change
		mistake := transferMistake{side: side, extraTimes: repeats, cost: costOfTransfer}
		otherRepeats := s.otherItemDifference(mistake).off / -side.change
		if s.difference.explainedBy(mistake.amount()) && min(repeats, otherRepeats) > 2 {
			s.offer(explanation{mistake}, 1)
		}
	}
}

// offer adds a group of mistakes to the best explanations if it costs as little as they do, and replaces them if it
// costs less. It ignores a group that lacks the required transfer. group has the latest mistake first, and only its
// first maxCharged mistakes add to the cost.
func (s *search) offer(group explanation, maxCharged int) {
	if s.required != anyCommand && !group.includes(s.required) {
		return
	}

	cost := s.costOfGroup(group, maxCharged)
	if s.best == nil || cost < s.bestCost {
		s.best = nil
		s.bestCost = cost
	}
	if cost > s.bestCost || len(s.best) > maxBlamed {
		return
	}

	earliestFirst := slices.Clone(group)
	slices.Reverse(earliestFirst)
	if !slices.ContainsFunc(s.best, func(known explanation) bool { return slices.Equal(known, earliestFirst) }) {
		s.best = append(s.best, earliestFirst)
	}
}
