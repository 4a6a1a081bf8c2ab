package service

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/reflection"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"paxbank/internal/pbconv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
	"paxbank/proto/peerpb"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
	"paxbank/server/storage"
	"paxbank/server/transport"
)

// Options configure a node.
type Options struct {
	ID        string
	Store     *storage.Store
	Transport *transport.Transport
	// AcceptLoss: the disks of all other nodes of the cluster are lost for good, and the
	// bank goes on from this one (paxos.Config).
	AcceptLoss bool
	// EarlyRelease is that of replica.Config.
	EarlyRelease bool
	// Fatal is called once, with the reason why the node must stop. The node must not
	// continue afterwards: in production Fatal ends the process.
	Fatal func(error)
	Log   *slog.Logger
	// Now is the clock of the system; nil: time.Now.
	Now func() time.Time
}

// Node is one server: the gRPC services Bank, Shards, Control and Inspect, and the
// replica behind them once it is configured.
type Node struct {
	pb.UnimplementedBankServer
	pb.UnimplementedControlServer
	pb.UnimplementedInspectServer
	pb.UnimplementedShardsServer

	opts    Options
	now     func() ids.Time
	once    sync.Once     // calls opts.Fatal
	closing chan struct{} // closed by Close

	inspections semaphore // limits large calls of Inspect
	waiters     waiterList

	mu      sync.Mutex // serialises Configure, Reset, SetLive and Close
	closed  bool
	current atomic.Pointer[incarnation] // nil: not configured

	adopting atomic.Bool // adopt is running

	own    atomic.Pointer[ownTopology] // nil: it was started without one
	prober prober
}

// incarnation is a node in one epoch, from one Configure or Reset to the next.
type incarnation struct {
	request *pb.ConfigureRequest
	topo    *topology.Topology
	hash    uint64
	epoch   uint64
	disk    uint64 // paxos.Disk
	self    ids.Node
	cluster string
	names   []string // node ids by number; "" at 0
	limits  replica.Limits
	loop    *eventLoop
}

// clock returns a clock that starts at the system's time and advances with the
// monotonic clock, so that it does not jump when the system's time is set.
func clock(now func() time.Time) func() ids.Time {
	start := now()
	base := start.UnixNano()
	return func() ids.Time { return ids.Time(base + int64(now().Sub(start))) }
}

// New returns a node. If its data directory is configured, the node is restored from
// it, disconnected, so that its state can be inspected.
func New(opts Options) (*Node, error) {
	if opts.Log == nil {
		opts.Log = slog.New(slog.DiscardHandler)
	}
	if opts.Now == nil {
		opts.Now = time.Now
	}
	n := &Node{opts: opts, now: clock(opts.Now), closing: make(chan struct{}), inspections: make(semaphore, largeCalls)}
	id, configured := opts.Store.Identity()
	if !configured {
		return n, nil
	}
	if id.NodeID != opts.ID {
		return nil, fmt.Errorf("data directory %s belongs to node %s, this is %s; choose another --data or --id", opts.Store.Dir(), id.NodeID, opts.ID)
	}
	var req pb.ConfigureRequest
	if err := proto.Unmarshal(id.Config, &req); err != nil {
		return nil, fmt.Errorf("data directory %s is damaged and cannot be used: its configuration cannot be read: %w", opts.Store.Dir(), err)
	}
	inc, err := n.incarnation(&req)
	if err != nil {
		return nil, fmt.Errorf("data directory %s is damaged and cannot be used: its configuration: %w", opts.Store.Dir(), err)
	}
	if inc.hash != id.Topology || inc.epoch != id.Epoch {
		return nil, fmt.Errorf("data directory %s is damaged and cannot be used: its configuration is of another topology or epoch", opts.Store.Dir())
	}
	inc.disk = id.Disk
	if err := n.trustDisk(inc); err != nil {
		return nil, err
	}
	if err := n.start(inc); err != nil {
		return nil, err
	}
	return n, nil
}

// Register adds the node's services, the transport's, and reflection for tools such as grpcurl, to a gRPC server.
func (n *Node) Register(s *grpc.Server) {
	pb.RegisterBankServer(s, n)
	pb.RegisterShardsServer(s, n)
	s.RegisterService(n.limitLarge(&pb.Control_ServiceDesc, make(semaphore, 1), "Configure"), n)
	s.RegisterService(n.limitLarge(&pb.Inspect_ServiceDesc, n.inspections, "Balance", "TransactionStatus", "Views", "Locks", "Timeline"), n)
	peerpb.RegisterPeerServer(s, n.opts.Transport)
	reflection.Register(s)
}

