package runner

import (
	"context"
	"fmt"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/turns"
	pb "paxbank/proto/paxbank/v1"
)

// reset starts a new epoch with the initial balances on all nodes. The epoch is higher than
// that of any node.
func (s *setRun) reset(ctx context.Context) error {
	defer turns.Work(ctx)()
	s.lockHolds = lockHolds{}
	s.opt.Progress(fmt.Sprintf("set %d: resetting the nodes", s.res.Set.Number))
	s.open, s.moved.places, s.history = nil, nil, nil
	clear(s.live)
	clear(s.back)
	if err := s.restartEnded(ctx, false); err != nil {
		return err
	}
	s.control.Topology = s.topology
	epoch, err := s.control.Reset(ctx, control.Epoch{Number: s.epoch, Fingerprint: s.hash})
	if err != nil {
		return readable(err)
	}
	s.opt.Nodes.CloseStreams()
	s.epoch, s.hash = epoch.Number, epoch.Fingerprint
	s.session.SetEpoch(s.epoch, s.hash)
	s.note(s.res.Set.Line, "reset: epoch %d", s.epoch)
	return nil
}

func (r *Runner) configure(ctx context.Context, id string, epoch uint64, existing bool) (*pb.ConfigureReply, error) {
	return r.control.Configure(ctx, id, epoch, existing)
}
