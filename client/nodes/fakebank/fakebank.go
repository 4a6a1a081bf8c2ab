// Package fakebank is a bank without consensus, for tests of the client: all nodes of a
// topology in one process, each a real gRPC server, on a loopback port or in memory, with one shared
// map of balances. The leader is the first live node of a cluster with a majority, and
// a transfer is executed at once. Tests make it misbehave through its fields and
// methods.
package fakebank

import (
	"cmp"
	"context"
	"maps"
	"net"
	"sync"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Fate is how the leader treats a transfer.
type Fate int

// The fates.
const (
	Serve      Fate = iota // execute and answer
	DoSilently             // execute without an answer
	Swallow                // neither execute nor answer
	Abort                  // answer aborted
	Decline                // answer unavailable
	Doubt                  // answer unknown without executing
	Forget                 // the same, and final: the client may have been forgotten
)

// Bank is the shared state of all nodes.
type Bank struct {
	// NoStream: SubmitStream and ReadStream are not implemented. Set before the first
	// call.
	NoStream bool
	// NoResolve: Resolve is not implemented. Set before the first call.
	NoResolve bool
	// NoQuiet: Status never reports quiet.
	NoQuiet bool
	// Keep: a disconnected node reports the state that it had when it was disconnected,
	// as a real one does, and not the current one. Set before the first call.
	Keep bool
	// Lazy: with Keep, a node that is connected again goes on reporting that state until its
	// cluster commits a transfer. Set before the first call.
	Lazy bool
	// Decide, when set, chooses the fate of a transfer at the leader; it is called
	// under the bank's lock.
	Decide func(node string, q *pb.TransactionRequest) Fate
	// ElectOnRead: after a reset a cluster has no leader until one of its nodes is asked for
	// a balance. Set before the first call.
	ElectOnRead bool
	// Election is for how long a cluster has no leader after its leader has failed. Set before the first call.
	Election time.Duration
	// Applied, when set, returns the index that a node reports as applied, from the real one.
	// It is called under the bank's lock.
	Applied func(node string, index uint64) uint64
	// Unaware, when set, chooses the nodes whose status names no leader. It is called under the bank's lock.
	Unaware func(node string) bool
	// Configure, when set, is called by Configure, which returns its error.
	Configure func(node string) error
	// Refuse, when set, chooses live nodes that refuse all calls of Bank. It is called under
	// the bank's lock.
	Refuse func(node string) bool
	// Indexed: answers to committed transfers say where these are in the logs.
	Indexed bool
	// OnRead, when set, answers the reads that a live node gets, unless it returns nil. It is
	// called under the bank's lock.
	OnRead func(node string, q *pb.ReadRequest) *pb.ReadReply
	// OnResolve is OnRead for the calls of Resolve that a leader gets.
	OnResolve func(q *pb.ResolveRequest) *pb.ResolveReply
	// OnTransfer, when set, is called at the start of a transfer, and the function that
	// it returns before the answer is sent; both without the lock.
	OnTransfer func(q *pb.TransactionRequest) func()

	// Credit, when set, returns what the receiver of a committed transfer is credited
	// with; anything but the amount is a bug that the checker has to find. epoch is
	// that of the request, down the number of nodes of the receiver's cluster that are
	// not live. It is called under the bank's lock.
	Credit func(q *pb.TransactionRequest, epoch uint64, down int) int64

	// Reject, when set, returns the error of a call that is not executed, or nil. method is
	// its name, such as Submit. Set before the first call.
	Reject func(node, method string) error

	// Flood, when set, makes answers very large. Set before the first call.
	Flood *Flood

	// Trace, when set, returns the answer of a node to Inspect.Trace, which is not
	// implemented otherwise. record is that of the request. Set before the first call.
	Trace func(node string, record bool) []*pb.TraceEvent

	// Plan, when set, answers Shards.Plan, which is not implemented otherwise. Set before the
	// first call.
	Plan func(q *pb.PlanRequest) *pb.PlanReply

	topology *topology.Topology
	listen   Listen

	mu       sync.Mutex
	nodes    []*Node
	balances map[int64]int64 // of modified items
	outcomes map[[2]uint64]pb.Result
	// requests counts the requests to each node's Bank service.
	requests map[string]int
	floors   []uint64 // every done_below received
	// places are the clusters that items have moved to, in order.
	places map[int64][]int
	log    [][]*pb.LogEntry
	// elected has, by cluster, the end of its last Election.
	elected map[int]time.Time
}

// Node is one server.
type Node struct {
	bank         *Bank
	id           string
	cluster      int
	address      string
	server       *grpc.Server
	live         bool
	behind       bool   // see Bank.Lazy
	electing     bool   // reports no leader
	wrongLeader  string // reported instead of the real leader
	epoch        uint64
	configured   bool
	elections    uint64
	disconnected chan struct{} // closed when the node is disconnected or stopped
	kept         replica       // its state when it was disconnected
}

// replica is a node's state.
type replica struct {
	balances map[int64]int64 // of modified items
	log      []*pb.LogEntry
}

// Listen opens the port of a node, and returns its address. earlier is the one that it has had, or "".
type Listen func(id, earlier string) (l net.Listener, address string, err error)

// Start starts all nodes of t on loopback ports. The caller must stop the bank.
func Start(t *topology.Topology) (*Bank, error) {
	return StartOn(t, func(_, earlier string) (net.Listener, string, error) {
		l, err := net.Listen("tcp", cmp.Or(earlier, "127.0.0.1:0"))
		if err != nil {
			return nil, "", err
		}
		return l, l.Addr().String(), nil
	})
}

// StartOn is Start on any network.
func StartOn(t *topology.Topology, listen Listen) (*Bank, error) {
	b := &Bank{requests: map[string]int{}, elected: map[int]time.Time{}, listen: listen}
	withAddresses := *t
	withAddresses.Clusters = nil
	for c, cl := range t.Clusters {
		copied := topology.Cluster{ID: cl.ID}
		for _, n := range cl.Nodes {
			node := &Node{bank: b, id: n.ID, cluster: c, disconnected: make(chan struct{})}
			if err := node.listen(); err != nil {
				b.Stop()
				return nil, err
			}
			b.nodes = append(b.nodes, node)
			copied.Nodes = append(copied.Nodes, topology.Node{ID: n.ID, Address: node.address})
		}
		withAddresses.Clusters = append(withAddresses.Clusters, copied)
	}
	b.topology = &withAddresses
	b.clear()
	return b, nil
}

func (n *Node) listen() error {
	l, address, err := n.bank.listen(n.id, n.address)
	if err != nil {
		return err
	}
	n.address = address
	n.server = grpc.NewServer(n.options()...)
	pb.RegisterBankServer(n.server, bankService{n: n})
	pb.RegisterControlServer(n.server, controlService{n: n})
	pb.RegisterInspectServer(n.server, inspectService{n: n})
	pb.RegisterShardsServer(n.server, shardsService{n: n})
	server := n.server
	go server.Serve(l)
	return nil
}

// Topology returns the topology with the nodes' addresses.
func (b *Bank) Topology() *topology.Topology { return b.topology }

// Stop stops all nodes.
func (b *Bank) Stop() {
	for _, n := range b.nodes {
		b.mu.Lock()
		n.disconnect()
		b.mu.Unlock()
		n.server.Stop()
	}
}

func (b *Bank) clear() {
	b.balances = map[int64]int64{}
	b.outcomes = map[[2]uint64]pb.Result{}
	b.places = map[int64][]int{}
	b.log = make([][]*pb.LogEntry, len(b.topology.Clusters))
	for _, n := range b.nodes {
		n.kept, n.behind = replica{}, false
	}
}

// Begin makes all nodes live in an epoch, without the Control service.
func (b *Bank) Begin(epoch uint64) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, n := range b.nodes {
		n.epoch, n.configured = epoch, true
		n.setLive(true)
	}
}

