package doctor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"paxbank/client/nodes/readiness"
	"paxbank/client/nodes/running"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// minorityFails disconnects a leader and connects it again.
func (s *suite) minorityFails(ctx context.Context) error {
	_, idle := s.prepare(ctx)
	if errors.Is(idle, errSetup) {
		return idle
	}
	wantBalance := s.top.Balance(s.from)
	if idle == nil {
		wantBalance--
		if _, err := s.awaitIdle(ctx); err != nil {
			return err
		}
	}
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	if err := s.setLive(ctx, false, leader); err != nil {
		s.callFailed(refuses, fmt.Sprintf("SetLive(false) of node %s", leader.id), err)
		return fmt.Errorf("node could not be disconnected: %s", errorText(err))
	}
	s.checkDisconnected(ctx, leader, wantBalance)
	if idle != nil {
		return idle
	}
	rest := others(s.nodesOf(0), leader)
	if len(rest) < len(s.nodesOf(0))/2+1 {
		s.notApplicable("no minority of the cluster can fail", minority, frozen, recovers)
		return nil
	}
	if _, err := s.leader(ctx, rest); err != nil {
		s.wrong(minority, "after SetLive(false) of leader %s: %v", leader.id, err)
		return s.followerFails(ctx)
	}
	if !s.transfersWithout(ctx, minority, leader, rest) {
		return errNoTransfer
	}
	s.ok(minority)
	s.checkMissedTransfer(ctx, leader, s.from, wantBalance)
	return nil
}

// followerFails tries what does not need an election on a bank that has none yet: it disconnects a
// follower, and connects it again.
func (s *suite) followerFails(ctx context.Context) error {
	if _, err := s.prepare(ctx); err != nil {
		return err
	}
	if _, err := s.awaitIdle(ctx); err != nil {
		return err
	}
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	follower := others(s.nodesOf(0), leader)[0]
	if err := s.setLive(ctx, false, follower); err != nil {
		return fmt.Errorf("node could not be disconnected: %s", errorText(err))
	}
	if !s.transfersWithout(ctx, recovers, follower, []*node{leader}) {
		return errNoTransfer
	}
	s.checkMissedTransfer(ctx, follower, s.from, s.top.Balance(s.from)-1)
	return nil
}

// transfersWithout is transferOne in the first cluster while one of its nodes is disconnected.
func (s *suite) transfersWithout(ctx context.Context, p id, down *node, among []*node) bool {
	q := s.request(s.from, s.to, 1)
	r, err := s.submit(ctx, among, q)
	return s.committed(p, "Submit "+text(q)+" while "+down.id+" is disconnected", r, err)
}

// checkMissedTransfer checks a disconnected node that has missed a transfer of 1 from an item: it
// keeps the old balance, and catches up when it is back.
func (s *suite) checkMissedTransfer(ctx context.Context, n *node, item, old int64) {
	switch b, listed, err := n.balance(ctx, item); {
	case err != nil:
		s.callFailed(frozen, "Balance of node "+n.id, err)
	case !listed || b != old:
		s.wrong(frozen, "Balance of node %s, which failed when the balance of item %d was %d: %d", n.id, item, old, b)
	}
	s.ok(frozen)
	s.checkRecovery(ctx, n, item, old-1)
}

// checkDisconnected checks a node that was just disconnected, with no call in progress.
func (s *suite) checkDisconnected(ctx context.Context, n *node, wantBalance int64) {
	_, errSubmit := within(ctx, n.bank.Submit, s.request(s.from, s.to, 1), shortDeadline+grace)
	_, errRead := s.readAt(ctx, n, s.from, shortDeadline)
	errStream := s.streamTo(ctx, n, s.request(s.from, s.to, 1))
	for _, c := range []struct {
		what string
		err  error
	}{{"Submit", errSubmit}, {"Read", errRead}, {"SubmitStream", errStream}} {
		if !refused(c.err) && !unimplemented(c.err) {
			s.wrong(refuses, "%s at node %s after SetLive(false): %s", c.what, n.id, errorText(c.err))
		}
	}
	s.ok(refuses)
	st, err := n.status(ctx)
	if err != nil {
		s.callFailed(answersDown, "Status of disconnected node "+n.id, err)
	} else if st.GetLive() || st.GetReady() {
		s.wrong(answersDown, "Status of disconnected node %s: live %t, ready %t", n.id, st.GetLive(), st.GetReady())
	}
	b, listed, err := n.balance(ctx, s.from)
	if err != nil && !unimplemented(err) {
		s.wrong(answersDown, "Balance of disconnected node %s: %s", n.id, errorText(err))
	} else if err == nil && (!listed || b != wantBalance) {
		s.wrong(answersDown, "Balance of disconnected node %s: item %d holds %d, want %d", n.id, s.from, b, wantBalance)
	}
	s.ok(answersDown)
}

