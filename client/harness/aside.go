package harness

import (
	"fmt"
	"maps"
	"slices"

	"paxbank/client/internal/judge"
	"paxbank/client/record"
	"paxbank/client/report"
)

// Whichever layer runs a set again gives the try that it has judged to setAside.

// The values of record.Try.Reason.
const (
	underLoad      = ""
	tooLittleKnown = "before paxbank had learned how to start and read the program"
	withoutFault   = "without its fault while other sets ran"
	onFurtherNodes = "ahead of its turn, on nodes that were given up"
	endedEarly     = "ahead of its turn, in a run that ended early"
)

// setAside stores a try that does not count, and tells the user if its set runs again without a pass. busy is the
// contention after it, or 0. Only the goroutine of the set loop may call it.
func (x *run) setAside(t *try, reason string, busy float64) record.Try {
	tried, number := t.set, t.set.Set.Number
	tried.Earlier = nil
	void := judge.TryOf(&tried, &t.verdict, busy)
	void.Reason, void.Overlapped = reason, t.overlapped || t.sharing == heldUp
	x.aside[number] = append(x.aside[number], void)
	if t.verdict.Verdict != judge.Pass && reason != endedEarly {
		x.notice(fmt.Sprintf("set %d %s", number, report.Tried(&void, "runs again")))
	}
	if x.asideErr == nil { // each directory of tries needs the one before
		x.asideErr = x.recorder.Try(&x.res.Run, len(x.aside[number]), &tried, &t.verdict)
	}
	return void
}

// setAsideAhead ends the overlap of sets on nodes. Those that are still running come to no verdict.
func (x *run) setAsideAhead(reason string) {
	x.ahead.end()
	for _, i := range slices.Sorted(maps.Keys(x.ahead.tries)) {
		if t := x.ahead.tries[i]; !t.set.CutShort() {
			x.setAside(t, reason, 0)
		}
	}
	clear(x.ahead.tries)
}

// recordNotRun lists the sets that have not had their turn, with what they came to ahead of it. REQUIRES: the source
// is closed.
func (x *run) recordNotRun() {
	run := &x.res.Run
	for i := range run.Sets { // those that were skipped last have not been written yet
		set := &run.Sets[i]
		set.Earlier = append(set.Earlier, x.aside[set.Set.Number]...)
		delete(x.aside, set.Set.Number)
	}
	for _, s := range x.res.planned[min(len(run.Sets), len(x.res.planned)):] {
		run.NotRun = append(run.NotRun, record.NotRun{Set: s.Set, MaxScore: s.Max})
	}
	if len(x.aside) > 0 {
		run.Ahead = x.aside
	}
}

// setAsideEarly stores a try of the set at position i that the set loop has not got.
func (c *consoleRun) setAsideEarly(s *consoleSet, i int, reason string) {
	if s.replay { // its verdict stands
		return
	}
	tried := s.record
	tried.Console = new(*tried.Console) // the caller may go on with its own
	t := c.tryOf(c, i, tried, s.failed)
	t.sharing = s.sharing
	c.setAside(t, reason, 0)
}
