package witness

import (
	"slices"
)

// This file has the rules of an execution. A witness is an execution that explains all observed balances.
//
// An item is an account. Time is a sequence of phases, and within a phase, transfers may commit in any order. The rules
// are:
//   - A transfer commits at most once, in one of its phases, and only while its sender has the money.
//   - A transfer that does not commit needs a reason: it is excused, its sender had too little at some moment of its
//     phase, or another transfer held its lock.
//   - Each observation, which is a list of balances, matches at some moment of its period.
//
// Equations only find dead ends early. An equation says by how much the committed transfers must change an item between
// two observed balances. Its slack is the distance of that sum from the lowest and the highest sum that the undecided
// transfers can still give. If either distance is negative, the sum is out of reach.
//
// Every piece of work subtracts an estimate of its time from stepsLeft, the search's budget. The numbers in these
// estimates only weigh the pieces against each other.

// execution is the beginning of an execution. It has two moves, commit and endPhase, and these enforce all rules. Every
// strategy builds its witness with them, so none can find one that breaks a rule. Moves can be undone with rollBack.
type execution struct {
	model     *model
	stepsLeft *int
	choices   []Choice // by transfer: what this execution has to follow
	steps     []step   // what became of the transfers so far

	// All of this state is in int64, so that one undo log can restore it.
	phase   int64
	balance []int64 // by item
	// lowest is, by item, the lowest balance that a sender has had in this phase. It is capped at the item's ceiling,
	// the largest amount that the item may have to refuse. The cap makes states equal that differ in nothing that
	// matters.
	lowest, ceiling []int64
	committed       []int64 // by transfer: 0 or 1
	observed        []int64 // by observation: 1 once the balances have matched it
	// aboveLowest and belowHighest are, by equation, its remaining slack. See equation.slack.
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
	s.stepsLeft -= 8 * (transfers + items + len(m.observations))

	x := &execution{
		model: m, stepsLeft: &s.stepsLeft, choices: choices,
		balance:      slices.Clone(m.start),
		lowest:       make([]int64, items),
		ceiling:      make([]int64, items),
		committed:    make([]int64, transfers),
		observed:     make([]int64, len(m.observations)),
		aboveLowest:  make([]int64, equations),
		belowHighest: make([]int64, equations),
	}

	for i := range m.transfers {
		if t := &m.transfers[i]; choices[i] != Commit && !t.excused {
			x.ceiling[t.item[sender]] = max(x.ceiling[t.item[sender]], t.amount)
		}
	}
	for i := range m.equations {
		x.aboveLowest[i], x.belowHighest[i] = m.equations[i].slack(choices)
	}
	return x
}

// hasEnded reports whether all phases have ended, so that the execution is a witness.
func (x *execution) hasEnded() bool { return int(x.phase) == len(x.model.phases) }

// mayStillCommit reports whether a transfer has not committed yet, and is not chosen to be left out.
func (x *execution) mayStillCommit(transfer int) bool {
	return x.committed[transfer] == 0 && x.choices[transfer] != LeaveOut
}

// senderHasMoney reports whether the sender of a transfer has its amount now.
func (x *execution) senderHasMoney(transfer int) bool {
	t := &x.model.transfers[transfer]
	return x.balance[t.item[sender]] >= t.amount
}

// commit executes a transfer that may still commit, and whose sender has the money. It returns false if an equation can
// no longer hold.
func (x *execution) commit(transfer int) bool {
	t := &x.model.transfers[transfer]
	*x.stepsLeft -= 8

	x.steps = append(x.steps, step{transfer, Committed})
	x.setHashed(hashCommitted, x.committed, transfer, 1)
	for side, item := range t.item {
		x.setHashed(hashBalance, x.balance, item, x.balance[item]+t.change(side))
	}
	from := t.item[sender]
	x.setHashed(hashLowest, x.lowest, from, min(x.lowest[from], x.balance[from]))

	for _, item := range t.item {
		*x.stepsLeft -= len(x.model.watchers[item])
		for _, watcher := range x.model.watchers[item] { // the item's observations that can be made mid-phase
			if x.awaits(watcher.observation) {
				x.observeIfMatching(watcher.observation)
			}
		}
	}
	return x.useUpSlack(transfer, true)
}

