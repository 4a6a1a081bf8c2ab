package twopc

import (
	"cmp"
	"fmt"
	"slices"
	"sort"

	"paxbank/server/ids"
	"paxbank/server/internal/freelist"
	"paxbank/server/internal/ringmap"
)

// WaitKind is the purpose for which a request waits for an item.
type WaitKind uint8

// The kinds of waiter.
const (
	// WaitRead and WaitIntra need their items to be free, but take no lock.
	WaitRead WaitKind = iota + 1
	WaitIntra
	// WaitPrepare is a TwoPCPrepare at the participant. It takes the lock.
	WaitPrepare
	// WaitStart is a cross-shard request at the coordinator that holds no lock yet.
	// It takes the lock on its sender and the reservation of its receiver.
	WaitStart
)

// Waiter is a request that waits for its items. It can wait once. The caller must
// not change its fields while it waits.
type Waiter struct {
	Kind  WaitKind
	Items []int64 // one, or sender and receiver for WaitIntra and WaitStart; a move waits for its item only
	Age   ids.Age
	Txn   ids.Txn // the attempt of a WaitPrepare; unset for the others
	// Since is when the wait began.
	Since ids.Time
	// Owner is for the caller.
	Owner any

	queued bool
	slots  [2]*slot // of Items, while it waits
}

func (w *Waiter) itemsFree() bool { return !w.slots[0].held && (w.slots[1] == nil || !w.slots[1].held) }

// Lock is a lock that is held.
type Lock struct {
	Item  int64
	Txn   ids.Txn
	Age   ids.Age
	Since ids.Time
	// Decided: the holder only waits for its decision to be logged.
	Decided bool
}

// slot is the state of one item. What every transfer reads comes first, in one cache line.
type slot struct {
	held bool
	// credited: the lock was last granted to a prepare.
	credited bool
	// blocked: the holder is a coordinator whose own TwoPCPrepare waits for a lock.
	blocked bool
	// released: the lock was released, and Grant has not chosen the next holder yet.
	released     bool
	reservations int32 // attempts in progress that credit this item of another cluster
	waiters      int32 // in all queues
	intras       int32 // number of waiting WaitIntra
	lock         Lock
	shared       queue // WaitRead and WaitIntra, in order of arrival
	prepares     queue // WaitPrepare, in order of arrival
	starts       queue // WaitStart, oldest first; a hot item has thousands
}

// queue contains waiters. Those that no longer wait are removed lazily.
type queue struct {
	list     []*Waiter
	departed int // number of elements that no longer wait
}

// leave records that one element no longer waits. Its amortised cost is constant,
// because thousands of waiters can leave at one deadline or when one lock is
// released.
func (q *queue) leave() {
	if q.departed++; 2*q.departed > len(q.list) {
		q.list = slices.DeleteFunc(q.list, func(w *Waiter) bool { return !w.queued })
		q.departed = 0
	}
	// The next to be served is usually the first element.
	for len(q.list) > 0 && !q.list[0].queued {
		q.list[0] = nil
		q.list = q.list[1:]
		q.departed--
	}
}

// of returns the queue for a kind of waiter.
func (s *slot) of(kind WaitKind) *queue {
	switch kind {
	case WaitPrepare:
		return &s.prepares
	case WaitStart:
		return &s.starts
	}
	return &s.shared
}

// waiting returns the number of waiters.
func (s *slot) waiting() int { return int(s.waiters) }

func (s *slot) add(w *Waiter) {
	q := s.of(w.Kind)
	s.waiters++
	if w.Kind == WaitIntra {
		s.intras++
	}
	at := len(q.list)
	if w.Kind == WaitStart {
		// Most new requests are younger than all that wait. Retries after a lost
		// conflict are not.
		at = sort.Search(len(q.list), func(i int) bool { return w.Age.Older(q.list[i].Age) })
	}
	q.list = slices.Insert(q.list, at, w)
}

// Locks is the lock table of one leader. It has a slot for every item that is
// locked, reserved or waited for.
type Locks struct {
	slots           ringmap.Map[int64, *slot]
	starvationDelay ids.Duration
	maxWaiters      int
	held            int
	unused          freelist.List[slot]
	scratch         []*Waiter // reused by Grant
}

// NewLocks returns an empty table. Younger cross-shard requests yield to an
// intra-shard transfer that has waited for starvationDelay. At most maxWaiters
// requests wait for one item.
func NewLocks(starvationDelay ids.Duration, maxWaiters int) *Locks {
	return &Locks{slots: ringmap.New[int64, *slot](ringmap.Identity), starvationDelay: starvationDelay, maxWaiters: maxWaiters}
}

