package doctor

import (
	"context"
	"fmt"
	"io"
	"slices"

	"paxbank/client/nodes/rpc"
	pb "paxbank/proto/paxbank/v1"
)

// resolving checks Resolve for an answered request, and for one that was never sent.
func (s *suite) resolving(ctx context.Context) error {
	q, err := s.prepare(ctx)
	if err != nil {
		return err
	}
	r, err := s.resolve(ctx, q)
	switch {
	case err != nil:
		s.callFailed(resolves, "Resolve of a committed transfer", err)
		return fmt.Errorf("a committed transfer could not be resolved: %s", errorText(err))
	case r.GetResult() != pb.Result_RESULT_COMMITTED || !r.GetFinal():
		s.wrong(resolves, "Resolve of a committed transfer: %s, final %t", answer(r), r.GetFinal())
	}
	s.ok(resolves)
	late := s.request(s.from, s.to, 1)
	r, err = s.resolve(ctx, late)
	switch {
	case err != nil:
		s.callFailed(tombstones, "Resolve of a transfer that was never sent", err)
		return nil
	case r.GetResult() != pb.Result_RESULT_ABORTED && r.GetResult() != pb.Result_RESULT_FAILED || !r.GetFinal():
		s.wrong(tombstones, "Resolve of a transfer that was never sent: %s, final %t", answer(r), r.GetFinal())
		return nil
	}
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	reply, err := within(ctx, leader.bank.Submit, late, deadline+grace)
	if err == nil && reply.GetResult() == pb.Result_RESULT_COMMITTED {
		s.wrong(tombstones, "Submit after Resolve returned RESULT_ABORTED, final: %s", answer(reply))
	}
	if d := s.balanceError(ctx, 0, s.from, s.top.Balance(s.from)-1); d != "" {
		s.wrong(tombstones, "Submit after Resolve returned RESULT_ABORTED, final: %s", d)
	}
	s.ok(tombstones)
	return nil
}

func (s *suite) resolve(ctx context.Context, q *pb.TransactionRequest) (*pb.ResolveReply, error) {
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return nil, err
	}
	return within(ctx, leader.bank.Resolve, &pb.ResolveRequest{
		Epoch: q.GetEpoch(), Topology: q.GetTopology(), ClientId: q.GetClientId(), Timestamp: q.GetTimestamp(),
		DoneBelow: q.GetDoneBelow(), From: q.GetTransfer().GetFrom(), DeadlineMs: q.GetDeadlineMs(),
	}, deadline+grace)
}

// streaming sends three transfers in one message, and then two reads.
func (s *suite) streaming(ctx context.Context) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, deadline+grace)
	defer cancel()
	batch := &pb.TransactionRequestBatch{}
	open := map[uint64]bool{}
	for range 3 {
		q := s.request(s.from, s.to, 1)
		batch.Requests = append(batch.Requests, q)
		open[q.GetTimestamp()] = true
	}
	stream, err := leader.bank.SubmitStream(ctx)
	if err == nil {
		if err = stream.Send(batch); err == io.EOF {
			err = nil // Recv returns the reason
		}
	}
	for err == nil && len(open) > 0 {
		var replies *pb.TransactionReplyBatch
		if replies, err = stream.Recv(); err != nil {
			break
		}
		for _, r := range replies.GetReplies() {
			if r.GetClientId() != s.client || !open[r.GetTimestamp()] {
				s.wrong(streams, "an answer to (%d, %d), which was not sent", r.GetClientId(), r.GetTimestamp())
			}
			if r.GetResult() != pb.Result_RESULT_COMMITTED {
				s.wrong(streams, "SubmitStream %s: %s", text(batch.GetRequests()[0]), answer(r))
			}
			delete(open, r.GetTimestamp())
		}
	}
	if err != nil {
		s.callFailed(streams, fmt.Sprintf("SubmitStream at node %s, %d of 3 requests unanswered", leader.id, len(open)), err)
	}
	s.ok(streams)
	s.readsOnStream(ctx, leader)
	return nil
}

