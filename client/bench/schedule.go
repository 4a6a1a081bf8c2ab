package bench

import (
	"context"
	"time"

	"paxbank/internal/clock"

	"paxbank/client/bench/workload"
)

// schedule starts the operations of an open loop when they are due, or as soon as a slot is free after that.
// Each is started, or expires while it waits for a slot, or is still waiting when the window ends.
func (e *engine) schedule(ctx context.Context) {
	defer e.retire(1)
	s := e.staging()
	defer s.flush()
	a := workload.NewArrivals(e.load.rate, !e.load.constant, e.load.seed)
	closing := e.finish + int64(lateGrace)
	for n := 0; ctx.Err() == nil; n++ {
		at, number := a.Next(), int32(n%len(e.clients))
		o, ok := e.clients[number].next(e, number, at)
		if !ok { // the next one is due after the window, or all transactions have started
			s.flush()
			if e.load.transactions == 0 {
				e.sleepUntil(ctx, e.finish, nil)
			}
			return
		}
		e.due.Store(at)
		if rest := at - e.now(); rest > 0 {
			s.flush()
			e.awaitDue(ctx, e.now()+max(rest, int64(minSleep)))
		}
		switch {
		case e.takeSlot(ctx, min(e.deadlineOf(&o), closing), s):
			e.active.Add(1)
			s.add(&o)
		case e.now() < closing:
			now := e.now()
			e.unsent.Lock()
			e.unsent.end(&o, unavailable, now, e.inWindow(&o, now))
			e.unsent.Unlock()
		default:
			e.countNotStarted(at, a)
			return
		}
	}
}

// timerError is how late a timer of an idle program can be.
const timerError = 1500 * time.Microsecond

// awaitDue sleeps until an operation is due. Being late would count as its latency.
func (e *engine) awaitDue(ctx context.Context, at int64) {
	if isNeverIdle := e.load.rate*minSleep.Seconds() > 1; isNeverIdle {
		e.sleepUntil(ctx, at, nil)
		return
	}
	if e.sleepUntil(ctx, at-int64(timerError), nil) {
		clock.SleepExactly(time.Duration(at - e.now()))
	}
}

// takeSlot waits for a free slot until a time of the engine's clock, and reports whether it got one.
func (e *engine) takeSlot(ctx context.Context, until int64, s *staging) bool {
	left := time.Duration(until - e.now())
	if left <= 0 {
		return false
	}
	select {
	case <-e.free:
		return true
	default:
	}
	s.flush()
	select {
	case <-e.free:
		return true
	case <-time.After(left):
	case <-ctx.Done():
	}
	return false
}

// countNotStarted counts the operations of the window that are due from a time on.
func (e *engine) countNotStarted(from int64, a *workload.Arrivals) {
	for at := from; at < e.finish; at = a.Next() {
		if at >= e.warmEnd {
			e.notStarted++
		}
	}
}
