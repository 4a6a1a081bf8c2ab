package laws

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/examine"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/record/events"
	"paxbank/internal/testenv"
)

// The laws share their runs, which take nearly all the time.
func TestLaws(t *testing.T) {
	for _, x := range trials(t) {
		t.Run(fmt.Sprint("seed ", x.seed), func(t *testing.T) {
			records := x.run(t)
			aRightBankNeverFails(t, x, records)
			for i := range records {
				everyBalanceIsJudged(t, x, &records[i])
			}
			if x.kept && x.rules == setting.Lenient && !x.slow {
				aMistakeCostsOnlyItsSet(t, *x, records[1].Set.Number)
			}
			if x.slow && !testenv.Quick(t) {
				for _, x.deadline = range []time.Duration{time.Second, 20 * time.Second} {
					aRightBankNeverFails(t, x, x.run(t))
				}
			}
		})
	}
}

// A right bank never fails, whichever nodes it elects and however slowly it makes progress. That holds with every
// deadline. Unless it is slow it passes, and gets all points of the file that expect writes.
func aRightBankNeverFails(t *testing.T, x *trial, records []record.Set) {
	expected := x.expected(t)
	for i := range records {
		set := &records[i]
		v := judge.Judge(set, expected)
		if v.Verdict == result.Fail || v.Verdict == result.Unknown && !x.slow && set.Departure == "" {
			t.Error(x.report(v))
		}
		if v.Verdict != result.Pass && x.kept { // the rows count on the balances that a set leaves in time
			expected = nil
		}
	}
}

// Any one balance that is changed to an impossible value fails its set.
func everyBalanceIsJudged(t *testing.T, x *trial, set *record.Set) {
	const impossible = 777
	foreign := func(g gap.Gap) bool { return g.Kind == "items-of-other-clusters" }
	for _, n := range set.Nodes {
		for item, balance := range n.Balances {
			n.Balances[item] = impossible
			v := examine.Set(set, nil, 0).Report() // without the slow search for a serial order
			n.Balances[item] = balance
			// A record does not say where an item has been between its first cluster and the start of the set.
			covered := x.kept && strings.Contains(x.csv(), fmt.Sprint("M(", item)) && slices.ContainsFunc(v.NotJudged, foreign)
			if v.Verdict != result.Fail && !covered {
				t.Fatalf("item %d on %s is not judged in %s", item, n.ID, x.report(v))
			}
		}
	}
}

// A node that shows a wrong balance from some set on fails the first set in which it is seen, and no other.
func aMistakeCostsOnlyItsSet(t *testing.T, x trial, from int) {
	node := int(x.seed % 3)
	x.before = func(set int, b *modelBank) {
		if set == from {
			defer b.enter()()
			b.clusters[0].nodes[node].errors = map[int64]int64{3: 700}
		}
	}
	paid := false
	for _, set := range x.run(t) {
		seen := set.Nodes[node].Balances[3] >= 700
		if v := judge.Judge(&set, nil); (v.Verdict == result.Fail) != (seen && !paid) {
			t.Errorf("n%d is wrong from set %d on; %s", node+1, from, x.report(v))
		}
		paid = paid || seen
	}
}

// The draws find each of these only in some rounds.
func TestWhereTwoFeaturesMeet(t *testing.T) {
	testenv.Long(t)
	live := func(ids ...string) []string { return append(ids, "n4", "n5", "n6") }
	oneWay := oneSet("F(c1.follower2)", "P(c1.follower1 > c1.leader)", "(1, 2, 3)")
	for name, x := range map[string]*trial{
		"a stale node is live alone": {kept: true, habits: habits{hidesIndex: true}, sets: []drawnSet{
			{live("n2", "n3"), []string{"(1, 2, 3)"}}, {live("n1"), []string{"(3, 2, 1)"}}, {nil, []string{"(3, 1, 1)"}},
		}},
		"a node replays its log in the next set": {kept: true, fault: setting.Kill, habits: habits{replays: true, lazy: true}, sets: []drawnSet{
			{nil, []string{"(1, 2, 3)", "F(n1)", "F(n2)", "F(n3)"}}, {nil, []string{"(1)"}}, {nil, []string{"(3, 1, 1)"}},
		}},
		"a leader cannot be called":         {habits: habits{oneWay: true}, sets: oneWay},
		"under the strict rules":            {rules: setting.Strict, habits: habits{oneWay: true}, sets: oneWay},
		"a leader needs both directions":    {sets: oneWay},
		"another node has a role":           {sets: oneSet("(1, 2, 3)", "F(c1.leader)", "(2, 3, 5)")},
		"a node restarts that is cut off":   {fault: setting.Partition, sets: oneSet("F(n3)", "Restart(n3)", "Wait(idle)", "(1, 2, 3)")},
		"a failure ends a partial cut":      {habits: habits{lazy: true}, seed: 2, sets: oneSet("(1, 2, 1)", "P(n1 | n2)", "(1, 2, 3)", "F(n1)")},
		"a slow commit under a partial cut": {pace: pace{finish: 5 * time.Second}, sets: oneSet("P(c1.follower1 | c1.follower2)", "(4, 1, 3)")},
	} {
		x.rules = cmp.Or(x.rules, setting.Lenient)
		t.Run(name, func(t *testing.T) { aRightBankNeverFails(t, x, x.run(t)) })
	}
}

