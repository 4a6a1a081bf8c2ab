package laws

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "paxbank/proto/paxbank/v1"
)

// This file has the calls of a node of the model bank.

func (n *modelNode) Configure(_ context.Context, q *pb.ConfigureRequest) (*pb.ConfigureReply, error) {
	defer n.bank.enter()()
	if n.ended {
		return nil, status.Error(codes.Unavailable, "connection refused")
	}
	if q.Epoch != n.bank.epoch {
		n.bank.reset(q.Epoch)
	}
	n.live = false
	return &pb.ConfigureReply{Topology: 1, Epoch: q.Epoch}, nil
}

func (n *modelNode) SetLive(_ context.Context, q *pb.SetLiveRequest) (*pb.SetLiveReply, error) {
	defer n.bank.enter()()
	n.live = q.Live
	n.cluster.hadMajority = n.cluster.hadMajority || n.canLead()
	return &pb.SetLiveReply{WantsRoster: n.bank.adapter}, nil
}

func (n *modelNode) leader() string {
	if !n.cluster.leader.reaches(n) {
		return ""
	}
	return n.cluster.leader.id
}

func (n *modelNode) Status(context.Context, *pb.StatusRequest) (*pb.StatusReply, error) {
	b := n.bank
	time.Sleep(n.silence())
	leave := b.enter()
	index, heldUp := uint64(n.applied), n.heldUp()
	if b.hidesIndex && !n.live {
		index = 0
	}
	st := &pb.StatusReply{
		NodeId: n.id, Epoch: b.epoch, Live: n.live, Leader: n.leader(), Ready: n.leader() == n.id,
		Quiet:     !b.replays && !time.Now().Before(n.cluster.queued), // it promises that all is on disk
		LastIndex: index, CommitIndex: index, AppliedIndex: index,
	}
	if st.Ready && time.Now().Before(n.cluster.finished) {
		st.Decided = 1
	}
	if b.lateLock > 0 && index > 0 && time.Since(n.cluster.firstUsed) > b.lateLock {
		st.Locks = 1
	}
	if b.locking != nil {
		n.addOptionalFields(st)
	}
	leave()
	if heldUp {
		time.Sleep(b.status)
	}
	if b.locking != nil {
		time.Sleep(b.locking.statusTakes)
		if b.locking.underLoad() {
			time.Sleep(300 * time.Millisecond)
		}
	}
	return st, nil
}

// silence returns for how much longer the node answers no call of Status.
func (n *modelNode) silence() time.Duration {
	defer n.bank.enter()()
	if n.id != "n2" || n.bank.silentUntil == 0 || n.cluster.firstUsed.IsZero() {
		return 0
	}
	return time.Until(n.cluster.firstUsed.Add(n.bank.silentUntil))
}

// admit returns no result if the node may serve a request.
func (n *modelNode) admit() (pb.Result, error) {
	switch {
	case !n.live:
		return 0, status.Error(codes.Unavailable, "refused: disconnected")
	case n.leader() == "" && !n.canLead():
		return pb.Result_RESULT_UNAVAILABLE, nil
	case n.leader() != n.id:
		return pb.Result_RESULT_NOT_LEADER, nil
	}
	return 0, nil
}

// awaitTurn queues a request at the leader. It refuses one that a reset has overtaken.
func (n *modelNode) awaitTurn() error {
	leave := n.bank.enter()
	epoch := n.bank.epoch
	var wait time.Duration
	if c := n.cluster; c.leader == n {
		wait = max(0, time.Until(c.queued)) + n.bank.queue
		c.queued = time.Now().Add(wait)
	}
	leave()
	time.Sleep(wait)
	defer n.bank.enter()()
	if n.bank.epoch != epoch {
		return status.Error(codes.FailedPrecondition, "refused: an old epoch")
	}
	return nil
}

// operation is a transfer or a move.
type operation struct {
	name                [2]uint64
	deadlineMs, version uint32
	item, cost          int64
	other               func() *modelCluster
	// apply changes the balances of the two clusters, which may be the same.
	apply func(own, other map[int64]int64)
}

func (n *modelNode) Submit(_ context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	if n.bank.locking != nil {
		return n.serveWithLocks(q)
	}
	t := q.Transfer
	return n.serve(&operation{
		name: [2]uint64{q.ClientId, q.Timestamp}, deadlineMs: q.DeadlineMs, version: q.ItemVersion, item: t.From, cost: t.Amount,
		other: func() *modelCluster { return n.bank.owner(t.To) },
		apply: func(own, other map[int64]int64) {
			if t.Amount != droppedAmount || !n.bank.drops[t.From] {
				own[t.From] -= t.Amount
			}
			if t.Amount != droppedAmount || !n.bank.drops[t.To] {
				other[t.To] += t.Amount
			}
		},
	})
}

func (n *modelNode) Move(_ context.Context, q *pb.MoveRequest) (*pb.TransactionReply, error) {
	return n.serve(&operation{
		name: [2]uint64{q.ClientId, q.Timestamp}, deadlineMs: q.DeadlineMs, version: q.ItemVersion, item: q.Item,
		other: func() *modelCluster { return n.bank.clusters[n.bank.top.ClusterIndex(q.To)] },
		apply: func(own, other map[int64]int64) {
			balance := own[q.Item]
			delete(own, q.Item)
			other[q.Item] = balance
		},
	})
}

