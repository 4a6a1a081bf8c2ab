package operator

import (
	"slices"
	"time"
)

// A set may get far more time than its deadline, so that a slow bank loses no points. That time is wasted on a program
// in which nothing happens any more, such as one whose client waits for a thread that has died.

const (
	// stillDeadlines is for how many deadlines all processes must be idle and silent. With the default deadline, that is
	// as long as a graded set gets in any case.
	stillDeadlines = 4
	// minStillTime covers a bank that sleeps through an election timeout and a retry, however short its deadline is.
	minStillTime = time.Minute

	// stillnessStep is the time between two looks at the processes.
	stillnessStep = 5 * time.Second
	// idleUse is the processor time that an idle process may use in a step, which is 1 %. A Java runtime that only
	// waits uses some for its own timers, and stays below that.
	idleUse = stillnessStep / 100
)

// stillness measures for how long all processes have been idle and silent.
type stillness struct {
	processes *processes

	lookedAt time.Time
	used     map[int]time.Duration // the processor times then
	lasted   time.Duration
}

func newStillness(p *processes) *stillness { return &stillness{processes: p, lookedAt: time.Now()} }

// showsHang is called again and again during a wait. It is never true where the system does not tell processor times.
func (s *stillness) showsHang(deadline time.Duration) bool {
	if time.Since(s.lookedAt) >= stillnessStep {
		s.look()
	}
	return s.lasted >= max(stillDeadlines*deadline, minStillTime)
}

// look counts steps and not the time between them, so that a machine that was suspended shows no hang.
func (s *stillness) look() {
	used := s.processes.host.ProcessorTimes()
	worked := len(used) == 0
	for pid, now := range used {
		worked = worked || now-s.used[pid] > idleUse
	}
	printed := slices.ContainsFunc(s.processes.terminals, func(t *terminal) bool { return t.silentFor() < time.Since(s.lookedAt) })

	s.lasted += stillnessStep
	if worked || printed {
		s.lasted = 0
	}
	s.lookedAt, s.used = time.Now(), used
}
