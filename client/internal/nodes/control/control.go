// Package control brings a bank into service and to rest: it resets the nodes, makes them live, finds their leaders, and
// tells when they are idle. The commands run, bench and doctor all use it, so each can start the banks of the others.
package control

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"google.golang.org/grpc"

	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/internal/support/stamp"
	"paxbank/client/rpc"
	"paxbank/internal/topology"
	"paxbank/internal/topologypb"
	pb "paxbank/proto/paxbank/v1"
)

// ResetTimeout bounds Configure and Reset, which replace the data on disk, and a roster, which may begin a set.
const ResetTimeout = 30 * time.Second

// Bank controls the nodes of one bank.
type Bank struct {
	// Topology says which nodes there are. Its addresses are only for messages.
	Topology *topology.Topology
	// Node returns the present connection to a node.
	Node func(id string) pb.ControlClient
	// Told returns the topology as a node is to be told it.
	Told func(id string) *topology.Topology
	// Limits are sent with every Configure. They may be nil.
	Limits *pb.Limits
	// StatusTimeout bounds a call of Status.
	StatusTimeout time.Duration

	// Begun is the last epoch that some node may have been reset to, or 0.
	Begun uint64
	// WantsRoster is set once a node has asked to be told who is live.
	WantsRoster atomic.Bool
	// Led is set once a cluster has had a leader.
	Led atomic.Bool
	// ElectsLazily is set once a cluster has needed a stand-in for its leader.
	ElectsLazily bool

	watch watch
}

// Epoch names a bank from one reset to the next.
type Epoch struct {
	Number uint64
	// Fingerprint is that of the topology, as the nodes compute it.
	Fingerprint uint64
}

// ErrFingerprints reports that the nodes disagree about their topology.
var ErrFingerprints = errors.New("different fingerprints of the topology")

func each(ctx context.Context, ids []string, timeout time.Duration, do func(ctx context.Context, i int, id string) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return rpc.Each(ids, func(i int, id string) error { return do(ctx, i, id) })
}

// Statuses asks several nodes at once. The status of a node that does not answer is nil.
func (b *Bank) Statuses(ctx context.Context, ids []string) []*pb.StatusReply {
	replies := make([]*pb.StatusReply, len(ids))
	asked := stamp.Now()
	_ = each(ctx, ids, b.StatusTimeout, func(ctx context.Context, i int, id string) error {
		_, cluster, _ := b.Topology.Lookup(id)
		replies[i], _ = waiting.Status(ctx, b.Node(id), id, cluster) // nil with an error
		if replies[i] != nil {
			replies[i].NodeId = id // a node need not report it
		}
		if !rpc.CutShort(ctx) { // a node that cannot be reached does not lead, but a slow one may
			b.saw(asked, id, cluster, replies[i].GetReady())
		}
		return nil
	})
	return replies
}

// NextEpoch returns an epoch above last and above that of every node, and the status of the nodes.
func (b *Bank) NextEpoch(ctx context.Context, last uint64) (uint64, []*pb.StatusReply, error) {
	nodes := b.Topology.Nodes()
	replies := make([]*pb.StatusReply, len(nodes))
	err := each(ctx, topology.IDs(nodes), b.StatusTimeout, func(ctx context.Context, i int, id string) error {
		st, err := b.Node(id).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(true))
		if err != nil {
			return fmt.Errorf("node %s at %s gives no status: %w", id, nodes[i].Address, err)
		}
		replies[i] = st
		return nil
	})
	for _, st := range replies {
		last = max(last, st.GetEpoch())
	}
	return last + 1, replies, err
}

// Reset begins a new epoch with the initial balances, and leaves all nodes disconnected. Nodes that have the fingerprint
// of the last epoch keep their configuration, so a fingerprint of 0 configures all.
func (b *Bank) Reset(ctx context.Context, last Epoch) (Epoch, error) {
	b.watch.reset()
	epoch, replies, err := b.NextEpoch(ctx, last.Number)
	if err != nil {
		return last, err
	}
	nodes := b.Topology.Nodes()
	for i, n := range nodes {
		if id := replies[i].GetNodeId(); id != "" && id != n.ID {
			return last, fmt.Errorf("the node at %s reports the id %s, want %s", n.Address, id, n.ID)
		}
	}
	b.Begun = epoch
	ids := topology.IDs(nodes)
	prints := make([]uint64, len(ids))
	err = each(ctx, ids, ResetTimeout, func(ctx context.Context, i int, id string) error {
		prints[i] = replies[i].GetTopology()
		if !replies[i].GetConfigured() || prints[i] != last.Fingerprint || prints[i] == 0 {
			reply, err := b.Configure(ctx, id, epoch, false)
			prints[i] = reply.GetTopology()
			return err
		}
		if _, err := b.Node(id).Reset(ctx, &pb.ResetRequest{Epoch: epoch}); err != nil {
			return fmt.Errorf("node %s: Reset to epoch %d: %w", id, epoch, err)
		}
		return nil
	})
	if err != nil {
		return last, err
	}
	for i, other := range prints {
		if other != prints[0] {
			return last, fmt.Errorf("nodes %s and %s report %w (%x, %x)", ids[0], ids[i], ErrFingerprints, prints[0], other)
		}
	}
	return Epoch{Number: epoch, Fingerprint: prints[0]}, nil
}

// Configure sends a node its id, the topology and the epoch. If it has these already, it continues with the state on its
// disk. It is disconnected afterwards.
//
// existing says that the node was configured in this epoch before. If its disk is empty then, it must not vote as if the
// bank were new.
func (b *Bank) Configure(ctx context.Context, id string, epoch uint64, existing bool) (*pb.ConfigureReply, error) {
	reply, err := b.Node(id).Configure(ctx, &pb.ConfigureRequest{
		NodeId: id, Topology: topologypb.ToProto(b.Told(id)), Epoch: epoch, Existing: existing, Limits: b.Limits,
	})
	if err != nil {
		return nil, fmt.Errorf("node %s: Configure: %w", id, err)
	}
	return reply, nil
}

// SetLive connects or disconnects a node.
func (b *Bank) SetLive(ctx context.Context, id string, live bool) error {
	reply, err := b.Node(id).SetLive(ctx, &pb.SetLiveRequest{Live: live})
	if err != nil {
		return fmt.Errorf("node %s: SetLive(%t): %w", id, live, err)
	}
	if reply.GetWantsRoster() {
		b.WantsRoster.Store(true)
	}
	return nil
}

// SendRoster tells connected nodes who is live, if the bank has asked for it. The driver of a course project does so, and
// its nodes rely on it.
func (b *Bank) SendRoster(ctx context.Context, to []string, roster *pb.Roster) error {
	if !b.WantsRoster.Load() {
		return nil
	}
	b.noteStandIns(roster.GetStandIns())
	return each(ctx, to, ResetTimeout, func(ctx context.Context, _ int, id string) error {
		if _, err := b.Node(id).SetLive(ctx, &pb.SetLiveRequest{Live: true, Roster: roster}); err != nil {
			return fmt.Errorf("node %s: SetLive with the roster: %w", id, err)
		}
		return nil
	})
}
