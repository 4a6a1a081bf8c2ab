package control

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"paxbank/client/escape"
	"paxbank/client/rpc"
	"paxbank/internal/grpcopts"
	"paxbank/internal/topology"
	"paxbank/internal/topologypb"
	pb "paxbank/proto/paxbank/v1"
)

// Restarter starts a node that was stopped, at the same address.
type Restarter interface {
	Restart(ctx context.Context, id string) (address string, err error)
}

// standing is what a node says of itself when it is released.
type standing struct {
	*pb.StatusReply // nil: it does not answer
	// own has the fingerprint of the topology that it was started with, if it can return to that.
	own []string
}

func (s standing) hasOtherTopology() bool {
	return !slices.Contains(s.own, grpcopts.Fingerprint(s.GetTopology()))
}

func (s standing) cannotReturn() bool { return len(s.own) == 0 }

// Release leaves nodes that paxbank has not started as a working bank: running, connected, in one epoch, and with the
// topology that they were started with. It takes no context, since it also follows an interrupt, even one in the middle of
// a reset. hosts may be nil. proxied says that the nodes were told the addresses of a proxy.
func (b *Bank) Release(hosts Restarter, proxied bool) error {
	if b.Begun == 0 {
		return nil // the bank is untouched, and may have balances to keep
	}
	ctx := context.Background()
	ids := topology.IDs(b.Topology.Nodes())
	nodes := make([]standing, len(ids))
	missing := rpc.Each(ids, func(i int, id string) (err error) {
		nodes[i], err = b.revive(ctx, id, hosts)
		return err
	})
	if missing == nil && !slices.ContainsFunc(nodes, standing.GetConfigured) {
		return nil // there never was a bank
	}
	epoch, told := b.Begun, topologypb.ToProto(b.Topology)
	for _, n := range nodes {
		epoch = max(epoch, n.GetEpoch())
	}
	// Either all nodes return to their own topology or none, so that they stay one bank.
	returns := !slices.ContainsFunc(nodes, standing.cannotReturn)
	resets := returns && slices.ContainsFunc(nodes, standing.hasOtherTopology)
	if returns {
		told = nil
	}
	if resets {
		epoch++
	}
	failed := each(ctx, ids, ResetTimeout, func(ctx context.Context, i int, id string) error {
		if proxied || returns || nodes[i].GetEpoch() != epoch {
			q := &pb.ConfigureRequest{NodeId: id, Topology: told, Epoch: epoch, Existing: !resets}
			if _, err := b.Node(id).Configure(ctx, q); err != nil {
				return fmt.Errorf("node %s: Configure: %w", id, err)
			}
		}
		return b.SetLive(ctx, id, true)
	})
	if err := cmp.Or(missing, failed, b.SendRoster(ctx, ids, &pb.Roster{Live: ids})); err != nil {
		return fmt.Errorf("not all nodes could be connected again, so restart them before you use the bank: %s", escape.Text(err.Error()))
	}
	return nil
}

// revive asks a node for its status, and starts it if it does not answer.
func (b *Bank) revive(ctx context.Context, id string, hosts Restarter) (standing, error) {
	s, err := b.standing(ctx, id, hosts == nil)
	if err == nil || hosts == nil {
		return s, err
	}
	if _, err := hosts.Restart(ctx, id); err != nil {
		return s, err
	}
	return b.standing(ctx, id, true)
}

func (b *Bank) standing(ctx context.Context, id string, wait bool) (standing, error) {
	ctx, cancel := context.WithTimeout(ctx, b.StatusTimeout)
	defer cancel()
	var header metadata.MD
	status, err := b.Node(id).Status(ctx, &pb.StatusRequest{}, grpc.WaitForReady(wait), grpc.Header(&header))
	if err != nil {
		return standing{}, fmt.Errorf("node %s: Status: %w", id, err)
	}
	return standing{status, header.Get(grpcopts.OwnTopology)}, nil
}
