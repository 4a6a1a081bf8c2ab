package statement

import (
	"slices"
	"time"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file finds the transfer that holds a lock which is left at the end of a set. Many nodes do not name it.
//
// Say three transfers of the locked item 1 run one after the other, with all nodes live. The first commits, the second
// and third are refused, and their other items are not locked. Then these two have met the lock, and the first holds
// it.

// findLockHolders notes, for each lock that is left, which transfers can hold it.
func (r nodeReader) findLockHolders() {
	for _, a := range lists.Filtered(r.ledger.accountsByItem(), (*account).isLocked) {
		a.lock.likelyHolders = r.likelyHolders(a)
		a.lock.provenHolder = r.provenHolder(a)
	}
}

// likelyHolders returns the transfers that most likely hold the lock that is left on an item. It starts with all
// transfers of the item and narrows them down clue by clue. It passes over a clue that would
// leave none.
func (r nodeReader) likelyHolders(a *account) []transferSide {
	diff := a.difference(a.finalBalance(a.lock.nodes[0]))
	// An unfinished transfer may leave the balance as if it had the opposite outcome: a failed debit of 3 leaves it
	// off by -3, and a committed one by +3.
	leftBalanceHalfway := func(side transferSide) bool {
		errorByTimes := [...]int64{never: side.change, once: -side.change}
		return !diff.isRight() && diff.explainedBy(errorByTimes[side.transfer.timesToApply])
	}
	unlocked := a.lastSeenUnlocked()
	endedAfterUnlocked := func(side transferSide) bool { return side.transfer.end >= unlocked }
	didNotMeetLock := func(side transferSide) bool { return !r.metLock(a, side) }
	wasSent := func(side transferSide) bool { return side.transfer.call.Attempts > 0 }
	clues := []func(transferSide) bool{
		a.lock.hasNamedHolder, // a node says so
		leftBalanceHalfway,    // the wrong balance points to it
		endedAfterUnlocked,    // an earlier transfer had released its lock
		didNotMeetLock,        // a transfer that the lock has turned away does not hold it
		wasSent,               // a transfer that no node got has locked nothing
	}

	holders := a.sides
	for _, clue := range clues {
		if narrowed := lists.Filtered(holders, clue); narrowed != nil {
			holders = narrowed
		}
	}

	// The transfers that were sent after another one had failed have met the lock already.
	firstFailed := slices.IndexFunc(holders, func(side transferSide) bool {
		return side.transfer.timesToApply == never
	})
	if firstFailed < 0 {
		return holders
	}
	failedAt := holders[firstFailed].transfer.end
	return lists.Filtered(holders, func(side transferSide) bool { return side.transfer.start <= failedAt })
}

// metLock reports whether a transfer was refused, and nothing but the lock of the account can be the reason.
func (r nodeReader) metLock(a *account, side transferSide) bool {
	l := r.ledger
	t := side.transfer
	if !t.inSet() || !t.call.Outcome.Refused() || l.account(a.otherItem(t)).lock != nil {
		return false
	}

	oneAfterAnother := l.set.Midflight == nil && l.set.Order != record.OrderFree
	quorum := r.timeline.Quorum[l.index.BatchOfCommand[t.position]]
	hadMajorities := lists.All(clustersOf(l.index, t), func(cluster int) bool { return quorum[cluster] })
	return oneAfterAnother && hadMajorities && !r.hasPartitions
}

// provenHolder returns the only transfer that can have locked the item of an account, or nil.
func (r nodeReader) provenHolder(a *account) *request {
	beganUnlocked := r.ledger.set.StartBalances == nil
	if len(a.sides) == 1 && a.lock.state != "" && beganUnlocked {
		return a.sides[0].transfer
	}

	// Otherwise it is the first transfer since the item was last seen unlocked, if all later ones have met its lock.
	unlocked := a.lastSeenUnlocked()
	since := lists.Filtered(a.sides, func(side transferSide) bool { return side.transfer.end >= unlocked })
	metLock := func(side transferSide) bool { return r.metLock(a, side) }
	if len(since) > 1 && !metLock(since[0]) && lists.All(since[1:], metLock) {
		return since[0].transfer
	}
	return nil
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
