package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/internal/clock"
	pb "paxbank/proto/paxbank/v1"
)

// phase is a state of sendWithRetry.
type phase int

const (
	asking  phase = iota // the node at is asked, or its outstanding answer is awaited
	pausing              // a pass has ended, and the next one has not begun
	ended
)

// retry is the state of one operation in sendWithRetry. Its events are an answer and a timeout,
// and each returns the next phase.
type retry struct {
	s     *Session
	op    operation
	call  *call
	timer *time.Timer
	conns []*nodeConn
	// latest is the time up to which answers are awaited. Nothing is sent after op.until.
	latest time.Time
	// majority of the cluster is live, if that is known.
	majority, known bool
	noQuorumAfter   time.Duration

	at        int // the node that is being asked
	busy      int // a node with an outstanding answer that was named as leader in this pass, or -1
	downSince time.Time

	// By node:
	states []uint8
	asked  []bool // an answer is outstanding
	since  []time.Time
	said   []string // the last message

	last        answer // a field, to save an allocation for each request
	outstanding int
	refusal     string // of a node that should be live
	conclusion
}

// sendWithRetry sends an operation to the nodes of a cluster until an answer decides it,
// the cluster turns out to have no quorum, or the deadline is reached.
//
// It tries the nodes in passes: first the presumed leader, then the node that an answer
// names as leader, then the remaining ones. If no node of a pass could decide the
// operation, either the cluster is electing a leader, and the next pass follows after a
// pause; or it has no quorum. The latter is certain if less than a majority could be
// reached. Otherwise it is assumed after noQuorumDelay. Nodes that should be live
// (SetLive) and refuse requests do not mean that there is no quorum.
func (s *Session) sendWithRetry(ctx context.Context, op operation) conclusion {
	s.active.Add(1)
	defer s.active.Add(-1)
	r := s.newRetry(ctx, op)
	defer r.release()
	for p := asking; p != ended; {
		wait, pending := r.enter(ctx, p)
		if !pending {
			break
		}
		r.timer.Reset(max(wait, 0))
		select {
		case r.last = <-r.call.answers:
			p = r.onAnswer(p, &r.last)
		case <-r.timer.C:
			r.reportDelay(ctx, false)
			p = r.onTimeout(p)
		case <-ctx.Done():
			p = ended
		}
	}
	r.reportDelay(ctx, true)
	return r.conclude(ctx)
}

func (s *Session) newRetry(ctx context.Context, op operation) *retry {
	conns := s.nodes.clusters[op.cluster]
	r, _ := s.unused[op.cluster].Get().(*retry)
	if r == nil {
		n := len(conns)
		r = &retry{
			call: &call{answers: make(chan answer, n)}, timer: time.NewTimer(silenceTimeout),
			states: make([]uint8, n), asked: make([]bool, n), since: make([]time.Time, n), said: make([]string, n),
		}
	}
	r.s, r.op, r.conns = s, op, conns
	r.latest, r.noQuorumAfter, r.busy = op.until.Add(grace), noQuorumDelay, -1
	r.call.ctx, r.call.latest = ctx, r.latest
	if r.majority, r.known = s.majorityLive(op.cluster); r.majority {
		r.noQuorumAfter = max(noQuorumDelay, time.Until(op.until)/2)
	}
	if r.at = r.presumedLeader(); op.first > 0 {
		r.at = op.first - 1
	}
	op.exclude(r.states)
	return r
}

// release ends an operation. Its memory serves another one, unless an answer may still arrive.
func (r *retry) release() {
	r.timer.Stop()
	r.call.end()
	if r.outstanding > 0 {
		r.s.nodes.abandoned.Add(uint64(r.outstanding))
		return
	}
	unused := &r.s.unused[r.op.cluster]
	clear(r.states)
	clear(r.said)
	*r.call = call{answers: r.call.answers}
	*r = retry{call: r.call, timer: r.timer, states: r.states, asked: r.asked, since: r.since, said: r.said}
	unused.Put(r)
}

func (r *retry) presumedLeader() int { return int(r.s.leader[r.op.cluster].Load()) }

// enter sends the request if the phase calls for it, and returns how long to wait for an answer.
// pending is false if the deadline has passed and no answer is outstanding.
func (r *retry) enter(ctx context.Context, p phase) (wait time.Duration, pending bool) {
	now := time.Now()
	left := r.op.until.Sub(now)
	wait = silenceTimeout
	switch {
	case p == pausing:
		wait = r.s.pause()
	case r.at == r.busy:
		wait, r.busy = recheck, -1
	case !r.asked[r.at] && left > 0 && ctx.Err() == nil:
		r.op.send(r.call, r.conns[r.at], r.at, left)
		r.asked[r.at], r.since[r.at] = true, clock.Now()
		r.attempts++
		r.outstanding++
	}
	if left <= 0 {
		return r.latest.Sub(now), r.outstanding > 0
	}
	return min(wait, left), true
}

func (r *retry) onAnswer(p phase, a *answer) phase {
	r.asked[a.at] = false
	r.outstanding--
	if a.kind == resend {
		r.attempts--
		r.at = a.at
		return asking
	}
	if r.settledBy(a) || r.op.once {
		return ended
	}
	if clock.Since(r.since[a.at]) >= longEnoughToQueue {
		r.s.nodes.abandoned.Add(1)
	}
	r.leave(a.at, stateAfter(a))
	if p == pausing {
		return pausing // the pass has ended; a late answer counts for the next one
	}
	if i := r.s.position(r.op.cluster, a.leader); i >= 0 && r.asked[i] {
		r.busy = i
	}
	next := nextNode(r.conns, r.states, a.leader, a.at)
	if next >= 0 && r.conns[next].id == a.leader {
		r.s.leader[r.op.cluster].Store(int32(next))
	}
	return r.moveTo(next)
}

