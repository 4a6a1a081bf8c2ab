package runner

import (
	"sync"
	"time"

	"paxbank/client/internal/nodes/timeouts"
)

// waitState guards the state of package timeouts, since the commands of a batch run concurrently.
type waitState struct {
	mu    sync.Mutex
	state timeouts.State
}

func (s *setRun) enter(events ...timeouts.Event) {
	s.waitState.mu.Lock()
	defer s.waitState.mu.Unlock()
	for _, e := range events {
		s.waitState.state = s.waitState.state.After(e)
	}
}

// happened enters an event that needs neither a time nor nodes.
func (s *setRun) happened(kind timeouts.Kind, clusters ...int) {
	s.enter(timeouts.Event{Kind: kind, Clusters: clusters})
}

// waits returns what the waits of the set have come to.
func (s *setRun) waits() timeouts.State {
	s.waitState.mu.Lock()
	defer s.waitState.mu.Unlock()
	return s.waitState.state
}

// limits returns those that hold now.
func (s *setRun) limits() timeouts.Limits {
	holds := func(known func() bool) bool { return known != nil && known() }
	return timeouts.Limits{
		State:      s.waits(),
		Now:        s.now(),
		Deadline:   s.opt.Deadline,
		StuckAfter: s.opt.StuckAfter,
		Hasty:      s.opt.Hasty,
		KeepState:  s.opt.KeepState,
		Midflight:  s.isMidflight,
		StaysStuck: holds(s.opt.StaysStuck),
		KnownWrong: holds(s.opt.KnownWrong),
		FoundStuck: holds(s.opt.FoundStuck),
	}
}

// waitLimit returns how long a wait for leaders or for rest lasts.
func (s *setRun) waitLimit(usual time.Duration) time.Duration {
	return s.limits().Wait(usual, len(s.res.Problems) > 0)
}
