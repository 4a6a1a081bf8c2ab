package chaos

import (
	"slices"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/session"
	"paxbank/internal/testenv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// Documented limits for a failed leader and for a recovered node, which the benchmarks check. Single rounds may
// exceed them, the median must not.
const (
	pausedLimit    = time.Second
	killedLimit    = 500 * time.Millisecond
	recoveredLimit = time.Second
	// measuredRounds give a median, and testedRounds reach every cluster.
	measuredRounds, testedRounds = 5, 3
	// chanceElections of the measuredRounds may follow a recovery on a busy machine. A node that deposes the
	// leader when it recovers causes one in every round.
	chanceElections = 2
	// missed is the number of transfers while a node is down.
	missed = 200
)

// timeCheck gets the times of all rounds.
type timeCheck func(what string, limit time.Duration, took []time.Duration)

func anyTime(string, time.Duration, []time.Duration) {}

// measure fails the benchmark when a median of the scenario is above its limit.
func measure(b *testing.B, scenario func(testing.TB, int, timeCheck)) {
	if testenv.Smallest() {
		scenario(b, 1, anyTime)
		return
	}
	for b.Loop() {
		scenario(b, measuredRounds, func(what string, limit time.Duration, took []time.Duration) {
			slices.Sort(took)
			median := took[len(took)/2]
			b.Logf("%s: median %v, max %v (limit %v)", what, median, took[len(took)-1], limit)
			if median > limit {
				b.Errorf("%s: the median is above the limit: %v", what, took)
			}
		})
	}
}

func TestFailover(t *testing.T)          { failover(t, testedRounds, anyTime) }
func TestRestartOfAllNodes(t *testing.T) { restartOfAllNodes(t, testedRounds, anyTime) }
func TestRecovery(t *testing.T)          { recovery(t, measuredRounds, anyTime) }

func BenchmarkFailover(b *testing.B)          { measure(b, failover) }
func BenchmarkRestartOfAllNodes(b *testing.B) { measure(b, restartOfAllNodes) }
func BenchmarkRecovery(b *testing.B)          { measure(b, recovery) }

// failover: a cluster commits again within the limit after its leader failed.
func failover(t testing.TB, rounds int, checkTimes timeCheck) {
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
		for round := range rounds {
			c := round % len(b.topo.Clusters)
			item := b.topo.Items.Ranges[c].First
			b.awaitIdle()
			// This transfer makes the client cache the leader that is about to fail, as a
			// client under load does.
			r := s.Transfer(b.ctx, item, item+1, 1, commitDeadline)
			if r.Outcome != outcome.Committed {
				t.Fatalf("before a failure: %+v", r)
			}
			leader := r.Node
			failed := time.Now()
			way.fail(leader)
			r = s.Transfer(b.ctx, item+1, item, 1, commitDeadline)
			took = append(took, time.Since(failed))
			if r.Outcome != outcome.Committed || r.Node == leader {
				t.Errorf("after the failure of %s: %+v", leader, r)
			}
			way.back(leader)
		}
		checkTimes(way.name, way.limit, took)
	}
	b.awaitIdle()
	b.checkBalances("after all failures", b.topo.Balance)
}

// restartOfAllNodes: after kill -9 of the whole bank, its first commit comes soon after
// the nodes were started again.
func restartOfAllNodes(t testing.TB, rounds int, checkTimes timeCheck) {
	b := start(t, topology.Default(), nil)
	s := b.session(b.connect())
	var took []time.Duration
	for round := range rounds {
		item := b.topo.Items.Ranges[round%len(b.topo.Clusters)].First
		b.awaitIdle()
		b.kill(b.all()...)
		started := time.Now()
		b.restart(b.all()...)
		r := s.Transfer(b.ctx, item, item+1, 1, commitDeadline)
		took = append(took, time.Since(started))
		if r.Outcome != outcome.Committed {
			t.Fatalf("after all nodes were killed: %+v", r)
		}
	}
	checkTimes("first commit after all nodes were killed and started again", recoveredLimit, took)
}

// recovery: a recovered node has the current balances within the limit and without
// an election, also when it needs a checkpoint because the log was truncated.
func recovery(t testing.TB, rounds int, checkTimes timeCheck) {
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
			for round := range rounds {
				c := round % len(b.topo.Clusters)
				before := b.status(b.leaders()[c])
				node := without(b.of(c), before.GetNodeId())[round%2]
				way.away(node)
				for range missed / 2 {
					from := b.topo.Items.Ranges[c].First
					for _, r := range []session.Result{s.Transfer(b.ctx, from, from+1, 3, commitDeadline), s.Transfer(b.ctx, from+1, from+2, 3, commitDeadline)} {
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
			if elections > chanceElections {
				t.Errorf("%d elections in %d rounds", elections, rounds)
			}
			checkTimes("a "+way.name+" node has the current balances "+size.name, recoveredLimit, took)
		}
		b.awaitIdle()
		b.processes.StopNow()
	}
}
