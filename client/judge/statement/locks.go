package statement

import (
	"cmp"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file finds the items that are still locked at the end of a set.
//
// A node may list its locks, but it may also just count them. Then the item is inferred. Say n1 counts one lock, and
// item 1 is the only item of its cluster whose last read has failed. Then item 1 is the locked one.

// lock is what a transfer has left on an item at the end of the set.
type lock struct {
	state lockState
	nodes []string // on which the item is in that state

	// namedHolder is the request that a node names. It is zero if no node names one.
	namedHolder indexed.Request
	// holderID is the bank's own name for the holder, or "".
	holderID string
	// candidates are the transfers that can hold the lock.
	candidates []transferSide
	// holder is the named transfer or the only candidate. It is nil if the record does not decide.
	holder *request
}

// lockState says what is known to be left on an item. Each says more than the one before.
type lockState int

const (
	guessed  lockState = iota // the nodes only count what is left, and the item is a guess
	prepared                  // a follower may have no more than this, since many banks lock only on the leader
	locked
)

// hasNamedHolder reports whether a node names the transfer of a debit or credit as the holder of the lock.
func (k *lock) hasNamedHolder(side transferSide) bool {
	return k.namedHolder != (indexed.Request{}) && indexed.RequestOf(side.transfer.call) == k.namedHolder
}

// addLocks notes which items are still locked on the nodes on which a failed check has found locks or records at the
// end of the set. It leaves out a lock whose possible holder is from an earlier set, or may rightly keep it.
func (r nodeReader) addLocks() {
	l := r.ledger
	for i := range l.set.Nodes {
		n := &l.set.Nodes[i]
		failedCleanEnd := slices.ContainsFunc(l.failed, func(f finding.Finding) bool {
			return f.Kind == onnodes.KindCleanEnd && f.Node == n.ID
		})
		if failedCleanEnd || r.keptBankBusy(n) {
			r.addLocksOf(n)
		}
	}

	for _, a := range lists.Filtered(l.accountsByItem(), (*account).isLocked) {
		excused := slices.ContainsFunc(r.possibleHolders(a), func(side transferSide) bool {
			ofEarlierSet := !side.transfer.inSet()
			return ofEarlierSet || r.mayKeep(a.item, side.transfer).Lock
		})
		if excused {
			a.lock = nil
		}
	}
}

// keptBankBusy reports whether a node ends with prepared transfers, and the set has failed while it waited for those of
// its cluster.
func (r nodeReader) keptBankBusy(n *record.Node) bool {
	l := r.ledger
	waitedInVain := func(p record.Problem) bool {
		return p.Reason == outcome.OpenTransactions && p.Watched > 0 && slices.Contains(p.Clusters, n.Cluster)
	}
	return n.Prepared > 0 && l.index.LiveAndConnected(n.ID) && len(l.failed) > 0 && slices.ContainsFunc(l.set.Problems, waitedInVain)
}

// isLocked reports whether the account's item is left locked at the end of the set.
func (a *account) isLocked() bool { return a.lock != nil }

// addLocksOf adds the locks that one node has left. It takes their items from the node's lock table and log. If these
// name fewer than the node counts, it takes the items that have stopped answering.
func (r nodeReader) addLocksOf(n *record.Node) {
	named := map[int64]bool{}
	for _, held := range n.LockTable {
		holder := indexed.Request{Client: held.ClientID, Timestamp: held.Timestamp}
		a := r.ledger.account(held.Item)
		a.addLock(n.ID, locked, holder)
		a.lock.holderID = cmp.Or(a.lock.holderID, held.TxnID)
		named[held.Item] = true
	}

	// A log that shows more prepared transfers than the node counts has decisions that were not recognised.
	if entries := onnodes.PreparedEntries(n); len(entries) <= max(n.Prepared, n.UndoRecords) {
		for _, row := range entries {
			item := row.To
			if row.Role == "coordinator" {
				item = row.From
			}
			r.ledger.account(item).addLock(n.ID, prepared, requestOf(row))
			named[item] = true
		}
	}
	if len(named) >= max(n.Locks, n.Prepared) {
		return
	}

	stopped := r.stoppedAnswering(r.ledger.index.ClusterOfNode[n.ID])
	state := guessed // unless exactly as many items are unreadable as the node counts locks
	if len(stopped) == n.Locks && lists.All(stopped, (*account).unreadable) {
		state = locked
	}
	for _, a := range stopped {
		a.addLock(n.ID, state, indexed.Request{})
	}
}

// addLock notes that a node has left the account's item in some state. A state that says more replaces the others with
// their nodes. holder is the request that the node names, or zero. The first named holder stays.
func (a *account) addLock(node string, state lockState, holder indexed.Request) {
	a.lock = cmp.Or(a.lock, &lock{})
	if state > a.lock.state {
		a.lock.state = state
		a.lock.nodes = nil
	}
	if state == a.lock.state {
		a.lock.nodes = lists.Including(a.lock.nodes, node)
	}
	if a.lock.namedHolder == (indexed.Request{}) {
		a.lock.namedHolder = holder
	}
}

// stoppedAnswering returns the accounts of a cluster whose items cannot be read at the end. If there are none, it
// returns the accounts whose last transfer was turned away although no fault was in effect.
func (r nodeReader) stoppedAnswering(cluster int) []*account {
	index := r.ledger.index
	used := lists.Filtered(r.ledger.accountsByItem(), func(a *account) bool {
		owner, exists := index.OwnerAtEnd(a.item)
		return exists && owner == cluster && a.sides != nil
	})
	if unreadable := lists.Filtered(used, (*account).unreadable); unreadable != nil {
		return unreadable
	}

	return lists.Filtered(used, func(a *account) bool {
		last := a.sides[len(a.sides)-1].transfer.call
		turnedAway := !last.Withheld() && (last.Outcome.Refused() || !last.Outcome.Definite())
		return turnedAway && !index.FaultDuring(last.Start, last.End)
	})
}

// unreadable reports whether the last read of the account's item has failed.
func (a *account) unreadable() bool {
	return len(a.reads) > 0 && a.reads[len(a.reads)-1].call.Outcome != outcome.Value
}
