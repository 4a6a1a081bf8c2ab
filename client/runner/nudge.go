package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"paxbank/client/internal/nodes/waiting"

	"paxbank/client/outcome"
)

// The times of nudges during one wait. The pause grows, so that a node that counts as idle
// when its log stands still has time for it.
const (
	firstNudge   = 300 * time.Millisecond
	nudgePause   = 700 * time.Millisecond
	nudgeTimeout = time.Second
	// maxNudges: a node that came back and has applied nothing during so many nudges is waiting
	// for something else.
	maxNudges = 2
)

// nudges has the time of the next nudge of a wait.
type nudges struct {
	next  time.Time
	pause time.Duration
}

func newNudges() *nudges { return &nudges{next: time.Now().Add(firstNudge), pause: nudgePause} }

// nudge reads an item of each cluster, if Options.Nudge is set and it is time for it, and
// reports whether it did. These reads are no commands of the set, and their answers do not
// matter.
func (s *setRun) nudge(ctx context.Context, n *nudges, clusters []int) bool {
	if !s.opt.Nudge || time.Now().Before(n.next) {
		return false
	}
	s.readIn(ctx, clusters)
	n.next = time.Now().Add(n.pause)
	n.pause *= 2
	return true
}

// readIn reads an item of each cluster, and reports whether any has returned a balance.
func (s *setRun) readIn(ctx context.Context, clusters []int) bool {
	outcomes := make([]outcome.Outcome, len(clusters))
	var wg sync.WaitGroup
	for i, c := range clusters {
		if item, ok := s.otherItem(c); ok {
			wg.Go(func() { outcomes[i] = s.session.Read(ctx, item, nudgeTimeout).Outcome })
		}
	}
	wg.Wait()
	return slices.Contains(outcomes, outcome.Value)
}

// keepNudging nudges clusters until stop is called. A nudge can take as long as an election, and the next step of a
// mid-flight set must not wait for it: a deposed leader would have resigned by then.
func (s *setRun) keepNudging(ctx context.Context, n *nudges, clusters []int) (stop func()) {
	return inBackground(ctx, func(ctx context.Context) {
		for s.opt.Nudge && waiting.Pause(ctx, time.Until(n.next)) {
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
