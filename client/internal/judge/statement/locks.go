package statement

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// lock is what a transfer has left on an item.
type lock struct {
	nodes []string
	// state is "locked" or "prepared" if a node names the item, or counts a lock for each that has stopped answering.
	// Otherwise it is "".
	state string
	// owner is zero unless a node names it.
	owner indexed.Request
}

// findLocks finds the items that stay locked on the nodes that should have nothing left.
func (l *ledger) findLocks(f *onnodes.Evidence) {
	l.orderly = l.Set.Midflight == nil && l.Set.Order != record.OrderFree && !faults.Cuts.In(&l.Set.Set)
	for i := range l.Set.Nodes {
		n := &l.Set.Nodes[i]
		unclean := func(c finding.Finding) bool { return c.Kind == onnodes.KindCleanEnd && c.Node == n.ID }
		if slices.ContainsFunc(l.failed, unclean) {
			l.findLocksOn(n)
		}
	}
	for _, a := range l.sorted() {
		excused := func(e entry) bool {
			return e.position < 0 || mayKeep(f, a.item, e.request).Lock
		}
		if a.lock != nil && slices.ContainsFunc(l.holders(a), excused) {
			a.lock = nil // it may be held rightly, or be the mistake of an earlier set
		}
	}
}

func (l *ledger) findLocksOn(n *record.Node) {
	named := map[int64]bool{}
	add := func(item int64, state string, owner indexed.Request) {
		a := l.account(item)
		if a.lock == nil || a.lock.state == "" && state != "" {
			a.lock = &lock{state: state}
		}
		if a.lock.owner == (indexed.Request{}) {
			a.lock.owner = owner
		}
		a.lock.nodes, named[item] = lists.Including(a.lock.nodes, n.ID), true
	}
	for _, held := range n.LockTable {
		add(held.Item, "locked", indexed.Request{Client: held.ClientID, Timestamp: held.Timestamp})
	}
	// A log that shows more than the node counts has decisions that were not recognised.
	if prepared := onnodes.PreparedEntries(n); len(prepared) <= max(n.Prepared, n.UndoRecords) {
		for _, row := range prepared {
			item := row.To
			if row.Role == "coordinator" {
				item = row.From
			}
			add(item, "prepared", requestOf(row))
		}
	}
	if len(named) >= max(n.Locks, n.Prepared) {
		return
	}
	stopped, state := l.stoppedAnswering(l.ClusterOfNode[n.ID]), ""
	if len(stopped) == n.Locks && lists.All(stopped, (*account).unreadable) {
		state = "locked"
	}
	for _, a := range stopped {
		add(a.item, state, indexed.Request{})
	}
}

// stoppedAnswering returns the items of a cluster that cannot be read at the end, or else those whose last transfer was
// turned away without a fault.
func (l *ledger) stoppedAnswering(cluster int) []*account {
	used := lists.Filtered(l.sorted(), func(a *account) bool {
		home, exists := l.OwnerAtEnd(a.item)
		return exists && home == cluster && a.entries != nil
	})
	if unreadable := lists.Filtered(used, (*account).unreadable); unreadable != nil {
		return unreadable
	}
	return lists.Filtered(used, func(a *account) bool {
		last := a.entries[len(a.entries)-1].call
		turnedAway := last.Outcome.Refused() || !last.Outcome.Definite()
		return turnedAway && !l.FaultDuring(last.Start, last.End)
	})
}

// lastFree returns when the latest request was sent that got through.
func (a *account) lastFree() (at time.Duration) {
	for _, e := range a.entries {
		if e.call.Outcome == outcome.Committed {
			at = max(at, e.start)
		}
	}
	for _, r := range a.reads {
		if r.call.Outcome == outcome.Value && a.unreadable() {
			at = max(at, r.start)
		}
	}
	return at
}

// unreadable reports whether the last read of an item has failed. In some banks reads pass a lock.
func (a *account) unreadable() bool {
	return len(a.reads) > 0 && a.reads[len(a.reads)-1].call.Outcome != outcome.Value
}

// holders returns the transfers that most likely hold the lock of an item.
func (l *ledger) holders(a *account) []entry {
	free, off := a.lastFree(), a.difference(a.final(a.lock.nodes[0]))
	holders := a.entries
	for _, clue := range []func(e entry) bool{
		a.lock.names,
		func(e entry) bool { return !off.explainedBy(0) && off.explainedBy((1-2*e.times)*e.change) }, // the balance is halfway
		func(e entry) bool { return e.end >= free },
		func(e entry) bool { return !l.metLock(a, e) },
		func(e entry) bool { return e.call.Attempts > 0 },
	} {
		if narrowed := lists.Filtered(holders, clue); narrowed != nil {
			holders = narrowed
		}
	}
	// Those that were sent after another had failed have met the lock already.
	if first := slices.IndexFunc(holders, func(e entry) bool { return e.times == 0 }); first >= 0 {
		return lists.Filtered(holders, func(e entry) bool { return e.start <= holders[first].end })
	}
	return holders
}

// metLock reports whether a transfer was refused, and nothing but the lock of the item can be the reason.
func (l *ledger) metLock(a *account, e entry) bool {
	if !l.orderly || e.position < 0 || !e.call.Outcome.Refused() || l.account(a.otherItem(e.request)).lock != nil {
		return false
	}
	return lists.All(l.clustersOf(e.request), func(c int) bool { return l.timeline.Quorum[l.BatchOfCommand[e.position]][c] })
}

// soleHolder returns the only transfer that can have locked an item, or nil.
func (l *ledger) soleHolder(a *account) *request {
	if len(a.entries) == 1 && a.lock.state != "" && l.Set.StartBalances == nil {
		return a.entries[0].request
	}
	free := a.lastFree()
	since := lists.Filtered(a.entries, func(e entry) bool { return e.end >= free })
	met := func(e entry) bool { return l.metLock(a, e) }
	if len(since) > 1 && !met(since[0]) && lists.All(since[1:], met) {
		return since[0].request
	}
	return nil
}

func (k *lock) names(e entry) bool {
	return k.owner != (indexed.Request{}) && indexed.RequestOf(e.call) == k.owner
}

// ofLock marks the transfers that can hold the lock of an item.
func (l *ledger) ofLock(a *account) *draft {
	d := &draft{account: a, kind: "lock", nodes: a.lock.nodes}
	sole := l.soleHolder(a)
	if sole != nil {
		a.lock.state = cmp.Or(a.lock.state, "locked")
	}
	for _, e := range l.holders(a) {
		d.marks = append(d.marks, mark{e.request, "holds-lock", e.request == sole || a.lock.names(e)})
	}
	l.describeLock(d)
	return d
}
