package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/waiting"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// A cluster is stalled if it has a majority, has found no leader in a whole wait, and has neither had one nor
// executed a command since. Every further wait for it would time out too. On a bank that is known to be
// wrong, these waits are short. All times apply again as soon as the cluster has a leader.

const (
	// stalledGrace is the time after a fault command in which a stalled cluster may come back to life.
	stalledGrace = time.Second
	// stalledWait is left of any other wait. It is enough for a few polls, which name what is missing.
	stalledWait = 150 * time.Millisecond
)

// mayHurry reports whether the waits of this set may be shortened.
func (s *setRun) mayHurry() bool {
	return s.opt.KnownWrong != nil && !s.opt.KeepState && s.opt.KnownWrong() && !s.res.Set.Midflight()
}

// stalled reports whether one of some clusters is stalled now. It is called concurrently.
func (s *setRun) stalled(ctx context.Context, clusters ...int) bool {
	return slices.ContainsFunc(clusters, func(c int) bool {
		if !s.unled[c].Load() || !s.quorum(c) || !s.mayHurry() {
			return false
		}
		ctx, cancel := context.WithTimeout(ctx, stalledGrace)
		defer cancel()
		return !slices.ContainsFunc(s.statuses(ctx, s.liveIn(c)), (*pb.StatusReply).GetReady)
	})
}

// anyStalled is stalled for all clusters.
func (s *setRun) anyStalled(ctx context.Context) bool {
	return s.stalled(ctx, s.clustersWhere(s.quorum)...)
}

// shortWait returns what is left of a wait while a cluster is stalled.
func (s *setRun) shortWait() time.Duration {
	return max(stalledWait, stalledGrace-time.Since(s.lastBarrier))
}

// await is awaitFully, but short as long as a cluster is stalled.
func (s *setRun) await(ctx context.Context, timeout time.Duration, done waiting.Poll) string {
	if s.anyStalled(ctx) {
		timedOut := s.awaitFully(ctx, min(timeout, s.shortWait().Round(10*time.Millisecond)), done)
		if timedOut == "" || s.anyStalled(ctx) {
			return timedOut
		}
	}
	return s.awaitFully(ctx, timeout, done)
}

// futile reports whether a command needs a stalled cluster, after another one has waited for its whole deadline.
func (s *setRun) futile(ctx context.Context, c *record.Call) bool {
	if !s.unanswered.Load() {
		return false
	}
	clusters, _ := s.clustersOf(&c.Command)
	return s.stalled(ctx, clusters...)
}

// noteLife records what a command that was sent shows of its clusters. Some banks work without ever naming
// a leader.
func (s *setRun) noteLife(c *record.Call) {
	clusters, _ := s.clustersOf(&c.Command)
	for _, cluster := range clusters {
		switch {
		case c.Outcome.Succeeded():
			s.unled[cluster].Store(false)
		case !c.Outcome.Definite() && s.unled[cluster].Load():
			s.unanswered.Store(true)
		}
	}
}
