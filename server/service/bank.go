package service

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "paxbank/proto/paxbank/v1"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/replica"
)

// The limits of the Bank service.
const (
	// defaultDeadline applies to requests without a deadline.
	defaultDeadline = 5 * time.Second
	// answerGrace is how long a call waits for its answer after its deadline. The
	// replica answers by the deadline, unless the process is overloaded.
	answerGrace = 3 * time.Second
)

// deadline returns the deadline of a request that arrives now and may take ms
// milliseconds.
func (inc *incarnation) deadline(now ids.Time, ms uint32) ids.Time {
	d := ids.Duration(ms) * replica.Millisecond
	if d == 0 {
		d = ids.Duration(defaultDeadline)
	}
	return now + ids.Time(min(d, inc.limits.MaxDeadline))
}

// mismatch returns why a request for another topology or epoch is refused, or "".
func (inc *incarnation) mismatch(node string, epoch, topology uint64) string {
	switch {
	case topology != 0 && topology != inc.hash:
		return fmt.Sprintf("%s belongs to topology %016x, the request to %016x", node, inc.hash, topology)
	case epoch != inc.epoch:
		return fmt.Sprintf("%s is in epoch %d, the request in epoch %d", node, inc.epoch, epoch)
	}
	return ""
}

// submitEvent converts a request to an event. If the request is invalid, it returns the
// answer instead.
func (n *Node) submitEvent(inc *incarnation, now ids.Time, q *submitRequest) (e replica.Event, refused *submitReply) {
	refuse := func(r pb.Result, message string) (replica.Event, *submitReply) {
		return replica.Event{}, &submitReply{request: q.request, result: r, final: r == pb.Result_RESULT_INVALID, message: message, epoch: inc.epoch}
	}
	if why := inc.mismatch(n.opts.ID, q.epoch, q.topology); why != "" {
		return refuse(pb.Result_RESULT_WRONG_EPOCH, why)
	}
	switch {
	case q.request.Client == 0:
		return refuse(pb.Result_RESULT_INVALID, "client_id is missing")
	case q.request.Timestamp == 0:
		return refuse(pb.Result_RESULT_INVALID, "timestamp is missing; timestamps begin at 1")
	case !q.hasTransfer:
		return refuse(pb.Result_RESULT_INVALID, "transfer is missing")
	}
	return replica.Event{
		Kind:      replica.EventSubmit,
		Request:   q.request,
		DoneBelow: q.doneBelow,
		Since:     q.since,
		Version:   q.version,
		Transfer:  q.transfer,
		Deadline:  inc.deadline(now, q.deadlineMillis),
	}, nil
}

// reply converts the answer to a transfer.
func (inc *incarnation) reply(request ids.Request, a *replica.Answer) submitReply {
	return submitReply{request: request, result: pb.Result(a.Outcome), final: a.Final,
		message: a.Message, leader: inc.nodeName(a.Leader), epoch: inc.epoch, moved: inc.moved(a), index: a.Index, peerIndex: a.PeerIndex}
}

// moved returns where an item is, if the answer is that it has moved, or depends on that.
func (inc *incarnation) moved(a *replica.Answer) (m moved) {
	switch {
	case a.Outcome == bank.OutcomeMoved:
		return moved{inc.clusterName(a.Place.Cluster), a.Place.Version, a.AskedVersion}
	case a.Outcome != bank.OutcomeCommitted:
		return m
	case a.PeerMoved:
		m.cluster = inc.clusterName(a.Place.Cluster)
	}
	m.version = a.Place.Version
	return m
}

func (inc *incarnation) clusterName(c ids.Cluster) string { return inc.topo.Clusters[c].ID }

// readReply converts the answer to a read.
func (inc *incarnation) readReply(a *replica.Answer) readReply {
	r := readReply{result: pb.Result(a.Outcome), balance: a.Balance, message: a.Message, leader: inc.nodeName(a.Leader), epoch: inc.epoch,
		index: a.Index, moved: inc.moved(a)}
	if a.Outcome == bank.OutcomeUnknown {
		r.result = pb.Result_RESULT_UNAVAILABLE // a read changes nothing, so its outcome is never unknown
	}
	return r
}

// queueFull is the message of a request that the event loop's queue has no room for.
func queueFull(node string) string {
	return fmt.Sprintf("%s has too many requests waiting; nothing was proposed", node)
}

