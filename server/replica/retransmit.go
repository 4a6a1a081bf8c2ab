package replica

import (
	"maps"
	"slices"

	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/twopc"
)

// Messages to other clusters can be lost, or reach a node that no longer leads. All of
// them are repeated until they are answered: TwoPCPrepare (coordinator.go), inquiries
// (participant.go), and here the decisions, TwoPCCommit and TwoPCAbort.

// retransmission repeats a message to another cluster until it is stopped. It is
// sent to the leader if that is known, else to one node after the other.
type retransmission struct {
	peer  ids.Cluster
	to    ids.Node // last receiver
	sent  ids.Time // time of the last send
	every ids.Duration
	hops  int // redirects followed since the last timeout
	timer timer
}

// scheduleRetry returns the node to which the message has to be sent now. If it is
// not answered in time, the owner's onTimeout calls noAnswer and sends it again.
func (r *Replica) scheduleRetry(p *retransmission, owner timeoutHandler) (to ids.Node) {
	p.to, p.sent = r.directory.Target(p.peer), r.now
	if p.every == 0 {
		p.every = r.lim.RetryInterval
	}
	r.lead.timers.set(&p.timer, r.now+ids.Time(p.every), owner)
	return p.to
}

// noAnswer records that the last receiver did not answer, and doubles the interval
// up to limit.
func (r *Replica) noAnswer(p *retransmission, limit ids.Duration) {
	p.every = min(2*p.every, limit)
	p.hops = 0
	r.directory.Unanswered(p.peer, p.to, p.sent)
}

// followRedirect sends the message again at once if another node is named as
// leader, at most three times per interval.
func (r *Replica) followRedirect(p *retransmission, from, hint ids.Node, again func()) {
	if hint != 0 && (!r.validNode(hint) || r.clusterOfNode[hint] != p.peer) {
		hint = 0
	}
	elsewhere := r.directory.NotLeader(p.peer, from, hint, r.now)
	if p.hops < 3 && (elsewhere || r.directory.Target(p.peer) != p.to) {
		p.hops++
		again()
	}
}

// resendTo repeats all unanswered messages to a cluster whose new leader has
// announced itself. What was sent to the old leader is lost, and the intervals may
// be long by now. Decisions go first, because they release locks that attempts need.
func (r *Replica) resendTo(c ids.Cluster) {
	restart := func(p *retransmission) bool {
		if p.peer != c || !p.timer.armed() {
			return false
		}
		p.every, p.hops = 0, 0
		return true
	}
	for _, txn := range slices.SortedFunc(r.lead.attempts.Keys(), ids.Txn.Compare) {
		if a := r.lead.attempts.Get(txn); restart(&a.commit) {
			r.sendCommit(a)
		}
	}
	for _, txn := range slices.SortedFunc(maps.Keys(r.lead.pendingAborts), ids.Txn.Compare) {
		if t := r.lead.pendingAborts[txn]; restart(&t.retry) {
			r.sendAbort(t)
		}
	}
	for _, txn := range slices.SortedFunc(r.lead.attempts.Keys(), ids.Txn.Compare) {
		if a := r.lead.attempts.Get(txn); restart(&a.retry) {
			r.sendPrepare(a)
		}
	}
	for _, txn := range slices.SortedFunc(r.lead.participations.Keys(), ids.Txn.Compare) {
		if p := r.lead.participations.Get(txn); restart(&p.retry) {
			r.inquire(p)
		}
	}
}

// adoptDecision delivers a commit that an earlier leader has decided.
func (r *Replica) adoptDecision(d bank.Decision) {
	a := &attempt{commit: retransmission{peer: d.Peer}}
	a.Attempt = twopc.Attempt{Txn: d.Txn, Peer: d.Peer, PeerSeq: d.PeerSeq, Decision: twopc.Commit, Decided: true}
	r.lead.attempts.Add(a)
	r.sendCommit(a)
}

func (r *Replica) sendCommit(a *attempt) {
	r.send(r.scheduleRetry(&a.commit, (*delivery)(a)), &twopc.TwoPCCommitRequest{Txn: a.Txn, Seq: a.PeerSeq})
}

