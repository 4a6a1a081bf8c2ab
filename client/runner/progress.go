package runner

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
	pb "paxbank/proto/paxbank/v1"
)

// A wait that times out proves nothing, since a right bank may be slow or starved. So a bank that does not go on
// although its majorities are connected is watched for far longer than an election takes, and only the time counts in
// which its nodes were quick to answer.

const (
	// defaultStuckAfter is how long that is. The deadlines of the command before it add 5 to 15 s.
	defaultStuckAfter = 45 * time.Second
	// knownStuckAfter is enough for a bank that has been found stuck in an earlier set.
	knownStuckAfter = 5 * time.Second
	// promptStatus is below any usual election timeout. Nodes that need longer for their status may lack the
	// processor time for an election.
	promptStatus = 100 * time.Millisecond
	// promptWhileLed replaces it while every cluster has a leader. Nodes that keep their leaders are not starved.
	promptWhileLed = 250 * time.Millisecond
	// watchEvery is the pause between two looks at the cluster.
	watchEvery = 250 * time.Millisecond
)

// progressWatch adds up the looks at clusters that do not go on.
type progressWatch struct {
	limit time.Duration
	// prompt is the time in which all nodes answered at once, and slow the rest.
	prompt, slow time.Duration
}

// look adds the time since the last look, of which the nodes took status for their status.
func (w *progressWatch) look(elapsed, status time.Duration, allAnswered, allLed bool) {
	allowed := promptStatus
	if allLed {
		allowed = promptWhileLed
	}
	// More than the pause and the status has passed only if paxbank itself stood still.
	if allAnswered && status <= allowed && elapsed <= watchEvery+2*allowed {
		w.prompt += elapsed
	} else {
		w.slow += elapsed
	}
}

func (w *progressWatch) stuck() bool { return w.prompt >= w.limit }

// disturbed reports whether most of the time was slow, so that the machine may be the reason.
func (w *progressWatch) disturbed() bool { return w.slow > w.limit }

// connected reports whether the clusters of a command have live majorities whose nodes reach each other in both directions.
// Textbook Multi-Paxos and Raft promise nothing under one-way or partial cuts.
func (s *setRun) connected(c *record.Call) bool {
	clusters, _ := s.clustersOf(&c.Command)
	return s.hasMajority(c) && !slices.ContainsFunc(clusters, s.partlyCut)
}

// partlyCut reports whether some nodes of a cluster reach only a part of its majority, or reach it in one direction.
func (s *setRun) partlyCut(cluster int) bool {
	_, view := s.look(cluster, func(id string) bool { return s.live[id] })
	return !view.Whole
}

// mayWatch reports whether a lack of progress would be the bank's bug, and one that only a watch can show.
func (s *setRun) mayWatch() bool {
	submit, read := s.opt.Nodes.Support("Submit", s.nodes), s.opt.Nodes.Support("Read", s.nodes)
	built := submit.Unimplemented == nil && read.Unimplemented == nil
	return s.demandsProgress() && built && len(s.unresponsive) == 0 && !s.watched.Load()
}

// demandsProgress reports whether the course asks for progress in this set, and no other bug explains its lack.
func (s *setRun) demandsProgress() bool {
	demanded := !s.res.Set.SafetyOnly || !s.res.Set.Midflight()
	explained := len(s.res.Crashed) > 0 || s.opt.Nodes.HasViolations() || s.mayHurry()
	return demanded && !explained
}

// patient reports whether timeouts are watched. A user who shortens the deadline wants a quick run, and accepts unknown sets.
func (s *setRun) patient() bool { return s.opt.Deadline >= DefaultDeadline || s.opt.StuckAfter > 0 }

func (s *setRun) foundStuck() bool { return s.opt.FoundStuck != nil && s.opt.FoundStuck() }

func (s *setRun) watchLimit() time.Duration {
	limit := cmp.Or(s.opt.StuckAfter, defaultStuckAfter)
	if s.foundStuck() {
		return min(limit, knownStuckAfter)
	}
	return limit
}

