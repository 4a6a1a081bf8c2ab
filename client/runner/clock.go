package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/failover"
	"paxbank/client/internal/nodes/turns"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// A command is due when the fault command before it has been executed, and the commands that it depends on have ended.
// Under some rules it is sent at once and meets the failover, and under others the runner first waits for a leader. Its
// latency is the same in both cases.

// survey times the failovers that the fault command of a line has begun.
func (s *setRun) survey(ctx context.Context, line int) {
	for c := range s.topology.Clusters {
		hubs, _ := s.hubs(c)
		doubtful := slices.DeleteFunc(s.able(c), func(id string) bool { return slices.Contains(hubs, id) })
		s.control.Changed(ctx, s.opt.Started, c, s.able(c), line, doubtful...)
	}
}

// recordHealth ends the timing of failovers, and records them.
func (s *setRun) recordHealth() {
	for _, span := range s.control.Failovers() {
		if !s.heldDuring(span) {
			s.res.AddFailover(s.topology.Clusters[span.Cluster].ID, span.Cause, span.Start, span.End, span.Unfinished)
		}
	}
	s.res.HealthKnown = s.control.Led.Load()
	for i := range s.res.Calls {
		c := &s.res.Calls[i]
		c.Hindered = c.Hindered && s.res.HealthKnown || s.res.Midflight != nil
	}
}

// heldDuring reports whether a mid-flight command may have kept a cluster from electing. That time is not the bank's.
func (s *setRun) heldDuring(span failover.Span) bool {
	return s.res.Midflight != nil && slices.ContainsFunc(s.res.Midflight.Holds, func(h record.Hold) bool {
		within := s.cluster[h.From] == span.Cluster && (h.To == "" || s.cluster[h.To] == span.Cluster)
		return within && time.Duration(h.Start) < span.End && time.Duration(h.End) > span.Start
	})
}

// batchClock tells what the faults of a set cost the commands of one batch.
type batchClock struct {
	*setRun
	// untroubled: all clusters have served since before the batch was due. Large batches then need no look at each command.
	untroubled bool
	takesTurns bool
}

func (s *setRun) newBatchClock(ctx context.Context) *batchClock {
	var late []int
	s.control.Log(func(log *failover.Log) {
		late = s.clustersWhere(func(c int) bool { return log.Serving(c) > s.due })
	})
	return &batchClock{setRun: s, untroubled: late == nil && s.cuts.None(), takesTurns: turns.Shared(ctx)}
}

// call is that of the set. A healthy command has the machine to itself.
func (b *batchClock) call(ctx context.Context, c *record.Call) *openCall {
	c.Hindered = !b.untroubled && !b.servable(c)
	if b.takesTurns && !c.Hindered {
		defer turns.Timed(ctx)()
	}
	open := b.setRun.call(ctx, c)
	if c.Hindered && c.Outcome == outcome.Committed { // the next poll would tell it later
		clusters, _ := b.clustersOf(&c.Command)
		b.control.Log(func(log *failover.Log) {
			for _, cluster := range clusters {
				log.Served(cluster, max(c.End, c.ResolvedAt))
			}
		})
	}
	return open
}

// servable reports whether the clusters of a command have their leaders now, and no cut is in its way.
func (b *batchClock) servable(c *record.Call) (servable bool) {
	clusters, _ := b.clustersOf(&c.Command)
	b.control.Log(func(log *failover.Log) {
		servable = !slices.ContainsFunc(clusters, func(cluster int) bool {
			return log.Serving(cluster) == failover.Never || slices.Contains(b.misled, cluster)
		})
	})
	return servable && (b.cuts.None() || b.connected(c))
}

// charge records for how long each command was held for a failover. It replays the batch as if it had begun when it was due.
func (b *batchClock) charge(calls []record.Call, after []successors) {
	began := b.due
	b.due = b.now()
	if b.untroubled {
		return
	}
	due := slices.Repeat([]time.Duration{began}, len(calls))
	room := b.opt.Outstanding // when so many commands wait, the next one is not due yet
	for i := 0; i < len(calls) && room > 0; i++ {
		c := &calls[i]
		end := b.hold(c, due[i]) + c.Latency()
		for _, next := range after[i] {
			due[next] = max(due[next], end)
		}
		if c.Held > 0 {
			c.Hindered = true
			room--
		}
	}
}

// chargeLatest is charge for commands that run one after the other. A request that is still under way holds up no other.
func (s *setRun) chargeLatest() {
	c := &s.res.Calls[len(s.res.Calls)-1]
	s.due = s.hold(c, s.due) + max(0, c.Latency())
}

// hold sets Call.Held, and returns when the command could have been sent.
func (s *setRun) hold(c *record.Call, due time.Duration) (free time.Duration) {
	clusters, _ := s.clustersOf(&c.Command)
	s.control.Log(func(log *failover.Log) {
		for _, cluster := range clusters {
			held, until := log.Held(cluster, due, c.Start)
			c.Held, free = max(c.Held, held), max(free, until)
		}
	})
	return free
}
