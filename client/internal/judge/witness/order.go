package witness

import (
	"math"
	"slices"
)

// This file has the strategies that look for the order in which transfers commit. They search for a witness: an
// execution that explains all observed balances.
//
// They are given choices, which say for each transfer whether it must commit, must be omitted, or is undecided. Time is
// a sequence of phases, and only the order within a phase is free. That order matters: if item (account) 1 has 10 and
// item 2 has 0, then (2, 3, 5) can commit only after (1, 2, 5), and can be refused for lack of money only before it.
// The order of the file is the order in which the test set lists the transfers.
//
// A strategy returns Found, Refuted if it has ruled out every execution, or OutOfSteps if its budget has run out. Every
// piece of work subtracts an estimate of its time from stepsLeft, the search's budget. The numbers in these estimates
// only weigh the pieces against each other.

// findOrder searches for an execution that follows some choices. It tries the order of the file, and then all orders
// with at most maxSteps. It may fill in further choices.
func findOrder(s *search, choices []Choice, maxSteps int) Verdict {
	s.stepsLeft -= 8 + len(choices)
	if !deduceFromMoney(s.model, choices) {
		return Refuted
	}
	const waitForMoney = true
	if tryFileOrder(s, choices, waitForMoney) {
		return Found
	}
	return s.runWithin(maxSteps, func() Verdict { return searchAllOrders(s, choices) })
}

// tryFileOrder reports whether the execution that takes the transfers as they were written is a witness. A transfer
// whose sender lacks the money is left out. With waitForMoney, it commits as soon as its sender has received enough.
func tryFileOrder(s *search, choices []Choice, waitForMoney bool) bool {
	x := newExecution(s, choices)
	for !x.hasEnded() {
		if !commitInFileOrder(s, x, waitForMoney) || !x.endPhase() {
			return false
		}
	}
	return s.accept(x) == Found
}

// commitInFileOrder commits the transfers of an execution's present phase in their order. It returns false at a dead
// end, or if the steps run out.
func commitInFileOrder(s *search, x *execution, waitForMoney bool) bool {
	waiting := map[int][]int{} // by sender
	stack := slices.Clone(s.model.phases[x.phase].active)
	slices.Reverse(stack)

	for len(stack) > 0 {
		transfer := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		from, to := s.model.transfers[transfer].item[sender], s.model.transfers[transfer].item[receiver]
		s.stepsLeft -= 4

		switch {
		case s.stepsLeft < 0:
			return false
		case !x.mayStillCommit(transfer): // it has committed already, or is omitted
		case x.senderHasMoney(transfer):
			if !x.commit(transfer) {
				return false
			}
			// The transfers that wait for the receiver's money come next.
			slices.Reverse(waiting[to])
			stack = append(stack, waiting[to]...)
			delete(waiting, to)
		case waitForMoney:
			waiting[from] = append(waiting[from], transfer)
		}
	}
	return true
}

// orderSearch is a depth-first search through all executions that follow some choices.
type orderSearch struct {
	search    *search
	execution *execution
	visited   map[int64]bool // the hashes of the states that were searched
	// needLackOfMoney has, by sender, the omitted transfers that only a lack of money can excuse.
	needLackOfMoney [][]int
}

// searchAllOrders searches all executions that follow some choices.
func searchAllOrders(s *search, choices []Choice) Verdict {
	o := &orderSearch{
		search: s, execution: newExecution(s, choices),
		visited: map[int64]bool{}, needLackOfMoney: make([][]int, len(s.model.start)),
	}
	for i := range s.model.transfers {
		if t := &s.model.transfers[i]; choices[i] == LeaveOut && t.needsLackOfMoney() {
			o.needLackOfMoney[t.item[sender]] = append(o.needLackOfMoney[t.item[sender]], i)
		}
	}
	return o.extend()
}

// extend searches all ways to continue the execution: with each transfer that can commit, and with the end of the
// phase.
func (o *orderSearch) extend() Verdict {
	s, x := o.search, o.execution
	s.stepsLeft -= 8

	switch {
	case x.hasEnded():
		return s.accept(x)
	case s.stepsLeft < 0:
		return OutOfSteps
	case o.visited[x.hash]:
		return Refuted
	}
	o.visited[x.hash] = true

	here := x.savepoint()
	for candidates := o.candidates(); len(candidates) > 0; candidates = candidates[1:] {
		moveBestToFront(candidates)
		if x.commit(candidates[0].transfer) {
			if verdict := o.extend(); verdict != Refuted {
				return verdict
			}
		}
		x.rollBack(here)
	}

	if !x.endPhase() {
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

// candidates returns the transfers that can commit now. Large amounts score high, because they are hardest to fund at
// the end. So do transfers that bring a balance closer to a value that is still needed.
func (o *orderSearch) candidates() (candidates []candidate) {
	s, x := o.search, o.execution
	active := s.model.phases[x.phase].active
	s.stepsLeft -= len(active) / 4

	for _, transfer := range active {
		if !x.mayStillCommit(transfer) || !x.senderHasMoney(transfer) {
			continue
		}

		t := &s.model.transfers[transfer]
		// The amount counts 4 times, with a noise of up to as much again. Each point of a rating counts 8 times.
		noise := int64(s.random.Uint64N(uint64(t.amount)*4 + 1))
		score := t.amount*4 + noise
		for side, item := range t.item {
			score += o.rateBalance(item, x.balance[item]+t.change(side)) * t.amount * 8
		}
		candidates = append(candidates, candidate{transfer, score})
	}
	return candidates
}

// rateBalance rates a new balance of an item by its distance from the nearest balance that is still needed, either to
// make an observation or to refuse a transfer. The rating is 16 for a hit, 1 for coming closer, -2 otherwise, and 0 if
// none is needed.
func (o *orderSearch) rateBalance(item int, next int64) int64 {
	s, x := o.search, o.execution
	s.stepsLeft -= 1 + (len(o.needLackOfMoney[item])+len(s.model.watchers[item]))/4

	const nothingNeeded = math.MaxInt64
	now := x.balance[item]
	var distanceNow, distanceNext int64 = nothingNeeded, nothingNeeded

	// To refuse a transfer of 5, the balance must fall to 4. x.lowest has the lowest balance in this phase so far.
	for _, transfer := range o.needLackOfMoney[item] {
		t := &s.model.transfers[transfer]
		if stillLacksReason := t.phase == int(x.phase) && x.lowest[item] >= t.amount; stillLacksReason {
			distanceNow = min(distanceNow, now-t.amount+1)
			distanceNext = min(distanceNext, max(next-t.amount+1, 0))
		}
	}
	for _, watcher := range s.model.watchers[item] { // the item's observations that can be made mid-phase
		if x.awaits(watcher.observation) {
			distanceNow = min(distanceNow, abs(now-watcher.value))
			distanceNext = min(distanceNext, abs(next-watcher.value))
		}
	}

	switch {
	case distanceNow == nothingNeeded:
		return 0
	case distanceNext == 0:
		return 16
	case distanceNext < distanceNow:
		return 1
	}
	return -2
}
