package harness

import (
	"time"

	"paxbank/client/support/load"
)

// This file tells whether a set that runs through a student's client program was held up: its processes had to wait for
// processors because other sets or runs used them all. A right bank can fail in that case, so the set may be repeated.

// attemptMode says why a console is executing its current set.
type attemptMode int

// The modes, in the order in which a set goes through them.
const (
	firstAttempt   attemptMode = iota
	repeating                  // others have held up the attempt before
	repeatingAlone             // others have done so again, and now nothing else may run
)

// loadMonitor tells whether other sets or runs have held up one running copy of a student's project.
type loadMonitor struct {
	machine Machine // knows whether other runs are in progress
	// watch follows the copy's processes, and host says how long they have waited for processors.
	watch *load.Watch
	host  Host
	// otherSetsRanSince reports whether another set of this run has been running at any time since a moment.
	otherSetsRanSince func(time.Time) bool

	mode attemptMode
	// periodBegan is when the program was started, or its last set ended.
	periodBegan time.Time
}

// beginPeriod notes the present time as the start of the next set, for measuring how long that set has had to wait for
// processors.
func (m *loadMonitor) beginPeriod() { m.periodBegan = time.Now() }

// interferenceInPeriod says whether the current set has so far run alone, beside other sets or runs without harm, or
// has had to wait for processors because of them. A short wait counts in a set's first execution. A repetition needs a
// long one, so that a wrong bank does not get chance after chance.
func (m *loadMonitor) interferenceInPeriod() interference {
	threshold := load.LongDelay
	if m.mode == firstAttempt {
		threshold = load.ShortDelay
	}
	return m.interferenceSince(m.periodBegan, threshold)
}

// interferenceSince says whether other sets or runs have slowed this copy of the project since a moment. It returns
// ranAlone if none ran or that cannot be measured, wasHeldUp if the copy's wait for processors reached the threshold,
// and otherwise ranUnhindered.
func (m *loadMonitor) interferenceSince(since time.Time, threshold load.Delay) interference {
	othersRan := m.otherSetsRanSince(since) || m.machine.Shared(since)
	switch {
	case !othersRan || m.mode == repeatingAlone || !load.Measurable():
		return ranAlone
	case m.host.Delay(m.watch, since) >= threshold:
		return wasHeldUp
	default:
		return ranUnhindered
	}
}
