package onnodes

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/record/blocking"
	"paxbank/client/support/lists"
)

// A cross-shard transfer cannot finish while its two clusters cannot work together. Package blocking has the rule for
// what such a transfer may leave behind: a lock, a prepared entry, a decision that is not acknowledged. This file keeps
// that package's account from a record, as the runner has kept it during the set.
//
// For example, (1, 3001, 5) is sent while the receiver's cluster has no majority, so the transfer is unfinished. If
// that cluster gets its majority back, and the runner then waits for the bank to be idle, the bank has had its chance.
// The transfer is no longer excused.

// unfinishedTransfers are the cross-shard transfers and moves that the bank has not been seen to finish.
type unfinishedTransfers struct {
	index   *indexed.Index
	account blocking.Account
	// holderOf has the entries of the set's calls, and of the calls that it has carried over.
	holderOf map[*record.Call]*blocking.Holder
	// freeItemsSeen and reshardsSeen count what the account has taken in of Set.FreeItems and Set.Reshards.
	freeItemsSeen, reshardsSeen int

	// atEnd says which clusters can work together at the end of the set.
	atEnd blocking.Situation
	// mayHaveWaited is true for a call that was not executed, and names an item which an unfinished transfer could keep
	// locked at that time.
	mayHaveWaited map[*record.Call]bool
}

// findUnfinished returns the transfers that are still unfinished at the end of a set. It follows the set batch by
// batch. majorityAnswered says, by cluster, whether a majority has answered at the end.
func findUnfinished(index *indexed.Index, majorityAnswered []bool) *unfinishedTransfers {
	set := index.Set
	u := &unfinishedTransfers{
		index: index, holderOf: map[*record.Call]*blocking.Holder{}, mayHaveWaited: map[*record.Call]bool{},
	}
	u.addEarlierSets()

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

		executed := cmp.Or(events[i], &record.Event{}) // names the nodes that the command has acted on
		if waitsBeforeFaults {
			u.addBatch(situationIn(index, state, allAnswer), begin, end, executed.At)
			begin = end
		}
		if executed.Kind == record.Resharded {
			u.addReshard(i)
		}
		state.Apply(&index.Commands[i], executed.Nodes)
	}

	u.atEnd = situationIn(index, state, majorityAnswered)
	u.addBatch(u.atEnd, begin, end, blocking.Always.End)
	return u
}

// addEarlierSets enters the transfers that earlier sets have left unfinished.
func (u *unfinishedTransfers) addEarlierSets() {
	set := u.index.Set
	for _, transfer := range set.LockHolders {
		u.account.Add(transfer, blocking.Span{})
	}

	for i := range set.Carried {
		call := &set.Carried[i]
		if set.HoldersUnknown {
			const firstCommand = 0
			u.add(call, firstCommand)
			continue
		}

		for _, holder := range u.account.Holders() {
			if call.Revise(&holder.Transfer) {
				u.holderOf[call] = holder
			}
		}
	}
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

// addBatch takes in the calls from position begin up to end, and notes those that may have waited for a lock. After
// them the runner has waited until the bank was idle, and has checked locks until the given time.
func (u *unfinishedTransfers) addBatch(situation blocking.Situation, begin, end int, checkedUntil time.Duration) {
	set := u.index.Set
	for i := begin; i < end; i++ {
		u.add(&set.Calls[i], u.index.CommandOfCall[i])
	}

	for i := begin; i < end; i++ {
		call := &set.Calls[i]
		if notExecuted := call.Outcome.Refused() || !call.Outcome.Definite(); notExecuted {
			u.mayHaveWaited[call] = u.mayHaveMetLock(situation, call)
		}
	}

	u.account.NoteIdle(situation, !set.NoLockReported)
	for _, free := range set.FreeItems[u.freeItemsSeen:] {
		if at := time.Duration(free.At); at <= checkedUntil {
			u.account.NoteCommit(free.Item, blocking.Span{Start: at, End: at})
			u.freeItemsSeen++
		}
	}
}

// addReshard enters the moves of the next PrintReshard, which stands at a position among the commands.
func (u *unfinishedTransfers) addReshard(position int) {
	for _, reshard := range lists.First(u.index.Set.Reshards[u.reshardsSeen:], 1) {
		u.reshardsSeen++
		for i := range reshard.Moves {
			u.add(&reshard.Moves[i], position)
		}
	}
}

// add takes in a call, with the clusters that had its items before a position among the commands.
func (u *unfinishedTransfers) add(call *record.Call, position int) {
	command, owners := &call.Command, u.index.Owners

	var coordinator, participant int
	switch {
	case command.ValidTransfer(u.index.Topology):
		coordinator, _ = owners.At(command.From, position)
		participant, _ = owners.At(command.To, position)
		if call.Outcome == outcome.Committed {
			u.account.NoteCommit(command.From, call.Span())
		}
	case command.Kind == testset.Move && u.index.Topology.ClusterIndex(command.Cluster) >= 0:
		coordinator, _ = owners.At(command.Item, position)
		participant = u.index.Topology.ClusterIndex(command.Cluster)
	}

	if coordinator != participant {
		u.holderOf[call] = u.account.Add(call.Between(coordinator, participant), call.Span())
	}
}

// mayHaveMetLock reports whether another transfer may have kept an item of a call locked while the call was under way.
func (u *unfinishedTransfers) mayHaveMetLock(situation blocking.Situation, call *record.Call) bool {
	return slices.ContainsFunc(call.Command.Items(), func(item int64) bool {
		others := u.account.During(call.Span(), item, u.holderOf[call])
		return slices.ContainsFunc(others, func(other blocking.Transfer) bool { return situation.MayLock(other, item) })
	})
}

// allowed returns what a cluster may still hold of a call at the end.
func (u *unfinishedTransfers) allowed(cluster int, call *record.Call) blocking.Allowance {
	holder := u.holderOf[call]
	if holder == nil || holder.Transfer.Overdue {
		return blocking.Allowance{}
	}
	return u.atEnd.Allowed(cluster, holder.Transfer)
}

// limits returns the most locks, undo records and open transfers that a node of a cluster may report at the end.
func (u *unfinishedTransfers) limits(cluster int) blocking.Limits {
	return u.account.Limits(u.atEnd, cluster)
}
