package onnodes

import (
	"maps"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/record/blocking"
	"paxbank/client/support/lists"
)

// This file says what a cluster may keep at the end of a set, because two-phase commit is blocked: the other cluster of
// a transfer has no majority, or the link to it is cut.
//
// The sender's cluster is the coordinator, and the receiver's is the participant. For example, a participant has
// prepared (1, 3001, 5), and then the coordinator loses its majority. The participant cannot learn the decision, so it
// may keep item 3001 locked, and a read of that item may go unanswered.
//
// Package blocking has the rule. This file applies it to ev.unfinished(), the transfers that the bank has had no chance
// to finish.

// MayKeep returns what a cluster may still hold of a call at the end of the set, such as a lock.
func (ev *Evidence) MayKeep(cluster int, call *record.Call) blocking.Allowance {
	return ev.unfinished().allowed(cluster, call)
}

// MayStayLocked reports whether an item may keep a lock that only an unreachable cluster can release. A read of such
// an item may go unanswered.
func (ev *Evidence) MayStayLocked(item int64) bool {
	cluster, _ := ev.Index.OwnerAtEnd(item)
	return mayKeepUnlistedTransfers(ev, cluster) || ev.unfinished().limits(cluster).Locked[item]
}

// MayStayPrepared reports whether a prepare entry in a cluster's log may stay undecided. The entry need not be a call
// of this set: it may be from an earlier set, or belong to a move.
func (ev *Evidence) MayStayPrepared(cluster int, entry record.LogRow) bool {
	if entry.Kind == "move" {
		return mayKeepMovePrepared(ev, cluster, &entry)
	}

	transfer := blocking.Transfer{Sender: entry.From, Receiver: entry.To, Coordinator: cluster, Participant: cluster}

	var otherItemExists bool
	if entry.Role == roleCoordinator {
		transfer.Participant, otherItemExists = ev.Index.OwnerAtEnd(entry.To)
	} else {
		transfer.Coordinator, otherItemExists = ev.Index.OwnerAtEnd(entry.From)
	}
	return otherItemExists && ev.unfinished().atEnd.Allowed(cluster, transfer).Prepared
}

// mayKeepMovePrepared is MayStayPrepared for the entry of a move. Such an entry does not name the other cluster, but the
// request for the move does.
func mayKeepMovePrepared(ev *Evidence, cluster int, entry *record.LogRow) bool {
	unfinished := ev.unfinished()
	return slices.ContainsFunc(unfinished.account.Holders(), func(holder *blocking.Holder) bool {
		move := holder.Transfer
		isOfEntry := requestOfEntry(entry) == indexed.Request{Client: move.Client, Timestamp: move.Timestamp}
		return isOfEntry && unfinished.atEnd.Allowed(cluster, move).Prepared
	})
}

// MayHaveMetLock reports whether a call was refused or not answered, and may have waited for a lock that a blocked
// transfer was allowed to keep.
func (ev *Evidence) MayHaveMetLock(call *record.Call) bool {
	notExecuted := call.Outcome.Refused() || !call.Outcome.Definite() // asked first, since most sets need no account
	return notExecuted && ev.unfinished().mayHaveWaited[call]
}

// MustDecide returns the transfers without an outcome that a cluster coordinates, and has to abort by itself because
// it cannot get a vote.
func (ev *Evidence) MustDecide(cluster int) []*record.Call {
	return lists.Filtered(ev.UnknownTransfers, func(call *record.Call) bool {
		return ev.MayKeep(cluster, call).MustDecide
	})
}

// ExcusedByBlocking counts what a set leaves unjudged because two-phase commit may block: transfers that their
// coordinator has left undecided, and commands that may have waited for the locks of blocked transfers.
func (ev *Evidence) ExcusedByBlocking() (gaps finding.Results) {
	undecided := lists.Count(ev.UnknownTransfers, func(call *record.Call) bool {
		coordinator, _ := ev.Index.OwnerAtEnd(call.Command.From)
		return ev.HasQuorum[coordinator] && ev.MayKeep(coordinator, call).Prepared
	})
	gaps.NotJudged(gap.BlockedCoordinator, undecided)

	heldUp := 0
	predicted := ev.PredictedWithoutTimeouts // nil if the set cannot be predicted
	for command, call := range ev.Index.Calls {
		hadQuorum := predicted != nil && !predicted.LacksQuorum(command)
		if hadQuorum && ev.MayHaveMetLock(call) {
			heldUp++
		}
	}
	gaps.NotJudged(gap.HeldUp, heldUp)

	gaps.NotJudged(gap.ExcusedLocks, ev.locksAtEnd())
	gaps.NotJudged(gap.UnseenLocks, ev.unseenLocks())
	return gaps
}

