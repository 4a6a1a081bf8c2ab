package witness

import (
	"slices"
)

// This file has the rules of an execution of some transfers. One that keeps them to the end is a witness: it explains
// all observed balances.
//
// Time is a sequence of phases, and within a phase, transfers may commit in any order. The rules are:
//   - A transfer commits at most once, in one of its phases, and only while its sender has the money.
//   - A transfer that does not commit needs a reason, unless it is exempt. Either its sender had too little at some
//     moment of its phase, or another transfer held its lock.
//   - Each observation, which is a list of balances of items, matches at some moment of its period.

// execution is an execution in progress. It has two moves, commit and endPhase, and these enforce the rules. Every
// strategy builds its witness with them. Moves can be undone with rollBack.
type execution struct {
	search  *search
	model   *model
	choices []Choice // by transfer: what this execution has to follow
	steps   []step   // what became of the transfers so far

	// largestRefusable is, by item, the largest amount that it may have to refuse for lack of money.
	largestRefusable []int64

	// The state that moves change is all in int64, so that one undo log can restore it.
	phase     int64
	balance   []int64 // by item
	committed []int64 // by transfer: 1 once it has committed
	observed  []int64 // by observation: 1 once the balances have matched it
	// lowestInPhase is, by item, the lowest balance that a sender has had in this phase. It is capped at
	// largestRefusable: higher balances justify no refusal, so states that differ only in them get the same hash.
	lowestInPhase []int64
	// aboveLowest and belowHighest are, by equation, its remaining slack. See useUpSlack.
	aboveLowest, belowHighest []int64

	hash    int64 // of all the state that later moves depend on
	undoLog []oldValue
}

// step says what became of one transfer.
type step struct {
	transfer int
	fate     Fate
}

// newExecution returns an execution at the start, before phase 0 has ended.
func newExecution(s *search, choices []Choice) *execution {
	m := s.model
	items, transfers, equations := len(m.start), len(m.transfers), len(m.equations)
	s.chargeSteps(8 * (transfers + items + len(m.observations)))

	exec := &execution{
		search: s, model: m, choices: choices,
		balance:          slices.Clone(m.start),
		lowestInPhase:    make([]int64, items),
		largestRefusable: make([]int64, items),
		committed:        make([]int64, transfers),
		observed:         make([]int64, len(m.observations)),
		aboveLowest:      make([]int64, equations),
		belowHighest:     make([]int64, equations),
	}

	for i := range m.transfers {
		t := &m.transfers[i]
		if mayNeedReason := choices[i] != Commit && !t.needsNoReason; mayNeedReason {
			from := t.item[sender]
			exec.largestRefusable[from] = max(exec.largestRefusable[from], t.amount)
		}
	}
	for i := range m.equations {
		exec.aboveLowest[i], exec.belowHighest[i] = m.equations[i].slack(choices)
	}
	return exec
}

// hasEnded reports whether all phases have ended, so that the execution is a witness.
func (exec *execution) hasEnded() bool { return int(exec.phase) == len(exec.model.phases) }

// hasCommitted reports whether a transfer has committed so far.
func (exec *execution) hasCommitted(transfer int) bool { return exec.committed[transfer] == 1 }

// mayStillCommit reports whether a transfer has not committed yet, and is not chosen to be left out.
func (exec *execution) mayStillCommit(transfer int) bool {
	return !exec.hasCommitted(transfer) && exec.choices[transfer] != LeaveOut
}

// senderHasMoney reports whether the sender of a transfer has its amount now.
func (exec *execution) senderHasMoney(transfer int) bool {
	t := &exec.model.transfers[transfer]
	return exec.balance[t.item[sender]] >= t.amount
}

// commit executes a transfer that may still commit, and whose sender has the money. It returns false if an observed
// balance is out of reach afterwards.
func (exec *execution) commit(transfer int) bool {
	t := &exec.model.transfers[transfer]
	exec.search.chargeSteps(8)

	exec.steps = append(exec.steps, step{transfer, Committed})
	exec.setHashed(hashCommitted, exec.committed, transfer, 1)
	for side, item := range t.item {
		exec.setHashed(hashBalance, exec.balance, item, exec.balance[item]+t.change(side))
	}
	from := t.item[sender]
	exec.setHashed(hashLowest, exec.lowestInPhase, from, min(exec.lowestInPhase[from], exec.balance[from]))

	// An observation in the middle of a phase, such as a read, may have seen the new balances.
	for _, item := range t.item {
		exec.search.chargeSteps(len(exec.model.midPhaseBalances[item]))
		for _, wanted := range exec.model.midPhaseBalances[item] {
			if exec.awaits(wanted.observation) {
				exec.observeIfMatching(wanted.observation)
			}
		}
	}
	return exec.useUpSlack(transfer, Commit)
}

// useUpSlack notes the choice for a transfer in the equations of its two items, and reports whether both can still
// hold. This only finds dead ends early.
//
// An equation says by how much an item must change between two observed balances. Say that is -3, and the undecided
// transfers can give from -5 to +2. Then aboveLowest is 2. Leaving out a debit of 5 would make it negative.
func (exec *execution) useUpSlack(transfer int, choice Choice) bool {
	if isInSlackAlready := exec.choices[transfer] != Undecided; isInSlackAlready {
		return true
	}

	t := &exec.model.transfers[transfer]
	for side, equation := range t.equation {
		if equation == noEquation {
			continue
		}

		// Committing a credit or leaving out a debit raises the lowest sum. The opposite lowers the highest.
		slack := &exec.belowHighest[equation]
		commits, isCredit := choice == Commit, side == receiver
		if raisesLowest := commits == isCredit; raisesLowest {
			slack = &exec.aboveLowest[equation]
		}
		exec.set(slack, *slack-t.amount)
		if *slack < 0 {
			return false
		}
	}
	return true
}

// awaits reports whether an observation can be made now, and has not been made yet.
func (exec *execution) awaits(observation int) bool {
	return exec.observed[observation] == 0 && exec.model.observations[observation].afterPhase < int(exec.phase)
}

// observeIfMatching marks an observation as made if all its balances match now. Making it later would never help.
func (exec *execution) observeIfMatching(observation int) {
	o := &exec.model.observations[observation]
	// Begin with the balance that differed last time, because it most likely still does.
	for range o.balances {
		if !exec.matches(&o.balances[o.lastMismatch]) {
			return
		}
		o.lastMismatch = (o.lastMismatch + 1) % len(o.balances)
	}
	exec.setHashed(hashObserved, exec.observed, observation, 1)
}

// matches reports whether an item has an observed balance now, if need be with one transfer that is only prepared.
func (exec *execution) matches(observed *observedBalance) bool {
	exec.search.chargeSteps(1)
	difference := observed.value - exec.balance[observed.item]
	if difference == 0 {
		return true
	}

	exec.search.chargeSteps(len(observed.prepared))
	return slices.ContainsFunc(observed.prepared, func(prepared term) bool {
		return prepared.change == difference && !exec.hasCommitted(prepared.transfer) &&
			!exec.hasLostLock(prepared.transfer, observed.rivals)
	})
}

// hasLostLock reports whether a rival has committed that was sent after a transfer's last chance to take their lock.
func (exec *execution) hasLostLock(transfer int, rivals []term) bool {
	exec.search.chargeSteps(len(rivals))

	given := exec.model.problem.Transfers
	return slices.ContainsFunc(rivals, func(rival term) bool {
		return exec.hasCommitted(rival.transfer) && given[rival.transfer].SentIn > given[transfer].LastLockPhase
	})
}
