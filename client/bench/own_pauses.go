package bench

import (
	"context"
	"fmt"
	"runtime"
	"time"

	machineload "paxbank/client/support/load"
	"paxbank/client/support/textfmt"
)

// This file notices when a figure would measure paxbank, and not the bank.

const (
	// pauseInterval is how often paxbank looks at its own clock.
	pauseInterval = 25 * time.Millisecond
	// maxOwnPause is the pause from which on a run is void. A machine that is merely busy causes shorter ones.
	maxOwnPause = 2 * time.Second
	// maxStandstill is the same on an idle machine, for a pause in the measured time in which paxbank used next to no
	// processor. A quota of processor time stops a process for up to 100 ms.
	maxStandstill = 150 * time.Millisecond
	// maxOwnCPU is the share of its processors from which on paxbank is what limits a rate.
	maxOwnCPU = 0.8
)

// moment is a time at which paxbank runs.
type moment struct {
	at         time.Time
	used       time.Duration // paxbank's processor time so far
	isMeasured bool          // the warm-up is over
}

// ownPauses has the longest times in which paxbank itself has not run, as after Ctrl-Z or while the machine slept. The
// zero value is ready.
type ownPauses struct {
	last                moment
	longest, standstill time.Duration
}

// watchOwnClock notes paxbank's pauses until ctx ends. It takes no lock, so that no bank can hold it up.
func (e *engine) watchOwnClock(ctx context.Context) {
	note := func() {
		used, isKnown := machineload.ProcessCPU(0)
		e.pauses.note(moment{time.Now(), used, isKnown && e.now() >= e.warmEnd})
	}
	note()
	every(ctx, pauseInterval, note)
	note() // a pause may have outlasted the load
}

func (p *ownPauses) note(now moment) {
	before := p.last
	p.last = now
	if before.at.IsZero() {
		return
	}

	onTheWall := now.at.Round(0).Sub(before.at.Round(0)) // the monotonic clock stands still while a machine sleeps
	pause := max(now.at.Sub(before.at), onTheWall)
	p.longest = max(p.longest, pause)

	stoodStill := now.used-before.used < pause/4 // otherwise its own work has delayed it
	if stoodStill && now.isMeasured {
		p.standstill = max(p.standstill, pause)
	}
}

// problem says why the figures are void, or returns "". On a busy machine they are marked as unreliable anyway.
func (p *ownPauses) problem(machineWasIdle bool) string {
	const format = "paxbank itself did not run for %.1f s, as after Ctrl-Z or while the machine slept, so the figures say nothing about the bank."
	if p.longest >= maxOwnPause {
		return fmt.Sprintf(format, p.longest.Seconds())
	}
	return textfmt.If(machineWasIdle && p.standstill >= maxStandstill, format, p.standstill.Seconds())
}

// ownCPU returns the share that paxbank has used of the processor time that it can use.
func (m *measurement) ownCPU() float64 {
	processors := runtime.GOMAXPROCS(0)
	if e := m.engine; !e.load.unary {
		processors = min(processors, 2*len(e.senders)) // one goroutine sends, and one receives
	}
	return (m.after.driver - m.before.driver).Seconds() / m.after.at.Sub(m.before.at).Seconds() / float64(processors)
}

// ownFault says how paxbank has spoiled a run, and what to do. It is empty if paxbank has not.
func (m *measurement) ownFault(r *Run) remark {
	wasIdle := r.OtherCPUPercent != nil && !r.Busy
	if pause := m.engine.pauses.problem(wasIdle); pause != "" {
		return remark{pause, "Measure again."}
	}
	return remarkIf(r.Behind && m.ownCPU() >= maxOwnCPU,
		"paxbank itself ran out of processor time, and could not send at this rate.", "Lower --rate, or give paxbank more processors.")
}
