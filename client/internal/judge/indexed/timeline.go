package indexed

import (
	"cmp"
	"slices"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/partition"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Span is what a node may have applied: the first from to to commands of the set, in any
// prefix. Unknown: it may also have the state of an earlier set.
type Span struct {
	From, To int
	Unknown  bool
}

// Timeline says who was live when, by the events of a record. Batch 0 is the start of the set.
type Timeline struct {
	Quorum   [][]bool             // by batch and cluster
	Live     []map[string]bool    // by batch: the live nodes that the majority of their cluster reaches
	CutOff   []map[string]bool    // by batch: the nodes that are cut off from the majority and still reached by clients
	Span     map[string]Span      // by node, at the end of the set
	Absences map[string][]Absence // by node: when it was not live, if it recovered
}

// Absence is the time between a failure of a node and its recovery, or between its separation from
// the majority and the end of that, as numbers of commands before each.
type Absence struct{ From, To int }

// Timeline follows the events of the record.
func (x *Index) Timeline() *Timeline {
	set := x.Set
	if set.Midflight != nil {
		return x.timelineAtEnd()
	}
	t := &Timeline{Span: map[string]Span{}, Absences: map[string][]Absence{}}
	failed := map[string]int{}
	state := faults.AtStart(&set.Set)
	for _, n := range set.Topology.Nodes() {
		t.Span[n.ID] = Span{Unknown: set.StartBalances != nil}
	}
	calls, begin := 0, 0     // commands so far, and before this batch
	away := map[string]int{} // live nodes that are cut off from the majority, with begin
	end := func() {
		quorum, reached, apart := make([]bool, len(set.Topology.Clusters)), map[string]bool{}, map[string]bool{}
		for c, cl := range set.Topology.Clusters {
			view := state.View(&cl)
			quorum[c] = len(view.Hubs) > 0
			for i, id := range topology.IDs(cl.Nodes) {
				reached[id] = state.Live(id)
				if !reached[id] {
					_, hasFailed := failed[id]
					apart[id] = hasFailed && set.Fault == record.FaultPartition
					continue
				}
				since, wasAway := away[id]
				if quorum[c] && view.Roles[i] == partition.Member {
					t.Span[id] = Span{From: calls, To: calls}
					if wasAway {
						t.Absences[id] = append(t.Absences[id], Absence{since, begin})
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
					s := t.Span[id]
					s.To = calls
					t.Span[id] = s
				}
			}
		}
		t.Quorum, t.Live, t.CutOff = append(t.Quorum, quorum), append(t.Live, reached), append(t.CutOff, apart)
		begin = calls
	}
	end()
	executed := set.Executed()
	for i := range set.Set.Commands {
		c := &set.Set.Commands[i]
		if !c.Marker() {
			calls++
			continue
		}
		end()
		event := cmp.Or(executed[i], &record.Event{})
		for _, id := range state.Apply(c, event.Nodes) {
			if state.Live(id) {
				t.Absences[id] = append(t.Absences[id], Absence{failed[id], calls})
				continue
			}
			failed[id] = calls
			if s := t.Span[id]; set.Fault == record.FaultKill && !set.IdleReported {
				s.From = 0 // its disk may lag behind
				t.Span[id] = s
			}
		}
	}
	end()
	return t
}

// timelineAtEnd is the timeline of a set with mid-flight commands. Their faults have no place between requests, so it
// knows only the end.
func (x *Index) timelineAtEnd() *Timeline {
	t, batches := &Timeline{Span: map[string]Span{}}, len(x.Set.Set.Commands)+2
	quorum, live := make([]bool, len(x.Topology.Clusters)), map[string]bool{}
	for id, c := range x.ClusterOfNode {
		quorum[c], live[id] = slices.Contains(x.Set.QuorumAtEnd, x.Topology.Clusters[c].ID), x.LiveAndConnected(id)
		t.Span[id] = Span{From: len(x.Set.Calls), To: len(x.Set.Calls), Unknown: !quorum[c] || !live[id]}
	}
	t.Quorum, t.Live = slices.Repeat([][]bool{quorum}, batches), slices.Repeat([]map[string]bool{live}, batches)
	return t
}

// FailedBefore reports whether a node was not live in some batch up to this one.
func (t *Timeline) FailedBefore(node string, batch int) bool {
	return slices.ContainsFunc(t.Live[:batch+1], func(live map[string]bool) bool { return !live[node] })
}

// ChangedAfter reports whether one of the nodes failed or recovered after a batch.
func (t *Timeline) ChangedAfter(nodes []topology.Node, batch int) bool {
	for b := batch + 1; b < len(t.Live); b++ {
		for _, n := range nodes {
			if t.Live[b-1][n.ID] != t.Live[b][n.ID] {
				return true
			}
		}
	}
	return false
}
