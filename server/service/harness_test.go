package service

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"

	"paxbank/internal/grpcopts"
	"paxbank/internal/pbconv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
	"paxbank/server/storage"
	"paxbank/server/transport"
)

const testTimeout = 15 * time.Second

// server is a node behind gRPC on loopback, with its disk in memory.
type server struct {
	t       *testing.T
	id      string
	address string
	fs      vfs.FS
	store   *storage.Store
	node    *Node
	grpc    *grpc.Server
	conn    *grpc.ClientConn
	served  chan struct{}

	pb.BankClient
	pb.ControlClient
	pb.InspectClient
	pb.ShardsClient
}

func start(t *testing.T, id, address string, fs vfs.FS) *server {
	t.Helper()
	s, err := tryStart(t, id, address, fs)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func tryStart(t *testing.T, id, address string, fs vfs.FS) (*server, error) {
	t.Helper()
	return startWith(t, id, address, fs, func(err error) { t.Errorf("%s stopped: %v", id, err) })
}

// startWith starts a node with a function that is called when the node must stop, and with
// other changes of its options.
func startWith(t *testing.T, id, address string, fs vfs.FS, fatal func(error), change ...func(*Options)) (*server, error) {
	t.Helper()
	s := &server{t: t, id: id, fs: fs, served: make(chan struct{})}
	var err error
	if s.store, err = storage.Open("data", storage.Options{FS: fs, OnFatal: fatal}); err != nil {
		return nil, err
	}
	opts := Options{ID: id, Store: s.store, Transport: transport.New(nil, nil), Fatal: fatal, Now: systemTime}
	for _, f := range change {
		f(&opts)
	}
	if s.node, err = New(opts); err != nil {
		return nil, errors.Join(err, s.store.Close())
	}
	l, err := listen(address)
	if err != nil {
		t.Fatal(err)
	}
	s.address = l.Addr().String()
	s.grpc = grpc.NewServer(ServerOptions()...)
	s.node.Register(s.grpc)
	go func() { defer close(s.served); _ = s.grpc.Serve(l) }()
	if s.conn, err = grpc.NewClient(grpcopts.Target(s.address), grpc.WithTransportCredentials(insecure.NewCredentials())); err != nil {
		t.Fatal(err)
	}
	s.BankClient, s.ControlClient, s.InspectClient = pb.NewBankClient(s.conn), pb.NewControlClient(s.conn), pb.NewInspectClient(s.conn)
	s.ShardsClient = pb.NewShardsClient(s.conn)
	return s, nil
}

// A node comes back at its port. The system gives its own choice of ports to outgoing connections too, which could take
// one meanwhile. So new nodes get theirs in turn from a range below these, and below those of the client.
const firstPort, portCount = 7000, 3000

var portsTried atomic.Int64

func listen(address string) (l net.Listener, err error) {
	host, anyPort := strings.CutSuffix(address, ":0")
	if !anyPort {
		return net.Listen("tcp", address)
	}
	for range portCount {
		port := firstPort + (int64(os.Getpid())+portsTried.Add(1))%portCount
		if l, err = net.Listen("tcp", fmt.Sprint(host, ":", port)); err == nil {
			break
		}
	}
	return l, err
}

// stop stops the node without notifying the others, as a kill would.
func (s *server) stop() {
	s.t.Helper()
	_ = s.conn.Close()
	s.node.Close()
	s.grpc.Stop()
	<-s.served
	if err := s.store.Close(); err != nil {
		s.t.Error(err)
	}
}

func (s *server) restart() {
	s.t.Helper()
	s.stop()
	*s = *start(s.t, s.id, s.address, s.fs)
}

// bankOf is a running bank in this process.
type bankOf struct {
	t     *testing.T
	ctx   context.Context
	topo  *topology.Topology
	nodes []*server
	epoch uint64
	limit *pb.Limits
}

func newBank(t *testing.T, clusters, perCluster int) *bankOf {
	t.Helper()
	return newBankWith(t, nil, clusters, perCluster)
}

// patient are limits for a test that must not see an election, however busy the machine.
var patient = &pb.Limits{ElectionTimeoutMs: 20_000, PrepareTimeoutMs: 20_000}

func newBankWith(t *testing.T, limit *pb.Limits, clusters, perCluster int) *bankOf {
	t.Helper()
	topo, err := topology.Uniform(clusters, perCluster, 100*int64(clusters), 10)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 60*time.Second)
	t.Cleanup(cancel)
	b := &bankOf{t: t, ctx: ctx, topo: topo, epoch: 1, limit: limit}
	for c := range topo.Clusters {
		for i := range topo.Clusters[c].Nodes {
			n := &topo.Clusters[c].Nodes[i]
			s := start(t, n.ID, "127.0.0.1:0", vfs.NewMem())
			n.Address = s.address
			b.nodes = append(b.nodes, s)
		}
	}
	for _, s := range b.nodes {
		b.configure(s)
	}
	b.live(b.nodes...)
	return b
}

