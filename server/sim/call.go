package sim

import (
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// The server side of a client's call: from its arrival to the core's answer.

// call processes a client's call that arrives at a node.
func (n *node) call(s *send, e replica.Event, left ids.Duration) {
	w := n.w
	if !n.up || !n.live || n.epoch != s.request.epoch {
		w.cov.add("client", "refused")
		if d, ok := w.net.clientDelay(n); ok {
			w.after(d, func() { s.client.refused(s) })
		}
		return
	}
	left = max(left, millisecond)
	e.Deadline = n.clock.local(w.now) + ids.Time(left)
	n.openCalls = append(n.openCalls, s)
	s.arrived, s.deposed = n.steps, n.deposedBallot()
	n.enqueue(e)
	n.expectAnswer(s, n.session, w.now+ids.Time(left+w.plan.answerGrace()))
}

// answerGrace is how long after its deadline a call may be unanswered. An abort
// takes a round of the log, and an attempt adopted by a new leader may first wait
// for its own prepare deadline.
func (p *plan) answerGrace() ids.Duration {
	return p.limits.PrepareTimeout + 2*p.limits.ElectionMin + 2*second
}

// expectAnswer fails the run if a call is not answered in time by a node that could
// have answered.
func (n *node) expectAnswer(s *send, session uint64, by ids.Time) {
	n.w.at(by, func() {
		if n.session != session || n.take(s.call, false) == nil {
			return
		}
		if n.w.now < n.stalledUntil+ids.Time(second) {
			n.expectAnswer(s, session, n.stalledUntil+ids.Time(second))
			return
		}
		n.w.fail("deadline", "%s has not answered call %d, %s after its deadline: %s", n.name, s.call, seconds(n.w.plan.answerGrace()), s.request)
	})
}

// take returns an open call, and removes it if remove is set.
func (n *node) take(call uint64, remove bool) *send {
	for i, s := range n.openCalls {
		if s.call == call {
			if remove {
				n.openCalls = append(n.openCalls[:i], n.openCalls[i+1:]...)
			}
			return s
		}
	}
	return nil
}

// answer checks the core's answer against the reference model and sends it to the
// client. The check applies even if the answer is lost, because the node is bound
// by it.
func (n *node) answer(a replica.Answer) {
	w := n.w
	if !n.live {
		return // the calls of a disconnected node have failed already
	}
	s := n.take(a.Call, true)
	if s == nil {
		w.fail("answers", "%s answers call %d, which is not open: %s", n.name, a.Call, a.Outcome)
	}
	r := s.request
	w.trace.note("answer", n.id, "%d %s final=%v balance=%d leader=%d %q: %s", a.Call, a.Outcome, a.Final, a.Balance, a.Leader, a.Message, r)
	w.cov.add("answer", r.kind(s.resolve)+" "+a.Outcome.String())
	w.countRefusal(&a)
	n.checkAnswer(s, a)
	if r.read && a.Outcome == bank.OutcomeCommitted {
		r.epoch.reads = append(r.epoch.reads, readResult{r.item, a.Balance, s.start, w.now, n.name})
	}
	if d, ok := w.net.clientDelay(n); ok {
		w.after(d, func() { s.client.answered(s, a) })
	}
}

func (n *node) checkAnswer(s *send, a replica.Answer) {
	w, r := n.w, s.request
	if r.read {
		n.checkReadLeadership(s, &a)
		switch a.Outcome {
		case bank.OutcomeMoved:
			n.checkMoved(s, &a)
		case bank.OutcomeCommitted, bank.OutcomeUnavailable, bank.OutcomeNotLeader:
		default:
			w.fail("answers", "%s answers a read with %s (%s): %s", n.name, a.Outcome, a.Message, r)
		}
		return
	}
	truth, known := r.epoch.model.outcomes[r.id]
	if a.Outcome == bank.OutcomeMoved {
		n.checkMoved(s, &a)
		return
	}
	if a.Outcome == bank.OutcomeUnknown && a.Final && w.plan.forgets {
		return // the client was forgotten
	}
	if known && r.ahead {
		w.fail("exactly once", "a request with a since beyond the log has the outcome %s: %s", truth.outcome, r)
	}
	definite := a.Final || a.Outcome == bank.OutcomeCommitted || a.Outcome == bank.OutcomeInsufficientFunds ||
		s.resolve && a.Outcome == bank.OutcomeAborted
	switch {
	case a.Outcome == bank.OutcomeNone || a.Outcome > bank.OutcomeNotLeader:
		w.fail("answers", "%s answers with outcome %d: %s", n.name, a.Outcome, r)
	case a.Outcome == bank.OutcomeInvalid:
		if !r.malformed && !r.ahead && truth.outcome != bank.OutcomeInvalid {
			w.fail("answers", "%s calls a proper request invalid (%s): %s", n.name, a.Message, r)
		}
	case r.malformed && (a.Outcome == bank.OutcomeCommitted || a.Outcome == bank.OutcomeInsufficientFunds):
		w.fail("answers", "%s answers a malformed request with %s: %s", n.name, a.Outcome, r)
	case definite && !known:
		w.fail("durability", "%s answers %s (final %v), but no applied entry has that outcome: %s", n.name, a.Outcome, a.Final, r)
	case definite && truth.outcome != a.Outcome:
		w.fail("durability", "%s answers %s (final %v), but by index %d of c%d it is %s: %s",
			n.name, a.Outcome, a.Final, truth.index, truth.cluster+1, truth.outcome, r)
	case a.Outcome == bank.OutcomeCommitted && !s.resolve && (a.Index < truth.index || a.PeerIndex != 0 && a.PeerIndex < truth.peerSeq):
		w.fail("local reads", "%s names the indexes %d and %d for session reads, but the transfer is at %d and %d: %s", n.name, a.Index, a.PeerIndex, truth.index, truth.peerSeq, r)
	}
}