func (n *modelNode) serve(op *operation) (*pb.TransactionReply, error) {
	if err := n.awaitTurn(); err != nil {
		return nil, err
	}
	for arrived := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		leave := n.bank.enter()
		result, err := n.admit()
		if result == 0 && err == nil {
			result = n.execute(op, time.Since(arrived))
		}
		a := &pb.TransactionReply{ClientId: op.name[0], Timestamp: op.name[1], Epoch: n.bank.epoch, Leader: n.leader(), Result: result}
		a.Success, a.Final = result == pb.Result_RESULT_COMMITTED, result == n.bank.results[op.name]
		if result == pb.Result_RESULT_MOVED {
			a.Cluster, a.ItemVersion = n.bank.place(op.item)
			a.AskedVersion = max(op.version, 1)
		}
		leave()
		if result != 0 || err != nil {
			return a, err
		}
	}
}

// execute returns no result while the operation has to wait.
func (n *modelNode) execute(op *operation, waited time.Duration) pb.Result {
	b, own, other := n.bank, n.cluster, op.other()
	switch {
	case b.results[op.name] != 0:
		n.logRead()
	case b.owner(op.item) != own:
		return pb.Result_RESULT_MOVED
	case op.item == 5 && time.Since(own.firstUsed) < b.unlock:
		return pb.Result_RESULT_ABORTED
	case own.balances()[op.item] < op.cost:
		b.results[op.name] = pb.Result_RESULT_INSUFFICIENT_FUNDS
	case b.works(own) && b.works(other) && n.reaches(other.leader):
		b.results[op.name] = pb.Result_RESULT_COMMITTED
		own.append()
		if other != own {
			other.append()
			own.finished = time.Now().Add(b.finish)
		}
		op.apply(own.balances(), other.balances())
	case waited >= time.Duration(op.deadlineMs)*time.Millisecond, other != own && waited >= b.vote:
		return pb.Result_RESULT_ABORTED
	}
	return b.results[op.name]
}

// place returns the cluster and the version of an item. With two clusters, each move shows in the log of the first.
func (b *modelBank) place(item int64) (cluster string, version uint32) {
	var held []bool
	for _, balances := range b.clusters[0].log {
		_, has := balances[item]
		held = append(held, has)
	}
	return b.top.Clusters[slices.Index(b.clusters, b.owner(item))].ID, uint32(len(slices.Compact(held)))
}

func (n *modelNode) logRead() {
	if n.bank.logsReads {
		n.cluster.append()
	}
}

func (n *modelNode) Read(_ context.Context, q *pb.ReadRequest) (*pb.ReadReply, error) {
	if n.bank.locking != nil {
		return n.readWithLocks(q)
	}
	if err := n.awaitTurn(); err != nil {
		return nil, err
	}
	defer n.bank.enter()()
	result, err := n.admit()
	a := &pb.ReadReply{Epoch: n.bank.epoch, Result: result, Leader: n.leader()}
	switch {
	case result != 0 || err != nil:
	case n.bank.owner(q.Item) != n.cluster:
		a.Result = pb.Result_RESULT_MOVED
		a.Cluster, a.ItemVersion = n.bank.place(q.Item)
	default:
		n.logRead()
		a.Result, a.Balance = pb.Result_RESULT_COMMITTED, n.cluster.balances()[q.Item]
	}
	return a, err
}

// Resolve tells the outcome of a transfer, and aborts it if it has none yet.
func (n *modelNode) Resolve(ctx context.Context, q *pb.ResolveRequest) (*pb.ResolveReply, error) {
	if locking := n.bank.locking; locking != nil && locking.offers.resolve {
		return n.resolveWithLocks(q)
	}
	if !n.bank.resolves {
		return n.UnimplementedBankServer.Resolve(ctx, q)
	}
	if err := n.awaitTurn(); err != nil {
		return nil, err
	}

	defer n.bank.enter()()
	refusal, err := n.admit()
	reply := &pb.ResolveReply{Epoch: n.bank.epoch, Leader: n.leader(), Result: refusal}
	if refusal == 0 && err == nil {
		name := [2]uint64{q.ClientId, q.Timestamp}
		n.bank.results[name] = cmp.Or(n.bank.results[name], pb.Result_RESULT_ABORTED)
		reply.Result = n.bank.results[name]
		reply.Final = true
	}
	return reply, err
}

// Plan always wants item 2 in the second cluster.
func (n *modelNode) Plan(ctx context.Context, q *pb.PlanRequest) (*pb.PlanReply, error) {
	if !n.bank.plans {
		return n.UnimplementedShardsServer.Plan(ctx, q)
	}
	moves := []*pb.PlannedMove{{Item: 2, From: "c1", To: "c2"}}
	return &pb.PlanReply{Epoch: q.Epoch, Result: pb.Result_RESULT_COMMITTED, Moves: moves}, nil
}

func (n *modelNode) show(items []int64) (shown []*pb.BalanceReply_Item) {
	for _, item := range items {
		if balance, has := n.cluster.log[n.applied][item]; has {
			shown = append(shown, &pb.BalanceReply_Item{Item: item, Balance: balance + n.errors[item]})
		}
	}
	return shown
}

func (n *modelNode) Balance(_ context.Context, q *pb.BalanceRequest) (*pb.BalanceReply, error) {
	defer n.bank.enter()()
	return &pb.BalanceReply{Items: n.show(q.Items)}, nil
}

func (n *modelNode) Database(_ *pb.DatabaseRequest, out pb.Inspect_DatabaseServer) error {
	leave := n.bank.enter()
	items := n.show(slices.Sorted(maps.Keys(n.cluster.log[n.applied])))
	leave()
	if n.bank.databaseHangs && n.id == "n2" {
		<-out.Context().Done()
		return out.Context().Err() // an answer would race with the deadline
	}
	return out.Send(&pb.DatabaseReply{Items: items})
}
