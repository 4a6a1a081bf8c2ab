package runner

import (
	"context"
	"slices"

	"paxbank/client/internal/judge/blocking"
	"paxbank/client/record"
	"paxbank/client/testset"
	pb "paxbank/proto/paxbank/v1"
)

// unfinishedTransfers knows which transfers across clusters the bank may not have finished, and what it may keep for
// them.
//
// Two-phase commit can block. If c1 loses its majority after c2 has voted for a transfer, c2 must keep the receiver
// locked until c1 is back. The runner must not wait for such a lock, and it must wait for every other one. Package
// blocking has the rule, which the judge uses too.
type unfinishedTransfers struct {
	// keepsBalances says that the run has no resets, and isMidflight that the set has mid-flight commands.
	keepsBalances, isMidflight bool

	traits  *bankTraits
	nodes   *nodeStates
	items   *itemLocations
	control *nodeControl
	set     *record.Set

	// callsWhenLastIdle is the number of calls that the record had when the bank was last idle.
	callsWhenLastIdle int
	// blockedCalls has the positions of the transfers among these calls that the bank could not finish then.
	blockedCalls []int
}

// whoReachesWhom returns the facts that decide which two-phase commits may stay blocked: which cluster reaches which,
// and which rules apply to the bank. A cluster is reached if works is true for it, and no cut link separates the two
// majorities.
func (u *unfinishedTransfers) whoReachesWhom(works func(cluster int) bool) blocking.Situation {
	clusterCount := len(u.nodes.topology.Clusters)
	working := u.nodes.clustersWhere(works)

	reaches := make([][]bool, clusterCount)
	for cluster := range reaches {
		reaches[cluster] = make([]bool, clusterCount)
		for _, other := range working {
			reaches[cluster][other] = cluster == other || !u.nodes.areApart(cluster, other)
		}
	}

	return blocking.Situation{
		Reaches:             func(cluster, other int) bool { return reaches[cluster][other] },
		Lenient:             u.traits.lenientRules,
		CoordinatorMayBlock: u.traits.coordinatorMayBlock,
	}
}

// commandAsTransfer returns the sender, the receiver, the coordinating cluster and the participating cluster of a
// transfer command. It returns the zero value for a read, a move, or a transfer with an item that does not exist.
func (u *unfinishedTransfers) commandAsTransfer(command *testset.Command) blocking.Transfer {
	route := u.items.routeOf(command)
	if command.Kind != testset.Transfer || !route.exists {
		return blocking.Transfer{}
	}

	return blocking.Transfer{
		Sender:      command.From,
		Receiver:    command.To,
		Coordinator: route.first(),
		Participant: route.last(),
	}
}

// callAsTransfer returns the sender, the receiver, the two clusters and the outcome of a call that has ended, in the
// form that is used to work out which locks may stay held.
func (u *unfinishedTransfers) callAsTransfer(call *record.Call) blocking.Transfer {
	transfer := u.commandAsTransfer(&call.Command)
	transfer.Outcome = call.Outcome
	transfer.Sends = call.Attempts
	return transfer
}

// calls returns the calls that the bank has not been seen to finish: those that earlier sets have left open, those that
// were blocked when the bank was last idle, and all calls since then.
func (u *unfinishedTransfers) calls() (calls []*record.Call) {
	for i := range u.set.Carried {
		calls = append(calls, &u.set.Carried[i])
	}
	for _, i := range u.blockedCalls {
		calls = append(calls, &u.set.Calls[i])
	}
	for i := u.callsWhenLastIdle; i < len(u.set.Calls); i++ {
		calls = append(calls, &u.set.Calls[i])
	}
	return calls
}

// transfers returns the transfers across clusters that the bank has not been seen to finish. No batch may be running.
func (u *unfinishedTransfers) transfers() (transfers []blocking.Transfer) {
	for _, call := range u.calls() {
		if call.Kind == crossClusterCall {
			transfers = append(transfers, u.callAsTransfer(call))
		}
	}
	return transfers
}