// Close stops the replica and the transport and fails the pending calls. The store
// stays open.
func (n *Node) Close() {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.closed {
		return
	}
	n.closed = true
	close(n.closing)
	n.stop()
	n.opts.Transport.Close()
}

func (n *Node) fatal(err error) {
	n.once.Do(func() { n.opts.Fatal(err) })
}

// incarnation validates a configuration and derives the node's own part from it.
func (n *Node) incarnation(req *pb.ConfigureRequest) (*incarnation, error) {
	if req.GetNodeId() != n.opts.ID {
		return nil, fmt.Errorf("this is node %s, not %q", n.opts.ID, req.GetNodeId())
	}
	if req.GetEpoch() == 0 {
		return nil, errors.New("the epoch must be at least 1")
	}
	topo, err := pbconv.TopologyFromProto(req.GetTopology())
	if err != nil {
		return nil, err
	}
	self, cluster, ok := topo.Lookup(n.opts.ID)
	if !ok {
		return nil, fmt.Errorf("node %s is not in the topology", n.opts.ID)
	}
	limits, err := limitsOf(req.GetLimits())
	if err != nil {
		return nil, err
	}
	inc := &incarnation{
		request: req, topo: topo, hash: topo.Hash(), epoch: req.GetEpoch(),
		self: ids.Node(self), cluster: topo.Clusters[cluster].ID, names: []string{""}, limits: limits,
	}
	for _, node := range topo.Nodes() {
		inc.names = append(inc.names, node.ID)
	}
	return inc, nil
}

// limitsOf returns the default limits, overridden by those of the request.
func limitsOf(p *pb.Limits) (replica.Limits, error) {
	l := replica.DefaultLimits()
	ms := func(v uint32) ids.Duration { return ids.Duration(v) * replica.Millisecond }
	if v := p.GetCheckpointEvery(); v != 0 {
		l.CheckpointEvery = v
	}
	if v := p.GetElectionTimeoutMs(); v != 0 {
		l.ElectionMin = ms(v)
		l.HeartbeatEvery = max(l.ElectionMin/4, 1)
	}
	if v := p.GetHeartbeatMs(); v != 0 {
		l.HeartbeatEvery = ms(v)
	}
	if v := p.GetPrepareTimeoutMs(); v != 0 {
		l.PrepareTimeout = ms(v)
	}
	if l.ElectionMin < 2*l.HeartbeatEvery {
		return l, fmt.Errorf("limits: an election timeout of %d ms needs a heartbeat of at most half of it, not %d ms",
			l.ElectionMin/replica.Millisecond, l.HeartbeatEvery/replica.Millisecond)
	}
	return l, nil
}

func (inc *incarnation) identity(nodeID string) (storage.Identity, error) {
	config, err := proto.MarshalOptions{Deterministic: true}.Marshal(inc.request)
	if err != nil {
		return storage.Identity{}, err
	}
	return storage.Identity{NodeID: nodeID, Config: config, Topology: inc.hash, Epoch: inc.epoch, Disk: inc.disk}, nil
}

// replay returns the state of the replica on disk.
func (n *Node) replay() (paxos.Stable, error) {
	records, err := n.opts.Store.Load()
	if err != nil {
		return paxos.Stable{}, err
	}
	st, err := paxos.Replay(records)
	if err != nil {
		return st, n.damaged(err)
	}
	return st, nil
}

func (n *Node) damaged(err error) error {
	return fmt.Errorf("data directory %s is damaged and cannot be used: %w; %s", n.opts.Store.Dir(), err, storage.Replace)
}

// start restores the replica from disk, disconnected. REQUIRES: n.mu is held, or no
// other goroutine has the node yet.
func (n *Node) start(inc *incarnation) error {
	st, err := n.replay()
	if err != nil {
		return err
	}
	r, err := newReplica(replica.Config{
		Topology: inc.topo, Self: inc.self, Epoch: inc.epoch, Disk: inc.disk, AcceptLoss: n.opts.AcceptLoss,
		EarlyRelease: n.opts.EarlyRelease, Limits: inc.limits, Seed: rand.Uint64(),
	}, st, n.now())
	if err != nil {
		return n.damaged(err)
	}
	core := &loggingCore{core: r, inc: inc, log: n.opts.Log, now: n.now, since: map[ids.Node]*droppedSince{}}
	inc.loop = newEventLoop(n.opts.ID, core, n.opts.Transport, n.opts.Store, n.now, n.fatal)
	n.connect(inc)
	n.current.Store(inc)
	return nil
}

