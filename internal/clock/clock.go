// Package clock gives events their times. Verdicts take the order of events from these times, so each is later than
// all before it, however coarse the system's clock is.
//
// Take all times that are compared with each other from here. On Windows, those of package time differ from them by
// milliseconds, which is good enough only for deadlines.
//
// [Sleep] waits in a way that an interrupt can end.
package clock

import (
	"sync/atomic"
	"time"
)

var (
	origin = time.Now()
	stamps sequence
)

// Now is time.Now by the system's finest clock, and later than every result before it.
func Now() time.Time {
	now := time.Now()
	elapsed := now.Sub(origin)
	if elapsed < 0 { // the virtual time of testing/synctest, which each test has to itself
		return now
	}
	// Unlike origin, now has the right time of day after the machine has slept.
	return now.Add(stamps.next(refine(elapsed)) - elapsed)
}

// Since is time.Since by Now.
func Since(t time.Time) time.Duration { return Now().Sub(t) }

// sequence makes the readings of a clock strictly increasing, across goroutines.
type sequence struct{ last atomic.Int64 }

func (s *sequence) next(reading time.Duration) time.Duration {
	for {
		last := s.last.Load()
		next := max(int64(reading), last+1)
		if s.last.CompareAndSwap(last, next) {
			return time.Duration(next)
		}
	}
}