// electing reports whether a command needs a cluster whose election still goes on. A refusal is then worth no more than
// a timeout, however soon it comes. An ordinary set is measured, so it asks only after a wait for a leader has timed out.
func (s *setRun) electing(ctx context.Context, c *record.Call) bool {
	suspected := s.slowElection || s.res.Midflight != nil
	if !suspected || len(s.unresponsive) > 0 || !s.led.Load() || !s.hasMajority(c) { // some banks never name a leader
		return false
	}
	clusters, _ := s.clustersOf(&c.Command)
	return s.withoutLeader(ctx, clusters) >= 0
}

// insist watches the clusters of a command that they have failed to execute in time, or have refused while electing.
// attempt sends it again, and reports whether an answer came in time.
func (s *setRun) insist(ctx context.Context, c *record.Call, refused bool, attempt func(deadline time.Duration) bool) {
	if !refused && !s.patient() {
		return
	}
	if refused { // each refusal would fail the set, so it waits for other watches, and then has its own
		s.watches.Lock()
		defer s.watches.Unlock()
		defer func() { c.Disturbed = s.starved.Load() && s.mayRepeat(c) }()
	} else {
		s.watches.RLock()
		defer s.watches.RUnlock()
	}
	if !s.mayWatch() || !s.connected(c) {
		return
	}
	clusters, _ := s.clustersOf(&c.Command)
	led := func() bool { return s.withoutLeader(ctx, clusters) < 0 }
	ledAtFirst := !refused && led()
	if ledAtFirst && s.mayBlock(ctx, c, clusters) {
		return
	}
	what := c.Command.Text
	if c.Command.Line > 0 {
		what = fmt.Sprintf("line %d %s", c.Command.Line, what)
	}
	tries := 0
	w := s.watchProgress(ctx, clusters, what, func(deadline time.Duration) bool {
		ledBefore := led()
		if tries++; tries > 1 && ledBefore { // a slow leader gets the whole time for one answer
			deadline = max(deadline, s.watchLimit())
		}
		if !attempt(deadline) {
			return false
		}
		// Some banks work, and name no leader.
		executed := c.Outcome == outcome.Committed || c.Outcome == outcome.InsufficientFunds || c.Outcome == outcome.Value
		return executed || ledBefore && led() && !s.refusedByStandIn(c) || s.unpayable(ctx, &c.Command)
	})
	if w == nil || !w.stuck() {
		return
	}
	s.silentSince.Store(int64(s.now())) // later commands are still sent, since a fault command may free the bank
	missing := "did not execute " + what
	if c.Outcome == outcome.Unknown { // they may have executed it
		missing = "gave no result for " + what
	}
	if at := s.withoutLeader(ctx, clusters); at >= 0 {
		s.recordStuck(record.Problem{Kind: record.NoLeader}, w, clusters[at:at+1], "they ended without a ready leader, and "+missing)
	} else if ledAtFirst || !s.mayBlock(ctx, c, clusters) {
		s.recordStuck(record.Problem{Kind: record.NoAnswer}, w, clusters, "they "+missing)
	}
}

// mayBlock reports whether clusters that have leaders may rightly keep a command waiting. A lock may wait for another
// cluster. If not, it fails the set at its end, or ends with the cut.
func (s *setRun) mayBlock(ctx context.Context, c *record.Call, clusters []int) bool {
	locks := slices.ContainsFunc(s.statuses(ctx, s.hubsOf(clusters)), func(st *pb.StatusReply) bool { return st.GetLocks() > 0 })
	lost := s.clustersWhere(func(other int) bool {
		apart := slices.ContainsFunc(clusters, func(own int) bool { return s.apart(own, other) })
		return apart || s.partlyCut(other) || s.leaderOf(ctx, other) == ""
	})
	onlyCutWithin := c.Kind == "cross" && !s.cuts.None() && lost == nil
	return locks && !onlyCutWithin || lost != nil && s.mayHideLock(ctx, c, lost)
}

// mayHideLock reports whether a command may wait for a lock that only lost clusters can release, and that Status does
// not count. A bank that fills other optional fields is believed, if it lets the items be read.
func (s *setRun) mayHideLock(ctx context.Context, c *record.Call, lost []int) bool {
	mayHaveLocked := func(other testset.Command) bool {
		parties, _ := s.clustersOf(&other)
		withLost := slices.ContainsFunc(parties, func(party int) bool { return slices.Contains(lost, party) })
		return other.Kind == testset.Move || len(parties) > 1 && withLost
	}
	unreadable := func(item int64) bool { return s.session.Read(ctx, item, nudgeTimeout).Outcome != outcome.Value }
	possible := s.opt.KeepState || slices.ContainsFunc(s.res.Set.Commands, mayHaveLocked)
	return possible && (!s.idleReported || s.wantsRoster.Load() || c.Kind == "read" || slices.ContainsFunc(c.Command.Items(), unreadable))
}