// Held returns the number of locks held.
func (l *Locks) Held() int { return l.held }

// Holder returns the lock on an item, if it is held.
func (l *Locks) Holder(item int64) (Lock, bool) {
	if s := l.slots.Get(item); s != nil && s.held {
		return s.lock, true
	}
	return Lock{}, false
}

// Free reports whether none of the items is locked.
func (l *Locks) Free(items ...int64) bool {
	for _, item := range items {
		if s := l.slots.Get(item); s != nil && s.held {
			return false
		}
	}
	return true
}

// starvationFactor: cross-shard requests of any age yield to an intra-shard
// transfer that has waited for this multiple of starvationDelay. Ages contain the
// clock of another cluster, and if that is behind, all its requests look older. A
// request that yields waits for no lock holder, so this cannot cause a deadlock.
const starvationFactor = 5

// mustYield reports whether a lock request of this age has to let a starving
// intra-shard transfer go first.
func (l *Locks) mustYield(s *slot, age ids.Age, now ids.Time) bool {
	if s.intras == 0 {
		return false
	}
	for _, w := range s.shared.list {
		if w.Kind != WaitIntra || !w.queued {
			continue
		}
		waited := ids.Duration(now - w.Since)
		if waited < l.starvationDelay {
			break // the others arrived later
		}
		if w.Age.Older(age) || waited >= starvationFactor*l.starvationDelay {
			return true
		}
	}
	return false
}

// mayStart reports whether a cross-shard request can lock its sender and reserve
// its receiver. The slot of an unused item is nil.
func (l *Locks) mayStart(from, to *slot, age ids.Age, now ids.Time) bool {
	return (to == nil || to.reservations == 0) &&
		(from == nil || !from.held && !from.released && !l.mustYield(from, age, now))
}

// TryStart locks the sender and reserves the receiver for a cross-shard request,
// both or neither. Only one attempt of a leader at a time credits a given item. The
// others would meet its lock at the participant and be refused, after holding the
// locks on their senders for nothing. Instead they wait before they hold any lock.
// The caller names the attempt with SetTxn, and ends the reservation with
// EndReservation.
func (l *Locks) TryStart(from, to int64, age ids.Age, now ids.Time) bool {
	if !l.mayStart(l.slots.Get(from), l.slots.Get(to), age, now) {
		return false
	}
	l.lock(from, ids.Txn{}, age, now)
	l.Reserve(to)
	return true
}

// TryMove locks an item that is to move to another cluster, where nobody else uses it.
func (l *Locks) TryMove(item int64, age ids.Age, now ids.Time) bool {
	if !l.mayStart(l.slots.Get(item), nil, age, now) {
		return false
	}
	l.lock(item, ids.Txn{}, age, now)
	return true
}

// Reserve counts an attempt that credits an item of another cluster. A new leader
// finds attempts in progress, and several of them may credit the same item.
func (l *Locks) Reserve(to int64) { l.slot(to).reservations++ }

// EndReservation ends a reservation made by TryStart, Grant or Reserve. The caller
// calls Grant next.
func (l *Locks) EndReservation(to int64) {
	s := l.slots.Get(to)
	if s == nil || s.reservations == 0 {
		panic(fmt.Sprintf("twopc: no reservation of item %d to end", to))
	}
	s.reservations--
	l.dropIfUnused(to, s)
}

// TryLock takes the lock on an item for an attempt, if it is free and no starving
// transfer has to go first.
func (l *Locks) TryLock(item int64, txn ids.Txn, age ids.Age, now ids.Time) bool {
	if s := l.slots.Get(item); s != nil && (s.held || l.mustYield(s, age, now)) {
		return false
	}
	l.lock(item, txn, age, now)
	return true
}

func (l *Locks) slot(item int64) *slot {
	s := l.slots.Get(item)
	if s == nil {
		s = l.unused.Get()
		l.slots.Set(item, s)
	}
	return s
}

func (l *Locks) lock(item int64, txn ids.Txn, age ids.Age, now ids.Time) {
	s := l.slot(item)
	if s.held {
		panic(fmt.Sprintf("twopc: %[2]s locks item %[1]d, which %[3]s holds", item, txn, s.lock.Txn))
	}
	s.held = true
	s.lock = Lock{Item: item, Txn: txn, Age: age, Since: now}
	l.held++
}

// WaitResult is the result of Wait.
type WaitResult uint8

