package indexed

import (
	"slices"
	"time"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file says which faults of a mid-flight set were in effect when.

// FaultDuring reports whether a message was held, or a node killed or restarted, at some time of a period.
func (x *Index) FaultDuring(from, until time.Duration) bool {
	held := func(h record.Hold) bool { return time.Duration(h.Start) <= until && from <= time.Duration(h.End) }
	struck := func(e record.Event) bool {
		return from <= e.At && e.At <= until && faults.Does(e.CommandKind(), faults.EndsProcess)
	}
	return x.Set.Midflight != nil && (slices.ContainsFunc(x.Set.Midflight.Holds, held) || slices.ContainsFunc(x.Set.Events, struck))
}

// IsolatedDuring reports whether, for all of a period, what a node sent reached no majority of its cluster.
func (x *Index) IsolatedDuring(node string, from, until time.Duration) bool {
	cluster, ok := x.ClusterOfNode[node]
	if !ok {
		return false
	}
	nodes, reached := x.Topology.Clusters[cluster].Nodes, 0
	for _, n := range nodes {
		held := slices.ContainsFunc(x.Set.Midflight.Holds, func(h record.Hold) bool {
			isLink := h.From == node && h.To == n.ID
			isFrozen := h.From == n.ID && h.To == ""
			return (isLink || isFrozen) && time.Duration(h.Start) <= from && until <= time.Duration(h.End)
		})
		if n.ID == node || !held && !x.staysDown(n.ID, from, until) {
			reached++
		}
	}
	return reached <= len(nodes)/2
}

// staysDown reports whether a command has failed a node before a period, and none has brought it back during that.
func (x *Index) staysDown(node string, from, until time.Duration) (down bool) {
	for _, e := range x.Set.Events {
		if !slices.Contains(e.Nodes, node) {
			continue
		}
		switch {
		case faults.Does(e.CommandKind(), faults.Stops):
			down = down || e.At <= from
		case faults.Does(e.CommandKind(), faults.Starts):
			down = down && e.At > until
		}
	}
	return down
}

// KilledWhileIsolated returns a node of an item's cluster that was killed after the start of a call, while
// it was mute; or "".
func (x *Index) KilledWhileIsolated(item int64, c *record.Call) string {
	home, _ := x.OwnerAtEnd(item)
	for i, e := range x.Set.Events {
		if i == 0 || e.Kind != record.EventOf(testset.Kill) || e.At < c.Start {
			continue
		}
		for _, id := range e.Nodes {
			before := x.Set.Events[i-1].At // the kill itself ends the holds
			if x.ClusterOfNode[id] == home && x.IsolatedDuring(id, before, before) {
				return id
			}
		}
	}
	return ""
}
