package replica

import (
	"cmp"
	"slices"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/twopc"
)

// Status returns the current state of the replica.
func (r *Replica) Status() Status {
	undo, prepared, decided := r.bank.Counts()
	s := Status{
		Live: r.live, Ready: r.lead.ready, Quorum: r.live && r.px.Quorum(),
		Ballot: r.px.Ballot(), LastIndex: r.px.LastIndex(), CommitIndex: r.px.CommitIndex(), Applied: r.bank.Applied(),
		Requests: r.lead.requests.Len() + len(r.lead.reads), Locks: r.lead.locks.Held(),
		UndoRecords: undo, Prepared: prepared, Decided: decided,
		Checksum: r.bank.Checksum(), Elections: r.px.Elections(), LeaderCommit: r.px.LeaderCommit(),
	}
	if r.live {
		s.Leader = r.px.Leader()
	}
	if j, joining := r.px.Joining(); joining {
		s.Joining = &j
	}
	s.Quiet = s.Requests == 0 && s.Applied == s.CommitIndex && r.px.Idle() &&
		len(r.lead.acknowledged) == 0 && r.lead.endsInFlight == 0
	return s
}

// Balance returns this replica's balance of an item, including undecided changes.
func (r *Replica) Balance(item int64) (int64, bool) { return r.bank.Balance(item) }

// Balances returns the items that were ever modified, or all of them, in order.
func (r *Replica) Balances(all bool) []ItemBalance {
	var items []ItemBalance
	r.bank.Each(func(item, balance int64, modified bool) {
		if all || modified {
			items = append(items, ItemBalance{item, balance})
		}
	})
	return items
}

// Owners returns the items that have moved, in order, as this replica knows them.
func (r *Replica) Owners() []ItemPlace {
	var places []ItemPlace
	r.bank.EachMoved(func(item int64, version uint32, here bool, to ids.Cluster) {
		if here {
			to = r.cluster
		}
		places = append(places, ItemPlace{item, twopc.Place{Cluster: to, Version: version}})
	})
	return places
}

// logRow returns an entry with its status and effect.
func (r *Replica) logRow(e *paxos.Entry) LogRow {
	row := LogRow{Index: e.Index, Ballot: e.Ballot, Origin: e.Origin, Kind: e.Kind, Status: "A"}
	if e.Kind == paxos.KindApp {
		if err := row.Entry.Decode(e.Index, e.Origin, e.Data); err != nil {
			row.Status = "X"
			return row
		}
	}
	switch {
	case e.Index <= r.bank.Applied():
		row.Status = "E"
		if e.Index >= r.effectsFrom {
			row.Effect = r.effects[e.Index-r.effectsFrom]
		}
	case e.Index <= r.px.CommitIndex():
		row.Status = "C"
	}
	return row
}

// Log returns the stored entries from an index on, and the index of the checkpoint
// before them. Housekeeping entries, such as NO-OP, VIEW and END, are included only with housekeeping set.
func (r *Replica) Log(from uint64, housekeeping bool) (rows []LogRow, checkpoint uint64) {
	entries := r.px.Entries(from)
	rows = slices.Grow(rows, len(entries))
	for _, e := range entries {
		row := r.logRow(&e)
		if housekeeping || e.Kind == paxos.KindApp && row.Entry.Kind != bank.KindEnd && row.Entry.Kind != bank.KindBounds {
			rows = append(rows, row)
		}
	}
	return rows, r.px.FirstIndex() - 1
}

// Views returns the NEW-VIEW messages sent or received, oldest first.
func (r *Replica) Views() []ViewRow {
	var views []ViewRow
	for _, v := range r.px.Views() {
		row := ViewRow{Ballot: v.Ballot, FirstIndex: v.FirstIndex, CommitIndex: v.CommitIndex, Sent: v.Sent}
		for i := range v.Entries {
			row.Entries = append(row.Entries, r.logRow(&v.Entries[i]))
		}
		views = append(views, row)
	}
	return views
}

// Locks returns all held locks, ordered by item. Only a leader holds locks.
func (r *Replica) Locks() []LockRow {
	locks, waiters := r.lead.locks.All()
	rows := make([]LockRow, 0, len(locks))
	for i, l := range locks {
		rows = append(rows, LockRow{Item: l.Item, Txn: l.Txn, Since: l.Since, Waiters: waiters[i]})
	}
	return rows
}

// Timelines returns the recorded timelines of a request's attempts, oldest first.
func (r *Replica) Timelines(req ids.Request) []Timeline {
	var found []Timeline
	for i := range r.timelines.ring {
		if t := &r.timelines.ring[(r.timelines.oldest+i)%len(r.timelines.ring)]; t.Txn.Request == req {
			found = append(found, *t)
		}
	}
	for _, t := range r.openTimelines(func(txn ids.Txn) bool { return txn.Request == req }) {
		found = append(found, *t)
	}
	slices.SortStableFunc(found, func(a, b Timeline) int { return cmp.Compare(a.Locked, b.Locked) })
	return found
}

// Counters returns the counters since the replica was created.
func (r *Replica) Counters() *Counters { return &r.counters }
