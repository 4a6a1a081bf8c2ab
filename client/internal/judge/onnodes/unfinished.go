package onnodes

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
)

// A cross-shard transfer cannot finish while its two clusters cannot work together. Package blocking has the rule for
// what such a transfer may leave behind: a lock, a prepared entry, a decision that is not acknowledged. This file finds
// these transfers in a record.
//
// For example, (1, 3001, 5) is sent while the receiver's cluster has no majority, so the transfer is unfinished. If
// that cluster gets its majority back, and the runner then waits for the bank to be idle, the bank has had its chance.
// The transfer is no longer excused.

// unfinishedTransfers are the cross-shard transfers that the bank has had no chance to finish.
type unfinishedTransfers struct {
	transfers map[*record.Call]blocking.Transfer
	// atEnd says which clusters can work together at the end of the set.
	atEnd blocking.Situation
	// mayHaveWaited is true for a call that names an item which an unfinished transfer could keep locked at that time.
	mayHaveWaited map[*record.Call]bool
}

// findUnfinished returns the transfers that are still unfinished at the end of a set. It follows the set batch by
// batch. majorityAnswered says, by cluster, whether a majority has answered at the end.
func findUnfinished(index *indexed.Index, majorityAnswered []bool) *unfinishedTransfers {
	set := index.Set
	u := &unfinishedTransfers{transfers: map[*record.Call]blocking.Transfer{}, mayHaveWaited: map[*record.Call]bool{}}
	for i := range set.Carried { // the transfers that earlier sets have left unfinished
		const firstCall = 0 // take the clusters that their items (accounts) have when the set begins
		u.transfers[&set.Carried[i]] = asBlockingTransfer(index, &set.Carried[i], firstCall)
	}

	state := faults.AtStart(&set.Set)
	events := set.Executed()
	allAnswer := slices.Repeat([]bool{true}, len(majorityAnswered)) // who has answered is known only at the end

	// A mid-flight set injects its faults while requests are under way, so it counts as one batch.
	waitsBeforeFaults := !set.Set.Midflight()

	begin, end := 0, 0 // the calls of the present batch
	for i := range index.Commands {
		if index.CallOfCommand[i] != nil {
			end++
			continue
		}

		if waitsBeforeFaults {
			situation := situationIn(index, state, allAnswer)
			u.addBatch(index, situation, begin, end)

			// Before a fault command, the runner has waited until the bank finished what it could.
			maps.DeleteFunc(u.transfers, func(_ *record.Call, t blocking.Transfer) bool {
				return situation.CanFinish(t)
			})
			begin = end
		}

		executed := cmp.Or(events[i], &record.Event{}) // names the nodes that the command has acted on
		state.Apply(&index.Commands[i], executed.Nodes)
	}

	u.atEnd = situationIn(index, state, majorityAnswered)
	u.addBatch(index, u.atEnd, begin, end)
	return u
}

// situationIn returns which clusters can work together in a state of the faults. majorityAnswers is by cluster.
func situationIn(index *indexed.Index, state *faults.State, majorityAnswers []bool) blocking.Situation {
	clusters, cuts := index.Topology.Clusters, state.Cuts

	works := make([]bool, len(clusters))
	for c := range clusters {
		view := state.View(&clusters[c])
		hasQuorum := len(view.Hubs) > 0 // a hub is a node that reaches a majority
		// If nodes reach only some of the others, the cluster need not find a leader even with a quorum.
		works[c] = majorityAnswers[c] && hasQuorum && view.Whole
	}

	return blocking.Situation{
		Reaches: func(own, other int) bool {
			return works[other] && !cuts.Apart(&clusters[own], &clusters[other])
		},
		Lenient:             index.Lenient(),
		CoordinatorMayBlock: index.Set.Rules.CoordinatorMayBlock,
	}
}

// asBlockingTransfer describes a call for package blocking, with the clusters that had its items at a position among
// the calls. For a call that is no valid transfer, it returns the zero value.
func asBlockingTransfer(index *indexed.Index, call *record.Call, position int) blocking.Transfer {
	command := &call.Command
	if !command.ValidTransfer(index.Topology) {
		return blocking.Transfer{}
	}

	coordinator, _ := index.OwnerAtCall(command.From, position)
	participant, _ := index.OwnerAtCall(command.To, position)
	return blocking.Transfer{
		Sender: command.From, Receiver: command.To,
		Coordinator: coordinator, Participant: participant,
		Outcome: call.Outcome, Sends: call.Attempts,
	}
}

// addBatch takes in the calls from position begin up to end. It notes the transfers that cannot finish in the
// situation, and the calls that may have waited for a lock of such a transfer.
func (u *unfinishedTransfers) addBatch(index *indexed.Index, situation blocking.Situation, begin, end int) {
	calls := index.Set.Calls
	for i := begin; i < end; i++ {
		if transfer := asBlockingTransfer(index, &calls[i], i); !situation.CanFinish(transfer) {
			u.transfers[&calls[i]] = transfer
		}
	}

	lockHolders := u.lockHolders(situation)
	if len(lockHolders) == 0 {
		return
	}

	for i := begin; i < end; i++ {
		call := &calls[i]
		beganBeforeCallEnded := func(holder *record.Call) bool { return holder != call && holder.Start < call.End }
		isLocked := func(item int64) bool { return slices.ContainsFunc(lockHolders[item], beganBeforeCallEnded) }
		u.mayHaveWaited[call] = slices.ContainsFunc(call.Command.Items(), isLocked)
	}
}

// lockHolders returns, by item, the unfinished transfers that may keep the item locked in a situation.
func (u *unfinishedTransfers) lockHolders(situation blocking.Situation) map[int64][]*record.Call {
	holders := map[int64][]*record.Call{}
	for call, transfer := range u.transfers {
		for _, item := range call.Command.Items() {
			if situation.MayLock(transfer, item) {
				holders[item] = append(holders[item], call)
			}
		}
	}
	return holders
}

// limits returns the most locks, undo records and open transfers that a node of a cluster may report at the end.
func (u *unfinishedTransfers) limits(cluster int) blocking.Limits {
	return u.atEnd.Limits(cluster, slices.Collect(maps.Values(u.transfers)))
}
