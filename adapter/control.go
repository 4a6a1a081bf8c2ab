package adapter

import (
	"cmp"
	"context"
	"hash/fnv"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"paxbank/internal/grpcopts"
	"paxbank/internal/ports"
	pb "paxbank/proto/paxbank/v1"
)

// Header is in the headers of every answer of an adapter, so that client doctor can say whose mistake
// something is: its value is HasSetLive if the node implements Live. Prefix begins the errors that are about
// the author's functions.
const (
	Header     = "paxbank-adapter"
	HasSetLive = "SetLive"
	Prefix     = "adapter: "
)

// header returns the header of all answers.
func (a *adapter) header() metadata.MD {
	if a.selfDisconnecting() != nil {
		return metadata.Pairs(Header, HasSetLive)
	}
	return metadata.Pairs(Header, "1")
}

// adapter is what the three services share.
type adapter struct {
	node             Node
	id, listen, data string

	changes sync.Mutex   // held by Configure, Reset and SetLive; guards what follows
	in      net.Listener // of the other nodes
	port    *ports.Port  // of the author's node
	peers   *peers

	mu       sync.Mutex   // guards what follows
	topology *pb.Topology // nil before Configure
	hash     uint64
	epoch    uint64
	size     int  // the number of nodes of the bank
	unused   bool // the last process has ended with the initial balances
	config   *Config
	roster   *pb.Roster // nil: not known
	running  bool
	live     bool
	// connected ends when the node is disconnected, and with it the calls in progress.
	connected  context.Context
	disconnect context.CancelFunc
	calls      map[request]*call
	modified   map[int64]bool // items that had another balance than at the start
}

func newAdapter(n Node, id, listen, data string) (*adapter, error) {
	a := &adapter{node: n, id: id, listen: listen, data: data}
	err := a.load()
	if err != nil {
		return nil, err
	}
	if a.in, err = ports.ListenAt(ports.Add(listen, peerOffset)); err != nil {
		return nil, err
	}
	a.connected, a.disconnect = context.WithCancel(context.Background())
	a.disconnect()
	return a, nil
}

func (a *adapter) close() error {
	a.changes.Lock()
	defer a.changes.Unlock()
	isUnused := a.seesInitialBalances()
	a.stop()
	if isUnused {
		a.noteUnused()
	}
	if a.port != nil {
		a.port.Release()
	}
	if a.peers != nil {
		return a.peers.Close()
	}
	return a.in.Close()
}

// mistake is an error of one of the author's functions.
func mistake(function string, format string, args ...any) error {
	return status.Errorf(codes.Internal, Prefix+function+": "+format, args...)
}

// signed adds the header, and makes panics of the author's functions errors.
func (a *adapter) signed(ctx context.Context, q any, info *grpc.UnaryServerInfo, handle grpc.UnaryHandler) (reply any, err error) {
	defer func() {
		if p := recover(); p != nil {
			err = mistake("panic", "%v in %s", p, info.FullMethod)
		}
	}()
	if err := grpc.SetHeader(ctx, a.header()); err != nil {
		return nil, err
	}
	return handle(ctx, q)
}

// control is how the client handles the node.
type control struct {
	pb.UnimplementedControlServer
	*adapter
}

func (s control) Configure(_ context.Context, q *pb.ConfigureRequest) (*pb.ConfigureReply, error) {
	s.changes.Lock()
	defer s.changes.Unlock()
	hash, err := fingerprint(q.GetTopology())
	if err != nil {
		return nil, status.Errorf(codes.InvalidArgument, "topology: %v", err)
	}
	config, addresses, err := configOf(q)
	switch {
	case q.GetNodeId() != s.id:
		return nil, status.Errorf(codes.InvalidArgument, "this is node %s, not %q", s.id, q.GetNodeId())
	case err != nil:
		return nil, err
	case q.GetEpoch() == 0:
		return nil, status.Error(codes.InvalidArgument, "epochs begin at 1")
	case q.GetEpoch() < s.epoch, q.GetEpoch() == s.epoch && hash != s.hash:
		return nil, status.Errorf(codes.FailedPrecondition, "%s is in epoch %d", s.id, s.epoch)
	}
	again := q.GetEpoch() == s.epoch
	if !again {
		s.stop()
	} else if err := s.setLive(false); err != nil {
		return nil, err
	}
	if s.peers != nil && hash == s.hash {
		s.peers.moved(addresses)
	} else if err := s.connect(config, addresses); err != nil {
		return nil, status.Errorf(codes.InvalidArgument, "connecting: %v", err)
	}
	s.mu.Lock()
	s.topology, s.hash, s.epoch, s.config = q.GetTopology(), hash, q.GetEpoch(), config
	s.size = sizeOf(q.GetTopology())
	s.mu.Unlock()
	if again && s.running {
		return &pb.ConfigureReply{Topology: hash, Epoch: q.GetEpoch()}, nil
	}
	return &pb.ConfigureReply{Topology: hash, Epoch: q.GetEpoch()}, s.begin(again)
}

