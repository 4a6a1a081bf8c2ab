package twopc

import "paxbank/server/ids"

// Granted lists the requests that can proceed after an item was released, in this
// order.
type Granted struct {
	// Proceed are reads and intra-shard transfers whose items are all free. They are
	// served before NewHolder, and must not check the lock again, because NewHolder
	// has it already.
	Proceed []*Waiter
	// Refused are prepares that have to be aborted after all.
	Refused []*Waiter
	// NewHolder has the lock on its first item now; nil: none has. A WaitStart also
	// has the reservation of its receiver, and the caller has to name its attempt
	// with SetTxn.
	NewHolder *Waiter
}

// Grant chooses the next requests after an item was released or its reservation
// ended. First come reads and intra-shard transfers whose items are all free; they
// reserve nothing while they wait. Then comes the oldest prepare, because it keeps its
// sender locked. A cross-shard request without a lock comes last; while it is starving and
// older, the two kinds take turns.
func (l *Locks) Grant(item int64, now ids.Time) Granted {
	var g Granted
	s := l.slots.Get(item)
	if s == nil || s.held {
		return g
	}
	s.released = false
	// Cancel changes the queues while this loop runs.
	l.scratch = append(append(l.scratch[:0], s.shared.list...), s.prepares.list...)
	var prepare *Waiter
	for _, w := range l.scratch {
		switch {
		case !w.queued:
		case w.Kind != WaitPrepare:
			if w.itemsFree() {
				l.Cancel(w)
				g.Proceed = append(g.Proceed, w)
			}
		case l.mustYield(s, w.Age, now):
			// It would wait for an older transfer, which wait-die forbids.
			l.Cancel(w)
			g.Refused = append(g.Refused, w)
		case prepare == nil || w.Age.Older(prepare.Age):
			prepare = w
		}
	}
	clear(l.scratch)
	if s.waiting() == 0 {
		return g // and the slot may be gone
	}
	start := l.nextStart(s, now)
	if prepare != nil && start != nil && s.credited && l.starving(start, now) && start.Age.Older(prepare.Age) {
		prepare = nil
	}
	s.credited = prepare != nil
	switch {
	case prepare != nil:
		l.Cancel(prepare)
		l.lock(item, prepare.Txn, prepare.Age, now)
		g.NewHolder = prepare
	case start != nil:
		l.Cancel(start)
		l.lock(start.Items[0], ids.Txn{}, start.Age, now)
		if len(start.Items) > 1 {
			l.Reserve(start.Items[1])
		}
		g.NewHolder = start
	}
	return g
}

func (l *Locks) starving(w *Waiter, now ids.Time) bool {
	return ids.Duration(now-w.Since) >= l.starvationDelay
}

// nextStart returns the oldest cross-shard request that can start now that s is free, or nil.
func (l *Locks) nextStart(s *slot, now ids.Time) *Waiter {
	for _, w := range s.starts.list {
		if !w.queued {
			continue
		}
		from, to := w.slots[0], w.slots[1]
		// A busy sender and a busy receiver are hardly ever free at the same moment. So a
		// starving request that is next for its receiver does not wait for the reservation.
		if from == s && to != nil && to.starts.list[0] == w && l.starving(w, now) {
			to = nil
		}
		if l.mayStart(from, to, w.Age, now) {
			return w
		}
	}
	return nil
}
