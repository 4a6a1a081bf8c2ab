package causes

import (
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/outcome"
	"paxbank/client/testset"
)

// Reads of the levels session and eventual, which any live node answers.

// allowsLocal reports whether such a read may return a value in the current state.
func (w *world) allowsLocal(i int, value int64) bool {
	c := &w.Set.Calls[i].Command
	allowed := w.want.Commands[w.CommandOfCall[i]].Allows(outcome.Value, value)
	if at, known := w.want.At(w.CommandOfCall[i], w.Set.Calls[i].Node); known {
		allowed = at.Contains(value)
	}
	if allowed {
		return true
	}
	return c.Level == testset.Eventual && w.recently(c.Item, i, value) || value == w.balance(c.Item) && w.parties(i).own
}

// recently reports whether an item had a balance since the batch of a call began.
func (w *world) recently(item int64, i int, value int64) bool {
	first := i
	for first > 0 && w.BatchOfCall(first-1) == w.BatchOfCall(i) {
		first--
	}
	return w.hadDuring(item, value, indexed.Span{From: first, To: i})
}

// served returns what a correct bank answers to a call whose answer would be a in a cluster with
// a majority: an eventual read is served without one, from what a live node has.
func (s *causeSearch) served(i int, a answer, balance func(int64) int64) answer {
	c := &s.Set.Calls[i].Command
	if c.Level != testset.Eventual || a.outcome == outcome.Invalid || s.interrupted() {
		return a
	}
	x := &s.want.Commands[s.CommandOfCall[i]]
	switch now := balance(c.Item); {
	case !slices.Contains(x.Outcomes, outcome.Value):
		return answer{outcome: outcome.Unavailable}
	case s.parties(i).own || x.Allows(outcome.Value, now):
		return answer{outcome.Value, now}
	}
	if at, known := s.want.At(s.CommandOfCall[i], s.Set.Calls[i].Node); known {
		return answer{outcome.Value, at.Lo}
	}
	return answer{outcome.Value, x.Values.Lo}
}

// misreadLocal names the mistake behind a wrong value of such a read. m is what it would be for a
// linearisable one.
func (s *causeSearch) misreadLocal(w *world, i int, m *mistake) *mistake {
	c := &s.Set.Calls[i]
	switch m {
	case staleRead, staleLeader, readAlone:
	default:
		return m
	}
	if c.Command.Level == testset.Eventual {
		return outdated
	}
	for k := range s.Set.Calls[:i] {
		r := &s.Set.Calls[k]
		if r.Kind == "read" && r.Command.Item == c.Command.Item && r.Outcome == outcome.Value && r.Value != c.Value && r.Value == w.balanceAfter(c.Command.Item, i) {
			return wentBackwards
		}
	}
	return missesOwn
}
