package judge_test

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func TestAVerdictSaysWhatItLeavesOut(t *testing.T) {
	pattern := func(values ...outcome.Outcome) func(*record.Set) {
		return func(s *record.Set) {
			s.Console.ReadPattern = true
			for i, o := range values {
				s.Console.Unattributed = append(s.Console.Unattributed, record.Answer{Outcome: o, Value: int64(9 + i)})
			}
		}
	}
	for name, c := range map[string]struct {
		set    string
		change func(*record.Set)
		want   string
	}{
		"all was judged":         {"(1,2,1) (1) || 1=9 2=11 #1=9", pattern(), "pass"},
		"no pattern":             {"(1,2,1) (1) (2) || 1=9 2=11", nil, "pass 2 reads-without-pattern"},
		"a missing answer":       {"(1,2,1) (1) || 1=9 2=11", pattern(), "unknown"},
		"no majority, no answer": {"(1) | n1 | 1=10", pattern(), "pass 1 reads-without-answer"},
		"equal reads":            {"(1) (1,2,1) (1) || 1=9 2=11", pattern(outcome.Value, outcome.Value), "pass 2 reads-not-attributed"},
		"one of two answers":     {"(1) (1,2,1) (1) || 1=9 2=11", pattern(outcome.Value), "unknown"},
		"only refusals":          {"(1) (1) || 1=10", pattern(outcome.Failed, outcome.Failed, outcome.Failed), "fail"},
		"a silent node":          {"F(n3) (1,2,1) || 1=9/9/- 2=11/11/-", nil, "pass 1 down-replicas-not-shown"},
		"one node is shown":      {"(1,2,1) || 1=9/-/- 2=11/-/-", func(s *record.Set) { s.Console.OneReplica = true }, "pass 2 replicas-not-shown"},
		"a crash":                {"(1,2,1) ||", func(s *record.Set) { s.Console.Exit = "exit status 2" }, "fail"},
		"the leader is back":     {"(3,4,1) LF (1,2,1) || 1=9 2=11 3=9 4=11", func(s *record.Set) { s.NoViews = true }, "pass 1 views-not-shown 1 leader-stop-not-shown"},
		"a set that did not run": {"(1,2,1) ||", func(s *record.Set) { s.Skipped = true }, "unknown 1 sets-not-run"},
	} {
		set := judgetest.ShownSet(t, outcome.Rules{}, c.set)
		if c.change != nil {
			c.change(set)
		}
		v := judge.Judge(set, nil)
		got := string(v.Verdict)
		for _, g := range v.NotJudged {
			if got += fmt.Sprintf(" %d %s", g.Count, g.Kind); g.Remedy == "" {
				t.Errorf("%s: no remedy for %s", name, g.Kind)
			}
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestSetsThatDidNotRunCountInTheMaximum(t *testing.T) {
	run := &record.Run{NotRun: []record.NotRun{{Set: 2, MaxScore: 3}, {Set: 3, MaxScore: 1}}}
	rv := judge.Total(run, []SetVerdict{{Set: 1, Verdict: Pass, Score: 2, MaxScore: 2}})
	if rv.Verdict != Unknown || rv.Score != 2 || rv.MaxScore != 6 || len(rv.Sets) != 1 || !strings.HasPrefix(rv.NotJudged[0].String(), "2 sets not judged (sets 2, 3)") {
		t.Errorf("%+v", rv)
	}
}

// The bank has five servers with one account of 100 each. Balances are those of S1 to S5 on their own servers.
func TestLocalExecution(t *testing.T) {
	top, err := topology.ParseYAML("t", []byte("initial_balance: 100\nclusters: [{id: c1, nodes: [n1, n2, n3, n4, n5], first_item: 1, last_item: 5}]"))
	if err != nil {
		t.Fatal(err)
	}
	type set struct {
		transfers [][3]int64
		live      string
		shown     [5]int64
		want      Verdict
	}
	for name, sets := range map[string][]set{
		"covered, without a majority":   {{[][3]int64{{1, 2, 20}, {1, 2, 90}}, "n1 n2", [5]int64{80, 120, 100, 100, 100}, Pass}},
		"the receiver has not learned":  {{[][3]int64{{1, 2, 20}}, "n1 n2", [5]int64{80, 100, 100, 100, 100}, Pass}},
		"covered, and not executed":     {{[][3]int64{{1, 2, 20}}, "n1 n2", [5]int64{100, 100, 100, 100, 100}, Unknown}},
		"a credit is spent alone":       {{[][3]int64{{1, 2, 20}, {2, 1, 110}}, "n1 n2", [5]int64{190, 10, 100, 100, 100}, Unknown}},
		"a late credit is no new money": {{[][3]int64{{1, 2, 20}}, "n1 n2", [5]int64{80, 100, 100, 100, 100}, Pass}, {[][3]int64{{3, 4, 1}}, "", [5]int64{80, 120, 99, 101, 100}, Unknown}},
		"created money costs one set":   {{[][3]int64{{1, 2, 20}}, "", [5]int64{100, 120, 100, 100, 100}, Fail}, {[][3]int64{{3, 4, 1}}, "", [5]int64{100, 120, 99, 101, 100}, Pass}},
		"an overdraft costs one set":    {{[][3]int64{{1, 2, 120}}, "", [5]int64{-20, 220, 100, 100, 100}, Fail}, {[][3]int64{{3, 1, 5}}, "", [5]int64{-15, 220, 95, 100, 100}, Pass}},
	} {
		var carry Carry
		for i, s := range sets {
			r := judgetest.PrintedSet(outcome.Rules{LocalExecution: true, NoLockAborts: true})
			r.Topology, r.Console.OneReplica = top, true
			if s.live != "" {
				r.Set = testset.Set{Live: strings.Fields(s.live)}
			}
			for _, c := range s.transfers {
				r.Set.Commands = append(r.Set.Commands, transferCommand(c[0], c[1], c[2]))
			}
			for k, balance := range s.shown {
				r.Console.Balances = append(r.Console.Balances, record.Printed{Item: int64(k + 1), Balance: balance})
			}
			carry.Begin(r)
			if v := judge.Judge(r, nil); v.Verdict != s.want {
				t.Errorf("%s, set %d: %s, want %s: %+v", name, i+1, v.Verdict, s.want, v.Checks[0])
			}
			carry.End(r)
		}
	}
}