// readsOnStream reads two items in one message.
func (s *suite) readsOnStream(ctx context.Context, leader *node) {
	asked := map[uint64]int64{7: s.from, 8: s.to}
	err := s.readStream(ctx, leader, asked, func(number uint64, r *pb.ReadReply) {
		want, known := s.balanceOf(ctx, 0, asked[number])
		switch {
		case r.GetResult() != pb.Result_RESULT_COMMITTED:
			s.wrong(readStreams, "ReadStream of item %d: %s", asked[number], answer(r))
		case known && r.GetBalance() != want:
			s.wrong(readStreams, "ReadStream of item %d: %d, Read returns %d", asked[number], r.GetBalance(), want)
		}
	})
	if err != nil {
		s.callFailed(readStreams, "ReadStream at node "+leader.id, err)
	}
	s.ok(readStreams)
}

// readStream reads items by number on a new stream and calls each for every answer.
func (s *suite) readStream(ctx context.Context, n *node, items map[uint64]int64, each func(number uint64, r *pb.ReadReply)) error {
	ctx, cancel := context.WithTimeout(ctx, shortDeadline+grace)
	defer cancel()
	stream, err := n.bank.ReadStream(ctx)
	if err != nil {
		return err
	}
	batch := &pb.ReadRequestBatch{Epoch: s.epoch, Topology: s.hash}
	open := map[uint64]bool{}
	for number, item := range items {
		batch.Reads = append(batch.Reads, &pb.NumberedRead{Number: number, Item: item, DeadlineMs: uint32(shortDeadline.Milliseconds())})
		open[number] = true
	}
	// Ignore the error of Send: Recv returns the reason.
	_ = stream.Send(batch)
	for len(open) > 0 {
		replies, err := stream.Recv()
		if err != nil {
			return fmt.Errorf("%d of %d reads unanswered: %w", len(open), len(items), err)
		}
		for _, r := range replies.GetReplies() {
			if !open[r.GetNumber()] {
				return fmt.Errorf("an answer to read %d, which was not sent", r.GetNumber())
			}
			delete(open, r.GetNumber())
			if each != nil {
				each(r.GetNumber(), r.GetReply())
			}
		}
	}
	return nil
}

// levels sends session and eventual reads to a follower, right after a transfer.
func (s *suite) levels(ctx context.Context) error {
	if err := s.begin(ctx); err != nil {
		return err
	}
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	followers := others(s.nodesOf(0), leader)
	if len(followers) == 0 {
		s.notApplicable("a cluster of one node has no followers", levels)
		return nil
	}
	item, follower := s.from, followers[0]
	before, after := s.top.Balance(item), s.top.Balance(item)-1
	r, err := s.submit(ctx, s.nodesOf(0), s.request(item, s.to, 1))
	if err != nil || r.GetResult() != pb.Result_RESULT_COMMITTED {
		return errNoTransfer
	}
	if r.GetIndex() == 0 {
		s.record(levels, Missing, "the answer to a transfer has no index that a session read could name")
		return nil
	}
	for _, level := range []pb.ReadLevel{pb.ReadLevel_READ_LEVEL_EVENTUAL, pb.ReadLevel_READ_LEVEL_SESSION} {
		q := &pb.ReadRequest{Epoch: s.epoch, Topology: s.hash, Item: item, Level: level, ClientId: s.client, After: r.GetIndex(), DeadlineMs: uint32(deadline.Milliseconds())}
		reply, err := within(ctx, follower.bank.Read, q, deadline+grace)
		what := fmt.Sprintf("%s of item %d at node %s", level, item, follower.id)
		switch got := reply.GetBalance(); {
		case err != nil:
			s.callFailed(levels, what, err)
			return nil
		case reply.GetResult() == pb.Result_RESULT_NOT_LEADER:
			s.record(levels, Missing, what+": "+answer(reply))
			return nil
		case reply.GetResult() != pb.Result_RESULT_COMMITTED:
			s.wrong(levels, "%s: %s", what, answer(reply))
		case got != after && (got != before || level == pb.ReadLevel_READ_LEVEL_SESSION):
			s.wrong(levels, "%s, after a transfer with index %d: %d, want %d", what, r.GetIndex(), got, after)
		}
	}
	s.ok(levels)
	return nil
}