// SetLive connects or disconnects nodes.
func (b *Bank) SetLive(live bool, ids ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, id := range ids {
		b.node(id).setLive(live)
	}
}

// SetElecting makes nodes report that they know no leader.
func (b *Bank) SetElecting(electing bool, ids ...string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, id := range ids {
		b.node(id).electing = electing
	}
}

// SetDeluded makes a node report another as leader, even if it leads itself; "" ends
// this.
func (b *Bank) SetDeluded(id, leader string) {
	b.mu.Lock()
	defer b.mu.Unlock()
	b.node(id).wrongLeader = leader
}

// Kill stops a node's server: connections to it are refused.
func (b *Bank) Kill(id string) error {
	b.mu.Lock()
	n := b.node(id)
	n.setLive(false)
	b.mu.Unlock()
	n.server.Stop()
	return nil
}

// Restart starts a killed node at its old address, disconnected.
func (b *Bank) Restart(_ context.Context, id string) (string, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	n := b.node(id)
	return n.address, n.listen()
}

// Ended returns the nodes that ended by themselves: none.
func (b *Bank) Ended() map[string]string { return nil }

// Balance returns the balance of an item.
func (b *Bank) Balance(item int64) int64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.balance(item)
}

// Requests returns the number of requests to a node's Submit or SubmitStream.
func (b *Bank) Requests(id string) int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.requests[id]
}

