package statement

import (
	"slices"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// lock is what a transfer has left on an item at the end of the set.
type lock struct {
	nodes []string
	// state is "locked" or "prepared". It is "" if the nodes only count their locks, and the item is a guess.
	state string
	// owner is the request that a node names as the holder. It is zero if no node does.
	owner indexed.Request
	// holders are the transfers that most likely hold the lock.
	holders []entry
	// soleHolder is the only transfer that can have taken the lock, or nil.
	soleHolder *request
}

// isOwnedBy reports whether a node names the transfer of an entry as the holder of the lock.
func (k *lock) isOwnedBy(e entry) bool {
	return k.owner != (indexed.Request{}) && indexed.RequestOf(e.transfer.call) == k.owner
}

// addLocks notes which items are still locked on the nodes on which a failed check has found locks or records at the
// end of the set. It leaves out a lock whose likely holder is from an earlier set, or may rightly keep it.
func (r nodeReader) addLocks() {
	l := r.ledger
	for i := range l.set.Nodes {
		n := &l.set.Nodes[i]
		hasLeftovers := slices.ContainsFunc(l.failed, func(f finding.Finding) bool {
			return f.Kind == onnodes.KindCleanEnd && f.Node == n.ID
		})
		if hasLeftovers {
			r.addLocksOf(n)
		}
	}

	for _, a := range lists.Filtered(l.accountsByItem(), (*account).isLocked) {
		excused := slices.ContainsFunc(r.likelyHolders(a), func(e entry) bool {
			ofEarlierSet := e.transfer.position < 0
			return ofEarlierSet || r.mayKeep(a.item, e.transfer).Lock
		})
		if excused {
			a.lock = nil
		}
	}
}

// isLocked reports whether the account's item is left locked at the end of the set.
func (a *account) isLocked() bool { return a.lock != nil }

// findLockHolders notes, for each lock that is left, which transfers can hold it.
func (r nodeReader) findLockHolders() {
	for _, a := range lists.Filtered(r.ledger.accountsByItem(), (*account).isLocked) {
		a.lock.holders = r.likelyHolders(a)
		a.lock.soleHolder = r.soleHolder(a)
	}
}

// addLocksOf adds the locks that one node has left. It takes their items from the node's lock table and log. If these
// name fewer than the node counts, it takes the items that have stopped answering.
func (r nodeReader) addLocksOf(n *record.Node) {
	named := map[int64]bool{}
	for _, held := range n.LockTable {
		owner := indexed.Request{Client: held.ClientID, Timestamp: held.Timestamp}
		r.ledger.account(held.Item).addLock(n.ID, "locked", owner)
		named[held.Item] = true
	}

	// A log that shows more prepared transfers than the node counts has decisions that were not recognised.
	if prepared := onnodes.PreparedEntries(n); len(prepared) <= max(n.Prepared, n.UndoRecords) {
		for _, row := range prepared {
			item := row.To
			if row.Role == "coordinator" {
				item = row.From
			}
			r.ledger.account(item).addLock(n.ID, "prepared", requestOf(row))
			named[item] = true
		}
	}
	if len(named) >= max(n.Locks, n.Prepared) {
		return
	}

	stopped := r.stoppedAnswering(r.ledger.index.ClusterOfNode[n.ID])
	state := ""
	if len(stopped) == n.Locks && lists.All(stopped, (*account).unreadable) {
		state = "locked"
	}
	for _, a := range stopped {
		a.addLock(n.ID, state, indexed.Request{})
	}
}

// addLock notes that a node has left a lock on the account's item. state is "locked" or "prepared", or "" if the lock
// is only guessed; a known state replaces a guess with its nodes. owner is the request that the node names as the
// holder, or zero. The first owner stays.
func (a *account) addLock(node, state string, owner indexed.Request) {
	replacesGuess := a.lock != nil && a.lock.state == "" && state != ""
	if a.lock == nil || replacesGuess {
		a.lock = &lock{state: state}
	}
	if a.lock.owner == (indexed.Request{}) {
		a.lock.owner = owner
	}
	a.lock.nodes = lists.Including(a.lock.nodes, node)
}

// stoppedAnswering returns the accounts of a cluster whose items cannot be read at the end. If there are none, it
// returns the accounts whose last transfer was turned away although no fault was in effect.
func (r nodeReader) stoppedAnswering(cluster int) []*account {
	index := r.ledger.index
	used := lists.Filtered(r.ledger.accountsByItem(), func(a *account) bool {
		owner, exists := index.OwnerAtEnd(a.item)
		return exists && owner == cluster && a.entries != nil
	})
	if unreadable := lists.Filtered(used, (*account).unreadable); unreadable != nil {
		return unreadable
	}

	return lists.Filtered(used, func(a *account) bool {
		last := a.entries[len(a.entries)-1].transfer.call
		turnedAway := last.Outcome.Refused() || !last.Outcome.Definite()
		return turnedAway && !index.FaultDuring(last.Start, last.End)
	})
}

// unreadable reports whether the last read of the account's item has failed.
func (a *account) unreadable() bool {
	return len(a.reads) > 0 && a.reads[len(a.reads)-1].call.Outcome != outcome.Value
}

// lastSeenUnlocked returns when the latest request was sent that shows that the account's item was not locked.
func (a *account) lastSeenUnlocked() (at time.Duration) {
	for _, e := range a.entries {
		if e.transfer.call.Outcome == outcome.Committed {
			at = max(at, e.transfer.start)
		}
	}
	if !a.unreadable() { // in this bank reads pass a lock
		return at
	}

	for _, read := range a.reads {
		if read.call.Outcome == outcome.Value {
			at = max(at, read.start)
		}
	}
	return at
}

// likelyHolders returns the transfers that most likely hold the lock that is left on an item. It narrows them down by
// these clues, passing over any that would leave none: a node names it as the holder, it explains the wrong balance, it
// ended after the item was last seen unlocked, it was not refused at the lock, and it was sent. Last, it drops the ones
// sent after another had failed.
func (r nodeReader) likelyHolders(a *account) []entry {
	off := a.difference(a.finalBalance(a.lock.nodes[0]))
	leftBalanceHalfway := func(e entry) bool {
		oppositeOutcome := (1 - 2*e.transfer.times) * e.change
		return !off.explainedBy(0) && off.explainedBy(oppositeOutcome)
	}
	unlocked := a.lastSeenUnlocked()
	endedAfterUnlocked := func(e entry) bool { return e.transfer.end >= unlocked }
	didNotMeetLock := func(e entry) bool { return !r.metLock(a, e) }
	wasSent := func(e entry) bool { return e.transfer.call.Attempts > 0 }
	clues := []func(entry) bool{a.lock.isOwnedBy, leftBalanceHalfway, endedAfterUnlocked, didNotMeetLock, wasSent}

	holders := a.entries
	for _, clue := range clues {
		if narrowed := lists.Filtered(holders, clue); narrowed != nil {
			holders = narrowed
		}
	}

	// The transfers that were sent after another one had failed have met the lock already.
	firstFailed := slices.IndexFunc(holders, func(e entry) bool { return e.transfer.times == 0 })
	if firstFailed < 0 {
		return holders
	}
	return lists.Filtered(holders, func(e entry) bool { return e.transfer.start <= holders[firstFailed].transfer.end })
}

// metLock reports whether a transfer was refused, and nothing but the lock of the account can be the reason.
func (r nodeReader) metLock(a *account, e entry) bool {
	l := r.ledger
	t := e.transfer
	if t.position < 0 || !t.call.Outcome.Refused() || l.account(a.otherItem(t)).lock != nil {
		return false
	}

	oneAfterAnother := l.set.Midflight == nil && l.set.Order != record.OrderFree
	quorum := r.timeline.Quorum[l.index.BatchOfCommand[t.position]]
	hadMajorities := lists.All(clustersOf(l.index, t), func(cluster int) bool { return quorum[cluster] })
	return oneAfterAnother && hadMajorities && !r.hasPartitions
}

// soleHolder returns the only transfer that can have locked the item of an account, or nil.
func (r nodeReader) soleHolder(a *account) *request {
	beganUnlocked := r.ledger.set.StartBalances == nil
	if len(a.entries) == 1 && a.lock.state != "" && beganUnlocked {
		return a.entries[0].transfer
	}

	unlocked := a.lastSeenUnlocked()
	since := lists.Filtered(a.entries, func(e entry) bool { return e.transfer.end >= unlocked })
	metLock := func(e entry) bool { return r.metLock(a, e) }
	if len(since) > 1 && !metLock(since[0]) && lists.All(since[1:], metLock) {
		return since[0].transfer
	}
	return nil
}
