package witness

import (
	"slices"
)

// An execution may leave a transfer out because it was locked out: it found one of its two items (accounts) locked by
// another transfer of the same phase, which is a period in which transfers run concurrently. This file checks that some
// transfer can really have held each of these locks.
//
// For example, the transfers 1→2 and 2→3 within one cluster cannot both be locked out if there is no third, because
// neither has ever held a lock. The transfers 1→2 and 2→1 between two clusters can: each has locked its sender, and has
// found its receiver locked.

// canAllBeLockedOut reports whether each of some transfers can have found one of its items locked by another transfer
// of a phase. lockedOut must be ascending.
//
// A transfer that is not locked out can have held both its items. One that is locked out within a cluster has held
// none, because it takes both locks at once. One that is locked out between clusters can have held one item while it
// waited for the other.
//
// So treat the last kind as edges between items. All items of a connected component can have been held if one of them
// was held by a transfer that is not locked out. They can also have been held if the component has a cycle, which is a
// deadlock.
func (x *execution) canAllBeLockedOut(p *phase, lockedOut []int) bool {
	if len(lockedOut) == 0 {
		return true
	}
	m := x.model
	*x.stepsLeft -= len(m.start) + 4*len(p.active)

	components := newDisjointSets(len(m.start))
	var heldItems []int
	for _, transfer := range p.sent {
		t := &m.transfers[transfer]
		_, isLockedOut := slices.BinarySearch(lockedOut, transfer)

		closesCycle := false
		if isLockedOut && t.cross {
			closesCycle = !components.union(t.item[sender], t.item[receiver])
		}
		if !isLockedOut || closesCycle {
			heldItems = append(heldItems, t.item[:]...)
		}
	}
	for _, transfer := range p.active {
		if x.committed[transfer] == 1 { // it may have been sent in an earlier phase
			heldItems = append(heldItems, m.transfers[transfer].item[:]...)
		}
	}

	isHeld := make([]bool, len(m.start)) // by the root of a component
	for _, item := range heldItems {
		isHeld[components.find(item)] = true
	}

	for _, transfer := range lockedOut {
		items := m.transfers[transfer].item
		if !isHeld[components.find(items[sender])] && !isHeld[components.find(items[receiver])] {
			return false
		}
	}
	return true
}
