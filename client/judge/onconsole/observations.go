package onconsole

import (
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/witness"
)

// This file turns what a console has printed into observations, which the search for a correct execution has to
// explain. An observation says that some items had certain balances together, at one moment of a period.
//
// Periods are counted in phases. The commands of one phase may take effect in any order, and phase 0 is the start. For
// example, a read in phase 3 that returns 7 says that its item had 7 between the end of phase 2 and the end of phase 3.

// observeAtEnd returns the observation that items have exactly these balances at the end of the set.
func observeAtEnd(ev *Evidence, balances []witness.Balance) witness.Observation {
	return witness.Observation{Balances: balances, AfterPhase: ev.LastPhase(), UntilPhase: ev.LastPhase()}
}

// observeRead returns the observation for the value that the read at a position has returned. It returns nil if the
// value cannot be judged: the item does not exist, its start balance is unknown, or the value may be from an earlier
// set.
func observeRead(ev *Evidence, h *Hypothesis, position int) []witness.Observation {
	read, value := &ev.Commands[position], ev.AnswerTo[position].Value
	cluster, exists := ev.Set.Topology.Items.Cluster(read.Item)
	if !exists || ev.UnknownStart[read.Item] {
		return nil
	}

	hadMajority := ev.Oracle.Access(h.scenarios, read.Item, read.Item, ev.BatchOf(position)).Certain
	mayBeOld := !hadMajority || read.Level == testset.Eventual
	if mayBeOld && mayBeStaleInCluster(ev, cluster, read.Item, value) {
		return nil
	}

	observation := witness.Observation{ID: position, Balances: []witness.Balance{{Item: read.Item, Value: value}}}
	switch phase := ev.PhaseOf[position]; {
	case !hadMajority: // any node may have answered, or the read was sent again later
		observation.AfterPhase, observation.UntilPhase = 0, ev.LastPhase()
		observation.MayIncludePrepared = true
	case read.Level == testset.Eventual:
		observation.AfterPhase, observation.UntilPhase = 0, phase
	default:
		observation.AfterPhase, observation.UntilPhase = phase-1, phase
	}
	return []witness.Observation{observation}
}

// observeReplica returns the observations for the final balances that h.Replicas[number] has printed. It skips the
// balances that cannot be judged or may be from an earlier set.
func observeReplica(ev *Evidence, h *Hypothesis, number int, blocked blockedSides) []witness.Observation {
	replica := &h.Replicas[number]
	mayLag := !ev.MustBeUpToDate(replica.Replica)

	// Faults divide a set into batches. The replica has applied at least replica.After of them, and at most
	// replica.Until.
	state := witness.Observation{
		ID:         observationID(number),
		AfterPhase: ev.endOfBatch[replica.After], UntilPhase: ev.endOfBatch[replica.Until],
		MayIncludePrepared: mayLag,
	}

	var ofBlockedItems []witness.Observation
	for _, printed := range ev.printedBy[replica.ID] {
		if !canBeJudgedOn(ev, replica, printed.Item) || mayBeFromEarlierSet(ev, replica, printed) {
			continue
		}
		balance := witness.Balance{Item: printed.Item, Value: printed.Balance}

		// Even a node that is up to date may show a blocked transfer as prepared. Such an item gets an observation of
		// its own, so that the node's other balances stay exact.
		if !mayLag && blocked.mayShowAtEnd(ev, h, printed.Item) {
			single := state
			single.Balances = []witness.Balance{balance}
			single.MayIncludePrepared, single.OnlyBlocked = true, true
			ofBlockedItems = append(ofBlockedItems, single)
		} else {
			state.Balances = append(state.Balances, balance)
		}
	}

	isFromOneNode := replica.ID != unnamedNode
	return append(splitUnlessSimultaneous(ev, state, isFromOneNode), ofBlockedItems...)
}

// splitUnlessSimultaneous returns an observation as it is if its balances must fit one moment of the search's
// execution. Otherwise it returns one observation for each balance. They must fit one moment in three cases:
//   - The node is up to date.
//   - The set runs one command at a time.
//   - The commands are sent all at once, so that the search tries every order, and the balances are from one node.
//
// In the default order, commands without a common item overtake each other, which the phases do not show. So a node
// that lags may have a later command and lack an earlier one.
func splitUnlessSimultaneous(
	ev *Evidence, observation witness.Observation, isFromOneNode bool,
) (parts []witness.Observation) {
	isUpToDate := !observation.MayIncludePrepared
	isSerial := ev.Set.Order == setting.Serial
	searchTriesEveryOrder := ev.inAnyOrder() && isFromOneNode
	if isUpToDate || isSerial || searchTriesEveryOrder {
		return []witness.Observation{observation}
	}

	for single := range slices.Chunk(observation.Balances, 1) {
		observation.Balances = single
		parts = append(parts, observation)
	}
	return parts
}

// observeAssumedState returns the observations for ev.assumedAtSomeMoment: a node has had these balances at some moment
// of the set. Mostly there are no such balances, and the result then demands nothing.
func observeAssumedState(ev *Evidence) []witness.Observation {
	const isFromOneNode = true
	state := witness.Observation{Balances: ev.assumedAtSomeMoment, UntilPhase: ev.LastPhase(), MayIncludePrepared: true}
	return splitUnlessSimultaneous(ev, state, isFromOneNode)
}

// observationID returns the ID for the observations of Hypothesis.Replicas[number]: -1 for the first replica, -2 for
// the second. These IDs are negative because the observation of an answer has the position of its command as its ID.
func observationID(number int) int { return -1 - number }

// isOfReplica reports whether an observation has the final balances of a replica, and not an answer.
func isOfReplica(observation *witness.Observation) bool { return observation.ID < 0 }

// ReplicaOf returns the replica whose final balances an observation has. The observation must not be an answer.
func (h *Hypothesis) ReplicaOf(observation *witness.Observation) *Replica {
	return &h.Replicas[-1-observation.ID]
}
