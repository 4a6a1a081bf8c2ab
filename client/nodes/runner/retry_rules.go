package runner

import (
	"context"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
)

// retryRules says whether a command that the bank has not executed can be sent again, and whether the bank owes it.
// Its methods may be called concurrently.
type retryRules struct {
	deadline time.Duration
	// freeOrder says that commands which share an item may run at the same time, and so wait for each other's locks.
	freeOrder bool

	nodes   *nodeStates
	items   *itemLocations
	session *session.Session
	limits  *waitLimits
}

// wasExecuted reports whether the bank has carried out a call. Finding that the sender lacks the money counts too.
func wasExecuted(call *record.Call) bool { return isExecuted(call.Outcome) }

func isExecuted(result outcome.Outcome) bool {
	return result == outcome.Committed || result == outcome.InsufficientFunds || result == outcome.Value
}

// usedUpDeadline reports whether a request that took so long has run into the deadline. A node answers a little before
// the deadline, so 4.5 s of 5 s are enough.
func (r *retryRules) usedUpDeadline(took time.Duration) bool { return took >= r.deadline*9/10 }

// canSendAgain reports whether a call certainly had no effect, although its clusters are able to execute it. Sending it
// again as a new request is both safe and useful then.
func (r *retryRules) canSendAgain(call *record.Call) bool {
	hadNoEffect := call.Outcome.Refused()
	if call.Kind == record.ReadCall {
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

// mayHaveQueuedBehindOthers reports whether a slow request may only have waited for its turn. That is so if the order
// is free, and the bank committed another command in the second half of the request's time.
//
// For example, a request began at 10 s and took 5 s. A commit at 14 s shows that the bank was at work. A commit at 11 s
// does not, because the bank may have stopped after it.
func (r *retryRules) mayHaveQueuedBehindOthers(began, took time.Duration) bool {
	return r.freeOrder && r.limits.history().CommittedAfter(began+took/2)
}
