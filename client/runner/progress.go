package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"paxbank/client/internal/nodes/progress"
	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/internal/nodes/waiting"

	"paxbank/client/record"
	pb "paxbank/proto/paxbank/v1"
)

// A wait that times out proves nothing, since a right bank may be slow or starved. So whatever would fail a set for lack of
// progress is watched first, and package progress says whether the bank is stuck.

// partlyCut reports whether some nodes of a cluster reach only a part of its majority, or reach it in one direction.
func (s *setRun) partlyCut(cluster int) bool {
	_, view := s.look(cluster, func(id string) bool { return s.live[id] })
	return !view.Whole
}

// mayWatch reports whether a lack of progress would be the bank's bug, and one that only a watch can show.
func (s *setRun) mayWatch() bool {
	submit, read := s.opt.Nodes.Support("Submit", s.nodes), s.opt.Nodes.Support("Read", s.nodes)
	built := submit.Unimplemented == nil && read.Unimplemented == nil
	return s.demandsProgress() && built && !s.waits().Watched()
}

// demandsProgress reports whether the course asks for progress in this set, and no other bug explains its lack.
func (s *setRun) demandsProgress() bool {
	demanded := !s.res.Set.SafetyOnly || !s.stepped
	return demanded && !s.explained()
}

// explained reports whether the bank has shown a bug that no delay excuses.
func (s *setRun) explained() bool {
	return len(s.res.Crashed) > 0 || s.opt.Nodes.HasViolations() || s.limits().MayHurry()
}

func (s *setRun) hubsOf(clusters []int) (ids []string) {
	for _, c := range clusters {
		hubs, _ := s.hubs(c)
		ids = append(ids, hubs...)
	}
	return ids
}

// Backlogged reports whether the last set has ended while the nodes may still have been working off its requests.
func (r *Runner) Backlogged() bool { return r.backlogged }

// behindOldRequests reports whether this set's requests may be queued behind those from before the reset. A bank refuses
// those without an entry, so no watch could tell it from one that is stuck.
func (s *setRun) behindOldRequests() bool {
	return s.backlogged && !s.opt.KeepState
}

// watchProgress repeats an attempt until it succeeds, or the watch of some clusters is given up. The deadline of an attempt is
// long, for a slow bank.
func (s *setRun) watchProgress(ctx context.Context, clusters []int, what string, attempt func(deadline time.Duration) bool) waiting.Result {
	limits, ids := s.limits().Extended(s.limits().Watch()), s.hubsOf(clusters)
	limits.Watch, limits.Backlog = !s.behindOldRequests(), s.session.Backlog()
	began, served := s.now(), s.served.Load()
	s.watches.Add(1)
	defer s.watches.Add(-1)

	var w waiting.Result
	looking, givenUp := context.WithCancel(ctx)
	stop := inBackground(ctx, func(ctx context.Context) {
		defer givenUp()
		w = waiting.Until(ctx, limits, func(ctx context.Context) (bool, string) {
			s.teller.noteLeaderless(s.leaderlessIn(clusters, s.statuses(ctx, ids)))
			s.showWait(what, began, limits)
			waiting.Executed(ctx, s.served.Load()-served)
			return false, what
		})
	})
	deadline := max(s.opt.Deadline, limits.Stall/3)
	works := attempt(deadline)
	for !works && looking.Err() == nil {
		waiting.Pause(looking, waiting.WatchEvery)
		works = attempt(deadline)
	}
	stop()
	if works {
		w.Answer = progress.Done
		return w
	}
	if w.Answer == progress.Stuck {
		s.happened(timeouts.Stuck)
	} else {
		s.happened(timeouts.Starved)
	}
	return w
}

// leaderlessIn returns the ids of the clusters in which no node has answered that it is a ready leader.
func (s *setRun) leaderlessIn(clusters []int, replies []*pb.StatusReply) []string {
	led := map[int]bool{}
	for _, st := range replies {
		if st.GetReady() {
			led[s.cluster[st.GetNodeId()]] = true
		}
	}
	return s.clusterIDs(slices.DeleteFunc(slices.Clone(clusters), func(c int) bool { return led[c] })...)
}

// errorLogs is implemented by Processes that this program has started.
type errorLogs interface {
	LoggedErrors() func(id string) string
}

// firstLogged quotes the first of some nodes that has printed an error during the set.
func (s *setRun) firstLogged(ids []string) string {
	if s.loggedError == nil {
		return ""
	}
	for _, id := range ids {
		if words := s.loggedError(id); words != "" {
			return fmt.Sprintf(`%s printed "%s"`, id, words)
		}
	}
	return ""
}

// recordStuck records what clusters have failed to do during a watch.
func (s *setRun) recordStuck(p record.Problem, w waiting.Result, clusters []int, missing string) {
	p.Watched = record.Duration(w.Prompt)
	p.Logged = s.firstLogged(slices.Concat(p.Nodes, s.hubsOf(clusters)))
	if s.res.Set.Midflight() {
		s.happened(timeouts.Halted)
	}
	p.Clusters = s.clusterIDs(clusters...)
	s.problem(p, "%s of %s were live and connected, and answered Status at once, but %s in a further %.0f s",
		strings.Join(s.hubsOf(clusters), " "), strings.Join(p.Clusters, " and "), missing, w.Stall.Seconds())
}

func (s *setRun) recordedStuck() bool {
	return slices.ContainsFunc(s.res.Problems, func(p record.Problem) bool { return p.Watched > 0 })
}