// Floors returns every done_below received so far.
func (b *Bank) Floors() []uint64 {
	b.mu.Lock()
	defer b.mu.Unlock()
	return append([]uint64(nil), b.floors...)
}

func (b *Bank) balance(item int64) int64 {
	if v, ok := b.balances[item]; ok {
		return v
	}
	return b.topology.Balance(item)
}

func (b *Bank) node(id string) *Node {
	for _, n := range b.nodes {
		if n.id == id {
			return n
		}
	}
	panic("no node " + id)
}

func (n *Node) setLive(live bool) {
	if n.live == live {
		return
	}
	if !live && n.bank.Election > 0 && n.bank.leader(n.cluster) == n.id {
		n.bank.elected[n.cluster] = time.Now().Add(n.bank.Election)
	}
	if !live && !n.behind {
		current := n.replica()
		n.kept = replica{balances: maps.Clone(current.balances), log: current.log}
	}
	n.live, n.behind = live, n.bank.Lazy
	if live {
		n.disconnected = make(chan struct{})
		if n.bank.leader(n.cluster) == n.id {
			n.elections++
		}
	} else {
		n.disconnect()
	}
}

// replica returns the state that the node reports now.
func (n *Node) replica() replica {
	if n.bank.Keep && (!n.live || n.behind) {
		return n.kept
	}
	return replica{balances: n.bank.balances, log: n.bank.log[n.cluster]}
}

// balance returns an item's balance as the node reports it.
func (n *Node) balance(item int64) int64 {
	if v, ok := n.replica().balances[item]; ok {
		return v
	}
	return n.bank.topology.Balance(item)
}

func (n *Node) disconnect() {
	select {
	case <-n.disconnected:
	default:
		close(n.disconnected)
	}
}

func (b *Bank) quorum(cluster int) bool {
	return b.down(cluster) < (len(b.topology.Clusters[cluster].Nodes)+1)/2
}

// down returns the number of a cluster's nodes that are not live.
func (b *Bank) down(cluster int) int {
	down := 0
	for _, n := range b.nodes {
		if n.cluster == cluster && !n.live {
			down++
		}
	}
	return down
}

func (b *Bank) leader(cluster int) string {
	if !b.quorum(cluster) || time.Now().Before(b.elected[cluster]) {
		return ""
	}
	for _, n := range b.nodes {
		if n.cluster == cluster && n.live && !n.electing {
			return n.id
		}
	}
	return ""
}

// admit decides whether the node serves requests now. If not, it returns the result,
// leader and epoch of its answer.
func (n *Node) admit(epoch uint64) (pb.Result, string, uint64) {
	switch leader := n.bank.leader(n.cluster); {
	case epoch != n.epoch:
		return pb.Result_RESULT_WRONG_EPOCH, "", n.epoch
	case n.wrongLeader != "":
		return pb.Result_RESULT_NOT_LEADER, n.wrongLeader, 0
	case n.electing:
		return pb.Result_RESULT_NOT_LEADER, "", 0
	case leader == "" && !n.bank.quorum(n.cluster):
		return pb.Result_RESULT_UNAVAILABLE, "", 0
	case leader != n.id:
		return pb.Result_RESULT_NOT_LEADER, leader, 0
	}
	return pb.Result_RESULT_UNSPECIFIED, "", 0
}

func (n *Node) refused() error {
	if !n.live || n.bank.Refuse != nil && n.bank.Refuse(n.id) {
		return status.Errorf(codes.Unavailable, "refused: %s is disconnected", n.id)
	}
	return nil
}

