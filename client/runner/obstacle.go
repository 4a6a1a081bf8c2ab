package runner

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"

	"paxbank/client/outcome"
)

const (
	// leaderNotice is how long the runner waits for the first leader before it mentions
	// that it does.
	leaderNotice = 3 * time.Second
	// lastTryTimeout is how long reads are tried before the runner concludes from refused
	// requests or missing leaders that no set can pass.
	lastTryTimeout = time.Second
	// supportInterval is the time between two checks, during a batch, whether the nodes
	// reject everything. Requests that live nodes refuse are tried again for much longer.
	supportInterval = 500 * time.Millisecond
)

// ObstacleError reports that no set can pass on these nodes: they do not implement a call
// that every set needs, or never elect a leader. The message says what to build next.
type ObstacleError struct {
	text string
	// Cut: the rest of the set was left out, because it could only time out.
	Cut bool
}

func (e *ObstacleError) Error() string { return e.text }

// obstruct records why no set can pass, and reports it immediately.
func (s *setRun) obstruct(format string, args ...any) {
	s.obstacle = fmt.Sprintf(format, args...)
	s.opt.Notice(s.obstacle)
}

// cut reports whether the rest of the set is left out. With transfers alone it goes on,
// since their outcomes are worth knowing.
func (s *setRun) cut() bool { return s.obstacle != "" && !s.transfers }

// needed are the calls without which no set can pass, in the order in which to build them.
// The runner always calls Database; the others only if the set has such a command.
var needed = []struct{ service, call, file string }{
	{"Bank", "Submit", "bank"},
	{"Bank", "Read", "bank"},
	{"Inspect", "Database", "inspect"},
}

// checkSupport finds a needed call that no live node has answered with anything but
// UNIMPLEMENTED or a refusal, although its cluster has a quorum.
func (s *setRun) checkSupport(ctx context.Context) {
	if s.opt.KeepGoing || s.obstacle != "" {
		return
	}
	live := s.nodesWhere(func(id string) bool { return s.live[id] && s.quorum(s.cluster[id]) })
	for _, n := range needed {
		found := s.opt.Nodes.Support(n.call, live)
		if found.Answered {
			s.transfers = s.transfers || n.call == "Submit"
			continue
		}
		name, next := n.service+"."+n.call, "so no set can pass. Build it next: proto/paxbank/v1/"+n.file+".proto."
		switch missing, refused := len(found.Unimplemented), len(found.Refused); {
		case missing+refused == 0:
			continue // the set has not called it yet
		case refused > 0 && s.readSucceeds(ctx):
			continue // the nodes were not ready before
		case refused > 0:
			s.obstruct("%s refuse %s (%q) although they are live, %s", s.subject("All", found.Refused), name, found.Reason, next)
		case missing == len(live):
			s.obstruct("No live node implements %s, %s", name, next)
		default:
			s.obstruct("%s is not implemented by %s, %s", name, strings.Join(found.Unimplemented, ", "), next)
		}
		if s.cut() {
			s.res.Obstacle = s.obstacle
		}
		return
	}
}

// whileUsable returns a context for a batch. It ends early when it turns out that no set can
// pass on these nodes. The caller calls end after the batch.
func (s *setRun) whileUsable(ctx context.Context) (limited context.Context, end func()) {
	if s.opt.KeepGoing || s.opt.Nodes.Support("Submit", nil).Answered {
		return ctx, func() {}
	}
	limited, cancel := context.WithCancel(ctx)
	return limited, inBackground(ctx, func(running context.Context) {
		defer cancel()
		for !s.cut() && waiting.Pause(running, supportInterval) {
			s.checkSupport(ctx) // a check that is cut short would take the nodes for unusable
		}
	})
}

// subject lists nodes at the start of a sentence: "n1, n2", or "All 9 nodes".
func (s *setRun) subject(all string, ids []string) string {
	if len(ids) == len(s.nodes) && len(ids) > 1 {
		return fmt.Sprintf("%s %d nodes", all, len(ids))
	}
	return strings.Join(ids, ", ")
}

// noticeMissingLeader mentions once that no cluster has a leader yet.
func (s *setRun) noticeMissingLeader(since time.Time, clusters []string) {
	if s.control.Led.Load() || s.noticed || time.Since(since) < leaderNotice {
		return
	}
	s.noticed = true
	s.opt.Notice(fmt.Sprintf("no leader in %s yet: Control.Status of no live node reports ready (waiting up to %s)", strings.Join(clusters, ", "), timeouts.Election+s.limits().SlowElection()))
}

// checkLeaders finds out whether the bank works at all after no cluster has elected a
// leader. Some banks elect one only when a request arrives, and some work but never report
// ready, so a read is tried in every cluster.
func (s *setRun) checkLeaders(ctx context.Context) {
	if s.control.Led.Load() || s.opt.KeepGoing || ctx.Err() != nil {
		return
	}
	s.recordExits()
	without := s.clustersWhere(s.quorum)
	if len(without) == 0 {
		return
	}
	item, _ := s.otherItem(without[0])
	if s.readSucceeds(ctx) || s.insistOnRead(ctx, item, outcome.Reply{}).Outcome == outcome.Value || ctx.Err() != nil {
		return
	}
	if cmp.Or(s.presentLeaders(ctx)...) != "" {
		return
	}
	live := s.nodesWhere(func(id string) bool { return s.live[id] && s.quorum(s.cluster[id]) })
	for _, id := range live {
		if how := s.res.Crashed[id]; how != "" {
			s.obstruct("the process of node %s ended by itself (%s) and no cluster has a leader, so the run ends. Its output is in nodes/%s.log.", id, how, id)
			return
		}
	}
	s.obstruct("No leader in %s: Control.Status of %s did not report ready in time, so the run ends. "+
		"See StatusReply in control.proto. For slow elections, raise stuck_after in a course file.",
		strings.Join(s.clusterIDs(without...), ", "), s.subject("all", live))
}

// readSucceeds tries a read in every cluster with a quorum, for lastTryTimeout, and reports
// whether any of them succeeds.
func (s *setRun) readSucceeds(ctx context.Context) bool {
	read := func(ctx context.Context) (bool, string) {
		return s.readIn(ctx, s.clustersWhere(s.quorumResponding)), "a read"
	}
	return waiting.Until(ctx, exactly(lastTryTimeout), read).Answer == progress.Done
}

// withExit adds to the error of a node that its process has ended by itself.
func (s *setRun) withExit(err error) error {
	s.recordExits()
	for _, id := range s.nodes {
		if how := s.res.Crashed[id]; how != "" {
			return fmt.Errorf("%w; the process of %s ended by itself (%s), see nodes/%s.log", err, id, how, id)
		}
	}
	return err
}
