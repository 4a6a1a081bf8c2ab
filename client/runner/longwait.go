package runner

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/testset"
)

// longWait is the time from which a wait tells the user what is missing.
const longWait = 3 * time.Second

// waitTeller words the progress line of long waits. A bank that is stuck runs into several waits, one after the
// other. The user sees one countdown for all of them. Its methods may be called concurrently.
type waitTeller struct {
	mu sync.Mutex
	// faults has, by cluster id, the last fault command that hit the cluster: "F(n1) in line 3".
	faults map[string]string
	// leaderless are the clusters in which the last look found no leader.
	leaderless []string
	// since is when the countdown began, and commits how many transfers the bank had committed by then.
	since   time.Duration
	commits int64
	running bool
}

// pending describes a wait that has not ended. Times count from the start of the run.
type pending struct {
	missing    string // continues "waiting for"
	began, now time.Duration
	limits     progress.Limits
	// commits is the number of transfers that the bank has committed in this set.
	commits int64
	// allWaits is the length of all waits together that a stuck bank runs into.
	allWaits time.Duration
}

// noteFault ends the countdown, because a fault command may free a bank that is stuck.
func (t *waitTeller) noteFault(command string, clusters []string) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.faults == nil {
		t.faults = map[string]string{}
	}
	for _, cluster := range clusters {
		t.faults[cluster] = command
	}
	t.running, t.leaderless = false, nil
}

func (t *waitTeller) noteLeaderless(clusters []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.leaderless = clusters
}

// tell says what is missing, and how long paxbank may still wait for it.
func (t *waitTeller) tell(w pending) string {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.running && w.commits != t.commits { // the bank works again
		t.running, t.leaderless = false, nil
	}
	if !t.running {
		t.running, t.since, t.commits = true, w.began, w.commits
	}

	end := max(t.since+w.allWaits, w.began+w.limits.Stall)
	if end <= w.now { // the wait was extended, because the bank makes progress
		end = w.began + w.limits.Total
	}
	left := fmt.Sprintf("up to %.0f s more", max(end-w.now, time.Second).Seconds())

	if len(t.leaderless) == 0 {
		return fmt.Sprintf("waiting for %s; %s", w.missing, left)
	}
	cluster := t.leaderless[0]
	if fault := t.faults[cluster]; fault != "" {
		return fmt.Sprintf("%s has had no leader since %s; waiting %s", cluster, fault, left)
	}
	return fmt.Sprintf("no leader in %s; waiting %s", strings.Join(t.leaderless, ", "), left)
}

// withLine names a command with its place: "F(n1) in line 3". A command that the user typed has no line.
func withLine(c *testset.Command) string {
	if c.Line == 0 {
		return c.Text
	}
	return fmt.Sprintf("%s in line %d", c.Text, c.Line)
}

// showBatch shows how many commands of a batch have ended, until ctx ends.
func (s *setRun) showBatch(ctx context.Context, commands []testset.Command, left *atomic.Int64) {
	lastLeft, lastChange := left.Load(), s.now()
	for waiting.Pause(ctx, progressEvery) {
		if open := left.Load(); open != lastLeft {
			lastLeft, lastChange = open, s.now()
		}

		switch {
		case s.watches.Load() > 0: // the watch knows better what is missing
		case s.now()-lastChange < longWait:
			done := len(commands) - int(lastLeft)
			s.opt.Progress(fmt.Sprintf("set %d: %d of %d commands done", s.res.Set.Number, done, len(commands)))
		default:
			missing := fmt.Sprintf("the bank to answer %d of %d commands", lastLeft, len(commands))
			s.showWait(missing, lastChange, exactly(s.opt.Deadline))
		}
	}
}

// showWait shows what a wait is missing, once the wait is long.
func (s *setRun) showWait(missing string, began time.Duration, limits progress.Limits) {
	now := s.now()
	if now-began < longWait {
		return
	}

	allWaits := timeouts.Election + s.opt.Deadline + timeouts.Resolve + s.limits().Watch() + timeouts.Rest
	text := s.teller.tell(pending{
		missing: missing, began: began, now: now, limits: limits, commits: s.served.Load(), allWaits: allWaits,
	})
	s.opt.Progress(fmt.Sprintf("set %d: %s %s", s.res.Set.Number, text, progress.HowToStop))
}
