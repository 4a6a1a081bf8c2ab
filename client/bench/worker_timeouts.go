package bench

func (w *worker) endPauses(now int64) {
	w.retry, w.delayed = append(w.retry, w.delayed...), w.delayed[:0]
	if w.sendable() && now >= w.resumeAt {
		w.signal()
	}
}

func (w *worker) expireOverdue(now int64) (freed []int32) {
	w.blocked, freed = w.expireUnsent(w.blocked, now)
	for c := range w.rings {
		ring := &w.rings[c]
		for t := ring.low; t < ring.next; t++ {
			if e := ring.at(t); w.overdue(e, now) {
				freed = append(freed, w.expire(ring, t, e, now))
			}
		}
	}
	return freed
}

func (w *worker) overdue(e *entry, now int64) bool {
	late := now - w.engine.deadlineOf(&e.Op)
	switch e.state {
	case entryWaiting:
		return late > 0
	case entrySent:
		return late > int64(deadlineGrace)
	}
	return false
}

// expire ends a transfer at its deadline. If a node may have received it, its outcome is
// unknown: it stays open, and the client's low-water mark with it, until it is resolved.
// REQUIRES: w.mu is held.
func (w *worker) expire(ring *ring, timestamp uint64, e *entry, now int64) (client int32) {
	inWindow := w.engine.inWindow(&e.Op, now)
	client = e.Client
	if e.state == entryWaiting && !e.unclear {
		w.record.end(&e.Op, unavailable, now, inWindow)
		w.close(ring, e)
		return client
	}
	w.record.end(&e.Op, unknown, now, inWindow)
	e.state = entryUnknown
	w.engine.resolver.add(unresolved{Op: e.Op, client: ring.client, timestamp: timestamp, doneBelow: ring.low, done: func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.close(ring, ring.at(timestamp))
	}})
	return client
}

// fault is an injected failure or recovery, and the first commit after it.
type fault struct {
	at    int64 // when it had taken effect
	first int64 // commit of the first transfer that was sent afterwards; 0: none
}

// watch makes the worker record the first commit after f.
func (w *worker) watch(f *fault) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults = append(w.faults, f)
}

// recordCommit enters a commit into the faults that wait for one. REQUIRES: w.mu is held.
func (w *worker) recordCommit(sent, now int64) {
	for _, f := range w.faults {
		if f.first == 0 && sent >= f.at {
			f.first = now
		}
	}
}