func (b *bankOf) configure(s *server) {
	b.t.Helper()
	reply, err := s.Configure(b.ctx, &pb.ConfigureRequest{NodeId: s.id, Topology: pbconv.TopologyToProto(b.topo), Epoch: b.epoch, Limits: b.limit})
	if err != nil {
		b.t.Fatal(err)
	}
	if reply.Topology != b.topo.Hash() || reply.Epoch != b.epoch {
		b.t.Fatalf("configured as %v, want %x in epoch %d", reply, b.topo.Hash(), b.epoch)
	}
}

func (b *bankOf) live(nodes ...*server) {
	b.t.Helper()
	for _, s := range nodes {
		if _, err := s.SetLive(b.ctx, &pb.SetLiveRequest{Live: true}); err != nil {
			b.t.Fatal(err)
		}
	}
}

func (b *bankOf) stop() {
	for _, s := range b.nodes {
		s.stop()
	}
}

func (b *bankOf) status(s *server) *pb.StatusReply {
	b.t.Helper()
	reply, err := s.Status(b.ctx, &pb.StatusRequest{})
	if err != nil {
		b.t.Fatal(err)
	}
	return reply
}

// until polls until f reports that other goroutines have established a condition.
func until(t *testing.T, what string, f func() (done bool, now string)) {
	t.Helper()
	tick := time.NewTicker(2 * time.Millisecond)
	defer tick.Stop()
	deadline := time.After(testTimeout)
	for {
		done, now := f()
		if done {
			return
		}
		select {
		case <-tick.C:
		case <-deadline:
			t.Fatalf("timed out after %v waiting for %s; now: %s", testTimeout, what, now)
		}
	}
}

// leader waits for a ready leader that all connected nodes of its cluster follow. One that
// others do not know yet can still be replaced.
func (b *bankOf) leader(cluster string) (leader *server) {
	b.t.Helper()
	until(b.t, "a leader of "+cluster, func() (bool, string) {
		var seen []*pb.StatusReply
		leader = nil
		for _, s := range b.nodes {
			st := b.status(s)
			if st.Cluster != cluster || !st.Live {
				continue
			}
			seen = append(seen, st)
			if st.Ready {
				leader = s
			}
		}
		for _, st := range seen {
			if leader == nil || st.Leader != leader.id || st.Ballot != seen[0].Ballot {
				return false, fmt.Sprint(seen)
			}
		}
		return leader != nil, "no node is connected"
	})
	return leader
}

func (b *bankOf) awaitIdle(nodes ...*server) {
	b.t.Helper()
	until(b.t, "idle nodes with the same state", func() (bool, string) {
		sums := map[string]uint64{}
		for _, s := range nodes {
			st := b.status(s)
			if other, ok := sums[st.Cluster]; !st.Quiet || ok && other != st.Checksum {
				return false, st.String()
			}
			sums[st.Cluster] = st.Checksum
		}
		return true, ""
	})
}

func (b *bankOf) request(timestamp uint64, from, to, amount int64) *pb.TransactionRequest {
	return &pb.TransactionRequest{Epoch: b.epoch, Topology: b.topo.Hash(), ClientId: 7, Timestamp: timestamp,
		Transfer: &pb.Transfer{From: from, To: to, Amount: amount}, DeadlineMs: 5000}
}

func (b *bankOf) submit(s *server, timestamp uint64, from, to, amount int64, want pb.Result) *pb.TransactionReply {
	b.t.Helper()
	reply, err := s.Submit(b.ctx, b.request(timestamp, from, to, amount))
	if err != nil {
		b.t.Fatal(err)
	}
	if reply.Result != want || reply.Success != (want == pb.Result_RESULT_COMMITTED) {
		b.t.Fatalf("(%d, %d, %d): %v, want %v", from, to, amount, reply, want)
	}
	return reply
}

func (b *bankOf) balance(s *server, item int64) int64 {
	b.t.Helper()
	reply, err := s.Balance(b.ctx, &pb.BalanceRequest{Items: []int64{item, 1 << 40}})
	if err != nil {
		b.t.Fatal(err)
	}
	if len(reply.Items) != 1 || reply.Items[0].Item != item {
		b.t.Fatalf("balance of %d and of an unknown item: %v", item, reply)
	}
	return reply.Items[0].Balance
}