// transfer executes a request. It returns nil if there is no answer.
func (n *Node) transfer(q *pb.TransactionRequest) *pb.TransactionReply {
	b := n.bank
	b.mu.Lock()
	b.requests[n.id]++
	b.floors = append(b.floors, q.GetDoneBelow())
	reply := &pb.TransactionReply{ClientId: q.GetClientId(), Timestamp: q.GetTimestamp()}
	if r, leader, epoch := n.admit(q.GetEpoch()); r != pb.Result_RESULT_UNSPECIFIED {
		reply.Result, reply.Leader, reply.Epoch = r, leader, epoch
		b.mu.Unlock()
		return reply
	}
	if _, done := b.outcomes[[2]uint64{q.GetClientId(), q.GetTimestamp()}]; !done {
		if c, v := n.elsewhere(q.GetTransfer().GetFrom(), q.GetItemVersion()); v != 0 {
			reply.Result, reply.Cluster, reply.ItemVersion, reply.AskedVersion = pb.Result_RESULT_MOVED, c, v, max(q.GetItemVersion(), 1)
			b.mu.Unlock()
			return reply
		}
	}
	fate := Serve
	if b.Decide != nil {
		fate = b.Decide(n.id, q)
	}
	b.mu.Unlock()
	if b.OnTransfer != nil && fate == Serve {
		defer b.OnTransfer(q)()
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	switch fate {
	case Swallow:
		return nil
	case Abort:
		reply.Result = pb.Result_RESULT_ABORTED
		return reply
	case Decline:
		reply.Result = pb.Result_RESULT_UNAVAILABLE
		return reply
	case Doubt, Forget:
		reply.Result, reply.Final = pb.Result_RESULT_UNKNOWN, fate == Forget
		return reply
	}
	reply.Result = b.do(q)
	reply.Final = reply.Result != pb.Result_RESULT_ABORTED
	reply.Success = reply.Result == pb.Result_RESULT_COMMITTED
	if reply.Success && b.Indexed {
		reply.Index = uint64(len(b.log[n.cluster]))
		if to, _ := b.owner(q.GetTransfer().GetTo()); to != n.cluster {
			reply.PeerIndex = uint64(len(b.log[to]))
		}
	}
	if fate == DoSilently {
		return nil
	}
	return reply
}

// do executes a transfer once, and returns the stored outcome if it is sent again.
func (b *Bank) do(q *pb.TransactionRequest) pb.Result {
	key := [2]uint64{q.GetClientId(), q.GetTimestamp()}
	if r, ok := b.outcomes[key]; ok {
		return r
	}
	t := q.GetTransfer()
	from, _ := b.owner(t.GetFrom())
	to, ok := b.owner(t.GetTo())
	var r pb.Result
	switch {
	case !ok || t.GetFrom() == t.GetTo() || t.GetAmount() <= 0:
		r = pb.Result_RESULT_INVALID
	case !b.quorum(to):
		return pb.Result_RESULT_ABORTED // not final: a resend may commit
	case b.balance(t.GetFrom()) < t.GetAmount():
		r = pb.Result_RESULT_INSUFFICIENT_FUNDS
	default:
		r = pb.Result_RESULT_COMMITTED
		b.balances[t.GetFrom()] = b.balance(t.GetFrom()) - t.GetAmount()
		credit := t.GetAmount()
		if b.Credit != nil {
			credit = b.Credit(q, q.GetEpoch(), b.down(to))
		}
		b.balances[t.GetTo()] = b.balance(t.GetTo()) + credit
	}
	b.outcomes[key] = r
	for _, n := range b.nodes {
		if r == pb.Result_RESULT_COMMITTED && n.live && (n.cluster == from || n.cluster == to) {
			n.behind = false
		}
	}
	for _, c := range map[bool][]int{true: {from}, false: {from, to}}[from == to] {
		index := uint64(len(b.log[c]) + 1)
		b.log[c] = append(b.log[c], &pb.LogEntry{
			Index: index, Seq: index, Ballot: "1.n1", Origin: "1.n1", Kind: "transfer", ClientId: q.GetClientId(),
			Timestamp: q.GetTimestamp(), Transfer: t, Status: "E", Effect: "applied",
		})
	}
	return r
}
