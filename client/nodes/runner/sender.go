package runner

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/progress"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/events"
	pb "paxbank/proto/paxbank/v1"
)

// weakerReadLevels translates the consistency levels that a read can name. A read without a level is linearizable.
var weakerReadLevels = map[testset.Level]pb.ReadLevel{
	testset.Quorum:   pb.ReadLevel_READ_LEVEL_QUORUM,
	testset.Session:  pb.ReadLevel_READ_LEVEL_SESSION,
	testset.Eventual: pb.ReadLevel_READ_LEVEL_EVENTUAL,
}

// sender runs one transfer, read or move, and writes its outcome into the command's entry in the record. Its methods
// may be called concurrently for different commands.
//
// On a busy machine even a right bank can miss a deadline. So a command goes through up to three stages:
//
//  1. It is sent. If the outcome is unknown at the deadline, the sender asks the bank for it.
//  2. If it certainly had no effect, it is sent again as a new request. It gets three tries, not counting a try that
//     only waited behind other commands.
//  3. If the bank has still not executed it, a stuck check goes on trying for 45 s.
//
// A command that is refused before its deadline is sent again only by refusalRule.
type sender struct {
	deadline time.Duration
	// silenceLimit is how long the bank may answer no command at all before further commands stay unsent.
	silenceLimit time.Duration

	clock      runClock
	traits     *bankTraits
	nodes      *nodeStates
	items      *itemLocations
	session    *session.Session
	limits     *waitLimits
	retryRules *retryRules
	refusals   *refusalRule
	resolver   *resolver
	stuck      *commandStuckChecker
	locks      *lockAccount
	stalls     *stallWatcher
	events     events.Sink
	loss       *setLoss
	// commits counts the commands that the bank has committed in this set.
	commits *atomic.Int64
}

// run sends the command of a call, and writes the outcome into the call. It retries after a timeout or an explained
// refusal, and sends nothing after an interrupt or if the bank has stopped answering. If a sent command's outcome stays
// unknown, it returns what is needed to ask for it later, and otherwise nil.
func (s *sender) run(ctx context.Context, call *record.Call) *unknownCall {
	itemsWereFree := s.refusals.seesItemsFree(ctx, call, s.clock.now())
	defer s.events.Send(events.Ended{Call: call})
	call.Start = s.clock.now()
	if s.leavesUnsent(ctx, call) {
		call.End = call.Start
		call.Outcome = outcome.Unknown
		return nil
	}
	s.events.Send(events.Sent{Call: call})
	defer s.noteEndOfCommand(call)
	defer s.locks.add(call, s.items.routeOf(&call.Command))

	ctx, stopWatching := s.watch(ctx, call)
	defer stopWatching()

	endFirstTry := s.refusals.beginFirstTry(ctx, call)
	unknown, timedOut := s.sendUpToMaxTries(ctx, call)
	endFirstTry()

	// A stuck check calls retry again and again. Each try may settle the unknown outcome, or leave a new one.
	retry := func(ctx context.Context, deadline time.Duration) (reacted bool) {
		unknown, reacted = s.retryOnce(ctx, call, unknown, deadline)
		return reacted
	}

	if timedOut {
		s.stuck.checkAfterTimeout(ctx, call, retry)
	} else if s.refusals.deservesSecondTry(ctx, call, itemsWereFree) {
		firstRefusalAt := call.End
		s.stuck.checkAfterRefusal(ctx, call, retry)
		if s.retryRules.canSendAgain(call) {
			call.End = firstRefusalAt // the refusal stands, and the record must not make it look like a timeout
		}
	}
	return unknown
}

// watch lets the stallWatcher know if the requests of a call are slow. The caller calls stop when the call has ended.
func (s *sender) watch(ctx context.Context, call *record.Call) (watched context.Context, stop func()) {
	watched, stopWatching := s.stalls.watchCommand(ctx, &call.Command, func() []int { return s.stuck.clustersThatOwe(call) })
	return watched, func() {
		if wasExecuted(call) {
			s.stalls.noteProgress()
		}
		stopWatching()
	}
}

// leavesUnsent reports whether sending a command would be pointless, and notes the reason in its call. Otherwise it
// updates the kind of the call, because its items may have moved since the batch began.
func (s *sender) leavesUnsent(ctx context.Context, call *record.Call) bool {
	if s.loss.endsSet() {
		call.Withhold("the set had already failed")
		return true
	}
	if ctx.Err() != nil {
		call.Message = "not sent: the set was interrupted"
		return true
	}

	silence := s.limits.history().TimeWithoutAnswer(call.Start)
	if silence >= s.silenceLimit {
		call.Withhold(fmt.Sprintf("no command was answered for %s", silence.Round(time.Second)))
		return true
	}

	call.Kind = s.items.kindOf(&call.Command)
	return false
}

