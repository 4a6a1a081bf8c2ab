package runner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// waitForReady makes a call wait for the connection to be established. By default it would
// fail with the error of the last attempt.
var waitForReady = grpc.WaitForReady(true)

// each calls do for all ids concurrently and returns the first error in their order.
func (r *Runner) each(ctx context.Context, ids []string, timeout time.Duration, do func(ctx context.Context, i int, id string) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return readable(rpc.Each(ids, func(i int, id string) error { return do(ctx, i, id) }))
}

// readable replaces a gRPC error by one with a readable text. It returns other errors, and
// nil, unchanged.
func readable(err error) error {
	if err == nil {
		return nil
	}
	explained := rpc.Explain(err, func(code codes.Code, message string) string {
		switch reason := clipText(message); {
		case code == codes.Unimplemented:
			return "not implemented by this node"
		case code == codes.Unavailable && !rpc.FromNode(err) && (strings.Contains(reason, rpc.ConnectionRefused) || strings.Contains(reason, rpc.ConnectionReset) || strings.HasSuffix(reason, "EOF")):
			return "no process answers at its address"
		default:
			return reason
		}
	})
	if explained == err.Error() {
		return err
	}
	return &callError{explained, status.Code(err)}
}

// callError is the error of a gRPC call with a readable text.
type callError struct {
	text string
	code codes.Code
}

func (e *callError) Error() string { return e.text }

// failedWith reports whether err is that of a call that ended with the code.
func failedWith(err error, code codes.Code) bool {
	e, ok := errors.AsType[*callError](readable(err))
	return ok && e.code == code
}

// statuses requests the status of several nodes concurrently. It is nil for a node that
// does not answer.
func (r *Runner) statuses(ctx context.Context, ids []string) []*pb.StatusReply {
	return r.control.Statuses(ctx, ids)
}

// statusOf begins the condition that await reports if a node does not answer.
const statusOf = control.StatusOf

// exactly returns the limits of a wait that times a step of a set, and is therefore not extended.
func exactly(d time.Duration) progress.Limits { return progress.Limits{Stall: d, Total: d} }

// awaitFully polls until the wait is done or given up. It returns "", or a message with the condition that was not met. If a
// node stopped answering, the message also has the condition before that, which is more informative. It returns "" if
// ctx ends.
func (s *setRun) awaitFully(ctx context.Context, stall time.Duration, poll waiting.Poll) string {
	before, began, limits := "", s.now(), s.limits().Extended(stall)
	w := waiting.Until(ctx, limits, func(ctx context.Context) (bool, string) {
		done, missing := poll(ctx)
		if !strings.HasPrefix(missing, statusOf) && !rpc.CutShort(ctx) {
			before = missing
		}
		if !done {
			s.showWait(missing, began, limits)
		}
		return done, missing
	})
	if w.Answer != progress.CannotTell {
		return ""
	}
	if w.Outlasted() {
		s.happened(timeouts.Outlasted)
		s.problem(record.Problem{Kind: record.NotIdle, Disturbed: true}, "%s", w.Timeout())
	}
	if cmp.Or(before, w.Missing) != w.Missing {
		return w.Timeout() + ", and before that for " + before
	}
	return w.Timeout()
}

