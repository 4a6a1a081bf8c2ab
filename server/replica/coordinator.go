package replica

import (
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/twopc"
)

// attempt is the coordinator's side of one attempt: the state machine of package
// twopc with its timers, request and timeline. A committed one lasts until the participant
// has acknowledged it, which may be after its client is answered.
type attempt struct {
	next    *attempt // in txnTable
	request *request // nil: answered, and only the commit is still to be delivered
	twopc.Attempt
	kind     bank.Kind   // KindTransfer, or KindMove with Transfer as in its entries
	effect   bank.Effect // of P, if it was void
	noQuorum bool        // the participant's last answer was that it has no quorum
	blocked  bool        // it has waited for a lock at the participant
	started  ids.Time
	deadline ids.Time       // for the vote
	retry    retransmission // of TwoPCPrepare
	commit   retransmission // of TwoPCCommit
	ack      timer          // bounds the wait for the acknowledgement
	timeline Timeline
}

// lockHolder returns the attempt of a transaction, or nil once it has released its lock.
func (r *Replica) lockHolder(txn ids.Txn) *attempt {
	if a := r.lead.attempts.Get(txn); a != nil && a.request != nil {
		return a
	}
	return nil
}

// newAttempt starts an attempt of a request that holds the lock on its sender and
// the reservation of its receiver.
func (r *Replica) newAttempt(req *request) {
	r.lead.attemptNo++
	a := r.lead.unusedAttempts.Get()
	a.request, a.started, a.kind = req, r.now, bank.KindTransfer
	a.Attempt = twopc.Attempt{
		Txn:      ids.Txn{Request: req.id, Ballot: r.lead.ballot, Number: r.lead.attemptNo},
		Transfer: req.transfer, Age: req.age,
	}
	if req.move {
		a.kind, a.Peer = bank.KindMove, ids.Cluster(req.transfer.To)
		a.Transfer = ids.Transfer{From: req.item, To: int64(req.version) + 1}
	} else {
		a.Peer, _ = r.receiver(req.transfer.To)
	}
	peer := a.Peer
	r.lead.locks.SetTxn(req.item, a.Txn)
	switch b, _ := r.bank.Balance(req.item); {
	case req.move, b < req.transfer.Amount:
		// Entries in flight may still change the balance of an item that moves, so the
		// participant gets it from the undo record.
		a.Start = twopc.StartPrepareFirst
	case r.directory.Unreachable(peer), req.attempts > 0:
		// A request that lost a conflict may lose again. If the participant is asked
		// first, a refusal costs no log entry and releases the lock after one round
		// trip.
		a.Start = twopc.StartPeerFirst
	}
	r.startTimeline(&a.timeline, a.Txn, bank.RoleCoordinator, req.item, a.Transfer)
	a.deadline = min(r.now+ids.Time(r.lim.PrepareTimeout), max(req.deadline, r.now+ids.Time(Millisecond)))
	req.waiter = nil
	r.addAttempt(a)
	r.advanceAttempt(a)
}

// adoptAttempt continues an attempt that an earlier leader has prepared: it locks
// the sender again and repeats the question to the participant, which answers from
// its prepared transactions.
func (r *Replica) adoptAttempt(p *bank.Entry) {
	req := &request{id: p.Txn.Request, transfer: p.Transfer, item: p.Transfer.From, version: p.ItemVersion(),
		doneBelow: p.DoneBelow, since: p.Since, age: p.Age, cross: true,
		deadline: r.now + ids.Time(r.lim.PrepareTimeout)}
	if p.Kind == bank.KindMove {
		req.move, req.transfer = true, bank.MoveContents(req.item, p.Peer)
	} else {
		r.lead.locks.Reserve(p.Transfer.To)
	}
	r.lead.requests.Set(req.id, req)
	r.watchDeadline(req, req.deadline)
	a := &attempt{request: req, started: r.now, kind: p.Kind, deadline: req.deadline}
	a.Attempt = twopc.Attempt{Txn: p.Txn, Transfer: p.Transfer, Age: p.Age, Peer: p.Peer,
		Stage: twopc.PrepareApplied, Seq: p.Seq}
	r.relock(p.Transfer.From, p)
	r.startTimeline(&a.timeline, a.Txn, bank.RoleCoordinator, p.Transfer.From, p.Transfer)
	a.timeline.Seq, a.timeline.PrepareChosen = p.Seq, r.now
	if u, ok := r.bank.Undo(p.Seq); ok {
		a.timeline.BalanceBefore, a.timeline.BalancePrepared = u.Before, u.After
	}
	r.addAttempt(a)
	r.advanceAttempt(a)
}

