package runner

import (
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// slowRefusal is about the least time that banks allow for a message. A refusal that took as long may be a timeout of the
// bank's own. It does not depend on the deadline, so a longer deadline makes no verdict worse.
const slowRefusal = 250 * time.Millisecond

// doubt notes clusters that a wait has not seen ready. What they refuse is watched, until they commit a transfer.
func (s *setRun) doubt(clusters ...int) { s.happened(timeouts.NotReady, clusters...) }

// refusedByDelay reports whether a command was refused with a sign that the bank was only not ready for it yet.
func (s *setRun) refusedByDelay(ctx context.Context, c *record.Call) bool {
	if !s.mayRepeat(c) {
		return false
	}
	clusters, _ := s.clustersOf(&c.Command)
	doubted := slices.ContainsFunc(clusters, func(cluster int) bool { return slices.Contains(s.waits().Doubted(), cluster) })
	slow := c.Latency() >= slowRefusal && !s.mayHaveLostLock(c)
	return (doubted || slow) && s.owes(ctx, c)
}

// mayHaveLostLock reports whether a command can have waited for a concurrent one, and then given up by right: it shares an
// item, and the bank was at work meanwhile.
func (s *setRun) mayHaveLostLock(c *record.Call) bool {
	shared := func(item int64) bool { return s.uses()[item] > 1 }
	return s.opt.Nudge && s.queuedBehindOthers(c.Start, c.Latency()) && slices.ContainsFunc(c.Command.Items(), shared)
}

func countUses(commands []testset.Command) map[int64]int {
	uses := map[int64]int{}
	for i := range commands {
		for _, item := range commands[i].Items() {
			uses[item]++
		}
	}
	return uses
}

// owes reports whether a command was refused although the bank can execute it.
func (s *setRun) owes(ctx context.Context, c *record.Call) bool {
	return s.mayRepeat(c) && !s.unpayable(ctx, &c.Command)
}

func wasExecuted(c *record.Call) bool {
	return slices.Contains([]outcome.Outcome{outcome.Committed, outcome.InsufficientFunds, outcome.Value}, c.Outcome)
}

// insistAfterRefusal sends a command again until the bank executes it. Each refusal would fail the set, so it waits for
// other watches, and then has its own.
func (s *setRun) insistAfterRefusal(ctx context.Context, c *record.Call, attempt func(deadline time.Duration) bool) {
	if s.watching.Acquire(ctx, 1) != nil {
		return
	}
	defer s.watching.Release(1)
	if s.mayWatch() && s.connected(c) && !s.mayBlock(ctx, c) {
		s.watchCommand(ctx, c, false, func(deadline time.Duration) bool { return attempt(deadline) && !s.owes(ctx, c) })
	}
	// Under a partial cut, no watch can tell a slow election from a wrong one.
	c.Disturbed = (s.waits().Starved() || !s.connected(c)) && s.mayRepeat(c)
}

// insist watches the clusters of a command that they have failed to execute in time. attempt sends it again, and reports
// whether an answer came in time. A timeout fails no set, so one watch at a time is enough.
func (s *setRun) insist(ctx context.Context, c *record.Call, attempt func(deadline time.Duration) bool) {
	if !s.patient() || !s.mayWatch() || len(s.waits().Silent()) > 0 || !s.connected(c) {
		return
	}
	clusters, _ := s.clustersOf(&c.Command)
	led := func() bool { return s.withoutLeader(ctx, clusters) < 0 }
	ledAtFirst := led()
	if ledAtFirst && s.mayBlock(ctx, c) || !s.watching.TryAcquire(1) {
		return
	}
	defer s.watching.Release(1)
	s.watchCommand(ctx, c, ledAtFirst, func(deadline time.Duration) bool {
		ledBefore := led()
		// Some banks work, and name no leader.
		return attempt(deadline) && (wasExecuted(c) || ledBefore && led() && !s.refusedByDelay(ctx, c) || s.unpayable(ctx, &c.Command))
	})
}

// watchCommand watches the clusters of a command, and records it if they are stuck. unblocked says that the command is
// known not to wait for a lock.
func (s *setRun) watchCommand(ctx context.Context, c *record.Call, unblocked bool, attempt func(deadline time.Duration) bool) {
	clusters, _ := s.clustersOf(&c.Command)
	what := c.Command.Text
	if c.Command.Line > 0 {
		what = fmt.Sprintf("line %d %s", c.Command.Line, what)
	}
	tries := 0
	w := s.watchProgress(ctx, clusters, what, func(deadline time.Duration) bool {
		tries++
		if tries > 1 && s.withoutLeader(ctx, clusters) < 0 { // a slow leader gets the whole time for one answer
			deadline = max(deadline, s.limits().Watch())
		}
		return attempt(deadline)
	})
	if w.Answer != progress.Stuck {
		return
	}
	// The silence begins anew. So later commands are still sent, since a fault command may free the bank.
	s.enter(timeouts.Event{Kind: timeouts.Answered}, timeouts.Event{Kind: timeouts.Ignored, At: s.now()})
	missing := "did not execute " + what
	if c.Outcome == outcome.Unknown { // they may have executed it
		missing = "gave no result for " + what
	}
	if at := s.withoutLeader(ctx, clusters); at >= 0 {
		s.recordStuck(record.Problem{Kind: record.NoLeader}, w, clusters[at:at+1], "they ended without a ready leader, and "+missing)
	} else if unblocked || !s.mayBlock(ctx, c) {
		s.recordStuck(record.Problem{Kind: record.NoAnswer}, w, clusters, "they "+missing)
	}
}

// connected reports whether the clusters of a command have live majorities whose nodes reach each other in both directions.
// Textbook Multi-Paxos and Raft promise nothing under one-way or partial cuts.
func (s *setRun) connected(c *record.Call) bool {
	clusters, _ := s.clustersOf(&c.Command)
	return s.hasMajority(c) && !slices.ContainsFunc(clusters, s.partlyCut)
}

// patient reports whether timeouts are watched. A user who shortens the deadline wants a quick run, and accepts unknown sets.
func (s *setRun) patient() bool { return s.opt.Deadline >= DefaultDeadline || s.opt.StuckAfter > 0 }

// unpayable reports whether a command is a transfer that any bank has to refuse.
func (s *setRun) unpayable(ctx context.Context, c *testset.Command) bool {
	if c.Kind != testset.Transfer {
		return false
	}
	sender := s.session.Read(ctx, c.From, s.opt.Deadline)
	return !c.ValidTransfer(s.topology) || sender.Outcome == outcome.Value && sender.Value < c.Amount
}

// withoutLeader returns the position of the first of some clusters that has no ready leader, or -1.
func (s *setRun) withoutLeader(ctx context.Context, clusters []int) int {
	return slices.IndexFunc(clusters, func(c int) bool { return s.leaderOf(ctx, c) == "" })
}

// late reports whether a request has used up its usual deadline. A node answers a little early.
func (s *setRun) late(took time.Duration) bool { return took >= s.opt.Deadline*9/10 }
