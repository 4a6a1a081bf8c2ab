package service

import (
	"context"
	"errors"
	"sync"
	"time"

	"google.golang.org/grpc/status"

	"paxbank/server/ids"
	"paxbank/server/replica"
)

// A unary call waits on one channel, and a periodic sweep ends the calls that are cancelled or overdue. A timer and a
// select for each call would cost a leader as much as decoding the request and encoding the answer.

// sweepEvery is how late a call may learn that it is cancelled or overdue.
const sweepEvery = 50 * time.Millisecond

var errOverdue = errors.New("the event loop has not answered in time")

// unaryWaiter is the memory that a unary call needs while it waits.
type unaryWaiter struct {
	call  unaryCall
	event [1]replica.Event

	ctx       context.Context
	overdueAt ids.Time
	position  int // in waiterList.waiting
}

var unaryWaiters = sync.Pool{New: func() any { return &unaryWaiter{call: newUnaryCall()} }}

// waiterList has the unary calls that wait for their answer. The zero value is empty.
type waiterList struct {
	mu       sync.Mutex
	waiting  []*unaryWaiter
	sweeping bool // a sweep is scheduled
}

// await returns the result of a call that is with the event loop. Its error is errOverdue if there is none at
// overdueAt, and a gRPC status if ctx ends before.
func (l *waiterList) await(ctx context.Context, w *unaryWaiter, overdueAt ids.Time, now func() ids.Time) result {
	w.ctx, w.overdueAt = ctx, overdueAt
	l.add(w, now)
	r := <-w.call
	l.remove(w)

	// Only after an answer is the event loop done with the memory. A sweep may have added a second result meanwhile.
	if r.err == nil && len(w.call) == 0 {
		w.ctx = nil
		unaryWaiters.Put(w)
	}
	return r
}

func (l *waiterList) add(w *unaryWaiter, now func() ids.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	w.position = len(l.waiting)
	l.waiting = append(l.waiting, w)
	if !l.sweeping {
		l.scheduleSweep(now)
	}
}

func (l *waiterList) remove(w *unaryWaiter) {
	l.mu.Lock()
	defer l.mu.Unlock()

	end := len(l.waiting) - 1
	last := l.waiting[end]
	l.waiting[w.position], last.position = last, w.position
	l.waiting[end] = nil
	l.waiting = l.waiting[:end]
}

// scheduleSweep REQUIRES: l.mu is held.
func (l *waiterList) scheduleSweep(now func() ids.Time) {
	l.sweeping = true
	time.AfterFunc(sweepEvery, func() { l.sweep(now) })
}

// sweep ends the calls that are cancelled or overdue. It runs again as long as calls wait.
func (l *waiterList) sweep(now func() ids.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()

	l.sweeping = false
	if len(l.waiting) == 0 {
		return
	}

	at := now()
	for _, w := range l.waiting {
		if err := w.ctx.Err(); err != nil {
			w.call.fail(status.FromContextError(err).Err())
		} else if at >= w.overdueAt {
			w.call.fail(errOverdue)
		}
	}
	l.scheduleSweep(now)
}
