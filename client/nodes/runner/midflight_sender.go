package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/session"
	"paxbank/client/record"
	"paxbank/client/record/events"
)

// midflightSender sends the transfers and reads of a mid-flight set, and writes their outcomes into the record.
//
// A mid-flight set injects faults while transfers are under way. Its command Start sends a request without waiting for
// the answer, and Resend sends the request again. So one request can have several sends. Their answers are combined
// into one outcome when the faults end, as they do at Wait(idle).
type midflightSender struct {
	deadline time.Duration

	traits     *bankTraits
	nodes      *nodeStates
	items      *itemLocations
	session    *session.Session
	record     *recorder
	limits     *waitLimits
	retryRules *retryRules
	refusals   *refusalRule
	locks      *lockAccount
	stuck      *commandStuckChecker
	catchUp    *catchUpWaiter
	unknown    *unknownCalls
	stalls     *stallWatcher

	phase   *midflightPhase
	holds   *heldLinks
	clients *midflightClients
	window  *trafficWindow

	// requests are all requests of the set so far, without the transfers that paxbank has inserted itself (see warmUp).
	requests []*request
	// batchNumber is the number that the record gives the next call. It grows with each ordinary fault command.
	batchNumber int
}

// start executes Start: it sends a request, and does not wait for the answer. If receivers has a node, only that node
// gets the request.
func (s *midflightSender) start(ctx context.Context, command testset.Command, receivers []string) {
	r := s.addRequest(command)
	s.phase.latestSend = s.sendInBackground(ctx, r, firstOrNoNode(receivers), command.Step.Duration())
}

// sendAndWait adds a request to the record, sends it, and waits for its answer. If the bank does not execute the
// request although it should, it goes on trying, and records a problem if the bank proves to be stuck.
func (s *midflightSender) sendAndWait(ctx context.Context, command testset.Command) {
	set := s.record.set
	r := s.addRequest(command)
	call := &set.Calls[r.callIndex]

	mustBeExecuted := s.bankIsUndisturbed()
	if mustBeExecuted {
		set.Midflight.Due = append(set.Midflight.Due, r.callIndex) // tells the judge so
	}

	ctx, stopWatching := s.stalls.watchCommand(ctx, &command, func() []int {
		if !s.mayCheckTimeout() {
			return nil
		}
		return s.stuck.clustersThatOwe(call)
	})
	defer stopWatching()

	firstTryTook := s.tryOnce(ctx, r, s.deadline)
	retry := func(ctx context.Context, deadline time.Duration) bool {
		took := s.tryOnce(ctx, r, deadline)
		return !s.needsAnotherTry(ctx, call, took)
	}

	const itemsWereFree = false // paxbank does not ask, since the set controls the pace of its commands
	if s.mayCheckTimeout() && s.needsAnotherTry(ctx, call, firstTryTook) {
		s.stuck.checkAfterTimeout(ctx, call, retry)
	} else if mustBeExecuted && s.refusals.deservesSecondTry(ctx, call, itemsWereFree) {
		s.stuck.checkAfterRefusal(ctx, call, retry)
	}

	if mustBeExecuted {
		s.catchUp.noteCommittedTransfers(set.Calls[r.callIndex:])
	}
}

// addRequest adds a call for a command to the record, and returns the request for it, which is also listed for later
// resends. It sends nothing yet.
func (s *midflightSender) addRequest(command testset.Command) *request {
	r := s.newRequest(command, s.clients.clientFor(command))
	r.isAdapterReadDuringFault = r.transfer == nil && s.phase.hasFaults && s.traits.behindAdapter.Load()

	s.requests = append(s.requests, r)
	return r
}

// newRequest adds a call for a command to the record, and returns a request for it. It neither sends the request nor
// adds it to the list from which the command Resend picks.
func (s *midflightSender) newRequest(command testset.Command, client *session.Session) *request {
	set := s.record.set
	r := &request{callIndex: len(set.Calls), client: client}
	if command.Kind == testset.Transfer {
		r.transfer = client.NewTransfer(command.From, command.To, command.Amount)
	}

	set.Calls = append(set.Calls, record.Call{
		Command: command,
		Batch:   s.batchNumber,
		Kind:    s.items.kindOf(&command),
		Start:   s.record.clock.now(),
	})
	return r
}