// begin starts the node in the present epoch.
func (a *adapter) begin(again bool) error {
	a.stop()
	if _, err := a.stored(); err != nil {
		return status.Errorf(codes.FailedPrecondition, "%v", err)
	}
	a.peers.setOpen(false)
	listen, err := a.newPort()
	if err != nil {
		return status.Errorf(codes.Unavailable, "%v", err)
	}
	dir, isOwn, err := a.prepareNodeDir(again)
	if err != nil {
		return status.Errorf(codes.Unavailable, "%v", err)
	}
	a.mu.Lock()
	c := *a.config
	c.Dir, c.Again, c.Listen = dir, again, listen
	c.Peers = slices.Clone(c.Peers)
	reached := a.peers.Addresses(a.id)
	for i := range c.Peers {
		c.Peers[i].Address = reached[c.Peers[i].ID]
	}
	a.calls, a.modified = map[request]*call{}, map[int64]bool{}
	a.mu.Unlock()
	err = a.node.Start(&c)
	if isOwn {
		writeMark(dir, "")
	}
	if err != nil {
		return mistake("Start", "%v", err)
	}
	a.mu.Lock()
	a.running = true
	a.mu.Unlock()
	return a.setLive(false)
}

func (a *adapter) stop() {
	a.serve(false)
	a.mu.Lock()
	running := a.running
	a.running = false
	a.mu.Unlock()
	if running {
		a.node.Stop()
	}
}

func (s control) Reset(_ context.Context, q *pb.ResetRequest) (*pb.ResetReply, error) {
	s.changes.Lock()
	defer s.changes.Unlock()
	switch {
	case s.topology == nil || q.GetEpoch() < s.epoch:
		return nil, status.Errorf(codes.FailedPrecondition, "%s is in epoch %d", s.id, s.epoch)
	case q.GetEpoch() == s.epoch:
		return &pb.ResetReply{Epoch: s.epoch}, nil
	}
	s.mu.Lock()
	s.epoch = q.GetEpoch()
	s.mu.Unlock()
	return &pb.ResetReply{Epoch: s.epoch}, s.begin(false)
}

func (s control) SetLive(_ context.Context, q *pb.SetLiveRequest) (*pb.SetLiveReply, error) {
	s.changes.Lock()
	defer s.changes.Unlock()
	if s.topology == nil {
		return nil, status.Errorf(codes.FailedPrecondition, "%s is not configured", s.id)
	}
	var err error
	if q.GetLive() != s.live {
		err = s.setLive(q.GetLive())
	}
	if err == nil {
		err = s.takeRoster(q.GetRoster())
	}
	return &pb.SetLiveReply{WantsRoster: true}, err
}

// selfDisconnecting returns the node if it implements Live, or nil.
func (a *adapter) selfDisconnecting() Live {
	if p, is := a.node.(*Program); is && !p.setLive.Load() {
		return nil
	}
	n, _ := a.node.(Live)
	return n
}

// setLive connects or disconnects the node. If it does so itself, the relays stay open: a node that
// listens to others while it is down has a mistake that must show.
func (a *adapter) setLive(live bool) error {
	a.serve(false)
	if !a.running {
		return nil
	}
	own := a.selfDisconnecting()
	if own != nil {
		if err := own.SetLive(live); err != nil {
			return mistake("SetLive", "%v", err)
		}
	}
	a.peers.setOpen(live || own != nil)
	a.serve(live)
	return nil
}

// serve sets whether clients are served, and ends their calls in progress.
func (a *adapter) serve(live bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.live = live
	if a.disconnect(); live {
		a.connected, a.disconnect = context.WithCancel(context.Background())
	}
}

