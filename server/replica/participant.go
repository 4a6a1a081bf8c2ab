package replica

import (
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/twopc"
)

// participation is the participant's side of one attempt: the state machine of
// package twopc with its timers.
type participation struct {
	next *participation // in txnTable
	twopc.Participation
	kind      bank.Kind // KindTransfer, or KindMove with Transfer as in its entries
	item      int64     // the receiver, or the item that arrives
	replyTo   ids.Node  // node of the coordinator that asked last
	waiter    *twopc.Waiter
	waitUntil ids.Time       // when the coordinator gives up waiting for the lock
	deadline  timer          // of waitUntil
	retry     retransmission // of inquiries
	inquire   timer
	timeline  Timeline
}

func (r *Replica) onPrepare(from ids.Node, m *twopc.TwoPCPrepareRequest) {
	p := &participation{kind: bank.KindTransfer, item: m.Transfer.To}
	p.Participation = twopc.Participation{Txn: m.Txn, Transfer: m.Transfer, Age: m.Age, Coordinator: m.Cluster}
	r.prepare(from, p, m.Remaining, m.Transfer.Amount > 0)
}

// onMove: another cluster gives an item to this one.
func (r *Replica) onMove(from ids.Node, m *twopc.TwoPCMoveRequest) {
	p := &participation{kind: bank.KindMove, item: m.Item}
	p.Participation = twopc.Participation{Txn: m.Txn, Age: m.Age, Coordinator: m.Cluster,
		Transfer: ids.Transfer{From: m.Item, To: int64(m.Version), Amount: m.Balance}}
	r.prepare(from, p, m.Remaining, m.Version > 1 && m.Balance >= 0)
}

// prepare answers a request to prepare m. A copy becomes the participation if there is none
// of its attempt. remaining is how long the coordinator waits.
func (r *Replica) prepare(from ids.Node, m *participation, remaining ids.Duration, valid bool) {
	no := func(reason twopc.Reason, leader ids.Node) {
		r.send(from, &twopc.TwoPCPrepareReply{Txn: m.Txn, Reason: reason, Leader: leader})
	}
	if !r.lead.ready {
		no(r.notReadyReason())
		return
	}
	if !valid || !r.exists(m.item) || int(m.Coordinator) >= len(r.clusters) ||
		m.Coordinator == r.cluster || r.clusterOfNode[from] != m.Coordinator {
		no(twopc.ReasonInvalid, 0)
		return
	}
	r.directory.Heard(m.Coordinator, from, r.now)
	r.observeAge(m.Age)
	m.replyTo = from
	if p := r.lead.participations.Get(m.Txn); p != nil {
		p.replyTo = from
		switch {
		case p.Stage == twopc.PrepareApplied && p.Decision != twopc.Abort:
			r.vote(p)
		case p.waiter != nil && !r.lead.locks.MayWait(p.item, p.Txn, p.Age, r.now):
			r.cancelWait(p.waiter)
			r.refuse(p, twopc.ReasonConflict)
		case p.waiter != nil:
			p.waitUntil = r.waitDeadline(remaining)
			no(twopc.ReasonWaiting, 0)
		case r.preparesSlowly(p):
			no(twopc.ReasonWaiting, 0)
		}
		return
	}
	if reason := r.misplaced(m); reason != twopc.ReasonNone {
		r.voteNo(m, reason)
		return
	}
	item := m.item
	if lock, held := r.lead.locks.Holder(item); held && lock.Txn.Request == m.Txn.Request {
		// Another attempt of the same request holds the lock. It has ended or is
		// about to, so ask for its decision at once.
		if other := r.lead.participations.Get(lock.Txn); other != nil && other.Stage == twopc.PrepareApplied {
			r.inquire(other)
		}
	}
	p := r.lead.unusedParticipations.Get()
	*p = *m
	p.retry.peer = p.Coordinator
	if r.lead.locks.TryLock(item, m.Txn, m.Age, r.now) {
		r.lead.participations.Add(p)
		r.participantLocked(p)
		return
	}
	p.waiter = &twopc.Waiter{Kind: twopc.WaitPrepare, Items: []int64{item}, Age: m.Age, Txn: m.Txn, Owner: p}
	switch r.lead.locks.Wait(p.waiter, r.now) {
	case twopc.Die:
		r.refuse(p, twopc.ReasonConflict)
	case twopc.QueueFull:
		r.refuse(p, twopc.ReasonQueueFull)
	case twopc.Waiting:
		r.lead.participations.Add(p)
		p.waitUntil = r.waitDeadline(remaining)
		r.watchLockWait(p)
		no(twopc.ReasonWaiting, 0)
	}
}

// preparesSlowly reports whether P takes so long to be chosen, as on slow disks, that the
// coordinator would soon take this cluster for dead.
func (r *Replica) preparesSlowly(p *participation) bool {
	lock, held := r.lead.locks.Holder(p.item)
	preparing := held && lock.Txn == p.Txn && p.Decision == twopc.Undecided
	return preparing && r.now-lock.Since >= ids.Time(r.lim.PrepareTimeout/2)
}

