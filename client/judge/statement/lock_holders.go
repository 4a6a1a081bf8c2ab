package statement

import (
	"slices"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file finds the transfer that holds a lock which is left at the end of a set. Many nodes do not name it.
//
// Say three transfers of the locked item 1 run one after the other, with all nodes live. The first commits, the second
// and third are refused, and their other items are not locked. Then these two have met the lock, and the first holds
// it.

// findLockHolders notes, for each lock that is left, which transfers can hold it.
func (r nodeReader) findLockHolders() {
	for _, a := range lists.Filtered(r.ledger.accountsByItem(), (*account).isLocked) {
		a.lock.candidates = r.possibleHolders(a)
		a.lock.holder = r.onlyHolder(a)
	}
}

// possibleHolders returns the transfers that can hold the lock that is left on an item. It starts with all transfers of
// the item and narrows them down clue by clue. It passes over a clue that would leave none.
func (r nodeReader) possibleHolders(a *account) []transferSide {
	diff := a.difference(a.finalBalance(a.lock.nodes[0]))
	// An unfinished transfer may leave the balance as if it had the opposite outcome: a failed debit of 3 leaves it
	// off by -3, and a committed one by +3.
	leftBalanceHalfway := func(side transferSide) bool {
		errorByTimes := [...]int64{never: side.change, once: -side.change}
		return !diff.isRight() && diff.explainedBy(errorByTimes[side.transfer.timesToApply])
	}
	mayHaveKeptLock := r.keepsLockTest(a)
	didNotMeetLock := func(side transferSide) bool { return !r.metLock(a, side) }
	wasSent := func(side transferSide) bool { return side.transfer.call.Attempts > 0 }
	clues := []func(transferSide) bool{
		a.lock.hasNamedHolder, // a node says so
		leftBalanceHalfway,    // the wrong balance points to it
		mayHaveKeptLock,       // an earlier transfer had released its lock
		didNotMeetLock,        // a transfer that the lock has turned away does not hold it
		wasSent,               // a transfer that no node got has locked nothing
	}

	holders := a.sides
	for _, clue := range clues {
		if narrowed := lists.Filtered(holders, clue); narrowed != nil {
			holders = narrowed
		}
	}
	return holders
}

// keepsLockTest returns a test of whether a transfer can have left its lock on an account's item. One that had ended
// before the item was last seen unlocked cannot, unless a fault has delayed its prepare or its decision.
func (r nodeReader) keepsLockTest(a *account) func(transferSide) bool {
	unlocked := a.lastSeenUnlocked()
	return func(side transferSide) bool {
		t := side.transfer
		metFault := t.call.Kind == record.CrossCall && r.ledger.index.FaultDuring(t.start, t.end)
		return t.end >= unlocked || metFault
	}
}

// onlyHolder returns the transfer that a node names as the holder of an item's lock, or else the only one that can be
// the holder. It returns nil if there are several, or if it is only a guess that this item is locked.
func (r nodeReader) onlyHolder(a *account) *request {
	if len(a.lock.candidates) != 1 {
		return nil
	}

	only := a.lock.candidates[0]
	metLock := func(side transferSide) bool { return r.metLock(a, side) }
	hasTurnedOthersAway := !metLock(only) && slices.ContainsFunc(a.sides, metLock)
	beganUnlocked := r.ledger.set.StartBalances == nil
	isKnownToBeLocked := a.lock.state != guessed && beganUnlocked
	isProven := hasTurnedOthersAway || isKnownToBeLocked
	if a.lock.hasNamedHolder(only) {
		return only.transfer
	}
	if isProven && a.readThatMayHold() == nil && r.keepsLockTest(a)(only) {
		return only.transfer
	}
	return nil
}

// readThatMayHold returns the last read of the set that has returned an account's item, if all transfers of the item had
// ended by then. That read may have taken the lock that is left. Otherwise it returns nil.
func (a *account) readThatMayHold() *request {
	for _, read := range slices.Backward(a.reads) {
		isLater := func(side transferSide) bool { return side.transfer.end > read.start }
		if read.inSet() && read.call.Outcome == outcome.Value && !slices.ContainsFunc(a.sides, isLater) {
			return read
		}
	}
	return nil
}

// metLock reports whether a transfer was refused, and nothing but the lock of the account can be the reason.
func (r nodeReader) metLock(a *account, side transferSide) bool {
	l := r.ledger
	t := side.transfer
	other := l.account(a.otherItem(t))
	if !t.inSet() || !t.call.Outcome.Refused() || other.isLocked() {
		return false
	}

	quorum := r.timeline.Quorum[l.index.BatchOfCommand[t.position]]
	hadMajorities := lists.All(clustersOf(l.index, t), func(cluster int) bool { return quorum[cluster] })
	undisturbed := hadMajorities && !r.hasPartitions && faultsHaveEnded(l.set.Set.Commands[:t.position])
	return undisturbed && a.ranAlone(t) && other.ranAlone(t)
}

// faultsHaveEnded reports whether no mid-flight fault is in effect after some commands.
func faultsHaveEnded(commands []testset.Command) bool {
	for _, c := range slices.Backward(commands) {
		if c.EndsFaults() {
			break
		}
		if faults.Does(c.Kind, faults.Holds|faults.EndsProcess) {
			return false
		}
	}
	return true
}

// ranAlone reports whether no other transfer of an account's item was under way together with a transfer.
func (a *account) ranAlone(t *request) bool {
	return !slices.ContainsFunc(a.sides, func(side transferSide) bool {
		return side.transfer != t && side.transfer.start < t.end && t.start < side.transfer.end
	})
}

// lastSeenUnlocked returns when the latest request was sent that shows that the account's item was not locked.
func (a *account) lastSeenUnlocked() (at time.Duration) {
	for _, side := range a.sides {
		if side.transfer.call.Outcome == outcome.Committed {
			at = max(at, side.transfer.start)
		}
	}
	// If the last read has succeeded despite the lock, this bank lets reads pass locks, and they prove nothing.
	if !a.unreadable() {
		return at
	}

	for _, read := range a.reads {
		if read.call.Outcome == outcome.Value {
			at = max(at, read.start)
		}
	}
	return at
}
