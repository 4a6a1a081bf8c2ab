package doctor

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// beforeConfigure checks nodes that were just started.
func (s *suite) beforeConfigure(ctx context.Context) error {
	read := true
	for _, n := range s.nodes {
		st, err := n.status(ctx)
		if err != nil {
			s.callFailed(statusEarly, "Status of node "+n.id, err)
			return fmt.Errorf("node %s: Status: %s", n.id, errorText(err))
		}
		if st.GetNodeId() != n.id {
			s.wrong(statusEarly, "the node at %s reports the id %q, not %q", n.address, st.GetNodeId(), n.id)
		}
		if st.GetConfigured() {
			s.notApplicable("the nodes are already configured", bankEarly)
			read = false
		}
		if !read {
			continue
		}
		_, err = within(ctx, n.bank.Read, &pb.ReadRequest{Epoch: 1, Item: s.items[n.cluster][0],
			DeadlineMs: uint32(shortDeadline.Milliseconds())}, shortDeadline+grace)
		switch {
		case unimplemented(err):
			s.callFailed(reads, "Read", err)
		case err == nil:
			s.wrong(bankEarly, "node %s answered a Read before it was configured", n.id)
		case !refused(err):
			s.wrong(bankEarly, "node %s: Read: %s", n.id, errorText(err))
			read = false // avoid the same timeout at every node
		default:
			s.ok(bankEarly)
		}
	}
	s.ok(statusEarly)
	return nil
}

// callAll calls every method once, so that missing ones are found even if the scenarios
// that use them cannot run.
func (s *suite) callAll(ctx context.Context) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	n := s.nodes[0]
	q := s.request(s.from, s.to, 1)
	ctx, cancel := context.WithTimeout(ctx, callTimeout)
	defer cancel()
	var wg sync.WaitGroup
	defer wg.Wait()
	for _, c := range []struct {
		p    id
		what string
		call func() error
	}{
		{commits, "Submit", func() error { // with an unknown epoch
			_, err := n.bank.Submit(ctx, modified(q, func(q *pb.TransactionRequest) { q.Epoch += 1000 }))
			return err
		}},
		{reads, "Read", func() error {
			_, err := n.bank.Read(ctx, &pb.ReadRequest{Epoch: s.epoch + 1000, Item: s.from})
			return err
		}},
		{resets, "Reset", func() error { return s.reset(ctx, n, 0) }}, // a past epoch
		{database, "Database", func() error { _, err := n.database(ctx); return err }},
		{balances, "Balance", func() error { _, _, err := n.balance(ctx, s.from); return err }},
		{resolves, "Resolve", func() error { _, err := n.bank.Resolve(ctx, &pb.ResolveRequest{Epoch: s.epoch + 1000}); return err }},
		{streams, "SubmitStream", func() error {
			return s.streamTo(ctx, n, modified(q, func(q *pb.TransactionRequest) { q.Epoch += 1000 }))
		}},
		{readStreams, "ReadStream", func() error { return s.readStream(ctx, n, map[uint64]int64{1: s.from}, nil) }},
		{logs, "Log", func() error {
			stream, err := n.inspect.Log(ctx, &pb.LogRequest{})
			return rpc.Drain(stream, err, func(*pb.LogReply) {})
		}},
		{rows, "TransactionStatus", func() error { _, err := n.inspect.TransactionStatus(ctx, &pb.TransactionStatusRequest{}); return err }},
		{views, "Views", func() error { _, err := n.inspect.Views(ctx, &pb.ViewsRequest{}); return err }},
		{locks, "Locks", func() error { _, err := n.inspect.Locks(ctx, &pb.LocksRequest{}); return err }},
		{timelines, "Timeline", func() error { _, err := n.inspect.Timeline(ctx, &pb.TimelineRequest{}); return err }},
		{traces, "Trace", func() error { _, err := n.trace(ctx, false); return err }},
		{plans, "Plan", func() error { _, err := n.shards.Plan(ctx, &pb.PlanRequest{Epoch: s.epoch + 1000}); return err }},
		{moves, "Move", func() error { _, err := n.shards.Move(ctx, &pb.MoveRequest{Epoch: s.epoch + 1000}); return err }},
		{owners, "Owners", func() error { _, err := n.shards.Owners(ctx, &pb.OwnersRequest{}); return err }},
		{performs, "Performance", func() error { _, err := n.inspect.Performance(ctx, &pb.PerformanceRequest{}); return err }},
	} {
		wg.Go(func() {
			// Only look for missing calls: the scenarios check the answers.
			if err := c.call(); unimplemented(err) {
				s.callFailed(c.p, c.what+" of node "+n.id, err)
			}
		})
	}
	return nil
}

