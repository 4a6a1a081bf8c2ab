package judge_test

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

func rowsOf(t *testing.T, text string) []testset.Expectation {
	t.Helper()
	rows, err := testset.ParseExpected("e.csv", []byte(text))
	if err != nil {
		t.Fatal(err)
	}
	return rows
}

// What right implementations do differently costs no points, with Strict or with Course
// semantics only. What is wrong costs them with both.
func TestRightInAnotherWay(t *testing.T) {
	const (
		never = iota
		course
		always
	)
	// c2 has lost its quorum before the first command.
	withoutC2 := func(s *record.Set) {
		failing(s, 0, "n4")
		failing(s, 0, "n5")
		s.QuorumAtEnd = []string{"c1", "c3"}
	}
	for _, tc := range []struct {
		name     string
		csv      string
		outcomes []string
		spoil    func(*record.Set)
		rows     string
		passes   int
	}{
		{"failed for insufficient_funds", "1,\"(1, 2, 30)\"\n", []string{"failed"}, nil, "1,outcome,line:1,insufficient_funds\n", always},
		{"failed for aborted", "1,\"(1, 11, 3)\"\n", []string{"failed"}, withoutC2, "1,outcome,line:1,aborted\n", always},
		{"failed for unavailable", "1,\"(11, 12, 3)\"\n", []string{"failed"}, withoutC2, "1,outcome,line:1,unavailable\n", always},
		{"unavailable for failed", "1,\"(11, 12, 3)\"\n", []string{"unavailable"}, withoutC2, "1,outcome,line:1,failed\n", always},
		{"failed without a reason", "1,\"(1, 2, 3)\"\n", []string{"failed"}, nil, "1,outcome,line:1,committed\n", never},
		{"committed for failed", "1,\"(1, 2, 3)\"\n", []string{"committed"}, nil, "1,outcome,line:1,failed\n", never},
		{"aborted for unavailable", "1,\"(11, 12, 3)\"\n", []string{"aborted"}, withoutC2, "1,outcome,line:1,unavailable\n", course},
		{"aborted for insufficient_funds", "1,\"(1, 2, 30)\"\n", []string{"aborted"}, nil, "1,outcome,line:1,insufficient_funds\n", course},
		{"unavailable for insufficient_funds", "1,\"(1, 2, 30)\"\n", []string{"unavailable"}, nil, "1,outcome,line:1,insufficient_funds\n", never},
		{"honestly unknown without a quorum", "1,\"(11, 12, 3)\"\n", []string{"unknown"}, withoutC2, "1,outcome,line:1,unavailable\n1,balance,11@n6,10\n", always},
		{"a read without an answer and a quorum", "1,(11)\n", []string{"unknown"}, withoutC2, "1,outcome,(11),unavailable\n", always},
		{"no answer with a quorum", "1,(11)\n", []string{"unknown"}, nil, "1,value,(11),10\n", never},
		{"a lock was met", "1,\"(1, 11, 4)\"\n,\"(11, 12, 1)\"\n", []string{"committed", "aborted"}, nil, "1,outcome,line:2,committed\n1,balance,12,11\n", course},
		{"a lock was met, and a node was away", "1,\"(1, 11, 4)\"\n,\"(11, 12, 1)\"\n", []string{"committed", "aborted"}, func(s *record.Set) {
			failing(s, 0, "n6")
			judgetest.Node(s, "n6").Balances, judgetest.Node(s, "n6").AppliedIndex = nil, 0
		}, "1,outcome,line:2,committed\n1,balance,12,11\n", course},
		{"without the first view", "1,\"(1, 2, 3)\"\n", []string{"committed"}, nil, "1,views,c1,1,1\n1,views,,3,1\n", course},
		{"three views too few", "1,\"(1, 2, 3)\"\n", []string{"committed"}, nil, "1,views,c1,3,1\n", never},
		{"views without points", "1,\"(1, 2, 3)\"\n", []string{"committed"}, nil, "1,views,c1,3,0\n1,balance,1,7\n", always},
		{"views that nobody counts, without points", "1,\"(1, 2, 3)\"\n", []string{"committed"},
			func(s *record.Set) { s.NoViews = true }, "1,views,c1,1,0\n1,balance,1,7\n", always},
	} {
		t.Run(tc.name, func(t *testing.T) {
			for _, semantics := range []string{setting.Strict, setting.Lenient} {
				set := judgetest.Scene(t, tc.csv, tc.outcomes...)
				set.Semantics = semantics
				if tc.spoil != nil {
					tc.spoil(set)
				}
				v := judge.Judge(set, rowsOf(t, tc.rows))
				passes := tc.passes == always || tc.passes == course && semantics == setting.Lenient
				if (v.Verdict == Pass && v.Score == v.MaxScore) != passes {
					t.Errorf("%s: %s, %g of %g points: %q", semantics, v.Verdict, v.Score, v.MaxScore, judgetest.Bad(v))
				}
			}
		})
	}
}

