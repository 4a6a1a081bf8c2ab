package runner

import (
	"context"
	"time"
)

// lost reports whether the set is stuck on a bank that is known not to get out of that: a long wait
// has timed out, the nodes have not been idle since, and the last fault command, which may free them,
// is a whole wait ago. Waits that only repeat an earlier one are short then.
func (s *setRun) lost() bool {
	if s.opt.StaysStuck == nil || s.opt.KeepState || !s.restless && !s.unresolved.Load() {
		return false
	}
	return s.opt.StaysStuck() && time.Since(s.lastBarrier) >= idleTimeout && !s.res.Set.Midflight()
}

// settle resolves what is unknown at the end of a set, and waits until the nodes are idle.
func (s *setRun) settle(ctx context.Context) {
	hurried := s.lost()
	s.resolveOpen(ctx)
	s.awaitIdle(ctx, stallAtEnd)
	if hurried && !s.lost() { // the nodes have come to rest after all, so they get their full time
		s.settle(ctx)
	}
	s.watchUnsettled(ctx)
}

// waitLimit returns how long a wait for leaders or for rest lasts. In haste, that is one quick election, and next to
// nothing once a wait has timed out.
func (s *setRun) waitLimit(usual time.Duration) time.Duration {
	switch {
	case !s.opt.Hasty:
		return usual
	case len(s.res.Problems) > 0:
		return stallBetween
	}
	return min(usual, 2*s.opt.Deadline)
}