// waitDeadline returns until when a TwoPCPrepare may wait for its lock.
func (r *Replica) waitDeadline(remaining ids.Duration) ids.Time {
	return r.now + ids.Time(min(max(remaining, 0), r.lim.MaxDeadline))
}

// watchLockWait ends the wait of a prepare whose coordinator has given up or
// failed.
func (r *Replica) watchLockWait(p *participation) {
	r.lead.timers.set(&p.deadline, p.waitUntil, (*lockWait)(p))
}

// lockWait is a participation that waits for its lock.
type lockWait participation

func (w *lockWait) onTimeout(r *Replica) {
	p := (*participation)(w)
	if p.waitUntil > r.now { // a repeated TwoPCPrepare has extended it
		r.watchLockWait(p)
		return
	}
	r.cancelWait(p.waiter)
	r.refuse(p, twopc.ReasonConflict)
}

// refuse votes no for an attempt that holds no lock here, and removes it.
func (r *Replica) refuse(p *participation, reason twopc.Reason) {
	r.voteNo(p, reason)
	r.dropParticipation(p)
}

func (r *Replica) voteNo(p *participation, reason twopc.Reason) {
	m := &twopc.TwoPCPrepareReply{Txn: p.Txn, Reason: reason}
	if reason == twopc.ReasonMoved {
		m.Place = r.place(p.item)
	}
	r.send(p.replyTo, m)
}

// participantLocked proposes P. The lock on the receiver is held.
func (r *Replica) participantLocked(p *participation) {
	p.deadline.stop()
	p.waiter = nil
	if reason := r.misplaced(p); reason != twopc.ReasonNone { // it moved while p waited
		r.unlock(p.item, p.Txn, nil)
		r.refuse(p, reason)
		return
	}
	p.Stage = twopc.PrepareProposed
	r.startTimeline(&p.timeline, p.Txn, bank.RoleParticipant, p.item, p.Transfer)
	r.propose(&bank.Entry{Kind: p.kind, Phase: bank.PhasePrepare, Role: bank.RoleParticipant,
		Txn: p.Txn, Peer: p.Coordinator, Transfer: p.Transfer, Age: p.Age})
}

// adoptParticipation continues a transaction that an earlier leader has prepared:
// it locks the receiver again, and asks for the decision if none arrives.
func (r *Replica) adoptParticipation(e *bank.Entry) {
	p := &participation{kind: e.Kind, item: e.Item()}
	p.Participation = twopc.Participation{Txn: e.Txn, Transfer: e.Transfer, Age: e.Age, Coordinator: e.Peer,
		Stage: twopc.PrepareApplied, Seq: e.Seq}
	p.retry.peer = e.Peer
	r.lead.participations.Add(p)
	r.relock(p.item, e)
	r.startTimeline(&p.timeline, e.Txn, bank.RoleParticipant, p.item, e.Transfer)
	p.timeline.Seq, p.timeline.PrepareChosen = e.Seq, r.now
	if u, ok := r.bank.Undo(e.Seq); ok {
		p.timeline.BalanceBefore, p.timeline.BalancePrepared = u.Before, u.After
	}
	r.watchDecision(p)
}

func (r *Replica) vote(p *participation) {
	r.send(p.replyTo, &twopc.TwoPCPrepareReply{Txn: p.Txn, Success: true, Seq: p.Seq})
}

func (r *Replica) watchDecision(p *participation) {
	r.lead.timers.set(&p.inquire, r.now+ids.Time(r.lim.InquiryDelay), (*decisionWait)(p))
}

// decisionWait is a prepared participation that waits for the decision.
type decisionWait participation

func (w *decisionWait) onTimeout(r *Replica) { r.inquire((*participation)(w)) }

// inquire asks the coordinator's cluster for the decision, and repeats the question
// with backoff until it is answered. A prepared participant must not decide by
// itself.
func (r *Replica) inquire(p *participation) {
	if p.Decision != twopc.Undecided {
		return
	}
	p.inquire.stop()
	r.send(r.scheduleRetry(&p.retry, p), &twopc.TwoPCInquiryRequest{Txn: p.Txn, Seq: p.Seq})
}

// onTimeout: the coordinator has not answered.
func (p *participation) onTimeout(r *Replica) {
	r.noAnswer(&p.retry, r.lim.MaxRetryInterval)
	r.inquire(p)
}

