package runner

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// awaitIdle is awaitRest, but gives followers that lag as much time as a request that is not executed.
func (s *setRun) awaitIdle(ctx context.Context, stallLimit time.Duration) {
	problems := len(s.res.Problems)
	s.awaitRest(ctx, stallLimit)
	caughtUp := false
	for c := range s.topology.Clusters {
		if s.restless && ctx.Err() == nil && s.watchFollowers(ctx, c) {
			caughtUp = true
		}
	}
	if caughtUp && !s.watched.Load() {
		s.res.Problems = s.res.Problems[:problems]
		s.awaitRest(ctx, stallLimit)
	}
}

// watchFollowers watches the followers of a cluster that lag. It reports whether there were any, and they have caught up.
func (s *setRun) watchFollowers(ctx context.Context, cluster int) bool {
	if !s.patient() || !s.mayWatch() || s.partlyCut(cluster) || s.wantsRoster.Load() { // an adapter has no log indexes to compare
		return false
	}
	behind, applied := s.lagging(ctx, cluster)
	if behind == nil {
		return false
	}
	w := s.watchProgress(ctx, []int{cluster}, strings.Join(behind, " ")+" to catch up", func(time.Duration) bool {
		s.readIn(ctx, []int{cluster}) // in textbook Multi-Paxos, the next entry brings the news of a commit
		return !slices.ContainsFunc(s.statuses(ctx, behind), func(st *pb.StatusReply) bool { return st.GetAppliedIndex() < applied })
	})
	if w == nil {
		return true
	}
	p := record.Problem{Kind: record.NotCaughtUp, Nodes: behind}
	if !w.stuck() {
		p.Disturbed = true
		s.problem(p, "%s did not catch up, but the nodes were slow to answer Status, as on a busy machine", strings.Join(behind, " "))
	} else if p.Nodes, _ = s.lagging(ctx, cluster); p.Nodes != nil {
		s.recordStuck(p, w, []int{cluster}, strings.Join(p.Nodes, " ")+" did not catch up with the leader")
	}
	return false
}

// lagging returns the followers that have to have the balances of their leader and do not, since they have applied
// fewer entries. applied is the leader's index. To lack only entries without an effect does no harm.
func (s *setRun) lagging(ctx context.Context, cluster int) (behind []string, applied uint64) {
	hubs, _ := s.hubs(cluster)
	replies := s.statuses(ctx, hubs)
	leader := slices.IndexFunc(replies, (*pb.StatusReply).GetReady)
	if leader < 0 {
		return nil, 0
	}
	applied, items := replies[leader].GetAppliedIndex(), sample(s.namedItems()[cluster], auditItems)
	for i, id := range hubs {
		_, cameBack := s.back[id]
		if replies[i] == nil || replies[i].GetAppliedIndex() >= applied || cameBack && s.opt.Nudge {
			continue
		}
		own, leaders := s.balancesAt(ctx, id, items), s.balancesAt(ctx, hubs[leader], items)
		if len(own) > 0 && len(leaders) > 0 && !maps.Equal(own, leaders) {
			behind = append(behind, id)
		}
	}
	return behind, applied
}

// balancesAt returns what a node reports of some items; nothing if it does not answer.
func (r *Runner) balancesAt(ctx context.Context, id string, items []int64) map[int64]int64 {
	ctx, cancel := context.WithTimeout(ctx, statusTimeout)
	defer cancel()
	reply, _ := r.opt.Nodes.Inspect(id).Balance(ctx, &pb.BalanceRequest{Items: items}) // nil with an error
	balances := map[int64]int64{}
	for _, b := range reply.GetItems() {
		balances[b.GetItem()] = b.GetBalance()
	}
	return balances
}
