package replica

import (
	"container/heap"
	"maps"
	"slices"

	"paxbank/server/ids"
)

// timeoutHandler is called when its timer expires.
type timeoutHandler interface {
	onTimeout(r *Replica)
}

// timeoutFunc is a function as a timeoutHandler.
type timeoutFunc func(r *Replica)

func (f timeoutFunc) onTimeout(r *Replica) { f(r) }

// timer expires once each time it is set, unless it is stopped or set again before.
// It is embedded in its owner, because every cross-shard transfer needs several, and
// must not be copied while it is set.
type timer struct {
	prev, next *timer // in the circular list of its alarm; nil: not set
	owner      timeoutHandler
}

func (t *timer) stop() {
	if t.armed() {
		t.prev.next, t.next.prev = t.next, t.prev
		*t = timer{}
	}
}

func (t *timer) armed() bool { return t.next != nil }

// alarm lists the timers that expire at one time, in the order in which they were set. The
// clock stands still during a step, so a batch of transfers shares a few alarms.
type alarm struct {
	at   ids.Time
	head timer
}

func (a *alarm) empty() bool { return a.head.next == &a.head }

// timers contains the alarms in a heap, including empty ones.
type timers struct {
	heap    alarms
	byTime  map[ids.Time]*alarm
	sweepAt int // empty alarms are removed when the heap reaches this size
}

// minSweep is the smallest heap from which empty alarms are removed.
const minSweep = 256

type alarms []*alarm

func (h alarms) Len() int           { return len(h) }
func (h alarms) Less(i, j int) bool { return h[i].at < h[j].at }
func (h alarms) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *alarms) Push(a any)        { *h = append(*h, a.(*alarm)) }

func (h *alarms) Pop() any {
	last := len(*h) - 1
	a := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return a
}

// set makes a timer expire at the given time, instead of when it was set to before.
func (t *timers) set(tm *timer, when ids.Time, owner timeoutHandler) {
	tm.stop()
	a := t.byTime[when]
	if a == nil {
		a = t.newAlarm(when)
	}
	*tm = timer{prev: a.head.prev, next: &a.head, owner: owner}
	tm.prev.next, tm.next.prev = tm, tm
}

func (t *timers) newAlarm(at ids.Time) *alarm {
	if t.byTime == nil {
		t.byTime = map[ids.Time]*alarm{}
	}
	if len(t.heap) >= max(t.sweepAt, minSweep) {
		// Most timers are stopped long before they expire. A read's timer, for
		// example, is set to its deadline.
		maps.DeleteFunc(t.byTime, func(_ ids.Time, a *alarm) bool { return a.empty() })
		t.heap = slices.DeleteFunc(t.heap, (*alarm).empty)
		heap.Init(&t.heap)
		t.sweepAt = 2 * len(t.heap)
	}
	a := &alarm{at: at}
	a.head.prev, a.head.next = &a.head, &a.head
	t.byTime[at] = a
	heap.Push(&t.heap, a)
	return a
}

// first returns the earliest alarm that has a timer, or nil.
func (t *timers) first() *alarm {
	for len(t.heap) > 0 {
		if a := t.heap[0]; !a.empty() {
			return a
		}
		delete(t.byTime, heap.Pop(&t.heap).(*alarm).at)
	}
	return nil
}

// run calls the handlers of all expired timers.
func (t *timers) run(r *Replica, now ids.Time) {
	for a := t.first(); a != nil && a.at <= now; a = t.first() {
		owner := a.head.next.owner
		a.head.next.stop()
		owner.onTimeout(r)
	}
}

// next returns when run has to be called; 0: never.
func (t *timers) next() ids.Time {
	if a := t.first(); a != nil {
		return a.at
	}
	return 0
}