// streamTo sends one request on a new stream and returns the error of the stream.
func (s *suite) streamTo(ctx context.Context, n *node, q *pb.TransactionRequest) error {
	ctx, cancel := context.WithTimeout(ctx, shortDeadline+grace)
	defer cancel()
	stream, err := n.bank.SubmitStream(ctx)
	if err == nil {
		// Ignore the error of Send: it only reports that the stream has ended, and Recv
		// returns the reason.
		_ = stream.Send(&pb.TransactionRequestBatch{Requests: []*pb.TransactionRequest{q}})
		_, err = stream.Recv()
	}
	return err
}

// checkRecovery connects a node again and checks that it catches up, with the next transfer at the
// latest: some banks learn only then what they have missed.
func (s *suite) checkRecovery(ctx context.Context, n *node, item, wantBalance int64) {
	if err := s.setLive(ctx, true, n); err != nil {
		s.callFailed(recovers, fmt.Sprintf("SetLive(true) of node %s", n.id), err)
		return
	}
	err := s.awaitCaughtUp(ctx, n)
	if err != nil {
		for _, q := range []*pb.TransactionRequest{s.request(s.from, s.to, 1), s.request(s.to, s.from, 1)} {
			if r, failed := s.submit(ctx, s.nodesOf(0), q); failed != nil || r.GetResult() != pb.Result_RESULT_COMMITTED {
				break
			}
		}
		err = s.awaitCaughtUp(ctx, n)
	}
	if err != nil {
		s.wrong(recovers, "after SetLive(true) of node %s, and further transfers: %v", n.id, err)
		return
	}
	if b, listed, err := n.balance(ctx, item); err == nil && (!listed || b != wantBalance) {
		s.wrong(recovers, "node %s has applied all entries, but its balance of item %d is %d, want %d", n.id, item, b, wantBalance)
	}
	s.ok(recovers)
}

// awaitCaughtUp waits until a node has applied what its cluster has committed.
func (s *suite) awaitCaughtUp(ctx context.Context, n *node) error {
	return await(ctx, recoveryTimeout, func(ctx context.Context) (bool, string) {
		var leader, back *pb.StatusReply
		var replies []*pb.StatusReply
		for _, other := range s.nodesOf(n.cluster) {
			st, err := other.status(ctx)
			if err != nil {
				return false, "the status of node " + other.id
			}
			replies = append(replies, st)
			if st.GetReady() {
				leader = st
			}
			if other == n {
				back = st
			}
		}
		if leader == nil {
			return false, "a ready leader"
		}
		return readiness.CaughtUp(back, leader, replies),
			fmt.Sprintf("node %s to catch up with %s (applied %d of %d; it names leader %q)",
				n.id, leader.GetNodeId(), back.GetAppliedIndex(), leader.GetCommitIndex(), back.GetLeader())
	})
}

// majorityFails disconnects a majority of the first cluster.
func (s *suite) majorityFails(ctx context.Context) error {
	if _, err := s.prepare(ctx); err != nil {
		return err
	}
	nodes := s.nodesOf(0)
	keep := len(nodes) / 2 // the largest minority
	down, left := nodes[keep:], nodes[:keep]
	if err := s.setLive(ctx, false, down...); err != nil {
		s.callFailed(refuses, "SetLive(false)", err)
		return fmt.Errorf("node could not be disconnected: %s", errorText(err))
	}
	if len(left) == 0 {
		s.notApplicable("the cluster has one node", majority)
	} else {
		s.checkNoQuorum(ctx, left)
	}
	if len(s.items) == 1 {
		s.notApplicable("the topology has one cluster", participantDown)
		return nil
	}
	s.transferToLostCluster(ctx)
	return nil
}

// checkNoQuorum checks the remaining nodes of a cluster without a majority.
func (s *suite) checkNoQuorum(ctx context.Context, left []*node) {
	err := await(ctx, quorumLossTimeout, func(ctx context.Context) (bool, string) {
		for _, n := range left {
			st, err := n.status(ctx)
			if err != nil {
				return false, "the status of node " + n.id
			}
			if !readiness.SteppedDown(st) {
				return false, fmt.Sprintf("node %s to notice that its cluster has no majority (ready %t, leader %q, quorum %t)",
					n.id, st.GetReady(), st.GetLeader(), st.GetQuorum())
			}
		}
		return true, ""
	})
	if err != nil {
		s.wrong(majority, "%v", err)
		return
	}
	n := left[0]
	start := time.Now()
	r, err := s.submitWithoutQuorum(ctx, n)
	s.wantUnavailable("Submit at node "+n.id, start, r, r.GetLeader(), err)
	start = time.Now()
	if read, err := s.readAt(ctx, n, s.from, shortDeadline); !unimplemented(err) {
		s.wantUnavailable("Read at node "+n.id, start, read, read.GetLeader(), err)
	}
	s.ok(majority)
}

