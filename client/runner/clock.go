package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/failover"
	"paxbank/client/internal/nodes/turns"
	"paxbank/client/record"
)

// A command is due when the fault command before it has been executed, and the commands that it depends on have ended.
// Under some rules it is sent at once and meets the failover, and under others the runner first waits for a leader. Its
// latency is the same in both cases.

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
		late = s.clustersWhere(func(c int) bool { return log.Led(c) > s.due })
	})
	return &batchClock{setRun: s, untroubled: late == nil && s.cuts.None(), takesTurns: turns.Shared(ctx)}
}

// call is that of the set. A command that looks healthy has the machine to itself.
func (b *batchClock) call(ctx context.Context, c *record.Call) *openCall {
	if b.takesTurns && (b.untroubled || b.servable(c)) {
		defer turns.Timed(ctx)()
	}
	return b.setRun.call(ctx, c)
}

// servable reports whether the clusters of a command have their leaders now, and no cut is in its way.
func (b *batchClock) servable(c *record.Call) (servable bool) {
	clusters, _ := b.clustersOf(&c.Command)
	b.control.Log(func(log *failover.Log) {
		servable = !slices.ContainsFunc(clusters, func(cluster int) bool { return log.Led(cluster) == failover.Never })
	})
	return servable && !b.diverted(c, clusters)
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
		b.noteService(c)
		for _, next := range after[i] {
			due[next] = max(due[next], end)
		}
		if c.Held > 0 {
			room--
		}
	}
}

// chargeLatest is charge for commands that run one after the other. A request that is still under way holds up no other.
func (s *setRun) chargeLatest() {
	c := &s.res.Calls[len(s.res.Calls)-1]
	s.due = s.hold(c, s.due) + max(0, c.Latency())
	s.noteRoutes(len(s.res.Calls) - 1)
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

// noteService ends the wait of later commands if this one has shown that its clusters serve.
func (s *setRun) noteService(c *record.Call) {
	if clusters, ok := s.clustersOf(&c.Command); ok {
		q := s.requestOf(c, clusters[0], clusters[len(clusters)-1])
		s.control.Log(func(log *failover.Log) { log.Answered(q) })
	}
}
