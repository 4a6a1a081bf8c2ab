package runner

import (
	"context"
	"slices"
	"time"

	"paxbank/client/internal/nodes/failover"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// survey times the failovers that the fault command of a line has begun.
func (s *setRun) survey(ctx context.Context, line int) {
	for c := range s.topology.Clusters {
		state := s.stateOf(c)
		if s.control.Changed(s.opt.Started, c, state, line) {
			s.askForElection(ctx, c, state)
		}
	}
}

// survey is that of the set after a mid-flight command. It sends nothing, since the set decides what the bank gets.
func (f *flight) survey(line int) {
	for c := range f.topology.Clusters {
		state := f.stateOf(c)
		able := slices.DeleteFunc(slices.Clone(state.Able), f.lacksMajority)
		state.Able, state.Suspended = able, len(able) < len(state.Able)
		f.control.Changed(f.opt.Started, c, state, line)
	}
}

func (s *setRun) stateOf(cluster int) failover.State {
	hubs, _ := s.hubs(cluster)
	doubtful := slices.DeleteFunc(s.able(cluster), func(id string) bool { return slices.Contains(hubs, id) })
	return failover.State{Able: s.able(cluster), Doubtful: doubtful}
}

// route is the way of a command at its time. Later, its items may have moved and the cuts may have healed.
type route struct {
	call     int // position in Calls
	from, to int // clusters
	// apart: a cut lay between them. diverted is the result of that method.
	apart, diverted bool
}

// noteRoutes adds the routes of the calls from a position on.
func (s *setRun) noteRoutes(first int) {
	s.routes = slices.Grow(s.routes, len(s.res.Calls)-first)
	for i := first; i < len(s.res.Calls); i++ {
		c := &s.res.Calls[i]
		if clusters, ok := s.clustersOf(&c.Command); ok {
			from, to := clusters[0], clusters[len(clusters)-1]
			s.routes = append(s.routes, route{i, from, to, from != to && s.apart(from, to), s.diverted(c, clusters)})
		}
	}
}

// diverted reports whether a command may meet a cut, or is sent to a deposed leader on purpose.
func (s *setRun) diverted(c *record.Call, clusters []int) bool {
	misled := slices.ContainsFunc(clusters, func(cluster int) bool { return slices.Contains(s.misled, cluster) })
	return misled || !s.cuts.None() && !s.connected(c)
}

// recordHealth ends the timing of failovers. It records them, and which commands they have hindered.
func (s *setRun) recordHealth() {
	s.asking.Wait()
	requests := make([]failover.Request, len(s.routes))
	for i, r := range s.routes {
		requests[i] = s.requestOn(r)
	}
	service := s.control.StopTiming(requests)
	for _, span := range service.Failovers {
		s.res.AddFailover(s.topology.Clusters[span.Cluster].ID, max(span.Cause, 0), span.Start, span.End, span.Unfinished)
		s.res.Failovers[len(s.res.Failovers)-1].Idle = record.Duration(span.Idle)
	}
	s.res.HealthKnown = s.control.Led.Load()
	for i, r := range s.routes {
		c := &s.res.Calls[r.call]
		hindered := c.Held > 0 || r.diverted || !service.Healthy(&requests[i])
		c.Hindered = hindered && s.res.HealthKnown || s.res.Midflight != nil
	}
}

// executedOutcomes are those that only a cluster that serves can give. Behind an adapter, a lack of money is Failed.
var executedOutcomes = []outcome.Outcome{outcome.Committed, outcome.Value, outcome.InsufficientFunds, outcome.Failed}

// requestOn returns what a command says about the service of its clusters.
func (s *setRun) requestOn(r route) failover.Request {
	q := s.requestOf(&s.res.Calls[r.call], r.from, r.to)
	q.Excused = q.Excused || r.apart || s.paced(r)
	return q
}

// requestOf is requestOn without regard to cuts and mid-flight commands.
func (s *setRun) requestOf(c *record.Call, from, to int) failover.Request {
	// An adapter answers reads itself, and the weaker levels need no leader.
	_, weaker := readLevels[c.Command.Level]
	needsNoLeader := c.Kind == "read" && (weaker || s.wantsRoster.Load()) || c.Outcome == outcome.Invalid
	return failover.Request{
		From: from, To: to, Sent: c.Start, End: max(c.End, c.ResolvedAt), Node: c.Node,
		Executed: slices.Contains(executedOutcomes, c.Outcome) && !needsNoLeader,
		Unfunded: c.Outcome == outcome.InsufficientFunds || c.Outcome == outcome.Failed,
		Excused:  needsNoLeader,
	}
}

// paced reports whether mid-flight commands have decided when a request could end.
func (s *setRun) paced(r route) bool {
	m, c := s.res.Midflight, &s.res.Calls[r.call]
	if m == nil {
		return false
	}
	aimed := c.Command.Step != nil && len(c.Command.Step.Nodes) > 0
	heldBetween := r.from != r.to && slices.ContainsFunc(m.Holds, func(h record.Hold) bool {
		between := h.To != "" && s.cluster[h.From] != s.cluster[h.To]
		return between && time.Duration(h.Start) < c.End && time.Duration(h.End) > c.Start
	})
	return aimed || heldBetween || c.Resolved || slices.Contains(m.Resent, r.call)
}
