package downloadproxy

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// stopwatch measures the time during which at least one of several activities runs.
type stopwatch struct {
	mu      sync.Mutex
	running int
	since   time.Time
	total   time.Duration
}

// run begins an activity.
func (s *stopwatch) run() (end func()) {
	s.change(+1)
	return func() { s.change(-1) }
}

func (s *stopwatch) read() time.Duration { return s.change(0) }

func (s *stopwatch) isRunning() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.running > 0
}

func (s *stopwatch) change(activities int) time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := time.Now()
	if s.running > 0 {
		s.total += now.Sub(s.since)
	}
	s.running, s.since = s.running+activities, now
	return s.total
}

// transfer is a download in progress. The proxies of a process share it, so that only one of them asks the registry.
type transfer struct {
	proxy *Proxy
	done  chan struct{}
	part  atomic.Pointer[part]      // nil between tries
	heard atomic.Pointer[time.Time] // when the last byte came
}

func (t *transfer) hear() { t.heard.Store(new(time.Now())) }

// watch shows a request the transfer for which it waits.
type watch = atomic.Pointer[transfer]

// transfers has the *transfer for each name that is being downloaded.
var transfers sync.Map

// beginTransfer waits for the end of other transfers of a name.
func (g *Proxy) beginTransfer(ctx context.Context, name string, w *watch) (mine *transfer, end func(), err error) {
	mine = &transfer{proxy: g, done: make(chan struct{})}
	for ctx.Err() == nil {
		mine.hear()
		value, _ := transfers.LoadOrStore(name, mine)
		current := value.(*transfer)
		// A build that asks again after a silence has timed out, and expects a new connection.
		isRetry := current.proxy == g && time.Since(*current.heard.Load()) > g.pace.hold
		if current == mine || isRetry && transfers.CompareAndSwap(name, current, mine) {
			w.Store(mine)
			return mine, func() {
				transfers.CompareAndDelete(name, mine)
				close(mine.done)
			}, nil
		}
		w.Store(current)
		select {
		case <-current.done:
		case <-ctx.Done():
		}
	}
	return nil, nil, context.Cause(ctx)
}