// useUpSlack narrows the sums that the balance equations of a transfer's two items can still reach, once it is known
// whether the transfer commits. It reports whether both can still hold. It does nothing if the transfer's choice was
// fixed beforehand.
func (x *execution) useUpSlack(transfer int, commits bool) bool {
	if x.choices[transfer] != Undecided {
		return true
	}

	t := &x.model.transfers[transfer]
	for side, equation := range t.equation {
		if equation == noEquation {
			continue
		}

		// Committing a credit or omitting a debit raises the lowest sum. The opposite lowers the highest.
		slack := &x.belowHighest[equation]
		if raisesSum := commits == (side == receiver); raisesSum {
			slack = &x.aboveLowest[equation]
		}
		x.set(slack, *slack-t.amount)
		if *slack < 0 {
			return false
		}
	}
	return true
}

// awaits reports whether an observation can be made now, and has not been made yet.
func (x *execution) awaits(observation int) bool {
	return x.observed[observation] == 0 && x.model.observations[observation].after < int(x.phase)
}

// observeIfMatching marks an observation as made if all its balances match now. Making it later would never help.
func (x *execution) observeIfMatching(observation int) {
	o := &x.model.observations[observation]
	// Begin with the balance that differed last time, because it most likely still does.
	for range o.balances {
		if !x.matches(&o.balances[o.lastMismatch]) {
			return
		}
		o.lastMismatch = (o.lastMismatch + 1) % len(o.balances)
	}
	x.setHashed(hashObserved, x.observed, observation, 1)
}

// matches reports whether an item has an observed balance now, if need be with one transfer that is only prepared.
func (x *execution) matches(observed *observedBalance) bool {
	*x.stepsLeft--
	difference := observed.value - x.balance[observed.item]
	if difference == 0 {
		return true
	}

	*x.stepsLeft -= len(observed.prepared)
	return slices.ContainsFunc(observed.prepared, func(prepared term) bool {
		return prepared.change == difference && x.committed[prepared.transfer] == 0
	})
}

// endPhase goes on to the next phase. It returns false if a transfer would be left out without a reason, or an
// observation was not made in time.
func (x *execution) endPhase() bool {
	m := x.model
	ending := &m.phases[x.phase]

	lockedOut, ok := x.leaveOutTheRest(ending)
	if !ok {
		return false
	}

	for _, observation := range ending.opening { // their periods begin here, and those in ending.closing end
		x.observeIfMatching(observation)
	}
	wasMissed := func(observation int) bool { return x.observed[observation] == 0 }
	if slices.ContainsFunc(ending.closing, wasMissed) || !x.canAllBeLockedOut(ending, lockedOut) {
		return false
	}

	for _, transfer := range ending.active {
		x.setHashed(hashLowest, x.lowest, m.transfers[transfer].item[sender], 0)
	}
	// The lowest balances are cleared above, and start afresh below, because they count only within one phase.
	x.hash ^= hashOf(hashPhase, 0, x.phase)
	x.set(&x.phase, x.phase+1)
	if x.hasEnded() {
		return true
	}

	for _, transfer := range m.phases[x.phase].active {
		from := m.transfers[transfer].item[sender]
		x.setHashed(hashLowest, x.lowest, from, min(x.balance[from], x.ceiling[from]))
	}
	return true
}

// leaveOutTheRest gives a reason to each transfer that has not committed, and cannot commit after this phase. lockedOut
// are the transfers that only a lock can excuse. ok is false if a transfer has no reason, or must commit.
func (x *execution) leaveOutTheRest(ending *phase) (lockedOut []int, ok bool) {
	for _, transfer := range ending.active {
		t := &x.model.transfers[transfer]
		*x.stepsLeft--
		if t.last > int(x.phase) {
			continue
		}

		if x.committed[transfer] == 1 {
			if !t.mayShowAsPrepared { // from now on only the balances matter, so take the commit out of the hash
				x.hash ^= hashOf(hashCommitted, transfer, 0) ^ hashOf(hashCommitted, transfer, 1)
			}
			continue
		}
		if x.choices[transfer] == Commit || !x.useUpSlack(transfer, false) {
			return nil, false
		}

		var reason Fate
		switch {
		case t.excused:
			reason = WithoutReason
		case x.lowest[t.item[sender]] < t.amount:
			reason = NoMoney
		case t.lockable:
			reason = Locked
			lockedOut = append(lockedOut, transfer)
		default:
			return nil, false
		}
		x.steps = append(x.steps, step{transfer, reason})
	}
	return lockedOut, true
}