// adapterError begins the message of an answer with which package adapter passes on an error of its bank.
const adapterError = "adapter: "

// settledBy adds an answer to the conclusion, and reports whether it ends the operation.
func (r *retry) settledBy(a *answer) bool {
	id := r.conns[a.at].id
	r.said[a.at] = a.message
	if a.kind == unimplemented {
		r.unclear, r.reason, r.message = true, outcome.NotImplemented, id+": "+a.message
		return true
	}
	if a.refused && r.s.shouldServe(id) {
		r.refusal = fmt.Sprintf("%s refused the request (%s)", id, a.message)
	}
	if a.message != "" && (r.message == "" || !a.refused || r.s.shouldServe(id)) { // a failed node has to refuse
		r.message = id + ": " + a.message
	}
	gaveUp := a.result == pb.Result_RESULT_FAILED || a.result == pb.Result_RESULT_ABORTED
	if gaveUp && r.majority && !r.op.once && !r.s.shouldServe(id) { // a node that is cut off does not speak for its majority
		a.result, a.final = pb.Result_RESULT_UNAVAILABLE, false
	}
	if a.kind == replied {
		r.node = id
		if r.op.decides(a) {
			r.decide(a)
			return true
		}
	}
	if a.leavesOpen(r.op.call) {
		r.unclear, r.unclearAt = true, cmp.Or(r.unclearAt, id)
	}
	if a.errored || strings.HasPrefix(a.message, adapterError) {
		r.nodeError = r.message
	}
	return false
}

func (r *retry) decide(a *answer) {
	r.decided, r.answer, r.message, r.answered = true, *a, a.message, clock.Now()
	if a.at != r.op.first-1 && r.op.members == nil {
		r.s.leader[r.op.cluster].Store(int32(a.at))
	}
	if tentative(a) {
		r.outstanding -= r.call.awaitOthers(&r.conclusion, r.asked, r.op.decides)
	}
}

func (r *retry) onTimeout(p phase) phase {
	now := time.Now()
	switch {
	case !now.Before(r.latest):
		return ended
	case !now.Before(r.op.until), r.op.once:
		return p // only outstanding answers are left to wait for
	case p == pausing:
		r.at = r.op.newPass(r.states, r.asked, r.presumedLeader())
		return asking
	case r.conns[r.at].answeredSince(now.Add(-silenceTimeout)):
		return asking // it answers other requests; asking other nodes would only add load
	}
	r.leave(r.at, unresponsive)
	return r.moveTo(nextNode(r.conns, r.states, "", r.at))
}

// leave notes why a node has not served the request in this pass.
func (r *retry) leave(at int, state uint8) {
	r.states[at] = state
	if tell := r.s.nodes.OnUnserved; tell != nil {
		tell(r.op.cluster, r.conns[at].id, r.since[at])
	}
}

// moveTo goes on to a node. -1 means that the pass has tried all.
func (r *retry) moveTo(next int) phase {
	switch {
	case next >= 0:
		r.at = next
		return asking
	case r.busy >= 0 && r.asked[r.busy]:
		// The leader is still processing the request. It may be waiting for another
		// cluster. Asking the other nodes all the time would only add load.
		r.at = r.busy
		return asking
	}
	r.busy = -1
	return r.endPass()
}

// endPass decides whether the cluster has no quorum, or gets another pass.
func (r *retry) endPass() phase {
	down, few := passResult(r.states, r.majority)
	if r.known && !r.majority && r.outstanding == 0 {
		down = true // nobody can become leader
	}
	switch {
	case !down:
		r.downSince = time.Time{}
	case few, !r.downSince.IsZero() && time.Since(r.downSince) >= r.noQuorumAfter:
		if r.majority {
			r.message = r.s.whyNotServed(r.op.cluster, r.states, r.said)
		} else {
			r.message = noQuorumMessage(r.s.topology.Clusters[r.op.cluster].ID, r.message, r.known)
		}
		return ended
	case r.downSince.IsZero():
		r.downSince = time.Now()
	}
	return pausing
}

// conclude completes the conclusion with what is still open.
func (r *retry) conclude(ctx context.Context) conclusion {
	r.unclear = r.unclear || r.outstanding > 0
	if i := slices.Index(r.asked, true); i >= 0 && r.unclearAt == "" {
		r.unclearAt = r.conns[i].id
	}
	if r.decided {
		return r.conclusion
	}
	if r.nodeError != "" { // the bank's own words say more than the silence of its last attempt
		r.message = r.nodeError
	} else if r.outstanding > 0 {
		r.unanswered = unanswered(r.conns, r.asked, r.since)
		r.message = "no answer from " + r.unanswered
	} else if r.refusal != "" && !strings.Contains(r.message, r.refusal) {
		r.message = r.refusal
	}
	if ctx.Err() != nil && !errors.Is(context.Cause(ctx), ErrWaitEnded) {
		r.message = "interrupted"
	}
	return r.conclusion
}
