// Package readiness prepares the nodes of a bank for transfers, through their gRPC service Control. The commands run,
// bench and doctor all use it, so a bank that works with one of them starts with the others too.
//
//	bank.go      the calls to single nodes: status, configure, connect
//	reset.go     returning all nodes to the initial balances
//	wait.go      polling until a condition holds; package progress decides when to give up
//	leaders.go   waiting until each cluster has a leader
//	idle.go      telling when the nodes have finished their work
//	timing.go    polling during failovers, to measure them
//	release.go   leaving attached nodes as a working bank
//	delay.go     the reference server's timeouts under a network delay
package readiness

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	"paxbank/client/nodes/rpc"
	"paxbank/internal/clock"
	"paxbank/internal/pbconv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// ResetTimeout limits the slow calls: Configure and Reset, which replace the data on disk, and the call that sends a
// list of the live nodes, at which an adapter may begin a set. An adapter is a program in front of a student's
// node that translates paxbank's calls.
const ResetTimeout = 30 * time.Second

// Bank controls the nodes of one bank. Clusters are named by their index in the topology.
type Bank struct {
	// Topology says which nodes there are. Its addresses are used only in messages.
	Topology *topology.Topology
	// Node returns the current connection to a node.
	Node func(id string) pb.ControlClient
	// TopologyFor returns the topology that a node is given. With a proxy, it has the proxy's addresses for the other
	// nodes.
	TopologyFor func(id string) *topology.Topology
	// Limits are timeouts and sizes that are sent with every Configure. They may be nil.
	Limits *pb.Limits
	// StatusTimeout limits one call of Status.
	StatusTimeout time.Duration

	// Begun is the last epoch that some node may have been reset to. It is 0 while the bank is untouched.
	Begun uint64
	// BehindAdapter is set once a node has asked for the list of the live nodes. Adapters do that.
	BehindAdapter atomic.Bool
	// HadLeader is set once some cluster has had a leader.
	HadLeader atomic.Bool
	// CountsLocks is set once a node has reported a lock in its status. That count is optional.
	CountsLocks atomic.Bool
	// ElectsOnlyOnTransfer is set once the bank has turned out to elect a leader only when a transfer arrives.
	ElectsOnlyOnTransfer bool

	timer failoverTimer
}

// forEachNode calls do for all nodes concurrently, with one timeout for all, and returns an error if any call fails. do
// gets the id of a node and its index in ids.
func forEachNode(
	ctx context.Context, ids []string, timeout time.Duration, do func(ctx context.Context, i int, id string) error,
) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return rpc.Each(ids, func(i int, id string) error { return do(ctx, i, id) })
}

// Statuses asks several nodes for their status concurrently, and returns the replies in the order of ids. The reply of
// a node that does not answer is nil. The replies also serve to time failovers.
func (b *Bank) Statuses(ctx context.Context, ids []string) []*pb.StatusReply {
	replies := make([]*pb.StatusReply, len(ids))
	asked := clock.Now()

	// Errors are dropped, because the nil reply says all that callers need.
	_ = forEachNode(ctx, ids, b.StatusTimeout, func(ctx context.Context, i int, id string) error {
		_, cluster, _ := b.Topology.Lookup(id)
		reply, _ := Status(ctx, b.Node(id), id, cluster)
		if reply != nil {
			reply.NodeId = id // a node need not report it
		}
		replies[i] = reply
		b.CountsLocks.CompareAndSwap(false, reply.GetLocks() > 0)

		// A node that cannot be reached does not lead. One that is merely too slow for this call may.
		if !rpc.CutShort(ctx) {
			b.noteStatus(cluster, id, reply, asked)
		}
		return nil
	})
	return replies
}

// Configure sends a node its id, the topology and the epoch. If it has these already, it continues with the state on
// its disk. Afterwards the node is disconnected from the others, until SetLive.
//
// existing says that the node was configured in this epoch before. If it then finds its disk empty, it has lost its
// promises, and must not vote as if the bank were new.
func (b *Bank) Configure(ctx context.Context, id string, epoch uint64, existing bool) (*pb.ConfigureReply, error) {
	reply, err := b.Node(id).Configure(ctx, &pb.ConfigureRequest{
		NodeId:   id,
		Topology: pbconv.TopologyToProto(b.TopologyFor(id)),
		Epoch:    epoch,
		Existing: existing,
		Limits:   b.Limits,
	})
	if err != nil {
		return nil, fmt.Errorf("node %s: Configure: %w", id, err)
	}
	return reply, nil
}

// SetLive asks a node to connect to the other nodes and the clients, or to disconnect. If the node answers that it
// wants to be told which nodes are live, SetLive sets b.BehindAdapter, so that such lists are sent from then on.
func (b *Bank) SetLive(ctx context.Context, id string, live bool) error {
	reply, err := b.Node(id).SetLive(ctx, &pb.SetLiveRequest{Live: live})
	if err != nil {
		return fmt.Errorf("node %s: SetLive(%t): %w", id, live, err)
	}

	if reply.GetWantsRoster() {
		b.BehindAdapter.Store(true)
	}
	return nil
}

// SendLiveList tells some connected nodes which nodes are live. It does nothing unless the bank has asked for that. In
// many course projects the client sends such a list, and the nodes rely on it.
func (b *Bank) SendLiveList(ctx context.Context, to []string, liveList *pb.Roster) error {
	if !b.BehindAdapter.Load() {
		return nil
	}

	b.noteStandIns(liveList.GetStandIns())
	return forEachNode(ctx, to, ResetTimeout, func(ctx context.Context, _ int, id string) error {
		if _, err := b.Node(id).SetLive(ctx, &pb.SetLiveRequest{Live: true, Roster: liveList}); err != nil {
			return fmt.Errorf("node %s: SetLive with the roster: %w", id, err)
		}
		return nil
	})
}