// bankIsUndisturbed reports whether nothing can keep the bank from executing a request now: no fault is in progress,
// every cluster has a majority, no link is cut, no node has crashed, and the bank has not proved to be stuck.
func (s *midflightSender) bankIsUndisturbed() bool {
	hasNoFaults := !s.phase.hasFaults && s.nodes.allHaveMajority() && s.nodes.cuts.None()
	hasFailed := s.record.hasCrashes() || s.limits.history().MidflightSetIsStuck()
	return hasNoFaults && !hasFailed
}

// mayCheckTimeout reports whether a request that times out now should be retried to see if the bank is stuck. It is
// false while links are held or nodes frozen, and once the bank has proved to be stuck. It is also false during faults
// if the nodes are behind adapters, where an election may not start.
func (s *midflightSender) mayCheckTimeout() bool {
	mayLackElection := s.phase.hasFaults && s.traits.behindAdapter.Load()
	return s.holds.isEmpty() && !mayLackElection && !s.limits.history().MidflightSetIsStuck()
}

// needsAnotherTry reports whether a call is to be sent again, after a try that took the given time. There are two
// cases:
//
//   - The try ran into the deadline or found no leader, and it had no effect or its outcome is unknown.
//   - A valid transfer between clusters was refused while a link is cut, and no other fault is in progress.
func (s *midflightSender) needsAnotherTry(ctx context.Context, call *record.Call, took time.Duration) bool {
	// If all nodes say that they have no leader, the session gives up after half of the deadline.
	foundNoLeader := call.Outcome == outcome.Unavailable && took >= s.deadline/2
	if s.retryRules.usedUpDeadline(took) || foundNoLeader {
		return s.retryRules.canSendAgain(call) || call.Outcome == outcome.Unknown
	}

	// Under a cut, a right coordinator may abort at once while it looks for the other leader, but only until it has
	// found it.
	crossesClustersUnderCut := call.Kind == record.CrossCall && !s.nodes.cuts.None()
	return crossesClustersUnderCut && !s.phase.hasFaults && s.retryRules.isStillOwed(ctx, call)
}

// tryOnce sends a request, waits for the answer, writes it into the request's call, and returns the time that this
// took. A transfer whose earlier sends certainly had no effect is sent with a new timestamp.
func (s *midflightSender) tryOnce(ctx context.Context, r *request, deadline time.Duration) (took time.Duration) {
	call := &s.record.set.Calls[r.callIndex]
	began := s.record.clock.now()
	call.NoteRefusal()

	if r.transfer == nil {
		r.sends = nil // of a read, only the last answer counts
	} else if s.certainlyHadNoEffect(r, call) {
		// The bank would only repeat its refusal for the old timestamp, so this try gets a new one.
		r.transfer.Close()
		r.transfer = r.client.NewTransfer(call.Command.From, call.Command.To, call.Command.Amount)
		r.sends = nil
	}

	sent := s.sendInBackground(ctx, r, s.traits.nodeForResend(call), deadline.Truncate(time.Millisecond))
	<-sent.done

	copyAnswer(call, &sent.answer)
	call.End = sent.end
	return s.record.clock.now() - began
}

// certainlyHadNoEffect reports, for a transfer that the bank has not executed, whether none of its sends can still be
// executed. That is so if every send has its answer, or if one refusal was final. It is false before the first send.
func (s *midflightSender) certainlyHadNoEffect(r *request, call *record.Call) bool {
	isUnknown := func(sent *send) bool { return sent.answer.Outcome == outcome.Unknown }
	isFinal := func(sent *send) bool { return s.traits.isFinal(&sent.answer) }

	allWereAnswered := r.sends != nil && !slices.ContainsFunc(r.sends, isUnknown)
	wasRefusedForGood := call.Outcome.Refused() && slices.ContainsFunc(r.sends, isFinal)
	return allWereAnswered || wasRefusedForGood
}

