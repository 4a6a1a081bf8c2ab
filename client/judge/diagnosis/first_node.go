package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
	"paxbank/internal/trace"
)

// A common bug is that a coordinator always calls the first node of the other cluster instead of its leader. Say c2 has
// the nodes n4, n5 and n6. Transfers into c2 then work as long as n4 leads, and fail once n4 has failed.
//
// This file looks for that bug in the outcomes of the transfers, and in the trace: the optional recording of the
// messages between the nodes.

// traceShowsCallsOnlyToFailedNode reports whether the trace shows, for at least one of some transfers, that its
// coordinator has called only the first node of the receiver's cluster, and that this node had failed before. It is
// false if the set has no trace, or if another set has shown that coordinators find other nodes.
func traceShowsCallsOnlyToFailedNode(e *evidence, calls []int) bool {
	if len(e.set.Trace) == 0 || e.refutedByOtherSets[asksOnlyFirstNode] {
		return false
	}
	unpacked, err := trace.Unpack(e.set.Trace)
	if err != nil {
		return false // a trace is only a further hint
	}

	return slices.ContainsFunc(calls, func(call int) bool {
		coordinator, _ := e.index.OwnerAtCall(e.call(call).Command.From, call)
		participant := e.receiverCluster(call)
		called := nodesCalledFor(e, unpacked.Events, call, coordinator, participant)

		first := e.firstNodeOf(participant)
		calledOnlyFirst := coordinator != participant && len(called) == 1 && called[first]
		return calledOnlyFirst && e.timeline.FailedBy(first, e.index.BatchOfCall(call))
	})
}

// nodesCalledFor returns the nodes of the participant cluster to which the coordinator cluster has sent a message about
// a call.
func nodesCalledFor(e *evidence, events []trace.Event, call, coordinator, participant int) map[string]bool {
	commandNumber := e.index.CommandOfCall[call] + 1 // a trace counts from 1

	called := map[string]bool{}
	for k := range events {
		event := &events[k]
		isMessage := event.Node != "" && event.To != ""
		toParticipant := e.clusterOf(event.Node) == coordinator && e.clusterOf(event.To) == participant
		if isMessage && toParticipant && slices.Contains(event.Commands, commandNumber) {
			called[event.To] = true
		}
	}
	return called
}

// mayAskOnlyFirstNode reports whether the unexecuted transfers into a cluster can have failed because coordinators call
// only the cluster's first node. That is so unless one of these speaks against it:
//   - One of the transfers was sent before the cluster's first node had failed.
//   - A transfer into any cluster has committed while the first node of that cluster was down.
//   - Another set of the run has refuted the mistake.
func mayAskOnlyFirstNode(e *evidence, unexecuted []int, cluster int) bool {
	failedTooEarly := slices.ContainsFunc(unexecuted, func(call int) bool {
		goesIntoCluster := e.call(call).Kind == record.CrossCall && e.receiverCluster(call) == cluster
		return goesIntoCluster && !e.timeline.FailedBy(e.firstNodeOf(cluster), e.index.BatchOfCall(call))
	})
	foundOtherNode := e.callsWhere(func(call int) bool { return committedWithoutFirstNode(e, call) }) != nil

	isDisproved := failedTooEarly || foundOtherNode || e.refutedByOtherSets[asksOnlyFirstNode]
	return !isDisproved
}

// committedWithoutFirstNode reports whether a call is a transfer between clusters that has committed while the first
// node of the receiver's cluster was down. Its coordinator has then found another node.
func committedWithoutFirstNode(e *evidence, call int) bool {
	c := e.call(call)
	return c.Kind == record.CrossCall && c.Outcome == outcome.Committed &&
		!e.wasLive(e.firstNodeOf(e.receiverCluster(call)), call)
}