// The results.
const (
	Waiting WaitResult = iota + 1
	// Die: by wait-die the request must not wait and has to be aborted.
	Die
	// QueueFull: the maximum number of requests wait for the item.
	QueueFull
)

// MayWait reports whether a TwoPCPrepare may wait for an item, or go on waiting. An older
// one than the holder may, and so may another attempt of the same request. A younger one
// must not wait for a blocked holder: every cycle has such a pair. Nor must it wait for one
// that is still undecided after starvationDelay, probably because a cluster has failed: its
// sender would stay locked for as long.
func (l *Locks) MayWait(item int64, txn ids.Txn, age ids.Age, now ids.Time) bool {
	s := l.slots.Get(item)
	if s == nil {
		return true
	}
	if l.mustYield(s, age, now) {
		return false
	}
	stalled := !s.lock.Decided && ids.Duration(now-s.lock.Since) >= l.starvationDelay
	return !s.held || age.Older(s.lock.Age) || s.lock.Txn.Request == txn.Request || !s.blocked && !stalled
}

// Block notes that the holder of an item waits for a lock in another cluster. It removes
// and returns the prepares that may not wait any longer.
func (l *Locks) Block(item int64, now ids.Time) (refused []*Waiter) {
	s := l.slots.Get(item)
	s.blocked = true
	for _, w := range s.prepares.list {
		if w.queued && !l.MayWait(item, w.Txn, w.Age, now) {
			refused = append(refused, w)
		}
	}
	for _, w := range refused {
		l.Cancel(w)
	}
	return refused
}

// Unblock notes that the holder of an item has its vote.
func (l *Locks) Unblock(item int64) { l.slots.Get(item).blocked = false }

// Contended reports whether any request waits for an item.
func (l *Locks) Contended(item int64) bool {
	s := l.slots.Get(item)
	return s != nil && s.waiting() > 0
}

// Wait adds w to the queues of all its items.
func (l *Locks) Wait(w *Waiter, now ids.Time) WaitResult {
	if w.Kind == WaitPrepare && !l.MayWait(w.Items[0], w.Txn, w.Age, now) {
		return Die
	}
	for _, item := range w.Items {
		if s := l.slots.Get(item); s != nil && s.waiting() >= l.maxWaiters {
			return QueueFull
		}
	}
	w.Since = now
	w.queued = true
	for i, item := range w.Items {
		s := l.slot(item)
		w.slots[i] = s // the slot exists as long as a request waits for it
		s.add(w)
	}
	return Waiting
}

// Cancel removes w from its queues. The caller then calls Grant for its items,
// because other requests may have yielded to it.
func (l *Locks) Cancel(w *Waiter) {
	if !w.queued {
		return
	}
	w.queued = false
	for i, item := range w.Items {
		s := w.slots[i]
		w.slots[i] = nil
		if w.Kind == WaitIntra {
			s.intras--
		}
		s.waiters--
		s.of(w.Kind).leave()
		l.dropIfUnused(item, s)
	}
}

func (l *Locks) dropIfUnused(item int64, s *slot) {
	if !s.held && s.reservations == 0 && s.waiting() == 0 {
		l.slots.Delete(item)
		l.unused.Put(s)
	}
}

// Release releases the lock on an item. The caller calls Grant next. It panics if
// txn does not hold the lock.
func (l *Locks) Release(item int64, txn ids.Txn) Lock {
	s := l.slots.Get(item)
	if s == nil || !s.held || s.lock.Txn != txn {
		panic(fmt.Sprintf("twopc: %s releases item %d that it does not hold", txn, item))
	}
	lock := s.lock
	s.held, s.blocked = false, false
	s.lock = Lock{}
	s.released = s.waiting() > 0
	l.held--
	l.dropIfUnused(item, s)
	return lock
}

// SetTxn names the attempt that holds an item. A WaitStart has no attempt while it
// waits.
func (l *Locks) SetTxn(item int64, txn ids.Txn) {
	l.slots.Get(item).lock.Txn = txn
}

// SetDecided notes that the holder of an item is decided.
func (l *Locks) SetDecided(item int64) {
	l.slots.Get(item).lock.Decided = true
}

// All returns the held locks, ordered by item, with the number of waiters of each.
func (l *Locks) All() (locks []Lock, waiters []int) {
	for _, item := range slices.SortedFunc(l.slots.Keys(), cmp.Compare[int64]) {
		if s := l.slots.Get(item); s.held {
			locks = append(locks, s.lock)
			waiters = append(waiters, s.waiting())
		}
	}
	return locks, waiters
}
