package runner

import (
	"context"
	"fmt"

	"paxbank/internal/topologypb"
	pb "paxbank/proto/paxbank/v1"
)

// reset starts a new epoch with the initial balances on all nodes. The epoch is higher than
// that of any node.
func (s *setRun) reset(ctx context.Context) error {
	s.opt.Progress(fmt.Sprintf("set %d: resetting the nodes", s.res.Set.Number))
	s.open, s.moved.places, s.history = nil, nil, nil
	clear(s.live)
	clear(s.back)
	if err := s.restartEnded(ctx, false); err != nil {
		return err
	}
	status, err := s.everyStatus(ctx)
	if err != nil {
		return err
	}
	epoch := s.epoch
	for _, st := range status {
		epoch = max(epoch, st.GetEpoch())
	}
	epoch++
	hashes := make([]uint64, len(s.nodes))
	err = s.each(ctx, s.nodes, resetTimeout, func(ctx context.Context, i int, id string) error {
		st := status[i]
		if st.GetConfigured() && st.GetTopology() == s.hash && s.hash != 0 {
			hashes[i] = s.hash
			if _, err := s.opt.Nodes.Control(id).Reset(ctx, &pb.ResetRequest{Epoch: epoch}); err != nil {
				return fmt.Errorf("node %s: Reset to epoch %d: %w", id, epoch, err)
			}
			return nil
		}
		reply, err := s.configure(ctx, id, epoch, false)
		hashes[i] = reply.GetTopology()
		return err
	})
	if err != nil {
		return err
	}
	for i, h := range hashes {
		if h != hashes[0] {
			return fmt.Errorf("nodes %s and %s report %w (%x, %x)", s.nodes[0], s.nodes[i], errFingerprints, hashes[0], h)
		}
	}
	s.opt.Nodes.CloseStreams()
	s.epoch, s.hash = epoch, hashes[0]
	s.session.SetEpoch(epoch, s.hash)
	s.note(s.res.Set.Line, "reset: epoch %d", epoch)
	return nil
}

// configure sends a node its id, the topology and the epoch. If they are those that it
// already has, the node continues with the state on its disk. It is disconnected afterwards.
// existing: the node was configured in this epoch before, so if its disk turns out to be
// empty, it must not vote as if the bank were new.
func (r *Runner) configure(ctx context.Context, id string, epoch uint64, existing bool) (*pb.ConfigureReply, error) {
	reply, err := r.opt.Nodes.Control(id).Configure(ctx, &pb.ConfigureRequest{
		NodeId: id, Topology: topologypb.ToProto(r.told(id)), Epoch: epoch, Existing: existing,
	})
	if err != nil {
		return nil, fmt.Errorf("node %s: Configure: %w", id, err)
	}
	return reply, nil
}