// locksAtEnd counts the locks that the clusters with a quorum report at the end. A bank may keep them on its leaders only.
func (ev *Evidence) locksAtEnd() (count int) {
	for cluster, hasQuorum := range ev.HasQuorum {
		most := 0
		for _, node := range ev.CurrentNodes(cluster) {
			most = max(most, node.Locks)
		}
		if hasQuorum {
			count += most
		}
	}
	return count
}

// unseenLocks counts the items that may have stayed locked without paxbank seeing it. If the bank reports none of its
// work, these are all items of transfers that two-phase commit or a refusal may have left locked. Otherwise they are
// only those whose lock was excused, and could not be checked afterwards.
func (ev *Evidence) unseenLocks() int {
	listsLocks := slices.ContainsFunc(ev.Set.Nodes, func(node record.Node) bool {
		return node.Complete() && !node.NoLockTable
	})
	if !ev.Set.NoLockReported || listsLocks || len(ev.Set.Topology.Clusters) == 1 {
		return 0
	}

	unfinished := ev.unfinished()
	unchecked := unfinished.account.Unchecked(unfinished.atEnd)
	if ev.Set.IdleReported {
		return len(unchecked)
	}

	foundFreeAt := map[int64]time.Duration{}
	for _, free := range ev.Set.FreeItems {
		foundFreeAt[free.Item] = time.Duration(free.At)
	}

	mayBeLocked := map[int64]bool{}
	for i := range ev.Set.Calls {
		call := &ev.Set.Calls[i]
		if !call.Command.ValidTransfer(ev.Set.Topology) {
			continue
		}

		if isPlainCommit := call.Outcome == outcome.Committed && unfinished.holderOf[call] == nil; isPlainCommit {
			delete(mayBeLocked, call.Command.From)
			continue
		}
		for _, item := range call.Command.Items() {
			if foundFreeAt[item] < call.End {
				mayBeLocked[item] = true
			}
		}
	}
	return len(lists.Merged(unchecked, slices.Collect(maps.Keys(mayBeLocked))))
}

// reachesAllClusters reports whether a cluster can work with every other cluster at the end of the set.
func reachesAllClusters(ev *Evidence, cluster int) bool {
	return ev.unfinished().atEnd.ReachesAll(cluster, len(ev.Set.Topology.Clusters))
}

// mayKeepUnlistedTransfers reports whether a cluster may be blocked in two-phase commits that the record does not
// list.
func mayKeepUnlistedTransfers(ev *Evidence, cluster int) bool {
	return ev.Set.HoldersUnknown && !reachesAllClusters(ev, cluster)
}

// receiverMayKeepCredit reports whether the receiver of an aborted transfer seems to still have the money, and is
// allowed to, because the receiver's cluster cannot learn of the abort. Only the lenient rules allow that.
func receiverMayKeepCredit(ev *Evidence, call *record.Call) bool {
	if !ev.Index.Lenient() || !call.Outcome.GivenUp() {
		return false
	}

	receiver := call.Command.To
	participant, _ := ev.Index.OwnerAtEnd(receiver)
	if !ev.MayKeep(participant, call).Balance {
		return false
	}

	loggedAsPrepared := ev.prepared[participant].requests[indexed.RequestOf(call)]
	differsFromCommits := slices.Contains(ev.changes.differing, receiver)
	return loggedAsPrepared || differsFromCommits
}

// mayAwaitDecision reports whether a cluster's balances may include its side of a transfer that is not decided.
func mayAwaitDecision(ev *Evidence, cluster int, call *record.Call) bool {
	// In a set that demands no progress, any transfer may hang. An item that cannot be read at the end shows which.
	showsLock := func(read record.AuditRead) bool {
		return read.Outcome != outcome.Value && indexed.NamesItem(&call.Command, read.Item)
	}
	if ev.Set.Set.SafetyOnly && slices.ContainsFunc(ev.Set.Audit, showsLock) {
		return true
	}
	return ev.MayKeep(cluster, call).Balance // the balance may include the transfer, although it has not committed
}

// balanceMayBeUndecided reports whether an item's balance in a cluster may include a transfer that is not decided.
func balanceMayBeUndecided(ev *Evidence, cluster int, item int64) bool {
	if reachesAllClusters(ev, cluster) {
		return false
	}

	progression := ev.progression()
	for i, transfer := range progression.Transfers {
		changesItem := transfer.From == item || transfer.To == item
		if changesItem && mayAwaitDecision(ev, cluster, progression.Call(i)) {
			return true
		}
	}
	return false
}
