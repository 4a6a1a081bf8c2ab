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

// This file finds the items that are still locked at the end of a set, and the transfers that hold these locks. It
// works on accounts: each has the entries (debits and credits) and the reads of one item.
//
// A node may list its locks with their holders, but it may also just count them. Then both the item and the holder are
// inferred. Say three transfers of item 1 run one after the other, with all nodes live. The first commits, the second
// and third are refused, and their other items are not locked. Then these two have met the lock, and the first holds
// it.

// lock is what a transfer has left on an item at the end of the set.
type lock struct {
	nodes []string
	// state is "locked" or "prepared". It is "" if the nodes only count their locks, and the item is a guess.
	state string

	// There are three kinds of knowledge about the transfer that holds the lock.

	// namedHolder is the request that a node names. It is zero if no node names one.
	namedHolder indexed.Request
	// likelyHolders are the best guesses.
	likelyHolders []entry
	// provenHolder is the only transfer that can have taken the lock, or nil.
	provenHolder *request
}

// hasNamedHolder reports whether a node names the transfer of an entry as the holder of the lock.
func (k *lock) hasNamedHolder(e entry) bool {
	return k.namedHolder != (indexed.Request{}) && indexed.RequestOf(e.transfer.call) == k.namedHolder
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
		a.lock.likelyHolders = r.likelyHolders(a)
		a.lock.provenHolder = r.provenHolder(a)
	}
}

// addLocksOf adds the locks that one node has left. It takes their items from the node's lock table and log. If these
// name fewer than the node counts, it takes the items that have stopped answering.
func (r nodeReader) addLocksOf(n *record.Node) {
	named := map[int64]bool{}
	for _, held := range n.LockTable {
		holder := indexed.Request{Client: held.ClientID, Timestamp: held.Timestamp}
		r.ledger.account(held.Item).addLock(n.ID, "locked", holder)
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
	state := "" // a guess, unless exactly as many items are unreadable as the node counts locks
	if len(stopped) == n.Locks && lists.All(stopped, (*account).unreadable) {
		state = "locked"
	}
	for _, a := range stopped {
		a.addLock(n.ID, state, indexed.Request{})
	}
}

// addLock notes that a node has left a lock on the account's item. state is "locked" or "prepared", or "" if the lock
// is only guessed; a known state replaces a guess with its nodes. holder is the request that the node names, or zero.
// The first named holder stays.
func (a *account) addLock(node, state string, holder indexed.Request) {
	replacesGuess := a.lock != nil && a.lock.state == "" && state != ""
	if a.lock == nil || replacesGuess {
		a.lock = &lock{state: state}
	}
	if a.lock.namedHolder == (indexed.Request{}) {
		a.lock.namedHolder = holder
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

// likelyHolders returns the transfers that most likely hold the lock that is left on an item. It starts with all
// transfers of the item and narrows them down clue by clue. It passes over a clue that would
// leave none.
func (r nodeReader) likelyHolders(a *account) []entry {
	off := a.difference(a.finalBalance(a.lock.nodes[0]))
	// An unfinished transfer may leave the balance as if it had the opposite outcome: a failed debit of 3 leaves it
	// off by -3, and a committed one by +3.
	leftBalanceHalfway := func(e entry) bool {
		oppositeOutcome := (1 - 2*e.transfer.times) * e.change // times is 0 if it has failed, and 1 if it has committed
		return !off.explainedBy(0) && off.explainedBy(oppositeOutcome)
	}
	unlocked := a.lastSeenUnlocked()
	endedAfterUnlocked := func(e entry) bool { return e.transfer.end >= unlocked }
	didNotMeetLock := func(e entry) bool { return !r.metLock(a, e) }
	wasSent := func(e entry) bool { return e.transfer.call.Attempts > 0 }
	clues := []func(entry) bool{
		a.lock.hasNamedHolder, // a node says so
		leftBalanceHalfway,    // the wrong balance points to it
		endedAfterUnlocked,    // an earlier transfer had released its lock
		didNotMeetLock,        // a transfer that the lock has turned away does not hold it
		wasSent,               // a transfer that no node got has locked nothing
	}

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

// provenHolder returns the only transfer that can have locked the item of an account, or nil.
func (r nodeReader) provenHolder(a *account) *request {
	beganUnlocked := r.ledger.set.StartBalances == nil
	if len(a.entries) == 1 && a.lock.state != "" && beganUnlocked {
		return a.entries[0].transfer
	}

	// Otherwise it is the first transfer since the item was last seen unlocked, if all later ones have met its lock.
	unlocked := a.lastSeenUnlocked()
	since := lists.Filtered(a.entries, func(e entry) bool { return e.transfer.end >= unlocked })
	metLock := func(e entry) bool { return r.metLock(a, e) }
	if len(since) > 1 && !metLock(since[0]) && lists.All(since[1:], metLock) {
		return since[0].transfer
	}
	return nil
}
