package schedule

import (
	"slices"
	"time"

	"paxbank/client/support/lists"
)

// This file keeps the copies of the bank from loading the machine so much that they change each other's verdicts. A
// bank that hangs looks idle, but its heartbeats and paxbank's polls go on.

const (
	// copiesShare is the share of the processors that all copies may use. The rest is for paxbank's proxy, for copies
	// that start, and for peaks.
	copiesShare = 0.6
	// copiesWithoutBudget is how many copies need only idle processors to start. A set uses most at its beginning, and
	// to wait until that has passed would cost a short run a tenth of its time.
	copiesWithoutBudget = 3
	// useWindow is the least time over which the use of a copy is measured. The kernel counts in steps of 10 ms.
	useWindow = 500 * time.Millisecond
	// calmAfterSlowAnswers is how long after a slow answer in a stall no processes are started. That time does not count
	// towards the verdict, and further processes would slow the nodes more.
	calmAfterSlowAnswers = 3 * time.Second
	// startupsOfWork is how long the waiting sets must take at the pace of the last one, in units of a copy's start, for a
	// copy to start although no set is slow.
	startupsOfWork = 8
	// pauseWhenBusy is the time after which a machine that was too busy is asked again.
	pauseWhenBusy = time.Second
)

// budget is what is known of the room on the machine.
type budget struct {
	// room is the most further copies at a time.
	room int
	// isAsking says that Admit has no answer yet. isAdmitted says that the present step has brought a yes.
	isAsking, isAdmitted bool
	// Before these times the machine is not asked, and no processes start.
	busyUntil, calmUntil time.Duration
}

func (b *budget) noteAdmission(now time.Duration, hasRoom bool) {
	b.isAsking, b.isAdmitted = false, hasRoom
	if !hasRoom {
		b.busyUntil = now + pauseWhenBusy
	}
}

func (b *budget) noteSlowAnswers(now time.Duration) { b.calmUntil = now + calmAfterSlowAnswers }

// lower follows a spoiled set. If four copies were too many, the limit becomes the three that still run.
func (b *budget) lower(stillRunning int) { b.room = max(min(stillRunning, b.room-1), 1) }

// mayStartProcesses reports whether a copy may start now. They start one at a time, since the processors only seem to be
// free while one is being set up.
func (s *State) mayStartProcesses() bool {
	isStarting := func(c *bankCopy) bool { return c.isStarting }
	return !s.budget.isAsking && s.now >= s.budget.calmUntil && !slices.ContainsFunc(s.copies, isStarting)
}

// mayGrow reports whether a further copy may be added now. If only the machine's word is missing, it asks for that.
func (s *State) mayGrow() bool {
	isFull := len(s.copies)-1 >= s.budget.room
	if !s.growthSavesTime() || isFull || s.now < s.budget.busyUntil {
		return false
	}
	if s.budget.isAdmitted {
		s.budget.isAdmitted = false
		return true
	}

	if s.measureAndFits() {
		s.budget.isAsking = true
		s.act(Admit{})
	}
	return false
}

// growthSavesTime reports whether a further copy is likely to be worth its start.
func (s *State) growthSavesTime() bool {
	outlastsStartup := func(c *bankCopy) bool { return c.running != nil && s.now-c.began > s.rules.Startup }
	waiting := lists.Count(s.sets[s.current:], func(set setState) bool { return set.isWaiting })
	muchIsLeft := time.Duration(waiting)*s.lastTook > startupsOfWork*s.rules.Startup
	return s.rules.Startup == 0 || muchIsLeft || slices.ContainsFunc(s.copies, outlastsStartup)
}

// measureAndFits reports whether one more copy fits. If the use of one is due to be measured, it asks for that instead.
func (s *State) measureAndFits() bool {
	var uses []processorUse
	for _, c := range s.copies {
		if !c.use.hasBegun || s.now-c.use.at >= useWindow {
			s.act(Measure{Copy: c.number})
			return false
		}
		uses = append(uses, c.use)
	}
	return fitsBudget(uses, s.rules.Processors)
}

// processorUse follows how many processors one copy keeps busy. The zero value is ready to use.
type processorUse struct {
	// used is its processor time at the moment at. hasBegun says that it was measured once.
	used, at time.Duration
	hasBegun bool
	// processors is its use in the last window. isKnown says that one has ended.
	processors float64
	isKnown    bool
}

// add takes the processor time that the copy has used until now.
func (u *processorUse) add(used, now time.Duration) {
	if u.hasBegun && now > u.at {
		u.processors = max(used-u.used, 0).Seconds() / (now - u.at).Seconds() // a node that is killed takes its time with it
		u.isKnown = true
	}
	u.used, u.at, u.hasBegun = used, now, true
}

// fitsBudget reports whether one more copy fits on some processors. A copy whose use is not known yet is taken to use as
// much as the average one.
func fitsBudget(copies []processorUse, processors float64) bool {
	if len(copies) < min(copiesWithoutBudget, int(processors)+1) {
		return true
	}

	total, known := 0.0, 0
	for _, use := range copies {
		if use.isKnown {
			total += use.processors
			known++
		}
	}
	return known > 0 && total/float64(known)*float64(len(copies)+1) <= copiesShare*processors
}