// noteBankIsIdle forgets the unfinished transfers whose two clusters can work together, because an idle bank has
// finished those. It does nothing in a set with commands such as Hold and Drop, where a bank may only look idle.
func (u *unfinishedTransfers) noteBankIsIdle() {
	if u.isMidflight {
		return // a message may have been dropped, and a bank that does not report its locks looks idle all the same
	}

	for i := u.callsWhenLastIdle; i < len(u.set.Calls); i++ {
		if u.set.Calls[i].Kind == crossClusterCall {
			u.blockedCalls = append(u.blockedCalls, i)
		}
	}
	u.callsWhenLastIdle = len(u.set.Calls)

	situation := u.whoReachesWhom(u.nodes.mustMakeProgress)
	isFinished := func(i int) bool { return situation.CanFinish(u.callAsTransfer(&u.set.Calls[i])) }
	u.blockedCalls = slices.DeleteFunc(u.blockedCalls, isFinished)
}

// mayHoldUnlistedLocks reports whether a cluster may hold locks that no transfer of this set explains. That is so if it
// cannot reach some other cluster, and either the set moves items or balances carry over from earlier sets.
func (u *unfinishedTransfers) mayHoldUnlistedLocks(situation blocking.Situation, cluster int) bool {
	if situation.ReachesAll(cluster, len(u.nodes.topology.Clusters)) {
		return false
	}
	return u.keepsBalances || movesItems(u.set.Set.Commands)
}

// openAllowance says, by cluster, how many locks, undo records and open two-phase commits a node may report. A cluster
// without an entry may report any number.
type openAllowance map[int]blocking.Limits

// whatMayStayOpen returns the locks and two-phase commit records that each cluster may rightly keep, given the
// unfinished transfers and which clusters reach each other now. A cluster for which no limit is known is left out.
func (u *unfinishedTransfers) whatMayStayOpen() openAllowance {
	situation := u.whoReachesWhom(u.nodes.mustMakeProgress)
	transfers := u.transfers()

	allowance := openAllowance{}
	for cluster := range u.nodes.topology.Clusters {
		if !u.mayHoldUnlistedLocks(situation, cluster) {
			allowance[cluster] = situation.Limits(cluster, transfers)
		}
	}
	return allowance
}

// isExceededBy reports whether a node's status shows more locks, undo records, prepared transactions or decided
// transactions than a allows for the node's cluster. It is false if a has no limits for that cluster.
func (a openAllowance) isExceededBy(cluster int, status *pb.StatusReply) bool {
	limit, isLimited := a[cluster]
	excess := max(
		int(status.GetLocks())-len(limit.Locked),
		int(status.GetUndoRecords())-limit.UndoRecords,
		int(status.GetPrepared())-limit.Prepared,
		int(status.GetDecided())-limit.Decided,
	)
	return isLimited && excess > 0
}

// mayBlock reports whether a command may have to wait for a lock that only a cluster which is out of reach, or has no
// leader, can release. It may be called while a batch is running.
func (u *unfinishedTransfers) mayBlock(ctx context.Context, call *record.Call) bool {
	situation := u.whoReachesWhom(func(cluster int) bool {
		return u.nodes.mustMakeProgress(cluster) && u.control.leaderOf(ctx, cluster) != ""
	})

	mayHoldAnyLock := func(cluster int) bool { return u.mayHoldUnlistedLocks(situation, cluster) }
	if slices.ContainsFunc(u.items.routeOf(&call.Command).clusters, mayHoldAnyLock) {
		return true
	}

	neededItems := call.Command.Items()
	return slices.ContainsFunc(u.calls(), func(other *record.Call) bool {
		// The other call may still be running in the same batch, so only its command is read, and not its outcome.
		transfer := u.commandAsTransfer(&other.Command)
		isLocked := func(item int64) bool { return situation.MayLock(transfer, item) }
		return other != call && slices.ContainsFunc(neededItems, isLocked)
	})
}
