package runner

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// awaitIdle is awaitRest. If that times out, it watches what would fail the set: followers that lag, and transactions that
// stay unfinished.
func (s *setRun) awaitIdle(ctx context.Context, stallLimit time.Duration) {
	if !s.recordedStuck() { // a lock may have excused a watch, but only until here
		s.happened(timeouts.Excused)
	}
	s.noteUnreached()
	s.awaitDecisions(ctx)
	problems := len(s.res.Problems)
	s.awaitRest(ctx, stallLimit)
	var answers []progress.Answer
	for _, watch := range []func(context.Context, int) progress.Answer{s.watchFollowers, s.watchUnfinished} {
		for c := range s.topology.Clusters {
			if s.waits().WatchesRest() && s.demandsProgress() && !s.partlyCut(c) {
				answers = append(answers, watch(ctx, c))
			}
		}
	}
	if len(answers) > 0 && slices.Max(answers) == progress.Done {
		s.res.Problems = s.res.Problems[:problems]
		s.pardon(ctx)
		s.awaitRest(ctx, stallLimit)
	}
}

// noteUnreached treats the nodes that cuts may keep from their leader as ones that have come back. Not only H can end that,
// but also the failure of that leader.
func (s *setRun) noteUnreached() {
	unreached := func(id string) bool { return !s.cuts.None() && s.live[id] && !s.follows(id) }
	for _, id := range s.nodesWhere(unreached) {
		s.back[id] = comeback{}
	}
}

// watchFollowers watches the followers of a cluster that lag. The answer is Waiting if there are none.
func (s *setRun) watchFollowers(ctx context.Context, cluster int) progress.Answer {
	behind, applied := s.lagging(ctx, cluster)
	if behind == nil {
		return progress.Waiting
	}
	w := s.watchProgress(ctx, []int{cluster}, strings.Join(behind, " ")+" to catch up", func(time.Duration) bool {
		s.readIn(ctx, []int{cluster}) // in textbook Multi-Paxos, the next entry brings the news of a commit
		return !slices.ContainsFunc(s.statuses(ctx, behind), func(st *pb.StatusReply) bool { return st.GetAppliedIndex() < applied })
	})
	p := record.Problem{Kind: record.NotCaughtUp, Nodes: behind}
	switch w.Answer {
	case progress.CannotTell:
		p.Disturbed = true
		s.problem(p, "%s", w.Timeout())
	case progress.Stuck:
		if p.Nodes, _ = s.lagging(ctx, cluster); p.Nodes != nil {
			s.recordStuck(p, w, []int{cluster}, strings.Join(p.Nodes, " ")+" did not catch up with the leader")
		}
	}
	return w.Answer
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
