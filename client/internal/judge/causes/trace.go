package causes

import (
	"slices"

	"paxbank/internal/trace"
)

// A common bug is that a coordinator always calls the first node of the other cluster instead of its leader. This file
// looks for that in the trace, the optional recording of the messages between the nodes.

// traceShowsFailedFirstNode reports whether the trace of a set shows that the coordinator of one of some transfers has
// called the receiver's cluster, and there only a first node that had failed before. The coordinator had accepted the
// sender's balance by then, so the way in which it finds the leader is the best suspect.
func traceShowsFailedFirstNode(e *evidence, calls []int) bool {
	if len(e.set.Trace) == 0 || e.refuted[firstNodeAsked] {
		return false
	}
	unpacked, err := trace.Unpack(e.set.Trace)
	if err != nil {
		return false // a trace is only a further hint
	}

	return slices.ContainsFunc(calls, func(call int) bool {
		coordinator, _ := e.index.OwnerAtCall(e.call(call).Command.From, call)
		participant := e.receiverCluster(call)
		commandNumber := e.index.CommandOfCall[call] + 1 // a trace counts from 1

		called := map[string]bool{}
		for k := range unpacked.Events {
			event := &unpacked.Events[k]
			isMessage := event.Node != "" && event.To != ""
			toParticipant := e.clusterOf(event.Node) == coordinator && e.clusterOf(event.To) == participant
			if isMessage && toParticipant && slices.Contains(event.Commands, commandNumber) {
				called[event.To] = true
			}
		}

		first := e.firstNodeOf(participant)
		calledOnlyFirst := coordinator != participant && len(called) == 1 && called[first]
		return calledOnlyFirst && e.timeline.FailedBefore(first, e.index.BatchOfCall(call))
	})
}
