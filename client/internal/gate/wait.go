package gate

import (
	"context"
	"sync"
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

// locks has a channel for each name that is locked in this process. It is closed at the unlock.
var locks sync.Map

func lock(ctx context.Context, name string) (unlock func(), err error) {
	mine := make(chan struct{})
	for ctx.Err() == nil {
		other, taken := locks.LoadOrStore(name, mine)
		if !taken {
			return func() {
				locks.Delete(name)
				close(mine)
			}, nil
		}
		select {
		case <-other.(chan struct{}):
		case <-ctx.Done():
		}
	}
	return nil, context.Cause(ctx)
}