// A transfer whose answer was unknown, since its cluster had lost its quorum, may take effect
// once the quorum is back. What depends on it is judged by what the balances show.
func TestLateEffect(t *testing.T) {
	for _, happened := range []bool{false, true} {
		set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,(1)\n", "unknown", "value")
		back := testset.Command{Line: 50, Kind: testset.Recover, Node: "n2", Text: "R(n2)"}
		set.Set.Commands = append(set.Set.Commands[:1:1], back, set.Set.Commands[1])
		for _, id := range []string{"n2", "n3"} {
			failing(set, 0, id)
		}
		set.LiveAtEnd = append(set.LiveAtEnd, "n2")
		if happened {
			set.Calls[1].Value = 7
			for _, id := range []string{"n1", "n2"} {
				judgetest.Node(set, id).Balances[1], judgetest.Node(set, id).Balances[2] = 7, 13
			}
		}
		rows := rowsOf(t, "1,outcome,line:1,unavailable\n1,value,(1),10\n1,balance,1,10\n1,balance,2,10\n")
		if v := judge.Judge(set, rows); v.Verdict != Pass || v.Score != 4 {
			t.Errorf("happened %t: %s, %g points: %q", happened, v.Verdict, v.Score, judgetest.Bad(v))
		}
		// Half of it is wrong in any case.
		judgetest.Node(set, "n1").Balances[2], judgetest.Node(set, "n2").Balances[2] = 12, 12
		if v := judge.Judge(set, rows); v.Verdict != Fail || v.Score != 0 {
			t.Errorf("half of it: %s, %g points", v.Verdict, v.Score)
		}
	}
}

// With Free order the rows of an expected file are not judged as if the order of the file
// held.
func TestRowsWithFreeOrder(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 10)\"\n,\"(2, 3, 15)\"\n", "committed", "insufficient_funds")
	rows := rowsOf(t, "1,outcome,line:2,committed\n1,balance,2,5\n1,balance,3,25\n1,balance,1,0\n")
	if v := judge.Judge(set, rows); v.Verdict != Fail {
		t.Errorf("in order: %s, %g points", v.Verdict, v.Score)
	}
	set.Order = setting.Free
	// The history must allow it: both were in flight at the same time.
	set.Calls[1].Start, set.Calls[1].End = set.Calls[0].Start, set.Calls[0].End
	if v := judge.Judge(set, rows); v.Verdict != Pass || v.Score != 4 {
		t.Errorf("free: %s, %g points: %q", v.Verdict, v.Score, judgetest.Bad(v))
	}
	// A row that no order allows is a demand of its author.
	if v := judge.Judge(set, rowsOf(t, "1,balance,2,7\n")); v.Verdict != Fail {
		t.Errorf("a balance that cannot come about: %s", v.Verdict)
	}
}

// A wait that timed out makes unknown only what depends on it.
func TestWaitsThatTimedOut(t *testing.T) {
	late := record.Problem{Kind: record.NotCaughtUp, Clusters: []string{"c1"}, Nodes: []string{"n3"}, Text: "timed out after 5s waiting for node n3 to catch up"}
	set := judgetest.Good(t)
	set.Problems = []record.Problem{late, {Kind: record.NoStepDown, Nodes: []string{"n4"}, Text: "timed out"}}
	if v := judge.Judge(set, nil); v.Verdict != Pass || v.Score != 1 {
		t.Errorf("everything is right at the end: %s %q", v.Verdict, judgetest.Bad(v))
	}
	// A live node has had time until the end.
	judgetest.Node(set, "n3").Balances[1] = 7
	if v := judge.Judge(set, nil); v.Verdict != Fail {
		t.Errorf("a live node is behind: %s", v.Verdict)
	}
	// One that failed afterwards has not, if the wait was for its cluster.
	for _, c := range []struct {
		clusters []string
		want     Verdict
	}{{[]string{"c1"}, Unknown}, {[]string{"c2"}, Fail}} {
		set := judgetest.Good(t)
		failing(set, 4, "n3")
		judgetest.Node(set, "n3").Balances[1], judgetest.Node(set, "n3").AppliedIndex = 7, 3
		set.Problems = []record.Problem{{Kind: record.NotIdle, Clusters: c.clusters, Text: "timed out after 10s"}}
		v := judge.Judge(set, nil)
		if v.Verdict != c.want || !strings.Contains(strings.Join(judgetest.Bad(v), "\n"), string(c.want)+" balance 1@n3") {
			t.Errorf("waited for %s: %s %q", c.clusters, v.Verdict, judgetest.Bad(v))
		}
	}
	// At the end everything may be in motion.
	set = judgetest.Good(t)
	judgetest.Node(set, "n8").Balances[25] = 11
	set.Problems = []record.Problem{{Kind: record.NotIdleAtEnd, Clusters: []string{"c3"}, Text: "timed out after 10s"}}
	if got := strings.Join(judgetest.Bad(judge.Judge(set, nil)), "\n"); !strings.Contains(got, "unknown balance 25@n8") {
		t.Errorf("got %s", got)
	}
}

