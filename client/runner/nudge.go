package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/nodes/control"
	"paxbank/client/internal/nodes/failover"
	"paxbank/client/internal/nodes/waiting"
	"paxbank/client/outcome"
)

const (
	nudgeTimeout = control.NudgeTimeout
	// maxNudges: a node that came back and has applied nothing during so many nudges is waiting
	// for something else.
	maxNudges = 2
)

// nudge reads an item of each cluster, if Options.Nudge is set and it is time for it, and
// reports whether it did. These reads are no commands of the set, and their answers do not
// matter.
func (s *setRun) nudge(ctx context.Context, n *control.Nudges, clusters []int) bool {
	return s.opt.Nudge && n.IfDue(func() { s.readIn(ctx, clusters) })
}

// askForElection nudges a cluster as soon as it has lost its leader. A bank that elects only on a request would otherwise
// wait for the rest of the fault command, such as a restart. A read does not get past an adapter.
func (s *setRun) askForElection(ctx context.Context, cluster int, state failover.State) {
	if s.opt.Nudge && !s.wantsRoster.Load() && len(state.Doubtful) == 0 {
		s.session.SetLeader(cluster, state.Able[0])
		s.asking.Go(func() { s.readIn(ctx, []int{cluster}) })
	}
}

// readIn reads an item of each cluster, and reports whether any has returned a balance.
func (s *setRun) readIn(ctx context.Context, clusters []int) bool {
	outcomes := make([]outcome.Outcome, len(clusters))
	var wg sync.WaitGroup
	for i, c := range clusters {
		if item, ok := s.otherItem(c); ok {
			wg.Go(func() {
				sent := s.now()
				outcomes[i] = s.session.Read(ctx, item, nudgeTimeout).Outcome
				s.control.Log(func(log *failover.Log) { log.Nudged(c, sent, s.now()) })
			})
		}
	}
	wg.Wait()
	return slices.Contains(outcomes, outcome.Value)
}

// keepNudging nudges clusters until stop is called. A nudge can take as long as an election, and the next step of a
// mid-flight set must not wait for it: a deposed leader would have resigned by then.
func (s *setRun) keepNudging(ctx context.Context, n *control.Nudges, clusters []int) (stop func()) {
	return inBackground(ctx, func(ctx context.Context) {
		for s.opt.Nudge && waiting.Pause(ctx, time.Until(n.Next)) {
			s.nudge(ctx, n, clusters)
		}
	})
}

// otherItem returns an item of a cluster, if possible one that the set does not name, since
// that one is not locked.
func (s *setRun) otherItem(cluster int) (item int64, ok bool) {
	uses := countUses(s.res.Set.Commands)
	for item = range s.topology.Items.Of(cluster) {
		if at, _ := s.clusterOf(item); uses[item] == 0 && at == cluster {
			break
		}
	}
	return item, item != 0
}
