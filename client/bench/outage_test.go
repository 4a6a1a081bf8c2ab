package bench

import (
	"context"
	"fmt"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/client/bench/workload"
	"paxbank/client/nodes/running/runningtest"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// symptom is what a node does during an outage.
type symptom struct {
	result   pb.Result
	err      error
	silent   bool
	executes bool // the transfer, whatever it answers
}

var symptoms = []symptom{
	{result: pb.Result_RESULT_UNAVAILABLE},
	{result: pb.Result_RESULT_NOT_LEADER},
	{result: pb.Result_RESULT_WRONG_EPOCH},
	{result: pb.Result_RESULT_UNKNOWN, executes: true},
	{result: pb.Result_RESULT_UNSPECIFIED, executes: true},
	{result: 77, executes: true},
	{err: status.Error(codes.Unavailable, "refused: disconnected")},
	{err: status.Error(codes.Internal, "broken"), executes: true},
	{silent: true, executes: true},
}

// outageNode commits everything, except between two times.
type outageNode struct {
	pb.UnimplementedBankServer
	from, until time.Time
	symptom     symptom
	executed    sync.Map // by client and timestamp
	commits     atomic.Int64
}

// work takes some time, and returns how to answer.
func (n *outageNode) work(ctx context.Context, transfers ...*pb.TransactionRequest) (pb.Result, error) {
	s := symptom{result: pb.Result_RESULT_COMMITTED, executes: true}
	if now := time.Now(); now.After(n.from) && now.Before(n.until) {
		s = n.symptom
	}
	for _, q := range transfers {
		if !s.executes {
			break
		}
		if _, again := n.executed.LoadOrStore([2]uint64{q.GetClientId(), q.GetTimestamp()}, true); !again {
			n.commits.Add(1)
		}
	}
	if s.silent {
		<-ctx.Done()
		return 0, ctx.Err()
	}
	time.Sleep(20 * time.Millisecond)
	return s.result, s.err
}

func (n *outageNode) Submit(ctx context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	result, err := n.work(ctx, q)
	return &pb.TransactionReply{Result: result}, err
}

func (n *outageNode) SubmitStream(s pb.Bank_SubmitStreamServer) error {
	for {
		batch, err := s.Recv()
		if err != nil {
			return err
		}
		result, err := n.work(s.Context(), batch.GetRequests()...)
		if err != nil {
			return err
		}
		out := &pb.TransactionReplyBatch{}
		for _, q := range batch.GetRequests() {
			out.Replies = append(out.Replies, &pb.TransactionReply{ClientId: q.GetClientId(), Timestamp: q.GetTimestamp(), Result: result})
		}
		if err := s.Send(out); err != nil {
			return err
		}
	}
}

func (n *outageNode) Read(ctx context.Context, _ *pb.ReadRequest) (*pb.ReadReply, error) {
	result, err := n.work(ctx)
	return &pb.ReadReply{Result: result}, err
}

func (n *outageNode) ReadStream(s pb.Bank_ReadStreamServer) error {
	reads := readNode{onStream: func(int, *pb.NumberedRead) (*pb.ReadReply, error) { return n.Read(s.Context(), nil) }}
	return reads.ReadStream(s)
}

func (n *outageNode) Resolve(_ context.Context, q *pb.ResolveRequest) (*pb.ResolveReply, error) {
	if executed, _ := n.executed.LoadOrStore([2]uint64{q.GetClientId(), q.GetTimestamp()}, false); executed == true {
		return &pb.ResolveReply{Result: pb.Result_RESULT_COMMITTED}, nil
	}
	return &pb.ResolveReply{Result: pb.Result_RESULT_ABORTED}, nil
}

// bankInMemory connects to one node without a socket, so that time can be virtual.
func bankInMemory(t *testing.T, n pb.BankServer) *bank {
	t.Helper()
	var network runningtest.Network
	server := grpc.NewServer(grpc.WaitForHandlers(true))
	pb.RegisterBankServer(server, n)
	go server.Serve(network.Listen("n1:1"))
	t.Cleanup(server.Stop)

	one, err := topology.Uniform(1, 1, 100, 10)
	if err != nil {
		t.Fatal(err)
	}
	one.Clusters[0].Nodes[0].Address = "n1:1"
	b, err := connect(one, network.Access())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(b.close)
	return b
}

// dueOf counts the operations that a load has to measure.
func dueOf(l *load) (due int64) {
	if l.transactions > 0 {
		return l.transactions
	}
	a := workload.NewArrivals(l.rate, !l.constant, l.seed)
	for at := time.Duration(a.Next()); at < l.warmup+l.duration; at = time.Duration(a.Next()) {
		if at >= l.warmup {
			due++
		}
	}
	return due
}

// Under any outage, each operation that was due is counted once, none commits long after its deadline, and none that
// the bank has executed is taken for failed.
func TestCountsAddUpUnderAnyOutage(t *testing.T) {
	for seed := range testenv.Seeds(t, 6) * len(symptoms) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { countUnderOutage(t, seed) })
		})
	}
}

func countUnderOutage(t *testing.T, seed int) {
	rng := rand.New(rand.NewPCG(uint64(seed), 0))
	upTo := func(d time.Duration) time.Duration { return time.Duration(rng.Int64N(int64(d))) }
	l := load{
		mix: workload.Mix{Reads: float64(rng.IntN(2)) / 3}, clients: 2, inflight: 1 << (2 * rng.IntN(4)), unary: seed%2 == 0, seed: uint64(seed),
		rate: 20, warmup: upTo(time.Second), duration: 2 * time.Second, deadline: 100*time.Millisecond + upTo(time.Second),
	}
	if rng.IntN(3) == 0 { // a number of transactions, in an open or a closed loop
		l.transactions, l.rate, l.warmup = 16, float64(10*rng.IntN(2)), 0
	}
	n := &outageNode{from: time.Now().Add(upTo(time.Second) - time.Second/4), symptom: symptoms[seed%len(symptoms)]}
	n.until = n.from.Add([]time.Duration{upTo(3 * time.Second), time.Hour}[rng.IntN(2)])

	e := newEngine(l, bankInMemory(t, n))
	if err := e.run(t.Context(), hooks{begin: func() {}, end: func() {}}); err != nil {
		t.Errorf("%+v: %v", l, err)
	}
	all, counted := e.result(), e.notStarted
	for k := range workload.Kinds {
		c := countsOf(&all.counts[k])
		counted += c.definite() + c.Unknown
	}
	if counted != dueOf(&l) {
		t.Errorf("%d operations are counted, and %d were due", counted, dueOf(&l))
	}
	if slowest := time.Duration(all.joint().Max()) * time.Microsecond; slowest > l.deadline+deadlineGrace+deadlineTicks*tickInterval {
		t.Errorf("an operation committed after %s, with a deadline of %s", slowest, l.deadline)
	}
	if all.commits[0] != n.commits.Load() {
		t.Errorf("%d transfers are known to have committed, and the bank executed %d", all.commits[0], n.commits.Load())
	}
}
