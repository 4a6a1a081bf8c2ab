package indexed

import (
	"slices"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// A mid-flight set injects faults while requests are under way: it holds back messages, and freezes or kills nodes.
// This file says which of these faults were in effect when. Times are offsets from the start of the run.
//
// A hold is a period in which the messages from one node to another were held back. A hold without a receiver has
// frozen its node, which then neither sends nor receives. For example, in a cluster of three, n1 is isolated while its
// messages to n2 are held and n3 is down.

// FaultDuring reports whether a message was held back, or a node was killed or restarted, at some time of a period.
// Only a set that injects faults while requests are under way has such events.
func (index *Index) FaultDuring(from, until time.Duration) bool {
	if index.Set.Midflight == nil {
		return false
	}

	overlaps := func(hold record.Hold) bool {
		return time.Duration(hold.Start) <= until && from <= time.Duration(hold.End)
	}
	endsProcess := func(event record.Event) bool {
		return from <= event.At && event.At <= until && faults.Does(event.CommandKind(), faults.EndsProcess)
	}
	wasHeld := slices.ContainsFunc(index.Set.Midflight.Holds, overlaps)
	return wasHeld || slices.ContainsFunc(index.Set.Events, endsProcess)
}

// IsolatedDuring reports whether, throughout a period, a node's messages could not reach a majority of its cluster. The
// set must be one that injects faults while requests are under way.
func (index *Index) IsolatedDuring(node string, from, until time.Duration) bool {
	cluster, known := index.ClusterOfNode[node]
	if !known {
		return false
	}

	members := index.Topology.Clusters[cluster].Nodes
	reached := 0
	for _, peer := range members {
		unreachable := index.heldDuring(node, peer.ID, from, until) || index.downDuring(peer.ID, from, until)
		if peer.ID == node || !unreachable {
			reached++
		}
	}
	return reached <= len(members)/2
}

// heldDuring reports whether the messages from sender to receiver were held back for a whole period.
func (index *Index) heldDuring(sender, receiver string, from, until time.Duration) bool {
	return slices.ContainsFunc(index.Set.Midflight.Holds, func(hold record.Hold) bool {
		holdsLink := hold.From == sender && hold.To == receiver
		freezesReceiver := hold.From == receiver && hold.To == ""
		coversPeriod := time.Duration(hold.Start) <= from && until <= time.Duration(hold.End)
		holdsMessages := holdsLink || freezesReceiver
		return holdsMessages && coversPeriod
	})
}

// downDuring reports whether a command has stopped a node before a period, and none has started it before the period's
// end.
func (index *Index) downDuring(node string, from, until time.Duration) (down bool) {
	for _, event := range index.Set.Events {
		if !slices.Contains(event.Nodes, node) {
			continue
		}

		switch {
		case faults.Does(event.CommandKind(), faults.Stops):
			down = down || event.At <= from // a stop after the period began comes too late
		case faults.Does(event.CommandKind(), faults.Starts):
			down = down && event.At > until // a start after the period ended changes nothing
		}
	}
	return down
}

// KilledWhileIsolated returns a node of an item's cluster that was killed after a call began, at a time when its
// messages reached no majority. It returns "" if there is none.
func (index *Index) KilledWhileIsolated(item int64, call *record.Call) string {
	cluster, _ := index.OwnerAtEnd(item)
	for i, event := range index.Set.Events {
		if i == 0 || event.Kind != record.EventOf(testset.Kill) || event.At < call.Start {
			continue
		}

		justBefore := index.Set.Events[i-1].At // the kill itself ends the holds
		for _, node := range event.Nodes {
			if index.ClusterOfNode[node] == cluster && index.IsolatedDuring(node, justBefore, justBefore) {
				return node
			}
		}
	}
	return ""
}
