package record

import (
	"iter"
	"maps"
	"slices"

	"paxbank/client/input/testset"
)

// With kept balances, nodes report after each set all that the earlier sets have done. Recording that every time
// takes space and time in the square of the sets, so the records of a long run leave out what is known.

// fewInherited is the number of balances, or of a node's log entries, that a record repeats from earlier sets
// without leaving any out. The tables of a course's test set stay whole.
const fewInherited = 150

// ledger has the balance with which the sets so far have last listed each item. Writer and reader of a run keep
// the same one, so a balance that equals it need not be stored.
type ledger = map[int64]int64

// Enter notes the balances that the set lists in the ledger of its run.
func (s *Set) Enter(known map[int64]int64) {
	if s.StartBalances == nil && s.Nodes != nil { // a new bank
		clear(known)
	}
	for i := range s.Nodes {
		maps.Copy(known, s.Nodes[i].Balances)
	}
}

// Abridged returns the set without the items that it has nothing to do with: neither it nor its rows name them, and
// at its start and on every replica they have the balance that the earlier sets have entered as known. It has the
// same verdict. Read puts these items back.
func (s *Set) Abridged(known map[int64]int64, rows []testset.Expectation) Set {
	if len(s.StartBalances) <= fewInherited || s.Console != nil || s.Reshards != nil || s.OmittedGain != nil {
		return *s
	}
	out := *s
	out.StartBalances, out.OmittedGain = map[int64]int64{}, map[int]int64{}
	involved, replicas := s.involved(rows), s.replicas()
	for item, start := range s.StartBalances {
		home, _ := s.Topology.Items.Cluster(item)
		differs := func(balances map[int64]int64) bool { return s.BalanceIn(balances, item) != start }
		if involved[item] || differs(known) || slices.ContainsFunc(replicas[home], differs) {
			out.StartBalances[item] = start
			continue
		}
		out.OmittedGain[home] += start - s.Topology.Balance(item)
	}
	for item := range known {
		if _, listed := s.StartBalances[item]; !listed { // it must not be taken for omitted
			out.StartBalances[item] = s.Topology.Balance(item)
		}
	}
	out.Nodes = slices.Clone(s.Nodes)
	for i := range out.Nodes {
		if n := &out.Nodes[i]; n.Balances != nil {
			n.Balances = s.remaining(n, out.StartBalances)
		}
	}
	return out
}

// remaining returns the balances of a node without those of its cluster that are omitted from start.
func (s *Set) remaining(n *Node, start map[int64]int64) map[int64]int64 {
	cluster := s.Topology.ClusterIndex(n.Cluster)
	left := map[int64]int64{}
	for item, balance := range n.Balances {
		_, inherited := s.StartBalances[item]
		_, stays := start[item]
		if home, _ := s.Topology.Items.Cluster(item); stays || !inherited || home != cluster {
			left[item] = balance
		}
	}
	return left
}

// involved returns the items that the set or its rows name anywhere but among balances.
func (s *Set) involved(rows []testset.Expectation) map[int64]bool {
	items := slices.AppendSeq(slices.Clone(s.Disputed), maps.Keys(s.StartOwners))
	for _, c := range s.Set.Commands {
		items = append(items, c.From, c.To, c.Item)
	}
	for i := range s.Carried {
		items = append(items, s.Carried[i].Command.Items()...)
	}
	for _, read := range s.Audit {
		items = append(items, read.Item)
	}
	for _, balances := range s.Outdated {
		items = slices.AppendSeq(items, maps.Keys(balances))
	}
	for i := range rows {
		if rows[i].Applies(s.Set.Number) {
			items = append(items, rows[i].Item)
		}
	}
	named := map[int64]bool{}
	for _, item := range items {
		named[item] = true
	}
	return named
}

// replicas returns the balances of the nodes that have reported any, by the position of their cluster.
func (s *Set) replicas() map[int][]map[int64]int64 {
	byCluster := map[int][]map[int64]int64{}
	for i := range s.Nodes {
		if n := &s.Nodes[i]; n.Balances != nil {
			cluster := s.Topology.ClusterIndex(n.Cluster)
			byCluster[cluster] = append(byCluster[cluster], n.Balances)
		}
	}
	return byCluster
}

// Complete undoes Abridged for the sets from a position on.
func (r *Run) Complete(from int) {
	known := ledger{}
	for i := range r.Sets {
		if set := &r.Sets[i]; i >= from && set.OmittedGain != nil && set.StartBalances != nil {
			set.putBack(known, maps.Keys(known))
			set.OmittedGain = nil
		}
		r.Sets[i].Enter(known)
	}
}

// PutBack undoes Abridged for some items of each set.
func (r *Run) PutBack(itemsOf func(*Set) iter.Seq[int64]) {
	known := ledger{}
	for i := range r.Sets {
		if set := &r.Sets[i]; set.OmittedGain != nil && set.StartBalances != nil {
			set.putBack(known, itemsOf(set))
		}
		r.Sets[i].Enter(known)
	}
}

// PutBackFor lets abridged sets be judged by other rows than those of their run.
func (r *Run) PutBackFor(rows []testset.Expectation) {
	r.PutBack(func(s *Set) iter.Seq[int64] { return maps.Keys(s.involved(rows)) })
}

func (s *Set) putBack(known ledger, items iter.Seq[int64]) {
	replicas := s.replicas()
	for item := range items {
		balance, isKnown := known[item]
		if _, listed := s.StartBalances[item]; listed || !isKnown {
			continue
		}
		s.StartBalances[item] = balance
		home, _ := s.Topology.Items.Cluster(item)
		s.OmittedGain[home] -= balance - s.Topology.Balance(item)
		for _, balances := range replicas[home] {
			balances[item] = balance
		}
	}
}

// SettledLogs returns, by node, the index up to which a set that continues this one need not record the log: those
// entries are applied, and belong to no transaction that is still open.
func (s *Set) SettledLogs() map[string]uint64 {
	undecided := func(n Node) bool { return n.Prepared+n.Decided > 0 }
	open := slices.ContainsFunc(s.Nodes, undecided)
	settled := map[string]uint64{}
	for i := range s.Nodes {
		n := &s.Nodes[i]
		settled[n.ID] = n.EarlierIndex
		if !open && len(n.Log) > 0 && n.AppliedIndex > fewInherited {
			settled[n.ID] = min(n.AppliedIndex, n.Log[len(n.Log)-1].Index)
		}
	}
	return settled
}

// LogStart returns the index above which Log has the entries.
func (n *Node) LogStart() uint64 { return max(n.CheckpointIndex, n.EarlierIndex) }