// inspecting checks the optional calls on an idle bank.
func (s *suite) inspecting(ctx context.Context) error {
	q, err := s.prepare(ctx)
	if err != nil {
		return err
	}
	var cross *pb.TransactionRequest
	if len(s.items) > 1 {
		if far, committed := s.transferOne(ctx, crosses, 0, s.from, s.items[1][0]); committed {
			cross = far
		}
	}
	reportedIdle, err := s.awaitIdle(ctx)
	switch {
	case err != nil:
		s.wrong(quiet, "%v", err)
		return err
	case reportedIdle:
		s.ok(quiet)
	default:
		s.record(quiet, Missing, "no node reports quiet")
	}
	leader, err := s.leader(ctx, s.nodesOf(0))
	if err != nil {
		return err
	}
	s.checksums(ctx)
	ctx, cancel := context.WithTimeout(ctx, resetTimeout)
	defer cancel()
	s.logs(ctx, q)
	s.rows(ctx, leader, q)
	s.views(ctx, leader)
	s.locks(ctx)
	s.traces(ctx, leader)
	if cross == nil {
		s.notApplicable("no cross-shard transfer committed", timelines, performs)
		return nil
	}
	s.timelines(ctx, leader, cross)
	s.performance(ctx, leader)
	return nil
}

func (s *suite) checksums(ctx context.Context) {
	for c := range s.top.Clusters {
		var first *pb.StatusReply
		for _, n := range s.nodesOf(c) {
			st, err := n.status(ctx)
			switch {
			case err != nil:
				s.callFailed(checksums, "Status of node "+n.id, err)
				return
			case st.GetChecksum() == 0:
				s.record(checksums, Missing, "node "+n.id+" has no checksum")
				return
			case first == nil:
				first = st
			case st.GetAppliedIndex() == first.GetAppliedIndex() && st.GetChecksum() != first.GetChecksum():
				s.wrong(checksums, "at index %d, nodes %s and %s have checksums %016x and %016x",
					st.GetAppliedIndex(), first.GetNodeId(), n.id, first.GetChecksum(), st.GetChecksum())
			}
		}
	}
	s.ok(checksums)
}

// logs checks the entry of one transfer in all logs of its cluster.
func (s *suite) logs(ctx context.Context, q *pb.TransactionRequest) {
	var index uint64
	for i, n := range s.nodesOf(0) {
		var found *pb.LogEntry
		stream, err := n.inspect.Log(ctx, &pb.LogRequest{})
		err = rpc.Drain(stream, err, func(m *pb.LogReply) {
			for _, l := range m.GetEntries() {
				if l.GetClientId() == q.GetClientId() && l.GetTimestamp() == q.GetTimestamp() {
					found = l
				}
			}
		})
		switch {
		case err != nil:
			s.callFailed(logs, "Log of node "+n.id, err)
			return
		case found == nil:
			s.wrong(logs, "Log of node %s has no entry with client_id %d, timestamp %d", n.id, q.GetClientId(), q.GetTimestamp())
			return
		case found.GetStatus() != "E":
			s.wrong(logs, "Log of node %s: the entry of an applied transfer has status %q", n.id, found.GetStatus())
		case i > 0 && found.GetIndex() != index:
			s.wrong(logs, "the same transfer has index %d on %s and %d on %s", index, s.nodesOf(0)[0].id, found.GetIndex(), n.id)
		}
		index = found.GetIndex()
	}
	s.ok(logs)
}

func (s *suite) rows(ctx context.Context, n *node, q *pb.TransactionRequest) {
	reply, err := n.inspect.TransactionStatus(ctx, &pb.TransactionStatusRequest{})
	list := reply.GetRows()
	i := slices.IndexFunc(list, func(row *pb.TransactionStatusReply_Row) bool {
		return row.GetClientId() == q.GetClientId() && row.GetTimestamp() == q.GetTimestamp()
	})
	switch {
	case err != nil:
		s.callFailed(rows, "TransactionStatus of node "+n.id, err)
	case i < 0:
		s.wrong(rows, "TransactionStatus of node %s has no row with client_id %d, timestamp %d", n.id, q.GetClientId(), q.GetTimestamp())
	case list[i].GetStatus() != "E":
		s.wrong(rows, "TransactionStatus of node %s: status %q for an applied transfer", n.id, list[i].GetStatus())
	}
	s.ok(rows)
}

