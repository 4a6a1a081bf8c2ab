package witness

import (
	"slices"
)

// A depth-first search tries a move, and takes it back if it leads nowhere. It also skips the states that it has seen.
// So an execution logs every change of its state, and keeps a hash of that state up to date.

// oldValue is an entry of the undo log: a variable, and the value that it had.
type oldValue struct {
	variable *int64
	value    int64
}

// savepoint is a state of an execution that rollBack can return to.
type savepoint struct {
	undoEntries, steps int
	hash               int64
}

// savepoint returns the present state of the execution.
func (exec *execution) savepoint() savepoint {
	return savepoint{len(exec.undoLog), len(exec.steps), exec.hash}
}

// rollBack undoes all moves since a savepoint.
func (exec *execution) rollBack(to savepoint) {
	for _, old := range slices.Backward(exec.undoLog[to.undoEntries:]) {
		*old.variable = old.value
	}
	exec.undoLog = exec.undoLog[:to.undoEntries]
	exec.steps = exec.steps[:to.steps]
	exec.hash = to.hash
}

// set changes a variable of the execution, so that rollBack can restore it.
func (exec *execution) set(variable *int64, value int64) {
	exec.undoLog = append(exec.undoLog, oldValue{variable, *variable})
	*variable = value
}

// The parts of an execution's state that its hash covers.
const (
	hashPhase = iota
	hashBalance
	hashLowest
	hashCommitted
	hashObserved
)

// setHashed changes list[i] so that rollBack can restore it, and updates the hash. part says which list it is.
func (exec *execution) setHashed(part int, list []int64, i int, value int64) {
	if list[i] != value {
		exec.hash ^= hashOf(part, i, list[i]) ^ hashOf(part, i, value)
		exec.set(&list[i], value)
	}
}

// hashOf returns the hash of one value at one position of a part of the state. The hash of the state is the XOR of
// these.
func hashOf(part, position int, value int64) int64 {
	const bitsOfPart = 3
	place := uint64(position+1)<<bitsOfPart | uint64(part)
	return int64(mixBits(mixBits(place) + uint64(value)))
}

// mixBits scrambles the bits of a number. It is the finaliser of SplitMix64.
func mixBits(n uint64) uint64 {
	n = (n ^ n>>30) * 0xbf58476d1ce4e5b9
	n = (n ^ n>>27) * 0x94d049bb133111eb
	return n ^ n>>31
}