// sendUpToMaxTries sends a command, and sends it again while it runs into the deadline without any effect, usually up
// to three times in all. unknown is nil unless the outcome of the last try is unknown. timedOut says that the bank has
// given no result in time.
func (s *sender) sendUpToMaxTries(ctx context.Context, call *record.Call) (unknown *unknownCall, timedOut bool) {
	countedTries := 0
	for {
		began := s.clock.now()
		unknown = s.sendOnce(ctx, call, s.deadline)

		ended := max(call.End, call.ResolvedAt) // ResolvedAt is 0 unless the outcome had to be asked for
		wasLate := s.retryRules.usedUpDeadline(ended - began)
		deservesAnotherTry := wasLate && s.retryRules.canSendAgain(call) && ctx.Err() == nil
		if !deservesAnotherTry {
			hasNoOutcome := unknown != nil
			return unknown, wasLate && hasNoOutcome
		}

		// A try does not count if it only stood in line behind other commands. The line ends with the batch.
		if !s.retryRules.mayHaveQueuedBehindOthers(began, s.deadline) {
			countedTries++
		}
		// After three tries the bank is more than slow, so no later command of the set gets a second try either.
		if countedTries == maxTries {
			s.limits.addToHistory(progress.TriesUsedUp)
		}
		if !s.limits.history().AllowsRetries() {
			return nil, true // the last try had no effect, so no outcome is unknown
		}
	}
}

// retryOnce gives a command that was not executed another chance. unknown is nil if the last try certainly had no
// effect; otherwise it first asks for that try's outcome, so that nothing is executed twice. reacted says that the
// command now has its final outcome, or that an answer came in time.
func (s *sender) retryOnce(
	ctx context.Context, call *record.Call, unknown *unknownCall, deadline time.Duration,
) (stillUnknown *unknownCall, reacted bool) {
	began := s.clock.now()

	// Learn the outcome of the last try first. Otherwise the bank could execute the transfer twice.
	if unknown != nil {
		toldByResolve := s.resolver.resolve(ctx, unknown, call, progress.Resolve)
		if toldByResolve || s.resolveByResend(ctx, call, unknown, deadline) {
			unknown = nil
		}
	}

	if s.retryRules.canSendAgain(call) && ctx.Err() == nil {
		unknown = s.sendOnce(ctx, call, deadline)
	}

	isFinished := unknown == nil && !s.retryRules.canSendAgain(call)
	answeredInTime := !s.retryRules.usedUpDeadline(s.clock.now() - began)
	return unknown, isFinished || answeredInTime
}

// resolveByResend tries to learn an unknown outcome by sending the command again, for a bank that does not tell it
// through Resolve. It reports whether the outcome is known now. It sends nothing if the item has moved to another
// cluster since.
func (s *sender) resolveByResend(
	ctx context.Context, call *record.Call, unknown *unknownCall, deadline time.Duration,
) bool {
	// If the item has moved, the request would go to a cluster that cannot recognise it as a repetition.
	if cluster, _ := s.items.clusterOf(unknown.request.From); cluster != unknown.cluster {
		return false
	}

	if call.Command.Kind != testset.Move {
		answer := s.resolver.resend(ctx, unknown, call, deadline)
		return s.traits.isFinal(&answer)
	}

	// A move can be sent as a new request, because a second move to the same cluster does no harm.
	secondMove := *call
	s.sendOnce(ctx, &secondMove, deadline)
	if secondMove.Outcome == outcome.Committed {
		*call = secondMove
	}
	return call.Outcome == outcome.Committed
}

// sendOnce sends the command of a call as a new request, and writes the answer into the call. It returns nil unless the
// outcome of a transfer or a move stays unknown.
func (s *sender) sendOnce(ctx context.Context, call *record.Call, deadline time.Duration) (unknown *unknownCall) {
	call.NoteRefusal()
	earlierSends := call.Reply.Attempts // the new answer will replace all of call.Reply
	call.Resolved = false
	call.ResolvedAt = 0

	if call.Command.Kind == testset.Read {
		answer := s.session.ReadAt(ctx, call.Command.Item, weakerReadLevels[call.Command.Level], deadline)
		call.End = s.clock.now()
		copyAnswer(call, &answer)
	} else {
		unknown = s.sendTransferOrMove(ctx, call, deadline)
	}

	call.Reply.Attempts += earlierSends
	return unknown
}