func (r *Replica) addAttempt(a *attempt) {
	a.retry.peer, a.commit.peer = a.Peer, a.Peer
	a.request.state, a.request.attempt = stateAttempt, a
	r.lead.attempts.Add(a)
}

// advanceAttempt executes the next actions of an attempt.
func (r *Replica) advanceAttempt(a *attempt) {
	for {
		switch a.Next() {
		case twopc.ActNothing:
			return
		case twopc.ActSendPrepare:
			a.timeline.PrepareSent = r.now
			r.sendPrepare(a)
		case twopc.ActProposePrepare:
			r.propose(&bank.Entry{Kind: a.kind, Phase: bank.PhasePrepare, Role: bank.RoleCoordinator,
				PeerSeq: uint64(a.request.version), Txn: a.Txn, Peer: a.Peer, DoneBelow: a.request.doneBelow, Since: r.since(a.request), Transfer: a.Transfer, Age: a.Age})
		case twopc.ActProposeCommit:
			a.retry.timer.stop()
			r.propose(&bank.Entry{Kind: a.kind, Phase: bank.PhaseCommit, Role: bank.RoleCoordinator,
				Seq: a.Seq, PeerSeq: a.PeerSeq, Txn: a.Txn, Peer: a.Peer, Transfer: a.Transfer, Age: a.Age})
		case twopc.ActProposeAbort:
			r.propose(&bank.Entry{Kind: a.kind, Phase: bank.PhaseAbort, Role: bank.RoleCoordinator,
				Seq: a.Seq, Txn: a.Txn, Peer: a.Peer, Transfer: a.Transfer, Age: a.Age})
		case twopc.ActEndAborted:
			r.endAttempt(a)
			return
		case twopc.ActDeliver:
			r.sendCommit(a)
			r.awaitAck(a)
			return
		}
	}
}

// sendPrepare sends TwoPCPrepare, and repeats it until the participant has voted or the
// prepare deadline has passed.
func (r *Replica) sendPrepare(a *attempt) {
	if a.Decision != twopc.Undecided || a.Voted {
		return
	}
	if r.now >= a.deadline || a.noQuorum && r.now-a.started >= ids.Time(r.lim.NoQuorumTimeout) {
		reason := twopc.ReasonTimeout
		if a.noQuorum {
			reason = twopc.ReasonNoQuorum
		}
		r.directory.MarkUnreachable(a.Peer)
		a.Abort(reason)
		r.advanceAttempt(a)
		return
	}
	to, remaining := r.scheduleRetry(&a.retry, a), ids.Duration(a.deadline-r.now)
	if a.kind == bank.KindMove {
		u, _ := r.bank.Undo(a.Seq)
		r.send(to, &twopc.TwoPCMoveRequest{Txn: a.Txn, Item: u.Item, Version: uint32(a.Transfer.To), Balance: u.Before,
			Age: a.Age, Cluster: r.cluster, Remaining: remaining})
		return
	}
	r.send(to, &twopc.TwoPCPrepareRequest{Txn: a.Txn, Transfer: a.Transfer, Age: a.Age, Cluster: r.cluster, Remaining: remaining})
}

// onTimeout: the participant has not answered.
func (a *attempt) onTimeout(r *Replica) {
	r.noAnswer(&a.retry, r.lim.RetryInterval)
	r.sendPrepare(a)
}

