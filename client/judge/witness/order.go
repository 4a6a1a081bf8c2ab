package witness

import (
	"math"
)

// This file searches, depth first, for the order in which transfers commit.
//
// For example, item 1 has 10 and item 2 has 0. Then (2, 3, 5) can commit only after (1, 2, 5), and can be refused for
// lack of money only before it. Time is a sequence of phases, and only the order within a phase is free.

// findOrder searches for a witness that follows some choices, which say for each transfer whether it commits, is left
// out, or is undecided. It tries the order in which the transfers are listed, and then all orders with at most
// maxSteps. It may fill in further choices.
func findOrder(s *search, choices []Choice, maxSteps int) Verdict {
	s.chargeSteps(8 + len(choices))
	if !deduceFromSendersMoney(s.model, choices) {
		return Refuted
	}
	if tryFileOrder(s, choices, waitForMoney) {
		return Found
	}
	return s.runWithin(maxSteps, func() Verdict { return searchAllOrders(s, choices) })
}

// orderSearch is a depth-first search through all executions that follow some choices.
type orderSearch struct {
	search    *search
	execution *execution
	visited   map[int64]bool // the hashes of the states that were searched
	// refusalsOf has, by sender, the transfers that must be left out, and can be only for lack of money.
	refusalsOf [][]int
}

// searchAllOrders searches all executions that follow some choices. It returns Found, Refuted if none of them is a
// witness, or OutOfSteps.
func searchAllOrders(s *search, choices []Choice) Verdict {
	o := &orderSearch{
		search: s, execution: newExecution(s, choices),
		visited: map[int64]bool{}, refusalsOf: make([][]int, len(s.model.start)),
	}
	for i := range s.model.transfers {
		if t := &s.model.transfers[i]; choices[i] == LeaveOut && t.isRefusableOnlyForMoney() {
			o.refusalsOf[t.item[sender]] = append(o.refusalsOf[t.item[sender]], i)
		}
	}
	return o.extend()
}

// extend searches all ways to continue the execution: with each transfer that can commit, and with the end of the
// phase.
func (o *orderSearch) extend() Verdict {
	s, exec := o.search, o.execution
	s.chargeSteps(8)

	switch {
	case exec.hasEnded():
		return s.accept(exec)
	case s.isOutOfSteps():
		return OutOfSteps
	case o.visited[exec.hash]: // a witness from this state would have ended the search
		return Refuted
	}
	o.visited[exec.hash] = true

	here := exec.savepoint()
	for candidates := o.candidates(); len(candidates) > 0; candidates = candidates[1:] {
		moveBestToFront(candidates)
		if canGoOn := exec.commit(candidates[0].transfer); canGoOn {
			if verdict := o.extend(); verdict != Refuted {
				return verdict
			}
		}
		exec.rollBack(here)
	}

	if !exec.endPhase() {
		return Refuted
	}
	return o.extend()
}

// candidate is a transfer that can commit next. One with a higher score is tried earlier.
type candidate struct {
	transfer int
	score    int64
}

// moveBestToFront swaps the candidate with the highest score to the front. Mostly only that one is tried, so sorting
// all would be wasted.
func moveBestToFront(candidates []candidate) {
	best := 0
	for i := range candidates {
		if candidates[i].score > candidates[best].score {
			best = i
		}
	}
	candidates[0], candidates[best] = candidates[best], candidates[0]
}

// candidates returns the transfers that can commit now, with their scores.
func (o *orderSearch) candidates() (candidates []candidate) {
	s, exec := o.search, o.execution
	ofPhase := s.model.phases[exec.phase].mayCommit
	s.chargeSteps(len(ofPhase) / 4)

	for _, transfer := range ofPhase {
		if exec.mayStillCommit(transfer) && exec.senderHasMoney(transfer) {
			candidates = append(candidates, candidate{transfer, o.score(&s.model.transfers[transfer])})
		}
	}
	return candidates
}

// score says how promising it is to commit a transfer next. Large amounts score high, because they are hardest to fund
// at the end. So do transfers that bring a balance closer to a value that is still needed.
func (o *orderSearch) score(t *transfer) int64 {
	const weightOfAmount, weightOfRating = 4, 8

	score := t.amount * weightOfAmount
	score += int64(o.search.random.Uint64N(uint64(score) + 1)) // so that each round tries other orders
	for side, item := range t.item {
		newBalance := o.execution.balance[item] + t.change(side)
		score += o.rateBalance(item, newBalance) * t.amount * weightOfRating
	}
	return score
}

// The ratings of a new balance, by its distance from the nearest balance that is still needed.
const (
	ratingHit           = 16
	ratingCloser        = 1
	ratingNothingNeeded = 0
	ratingNotCloser     = -2
)

// rateBalance says whether an item's next balance reaches a needed balance, comes closer to one, or does neither.
// A balance is needed if an observation has it, or if it is low enough to refuse a transfer that must be left out.
func (o *orderSearch) rateBalance(item int, next int64) int64 {
	s, exec := o.search, o.execution
	s.chargeSteps(1 + (len(o.refusalsOf[item])+len(s.model.midPhaseBalances[item]))/4)

	const nothingNeeded = math.MaxInt64
	now := exec.balance[item]
	var distanceNow, distanceNext int64 = nothingNeeded, nothingNeeded

	// To refuse a transfer of 5, the balance must fall to 4.
	for _, transfer := range o.refusalsOf[item] {
		t := &s.model.transfers[transfer]
		if stillLacksReason := t.sentIn == int(exec.phase) && exec.lowestInPhase[item] >= t.amount; stillLacksReason {
			distanceNow = min(distanceNow, now-t.amount+1)
			distanceNext = min(distanceNext, max(next-t.amount+1, 0))
		}
	}
	for _, wanted := range s.model.midPhaseBalances[item] {
		if exec.awaits(wanted.observation) {
			distanceNow = min(distanceNow, abs(now-wanted.value))
			distanceNext = min(distanceNext, abs(next-wanted.value))
		}
	}

	switch {
	case distanceNow == nothingNeeded:
		return ratingNothingNeeded
	case distanceNext == 0:
		return ratingHit
	case distanceNext < distanceNow:
		return ratingCloser
	}
	return ratingNotCloser
}
