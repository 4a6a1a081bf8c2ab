package witness

import (
	"slices"
)

// This file checks the excuse that a transfer was locked out: it found one of its two items locked. Some other transfer
// of the same phase must have been able to hold that lock.
//
// For example, the transfers 1→2 and 2→3 within one cluster cannot both be locked out if there is no third, because
// neither has ever held a lock. The transfers 1→2 and 2→1 between two clusters can: each has locked its sender, and has
// found its receiver locked.

// canAllBeLockedOut reports whether each of some transfers can have found one of its items locked by another transfer
// of a phase. lockedOut must be ascending.
func (exec *execution) canAllBeLockedOut(p *phase, lockedOut []int) bool {
	if len(lockedOut) == 0 {
		return true
	}
	exec.search.chargeSteps(len(exec.model.start) + 4*len(p.mayCommit))

	mayHaveBeenHeld := exec.possiblyHeldItems(p, lockedOut)
	for _, transfer := range lockedOut {
		items := exec.model.transfers[transfer].item
		if metLock := mayHaveBeenHeld(items[sender]) || mayHaveBeenHeld(items[receiver]); !metLock {
			return false
		}
	}
	return true
}

// possiblyHeldItems returns a test of whether some transfer can have held the lock of an item during a phase. There are
// three kinds of transfer:
//   - One that is not locked out can have held both its items.
//   - One that is locked out within a cluster has held none, because it takes both locks at once.
//   - One that is locked out between clusters can have held one item, if the other item was held.
//
// So the third kind links its two items: if one item of a linked component was held, all can have been. They can also
// all have been held if the links form a cycle, which is a deadlock.
func (exec *execution) possiblyHeldItems(p *phase, lockedOut []int) func(item int) bool {
	m := exec.model
	linked := newDisjointSets(len(m.start))
	var heldItems []int

	for _, transfer := range p.sent {
		t := &m.transfers[transfer]
		switch _, isLockedOut := slices.BinarySearch(lockedOut, transfer); {
		case !isLockedOut:
			heldItems = append(heldItems, t.item[:]...)
		case t.crossShard:
			wereApart := linked.union(t.item[sender], t.item[receiver])
			if closesCycle := !wereApart; closesCycle {
				heldItems = append(heldItems, t.item[:]...)
			}
		}
	}
	for _, transfer := range p.mayCommit {
		if exec.hasCommitted(transfer) { // it may have been sent in an earlier phase
			heldItems = append(heldItems, m.transfers[transfer].item[:]...)
		}
	}

	isHeld := make([]bool, len(m.start)) // by the root of a component
	for _, item := range heldItems {
		isHeld[linked.find(item)] = true
	}
	return func(item int) bool { return isHeld[linked.find(item)] }
}