// checkReceiver returns an error if the node after "at" in a command does not belong to the cluster of the command's
// item.
func (s *midflightSender) checkReceiver(command *testset.Command, receivers []string) error {
	item := command.Items()[0]
	cluster, _ := s.items.clusterOf(item)
	if len(receivers) > 0 && s.nodes.clusterOf[receivers[0]] != cluster {
		return fmt.Errorf("%s does not belong to the cluster of item %s", receivers[0], s.nodes.topology.ItemName(item))
	}
	return nil
}

// sendInBackground sends a request once, and returns without waiting for the answer. node is the only node to ask, or
// noNode for the leader. A deadline of 0 means the usual one. It first waits if the cluster has too many requests under
// way. If the bank has proved to be stuck, nothing is sent, and the answer is "unavailable".
func (s *midflightSender) sendInBackground(ctx context.Context, r *request, node string, deadline time.Duration) *send {
	deadline = cmp.Or(deadline, s.deadline)
	if s.record.hasCrashes() {
		deadline = min(deadline, quickTryTimeout) // the set has failed already
	}

	// The goroutine gets copies, because the record and the request change while it runs.
	command := s.record.set.Calls[r.callIndex].Command
	transfer := r.transfer

	leaveWindow := s.window.enter(&command)
	start := s.record.clock.now()
	sent := &send{start: start, deadline: start + deadline, done: make(chan struct{})}
	r.sends = append(r.sends, sent)

	go func() {
		defer close(sent.done)
		defer leaveWindow()

		observed := record.Call{Command: command}
		isWithheld := s.limits.history().MidflightSetIsStuck()
		if !isWithheld {
			s.record.display.events.Send(events.Sent{Call: &observed})
		}
		switch {
		case isWithheld:
			observed.Withhold("the bank is stuck")
			sent.answer.Reply = observed.Reply
			sent.answer.Outcome = outcome.Unavailable
		case transfer != nil:
			sent.answer = transfer.Send(ctx, node, deadline)
		default:
			sent.answer = s.session.ReadFrom(ctx, node, command.Item, weakerReadLevels[command.Level], deadline)
		}
		sent.end = s.record.clock.now()
		copyAnswer(&observed, &sent.answer)
		s.record.display.events.Send(events.Ended{Call: &observed})
		if isExecuted(sent.answer.Outcome) {
			s.stalls.noteProgress()
		}
	}()
	return sent
}

// recordOutcome waits for all sends of a request, and writes their combined outcome into the record. A transfer with an
// unknown outcome is listed to be asked about later; any other is closed, so that the bank may forget it. A balance
// that an adapter gave during a fault is recorded as "unavailable", since it cannot be judged.
func (s *midflightSender) recordOutcome(r *request) {
	call := &s.record.set.Calls[r.callIndex]
	decisive, attempts := r.waitForSends()

	copyAnswer(call, &decisive.answer)
	call.End = decisive.end
	call.ClientID = decisive.answer.Client
	call.Timestamp = decisive.answer.Timestamp
	call.Attempts = attempts

	// Asked names the node that got the request first, also if the answer to a later send decides the outcome.
	if first := r.sends[0]; first != decisive {
		call.Asked = cmp.Or(first.answer.Asked, first.answer.Node, decisive.answer.Asked)
	}

	if r.isAdapterReadDuringFault && call.Outcome == outcome.Value {
		call.Message = fmt.Sprintf("not judged: the adapter answered %d from the stored balances during a fault",
			call.Value)
		call.Outcome = outcome.Unavailable
		call.Value = 0
	}

	r.outcomeIsRecorded = true
	r.outcomeIsFinal = s.traits.isFinal(&decisive.answer)
	if r.transfer == nil {
		return
	}

	s.locks.add(call, s.items.routeOf(&call.Command))
	if call.Outcome == outcome.Unknown {
		cluster, _ := s.items.clusterOf(call.Command.From)
		s.unknown.add(&unknownCall{client: r.client, request: r.transfer.Request, cluster: cluster}, r.callIndex, call)
	} else {
		r.transfer.Close() // the bank may now forget the outcome
	}
}
