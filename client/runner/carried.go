package runner

import (
	"context"
	"maps"
	"slices"

	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// With KeepState a set continues where the one before has ended. replicas.History says what it starts from.

func (s *setRun) startKept(ctx context.Context) error {
	s.note(s.res.Set.Line, "the state of the previous set is kept")
	s.lockHolds.beginSet()
	s.watch()
	for i := range s.open {
		s.open[i].call, s.open[i].carried = -1, i // its set has ended
		s.res.Carried = append(s.res.Carried, s.open[i].was)
	}
	defer s.inherit()
	if err := s.restartEnded(ctx, true); err != nil {
		return err
	}
	for _, id := range s.res.Live {
		if !s.live[id] {
			s.back[id] = comeback{}
		}
	}
	if err := s.setLive(ctx); err != nil {
		return err
	}
	s.awaitLeaders(ctx, timeouts.Election)
	s.awaitIdle(ctx, stallBetween)
	before := len(s.open)
	s.resolveOpen(ctx)
	if len(s.open) < before {
		s.awaitIdle(ctx, stallBetween)
	}
	return nil
}

// inherit records what the set starts from. Only the requests that it carries without an outcome stay open.
func (s *setRun) inherit() {
	s.res.StartOwners = s.elsewhere()
	if len(s.borrowed) > 0 {
		s.res.Borrowed = maps.Clone(s.borrowed)
	}
	s.kept.Begin(s.res, func(c *testset.Command) bool { return s.hasMajority(&record.Call{Command: *c}) })
	for i := range s.open {
		was := &s.open[i].was
		s.open[i].carried = slices.IndexFunc(s.res.Carried, func(c record.Call) bool {
			return c.ClientID == was.ClientID && c.Timestamp == was.Timestamp && !c.Outcome.Definite()
		})
	}
	s.open = slices.DeleteFunc(s.open, func(o openCall) bool { return o.carried < 0 })
	for id, b := range s.back {
		if _, outdated := s.res.Outdated[id]; b.waived && !outdated { // it had everything, but may be rebuilding its state
			s.res.Outdated[id] = nil
		}
	}
}

// bequeath hands the state that was collected to the next set.
func (s *setRun) bequeath() {
	if !s.opt.KeepState {
		return
	}
	set := *s.res
	if s.opt.Nudge { // the caller names the rules only later
		set.Semantics = record.SemanticsCourse
	}
	s.kept.End(&set)
	s.res.Former = set.Former
}

// carries reports whether a request of an earlier set may still change an item.
func (s *setRun) carries(item int64) bool {
	return slices.ContainsFunc(s.res.Carried, func(c record.Call) bool { return slices.Contains(c.Command.Items(), item) })
}
