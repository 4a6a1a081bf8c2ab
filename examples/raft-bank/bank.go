package main

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "paxbank/proto/paxbank/v1"
)

const defaultDeadline = 5 * time.Second

var errRefused = status.Error(codes.Unavailable, "refused: the node is disconnected")

type bankService struct {
	pb.UnimplementedBankServer
	*node
}

func within(ctx context.Context, ms uint32) (context.Context, context.CancelFunc) {
	if ms == 0 {
		return context.WithTimeout(ctx, defaultDeadline)
	}
	return context.WithTimeout(ctx, time.Duration(ms)*time.Millisecond)
}

func (r *replica) name(client, timestamp uint64) string {
	return fmt.Sprintf("%s/%x/%d", r.cfg.cluster.Id, client, timestamp)
}

// admit says why this node does not serve a request, or returns undecided if it does.
func (r *replica) admit(epoch, topology uint64, item int64, valid bool) (result pb.Result, leader string) {
	switch leader = r.leader(); {
	case epoch != r.cfg.Epoch || topology != 0 && topology != r.cfg.fingerprint:
		return pb.Result_RESULT_WRONG_EPOCH, ""
	case !valid || !r.cfg.has(item):
		return pb.Result_RESULT_INVALID, ""
	case !r.ready():
		return pb.Result_RESULT_NOT_LEADER, leader
	}
	return undecided, ""
}

// settle logs a request and waits for its outcome.
func (r *replica) settle(ctx context.Context, c command) (result pb.Result, final bool, why string) {
	deadline, _ := ctx.Deadline()
	switch v, err := r.propose(ctx, c, time.Until(deadline)*9/10); {
	case err != nil:
		return pb.Result_RESULT_UNKNOWN, false, err.Error()
	case v == locked:
		return pb.Result_RESULT_ABORTED, false, errLocked.Error()
	case v == rejected:
		return pb.Result_RESULT_INVALID, true, "the name belongs to another transfer"
	}
	rec, _ := r.state.request(c.ID)
	if rec.Result == undecided {
		var decided <-chan struct{}
		if *answerEarly {
			_, decided = r.state.peek(rec.T.From) // the decision unlocks the sender
		}
		select {
		case <-decided:
		case <-r.drive(c.ID, deadline):
		case <-time.After(time.Until(deadline) * 95 / 100):
		}
		rec, _ = r.state.request(c.ID)
	}
	if rec.Result == undecided {
		return pb.Result_RESULT_UNKNOWN, false, "not decided yet"
	}
	return rec.Result, true, ""
}

func (b bankService) Submit(ctx context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	r := b.replica.Load()
	if r == nil {
		return nil, errRefused
	}
	ctx, cancel := within(ctx, q.DeadlineMs)
	defer cancel()
	t := transfer{q.Transfer.GetFrom(), q.Transfer.GetTo(), q.Transfer.GetAmount()}
	valid := t.Amount > 0 && t.From != t.To && r.cfg.owner(t.To) != nil && q.ClientId != 0 && q.Timestamp != 0
	a := &pb.TransactionReply{ClientId: q.ClientId, Timestamp: q.Timestamp, Epoch: r.cfg.Epoch}
	a.Result, a.Leader = r.admit(q.Epoch, q.Topology, t.From, valid)
	a.Final = a.Result == pb.Result_RESULT_INVALID
	if a.Result == undecided {
		a.Result, a.Final, a.Message = r.settle(ctx, command{Op: opSubmit, ID: r.name(q.ClientId, q.Timestamp), T: t})
	}
	a.Success = a.Result == pb.Result_RESULT_COMMITTED
	return a, nil
}

func (b bankService) Resolve(ctx context.Context, q *pb.ResolveRequest) (*pb.ResolveReply, error) {
	r := b.replica.Load()
	if r == nil {
		return nil, errRefused
	}
	ctx, cancel := within(ctx, q.DeadlineMs)
	defer cancel()
	a := &pb.ResolveReply{Epoch: r.cfg.Epoch}
	if a.Result, a.Leader = r.admit(q.Epoch, q.Topology, q.From, true); a.Result == undecided {
		a.Result, a.Final, a.Message = r.settle(ctx, command{Op: opResolve, ID: r.name(q.ClientId, q.Timestamp)})
	}
	return a, nil
}

func (b bankService) Read(ctx context.Context, q *pb.ReadRequest) (*pb.ReadReply, error) {
	r := b.replica.Load()
	if r == nil {
		return nil, errRefused
	}
	ctx, cancel := within(ctx, q.DeadlineMs)
	defer cancel()
	a := &pb.ReadReply{Epoch: r.cfg.Epoch}
	if a.Result, a.Leader = r.admit(q.Epoch, q.Topology, q.Item, true); a.Result != undecided {
		return a, nil
	}
	var confirmed raft.Future
	if *logReads {
		confirmed = r.raft.Barrier(0)
	} else {
		confirmed = r.raft.VerifyLeader()
	}
	err := r.await(ctx, confirmed)
	if err == nil {
		a.Balance, err = r.unlocked(ctx, q.Item)
	}
	switch err {
	case nil:
		a.Result = pb.Result_RESULT_COMMITTED
	case raft.ErrNotLeader, raft.ErrLeadershipLost:
		a.Result, a.Leader = pb.Result_RESULT_NOT_LEADER, r.leader()
	default:
		a.Result, a.Message = pb.Result_RESULT_UNAVAILABLE, err.Error()
	}
	return a, nil
}