// transfers checks the results of Submit on a healthy bank.
func (s *suite) transfers(ctx context.Context) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	q := s.request(s.from, s.to, 1)
	r, err := s.submit(ctx, s.nodesOf(0), q)
	if !s.committed(commits, "Submit "+text(q), r, err) {
		s.transfersFail = true
		return errNoTransfer
	}
	if !r.GetSuccess() || r.GetClientId() != q.GetClientId() || r.GetTimestamp() != q.GetTimestamp() {
		s.wrong(commits, "Submit %s: RESULT_COMMITTED, but success is %t and client_id, timestamp are %d, %d instead of %d, %d",
			text(q), r.GetSuccess(), r.GetClientId(), r.GetTimestamp(), q.GetClientId(), q.GetTimestamp())
	}
	s.ok(commits)
	var cross *pb.TransactionRequest
	if len(s.items) == 1 {
		s.notApplicable("the topology has one cluster", crosses)
	} else if far, committed := s.transferOne(ctx, crosses, 0, s.from, s.items[1][0]); committed {
		s.ok(crosses)
		cross = far
	}
	// unchanged checks that a request has one of the given results and does not change a
	// balance.
	unchanged := func(p id, what string, q *pb.TransactionRequest, want ...pb.Result) {
		before, known := s.balanceOf(ctx, 0, s.from)
		r, err := s.submit(ctx, s.nodesOf(0), q, want...)
		switch {
		case err != nil:
			s.callFailed(p, what, err)
		case !slices.Contains(want, r.GetResult()):
			s.wrong(p, "%s: %s", what, answer(r))
		case known:
			if d := s.balanceError(ctx, 0, s.from, before); d != "" {
				s.wrong(p, "%s: %s, but then %s", what, r.GetResult(), d)
			}
		}
	}
	unchanged(funds, "a transfer of more than the balance", s.request(s.from, s.to, 2*s.top.Balance(s.from)), pb.Result_RESULT_INSUFFICIENT_FUNDS, pb.Result_RESULT_FAILED)
	s.ok(funds)
	bad := pb.Result_RESULT_INVALID
	unchanged(malformed, "amount 0", s.request(s.from, s.to, 0), bad)
	unchanged(malformed, "a negative amount", s.request(s.from, s.to, -1), bad)
	unchanged(malformed, "sender = receiver", s.request(s.from, s.from, 1), bad)
	unchanged(malformed, "a receiver that no cluster owns", s.request(s.from, s.unowned, 1), bad)
	unchanged(malformed, "client_id 0", modified(s.request(s.from, s.to, 1), func(q *pb.TransactionRequest) { q.ClientId = 0 }), bad)
	s.ok(malformed)
	unchanged(twice, "a request within a cluster again", q, pb.Result_RESULT_COMMITTED)
	if cross != nil {
		unchanged(twice, "a request across clusters again", cross, pb.Result_RESULT_COMMITTED)
	}
	s.ok(twice)
	unchanged(contents, "the name of an earlier request with another amount", modified(q, func(q *pb.TransactionRequest) { q.Transfer.Amount = 2 }), bad)
	s.ok(contents)
	return nil
}

// reading checks reads, and requests with a wrong node, epoch or topology.
func (s *suite) reading(ctx context.Context) error {
	if _, err := s.prepare(ctx); err != nil {
		return err
	}
	wantBalance := s.top.Balance(s.from) - 1
	for _, c := range [][2]int64{{s.from, wantBalance}, {s.to, s.top.Balance(s.to) + 1}} {
		if d := s.balanceError(ctx, 0, c[0], c[1]); d != "" {
			s.wrong(reads, "after a transfer was acknowledged: %s", d)
		}
	}
	s.ok(reads)
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	s.wrongEpoch(ctx, leader)
	followers := others(s.nodesOf(0), leader)
	if len(followers) == 0 {
		s.notApplicable("the cluster has one node", misdirected)
	} else if s.askFollower(ctx, leader, followers[0]) {
		wantBalance--
	}
	if d := s.balanceError(ctx, 0, s.from, wantBalance); d != "" {
		s.wrong(otherEpoch, "after requests of another epoch and topology: %s", d)
	}
	s.ok(otherEpoch)
	s.ok(readsBad)
	return nil
}

