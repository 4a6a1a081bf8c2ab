package chaos

import (
	"slices"
	"testing"
	"time"

	"paxbank/client/launch"
	"paxbank/client/outcome"
	"paxbank/client/session"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Documented limits for a failed leader and for a recovered node. Single rounds may
// exceed them on a busy machine, the median must not.
const (
	pausedLimit    = time.Second
	killedLimit    = 500 * time.Millisecond
	recoveredLimit = time.Second
	failoverRounds = 6
	recoveryRounds = 5
	// maxStretch bounds how much a busy machine extends a limit. Without it no result would fail there.
	maxStretch = 3
	// missed is the number of transfers while a node is down.
	missed = 200
)

// checkMedian fails the test when the median is above the limit. The limit is for a machine
// that is not busy with other programs.
func checkMedian(t *testing.T, what string, limit time.Duration, took []time.Duration) {
	t.Helper()
	if busy := launch.Contention(); busy > 1.5 {
		t.Logf("other programs make this one take %.1f times as long", busy)
		limit = time.Duration(float64(limit) * min(busy, maxStretch))
	}
	slices.Sort(took)
	median := took[len(took)/2]
	t.Logf("%s: median %v, max %v, of %d rounds (limit %v)", what,
		median.Round(time.Millisecond), took[len(took)-1].Round(time.Millisecond), len(took), limit)
	if median > limit {
		t.Errorf("%s: the median of %v is above %v: %v", what, median, limit, took)
	}
}

// TestFailover: a cluster commits again within the limit after its leader failed.
func TestFailover(t *testing.T) {
	b := start(t, topology.Default(), nil)
	s := b.session(b.connect())
	for _, way := range []struct {
		name  string
		limit time.Duration
		fail  func(id string)
		back  func(id string)
	}{
		{"next commit after the leader was paused", pausedLimit,
			func(id string) { b.live(false, id) }, func(id string) { b.live(true, id) }},
		{"next commit after kill -9 of the leader", killedLimit,
			func(id string) { b.kill(id) }, func(id string) { b.restart(id) }},
	} {
		var took []time.Duration
		for round := range failoverRounds {
			c := round % len(b.topo.Clusters)
			item := b.topo.Items.Ranges[c].First
			b.awaitIdle()
			// This transfer makes the client cache the leader that is about to fail, as a
			// client under load does.
			r := s.Transfer(b.ctx, item, item+1, 1, callDeadline)
			if r.Outcome != outcome.Committed {
				t.Fatalf("before a failure: %+v", r)
			}
			leader := r.Node
			failed := time.Now()
			way.fail(leader)
			r = s.Transfer(b.ctx, item+1, item, 1, callDeadline)
			took = append(took, time.Since(failed))
			if r.Outcome != outcome.Committed || r.Node == leader {
				t.Errorf("after the failure of %s: %+v", leader, r)
			}
			way.back(leader)
		}
		checkMedian(t, way.name, way.limit, took)
	}
	b.awaitIdle()
	b.checkBalances("after all failures", b.topo.Balance)
}

// TestRestartOfAllNodes: after kill -9 of the whole bank, its first commit comes soon after
// the nodes were started again.
func TestRestartOfAllNodes(t *testing.T) {
	b := start(t, topology.Default(), nil)
	s := b.session(b.connect())
	var took []time.Duration
	for round := range recoveryRounds {
		item := b.topo.Items.Ranges[round%len(b.topo.Clusters)].First
		b.awaitIdle()
		b.kill(b.all()...)
		started := time.Now()
		b.restart(b.all()...)
		r := s.Transfer(b.ctx, item, item+1, 1, callDeadline)
		took = append(took, time.Since(started))
		if r.Outcome != outcome.Committed {
			t.Fatalf("after all nodes were killed: %+v", r)
		}
	}
	checkMedian(t, "first commit after all nodes were killed and started again", recoveredLimit, took)
}

// TestRecovery: a recovered node has the current balances within the limit and without
// an election, also when it needs a checkpoint because the log was truncated.
func TestRecovery(t *testing.T) {
	for _, size := range []struct {
		name   string
		limits *pb.Limits
	}{{"from the log", nil}, {"from a checkpoint", &pb.Limits{CheckpointEvery: 50}}} {
		b := start(t, topology.Default(), size.limits)
		s := b.session(b.connect())
		for _, way := range []struct {
			name string
			away func(id string)
			back func(id string)
		}{
			{"paused", func(id string) { b.live(false, id) }, func(id string) { b.live(true, id) }},
			{"killed", func(id string) { b.kill(id) }, func(id string) { b.restart(id) }},
		} {
			var took []time.Duration
			elections := 0
			for round := range recoveryRounds {
				c := round % len(b.topo.Clusters)
				before := b.status(b.leaders()[c])
				node := without(b.of(c), before.GetNodeId())[round%2]
				way.away(node)
				for range missed / 2 {
					from := b.topo.Items.Ranges[c].First
					for _, r := range []session.Result{s.Transfer(b.ctx, from, from+1, 3, callDeadline), s.Transfer(b.ctx, from+1, from+2, 3, callDeadline)} {
						if r.Outcome != outcome.Committed && r.Outcome != outcome.InsufficientFunds {
							t.Fatalf("with %s away: %+v", node, r)
						}
					}
				}
				back := time.Now()
				way.back(node)
				var st, leader *pb.StatusReply
				b.until(node+" to catch up with its leader", idleTimeout, func() (bool, string) {
					leader, st = b.status(before.GetNodeId()), b.status(node)
					return st.GetAppliedIndex() >= leader.GetCommitIndex() && st.GetChecksum() == leader.GetChecksum(), st.String()
				})
				took = append(took, time.Since(back))
				if leader.GetBallot() != before.GetBallot() || !leader.GetReady() || st.GetLeader() != leader.GetNodeId() {
					elections++
					t.Logf("an election followed the recovery of %s: leader before %v, now %v; %s follows %s",
						node, before, leader, node, st.GetLeader())
				}
			}
			// A busy machine can cause an election in some rounds. A node that deposes the
			// leader when it recovers causes one in every round.
			if elections > recoveryRounds/2 {
				t.Errorf("%d elections in %d rounds", elections, recoveryRounds)
			}
			checkMedian(t, "a "+way.name+" node has the current balances "+size.name, recoveredLimit, took)
		}
		b.awaitIdle()
		b.processes.StopNow()
	}
}
