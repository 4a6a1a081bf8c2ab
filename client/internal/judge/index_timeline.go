package judge

import (
	"maps"
	"slices"

	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// span is what a node may have applied: the first from to to commands of the set, in any
// prefix. unknown: it may also have the state of an earlier set.
type span struct {
	from, to int
	unknown  bool
}

// timeline says who was live when, by the events of a record. Batch 0 is the start of the set.
type timeline struct {
	quorum [][]bool          // by batch and cluster
	live   []map[string]bool // by batch: the live nodes that the majority of their cluster reaches
	apart  []map[string]bool // by batch: the nodes that are cut off from the majority and still reached by clients
	span   map[string]span   // by node, at the end of the set
	gaps   map[string][]gap  // by node: when it was not live, if it recovered
}

// gap is the time between a failure of a node and its recovery, or between its separation from
// the majority and the end of that, as numbers of commands before each.
type gap struct{ from, to int }

func (x *index) timeline() *timeline {
	set := x.set
	if set.Midflight != nil {
		return x.timelineAtEnd()
	}
	t := &timeline{span: map[string]span{}, gaps: map[string][]gap{}}
	failed := map[string]int{}
	live := map[string]bool{}
	for _, id := range set.Live {
		live[id] = true
	}
	for _, n := range set.Topology.Nodes() {
		t.span[n.ID] = span{unknown: set.StartBalances != nil}
	}
	calls, begin := 0, 0 // commands so far, and before this batch
	var cuts partition.Cuts
	away := map[string]int{} // live nodes that are cut off from the majority, with begin
	end := func() {
		quorum, reached, apart := make([]bool, len(set.Topology.Clusters)), maps.Clone(live), map[string]bool{}
		for c, cl := range set.Topology.Clusters {
			names := topology.IDs(cl.Nodes)
			view := cuts.Look(names, func(i int) bool { return live[names[i]] })
			quorum[c] = len(view.Hubs) > 0
			for i, id := range names {
				if !live[id] {
					_, hasFailed := failed[id]
					apart[id] = hasFailed && set.Fault == record.FaultPartition
					continue
				}
				since, wasAway := away[id]
				if quorum[c] && view.Roles[i] == partition.Member {
					t.span[id] = span{from: calls, to: calls}
					if wasAway {
						t.gaps[id] = append(t.gaps[id], gap{since, begin})
						delete(away, id)
					}
					continue
				}
				if quorum[c] {
					apart[id] = !slices.Contains(view.Hubs, i)
					if reached[id] = false; !wasAway {
						away[id] = begin
					}
				}
				if !quorum[c] || view.Roles[i] == partition.Near {
					// Without a majority nothing should change, but it may.
					s := t.span[id]
					s.to = calls
					t.span[id] = s
				}
			}
		}
		t.quorum, t.live, t.apart = append(t.quorum, quorum), append(t.live, reached), append(t.apart, apart)
		begin = calls
	}
	end()
	events := slices.DeleteFunc(slices.Clone(set.Events), func(e record.Event) bool { return e.Kind == record.Noted || e.Kind == "" })
	for i := range set.Set.Commands {
		c := &set.Set.Commands[i]
		if !c.Marker() {
			calls++
			continue
		}
		end()
		cuts = cuts.After(c)
		if len(events) == 0 || events[0].Kind != record.EventOf(c.Kind) {
			continue
		}
		for _, id := range events[0].Nodes {
			if c.Kind == testset.Partition || c.Kind == testset.Heal {
				continue
			}
			live[id] = c.Kind == testset.Recover
			if live[id] {
				t.gaps[id] = append(t.gaps[id], gap{failed[id], calls})
			} else {
				failed[id] = calls
			}
			if s := t.span[id]; c.Kind != testset.Recover && set.Fault == record.FaultKill && !set.IdleReported {
				s.from = 0 // its disk may lag behind
				t.span[id] = s
			}
		}
		events = events[1:]
	}
	end()
	return t
}

// timelineAtEnd is the timeline of a set with mid-flight commands. Their faults have no place between requests, so it
// knows only the end.
func (x *index) timelineAtEnd() *timeline {
	t, batches := &timeline{span: map[string]span{}}, len(x.set.Set.Commands)+2
	quorum, live := make([]bool, len(x.top.Clusters)), map[string]bool{}
	for id, c := range x.clusterOf {
		quorum[c], live[id] = slices.Contains(x.set.QuorumAtEnd, x.top.Clusters[c].ID), x.reached(id)
		t.span[id] = span{from: len(x.set.Calls), to: len(x.set.Calls), unknown: !quorum[c] || !live[id]}
	}
	t.quorum, t.live = slices.Repeat([][]bool{quorum}, batches), slices.Repeat([]map[string]bool{live}, batches)
	return t
}

// failedBefore reports whether a node was not live in some batch up to this one.
func (t *timeline) failedBefore(node string, batch int) bool {
	return slices.ContainsFunc(t.live[:batch+1], func(live map[string]bool) bool { return !live[node] })
}

// changedAfter reports whether one of the nodes failed or recovered after a batch.
func (t *timeline) changedAfter(nodes []topology.Node, batch int) bool {
	for b := batch + 1; b < len(t.live); b++ {
		for _, n := range nodes {
			if t.live[b-1][n.ID] != t.live[b][n.ID] {
				return true
			}
		}
	}
	return false
}
