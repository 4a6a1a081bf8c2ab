package witness

import (
	"slices"
)

// This file has the cheapest attempt at a witness. It executes the transfers in the order in which the test set's file
// lists them. Most banks stay close to that order.
//
// For example, item 1 has 10 and item 2 has 0, and the file lists (2, 3, 5) before (1, 2, 5). The first transfer lacks
// the money. It is either refused at once, or it waits and commits after the second. It can wait only within a phase.

// lackOfMoneyPolicy says what becomes of a transfer whose sender has too little when its turn comes.
type lackOfMoneyPolicy int

const (
	refuseAtOnce lackOfMoneyPolicy = iota
	waitForMoney                   // it is tried again whenever its sender has received something
)

// tryFileOrder executes the transfers as they are listed, except those that choices leave out. It reports whether that
// is a witness, and if so stores it as the result of the search.
func tryFileOrder(s *search, choices []Choice, policy lackOfMoneyPolicy) bool {
	exec := newExecution(s, choices)
	for !exec.hasEnded() {
		if !commitInFileOrder(s, exec, policy) || !exec.endPhase() {
			return false
		}
	}
	return s.accept(exec) == Found
}

// commitInFileOrder commits the transfers of an execution's present phase in their order. It returns false at a dead
// end, or if the steps run out.
func commitInFileOrder(s *search, exec *execution, policy lackOfMoneyPolicy) bool {
	waiting := map[int][]int{} // by sender: the transfers that lack the money
	stack := slices.Clone(s.model.phases[exec.phase].mayCommit)
	slices.Reverse(stack) // the first transfer is on top

	for len(stack) > 0 {
		transfer := stack[len(stack)-1]
		stack = stack[:len(stack)-1]
		from, to := s.model.transfers[transfer].item[sender], s.model.transfers[transfer].item[receiver]
		s.chargeSteps(4)

		switch {
		case s.isOutOfSteps():
			return false
		case !exec.mayStillCommit(transfer): // it has committed already, or is left out
		case exec.senderHasMoney(transfer):
			if !exec.commit(transfer) {
				return false
			}
			// The transfers that wait for the receiver's money come next.
			slices.Reverse(waiting[to])
			stack = append(stack, waiting[to]...)
			delete(waiting, to)
		case policy == waitForMoney:
			waiting[from] = append(waiting[from], transfer)
		}
	}
	return true
}