func (r *Replica) onPrepareReply(from ids.Node, m *twopc.TwoPCPrepareReply) {
	a := r.lockHolder(m.Txn)
	if a == nil || a.Voted && m.Success && m.Seq != a.PeerSeq {
		// This vote belongs to an attempt unknown here, or names another P than the
		// first vote did. The participant must not stay prepared, so it receives the
		// decision at once.
		if m.Success {
			r.answerInquiry(from, m.Txn, m.Seq)
		}
		return
	}
	if r.clusterOfNode[from] != a.Peer {
		return
	}
	switch {
	case m.Success:
		r.directory.Heard(a.Peer, from, r.now)
		if !a.Voted && a.Decision == twopc.Undecided {
			a.timeline.ParticipantPrepared, a.timeline.PeerSeq = r.now, m.Seq
		}
		a.Vote(true, m.Seq, twopc.ReasonNone)
		if a.blocked {
			r.lead.locks.Unblock(a.Transfer.From)
		}
		a.retry.timer.stop()
	case m.Reason == twopc.ReasonWaiting:
		// The participant is alive and has queued the request, so the attempt may
		// wait up to the client's deadline.
		r.directory.Heard(a.Peer, from, r.now)
		a.noQuorum = false
		a.deadline = max(a.deadline, min(a.request.deadline, r.now+ids.Time(r.lim.PrepareTimeout)))
		r.block(a)
		return
	case m.Reason == twopc.ReasonNotLeader:
		a.noQuorum = false
		r.followRedirect(&a.retry, from, m.Leader, func() { r.sendPrepare(a) })
		return
	case m.Reason == twopc.ReasonNoQuorum:
		a.noQuorum = true
		r.directory.Unanswered(a.Peer, from, r.now)
		if r.now-a.started >= ids.Time(r.lim.NoQuorumTimeout) {
			r.sendPrepare(a) // aborts the attempt
		}
		return
	case m.Reason == twopc.ReasonMoved && r.learnPlace(a.Transfer.To, m.Place) == a.Peer:
		// A deposed leader does not know that the item has arrived.
		r.followRedirect(&a.retry, from, 0, func() { r.sendPrepare(a) })
		return
	default:
		r.directory.Heard(a.Peer, from, r.now)
		a.Vote(false, 0, m.Reason)
	}
	r.advanceAttempt(a)
}

func (r *Replica) coordinatorApplied(e *bank.Entry, effect bank.Effect) {
	a := r.lockHolder(e.Txn)
	if a == nil || effect == bank.EffectUnmatched {
		return
	}
	switch e.Phase {
	case bank.PhasePrepare:
		a.Seq, a.timeline.Seq = e.Seq, e.Seq
		a.timeline.PrepareChosen = r.now
		a.timeline.BalancePrepared, _ = r.bank.Balance(e.Transfer.From)
		a.Stage = twopc.PrepareApplied
		if effect != bank.EffectPrepared {
			a.Stage = twopc.PrepareNoEffect
			a.Reason, a.effect = twopc.ReasonVoid, effect
			if effect == bank.EffectInsufficientFunds {
				a.Reason = twopc.ReasonInsufficientFunds
			}
		}
	case bank.PhaseCommit, bank.PhaseAbort:
		a.timeline.DecisionChosen = r.now
		a.Decided = true
	}
	r.advanceAttempt(a)
}

// awaitAck keeps the sender locked and the client waiting until the participant has
// acknowledged the commit, at most for AckTimeout.
func (r *Replica) awaitAck(a *attempt) {
	if r.cfg.EarlyRelease {
		r.committed(a)
		return
	}
	r.lead.timers.set(&a.ack, r.now+ids.Time(r.lim.AckTimeout), (*ackWait)(a))
}

// ackWait is a committed attempt that waits for the participant's acknowledgement.
type ackWait attempt

func (w *ackWait) onTimeout(r *Replica) { r.committed((*attempt)(w)) }

// awaitsAck reports whether a request, which may be nil, is committed and not answered yet.
func (req *request) awaitsAck() bool {
	return req != nil && req.attempt != nil && req.attempt.ack.armed()
}

// committed releases the lock and answers the client. That is safe also without the
// acknowledgement: the receiver is locked until the participant knows the decision.
func (r *Replica) committed(a *attempt) {
	a.timeline.Outcome = bank.OutcomeCommitted.String()
	r.releaseAttempt(a)
	r.complete(a.request, bank.EffectApplied)
	a.request = nil
	if !a.delivering() {
		r.dropAttempt(a)
	}
}