func (s control) Status(ctx context.Context, _ *pb.StatusRequest) (*pb.StatusReply, error) {
	s.mu.Lock()
	st := &pb.StatusReply{NodeId: s.id, Configured: s.topology != nil, Topology: s.hash, Epoch: s.epoch, Live: s.live}
	running, live, majority := s.running, s.live, s.live && s.inMajority()
	header := metadata.Pairs(grpcopts.BankSize, strconv.Itoa(s.size))
	if s.unused && s.topology == nil {
		header.Set(grpcopts.Unused, "1")
	}
	if s.config != nil {
		st.Cluster = s.config.Cluster
	}
	for _, c := range s.calls {
		if !c.ended() {
			st.Requests++
		}
	}
	s.mu.Unlock()
	_ = grpc.SetHeader(ctx, header) // fails only outside a call
	if !running {
		return st, nil
	}
	own, err := s.status(ctx)
	if err != nil && live {
		return nil, err
	}
	st.LastIndex, st.CommitIndex, st.AppliedIndex = own.Executed, own.Executed, own.Executed
	if majority {
		own.Leader = cmp.Or(s.standIn(own.Leader), own.Leader)
		st.Leader, st.Ready, st.Quorum = own.Leader, own.Leader == s.id, own.Leader != ""
	}
	return st, nil
}

// status asks the node, and finds the leader by its name or number.
func (a *adapter) status(ctx context.Context) (Status, error) {
	st, err := a.node.Status(ctx)
	if err != nil {
		return Status{}, mistake("Status", "%v", err)
	}
	if st.Leader == "" || st.Leader == "0" {
		st.Leader = ""
		return st, nil
	}
	number, _ := strconv.Atoi(strings.TrimLeft(st.Leader, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_- "))
	c := a.configured()
	own := append(c.Own(), Peer{ID: a.id, Number: c.Number})
	for _, p := range own {
		if p.ID == st.Leader || p.Number == number {
			st.Leader = p.ID
			return st, nil
		}
	}
	return Status{}, mistake("Status", "the leader %q is no node of cluster %s", st.Leader, c.Cluster)
}

// configured returns the present configuration, or nil.
func (a *adapter) configured() *Config {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.config
}

// configOf returns what a node is told, and the addresses of the others.
func configOf(q *pb.ConfigureRequest) (*Config, map[string]string, error) {
	t := q.GetTopology()
	c, addresses, number := &Config{ID: q.GetNodeId(), Initial: t.GetInitialBalance(), Balances: map[int64]int64{}}, map[string]string{}, 0
	for _, cl := range t.GetClusters() {
		cluster := Cluster{ID: cl.GetId()}
		for _, n := range cl.GetNodes() {
			number++
			cluster.Nodes = append(cluster.Nodes, n.GetId())
			if n.GetId() == c.ID {
				c.Number, c.Cluster = number, cl.GetId()
				continue
			}
			addresses[n.GetId()] = n.GetAddress()
			c.Peers = append(c.Peers, Peer{ID: n.GetId(), Number: number, Cluster: cl.GetId()})
		}
		for _, r := range t.GetItemMap().GetRanges() {
			if r.GetCluster() == cl.GetId() {
				cluster.Items = append(cluster.Items, [2]int64{r.GetFirstItem(), r.GetLastItem()})
			}
		}
		c.Clusters = append(c.Clusters, cluster)
	}
	for _, b := range t.GetBalances() {
		c.Balances[b.GetItem()] = b.GetBalance()
	}
	if c.Number == 0 {
		return nil, nil, status.Errorf(codes.InvalidArgument, "the topology has no node %s", c.ID)
	}
	return c, addresses, nil
}

// sizeOf returns the number of nodes.
func sizeOf(t *pb.Topology) (size int) {
	for _, c := range t.GetClusters() {
		size += len(c.GetNodes())
	}
	return size
}

// fingerprint of a topology without its addresses: the same on all nodes.
func fingerprint(t *pb.Topology) (uint64, error) {
	bare := proto.CloneOf(t)
	for _, c := range bare.GetClusters() {
		for _, n := range c.GetNodes() {
			n.Address = ""
		}
	}
	text, err := proto.MarshalOptions{Deterministic: true}.Marshal(bare)
	h := fnv.New64a()
	h.Write(text)
	return max(h.Sum64(), 1), err
}