// newReplica converts a violation found while the disk is replayed to an error.
func newReplica(cfg replica.Config, st paxos.Stable, now ids.Time) (r *replica.Replica, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = violation(p)
		}
	}()
	return replica.New(cfg, st, now)
}

// connect configures the transport with the other nodes.
func (n *Node) connect(inc *incarnation) {
	cfg := transport.Config{Self: inc.self, Topology: inc.hash, Epoch: inc.epoch, Deliver: inc.loop.deliver, ReuseEvents: true, NewerEpoch: n.newerEpoch}
	for i, node := range inc.topo.Nodes() {
		cfg.Peers = append(cfg.Peers, transport.Peer{Number: ids.Node(i + 1), ID: node.ID, Address: node.Address})
	}
	n.opts.Transport.Configure(cfg)
}

// stop stops the current incarnation's event loop. REQUIRES: n.mu is held.
func (n *Node) stop() {
	n.opts.Transport.SetLive(false)
	if inc := n.current.Load(); inc != nil {
		inc.loop.close()
	}
}

// replace starts a new incarnation with an empty log. It is durable on return. founds:
// the node votes at once, because the bank is new. REQUIRES: n.mu is held.
func (n *Node) replace(inc *incarnation, founds bool) error {
	inc.disk = newDisk()
	var first []paxos.Record
	if founds {
		first = append(first, paxos.Founder(paxos.Disk{Node: inc.self, Number: inc.disk}))
	}
	id, err := inc.identity(n.opts.ID)
	if err != nil {
		return err
	}
	if own := n.own.Load(); own != nil && own.hash != inc.hash {
		// The node has to start again with its command line, even if the client never returns.
		if err := n.opts.Store.SetOwnTopology(own.hash); err != nil {
			return err
		}
	}
	n.stop()
	if err := n.opts.Store.Configure(id, first...); err != nil {
		n.fatal(err)
		return err
	}
	if err := n.start(inc); err != nil {
		n.fatal(err)
		return err
	}
	n.opts.Log.Info("configured", "node", n.opts.ID, "epoch", inc.epoch, "topology", fmt.Sprintf("%016x", inc.hash))
	return nil
}

// resume keeps the data on disk; addresses and limits may have changed. REQUIRES: n.mu
// is held.
func (n *Node) resume(ctx context.Context, inc, before *incarnation) error {
	inc.disk = before.disk
	id, err := inc.identity(n.opts.ID)
	if err != nil {
		return err
	}
	if inc.limits == before.limits {
		if err := before.loop.setLive(ctx, false); err != nil {
			return err
		}
		inc.loop = before.loop
	} else {
		n.stop()
	}
	if !proto.Equal(inc.request, before.request) {
		if err := n.opts.Store.Amend(id); err != nil {
			n.fatal(err)
			return err
		}
	}
	if inc.loop != nil {
		n.connect(inc)
		n.current.Store(inc)
		return nil
	}
	if err := n.start(inc); err != nil {
		n.fatal(err)
		return err
	}
	return nil
}

// configured returns the current incarnation, or a gRPC error if there is none.
func (n *Node) configured(code codes.Code) (*incarnation, error) {
	inc := n.current.Load()
	if inc == nil {
		return nil, status.Errorf(code, "refused: %s is not configured", n.opts.ID)
	}
	return inc, nil
}

// nodeName returns a node's id, or "" for node 0.
func (inc *incarnation) nodeName(node ids.Node) string {
	if int(node) < len(inc.names) {
		return inc.names[node]
	}
	return fmt.Sprintf("node number %d", node)
}

// ballot formats a ballot with its node's name, or "" for the zero ballot.
func (inc *incarnation) ballot(b ids.Ballot) string {
	if b.IsZero() {
		return ""
	}
	return fmt.Sprintf("%d.%s", b.Counter, inc.nodeName(b.Node))
}

// txn formats the id of an attempt, or "" for the zero id.
func (inc *incarnation) txn(t ids.Txn) string {
	if t == (ids.Txn{}) {
		return ""
	}
	if t.Ballot.IsZero() {
		return t.Request.String()
	}
	return fmt.Sprintf("%s@%s#%d", t.Request, inc.ballot(t.Ballot), t.Number)
}

// callError converts an error of eventLoop.do to a gRPC status.
func callError(err error) error {
	switch {
	case err == nil:
		return nil
	case errors.Is(err, context.Canceled), errors.Is(err, context.DeadlineExceeded):
		return status.FromContextError(err).Err()
	}
	return status.Error(codes.Unavailable, strings.ReplaceAll(err.Error(), "\n", " "))
}
