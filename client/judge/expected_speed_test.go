package judge_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/expect"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
)

func timedCall(o outcome.Outcome, startMillis, endMillis int) record.Call {
	return record.Call{Kind: "intra", Start: time.Duration(startMillis) * time.Millisecond, End: time.Duration(endMillis) * time.Millisecond, Reply: outcome.Reply{Outcome: o, Attempts: 1}}
}

func TestNoAnswerIsTheSlowestAnswer(t *testing.T) {
	quick, slow, never := timedCall(outcome.Committed, 0, 2), timedCall(outcome.Committed, 0, 1500), timedCall(outcome.Unknown, 0, 2000)
	brokenOff := timedCall(outcome.Unknown, 0, 1)
	resolved := timedCall(outcome.Committed, 0, 1)
	resolved.Resolved, resolved.ResolvedAt = true, 3*time.Second
	unread := timedCall(outcome.Unavailable, 0, 2000)
	unread.Unanswered = "n1 for 2.0 s"
	for _, c := range []struct {
		row   string
		calls []record.Call
		want  Verdict
	}{
		{"max,,<=1s", []record.Call{quick, quick}, Pass},
		{"max,,<=1s", []record.Call{quick, slow}, Fail},
		{"max,,<=1s", []record.Call{quick, never}, Fail},
		{"max,,<=1s", []record.Call{quick, resolved}, Fail},
		{"max,,<=1s", []record.Call{quick, brokenOff}, Unknown},
		{"max,,<=9s", []record.Call{quick, never}, Unknown},
		{"max,,<=9s", []record.Call{quick, unread}, Unknown},
		{"max,,>=1s", []record.Call{quick, never}, Pass},
		{"failed,,<=50%", []record.Call{quick, never}, Pass},
		{"failed,,0%", []record.Call{quick, never}, Fail},
		{"p50,healthy,<=9s", []record.Call{quick}, Unknown},
		{"mean,,<=9s", []record.Call{quick, never}, Unknown},
		{"p99,intra,<=1s", []record.Call{quick, quick, never}, Fail},
		{"p50,,<=1s", []record.Call{quick, quick, never}, Pass},
		{"p90,,<=1s", append(slices.Repeat([]record.Call{quick}, 9), never), Pass},
		{"p90,,<=1s", append(slices.Repeat([]record.Call{quick}, 8), slow), Fail},
		{"p99.9,,<=1s", append(slices.Repeat([]record.Call{quick}, 999), slow), Pass},
		{"p99.9,,<=1s", append(slices.Repeat([]record.Call{quick}, 998), slow), Fail},
		{"p50,,<=1s", []record.Call{quick, never, never}, Fail},
		{"p50,,<=1s", []record.Call{quick, slow, brokenOff}, Fail},
	} {
		rows, err := testset.ParseExpected("e.csv", []byte("1,"+c.row+",1\n"))
		if err != nil {
			t.Fatal(err)
		}
		known := &onnodes.Evidence{Set: &record.Set{Calls: c.calls}}
		if got := expect.OnNodes(known, rows)[0]; got.Verdict != c.want {
			t.Errorf("%s of %v: %s (%s), want %s", c.row, c.calls, got.Verdict, got.Message, c.want)
		}
	}
}

func TestWrongRowsDoNotFollowFromEachOther(t *testing.T) {
	rows, err := testset.ParseExpected("e.csv", []byte("1,balance,1,71,1\n1,balance,2,82,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	v := judge.Judge(judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed"), rows)
	if len(v.Causes) != 1 || len(v.Causes[0].Checks) != 2 || v.Causes[0].Consequences != 0 {
		t.Errorf("causes: %+v", v.Causes)
	}
	if v.Checks[0].ExpectedLine != 1 || v.Checks[1].ExpectedLine != 2 {
		t.Errorf("checks: %+v", v.Checks[:2])
	}
}

func TestNodesThatDidNotStartAreNotSlow(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed")
	set.Calls, set.Unfinished, set.Problems = nil, "node n1: Configure: the program has ended", []record.Problem{{Kind: record.Stopped}}
	if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != "not-started" {
		t.Errorf("causes: %+v", v.Causes)
	}
}

func TestASetThatSentNothingIsNotCalledUnanswered(t *testing.T) {
	for want, problems := range map[string][]record.Problem{
		"no-leader-in-time": {{Kind: record.NoLeader, Clusters: []string{"c1"}}},
		"not-implemented":   {{Kind: record.NoLeader}, {Kind: record.Unimplemented}},
		"not-settled":       nil,
	} {
		set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed")
		set.Calls, set.Unfinished, set.Problems = nil, "the run has ended", problems
		if v := judge.Judge(set, nil); v.Verdict != Unknown || len(v.Causes) != 1 || v.Causes[0].Name != want {
			t.Errorf("%s with %+v, want %s", v.Verdict, v.Causes, want)
		}
	}
}

func TestARowLimitsTheLongestFailover(t *testing.T) {
	set := &record.Set{HealthKnown: true}
	set.AddFailover("c1", 2, time.Second, 3*time.Second, false)
	set.AddFailover("c1", 4, 5*time.Second, 6*time.Second, false)
	set.AddFailover("c2", 6, 0, 10*time.Second, true)
	for row, want := range map[string]Verdict{"c1,<=2s": Pass, "c1,<2s": Fail, ",<=5s": Fail, ",<=20s": Unknown, "c3,<=1s": Unknown} {
		rows, err := testset.ParseExpected("e.csv", []byte("1,failover,"+row+",1\n"))
		if err != nil {
			t.Fatal(err)
		}
		if got := expect.OnNodes(&onnodes.Evidence{Set: set}, rows)[0]; got.Verdict != want {
			t.Errorf("%s: %s (%s), want %s", row, got.Verdict, got.Message, want)
		}
	}
}

func TestAMissedThroughputIsNotRoundedToItsLimit(t *testing.T) {
	rows, err := testset.ParseExpected("e.csv", []byte("1,throughput,,>=5,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	set := &record.Set{Busy: 5 * time.Second, Calls: slices.Repeat([]record.Call{timedCall(outcome.Committed, 0, 2)}, 24)}
	if got := expect.OnNodes(&onnodes.Evidence{Set: set}, rows)[0]; got.Verdict != Fail || !strings.Contains(got.Message(), "got 4.8") {
		t.Errorf("%s: %s", got.Verdict, got.Message())
	}
}
