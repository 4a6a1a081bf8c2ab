package runner

import (
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/failover"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// failoverTimer measures the failovers of a set. A failover is the time in which a cluster has a majority but no
// working leader. If F(n1) fails the leader at 1 s, and n2 serves requests from 3 s on, the record gets a failover of 2
// s.
//
// The timer also marks the commands that a failover or a cut link has hindered. Reports leave these commands out of the
// figures for a healthy bank.
type failoverTimer struct {
	clock   runClock
	traits  *bankTraits
	nodes   *nodeStates
	items   *itemLocations
	control *nodeControl
	set     *record.Set
	// prompter is needed only to let its reads end before the timing does.
	prompter *electionPrompter

	// sentCalls has an entry for each valid command so far.
	sentCalls []sentCall
	// askingDeposedLeader lists the clusters whose clients first ask a leader that a cut has separated from its
	// majority, to test that this leader serves nothing. That lasts until the next fault command that has an effect.
	askingDeposedLeader []int
}

// sentCall remembers the situation in which a command was sent. Later, its items may have moved and cuts have healed.
type sentCall struct {
	// index is the position of the call in the record.
	index int
	// from is the cluster of the sender, and to the cluster of the receiver.
	from, to int
	// crossedCut says that a link between these two clusters was cut.
	crossedCut bool
	// tookDetour says that the command could meet a cut link, or was sent to a deposed leader on purpose.
	tookDetour bool
}

// failoverStateOf returns the nodes that may lead a cluster. It also lists those among them that lack two-way links to
// a majority, and may lead only because a link is cut in just one direction.
func failoverStateOf(nodes *nodeStates, cluster int) failover.State {
	possibleLeaders := nodes.possibleLeaders(cluster)
	withMajority := nodes.nodesWithMajority(cluster)
	behindOneWayCut := lists.Filtered(possibleLeaders, func(id string) bool {
		return !slices.Contains(withMajority, id)
	})
	return failover.State{PossibleLeaders: possibleLeaders, BehindOneWayCut: behindOneWayCut}
}

// startTimingAfterFault starts to time a failover in each cluster that may have lost its leader through the fault
// command in a line of the test set. It returns these clusters.
func (t *failoverTimer) startTimingAfterFault(line int) (lostLeader []int) {
	for cluster := range t.nodes.topology.Clusters {
		state := failoverStateOf(t.nodes, cluster)
		failoverBegins := t.control.bank.NoteClusterState(t.clock.started, cluster, state, line)
		if failoverBegins {
			lostLeader = append(lostLeader, cluster)
		}
	}
	return lostLeader
}

// startTimingAfterMidflightFault starts to time a failover in each cluster that may have lost its leader through a
// command such as Hold, Freeze or Kill, in a line of the test set. canLead says which nodes still reach a majority,
// given the frozen nodes and the held links.
func (t *failoverTimer) startTimingAfterMidflightFault(line int, canLead func(id string) bool) {
	for cluster := range t.nodes.topology.Clusters {
		state := failoverStateOf(t.nodes, cluster)
		stillAble := lists.Filtered(state.PossibleLeaders, canLead)
		state.Suspended = len(stillAble) < len(state.PossibleLeaders)
		state.PossibleLeaders = stillAble

		t.control.bank.NoteClusterState(t.clock.started, cluster, state, line)
	}
}

// noteSentCalls remembers, for each recorded call from the index first on, which clusters it needs and whether a cut
// link or a deposed leader is in its way now. This later shows which calls a fault has hindered. It skips calls that
// name an item or a cluster which does not exist.
func (t *failoverTimer) noteSentCalls(first int) {
	t.sentCalls = slices.Grow(t.sentCalls, len(t.set.Calls)-first)

	for i := first; i < len(t.set.Calls); i++ {
		route := t.items.routeOf(&t.set.Calls[i].Command)
		if !route.exists {
			continue
		}

		t.sentCalls = append(t.sentCalls, sentCall{
			index:      i,
			from:       route.first(),
			to:         route.last(),
			crossedCut: route.first() != route.last() && t.nodes.areApart(route.first(), route.last()),
			tookDetour: t.takesDetour(route),
		})
	}
}

// takesDetour reports whether a command that needs the clusters of r may be slow because of a cut. That is so if links
// are cut and these clusters need not make progress, or if clients are sent on purpose to a former leader of one of
// them that is cut off from its majority.
func (t *failoverTimer) takesDetour(r route) bool {
	asksDeposedLeader := func(cluster int) bool { return slices.Contains(t.askingDeposedLeader, cluster) }
	mayMeetCut := !t.nodes.cuts.None() && !t.nodes.mustExecute(r)
	return mayMeetCut || slices.ContainsFunc(r.clusters, asksDeposedLeader)
}

// stopAndRecord ends the timing. It adds the failovers to the record, and marks the calls that they have hindered.
func (t *failoverTimer) stopAndRecord() {
	t.prompter.waitForRunningPrompts()

	requests := make([]failover.Request, len(t.sentCalls))
	for i, sent := range t.sentCalls {
		requests[i] = t.asRequest(&t.set.Calls[sent.index], sent.from, sent.to)

		// Excused says that the duration of a request tells nothing about a leader.
		requests[i].Excused = requests[i].Excused || sent.crossedCut || t.wasTimedBySet(sent)
	}
	service := t.control.bank.StopTiming(requests)

	for _, span := range service.Failovers {
		line := max(span.Cause, noLine) // noLine if no fault command caused it
		t.set.AddFailover(t.nodes.clusterID(span.Cluster), line, span.Start, span.End, span.Unfinished)

		// Idle is the part of the failover in which a node already claimed to lead, and no request was waiting.
		t.set.Failovers[len(t.set.Failovers)-1].Idle = record.Duration(span.Idle)
	}

	// If the nodes have never named a leader, nothing is known about failovers.
	t.set.HealthKnown = t.control.bank.HadLeader.Load()
	// In a set that injects faults while transfers are under way, all commands count as hindered.
	isMidflightSet := t.set.Midflight != nil

	for i, sent := range t.sentCalls {
		call := &t.set.Calls[sent.index]
		waitedForElection := call.Held > 0
		metFailover := !service.Healthy(&requests[i])
		metFault := waitedForElection || sent.tookDetour || metFailover
		knownToBeHindered := metFault && t.set.HealthKnown
		call.Hindered = knownToBeHindered || isMidflightSet
	}
}

// asRequest converts a call into a failover.Request: when it was sent and ended, and whether it shows that the clusters
// from and to had a working leader. A call that needs no leader, such as a local read, is marked as excused.
func (t *failoverTimer) asRequest(call *record.Call, from, to int) failover.Request {
	// An adapter (a translating program in front of a node) answers reads by itself, and a read with a weaker
	// consistency level needs no leader.
	_, hasWeakerLevel := weakerReadLevels[call.Command.Level]
	readsLocally := hasWeakerLevel || t.traits.behindAdapter.Load()
	isLocalRead := call.Kind == record.ReadCall && readsLocally
	needsNoLeader := isLocalRead || call.Outcome == outcome.Invalid

	// Behind an adapter, a lack of money has the outcome Failed.
	lackedMoney := call.Outcome == outcome.InsufficientFunds || call.Outcome == outcome.Failed
	wasServed := wasExecuted(call) || lackedMoney

	return failover.Request{
		From:     from,
		To:       to,
		Node:     call.Node,
		Sent:     call.Start,
		End:      max(call.End, call.ResolvedAt),
		Executed: wasServed && !needsNoLeader,
		Unfunded: lackedMoney,
		Excused:  needsNoLeader,
	}
}

// wasTimedBySet reports whether the test set, and not the bank, decided when a call could end: its messages between
// clusters were held, it was sent to a chosen node or sent again, or its outcome was learned later. It is false in a
// set without commands such as Start and Hold.
func (t *failoverTimer) wasTimedBySet(sent sentCall) bool {
	midflight := t.set.Midflight
	if midflight == nil {
		return false
	}

	call := &t.set.Calls[sent.index]
	holdsCallBack := func(hold record.Hold) bool {
		isBetweenClusters := hold.To != "" && t.nodes.clusterOf[hold.From] != t.nodes.clusterOf[hold.To]
		overlapsCall := time.Duration(hold.Start) < call.End && time.Duration(hold.End) > call.Start
		return isBetweenClusters && overlapsCall
	}

	wasHeld := sent.from != sent.to && slices.ContainsFunc(midflight.Holds, holdsCallBack)
	wasSentToChosenNode := call.Command.Step != nil && len(call.Command.Step.Nodes) > 0
	wasResent := slices.Contains(midflight.Resent, sent.index)
	return wasHeld || wasSentToChosenNode || wasResent || call.Resolved
}
