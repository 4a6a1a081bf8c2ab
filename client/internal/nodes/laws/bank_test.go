package laws

import (
	"context"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/test/bufconn"

	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// pace says how slowly a model bank works.
type pace struct {
	election time.Duration // after the first one
	catchUp  time.Duration // for each entry that a follower has missed
	vote     time.Duration // until a coordinator gives up on the other cluster
	finish   time.Duration // until it forgets a decided transfer
	status   time.Duration // of one node, for a while after the first transfer. It applies nothing meanwhile
	stall    time.Duration // in which the second cluster commits nothing after its first transfer
	lateLock time.Duration // a mistake: so long after its first transfer, a cluster takes a lock for good
}

// modelBank is a right bank in memory, for virtual time. It elects any node, and offers only the required calls.
type modelBank struct {
	pace
	mu       sync.Mutex
	rng      *rand.Rand
	top      *topology.Topology
	nodes    map[string]*modelNode
	clusters []*modelCluster
	results  map[uint64]pb.Result // by timestamp
}

type modelCluster struct {
	nodes             []*modelNode
	log               []*pb.Transfer
	leader            *modelNode
	elected, finished time.Time
	firstUsed         time.Time
}

type modelNode struct {
	pb.UnimplementedBankServer
	pb.UnimplementedControlServer
	pb.UnimplementedInspectServer
	bank      *modelBank
	cluster   *modelCluster
	id        string
	listener  *bufconn.Listener
	server    *grpc.Server
	epoch     uint64
	live      bool
	applied   int
	appliedAt time.Time
}

func startModelBank(top *topology.Topology, p pace, seed uint64) *modelBank {
	b := &modelBank{pace: p, rng: rand.New(rand.NewPCG(seed, 2)), top: top, nodes: map[string]*modelNode{}, results: map[uint64]pb.Result{}}
	for _, cluster := range top.Clusters {
		c := &modelCluster{}
		for i, member := range cluster.Nodes {
			cluster.Nodes[i].Address = member.ID + ":1"
			n := &modelNode{bank: b, cluster: c, id: member.ID, listener: bufconn.Listen(1 << 14), server: grpc.NewServer()}
			pb.RegisterBankServer(n.server, n)
			pb.RegisterControlServer(n.server, n)
			pb.RegisterInspectServer(n.server, n)
			go n.server.Serve(n.listener)
			b.nodes[n.id], c.nodes = n, append(c.nodes, n)
		}
		b.clusters = append(b.clusters, c)
	}
	return b
}

func (b *modelBank) dial(ctx context.Context, address string) (net.Conn, error) {
	id, _, _ := net.SplitHostPort(address)
	return b.nodes[id].listener.DialContext(ctx)
}

func (b *modelBank) stop() {
	for _, n := range b.nodes {
		n.server.Stop()
	}
}

func (b *modelBank) Kill(id string) error {
	_, err := b.nodes[id].SetLive(context.Background(), &pb.SetLiveRequest{})
	return err
}

func (b *modelBank) Restart(_ context.Context, id string) (string, error) { return id + ":1", nil }
func (b *modelBank) Ended() map[string]string                             { return nil }
func (b *modelBank) Freeze(string, bool) error                            { return nil }

// enter locks the bank, and lets it do what the time has allowed.
func (b *modelBank) enter() (leave func()) {
	b.mu.Lock()
	for _, c := range b.clusters {
		b.elect(c)
		for _, n := range c.nodes {
			if !n.live || c.leader == nil || n.applied == len(c.log) || n.heldUp() {
				n.appliedAt = time.Now()
				continue
			}
			for n.applied < len(c.log) && time.Since(n.appliedAt) >= b.catchUp {
				n.applied, n.appliedAt = n.applied+1, n.appliedAt.Add(b.catchUp)
			}
		}
	}
	return b.mu.Unlock
}

func (c *modelCluster) live() []*modelNode {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *modelNode) bool { return !n.live })
}

func (b *modelBank) elect(c *modelCluster) {
	switch live := c.live(); {
	case len(live) < 2 || c.leader != nil && !c.leader.live:
		c.leader, c.elected = nil, time.Now().Add(b.election)
	case c.leader == nil && (len(c.log) == 0 && len(live) == 3 || !time.Now().Before(c.elected)):
		c.leader = live[b.rng.IntN(len(live))]
		c.leader.applied = len(c.log)
	}
}

func (n *modelNode) heldUp() bool {
	return n.id == "n3" && n.cluster.leader != n && time.Since(n.cluster.firstUsed) < 5*n.bank.status
}

// works reports whether a majority can take the next entry.
func (b *modelBank) works(c *modelCluster) bool {
	current := slices.DeleteFunc(c.live(), func(n *modelNode) bool { return n.applied < len(c.log) })
	stalled := c == b.clusters[1] && time.Since(c.firstUsed) < b.stall
	return c.leader != nil && len(current) >= 2 && !stalled
}

func (c *modelCluster) commit(t *pb.Transfer) {
	if len(c.log) == 0 {
		c.firstUsed = time.Now()
	}
	for _, n := range c.live() {
		if n.applied == len(c.log) && !n.heldUp() {
			n.applied++
		}
	}
	c.log = append(c.log, t)
}