// peerOf returns the participant's entry of a committed attempt.
func (r *Replica) peerOf(a *attempt) peerEntry {
	p := peerEntry{index: a.PeerSeq, cluster: a.Peer}
	if home, _ := r.home(a.Transfer.To); a.kind != bank.KindMove {
		p.moved = home != a.Peer
	}
	return p
}

// releaseAttempt releases the lock and the reservation of an attempt.
func (r *Replica) releaseAttempt(a *attempt) {
	a.retry.timer.stop()
	a.ack.stop()
	r.unlock(a.Transfer.From, a.Txn, &a.timeline)
	if a.kind != bank.KindMove {
		r.endReservation(a.Transfer.To)
	}
}

// dropAttempt removes an attempt that has no lock and no timer any more.
func (r *Replica) dropAttempt(a *attempt) {
	r.keepTimeline(&a.timeline)
	r.lead.attempts.Delete(a.Txn)
	r.lead.unusedAttempts.Retire(a)
}

// endAttempt ends an attempt that had no effect: A is applied, P had no effect, or
// nothing was proposed.
func (r *Replica) endAttempt(a *attempt) {
	a.timeline.Reason = reasonText(a.Reason)
	a.timeline.Outcome = bank.OutcomeAborted.String()
	if a.Reason == twopc.ReasonInsufficientFunds {
		a.timeline.Outcome = bank.OutcomeInsufficientFunds.String()
	}
	r.releaseAttempt(a)
	r.dropAttempt(a)
	if a.Asked {
		r.sendAbortUntilAcked(a.Txn, a.Peer, a.Reason)
	}
	req := a.request
	req.attempt = nil
	switch {
	case a.Stage == twopc.PrepareNoEffect:
		r.complete(req, a.effect)
	case a.Reason == twopc.ReasonMoved && r.now < req.deadline && len(req.calls) > 0:
		r.start(req) // the receiver's new cluster is known
	case (a.Reason == twopc.ReasonConflict || a.Reason == twopc.ReasonVoid) && r.now < req.deadline && len(req.calls) > 0:
		r.backOff(req)
	default:
		r.answerAll(req, bank.OutcomeAborted, false, reasonText(a.Reason))
	}
}

// backOff retries a request after a random pause, with the same age.
func (r *Replica) backOff(req *request) {
	pause := min(r.lim.BackoffMin<<min(req.attempts, 20), r.lim.BackoffMax)
	pause = pause/2 + ids.Duration(r.rng.Int64N(int64(pause)))
	req.attempts++
	req.state = stateBackoff
	r.lead.timers.set(&req.backoff, r.now+ids.Time(pause), req)
}

// onTimeout: the pause after a lost conflict is over.
func (req *request) onTimeout(r *Replica) {
	// Locks released by an earlier timer go to requests that are already waiting.
	r.grantWaiters()
	if req.state == stateBackoff {
		r.start(req)
	}
}

// onInquiry answers a participant that asks for the decision.
func (r *Replica) onInquiry(from ids.Node, m *twopc.TwoPCInquiryRequest) {
	// Only leaders send inquiries.
	r.directory.Heard(r.clusterOfNode[from], from, r.now)
	r.answerInquiry(from, m.Txn, m.Seq)
}

func (r *Replica) answerInquiry(to ids.Node, txn ids.Txn, seq uint64) {
	reply := &twopc.TwoPCInquiryReply{Txn: txn, Seq: seq}
	d, decided := r.bank.Decision(txn)
	a := r.lead.attempts.Get(txn)
	p := r.bank.CoordinatorPrepared(txn.Request)
	switch {
	case !r.lead.ready || r.lead.ballot.Less(txn.Ballot):
		reply.Answer = twopc.AnswerNotLeader
		_, reply.Leader = r.notReadyReason()
	case decided && d.PeerSeq == seq:
		reply.Answer = twopc.AnswerCommit
	case decided:
		reply.Answer = twopc.AnswerAbort
	case a != nil && a.Open() || p != nil && p.Txn == txn:
		reply.Answer = twopc.AnswerPending
	default:
		// Presumed abort: a ready leader has applied the complete log, and the
		// attempt is not in it. Entries that an earlier leader may still have in
		// flight are fenced.
		reply.Answer = twopc.AnswerAbort
	}
	r.send(to, reply)
}
