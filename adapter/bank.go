package adapter

import (
	"context"
	"errors"
	"fmt"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "paxbank/proto/paxbank/v1"
)

// defaultDeadline is that of requests without one.
const defaultDeadline = 5 * time.Second

const notReturned = "Transfer has not returned before the deadline"

// request names a transfer.
type request struct{ client, timestamp uint64 }

// call is a transfer that was sent to this node, once or several times.
type call struct {
	Transfer
	done   chan struct{} // closed when reply is known
	result pb.Result
	text   string
}

func (c *call) ended() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

type bank struct {
	pb.UnimplementedBankServer
	*adapter
}

// serving returns why a request cannot be served here: an error if the node is disconnected, or a
// result. The context ends when the node is disconnected.
func (a *adapter) serving(ctx context.Context, epoch, topology uint64, deadlineMS uint32) (_ context.Context, _ context.CancelFunc, refusal pb.Result, leader string, err error) {
	a.mu.Lock()
	live, connected := a.live, a.connected
	wrong := epoch != a.epoch || topology != 0 && topology != a.hash
	a.mu.Unlock()
	if !live {
		return nil, nil, 0, "", status.Errorf(codes.Unavailable, "refused: %s is not live", a.id)
	}
	limit := time.Duration(deadlineMS) * time.Millisecond
	if limit == 0 {
		limit = defaultDeadline
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	stop := context.AfterFunc(connected, cancel)
	end := func() {
		stop()
		cancel()
	}
	if wrong {
		return ctx, end, pb.Result_RESULT_WRONG_EPOCH, "", nil
	}
	st, err := a.status(ctx)
	switch {
	case err != nil:
		end()
		return nil, nil, 0, "", err
	case a.standIn(st.Leader) != "": // the request may be what starts an election
		st.Leader = ""
	case st.Leader == "":
		refusal = pb.Result_RESULT_UNAVAILABLE
	case st.Leader != a.id:
		refusal = pb.Result_RESULT_NOT_LEADER
	}
	return ctx, end, refusal, st.Leader, nil
}

func (s bank) Submit(ctx context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	reply := &pb.TransactionReply{ClientId: q.GetClientId(), Timestamp: q.GetTimestamp()}
	answer := func(r pb.Result, final bool, text string) (*pb.TransactionReply, error) {
		reply.Result, reply.Success, reply.Final, reply.Message, reply.Epoch = r, r == pb.Result_RESULT_COMMITTED, final, text, s.now()
		return reply, nil
	}
	ctx, cancel, refusal, leader, err := s.serving(ctx, q.GetEpoch(), q.GetTopology(), q.GetDeadlineMs())
	if err != nil {
		return nil, err
	}
	defer cancel()
	if refusal == pb.Result_RESULT_WRONG_EPOCH {
		return answer(refusal, false, "")
	}
	t := Transfer{Client: q.GetClientId(), Timestamp: q.GetTimestamp(), From: q.GetTransfer().GetFrom(), To: q.GetTransfer().GetTo(), Amount: q.GetTransfer().GetAmount()}
	if why := s.invalid(&t); why != "" {
		return answer(pb.Result_RESULT_INVALID, true, why)
	}
	if reply.Leader = leader; refusal != 0 {
		return answer(refusal, false, "")
	}
	name := request{t.Client, t.Timestamp}
	s.mu.Lock()
	connected, contact := s.connected, s.contact(s.config.Of(t.To))
	c, known := s.calls[name]
	if !known {
		c = &call{Transfer: t, done: make(chan struct{})}
		s.calls[name] = c
	}
	for old := range s.calls {
		if old.client == t.Client && old.timestamp < q.GetDoneBelow() {
			delete(s.calls, old)
		}
	}
	s.mu.Unlock()
	if c.Transfer != t {
		return answer(pb.Result_RESULT_INVALID, true, "another transfer has this client_id and timestamp")
	}
	if !known {
		deadline, _ := ctx.Deadline()
		t.Contact = contact // no part of what a resend has to repeat
		go s.execute(connected, deadline, c, t)
	}
	select {
	case <-c.done:
	case <-ctx.Done():
		select {
		case <-c.done:
		case <-s.gone():
			return nil, status.Errorf(codes.Unavailable, "%s was disconnected", s.id)
		default:
			return answer(pb.Result_RESULT_UNKNOWN, false, notReturned)
		}
	}
	return answer(c.result, c.result == pb.Result_RESULT_COMMITTED || c.result == pb.Result_RESULT_FAILED, c.text)
}

func (a *adapter) now() uint64 {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.epoch
}

func (a *adapter) gone() <-chan struct{} {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.connected.Done()
}

// execute has the node execute a transfer, once. It goes on when the client hangs up, so that a
// resend gets the outcome.
func (a *adapter) execute(connected context.Context, deadline time.Time, c *call, t Transfer) {
	ctx, cancel := context.WithDeadline(connected, deadline)
	defer cancel()
	defer close(c.done)
	defer func() {
		if p := recover(); p != nil {
			c.result, c.text = pb.Result_RESULT_UNKNOWN, fmt.Sprint(Prefix, "Transfer: panic: ", p)
		}
	}()
	committed, err := a.node.Transfer(ctx, t)
	switch reason, failed := errors.AsType[Reason](err); {
	case failed && !committed:
		c.result, c.text = pb.Result_RESULT_FAILED, string(reason)
	case errors.Is(err, ErrRefused):
		c.result, c.text = pb.Result_RESULT_UNAVAILABLE, err.Error()
		a.mu.Lock()
		delete(a.calls, request{c.Client, c.Timestamp}) // it may be sent again
		a.mu.Unlock()
	case err != nil && errors.Is(err, ctx.Err()): // silence, and no error of the bank
		c.result, c.text = pb.Result_RESULT_UNKNOWN, notReturned
	case err != nil && !failed:
		c.result, c.text = pb.Result_RESULT_UNKNOWN, Prefix+"Transfer: "+err.Error()
	case committed:
		c.result = pb.Result_RESULT_COMMITTED
	default:
		c.result = pb.Result_RESULT_FAILED
	}
}

// invalid returns why a transfer can never be executed, or "".
func (a *adapter) invalid(t *Transfer) string {
	c := a.configured()
	switch own := c.Of(t.From); {
	case t.Client == 0 || t.Timestamp == 0:
		return "client_id and timestamp are needed"
	case t.Amount <= 0 || t.From == t.To:
		return "a transfer moves a positive amount from one item to another"
	case own == nil || c.Of(t.To) == nil:
		return "no such item"
	case own.ID != c.Cluster:
		return "cluster " + own.ID + " owns the sender's item"
	}
	return ""
}

// Read answers with the balance that the leader stores, once no transfer of the item is in progress.
func (s bank) Read(ctx context.Context, q *pb.ReadRequest) (*pb.ReadReply, error) {
	ctx, cancel, refusal, leader, err := s.serving(ctx, q.GetEpoch(), q.GetTopology(), q.GetDeadlineMs())
	if err != nil {
		return nil, err
	}
	defer cancel()
	reply := &pb.ReadReply{Result: refusal, Leader: leader, Epoch: s.now()}
	s.mu.Lock()
	own := s.config.Of(q.GetItem())
	valid := own != nil && own.ID == s.config.Cluster
	majority := s.inMajority()
	var wait []*call
	for _, c := range s.calls {
		if (c.From == q.GetItem() || c.To == q.GetItem()) && !c.ended() {
			wait = append(wait, c)
		}
	}
	s.mu.Unlock()
	switch {
	case refusal == pb.Result_RESULT_WRONG_EPOCH:
		return reply, nil
	case !valid:
		reply.Result, reply.Message = pb.Result_RESULT_INVALID, "no such item here"
		return reply, nil
	case !majority:
		reply.Result, reply.Leader, reply.Message = pb.Result_RESULT_UNAVAILABLE, "", "no majority of the cluster is live"
		return reply, nil
	case refusal != 0:
		return reply, nil
	}
	for _, c := range wait {
		select {
		case <-c.done:
		case <-ctx.Done():
			reply.Result, reply.Message = pb.Result_RESULT_UNAVAILABLE, "a transfer of the item is still in progress"
			return reply, nil
		}
	}
	balances, err := s.balances(ctx)
	if err != nil {
		return nil, err
	}
	reply.Result, reply.Balance = pb.Result_RESULT_COMMITTED, balances(q.GetItem())
	return reply, nil
}
