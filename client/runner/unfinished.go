package runner

import (
	"context"
	"math"
	"slices"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// unfinished returns how many transactions a node has open, at least.
func unfinished(st *pb.StatusReply) uint64 {
	return max(st.GetLocks(), st.GetUndoRecords(), st.GetPrepared(), st.GetDecided())
}

// blockedTransfers returns for each cluster how many transactions, at most, may rightly wait for a cluster out of reach.
func (s *setRun) blockedTransfers() []uint64 {
	blocked := make([]uint64, len(s.topology.Clusters))
	clusters := s.topology.Clusters
	cut := s.clustersWhere(func(c int) bool {
		apart := func(other topology.Cluster) bool { return s.cuts.Apart(&clusters[c], &other) }
		return slices.ContainsFunc(clusters[:c], apart)
	})
	if s.allQuorum() && cut == nil {
		return blocked
	}
	moves := slices.ContainsFunc(s.res.Set.Commands, func(c testset.Command) bool { return c.Kind.MovesItems() })
	if s.opt.KeepState || moves || cut != nil { // the calls of the set do not tell then
		return slices.Repeat([]uint64{math.MaxUint64}, len(blocked))
	}
	working := s.clustersWhere(s.quorum)
	for i := s.finishedCalls; i < len(s.res.Calls); i++ {
		c := &s.res.Calls[i]
		from, _ := s.clusterOf(c.Command.From)
		to, _ := s.clusterOf(c.Command.To)
		if slices.Contains(working, from) != slices.Contains(working, to) {
			blocked[from] += uint64(c.Attempts)
			blocked[to] += uint64(c.Attempts)
		}
	}
	return blocked
}

// watchUnfinished watches the transactions that a cluster leaves open. The answer is Waiting if there are none.
func (s *setRun) watchUnfinished(ctx context.Context, cluster int) progress.Answer {
	blocked, ids := s.blockedTransfers()[cluster], s.hubsOf([]int{cluster})
	owing := func(st *pb.StatusReply) bool { return unfinished(st) > blocked && !s.back[st.GetNodeId()].waived }
	finished := func(time.Duration) bool {
		replies := s.statuses(ctx, ids)
		return !slices.ContainsFunc(replies, owing) && !slices.Contains(replies, nil)
	}
	if s.opt.Hasty || !slices.ContainsFunc(s.statuses(ctx, ids), owing) {
		return progress.Waiting
	}
	name := s.topology.Clusters[cluster].ID
	w := s.watchProgress(ctx, s.clustersWhere(s.quorum), name+" to finish two-phase commit", finished)
	if w.Answer == progress.Stuck {
		p := record.Problem{Kind: record.NotIdle, Reason: outcome.OpenTransactions, Clusters: []string{name}, Watched: record.Duration(w.Prompt)}
		s.problem(p, "the nodes answered Status at once, but %s did not finish two-phase commit in a further %.0f s", name, w.Stall.Seconds())
	}
	return w.Answer
}
