package operator

import (
	"path/filepath"
	"slices"
	"time"

	"paxbank/client/internal/consoles/operator/supervisor"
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
	awaited   *terminal

	lookedAt time.Time
	seen     supervisor.Activity // then
	lasted   time.Duration
}

func newStillness(p *processes, awaited *terminal) *stillness {
	return &stillness{processes: p, awaited: awaited, lookedAt: time.Now()}
}

// showsHang is called again and again during a wait. It is never true where the system does not tell processor times.
func (s *stillness) showsHang(deadline time.Duration) bool {
	if time.Since(s.lookedAt) >= stillnessStep {
		s.look()
	}
	return s.lasted >= max(stillDeadlines*deadline, minStillTime)
}

// look counts steps and not the time between them, so that a machine that was suspended shows no hang.
func (s *stillness) look() {
	now := s.processes.host.Activity(s.awaited.pid, filepath.Dir(s.processes.workspace.testSetPath))
	printed := slices.ContainsFunc(s.processes.terminals, func(t *terminal) bool { return t.silentFor() < time.Since(s.lookedAt) })

	s.lasted += stillnessStep
	if printed || showsWork(s.seen, now) {
		s.lasted = 0
	}
	s.lookedAt, s.seen = time.Now(), now
}

// showsWork reports whether the program may have done something in a step. Messages count only if the awaited process
// has woken up too: the heartbeats of servers go on while their client hangs.
func showsWork(before, now supervisor.Activity) bool {
	unknown := len(now.Used) == 0
	computed := false
	for pid, used := range now.Used {
		computed = computed || used-before.Used[pid] > idleUse
	}
	wrote := now.Files != before.Files
	exchanged := now.Packets != before.Packets && now.Wakeups != before.Wakeups
	return unknown || computed || wrote || exchanged
}