// wantUnavailable checks the answer of a node without a majority.
func (s *suite) wantUnavailable(call string, start time.Time, r reply, leader string, err error) {
	switch {
	case refused(err):
	case err != nil:
		s.wrong(majority, "%s, after %s: %s", call, elapsed(start), errorText(err))
	case !saysUnavailable(r.GetResult(), leader):
		s.wrong(majority, "%s: %s", call, answer(r))
	}
}

// submitWithoutQuorum sends transfers to a node until it has noticed that its majority is gone, and returns the last answer.
// Status does not always show that: an adapter answers it from the list of live nodes, before its bank knows.
func (s *suite) submitWithoutQuorum(ctx context.Context, n *node) (r *pb.TransactionReply, err error) {
	_ = await(ctx, quorumLossTimeout, func(context.Context) (bool, string) { // the last answer says more than a timeout
		q := s.request(s.from, s.to, 1)
		q.DeadlineMs = uint32(shortDeadline.Milliseconds())
		r, err = within(ctx, n.bank.Submit, q, shortDeadline+grace)
		unaware := slices.Contains([]pb.Result{pb.Result_RESULT_UNKNOWN, pb.Result_RESULT_NOT_LEADER}, r.GetResult())
		return !unaware || saysUnavailable(r.GetResult(), r.GetLeader()), "a refusal"
	})
	return r, err
}

// saysUnavailable reports whether an answer says that the cluster cannot serve a request: in
// plain words, as a mere failure, or since no leader is known.
func saysUnavailable(r pb.Result, leader string) bool {
	return r == pb.Result_RESULT_UNAVAILABLE || r == pb.Result_RESULT_FAILED || r == pb.Result_RESULT_NOT_LEADER && leader == ""
}

// transferToLostCluster sends a transfer to the cluster without a majority.
func (s *suite) transferToLostCluster(ctx context.Context) {
	from, to := s.items[1][0], s.to
	leader, err := s.leader(ctx, s.nodesOf(1))
	if err != nil {
		s.wrong(participantDown, "%v", err)
		return
	}
	q := s.request(from, to, 1)
	start := time.Now()
	r, err := within(ctx, leader.bank.Submit, q, deadline+grace)
	switch {
	case err != nil:
		s.callFailed(participantDown, fmt.Sprintf("Submit %s, after %s", text(q), elapsed(start)), err)
		return
	case r.GetResult() != pb.Result_RESULT_ABORTED && r.GetResult() != pb.Result_RESULT_FAILED:
		s.wrong(participantDown, "Submit %s, after %s: %s", text(q), elapsed(start), answer(r))
	}
	if d := s.balanceError(ctx, 1, from, s.top.Balance(from)); d != "" {
		s.wrong(participantDown, "after Submit %s was %s: %s", text(q), answer(r), d)
	}
	s.ok(participantDown)
}

// restarting kills all processes and restarts them.
func (s *suite) restarting(ctx context.Context) error {
	if s.bank.Processes == nil {
		s.notApplicable("the nodes were not started here", restarts)
		return nil
	}
	q, err := s.prepare(ctx)
	if err != nil {
		return err
	}
	if err := running.Kill(s.bank.Killer, topology.IDs(s.top.Nodes()), func() {}); err != nil {
		return err
	}
	for _, n := range s.nodes {
		if err := s.restart(ctx, n.id); err != nil {
			s.wrong(restarts, "%v", err)
			return nil
		}
	}
	if err := s.reconfigure(ctx); err != nil {
		s.wrong(restarts, "Configure with the same topology and epoch after kill -9 and restart: %s", errorText(err))
		return nil
	}
	wantBalance := s.top.Balance(s.from) - 1
	s.checkContinued(ctx, restarts, s.from, wantBalance)
	if s.findings[restarts].Result == Wrong {
		return nil
	}
	if r, err := s.submit(ctx, s.nodesOf(0), q); !s.committed(restarts, "Submit of an acknowledged request again", r, err) {
		return nil
	}
	if d := s.balanceError(ctx, 0, s.from, wantBalance); d != "" {
		s.wrong(restarts, "after Submit of an acknowledged request again: %s", d)
	}
	s.ok(restarts)
	return nil
}
