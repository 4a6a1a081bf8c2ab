package causes

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// repaired returns the record as it would be if only the mistakes that kept allows had
// happened. Whatever no mistake explains stays as it is.
func (s *causeSearch) repaired(kept func(*diagnosis) bool) *record.Set {
	if s.asRecorded == nil {
		s.asRecorded = s.replay(func(*diagnosis) bool { return true })
	}
	before, now := s.asRecorded, s.replay(kept)
	set := *s.Set
	set.Calls = slices.Clone(set.Calls)
	for i, a := range now.answers {
		c := &set.Calls[i]
		if a == (answer{c.Outcome, c.Value}) {
			continue
		}
		if c.Outcome, c.Value, c.Message = a.outcome, a.value, ""; s.TimedOut(&s.Set.Calls[i]) {
			c.End, c.Resolved = c.Start+time.Microsecond, false
		}
	}
	fixed := func(f *diagnosis) bool { return !kept(f) }
	set.Violations, set.Problems, set.Crashed = slices.Clone(set.Violations), slices.Clone(set.Problems), maps.Clone(set.Crashed)
	set.Nodes, set.Audit = slices.Clone(set.Nodes), slices.Clone(set.Audit)
	for i := range set.Nodes {
		set.Nodes[i] = s.repairedNode(&set.Nodes[i], before, now, fixed)
	}
	s.relocate(&set, now)
	for k := range set.Audit {
		a := &set.Audit[k]
		if a.Outcome == outcome.Value {
			a.Value += now.balance(a.Item) - before.balance(a.Item)
		}
	}
	for _, f := range s.found {
		if !fixed(f) {
			continue
		}
		for _, k := range f.audits {
			set.Audit[k].Outcome, set.Audit[k].Value = outcome.Value, now.balance(set.Audit[k].Item)
		}
		for _, i := range f.violations {
			set.Violations[i].Count = 0
		}
		for _, i := range f.problems {
			set.Problems[i] = record.Problem{}
		}
		if f.mistake == crashed {
			set.Crashed = nil
		}
	}
	set.Violations = slices.DeleteFunc(set.Violations, func(v outcome.Violation) bool { return v.Count == 0 })
	set.Problems = slices.DeleteFunc(set.Problems, func(p record.Problem) bool { return p.Text == "" })
	return &set
}

func (s *causeSearch) repairedNode(n *record.Node, before, now *world, fixed func(*diagnosis) bool) record.Node {
	out := *n
	changed := false
	if !n.Complete() {
		if !slices.ContainsFunc(s.found, func(f *diagnosis) bool { return fixed(f) && slices.Contains(f.nodes, n.ID) }) {
			return out
		}
		out = record.Node{ID: n.ID, Cluster: n.Cluster, Live: n.Live, Reachable: true, Balances: map[int64]int64{}}
		for _, item := range s.named[s.ClusterOfNode[n.ID]] {
			out.Balances[item] = now.balanceAfter(item, s.time.Span[n.ID].To)
		}
		return out
	}
	out.Balances = map[int64]int64{}
	maps.Copy(out.Balances, n.Balances)
	at := s.time.Span[n.ID].To
	for _, item := range s.named[s.ClusterOfNode[n.ID]] {
		if _, listed := out.Balances[item]; !listed {
			out.Balances[item] = s.Topology.Balance(item)
		}
	}
	for item := range out.Balances {
		by := now.balanceAfter(item, at) - before.balanceAfter(item, at)
		for _, f := range s.found {
			if fixed(f) {
				by -= f.lag[n.ID][item]
			}
		}
		out.Balances[item] += by
		changed = changed || by != 0
	}
	for _, f := range s.found {
		if !fixed(f) {
			continue
		}
		if slices.Contains(f.left, n.ID) {
			out.Locks, out.UndoRecords, out.Prepared, out.Decided, out.LockTable = 0, 0, 0, 0, nil
			changed = true
		}
		if slices.Contains(f.nodes, n.ID) {
			changed = true
		}
	}
	if changed {
		// The log and the checksum describe the balances as they were.
		out.Log, out.Checksum = nil, 0
		for _, other := range s.NodesOfCluster[s.ClusterOfNode[n.ID]] {
			if s.isLive(n) && s.isLive(other) {
				out.AppliedIndex = max(out.AppliedIndex, other.AppliedIndex)
			}
		}
	}
	return out
}
