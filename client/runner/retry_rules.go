package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/session"
	"paxbank/client/testset"
)

// slowRefusal is about the shortest timeout that banks use between their nodes. A refusal that took at least this long
// may come from such a timeout. It does not grow with the deadline, so a longer deadline never makes a verdict worse.
const slowRefusal = 250 * time.Millisecond

// retryRules decides whether a command that the bank has not executed deserves another try. Its methods may be called
// concurrently during a batch, which is the commands between two faults.
type retryRules struct {
	deadline time.Duration
	// freeOrder says that commands which share an item may run at the same time, and so wait for each other's locks.
	freeOrder bool
	// countsLockAborts says that the rules forbid or limit aborts at the lock of another command of the batch.
	countsLockAborts bool

	traits  *bankTraits
	nodes   *nodeStates
	items   *itemLocations
	session *session.Session
	limits  *waitLimits

	unfinished *unfinishedTransfers
	locks      *lockAccount

	batchBegan time.Duration
	// commandsByItem returns how many commands of the present batch name each item.
	commandsByItem func() map[int64]int
}

// beginBatch stores the commands of a new batch, so that decisions about retries can tell whether several of them name
// the same item.
func (r *retryRules) beginBatch(commands []testset.Command, now time.Duration) {
	r.batchBegan = now

	// Few batches ever need these counts, so they are made on the first use.
	r.commandsByItem = sync.OnceValue(func() map[int64]int { return countCommandsByItem(commands) })
}

// wasExecuted reports whether the bank has carried out a call. Finding that the sender lacks the money counts too.
func wasExecuted(call *record.Call) bool {
	executed := []outcome.Outcome{outcome.Committed, outcome.InsufficientFunds, outcome.Value}
	return slices.Contains(executed, call.Outcome)
}

// usedUpDeadline reports whether a request that took so long has run into the deadline. A node answers a little before
// the deadline, so 4.5 s of 5 s are enough.
func (r *retryRules) usedUpDeadline(took time.Duration) bool { return took >= r.deadline*9/10 }

// canSendAgain reports whether a call certainly had no effect, although its clusters are able to execute it. Sending it
// again as a new request is both safe and useful then.
func (r *retryRules) canSendAgain(call *record.Call) bool {
	hadNoEffect := call.Outcome.Refused()
	if call.Kind == readCall {
		hadNoEffect = call.Outcome != outcome.Value && call.Outcome != outcome.Invalid
	}
	return hadNoEffect && r.nodes.canExecute(r.items.routeOf(&call.Command))
}

// isStillOwed reports whether a call certainly had no effect although the bank should have executed it: its clusters
// have majorities that reach each other, and it is not a transfer that is invalid or lacks the money. It may read the
// sender's balance to find out.
func (r *retryRules) isStillOwed(ctx context.Context, call *record.Call) bool {
	return r.canSendAgain(call) && !r.mustBeRefused(ctx, &call.Command)
}

// mustBeRefused reports whether a command is a transfer that every bank has to refuse, because it is invalid or the
// sender lacks the money. It reads the sender's balance to find out.
func (r *retryRules) mustBeRefused(ctx context.Context, command *testset.Command) bool {
	if command.Kind != testset.Transfer {
		return false
	}

	sender := r.session.Read(ctx, command.From, r.deadline)
	lacksMoney := sender.Outcome == outcome.Value && sender.Value < command.Amount
	return lacksMoney || !command.ValidTransfer(r.nodes.topology)
}

// wasRefusedTooEarly reports whether the bank may have refused a call only because it was not ready yet. One of three
// signs is needed: an earlier wait for one of the call's clusters has timed out, the refusal was slow and no lock
// explains that, or an earlier transfer may not have released an item yet. It is false if the clusters cannot execute
// the call, or the transfer is invalid or lacks the money, which it finds out with a read.
func (r *retryRules) wasRefusedTooEarly(ctx context.Context, call *record.Call) bool {
	if !r.canSendAgain(call) {
		return false
	}

	notReady := r.limits.history().ClustersNotKnownReady()
	mayNotBeReady := func(cluster int) bool { return slices.Contains(notReady, cluster) }
	afterFailedWait := slices.ContainsFunc(r.items.routeOf(&call.Command).clusters, mayNotBeReady)
	wasSlow := call.Latency() >= slowRefusal && !r.mayHaveWaitedForLock(call)

	showsSign := afterFailedWait || wasSlow || r.followsOtherTransfer(call) && !r.unfinished.mayBlock(ctx, call)
	return showsSign && r.isStillOwed(ctx, call)
}

// followsOtherTransfer reports whether a transfer that has its answer may still have had the lock of one of the call's
// items. A bank may answer before it unlocks, and need not report its locks, so no wait can rule that out. The retry
// gives such a lock the time that a reported one gets, and shows whether a lock was the reason at all.
func (r *retryRules) followsOtherTransfer(call *record.Call) bool {
	isShared := func(item int64) bool { return r.commandsByItem()[item] > 1 }
	followsInBatch := !r.freeOrder && !r.countsLockAborts && slices.ContainsFunc(call.Command.Items(), isShared)
	follows := followsInBatch || r.locks.hasCrossedBefore(call, r.batchBegan)
	return follows && call.Reason != outcome.NotImplemented
}

// mayHaveWaitedForLock reports whether a failed call may only have timed out waiting for a lock, which a bank may do
// under the lenient rules, the default for students' banks. It is true if those rules apply, commands run in any order,
// another command of the batch names one of its items, and the bank has committed something since the call was half
// over.
func (r *retryRules) mayHaveWaitedForLock(call *record.Call) bool {
	isShared := func(item int64) bool { return r.commandsByItem()[item] > 1 }
	return r.traits.lenientRules &&
		r.mayHaveQueuedBehindOthers(call.Start, call.Latency()) &&
		slices.ContainsFunc(call.Command.Items(), isShared)
}

// mayHaveQueuedBehindOthers reports whether a slow request may only have waited for its turn. That is so if the order
// is free, and the bank committed another command in the second half of the request's time.
//
// For example, a request began at 10 s and took 5 s. A commit at 14 s shows that the bank was at work. A commit at 11 s
// does not, because the bank may have stopped after it.
func (r *retryRules) mayHaveQueuedBehindOthers(began, took time.Duration) bool {
	return r.freeOrder && r.limits.history().CommittedAfter(began+took/2)
}
