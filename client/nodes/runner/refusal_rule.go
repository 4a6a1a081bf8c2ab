package runner

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/failover"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/readiness"
	"paxbank/client/record"
)

const (
	// maxSmallBatch is the size up to which paxbank looks at the locks between the commands of a batch. In a larger
	// one, that would lower the throughput, and other commands would hold some lock all the time.
	maxSmallBatch = 100
	// maxWatchedTransfers is the number of transfers during which paxbank tries to see the bank count a lock.
	maxWatchedTransfers = 10
	// maxWaitForFirstTries is short, because one of them may wait for its whole deadline.
	maxWaitForFirstTries = time.Second
)

// refusalRule decides whether a command that the bank has refused is sent again. That happens only for a fact: a
// cluster of the command had no leader or has a new ballot, or an earlier transfer may still have held one of its
// items. How long the refusal or a poll took says nothing, since a wrong bank can be slow too. After any other refusal,
// the harness runs the whole set once more.
//
// Its methods may be called concurrently during a batch.
type refusalRule struct {
	// lockAbortsStand says, by the kind of call, that an abort at the lock of another command of the batch is judged as
	// it is. The rules forbid or count such aborts, or the commands run in any order and a second try could meet
	// another lock.
	lockAbortsStand map[record.CallKind]bool

	traits     *bankTraits
	nodes      *nodeStates
	items      *itemLocations
	control    *nodeControl
	limits     *waitLimits
	retryRules *retryRules
	unfinished *unfinishedTransfers
	locks      *lockAccount

	// firstTries counts the commands that are waiting for their first result.
	firstTries atomic.Int64

	batchBegan   time.Duration
	isSmallBatch bool
	// commandsByItem returns how many commands of the present batch name each item.
	commandsByItem func() map[int64]int
}

// beginBatch notes the commands of a new batch, and when it begins.
func (r *refusalRule) beginBatch(commands []testset.Command, now time.Duration) {
	r.batchBegan = now
	r.isSmallBatch = len(commands) <= maxSmallBatch

	// Few batches ever need these counts, so they are made on the first use.
	r.commandsByItem = sync.OnceValue(func() map[int64]int { return countCommandsByItem(commands) })
}

// seesItemsFree reports whether the bank shows that the earlier transfers of a call's items have released them. It must
// ask before the call is sent: after a refusal, the lock that caused it may be gone.
func (r *refusalRule) seesItemsFree(ctx context.Context, call *record.Call, now time.Duration) bool {
	isWorthAsking := r.isSmallBatch && call.Kind != record.ReadCall && r.earlierTransfer(call, now) == answeredTransfer
	return isWorthAsking && !r.mayBeLockedNow(ctx, call)
}

// beginFirstTry notes that a call is about to be sent. If it is one of the first transfers since the reset, paxbank also tries
// to see the bank count its lock. The caller calls end when the call has its result.
func (r *refusalRule) beginFirstTry(ctx context.Context, call *record.Call) (end func()) {
	r.firstTries.Add(1)

	stopWatching := func() {}
	if r.isSmallBatch && call.Kind != record.ReadCall && r.traits.watchedTransfers.Add(1) <= maxWatchedTransfers {
		cluster, _ := r.items.clusterOf(call.Command.Items()[0])
		stopWatching = inBackground(ctx, func(ctx context.Context) { r.control.watchForLock(ctx, cluster) })
	}
	return func() {
		stopWatching()
		r.firstTries.Add(-1)
	}
}

