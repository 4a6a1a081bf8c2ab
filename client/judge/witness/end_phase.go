package witness

import (
	"slices"
)

// This file ends a phase of an execution. When it ends, each transfer that has missed its last chance needs a reason,
// and each observation of balances that is due must have been made.
//
// For example, a transfer of 5 has not committed. If its sender had only 4 at some moment of the phase, the reason is
// lack of money. Otherwise it may have found an item locked. If neither can be, the execution is a dead end.
//
// A search skips the states that it has seen. It recognises them by a hash, which every step keeps up to date.

// endPhase goes on to the next phase. It returns false if a transfer would be left out without a reason, or an
// observation was not made in time.
func (exec *execution) endPhase() bool {
	ending := &exec.model.phases[exec.phase]

	lockedOut, ok := exec.closeTransfers(ending)
	if !ok {
		return false
	}

	// Some observations may first be made at this boundary, so try them now.
	for _, observation := range ending.observationsBeginning {
		exec.observeIfMatching(observation)
	}
	wasMissed := func(observation int) bool { return exec.observed[observation] == 0 } // it is 1 once it was made
	if slices.ContainsFunc(ending.observationsDue, wasMissed) || !exec.canAllBeLockedOut(ending, lockedOut) {
		return false
	}

	exec.advancePhase()
	return true
}

// closeTransfers settles the transfers that cannot commit after the ending phase. It leaves out those that have not
// committed. ok is false if one of them has no reason, has to commit, or is needed for the balances. lockedOut are
// those whose reason is a lock; the caller must check that some transfer can have held it.
func (exec *execution) closeTransfers(ending *phase) (lockedOut []int, ok bool) {
	for _, transfer := range ending.mayCommit {
		t := &exec.model.transfers[transfer]
		exec.search.chargeSteps(1)
		if hasLaterChance := t.lastPhase > int(exec.phase); hasLaterChance {
			continue
		}

		if exec.hasCommitted(transfer) {
			exec.dropCommitFromHash(transfer)
			continue
		}

		// Without this transfer, the others must still be able to give the observed balances.
		mustCommit := exec.choices[transfer] == Commit
		if mustCommit || !exec.useUpSlack(transfer, LeaveOut) {
			return nil, false
		}

		var reason Fate
		switch {
		case t.needsNoReason:
			reason = WithoutReason
		case exec.lowestInPhase[t.item[sender]] < t.amount:
			reason = NoMoney
		case t.mayAbortAtLock:
			reason = Locked
			lockedOut = append(lockedOut, transfer)
		default:
			return nil, false
		}
		exec.steps = append(exec.steps, step{transfer, reason})
	}
	return lockedOut, true
}

// dropCommitFromHash makes the hash of the state forget that a settled transfer has committed. From now on only the
// balances matter, so a search can skip a state that it has reached with other commits. The exception is a transfer
// whose commit decides whether a node may show it or another one as prepared.
func (exec *execution) dropCommitFromHash(transfer int) {
	if !exec.model.transfers[transfer].mattersAfterwards {
		exec.hash ^= hashOf(hashCommitted, transfer, 1) ^ hashOf(hashCommitted, transfer, 0)
	}
}

// advancePhase makes the next phase the present one. The lowest balances count only within one phase, so it starts them
// afresh.
func (exec *execution) advancePhase() {
	m := exec.model

	// Clear the entries of the old phase, so that they leave the hash.
	for _, transfer := range m.phases[exec.phase].mayCommit {
		exec.setHashed(hashLowest, exec.lowestInPhase, m.transfers[transfer].item[sender], 0)
	}

	exec.hash ^= hashOf(hashPhase, 0, exec.phase) // the hash includes each phase that has ended
	exec.set(&exec.phase, exec.phase+1)
	if exec.hasEnded() {
		return
	}

	// All balances that can pay every transfer are alike here. Capping them makes more states equal.
	for _, transfer := range m.phases[exec.phase].mayCommit {
		from := m.transfers[transfer].item[sender]
		exec.setHashed(hashLowest, exec.lowestInPhase, from, min(exec.balance[from], exec.largestRefusable[from]))
	}
}