// awaitRest waits until, in every cluster with a quorum, all live nodes are idle, have
// applied the same entries and have finished all transactions. While another cluster has no
// quorum, some transactions may be unable to finish. Then awaitRest returns once nothing has
// changed for stallLimit.
func (s *setRun) awaitRest(ctx context.Context, stallLimit time.Duration) {
	if ctx.Err() != nil {
		return
	}
	s.recordExits()
	w := &idleWait{setRun: s, atEnd: stallLimit != stallBetween, rest: control.Rest{QuietOffered: s.idleReported}, applied: map[string]uint64{}}
	w.keepsTooMuch = s.keepsTooMuch()
	nudges := control.NudgesAfter(control.FirstNudge)
	nudged := 0
	var late []int // clusters
	var reason outcome.Reason
	roundTrip := 2 * s.opt.Latency
	timedOut := s.await(ctx, s.waitLimit(timeouts.Rest)+roundTrip, func(ctx context.Context) (bool, string) {
		late, w.needy = nil, nil
		missing := ""
		w.unfinished, w.electing, w.owing = "", false, false
		for c := range s.topology.Clusters {
			if !s.quorumResponding(c) {
				continue
			}
			if text := w.poll(ctx, c); text != "" {
				late = append(late, c)
				missing = cmp.Or(missing, text)
			}
		}
		if cmp.Or(missing, w.unfinished) != "" && w.endsEarly() {
			waiting.Shorten(ctx, timeouts.Grace)
		}
		if missing != "" {
			if w.noAnswer == "" && !rpc.CutShort(ctx) {
				reason = ""
			}
			if s.nudge(ctx, nudges, w.needy) {
				if nudged++; nudged == maxNudges {
					w.waive()
				}
			}
			return false, missing
		}
		if w.unfinished == "" {
			// All nodes can look idle while a message that gives one of them work is still under way.
			return w.rest.Lasted() >= roundTrip, "the delayed messages to arrive"
		}
		if !w.owing && w.rest.Lasted() >= stallLimit+roundTrip {
			return true, ""
		}
		reason = outcome.OpenTransactions
		return false, w.unfinished
	})
	if timedOut == "" {
		s.happened(timeouts.Idle)
		s.noteFinished()
		return
	}
	s.happened(timeouts.NotIdle)
	p := record.Problem{Kind: record.NotIdle, Reason: reason, Inconclusive: !s.explained() && !s.opt.Hasty}
	if w.atEnd {
		p.Kind = record.NotIdleAtEnd
	}
	p.Clusters = s.clusterIDs(late...) // none: unfinished transactions, which may concern all
	s.doubt(late...)
	s.problem(p, "%s", timedOut)
	if w.noAnswer != "" {
		s.enter(timeouts.Event{Kind: timeouts.Silent, Nodes: []string{w.noAnswer}})
	}
}

// idleWait is the state of awaitRest.
type idleWait struct {
	*setRun
	atEnd bool
	rest  control.Rest
	// needy are the clusters that a read may help: they lack a leader, or a replica lacks entries.
	needy    []int
	applied  map[string]uint64 // by node, as last reported
	noAnswer string            // a node that did not answer a poll
	// unfinished describes a node with unfinished transactions.
	unfinished string
	electing   bool // a poll has found no leader
	// owing: a node keeps more of two-phase commits than its cluster may leave open. keepsTooMuch tests that.
	owing        bool
	keepsTooMuch func(cluster int, st *pb.StatusReply) bool
}

// endsEarly reports whether the bank has used up an earlier wait of this set for what the last poll misses.
func (w *idleWait) endsEarly() bool {
	return w.noAnswer == "" && w.limits().RestEndsEarly(w.atEnd, w.electing, w.unfinished != "")
}

// waive stops waiting for the nodes that came back and have not caught up.
func (w *idleWait) waive() {
	for id, b := range w.back {
		if applied, known := w.applied[id]; known && !b.waived {
			w.back[id] = comeback{applied, true}
			w.doubt(w.cluster[id])
		}
	}
}