// unpayable reports whether a command is a transfer that any bank has to refuse.
func (s *setRun) unpayable(ctx context.Context, c *testset.Command) bool {
	if c.Kind != testset.Transfer {
		return false
	}
	sender := s.session.Read(ctx, c.From, s.opt.Deadline)
	return c.Amount <= 0 || c.From == c.To || sender.Outcome == outcome.Value && sender.Value < c.Amount
}

// withoutLeader returns the position of the first of some clusters that has no ready leader, or -1.
func (s *setRun) withoutLeader(ctx context.Context, clusters []int) int {
	return slices.IndexFunc(clusters, func(c int) bool { return s.leaderOf(ctx, c) == "" })
}

// late reports whether a request has used up its usual deadline. A node answers a little early.
func (s *setRun) late(took time.Duration) bool { return took >= s.opt.Deadline*9/10 }

func (s *setRun) hubsOf(clusters []int) (ids []string) {
	for _, c := range clusters {
		hubs, _ := s.hubs(c)
		ids = append(ids, hubs...)
	}
	return ids
}

// watchProgress repeats an attempt until it succeeds, or the watch ends as stuck or disturbed. Only then does it return
// the watch. The deadline of an attempt is long, for a slow bank. One watch runs at a time, and none after one that has
// timed out.
func (s *setRun) watchProgress(ctx context.Context, clusters []int, what string, attempt func(deadline time.Duration) bool) *progressWatch {
	if !s.watched.CompareAndSwap(false, true) {
		return nil
	}
	w, ids := progressWatch{limit: s.watchLimit()}, s.hubsOf(clusters)
	looking, stop := context.WithCancel(ctx)
	var looks sync.WaitGroup
	looks.Go(func() {
		defer stop()
		for last := time.Now(); looking.Err() == nil && !w.stuck() && !w.disturbed(); {
			s.opt.Progress(fmt.Sprintf("set %d: waiting for %s, %.0f of %.0f s", s.res.Set.Number, what, w.prompt.Seconds(), w.limit.Seconds()))
			pause(looking, watchEvery)
			asked := time.Now()
			replies := s.statuses(looking, ids)
			if looking.Err() == nil {
				w.look(time.Since(last), time.Since(asked), !slices.Contains(replies, nil), s.allLed(ids, replies))
			}
			last = time.Now()
		}
	})
	works := attempt(max(s.opt.Deadline, w.limit/3))
	for ; !works && looking.Err() == nil; works = attempt(max(s.opt.Deadline, w.limit/3)) {
		pause(looking, watchEvery)
	}
	stop()
	looks.Wait()
	if s.watched.Store(!works); works || ctx.Err() != nil {
		return nil
	}
	s.starved.Store(!w.stuck())
	return &w
}

// allLed reports whether the cluster of each node has one that has replied to be ready.
func (s *setRun) allLed(ids []string, replies []*pb.StatusReply) bool {
	led := map[int]bool{}
	for i, st := range replies {
		led[s.cluster[ids[i]]] = led[s.cluster[ids[i]]] || st.GetReady()
	}
	return !slices.ContainsFunc(ids, func(id string) bool { return !led[s.cluster[id]] })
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
func (s *setRun) recordStuck(p record.Problem, w *progressWatch, clusters []int, missing string) {
	p.Watched = record.Duration(w.prompt)
	p.Logged = s.firstLogged(slices.Concat(p.Nodes, s.hubsOf(clusters)))
	s.halted.Store(s.res.Set.Midflight())
	p.Clusters = s.clusterIDs(clusters...)
	s.problem(p, "%s of %s were live and connected, and answered Status at once, but %s in a further %.0f s",
		strings.Join(s.hubsOf(clusters), " "), strings.Join(p.Clusters, " and "), missing, w.limit.Seconds())
}