// If an unknown transfer took effect only after the next commands, these do not fail.
func TestUnknownTookEffectLater(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,(1)\n", "unknown", "value")
	for _, id := range []string{"n1", "n2", "n3"} {
		judgetest.Node(set, id).Balances[1], judgetest.Node(set, id).Balances[2] = 7, 13
	}
	set.Calls[1].Value = 10
	set.Calls[0].End = 5 * time.Millisecond
	if v := judge.Judge(set, nil); v.Verdict != Unknown {
		t.Errorf("%s: %q", v.Verdict, judgetest.Bad(v))
	}
	set.Calls[1].Value = 9 // neither before nor after
	if v := judge.Judge(set, nil); v.Verdict != Fail {
		t.Errorf("a value that nothing explains: %s: %q", v.Verdict, judgetest.Bad(v))
	}
	if set.Calls[0].Outcome != outcome.Unknown {
		t.Error("the record was changed")
	}
}

// The final balances settle a missing answer, but not the answers of a bank that gives none.
func TestUnanswered(t *testing.T) {
	for missing, want := range []Verdict{Pass, Pass, Unknown, Unknown} {
		set := judgetest.Scene(t, "1,\"(1, 11, 3)\"\n,\"(2, 12, 3)\"\n,\"(3, 13, 3)\"\n,\"(4, 5, 1)\"\n", "committed", "committed", "committed", "committed")
		for i := range missing {
			set.Calls[i].Outcome = outcome.Unknown
		}
		v := judge.Judge(set, rowsOf(t, "1,outcome,line:1,committed\n1,balance,1,7\n"))
		if points := map[Verdict]float64{Pass: 2, Unknown: 1}[want]; v.Verdict != want || v.Score != points {
			t.Errorf("%d of 3 transfers between clusters were not answered: %s, %g points: %q", missing, v.Verdict, v.Score, judgetest.Bad(v))
		}
	}
}

// A transfer that was answered late may have committed once the quorum was back, but not without
// one.
func TestResolvedWithoutQuorum(t *testing.T) {
	for _, back := range []bool{false, true} {
		set := judgetest.Scene(t, "1,\"(1, 11, 3)\"\n", "committed")
		set.Calls[0].Resolved = true
		failing(set, 0, "n4")
		failing(set, 0, "n5")
		judgetest.Node(set, "n5").Balances[11] = 10
		want := Pass
		if back {
			set.Set.Commands = append(set.Set.Commands, testset.Command{Line: 50, Kind: testset.Recover, Node: "n4", Text: "R(n4)"})
			set.LiveAtEnd = append(set.LiveAtEnd, "n4")
		} else {
			judgetest.Node(set, "n4").Balances[11], judgetest.Node(set, "n6").Balances[11] = 10, 10
			set.QuorumAtEnd, want = []string{"c1", "c3"}, Fail
		}
		if v := judge.Judge(set, rowsOf(t, "1,outcome,line:1,aborted\n")); v.Verdict != want || v.Score != map[Verdict]float64{Pass: 1}[want] {
			t.Errorf("quorum back %t: %s, %g points: %q", back, v.Verdict, v.Score, judgetest.Bad(v))
		}
	}
}

// With Course semantics a lock may prevent a transfer, but that does not excuse one that follows a
// wrong outcome.
func TestRefusesEverything(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 11, 3)\"\n,\"(1, 2, 3)\"\n", "aborted", "aborted")
	set.Semantics = setting.Lenient
	rows := rowsOf(t, "1,outcome,line:2,committed\n1,balance,2,13\n")
	if v := judge.Judge(set, rows); v.Verdict != Fail || v.Score != 0 {
		t.Errorf("a bank that refuses everything: %s, %g points: %q", v.Verdict, v.Score, judgetest.Bad(v))
	}
}

// Two transfers of which one has the money in any order cannot both fail for want of it.
func TestFailedTogether(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 8)\"\n,\"(1, 3, 8)\"\n", "failed", "failed")
	set.Order = setting.Free
	set.Calls[1].Start, set.Calls[1].End = set.Calls[0].Start, set.Calls[0].End
	if v := judge.Judge(set, nil); v.Verdict != Fail {
		t.Errorf("%s: %q", v.Verdict, judgetest.Bad(v))
	}
	set = judgetest.Scene(t, "1,\"(1, 2, 8)\"\n,\"(1, 3, 8)\"\n", "committed", "failed")
	set.Order = setting.Free
	if v := judge.Judge(set, nil); v.Verdict != Pass {
		t.Errorf("one of them: %s: %q", v.Verdict, judgetest.Bad(v))
	}
}

// A damaged record may have more calls than commands.
func TestCallWithoutCommand(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(1, 2, 30)\"\n", "committed", "failed")
	set.Set.Commands = set.Set.Commands[:1]
	if v := judge.Judge(set, nil); len(v.Checks) == 0 {
		t.Error("no checks")
	}
}
