package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/nodes/failover"
	"paxbank/client/internal/nodes/progress"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// refusalRule decides whether a command that the bank has refused is sent again. That happens only while something
// that paxbank has seen can explain the refusal: a cluster of the command was not ready, or an earlier transfer may
// still have held one of its items. How long the refusal took says nothing, since a mistake can be slow too.
//
// Its methods may be called concurrently during a batch.
type refusalRule struct {
	// lockAbortsStand says that an abort at the lock of another command of the batch is judged as it is. The rules
	// forbid or count such aborts, or the commands run in any order, so that a second try could meet another lock.
	lockAbortsStand bool

	traits     *bankTraits
	nodes      *nodeStates
	items      *itemLocations
	control    *nodeControl
	limits     *waitLimits
	retryRules *retryRules
	unfinished *unfinishedTransfers
	locks      *lockAccount

	batchBegan time.Duration
	// commandsByItem returns how many commands of the present batch name each item.
	commandsByItem func() map[int64]int
}

// beginBatch notes the commands of a new batch, and when it begins.
func (r *refusalRule) beginBatch(commands []testset.Command, now time.Duration) {
	r.batchBegan = now

	// Few batches ever need these counts, so they are made on the first use.
	r.commandsByItem = sync.OnceValue(func() map[int64]int { return countCommandsByItem(commands) })
}

// deservesSecondTry reports whether a call was refused although the bank owes it, and something explains that.
func (r *refusalRule) deservesSecondTry(ctx context.Context, call *record.Call) bool {
	if !r.retryRules.canSendAgain(call) || call.Reason == outcome.NotImplemented {
		return false
	}

	// A large batch may have thousands of aborts that stand. Polls after each would slow the bank down.
	isShared := func(item int64) bool { return r.commandsByItem()[item] > 1 }
	mayStand := r.lockAbortsStand && slices.ContainsFunc(call.Command.Items(), isShared)
	someNodeIsSlow := !mayStand && !r.pollNodes(ctx, call)
	isExplained := someNodeIsSlow || r.wasNotReadySince(call, call.Start) || r.mayHaveMetLock(ctx, call)

	// The lock of a blocked transfer may stay, so the judge excuses such a refusal without a second try.
	return isExplained && !r.unfinished.blocksDespiteLeaders(ctx, call) && r.retryRules.isStillOwed(ctx, call)
}

// explainsFurtherRefusal reports whether something explains the refusal of a further try, which was sent at a given
// time. Any lock will do now, since the try before may have left one.
func (r *refusalRule) explainsFurtherRefusal(ctx context.Context, call *record.Call, sent time.Duration) bool {
	return r.mayBeLockedNow(ctx, call) || !r.pollNodes(ctx, call) || r.wasNotReadySince(call, sent)
}

// pollNodes asks the nodes of a call's clusters for their status, which shows a new election to the log of failovers.
// It reports whether all have answered at once. A node that does not may have held the call up as well.
func (r *refusalRule) pollNodes(ctx context.Context, call *record.Call) bool {
	asked := time.Now()
	statuses := r.control.statuses(ctx, r.nodes.nodesWithMajority(r.items.routeOf(&call.Command).clusters...))
	return time.Since(asked) <= progress.QuickAnswerWithLeaders && !slices.Contains(statuses, nil)
}

// wasNotReadySince reports whether a cluster of a call has been without a leader at some time from a given one on, or
// a wait for the cluster has timed out and it has committed nothing since.
func (r *refusalRule) wasNotReadySince(call *record.Call, since time.Duration) (notReady bool) {
	afterTimeout := r.limits.history().ClustersNotKnownReady()
	r.control.bank.WithFailoverLog(func(log *failover.Log) {
		notReady = slices.ContainsFunc(r.items.routeOf(&call.Command).clusters, func(cluster int) bool {
			return log.HasLeaderSince(cluster) > since || slices.Contains(afterTimeout, cluster)
		})
	})
	return notReady
}

// mayHaveMetLock reports whether a transfer that had its answer before a call may still have held one of its items.
func (r *refusalRule) mayHaveMetLock(ctx context.Context, call *record.Call) bool {
	answeredBy := call.Start
	if r.lockAbortsStand {
		answeredBy = r.batchBegan
	}
	earlier := r.locks.earlierTransfers(call.Command.Items(), answeredBy)

	// A count of 0 looks like a missing one, so a bank that reports quiet is taken to count its locks.
	countsLocks := r.control.bank.CountsLocks.Load() || r.traits.nodesReportIdleness
	switch {
	case earlier.unfinished:
		return true // whatever the bank reports now, since the lock may have gone after the refusal
	case earlier.sinceIdle, earlier.beforeIdle && !countsLocks:
		return r.mayBeLocked(ctx, call, countsLocks)
	}
	return false
}

// mayBeLockedNow reports whether an item of a call may be locked now. Only a bank that has been seen to report a lock,
// or has a lock table, can rule that out.
func (r *refusalRule) mayBeLockedNow(ctx context.Context, call *record.Call) bool {
	return r.mayBeLocked(ctx, call, r.control.bank.CountsLocks.Load())
}

// mayBeLocked asks the bank whether an item of a call is locked. If it has no lock table, any lock that its clusters
// count may be on such an item. If it counts none either, the answer is always yes.
func (r *refusalRule) mayBeLocked(ctx context.Context, call *record.Call, countsLocks bool) bool {
	clusters := r.items.routeOf(&call.Command).clusters
	tables := r.control.lockTables(ctx, clusters)
	isListed := func(item int64) bool { return tables.mayList(r.items, item) }
	if !slices.ContainsFunc(call.Command.Items(), isListed) {
		return false
	}

	hasTables := len(tables) > 0
	return hasTables || !countsLocks || r.control.reportsLock(ctx, r.nodes.nodesWithMajority(clusters...))
}
