package indexed

import (
	"slices"
	"time"

	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// A mid-flight set injects faults while requests are under way: it holds back messages, and freezes or kills nodes.
// This file says which of these faults were in effect when. Times are offsets from the start of the run.
//
// A hold is a period in which the messages from one node to another were held back. A hold without a receiver has
// frozen its node, which then neither sends nor receives. For example, in a cluster of three, n1 is isolated while its
// messages to n2 are held and n3 is down.

// FaultDuring reports whether a message was held back, or a node was killed or restarted, at some time of a period.
// Only a set that injects faults while requests are under way has such events.
func (x *Index) FaultDuring(from, until time.Duration) bool {
	if x.Set.Midflight == nil {
		return false
	}

	overlaps := func(hold record.Hold) bool {
		return time.Duration(hold.Start) <= until && from <= time.Duration(hold.End)
	}
	endsProcess := func(event record.Event) bool {
		return from <= event.At && event.At <= until && faults.Does(event.CommandKind(), faults.EndsProcess)
	}
	return slices.ContainsFunc(x.Set.Midflight.Holds, overlaps) || slices.ContainsFunc(x.Set.Events, endsProcess)
}

// IsolatedDuring reports whether, throughout a period, a node's messages could not reach a majority of its cluster. The
// set must be one that injects faults while requests are under way.
func (x *Index) IsolatedDuring(node string, from, until time.Duration) bool {
	cluster, known := x.ClusterOfNode[node]
	if !known {
		return false
	}

	members := x.Topology.Clusters[cluster].Nodes
	reached := 0
	for _, peer := range members {
		unreachable := x.heldDuring(node, peer.ID, from, until) || x.downDuring(peer.ID, from, until)
		if peer.ID == node || !unreachable {
			reached++
		}
	}
	return reached <= len(members)/2
}

// heldDuring reports whether the messages from sender to receiver were held back for a whole period.
func (x *Index) heldDuring(sender, receiver string, from, until time.Duration) bool {
	return slices.ContainsFunc(x.Set.Midflight.Holds, func(hold record.Hold) bool {
		holdsLink := hold.From == sender && hold.To == receiver
		freezesReceiver := hold.From == receiver && hold.To == ""
		coversPeriod := time.Duration(hold.Start) <= from && until <= time.Duration(hold.End)
		holdsMessages := holdsLink || freezesReceiver
		return holdsMessages && coversPeriod
	})
}

// downDuring reports whether a command has stopped a node before a period, and none has started it before the period's
// end.
func (x *Index) downDuring(node string, from, until time.Duration) (down bool) {
	for _, event := range x.Set.Events {
		if !slices.Contains(event.Nodes, node) {
			continue
		}

		switch {
		case faults.Does(event.CommandKind(), faults.Stops):
			down = down || event.At <= from
		case faults.Does(event.CommandKind(), faults.Starts):
			down = down && event.At > until
		}
	}
	return down
}

// KilledWhileIsolated returns a node of an item's cluster that was killed after a call began, at a time when its
// messages reached no majority. It returns "" if there is none.
func (x *Index) KilledWhileIsolated(item int64, call *record.Call) string {
	cluster, _ := x.OwnerAtEnd(item)
	for i, event := range x.Set.Events {
		if i == 0 || event.Kind != record.EventOf(testset.Kill) || event.At < call.Start {
			continue
		}

		justBefore := x.Set.Events[i-1].At // the kill itself ends the holds
		for _, node := range event.Nodes {
			if x.ClusterOfNode[node] == cluster && x.IsolatedDuring(node, justBefore, justBefore) {
				return node
			}
		}
	}
	return ""
}