// sendTransferOrMove sends a transfer or a move. If it gets no definite answer, it asks for the outcome at once, so
// that the commands that depend on this one start after its effect. It returns nil unless the outcome stays unknown.
func (s *sender) sendTransferOrMove(ctx context.Context, call *record.Call, deadline time.Duration) *unknownCall {
	command := &call.Command
	var answer session.Result
	if command.Kind == testset.Move {
		answer = s.session.Move(ctx, command.Item, command.Cluster, deadline)
	} else {
		answer = s.session.Transfer(ctx, command.From, command.To, command.Amount, deadline)
	}

	call.End = s.clock.now()
	if !answer.Answered.IsZero() {
		// The session may have waited for other nodes after the deciding answer. That is not part of the latency.
		call.End = answer.Answered.Sub(s.clock.started)
	}
	copyAnswer(call, &answer) // sets call.Outcome
	call.ClientID = answer.Client
	call.Timestamp = answer.Timestamp
	call.Index, call.PeerIndex = answer.Indexes() // its places in the logs of the sender's and the receiver's cluster

	if call.Outcome == outcome.Committed {
		s.items.noteCommitted(command)
	}
	if call.Outcome != outcome.Unknown {
		return nil
	}

	item := command.Items()[0] // the sender of a transfer, or the item of a move
	cluster, _ := s.items.clusterOf(item)
	unknown := &unknownCall{
		client:   s.session,
		request:  session.Request{Client: answer.Client, Timestamp: answer.Timestamp, Epoch: answer.Epoch, From: item},
		cluster:  cluster,
		original: *call,
	}
	if s.nodes.hasMajority(cluster) && s.resolver.resolve(ctx, unknown, call, progress.Resolve) {
		return nil
	}
	return unknown
}

// copyAnswer writes the outcome of a request, and the node that got it, into the entry of a call.
func copyAnswer(call *record.Call, answer *session.Result) {
	call.Reply = answer.Reply
	call.Errored = answer.Errored // whether a gRPC error has left the outcome unknown
	call.Asked = answer.Asked     // the id of the node that got the request, if its outcome was not known at once
}

// noteEndOfCommand counts a command that the bank has committed. It also notes whether the bank has answered the
// command, because the rest of a batch stays unsent after a long time without any answer.
func (s *sender) noteEndOfCommand(call *record.Call) {
	if call.Outcome == outcome.Committed {
		s.limits.addEventsToHistory(progress.Event{Kind: progress.CommandCommitted, At: call.End})
		s.commits.Add(1)
	}

	// Silence is not held against clusters that lack a majority, or cannot reach each other.
	countsAsAnswered := call.Outcome.Definite() || !s.nodes.canExecute(s.items.routeOf(&call.Command))
	if countsAsAnswered {
		s.limits.addToHistory(progress.CommandAnswered)
	} else {
		s.limits.addEventsToHistory(progress.Event{Kind: progress.CommandUnanswered, At: call.Start})
	}
}

// readCallFor returns the call for a read that is no command of the set.
func (s *sender) readCallFor(item int64) *record.Call {
	read := testset.Command{Kind: testset.Read, Item: item, Text: "paxbank's own read of item " + s.nodes.topology.ItemName(item)}
	return &record.Call{Command: read, Kind: record.ReadCall}
}

// readOnce reads an item within a deadline. The read is no command of the set.
func (s *sender) readOnce(ctx context.Context, item int64, deadline time.Duration) outcome.Reply {
	call := s.readCallFor(item)
	ctx, stopWatching := s.watch(ctx, call)
	defer stopWatching()

	s.sendOnce(ctx, call, deadline)
	return call.Reply
}

// retryRead goes on reading an item after a first try has got no balance, and records a problem if the bank proves to
// be stuck. The read is no command of the set. It returns the last answer, which is firstAnswer if retries were not
// worthwhile.
func (s *sender) retryRead(ctx context.Context, item int64, firstAnswer outcome.Reply) outcome.Reply {
	call := s.readCallFor(item)
	call.Reply = firstAnswer
	ctx, stopWatching := s.watch(ctx, call)
	defer stopWatching()

	s.stuck.checkAfterTimeout(ctx, call, func(ctx context.Context, deadline time.Duration) bool {
		s.sendOnce(ctx, call, deadline)
		return !s.retryRules.canSendAgain(call)
	})
	return call.Reply
}