// wrongEpoch sends the leader requests of another epoch or topology.
func (s *suite) wrongEpoch(ctx context.Context, leader *node) {
	for _, c := range []struct {
		what   string
		change func(*pb.TransactionRequest)
	}{
		{"another epoch", func(q *pb.TransactionRequest) { q.Epoch += 1000 }},
		{"another topology", func(q *pb.TransactionRequest) { q.Topology ^= 1 }},
	} {
		r, err := within(ctx, leader.bank.Submit, modified(s.request(s.from, s.to, 1), c.change), deadline+grace)
		switch {
		case err != nil:
			s.callFailed(otherEpoch, "Submit of "+c.what, err)
		case r.GetResult() != pb.Result_RESULT_WRONG_EPOCH:
			s.wrong(otherEpoch, "Submit of %s: %s", c.what, answer(r))
		case r.GetEpoch() != s.epoch:
			s.wrong(otherEpoch, "Submit of %s: RESULT_WRONG_EPOCH with epoch %d, the node's is %d", c.what, r.GetEpoch(), s.epoch)
		}
	}
	for _, c := range []struct {
		what string
		q    *pb.ReadRequest
		want pb.Result
	}{
		{"an item that no cluster owns", &pb.ReadRequest{Epoch: s.epoch, Topology: s.hash, Item: s.unowned}, pb.Result_RESULT_INVALID},
		{"another epoch", &pb.ReadRequest{Epoch: s.epoch + 1000, Topology: s.hash, Item: s.from}, pb.Result_RESULT_WRONG_EPOCH},
	} {
		c.q.DeadlineMs = uint32(shortDeadline.Milliseconds())
		r, err := within(ctx, leader.bank.Read, c.q, shortDeadline+grace)
		if err != nil {
			s.callFailed(readsBad, "Read of "+c.what, err)
		} else if r.GetResult() != c.want {
			s.wrong(readsBad, "Read of %s: %s", c.what, answer(r))
		}
	}
}

// askFollower sends a transfer of 1 and a read to a follower, and reports whether the
// transfer committed.
func (s *suite) askFollower(ctx context.Context, leader, follower *node) (moved bool) {
	r, err := within(ctx, follower.bank.Submit, s.request(s.from, s.to, 1), deadline+grace)
	switch {
	case err != nil:
		s.callFailed(misdirected, "Submit at follower "+follower.id, err)
	case r.GetResult() == pb.Result_RESULT_COMMITTED:
		moved = true
	case r.GetResult() != pb.Result_RESULT_NOT_LEADER || r.GetLeader() != leader.id:
		s.wrong(misdirected, "Submit at follower %s: %s, while %s leads", follower.id, answer(r), leader.id)
	}
	s.ok(misdirected)
	read, err := s.readAt(ctx, follower, s.from, deadline)
	switch {
	case err != nil:
		s.callFailed(readsBad, "Read at follower "+follower.id, err)
	case read.GetResult() != pb.Result_RESULT_NOT_LEADER && read.GetResult() != pb.Result_RESULT_COMMITTED:
		s.wrong(readsBad, "Read at follower %s: %s", follower.id, answer(read))
	}
	return moved
}

// resetting checks the state after Reset, and the epochs that Reset accepts.
func (s *suite) resetting(ctx context.Context) error {
	_, idle := s.prepare(ctx) // without a transfer, the balances after Reset prove nothing
	if errors.Is(idle, errSetup) {
		return idle
	}
	epoch := s.epoch + 1
	if err := each(s.nodes, func(n *node) error { return s.reset(ctx, n, epoch) }); err != nil {
		s.callFailed(resets, fmt.Sprintf("Reset to epoch %d", epoch), err)
		return fmt.Errorf("the nodes could not be reset: %s", errorText(err))
	}
	s.epoch = epoch
	for _, n := range s.nodes {
		st, err := n.status(ctx)
		if err != nil {
			return fmt.Errorf("node %s: Status: %s", n.id, errorText(err))
		}
		always := s.findings[refuses].Result == Missing // without SetLive, nodes are always live
		if st.GetEpoch() != epoch || !always && (st.GetLive() || st.GetReady()) {
			s.wrong(resets, "after Reset to epoch %d, Status of node %s returns epoch %d, live %t, ready %t", epoch, n.id, st.GetEpoch(), st.GetLive(), st.GetReady())
		}
	}
	if err := s.connectAll(ctx, s.nodes); err != nil {
		return err
	}
	if err := s.leaders(ctx); err != nil {
		s.wrong(resets, "after Reset and SetLive(true): %v", err)
		return err
	}
	if idle == nil { // otherwise no balance has changed before
		for _, item := range s.items[0] {
			if d := s.balanceError(ctx, 0, item, s.top.Balance(item)); d != "" {
				s.wrong(resets, "after Reset: %s", d)
			}
		}
		s.ok(resets)
	}
	n := s.nodes[0]
	var bad []string
	if err := s.reset(ctx, n, epoch); err != nil {
		bad = append(bad, fmt.Sprintf("Reset of node %s to its own epoch %d: %s", n.id, epoch, errorText(err)))
	}
	if err := s.reset(ctx, n, epoch-1); status.Code(err) != codes.FailedPrecondition {
		bad = append(bad, fmt.Sprintf("Reset of node %s from epoch %d to %d: %s", n.id, epoch, epoch-1, errorText(err)))
	}
	if len(bad) > 0 {
		s.wrong(resetOver, "%s", strings.Join(bad, "\n"))
	}
	s.ok(resetOver)
	return idle
}
