package record

import (
	"maps"
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// Unjudged returns the Disputed items that neither the set nor its expected rows name.
func (s *Set) Unjudged(expected []testset.Expectation) map[int64]bool {
	if len(s.Disputed) == 0 {
		return nil
	}
	old := map[int64]bool{}
	for _, item := range s.Disputed {
		old[item] = true
	}
	for i := range s.Set.Commands {
		c := &s.Set.Commands[i]
		delete(old, c.From)
		delete(old, c.To)
		delete(old, c.Item)
	}
	if s.Console != nil {
		for _, c := range s.Console.Pending {
			delete(old, c.From)
			delete(old, c.To)
		}
	}
	for i := range expected {
		if expected[i].Applies(s.Set.Number) {
			delete(old, expected[i].Item)
		}
	}
	return old
}

// Undisputed returns the set as it is to be judged. A mistake counts once, so the Unjudged items are left out.
func (s *Set) Undisputed(expected []testset.Expectation) *Set {
	old := s.Unjudged(expected)
	if len(old) == 0 || s.Semantics != setting.Lenient {
		return s
	}
	out := *s
	out.Nodes = slices.Clone(s.Nodes)
	out.Audit = slices.DeleteFunc(slices.Clone(s.Audit), func(a AuditRead) bool { return old[a.Item] })
	if s.Console != nil {
		console := *s.Console
		console.Balances = slices.DeleteFunc(slices.Clone(console.Balances), func(p Printed) bool { return old[p.Item] })
		out.Console = &console
		return &out
	}
	for i := range out.Nodes {
		n := &out.Nodes[i]
		n.Balances = maps.Clone(n.Balances)
		for item := range old {
			if c, ok := s.Topology.Items.Cluster(item); !ok || s.Topology.Clusters[c].ID != n.Cluster || n.Balances == nil || s.StartOwners[item] != "" {
				continue
			}
			n.Checksum = 0 // it covers the item
			delete(n.Balances, item)
			if start, changed := s.StartBalances[item]; changed {
				n.Balances[item] = start
			}
		}
	}
	return &out
}

// Deviate adds to Deviations.
func (s *Set) Deviate(node string, item, balance int64) {
	if s.Deviations == nil {
		s.Deviations = map[string]map[int64]int64{}
	}
	if s.Deviations[node] == nil {
		s.Deviations[node] = map[int64]int64{}
	}
	s.Deviations[node][item] = balance
}
