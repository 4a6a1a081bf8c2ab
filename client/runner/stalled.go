package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// A cluster is stalled if it has a majority, has found no leader in a whole wait, and has neither had one nor
// executed a command since. Every further wait for it would time out too. On a bank that is known to be
// wrong, these waits are short. All times apply again as soon as the cluster has a leader.

// stalled reports whether one of some clusters is stalled now. It is called concurrently.
func (s *setRun) stalled(ctx context.Context, clusters ...int) bool {
	return slices.ContainsFunc(clusters, func(c int) bool {
		if !s.limits().MayStall(c) || !s.quorum(c) {
			return false
		}
		ctx, cancel := context.WithTimeout(ctx, timeouts.Grace)
		defer cancel()
		return !slices.ContainsFunc(s.statuses(ctx, s.liveIn(c)), (*pb.StatusReply).GetReady)
	})
}

// anyStalled is stalled for all clusters.
func (s *setRun) anyStalled(ctx context.Context) bool {
	return s.stalled(ctx, s.clustersWhere(s.quorum)...)
}

// await is awaitFully, but short as long as a cluster is stalled.
func (s *setRun) await(ctx context.Context, timeout time.Duration, done waiting.Poll) string {
	if s.anyStalled(ctx) {
		timedOut := s.awaitFully(ctx, min(timeout, s.limits().Stalled().Round(10*time.Millisecond)), done)
		if timedOut == "" || s.anyStalled(ctx) {
			return timedOut
		}
	}
	return s.awaitFully(ctx, timeout, done)
}

// futile reports whether a command needs a stalled cluster, after another one has waited for its whole deadline.
func (s *setRun) futile(ctx context.Context, c *record.Call) bool {
	if !s.waits().SparesRequests() {
		return false
	}
	clusters, _ := s.clustersOf(&c.Command)
	return s.stalled(ctx, clusters...)
}

// noteLife records what a command that was sent shows of its clusters. Some banks work without ever naming
// a leader.
func (s *setRun) noteLife(c *record.Call) {
	clusters, _ := s.clustersOf(&c.Command)
	switch {
	case c.Outcome.Succeeded():
		s.happened(timeouts.Executed, clusters...)
	case !c.Outcome.Definite():
		s.happened(timeouts.Unanswered, clusters...)
	}
}