func (s *suite) views(ctx context.Context, leader *node) {
	reply, err := leader.inspect.Views(ctx, &pb.ViewsRequest{})
	own := func(v *pb.NewView) bool { return v.GetLeader() == leader.id && v.GetBallot() != "" }
	switch {
	case err != nil:
		s.callFailed(views, "Views of node "+leader.id, err)
	case len(reply.GetViews()) == 0:
		s.record(views, Missing, "Views of node "+leader.id+" is empty")
	case !slices.ContainsFunc(reply.GetViews(), own):
		s.wrong(views, "Views of node %s, which leads, names no view with it as leader and a ballot", leader.id)
	}
	s.ok(views)
}

func (s *suite) locks(ctx context.Context) {
	for _, n := range s.nodes {
		reply, err := n.inspect.Locks(ctx, &pb.LocksRequest{})
		if err != nil {
			s.callFailed(locks, "Locks of node "+n.id, err)
			return
		}
		for _, l := range reply.GetLocks() {
			s.wrong(locks, "Locks of node %s: item %d is locked by (%d, %d) for %d µs, but no request is in progress",
				n.id, l.GetItem(), l.GetClientId(), l.GetTimestamp(), l.GetHeldUs())
		}
	}
	s.ok(locks)
}

func (s *suite) timelines(ctx context.Context, leader *node, q *pb.TransactionRequest) {
	reply, err := leader.inspect.Timeline(ctx, &pb.TimelineRequest{ClientId: q.GetClientId(), Timestamp: q.GetTimestamp()})
	switch list := reply.GetTimelines(); {
	case err != nil:
		s.callFailed(timelines, "Timeline of node "+leader.id, err)
	case len(list) == 0:
		s.record(timelines, Missing, "Timeline of node "+leader.id+" is empty")
	default:
		if t := list[len(list)-1]; t.GetLockedUs() == 0 || t.GetReleasedUs() < t.GetLockedUs() {
			s.wrong(timelines, "Timeline of node %s: locked_us %d, released_us %d", leader.id, t.GetLockedUs(), t.GetReleasedUs())
		}
		s.ok(timelines)
	}
}

// trace starts or ends the recording of events at a node, and returns the answer as one
// message.
func (n *node) trace(ctx context.Context, record bool) (*pb.TraceReply, error) {
	all := &pb.TraceReply{}
	stream, err := n.inspect.Trace(ctx, &pb.TraceRequest{Record: record})
	err = rpc.Drain(stream, err, func(m *pb.TraceReply) {
		all.NowUs = max(all.NowUs, m.GetNowUs())
		all.Events = append(all.Events, m.GetEvents()...)
	})
	return all, err
}

func (s *suite) traces(ctx context.Context, leader *node) {
	if _, err := leader.trace(ctx, true); err != nil {
		s.callFailed(traces, "Trace of node "+leader.id, err)
		return
	}
	q := s.request(s.from, s.to, 1)
	if _, err := s.submit(ctx, s.nodesOf(0), q); err != nil {
		s.notApplicable("the transfer was not answered", traces)
		return
	}
	applies := func(e *pb.TraceEvent) bool {
		return e.GetKind() == "apply" && e.GetClientId() == q.GetClientId() && e.GetTimestamp() == q.GetTimestamp()
	}
	switch reply, err := leader.trace(ctx, false); {
	case err != nil:
		s.callFailed(traces, "Trace of node "+leader.id, err)
	case reply.GetNowUs() == 0:
		s.wrong(traces, "Trace of node %s has no now_us", leader.id)
	case !slices.ContainsFunc(reply.GetEvents(), applies):
		s.wrong(traces, "Trace of node %s has %d events, and none of kind apply with client_id %d, timestamp %d",
			leader.id, len(reply.GetEvents()), q.GetClientId(), q.GetTimestamp())
	}
	s.ok(traces)
}

func (s *suite) performance(ctx context.Context, leader *node) {
	reply, err := leader.inspect.Performance(ctx, &pb.PerformanceRequest{})
	switch {
	case err != nil:
		s.callFailed(performs, "Performance of node "+leader.id, err)
	case reply.GetLockHold().GetCount() == 0:
		s.record(performs, Missing, "lock_hold of node "+leader.id+" is empty")
	default:
		s.ok(performs)
	}
}