func (n *modelNode) balance(item int64) int64 {
	balance := n.bank.top.Balance(item)
	for _, t := range n.cluster.log[:n.applied] {
		balance += map[int64]int64{t.From: -t.Amount, t.To: t.Amount}[item]
	}
	return balance
}

func (n *modelNode) Configure(_ context.Context, q *pb.ConfigureRequest) (*pb.ConfigureReply, error) {
	defer n.bank.enter()()
	n.live, n.epoch = false, q.Epoch // the bank is used for one set
	return &pb.ConfigureReply{Topology: 1, Epoch: q.Epoch}, nil
}

func (n *modelNode) SetLive(_ context.Context, q *pb.SetLiveRequest) (*pb.SetLiveReply, error) {
	defer n.bank.enter()()
	n.live = q.Live
	return &pb.SetLiveReply{}, nil
}

func (n *modelNode) leader() string {
	if n.cluster.leader == nil || !n.live {
		return ""
	}
	return n.cluster.leader.id
}

func (n *modelNode) Status(context.Context, *pb.StatusRequest) (*pb.StatusReply, error) {
	leave := n.bank.enter()
	index, heldUp := uint64(n.applied), n.heldUp()
	st := &pb.StatusReply{
		NodeId: n.id, Epoch: n.epoch, Live: n.live, Leader: n.leader(), Ready: n.leader() == n.id, Quiet: true,
		LastIndex: index, CommitIndex: index, AppliedIndex: index,
	}
	if st.Ready && time.Now().Before(n.cluster.finished) {
		st.Decided = 1
	}
	if late := n.bank.lateLock; late > 0 && index > 0 && time.Since(n.cluster.firstUsed) > late {
		st.Locks = 1
	}
	leave()
	if heldUp {
		time.Sleep(n.bank.status)
	}
	return st, nil
}

// admit returns no result if the node may serve a request.
func (n *modelNode) admit() (pb.Result, error) {
	switch {
	case !n.live:
		return 0, status.Error(codes.Unavailable, "refused: disconnected")
	case len(n.cluster.live()) < 2:
		return pb.Result_RESULT_UNAVAILABLE, nil
	case n.leader() != n.id:
		return pb.Result_RESULT_NOT_LEADER, nil
	}
	return 0, nil
}

func (n *modelNode) Submit(_ context.Context, q *pb.TransactionRequest) (*pb.TransactionReply, error) {
	for arrived := time.Now(); ; time.Sleep(50 * time.Millisecond) {
		leave := n.bank.enter()
		result, err := n.admit()
		if result == 0 && err == nil {
			result = n.execute(q, time.Since(arrived))
		}
		a := &pb.TransactionReply{ClientId: q.ClientId, Timestamp: q.Timestamp, Epoch: n.epoch, Leader: n.leader(), Result: result}
		a.Success, a.Final = result == pb.Result_RESULT_COMMITTED, result == n.bank.results[q.Timestamp]
		leave()
		if result != 0 || err != nil {
			return a, err
		}
	}
}

// execute returns no result while the transfer has to wait.
func (n *modelNode) execute(q *pb.TransactionRequest, waited time.Duration) pb.Result {
	b, t := n.bank, q.Transfer
	at, _ := b.top.Items.Cluster(t.To)
	own, other := n.cluster, b.clusters[at]
	switch {
	case b.results[q.Timestamp] != 0:
	case n.balance(t.From) < t.Amount:
		b.results[q.Timestamp] = pb.Result_RESULT_INSUFFICIENT_FUNDS
	case b.works(own) && b.works(other):
		b.results[q.Timestamp] = pb.Result_RESULT_COMMITTED
		own.commit(t)
		if other != own {
			other.commit(t)
			own.finished = time.Now().Add(b.finish)
		}
	case waited >= time.Duration(q.DeadlineMs)*time.Millisecond, other != own && waited >= b.vote:
		return pb.Result_RESULT_ABORTED
	}
	return b.results[q.Timestamp]
}

func (n *modelNode) Read(_ context.Context, q *pb.ReadRequest) (*pb.ReadReply, error) {
	defer n.bank.enter()()
	result, err := n.admit()
	if result != 0 || err != nil {
		return &pb.ReadReply{Epoch: n.epoch, Result: result, Leader: n.leader()}, err
	}
	return &pb.ReadReply{Epoch: n.epoch, Result: pb.Result_RESULT_COMMITTED, Balance: n.balance(q.Item)}, nil
}

func (n *modelNode) Balance(_ context.Context, q *pb.BalanceRequest) (*pb.BalanceReply, error) {
	defer n.bank.enter()()
	a := &pb.BalanceReply{}
	for _, item := range q.Items {
		a.Items = append(a.Items, &pb.BalanceReply_Item{Item: item, Balance: n.balance(item)})
	}
	return a, nil
}

func (n *modelNode) Database(_ *pb.DatabaseRequest, out pb.Inspect_DatabaseServer) error {
	own := n.bank.top.Items.Ranges[slices.Index(n.bank.clusters, n.cluster)]
	a, _ := n.Balance(out.Context(), &pb.BalanceRequest{Items: []int64{own.First, own.First + 1, own.Last}})
	return out.Send(&pb.DatabaseReply{Items: a.Items})
}
