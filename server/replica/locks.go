package replica

import (
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/twopc"
)

// Locks are released when a transaction has ended, and granted to the requests that
// wait for them. The lock table itself is twopc.Locks. unlock is called by
//
//   - committed, when the participant has acknowledged the commit, after AckTimeout, or
//     with Config.EarlyRelease when C is applied
//   - endAttempt, when an attempt was aborted or had no effect
//   - participantApplied, when the participant's C or A is applied, or its P had no effect

// markFreed records items whose waiters have to be checked. Thousands of requests
// that expire together name the same item, which is checked once.
func (l *leadership) markFreed(items ...int64) {
	for _, item := range items {
		if _, noted := l.isFreed[item]; !noted && l.locks.Contended(item) {
			l.isFreed[item] = struct{}{}
			l.freed = append(l.freed, item)
		}
	}
}

// grantWaiters gives freed items to the requests that wait for them. It decides who
// is next by twopc.Locks.Grant.
func (r *Replica) grantWaiters() {
	for i := 0; i < len(r.lead.freed); i++ { // it grows meanwhile
		item := r.lead.freed[i]
		delete(r.lead.isFreed, item)
		g := r.lead.locks.Grant(item, r.now)
		var moved []*request // they may take the lock, so the others go first
		for _, w := range g.Proceed {
			switch o := w.Owner.(type) {
			case *readCall:
				o.waiter = nil
				r.answerRead(o)
			case *request:
				// Other requests may have yielded to it on its other item.
				r.lead.markFreed(w.Items...)
				if r.rerouted(o) {
					moved = append(moved, o)
				} else {
					r.proceedIntra(o)
				}
			}
		}
		for _, w := range g.Refused {
			r.refuse(w.Owner.(*participation), twopc.ReasonConflict)
		}
		switch w := g.NewHolder; {
		case w == nil:
		case w.Kind == twopc.WaitStart:
			req := w.Owner.(*request)
			req.waiter = nil
			if _, _, known := r.bank.Outcome(req.id); known || r.rerouted(req) {
				r.unlock(req.item, ids.Txn{}, nil)
				if !req.move {
					r.endReservation(req.transfer.To)
				}
				r.start(req)
			} else {
				r.newAttempt(req)
			}
		default:
			r.participantLocked(w.Owner.(*participation))
		}
		for _, req := range moved {
			r.start(req)
		}
	}
	r.lead.freed = r.lead.freed[:0]
}

// unlock releases the lock on an item and records how long it was held.
func (r *Replica) unlock(item int64, txn ids.Txn, tl *Timeline) {
	lock := r.lead.locks.Release(item, txn)
	r.counters.LockHold.Record(ids.Duration(r.now - lock.Since))
	if tl != nil {
		if r.cfg.Observer.Unlocked != nil {
			r.cfg.Observer.Unlocked(item, txn)
		}
		tl.Released = r.now
		tl.BalanceAfter, _ = r.bank.Balance(item)
	}
	r.lead.markFreed(item)
}

// relock takes the lock of a prepared transaction at the start of a leadership. The
// lock table is empty then and prepared transactions share no item, so the lock is
// free.
func (r *Replica) relock(item int64, p *bank.Entry) {
	if !r.lead.locks.TryLock(item, p.Txn, p.Age, r.now) {
		panic(ids.Violated("isolation", p.Seq, "item %d is prepared twice, by %s too", item, p.Txn))
	}
}

// endReservation lets the next request of this cluster credit an item of another
// cluster.
func (r *Replica) endReservation(item int64) {
	r.lead.locks.EndReservation(item)
	r.lead.markFreed(item)
}

// cancelWait removes a waiter, and checks the requests that had yielded to it.
func (r *Replica) cancelWait(w *twopc.Waiter) {
	r.lead.locks.Cancel(w)
	r.lead.markFreed(w.Items...)
}

// block applies wait-die to the sender of an attempt that waits at its participant.
func (r *Replica) block(a *attempt) {
	if a.Voted || a.Decision != twopc.Undecided {
		return // a late message
	}
	a.blocked = true
	for _, w := range r.lead.locks.Block(a.Transfer.From, r.now) {
		r.refuse(w.Owner.(*participation), twopc.ReasonConflict)
	}
}
