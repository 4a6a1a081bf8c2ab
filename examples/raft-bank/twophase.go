package main

import (
	"context"
	"encoding/json"
	"log"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/types/known/wrapperspb"

	pb "paxbank/proto/paxbank/v1"
)

const (
	callTimeout     = time.Second
	prepareLockWait = 500 * time.Millisecond // ends deadlocks between clusters
)

// drive starts the coordinator of a transfer, unless it is running.
func (r *replica) drive(id string, deadline time.Time) <-chan struct{} {
	v, running := r.driving.LoadOrStore(id, make(chan struct{}))
	done := v.(chan struct{})
	if !running {
		go func() {
			defer close(done)
			defer r.driving.Delete(id)
			r.coordinate(id, deadline)
		}()
	}
	return done
}

func (r *replica) coordinate(id string, deadline time.Time) {
	rec, open := r.state.request(id)
	if !open {
		return
	}
	other := r.cfg.owner(rec.T.To)
	if rec.Result == undecided {
		wait := time.Until(deadline) * 9 / 10
		if *prepareTimeout > 0 {
			wait = min(wait, *prepareTimeout)
		}
		ctx, cancel := context.WithTimeout(r.ctx, wait)
		yes, err := r.ask(ctx, other, command{Op: opPrepare, ID: id, T: rec.T})
		cancel()
		if !yes {
			log.Printf("abort %v: vote of %s: %v", rec.T, other.Id, err)
		}
		if _, err := r.propose(r.ctx, command{Op: opDecide, ID: id, Commit: yes}, 0); err != nil {
			return
		}
		rec, _ = r.state.request(id) // the first decision in the log counts
	}
	if _, err := r.ask(r.ctx, other, command{Op: opFinish, ID: id, Commit: rec.Result == pb.Result_RESULT_COMMITTED}); err == nil {
		r.propose(r.ctx, command{Op: opEnd, ID: id}, 0)
	}
}

type peerMessage struct {
	Epoch   uint64
	Command command
}

// ask tries the nodes of a cluster in turn, until its leader has applied the command.
func (r *replica) ask(ctx context.Context, cluster *pb.Cluster, c command) (bool, error) {
	data, _ := json.Marshal(peerMessage{r.cfg.Epoch, c})
	first, _ := r.leaders.LoadOrStore(cluster.Id, 0)
	for i := 0; ; i++ {
		at := (first.(int) + i) % len(cluster.Nodes)
		var yes wrapperspb.BoolValue
		call, cancel := context.WithTimeout(ctx, callTimeout)
		err := r.peers[cluster.Nodes[at].Id].Invoke(call, "/raftbank.Peer/Step", wrapperspb.String(string(data)), &yes)
		cancel()
		if err == nil {
			r.leaders.Store(cluster.Id, at)
			return yes.Value, nil
		}
		if ctx.Err() != nil || !r.ready() {
			return false, err
		}
		if (i+1)%len(cluster.Nodes) == 0 {
			time.Sleep(50 * time.Millisecond)
		}
	}
}

var peerService = grpc.ServiceDesc{
	ServiceName: "raftbank.Peer",
	HandlerType: (*any)(nil),
	Methods:     []grpc.MethodDesc{{MethodName: "Step", Handler: participate}},
}

func participate(srv any, ctx context.Context, decode func(any) error, _ grpc.UnaryServerInterceptor) (any, error) {
	var in wrapperspb.StringValue
	var m peerMessage
	if err := decode(&in); err != nil {
		return nil, err
	}
	if err := json.Unmarshal([]byte(in.Value), &m); err != nil {
		return nil, err
	}
	r := srv.(*node).replica.Load()
	if r == nil || r.cfg.Epoch != m.Epoch || !r.ready() {
		return nil, status.Error(codes.Unavailable, "not the leader")
	}
	v, err := r.propose(ctx, m.Command, prepareLockWait)
	return wrapperspb.Bool(v == accepted), err
}
