package runner

import (
	"context"
	"slices"
	"sync"

	"paxbank/client/internal/nodes/failover"
	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/testset"
	pb "paxbank/proto/paxbank/v1"
)

// Some banks elect only on a request. If paxbank held the next one back, for a restart or a Wait, its own time would count
// as their failover. So reads take the place of that request, until a node claims to lead.

// askMeanwhile sends such reads to the candidates until stop is called.
func (s *setRun) askMeanwhile(ctx context.Context, candidates []string) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var askers sync.WaitGroup
	for _, cluster := range s.clustersWhere(s.missesRequest) {
		item, _ := s.otherItem(cluster)
		read := &pb.ReadRequest{Epoch: s.epoch, Topology: s.hash, Item: item, DeadlineMs: uint32(nudgeTimeout.Milliseconds())}
		askers.Go(func() { s.askUntilLed(ctx, cluster, candidates, read) })
	}
	return func() {
		cancel()
		askers.Wait()
	}
}

// missesRequest reports whether a cluster is in a failover, and a read may start its election. The strict rules want an
// election without a request, unless the set is about to send one. A read does not get past an adapter.
func (s *setRun) missesRequest(cluster int) bool {
	if s.electors(cluster) == nil || s.wantsRoster.Load() {
		return false
	}
	requests := slices.DeleteFunc(slices.Clone(s.res.Set.Commands), func(c testset.Command) bool { return c.Marker() })
	unsent := requests[min(len(s.res.Calls), len(requests)):]
	return s.opt.Nudge || slices.ContainsFunc(unsent, func(c testset.Command) bool {
		clusters, _ := s.clustersOf(&c)
		return slices.Contains(clusters, cluster)
	})
}

// electors returns the nodes that can end the failover of a cluster, or nil if it has a leader or no majority.
func (s *setRun) electors(cluster int) (able []string) {
	s.control.Log(func(log *failover.Log) {
		if log.Led(cluster) == failover.Never {
			able, _ = log.Watched(cluster)
		}
	})
	return able
}

// askUntilLed asks one node, so that no two compete. It bypasses the session, whose next request must go where it would
// have gone.
func (s *setRun) askUntilLed(ctx context.Context, cluster int, candidates []string, read *pb.ReadRequest) {
	for waiting.Pause(ctx, failover.Resolution) {
		able := s.electors(cluster)
		at := slices.IndexFunc(able, func(id string) bool { return slices.Contains(candidates, id) })
		if at < 0 {
			return
		}
		ctx, cancel := context.WithTimeout(ctx, nudgeTimeout)
		_, _ = s.opt.Nodes.Bank(able[at]).Read(ctx, read) // the answer does not matter
		cancel()
	}
}