// deservesSecondTry reports whether a call was refused although the bank owes it, and something explains that.
// itemsWereFree is what seesItemsFree has found, or false if it was not asked.
func (r *refusalRule) deservesSecondTry(ctx context.Context, call *record.Call, itemsWereFree bool) bool {
	if !r.retryRules.canSendAgain(call) || call.NotOffered() {
		return false
	}

	// Polls slow down the commands that are still being timed. So there is none if a lock explains the refusal, or if
	// the abort may stand, as thousands may in a large batch.
	mayHaveMetLock := !itemsWereFree && r.earlierTransfer(call, call.Start) != noEarlierTransfer
	isShared := func(item int64) bool { return r.commandsByItem()[item] > 1 }
	mayStand := r.lockAbortsStand[call.Kind] && slices.ContainsFunc(call.Command.Items(), isShared)
	if !mayHaveMetLock && !mayStand {
		r.pollNodes(ctx, call)
	}
	isExplained := mayHaveMetLock || r.hadElectionSince(call, call.Start)
	if !isExplained {
		return false
	}
	r.awaitFirstTries(ctx)

	// The lock of a blocked transfer may stay, so the judge excuses such a refusal without a second try.
	return !r.unfinished.blocksDespiteLeaders(ctx, call) && r.retryRules.isStillOwed(ctx, call)
}

// awaitFirstTries waits a moment for the commands whose first tries are under way. These are being timed, and the
// requests of a second try would slow them down.
func (r *refusalRule) awaitFirstTries(ctx context.Context) {
	limits := progress.Limits{WithoutProgress: maxWaitForFirstTries, Total: maxWaitForFirstTries}
	readiness.Until(ctx, limits, func(context.Context) (bool, string) { return r.firstTries.Load() == 0, "other commands" })
}

// explainsFurtherRefusal reports whether something explains the refusal of a further try, which was sent at a given
// time. Any lock will do now, since the try before may have left one.
func (r *refusalRule) explainsFurtherRefusal(ctx context.Context, call *record.Call, sent time.Duration) bool {
	if r.mayBeLockedNow(ctx, call) {
		return true
	}
	r.pollNodes(ctx, call)
	return r.hadElectionSince(call, sent)
}

// pollNodes asks the nodes of a call's clusters for their status, which shows a new election to the log of failovers.
func (r *refusalRule) pollNodes(ctx context.Context, call *record.Call) {
	r.control.statuses(ctx, r.nodes.nodesWithMajority(r.items.routeOf(&call.Command).clusters...))
}

// hadElectionSince reports whether a cluster of a call has been without a leader or got a new ballot since a given
// time, or a wait for the cluster has timed out and it has committed nothing since.
func (r *refusalRule) hadElectionSince(call *record.Call, since time.Duration) (hadElection bool) {
	afterTimeout := r.limits.history().ClustersNotKnownReady()
	r.control.bank.WithFailoverLog(func(log *failover.Log) {
		hadElection = slices.ContainsFunc(r.items.routeOf(&call.Command).clusters, func(cluster int) bool {
			settledAt := max(log.HasLeaderSince(cluster), log.HasBallotSince(cluster))
			return settledAt > since || slices.Contains(afterTimeout, cluster)
		})
	})
	return hadElection
}

// earlierTransfer returns which kind of transfer may still hold an item of a call that is sent at a given time.
func (r *refusalRule) earlierTransfer(call *record.Call, sent time.Duration) earlierTransfer {
	answeredBy := sent
	if r.lockAbortsStand[call.Kind] {
		answeredBy = r.batchBegan
	}
	return r.locks.earlierTransfer(call.Command.Items(), answeredBy)
}

// followsUnfinishedTransfer reports whether a transfer across clusters has used an item of a call since the bank was
// last idle. The judge excuses an abort of such a call, whatever the bank has reported.
func (r *refusalRule) followsUnfinishedTransfer(call *record.Call) bool {
	return r.locks.earlierTransfer(call.Command.Items(), call.Start) == unfinishedTransfer
}

// mayBeLockedNow asks the bank whether an item of a call is locked. If it has no lock table, any lock that the call's
// clusters count may be on such an item. If it has not been seen to count a lock either, the answer is always yes.
func (r *refusalRule) mayBeLockedNow(ctx context.Context, call *record.Call) bool {
	clusters := r.items.routeOf(&call.Command).clusters
	tables := r.control.lockTables(ctx, clusters)
	if len(tables) == 0 {
		return !r.control.countsNoLock(ctx, clusters)
	}
	return slices.ContainsFunc(call.Command.Items(), func(item int64) bool { return tables.mayList(r.items, item) })
}
