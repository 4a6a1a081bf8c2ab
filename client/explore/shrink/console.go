package shrink

import (
	"context"
	"time"
)

// hastyDeadline is the least time for which a candidate's wrong balances are awaited. The deadline of a description,
// a minute by default, would pass at every candidate that fails. The result is verified with the whole deadline.
const hastyDeadline = 10 * time.Second

// failsAgainInHaste reports whether the last set shows its known failure alone, within hastyDeadline. That spares a
// run with the whole deadline.
func (s *shrinking) failsAgainInHaste(ctx context.Context) (bool, error) {
	if s.LastVerdict == nil || !s.shortens(hastyDeadline) {
		return false, nil
	}
	failure, _, failed := FailureOf(s.LastVerdict, s.Check)
	if !failed {
		return false, nil
	}
	s.set, s.failure = s.plan.Sets[len(s.plan.Sets)-1], failure
	s.verdict = s.LastVerdict
	return s.failsWithin(ctx, hastyDeadline)
}

// tryHaste doubles hastyDeadline until the set fails within it. A slow program needs that long to answer.
func (s *shrinking) tryHaste(ctx context.Context) error {
	for deadline := hastyDeadline; s.haste == 0 && s.shortens(deadline); deadline *= 2 {
		if _, err := s.failsWithin(ctx, deadline); err != nil {
			return err
		}
	}
	return nil
}

func (s *shrinking) shortens(deadline time.Duration) bool {
	return s.Harness.Console != nil && deadline < s.Harness.Console.Deadline
}

// failsWithin runs the set with a deadline. If it fails, the candidates get that deadline too.
func (s *shrinking) failsWithin(ctx context.Context, deadline time.Duration) (bool, error) {
	s.haste = deadline
	failed, err := s.fails(ctx, s.before, s.set.Set, 1)
	if !failed {
		s.haste = 0
	}
	return failed, err
}