// call submits one event to the event loop and waits for its answer.
func (n *Node) call(ctx context.Context, inc *incarnation, e replica.Event) (replica.Answer, error) {
	w := unaryWaiters.Get().(*unaryWaiter)
	w.event[0] = e
	if !inc.loop.submit(submission{w.call, w.event[:]}) {
		return replica.Answer{Outcome: bank.OutcomeUnavailable, Message: queueFull(n.opts.ID)}, nil
	}

	r := n.waiters.await(ctx, w, e.Deadline+ids.Time(answerGrace), n.now)
	if r.err == errOverdue {
		return replica.Answer{Outcome: bank.OutcomeUnknown,
			Message: fmt.Sprintf("timed out waiting for an answer of %s, %v after the deadline", n.opts.ID, answerGrace)}, nil
	}
	if _, isStatus := status.FromError(r.err); !isStatus { // nil counts as a status
		return replica.Answer{}, status.Error(codes.Unavailable, r.err.Error())
	}
	return r.answer, r.err
}

// Submit implements Bank.
func (n *Node) Submit(ctx context.Context, req *pb.TransactionRequest) (*pb.TransactionReply, error) {
	inc, err := n.configured(codes.Unavailable)
	if err != nil {
		return nil, err
	}
	q := submitRequestOf(req)
	e, refused := n.submitEvent(inc, n.now(), &q)
	if refused != nil {
		return refused.proto(), nil
	}
	a, err := n.call(ctx, inc, e)
	if err != nil {
		return nil, err
	}
	r := inc.reply(e.Request, &a)
	return r.proto(), nil
}

// readLevels are the levels as the replica knows them. A leader that a majority has
// confirmed answers linearisably, which quorum allows.
var readLevels = map[pb.ReadLevel]replica.ReadLevel{
	pb.ReadLevel_READ_LEVEL_UNSPECIFIED:  replica.ReadLinearizable,
	pb.ReadLevel_READ_LEVEL_LINEARIZABLE: replica.ReadLinearizable,
	pb.ReadLevel_READ_LEVEL_QUORUM:       replica.ReadLinearizable,
	pb.ReadLevel_READ_LEVEL_SESSION:      replica.ReadSession,
	pb.ReadLevel_READ_LEVEL_EVENTUAL:     replica.ReadEventual,
}

// Read implements Bank.
func (n *Node) Read(ctx context.Context, req *pb.ReadRequest) (*pb.ReadReply, error) {
	inc, err := n.configured(codes.Unavailable)
	if err != nil {
		return nil, err
	}
	if why := inc.mismatch(n.opts.ID, req.GetEpoch(), req.GetTopology()); why != "" {
		return &pb.ReadReply{Result: pb.Result_RESULT_WRONG_EPOCH, Message: why, Epoch: inc.epoch}, nil
	}
	level, ok := readLevels[req.GetLevel()]
	if !ok {
		return &pb.ReadReply{Result: pb.Result_RESULT_INVALID, Message: noLevel(req.GetLevel()), Epoch: inc.epoch}, nil
	}
	a, err := n.call(ctx, inc, replica.Event{Kind: replica.EventRead, Item: req.GetItem(), Deadline: inc.deadline(n.now(), req.GetDeadlineMs()),
		Level: level, After: req.GetAfter()})
	if err != nil {
		return nil, err
	}
	r := inc.readReply(&a)
	return r.proto(), nil
}

func noLevel(l pb.ReadLevel) string { return fmt.Sprintf("there is no read level %d", l) }

// Resolve implements Bank.
func (n *Node) Resolve(ctx context.Context, req *pb.ResolveRequest) (*pb.ResolveReply, error) {
	inc, err := n.configured(codes.Unavailable)
	if err != nil {
		return nil, err
	}
	if why := inc.mismatch(n.opts.ID, req.GetEpoch(), req.GetTopology()); why != "" {
		return &pb.ResolveReply{Result: pb.Result_RESULT_WRONG_EPOCH, Message: why, Epoch: inc.epoch}, nil
	}
	if req.GetClientId() == 0 || req.GetTimestamp() == 0 {
		return &pb.ResolveReply{Result: pb.Result_RESULT_INVALID, Final: true, Message: "client_id or timestamp is missing", Epoch: inc.epoch}, nil
	}
	a, err := n.call(ctx, inc, replica.Event{
		Kind:      replica.EventResolve,
		Request:   ids.Request{Client: req.GetClientId(), Timestamp: req.GetTimestamp()},
		DoneBelow: req.GetDoneBelow(),
		Since:     req.GetSince(),
		Item:      req.GetFrom(),
		Version:   req.GetItemVersion(),
		Deadline:  inc.deadline(n.now(), req.GetDeadlineMs()),
	})
	if err != nil {
		return nil, err
	}
	m := inc.moved(&a)
	return &pb.ResolveReply{Result: pb.Result(a.Outcome), Final: a.Final, Message: a.Message,
		Leader: inc.nodeName(a.Leader), Epoch: inc.epoch, Cluster: m.cluster, ItemVersion: m.version, AskedVersion: m.asked}, nil
}