// delivering reports whether the commit was sent and is not acknowledged yet.
func (a *attempt) delivering() bool { return a.commit.timer.armed() }

// delivery is a committed attempt that repeats its decision.
type delivery attempt

// onTimeout: the participant has not acknowledged the commit.
func (d *delivery) onTimeout(r *Replica) {
	r.noAnswer(&d.commit, r.lim.MaxRetryInterval)
	r.sendCommit((*attempt)(d))
}

func (r *Replica) onCommitReply(from ids.Node, m *twopc.TwoPCCommitReply) {
	a := r.lead.attempts.Get(m.Txn)
	switch {
	case a == nil || !a.delivering() || r.clusterOfNode[from] != a.Peer:
	case !m.Success:
		r.followRedirect(&a.commit, from, m.Leader, func() { r.sendCommit(a) })
	case m.Seq == a.PeerSeq:
		r.directory.Heard(a.Peer, from, r.now)
		a.commit.timer.stop()
		r.lead.acknowledged = append(r.lead.acknowledged, m.Txn)
		if !r.lead.endTimer.armed() {
			r.lead.timers.set(&r.lead.endTimer, r.now+ids.Time(r.lim.EndDelay), timeoutFunc(func(r *Replica) { r.proposeEnds(true) }))
		}
		a.timeline.Acknowledged = r.now
		if a.request != nil {
			r.committed(a)
		} else {
			r.dropAttempt(a)
		}
	}
}

// pendingAbort is the delivery of an abort to the participant.
type pendingAbort struct {
	txn    ids.Txn
	peer   ids.Cluster
	reason twopc.Reason
	retry  retransmission
}

// sendAbortUntilAcked repeats the abort until the participant acknowledges it.
// Above MaxPendingAborts it sends the abort once: a participant that waits for a
// lock gives up at its deadline, and a prepared one inquires and learns the
// outcome.
func (r *Replica) sendAbortUntilAcked(txn ids.Txn, peer ids.Cluster, reason twopc.Reason) {
	t := &pendingAbort{txn: txn, peer: peer, reason: reason, retry: retransmission{peer: peer}}
	if len(r.lead.pendingAborts) >= r.lim.MaxPendingAborts {
		r.send(r.directory.Target(peer), &twopc.TwoPCAbortRequest{Txn: txn, Reason: reason})
		return
	}
	r.lead.pendingAborts[txn] = t
	r.sendAbort(t)
}

func (r *Replica) sendAbort(t *pendingAbort) {
	r.send(r.scheduleRetry(&t.retry, t), &twopc.TwoPCAbortRequest{Txn: t.txn, Reason: t.reason})
}

// onTimeout: the participant has not acknowledged the abort.
func (t *pendingAbort) onTimeout(r *Replica) {
	r.noAnswer(&t.retry, r.lim.MaxRetryInterval)
	r.sendAbort(t)
}

func (r *Replica) onAbortReply(from ids.Node, m *twopc.TwoPCAbortReply) {
	t := r.lead.pendingAborts[m.Txn]
	switch {
	case t == nil || r.clusterOfNode[from] != t.peer:
	case m.Success:
		r.directory.Heard(t.peer, from, r.now)
		t.retry.timer.stop()
		delete(r.lead.pendingAborts, m.Txn)
	default:
		r.followRedirect(&t.retry, from, m.Leader, func() { r.sendAbort(t) })
	}
}

// maxEnds bounds the transactions of one END entry.
const maxEnds = 1024

// proposeEnds proposes END entries for acknowledged decisions. Nothing depends on
// them, so they are collected for EndDelay; forced proposes them now.
func (r *Replica) proposeEnds(forced bool) {
	if len(r.lead.acknowledged) == 0 || !forced && len(r.lead.acknowledged) < maxEnds {
		return
	}
	for ended := range slices.Chunk(r.lead.acknowledged, maxEnds) {
		r.propose(&bank.Entry{Kind: bank.KindEnd, Ended: ended})
		r.lead.endsInFlight++
	}
	r.lead.acknowledged = r.lead.acknowledged[:0]
	r.lead.endTimer.stop()
}

func (r *Replica) endsApplied([]ids.Txn) { r.lead.endsInFlight-- }