func (r *Replica) onInquiryReply(from ids.Node, m *twopc.TwoPCInquiryReply) {
	p := r.lead.participations.Get(m.Txn)
	if p == nil || p.Stage != twopc.PrepareApplied || p.Seq != m.Seq || r.clusterOfNode[from] != p.Coordinator {
		return
	}
	switch m.Answer {
	case twopc.AnswerCommit:
		// The coordinator's node gets an acknowledgement as if it had sent a
		// TwoPCCommit, so that it need not send one.
		p.replyTo = from
		p.SetDecision(twopc.Commit)
	case twopc.AnswerAbort:
		p.SetDecision(twopc.Abort)
	case twopc.AnswerNotLeader:
		r.followRedirect(&p.retry, from, m.Leader, func() { r.inquire(p) })
		return
	}
	r.directory.Heard(p.Coordinator, from, r.now)
	r.advanceParticipation(p)
}

func (r *Replica) onCommit(from ids.Node, m *twopc.TwoPCCommitRequest) {
	if !r.lead.ready {
		_, leader := r.notReadyReason()
		r.send(from, &twopc.TwoPCCommitReply{Txn: m.Txn, Seq: m.Seq, Leader: leader})
		return
	}
	switch p := r.lead.participations.Get(m.Txn); {
	case p != nil && p.Stage == twopc.PrepareApplied && p.Seq == m.Seq:
		if r.clusterOfNode[from] != p.Coordinator {
			return
		}
		r.directory.Heard(p.Coordinator, from, r.now)
		p.replyTo = from
		p.SetDecision(twopc.Commit)
		r.advanceParticipation(p)
	case r.bank.Applied() >= m.Seq:
		// Nothing is prepared at that seq, and entries beyond it are applied: the
		// transaction is committed already.
		r.send(from, &twopc.TwoPCCommitReply{Txn: m.Txn, Success: true, Seq: m.Seq})
	}
}

func (r *Replica) onAbort(from ids.Node, m *twopc.TwoPCAbortRequest) {
	if !r.lead.ready {
		_, leader := r.notReadyReason()
		r.send(from, &twopc.TwoPCAbortReply{Txn: m.Txn, Leader: leader})
		return
	}
	if p := r.lead.participations.Get(m.Txn); p != nil && r.clusterOfNode[from] == p.Coordinator {
		if p.waiter != nil {
			r.cancelWait(p.waiter)
			r.dropParticipation(p)
		} else {
			p.SetDecision(twopc.Abort)
			r.advanceParticipation(p)
		}
	}
	r.send(from, &twopc.TwoPCAbortReply{Txn: m.Txn, Success: true})
}

func (r *Replica) advanceParticipation(p *participation) {
	phase := bank.PhaseCommit
	switch p.Next() {
	case twopc.ActProposeCommit:
	case twopc.ActProposeAbort:
		phase = bank.PhaseAbort
	default:
		return
	}
	p.inquire.stop()
	p.retry.timer.stop()
	r.lead.locks.SetDecided(p.item)
	r.propose(&bank.Entry{Kind: p.kind, Phase: phase, Role: bank.RoleParticipant, Seq: p.Seq,
		Txn: p.Txn, Peer: p.Coordinator, Transfer: p.Transfer, Age: p.Age})
}

func (r *Replica) participantApplied(e *bank.Entry, effect bank.Effect) {
	p := r.lead.participations.Get(e.Txn)
	if p == nil || effect == bank.EffectUnmatched {
		return
	}
	if e.Phase == bank.PhasePrepare {
		p.Seq, p.timeline.Seq = e.Seq, e.Seq
		p.timeline.PrepareChosen = r.now
		p.timeline.BalancePrepared, _ = r.bank.Balance(p.item)
		if effect == bank.EffectPrepared {
			p.Stage = twopc.PrepareApplied
			if p.Decision != twopc.Abort {
				r.vote(p)
			}
			r.watchDecision(p)
			r.advanceParticipation(p)
			return
		}
		p.Stage = twopc.PrepareNoEffect
		p.timeline.Outcome = bank.OutcomeAborted.String()
		reason := twopc.ReasonVoid
		if effect == bank.EffectOverflow {
			reason = twopc.ReasonOverflow
		}
		p.timeline.Reason = reasonText(reason)
		r.unlock(p.item, p.Txn, &p.timeline)
		r.refuse(p, reason)
		return
	}
	p.timeline.DecisionChosen = r.now
	p.timeline.Outcome = bank.OutcomeAborted.String()
	if e.Phase == bank.PhaseCommit {
		p.timeline.Outcome = bank.OutcomeCommitted.String()
		if p.replyTo != 0 {
			r.send(p.replyTo, &twopc.TwoPCCommitReply{Txn: p.Txn, Success: true, Seq: p.Seq})
		}
	}
	r.unlock(p.item, p.Txn, &p.timeline)
	r.dropParticipation(p)
}

// dropParticipation removes a participation that neither holds its lock nor waits for it.
func (r *Replica) dropParticipation(p *participation) {
	p.deadline.stop()
	p.inquire.stop()
	p.retry.timer.stop()
	r.keepTimeline(&p.timeline)
	r.lead.participations.Delete(p.Txn)
	r.lead.unusedParticipations.Retire(p)
}