// Resends and reads join the queue of the transfers, so the bank answers none of them in time. The next set meets what
// is left of that queue.
func TestABankThatWorksOffItsQueueIsNotStuck(t *testing.T) {
	testenv.Long(t)
	for seed := range max(*lawSeeds, testenv.Seeds[uint64](t, 2)) {
		x := overload(seed)
		x.kept = seed%2 == 1
		for _, set := range x.run(t) {
			if v := judge.Judge(&set, nil); v.Verdict == result.Fail {
				t.Error(x.report(v))
			}
		}
	}
}

func TestABankThatGetsNoNearerFails(t *testing.T) {
	testenv.Long(t)
	const never = 30 * time.Minute
	ordinary := []string{"(1, 4, 1)", "LF(c1)", "(1, 4, 2)", "R(c1.leader)", "(1, 4, 3)"}
	interrupted := []string{"(1, 4, 1)", "Kill(c1.leader)", "Wait(idle)", "(1, 4, 2)", "R(n1)", "R(n2)", "R(n3)", "(1, 4, 3)"}
	sets := [][]string{ordinary, interrupted}
	for _, p := range []pace{{}, {election: never}, {catchUp: never}, {finish: never}, {stall: never, vote: time.Second}} {
		for _, commands := range sets {
			x := trial{rules: setting.Lenient, sets: oneSet(commands...), pace: p}
			want := result.Fail
			if p == (pace{}) {
				want = result.Pass
			}
			if v := x.judged(t); v.Verdict != want {
				t.Error(x.report(v))
			}
		}
	}
}

func TestAWaitThatReachesItsUpperLimitLeavesTheSetUnknown(t *testing.T) {
	testenv.Long(t)
	commands := []string{"F(c1.follower1)"}
	for range 20 {
		commands = append(commands, "(1, 2, 2)", "(2, 1, 1)")
	}
	x := trial{sets: oneSet(append(commands, "R(c1.follower1)")...), pace: pace{catchUp: 30 * time.Second}}
	if v := x.judged(t); v.Verdict != result.Unknown || !strings.Contains(x.report(v), "still made progress") {
		t.Error(x.report(v))
	}
}

func TestABankIsNotIdleWhileAMessageMayBeUnderWay(t *testing.T) {
	testenv.Long(t)
	for late, want := range map[time.Duration]result.Verdict{0: result.Pass, 9 * time.Second: result.Fail} {
		x := trial{sets: oneSet("(1, 4, 1)"), pace: pace{lateLock: late}, latency: 10 * time.Second}
		if v := x.judged(t); v.Verdict != want {
			t.Error(x.report(v))
		}
	}
}

// A decision that no node reports can arrive just after the bank has looked idle.
func TestAFollowerGetsTimeForAnEntryThatArrivesAtTheEnd(t *testing.T) {
	var bank *modelBank
	addEntry := func(o *runner.Options) {
		o.Events = func(e events.Event) {
			if text, _ := e.(events.Progress); strings.Contains(string(text), "collecting") {
				defer bank.enter()()
				bank.status, bank.clusters[0].firstUsed = 10*time.Millisecond, time.Now() // n3 is slow for a moment
				bank.clusters[0].append()
			}
		}
	}

	x := &trial{rules: setting.Lenient, sets: oneSet("(1, 2, 1)")}
	x.withRunner(t, nil, addEntry, func(p *plan.Plan, b *modelBank, r *runner.Runner) {
		bank = b
		set, err := r.RunSet(context.Background(), p.Sets[0].Set)
		must(t, err)
		for _, node := range set.Nodes[:3] {
			if node.AppliedIndex != 2 {
				t.Errorf("%s was read at index %d, want 2", node.ID, node.AppliedIndex)
			}
		}
	})
}

// Its followers could elect another, but have no reason to while they hear from it.
func TestALeaderThatCannotBeCalledIsNotWaitedFor(t *testing.T) {
	for _, rules := range []string{setting.Lenient, setting.Strict} {
		for _, callers := range []string{"c1.followers", "*"} {
			sets := oneSet("(1, 2, 1)", "P("+callers+" > c1.leader)", "(1, 2, 3)", "(4, 3, 1)")
			x := &trial{rules: rules, habits: habits{oneWay: true}, sets: sets}
			records := x.run(t)
			aRightBankNeverFails(t, x, records)
			if set := &records[0]; len(set.Problems) > 0 || len(set.Failovers) > 0 {
				t.Errorf("%s, %s: problems %+v, failovers %+v", rules, callers, set.Problems, set.Failovers)
			}
		}
	}
}

func TestTheFailoverIsTimedIfALeaderThatCannotBeCalledResigns(t *testing.T) {
	const election, poll = time.Second, 60 * time.Millisecond
	for _, rules := range []string{setting.Lenient, setting.Strict} {
		sets := oneSet("(1, 2, 1)", "P(c1.followers > c1.leader)", "(1, 2, 3)")
		x := &trial{rules: rules, pace: pace{election: election}, sets: sets}
		records := x.run(t)
		aRightBankNeverFails(t, x, records)
		spans := records[0].Failovers
		if len(spans) != 1 || (time.Duration(spans[0].End-spans[0].Start)-election).Abs() > poll {
			t.Errorf("%s: failovers %+v, want one of %s", rules, spans, election)
		}
	}
}
