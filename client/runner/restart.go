package runner

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"paxbank/client/rpc"
	"paxbank/internal/topology"
)

// restartEnded starts the nodes whose processes have ended. With keepState they go on from their disks, and are not live.
func (s *setRun) restartEnded(ctx context.Context, keepState bool) error {
	if s.opt.Processes == nil {
		return nil
	}
	ended := slices.Sorted(maps.Keys(s.opt.Processes.Ended()))
	if err := s.restart(ctx, ended...); err != nil {
		return err
	}
	for _, id := range ended {
		if !keepState {
			s.note(s.res.Set.Line, "node %s restarted", id)
			continue
		}
		if _, err := s.configure(ctx, id, s.epoch, true); err != nil {
			return readable(err)
		}
		s.live[id] = false
		s.note(s.res.Set.Line, "node %s restarted with the state on its disk", id)
	}
	return nil
}

// restart restarts the processes of nodes and connects to them. They start side by side, as at first.
func (s *setRun) restart(ctx context.Context, ids ...string) error {
	defer s.askMeanwhile(ctx, s.nodesWhere(func(id string) bool { return !slices.Contains(ids, id) }))()
	addresses := make([]string, len(ids))
	err := rpc.Each(ids, func(i int, id string) (err error) {
		addresses[i], err = s.opt.Processes.Restart(ctx, id)
		return err
	})
	for i, id := range ids {
		if addresses[i] != "" {
			err = cmp.Or(err, s.reconnect(ctx, id, addresses[i]))
		} else if s.killed[id] && !strings.HasPrefix(s.opt.Processes.Ended()[id], "signal: killed") {
			// The new process has ended by itself. That is not the end which the test set asked for.
			delete(s.ended, id)
			delete(s.killed, id)
		}
	}
	return err
}

func (s *setRun) reconnect(ctx context.Context, id, address string) error {
	before := s.address(id)
	s.lockHolds.forget(id)
	delete(s.ended, id)
	delete(s.killed, id)
	if err := s.opt.Nodes.Renew(id, address); err != nil {
		return err
	}
	if address == before {
		return nil
	}
	return s.announceAddress(ctx, id, address)
}

// announceAddress sends all nodes the new address of a node whose port was taken while it was down.
// This can cause an election.
func (s *setRun) announceAddress(ctx context.Context, id, address string) error {
	t := *s.topology
	t.Clusters = slices.Clone(t.Clusters)
	c := s.cluster[id]
	t.Clusters[c].Nodes = slices.Clone(t.Clusters[c].Nodes)
	at := slices.Index(topology.IDs(t.Clusters[c].Nodes), id)
	t.Clusters[c].Nodes[at].Address = address
	s.topology, s.res.Topology = &t, &t
	s.note(0, "node %s now uses %s, since its port was taken", id, address)
	if s.opt.Links != nil {
		s.opt.Links.Moved(id, address)
	}
	if s.linked || s.epoch == 0 { // with links, the others keep their addresses
		return nil
	}
	others := s.nodesWhere(func(other string) bool { return other != id }) // its own Configure follows
	return s.reconfigure(ctx, others)
}

func (r *Runner) address(id string) string {
	return r.topology.Nodes()[slices.Index(r.nodes, id)].Address
}