// poll requests the status of a cluster's nodes. It returns what is to be waited for, or ""
// if all nodes are idle and equal.
func (w *idleWait) poll(ctx context.Context, c int) string {
	able := w.able(c)
	_, followers := w.hubs(c)
	ids := slices.DeleteFunc(w.responding(c), func(id string) bool { return !slices.Contains(able, id) && !slices.Contains(followers, id) })
	replies, silent := w.control.Look(ctx, &w.rest, ids)
	if silent != "" {
		w.recordExits()
		if !rpc.CutShort(ctx) {
			w.noAnswer = silent
		}
		return statusOf + silent
	}
	w.idleReported = w.rest.QuietOffered
	for _, st := range replies {
		w.applied[st.GetNodeId()] = st.GetAppliedIndex()
		w.owing = w.owing || w.keepsTooMuch(c, st)
		w.unfinished = cmp.Or(w.unfinished, control.Unfinished(st))
	}
	if slices.Contains(ids, w.noAnswer) {
		w.noAnswer = "" // the node answers again
	}
	cluster := w.topology.Clusters[c].ID
	if !slices.ContainsFunc(replies, (*pb.StatusReply).GetReady) {
		w.electing, w.needy = true, append(w.needy, c)
		return "a leader in " + cluster
	}
	missing, behind := w.rest.Missing(cluster, slices.DeleteFunc(replies, func(st *pb.StatusReply) bool {
		mayBeOutOfReach := !slices.Contains(followers, st.GetNodeId()) && !st.GetReady()
		return mayBeOutOfReach || w.back[st.GetNodeId()] == comeback{applied: st.GetAppliedIndex(), waived: true}
	}))
	if behind {
		w.needy = append(w.needy, c)
	}
	return missing
}

// awaitRecovered waits until a recovered node has applied all committed entries of its
// cluster.
func (s *setRun) awaitRecovered(ctx context.Context, id string) {
	c := s.cluster[id]
	if s.recordExits(); !s.quorumResponding(c) || s.ended[id] || !s.follows(id) {
		return
	}
	able := s.able(c)
	began := time.Now()
	nudges := control.NudgesAfter(control.FirstNudge)
	var applied uint64 // by the node
	still := 0         // nudges since then
	timedOut := s.await(ctx, s.waitLimit(recoverTimeout), func(ctx context.Context) (bool, string) {
		ids := s.responding(c)
		var leader, node *pb.StatusReply
		replies := s.statuses(ctx, ids)
		for i, st := range replies {
			if st.GetReady() && slices.Contains(able, ids[i]) {
				leader = st
			}
			if ids[i] == id {
				node = st
			}
		}
		if leader != nil && waiting.CaughtUp(node, leader, replies) {
			return true, ""
		}
		if s.nudge(ctx, nudges, []int{c}) {
			still++
		}
		switch {
		case leader == nil:
			return false, "a leader in " + s.topology.Clusters[c].ID
		case node == nil:
			return false, statusOf + id
		case node.GetAppliedIndex() != applied:
			applied, still = node.GetAppliedIndex(), 0
		}
		if still >= maxNudges {
			s.back[id] = comeback{applied, true}
			return true, ""
		}
		return false, fmt.Sprintf("node %s to catch up with %s (applied %d of %d)", id, leader.GetNodeId(), node.GetAppliedIndex(), leader.GetCommitIndex())
	})
	if s.back[id].waived {
		timedOut = fmt.Sprintf("node %s did not catch up when %s was read, so it may do so with the next transfer", id, s.topology.Clusters[c].ID)
	}
	if timedOut != "" {
		s.doubt(c)
		s.problem(record.Problem{Kind: record.NotCaughtUp, Clusters: []string{s.topology.Clusters[c].ID}, Nodes: []string{id}}, "%s", timedOut)
	} else {
		s.note(0, "node %s caught up after %s", id, time.Since(began).Round(time.Millisecond))
	}
}

// pardon waits again for the unresponsive nodes that answer now. One of them may be the leader, without
// which every wait for its cluster would time out. It reports whether there were any.
func (s *setRun) pardon(ctx context.Context) bool {
	ids := s.waits().Silent()
	ctx, cancel := context.WithTimeout(ctx, stallBetween)
	defer cancel()
	for i, st := range s.statuses(ctx, ids) {
		if st != nil {
			s.enter(timeouts.Event{Kind: timeouts.Responsive, Nodes: ids[i : i+1]})
		}
	}
	return len(s.waits().Silent()) < len(ids)
}
