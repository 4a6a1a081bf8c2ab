package reduce

import (
	"context"
	"time"

	"paxbank/client/transcript"
)

// hastyDeadline is how long a candidate's wrong balances are awaited. The deadline of a description, a minute
// by default, would pass at every candidate that fails. The result is verified with the whole deadline.
const hastyDeadline = 10 * time.Second

// tryHaste lets candidates run with hastyDeadline, unless the program is too slow to fail within it.
func (s *shrinking) tryHaste(ctx context.Context) (err error) {
	if c := s.Harness.Console; c == nil || c.Deadline <= hastyDeadline {
		return nil
	}
	s.hasty = true
	s.hasty, err = s.fails(ctx, s.before, s.set.Set, s.Attempts)
	return err
}

func hastened(c *transcript.Console) *transcript.Console {
	short := *c
	short.Deadline = hastyDeadline
	return &short
}
