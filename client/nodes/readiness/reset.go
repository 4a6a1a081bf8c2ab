package readiness

import (
	"context"
	"errors"
	"fmt"

	"google.golang.org/grpc"

	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Epoch identifies the life of a bank from one reset to the next. Nodes drop messages of other epochs.
type Epoch struct {
	Number uint64
	// Fingerprint is a hash of the topology, as the nodes compute it.
	Fingerprint uint64
}

// ErrFingerprints reports that the nodes disagree about their topology.
var ErrFingerprints = errors.New("different fingerprints of the topology")

// Reset gives all nodes the initial balances in a new epoch, and returns that epoch. It leaves the nodes disconnected.
// After an error it returns last.
//
// Nodes that still have the topology of the last epoch are only reset. All others are configured anew. So with a zero
// Epoch, all nodes are configured.
func (b *Bank) Reset(ctx context.Context, last Epoch) (Epoch, error) {
	b.timer.reset()
	number, statuses, err := b.NextEpoch(ctx, last.Number)
	if err != nil {
		return last, err
	}

	nodes := b.Topology.Nodes()
	if err := checkNodeIDs(nodes, statuses); err != nil {
		return last, err
	}

	b.Begun = number
	ids := topology.IDs(nodes)
	fingerprints := make([]uint64, len(ids))
	err = forEachNode(ctx, ids, ResetTimeout, func(ctx context.Context, i int, id string) (err error) {
		if hasTopologyOf(last, statuses[i]) {
			fingerprints[i] = last.Fingerprint
			return b.resetNode(ctx, id, number)
		}

		reply, err := b.Configure(ctx, id, number, false)
		fingerprints[i] = reply.GetTopology()
		return err
	})
	if err != nil {
		return last, err
	}

	if err := checkFingerprints(ids, fingerprints); err != nil {
		return last, err
	}
	return Epoch{Number: number, Fingerprint: fingerprints[0]}, nil
}

// NextEpoch returns an epoch number that is higher than last and than the epoch of every node. It also returns the
// status of each node, in the order of the topology. It waits for nodes that are still starting.
func (b *Bank) NextEpoch(ctx context.Context, last uint64) (uint64, []*pb.StatusReply, error) {
	nodes := b.Topology.Nodes()
	statuses := make([]*pb.StatusReply, len(nodes))
	err := forEachNode(ctx, topology.IDs(nodes), b.StatusTimeout, func(ctx context.Context, i int, id string) error {
		status, err := b.Node(id).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(true))
		if err != nil {
			return fmt.Errorf("node %s at %s gives no status: %w", id, nodes[i].Address, err)
		}
		statuses[i] = status
		return nil
	})

	highest := last
	for _, status := range statuses {
		highest = max(highest, status.GetEpoch())
	}
	return highest + 1, statuses, err
}

// resetNode gives a configured node the initial balances in the epoch with some number.
func (b *Bank) resetNode(ctx context.Context, id string, epoch uint64) error {
	if _, err := b.Node(id).Reset(ctx, &pb.ResetRequest{Epoch: epoch}); err != nil {
		return fmt.Errorf("node %s: Reset to epoch %d: %w", id, epoch, err)
	}
	return nil
}

// hasTopologyOf reports whether a node's status shows that it is still configured with the topology of an epoch.
func hasTopologyOf(epoch Epoch, status *pb.StatusReply) bool {
	return status.GetConfigured() && epoch.Fingerprint != 0 && status.GetTopology() == epoch.Fingerprint
}

// checkNodeIDs returns an error if a node reports another id than the topology has for its address. A node need not
// report one.
func checkNodeIDs(nodes []topology.Node, statuses []*pb.StatusReply) error {
	for i, node := range nodes {
		if reported := statuses[i].GetNodeId(); reported != "" && reported != node.ID {
			return fmt.Errorf("the node at %s reports the id %s, want %s", node.Address, reported, node.ID)
		}
	}
	return nil
}

// checkFingerprints returns an error that wraps ErrFingerprints unless all nodes have the same fingerprint.
func checkFingerprints(ids []string, fingerprints []uint64) error {
	for i, other := range fingerprints {
		if first := fingerprints[0]; other != first {
			return fmt.Errorf("nodes %s and %s report %w (%x, %x)", ids[0], ids[i], ErrFingerprints, first, other)
		}
	}
	return nil
}
