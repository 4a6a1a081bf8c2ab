package judge_test

import (
	"slices"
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

// withoutLeader is a set in which c1 has answered nothing. watched is as in record.Problem.
func withoutLeader(set *record.Set, watched time.Duration) *record.Set {
	set.Problems = []record.Problem{
		{Kind: record.NotIdleAtEnd, Clusters: []string{"c1"}, Text: "timed out waiting for a leader in c1"},
		{Kind: record.NoLeader, Clusters: []string{"c1"}, Text: "they elected no leader", Watched: record.Duration(watched)},
	}
	return set
}

func TestWatchedClusterWithoutLeaderFails(t *testing.T) {
	sets := map[string]func() *record.Set{
		"ordinary": func() *record.Set {
			return judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(11, 12, 3)\"\n", "unknown", "committed")
		},
		"mid-flight": func() *record.Set { return judgetest.Interrupted(t, "n1", outcome.Unknown, 10, 10) },
	}
	for name, set := range sets {
		if v := judge.Judge(withoutLeader(set(), 0), nil); v.Verdict == Fail {
			t.Errorf("%s: a wait that only timed out fails the set: %q", name, judgetest.Bad(v))
		}
		v := judge.Judge(withoutLeader(set(), time.Minute), nil)
		if v.Verdict != Fail || !slices.ContainsFunc(v.Causes, func(c Cause) bool { return c.Name == "no-leader" }) {
			t.Errorf("%s: %s with %+v, want fail for a missing leader", name, v.Verdict, v.Causes)
		}
		if !v.DelayExplains {
			t.Errorf("%s: the set would not run again on a busy machine", name)
		}
	}
}

func TestABankWithoutAFirstLeaderFailsOnlyAfterAWatch(t *testing.T) {
	for watched, want := range map[time.Duration]string{0: "no-leader-in-time", time.Minute: "no-leader"} {
		set := withoutLeader(judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "unknown"), watched)
		set.Calls, set.Unfinished = nil, "No leader in c1"
		if v := judge.Judge(set, nil); (v.Verdict == Fail) != (watched > 0) || len(v.Causes) != 1 || v.Causes[0].Name != want {
			t.Errorf("watched for %s: %s with %+v", watched, v.Verdict, v.Causes)
		}
	}
}

func TestANodeThatHangsAtAFaultCommandIsNamed(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed")
	set.Problems = []record.Problem{
		{Kind: record.NotExecuted, Nodes: []string{"n3"}, Text: "SetLive: no answer in time"},
		{Kind: record.NoAnswer, Nodes: []string{"n3"}, Reason: outcome.NoStatus, Text: "no status", Watched: record.Duration(time.Minute)},
	}
	if v := judge.Judge(set, nil); v.Verdict != Fail || v.Causes[0].Name != "node-hangs" {
		t.Errorf("%s with %+v", v.Verdict, v.Causes)
	}
}

func TestABankThatExecutesInSilenceIsBlamedForItsAnswers(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed")
	set.Calls[0].Outcome = outcome.Unknown
	set.Problems = []record.Problem{{Kind: record.NoAnswer, Clusters: []string{"c1"}, Text: "no result", Watched: record.Duration(time.Minute)}}
	if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != "no-answer" {
		t.Errorf("%+v", v.Causes)
	}
}

func TestSilenceOfALeaderIsNotBlamedOnTheElection(t *testing.T) {
	for ready, want := range map[bool]string{true: "no-answer", false: "no-leader"} {
		set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(11, 12, 3)\"\n", "unknown", "committed")
		set.Calls[0].Asked, judgetest.Node(set, "n2").Ready = "n2", ready
		if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != want {
			t.Errorf("ready %t: %+v", ready, v.Causes)
		}
	}
}

func TestLockWithoutALeaderIsNoSecondMistake(t *testing.T) {
	for holder, want := range map[string]int{"n2": 1, "n4": 2} {
		set := withoutLeader(judgetest.Interrupted(t, "n1", outcome.Unknown, 10, 10), time.Minute)
		for i := range set.Nodes {
			set.Nodes[i].Ready = set.Nodes[i].Cluster != "c1"
		}
		judgetest.Node(set, holder).Locks = 1
		v := judge.Judge(set, nil)
		if len(v.Causes) != want || !slices.ContainsFunc(v.Causes, func(c Cause) bool { return c.Name == "no-leader" }) {
			t.Errorf("a lock on %s: %+v, want the missing leader among %d causes", holder, v.Causes, want)
		}
	}
}

func TestOnlyHoldersOfAnItemDifferInIt(t *testing.T) {
	set := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 11)
	judgetest.Node(set, "n3").Balances = map[int64]int64{1: 10}
	judgetest.Node(set, "n6").Balances = map[int64]int64{3001: 10}
	const want = "item 1 is 10 on n3, expected 9; balances are also wrong on n6"
	if v := judge.Judge(set, nil); len(v.Causes) != 1 || !strings.Contains(v.Causes[0].Evidence, want) {
		t.Errorf("%+v, want %q", v.Causes, want)
	}
}

func TestCommitThatNoLeaderHasAppliedIsNotLost(t *testing.T) {
	for unapplied, want := range map[uint64]Verdict{0: Fail, 1: Unknown} {
		set := withoutLeader(judgetest.Interrupted(t, "n1", outcome.Committed, 10, 11), 0)
		for i := range set.Nodes {
			n := &set.Nodes[i]
			n.LastIndex, n.Ready = n.AppliedIndex+unapplied, n.Cluster != "c1"
		}
		if v := judge.Judge(set, nil); v.Verdict != want {
			t.Errorf("%d entries not applied: %s, want %s: %q", unapplied, v.Verdict, want, judgetest.Bad(v))
		}
	}
}

func TestReplicaThatOnlyLagsIsCalledBehind(t *testing.T) {
	for balance, want := range map[int64]string{10: "behind", 12: "item 1 is 12 on n3, expected 9"} {
		set := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 11)
		n := judgetest.Node(set, "n3")
		n.AppliedIndex, n.Balances = 1, map[int64]int64{1: balance}
		v := judge.Judge(set, nil)
		if len(v.Causes) != 1 || !strings.Contains(v.Causes[0].Title+v.Causes[0].Evidence, want) || !slices.Equal(v.Causes[0].Nodes, []string{"n3"}) {
			t.Errorf("n3 has %d: %+v, want n3 with %q", balance, v.Causes, want)
		}
	}
}

func TestLockIsBlamedOnlyOnItsHolder(t *testing.T) {
	for name, tc := range map[string]struct {
		table []record.Lock
		line  int
	}{
		"not listed":      {nil, 0},
		"by its request":  {[]record.Lock{{Item: 3005, ClientID: 1, Timestamp: 2}}, 4},
		"by its item":     {[]record.Lock{{Item: 3005}}, 4},
		"the cross-shard": {[]record.Lock{{Item: 3001}}, 2},
	} {
		set := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 11)
		refused := transferCommand(3005, 3006, 11)
		refused.Line, set.Set.Commands[3] = 4, refused
		set.Calls[1] = record.Call{Command: refused, Kind: "intra", Start: 6, End: 7, ClientID: 1, Timestamp: 2, Reply: outcome.Reply{Outcome: outcome.InsufficientFunds}}
		n := judgetest.Node(set, "n4")
		n.Locks, n.LockTable = 1, tc.table
		if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != "lock-not-released" || v.Causes[0].Line != tc.line {
			t.Errorf("%s: %+v, want a lock of line %d", name, v.Causes, tc.line)
		}
	}
}

func TestMissingCreditIsNotBlamedOnAnAbort(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(15, 16, 1)\"\n,\"(1, 11, 2)\"\n,\"(11, 2, 2)\"\n", "committed", "committed", "aborted")
	set.Semantics = setting.Lenient
	judgetest.Node(set, "n5").Balances[11] = 10
	v := judge.Judge(set, nil)
	if len(v.Causes) != 1 || v.Causes[0].Name != "replicas-differ" || v.Causes[0].Line != 0 || !strings.Contains(v.Causes[0].Evidence, "item 11 is 10 on n5, expected 12") {
		t.Errorf("%+v, want only the balance of n5", v.Causes)
	}
}

func TestErrorOfANodeIsQuoted(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(4, 5, 3)\"\n,\"(6, 7, 3)\"\n,(8)\n", "unknown", "unknown", "unknown", "value")
	for i := range 3 {
		set.Calls[i].Errored, set.Calls[i].Message = true, "n1: KeyError: 'row'"
	}
	v := judge.Judge(set, nil)
	if v.Verdict == Pass || len(v.Causes) == 0 || !strings.Contains(v.Causes[0].Evidence, "KeyError") || strings.Contains(v.Causes[0].Title, "in time") {
		t.Errorf("%s with %+v, want the node's error", v.Verdict, v.Causes)
	}
	if text := strings.Join(judgetest.Bad(v), " "); strings.Contains(text, "deadline") {
		t.Errorf("an error is called a timeout: %s", text)
	}
}

func TestWatchedRequestWithoutAnswerFails(t *testing.T) {
	for _, set := range []*record.Set{judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(11, 12, 3)\"\n", "unknown", "committed"), judgetest.Interrupted(t, "n1", outcome.Unknown, 10, 10)} {
		set.Problems = []record.Problem{{Kind: record.NoAnswer, Clusters: []string{"c1"}, Text: "they did not execute it", Watched: record.Duration(time.Minute)}}
		v := judge.Judge(set, nil)
		if v.Verdict != Fail || !v.DelayExplains || !slices.ContainsFunc(v.Causes, func(c Cause) bool { return c.Name == "no-answer" }) {
			t.Errorf("%s with %+v, want fail for a missing answer", v.Verdict, v.Causes)
		}
	}
}

func TestFollowerThatLagsIsJudgedByItsWatch(t *testing.T) {
	watched := record.Problem{Kind: record.NotCaughtUp, Nodes: []string{"n3"}, Text: "n3 did not catch up", Watched: record.Duration(time.Minute)}
	disturbed := watched
	disturbed.Watched, disturbed.Disturbed = 0, true
	for name, tc := range map[string]struct {
		problem record.Problem
		balance int64 // of item 1 on n3 at the end; 9 is right
		want    Verdict
		cause   string
	}{
		"watched":                    {watched, 10, Fail, "behind"},
		"watched earlier in the set": {watched, 9, Fail, "does not catch up"},
		"disturbed":                  {disturbed, 10, Unknown, ""},
		"disturbed, and wrong":       {disturbed, 12, Fail, "other balances"},
	} {
		set := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 11)
		set.Problems = []record.Problem{tc.problem}
		if n := judgetest.Node(set, "n3"); tc.balance != 9 {
			n.AppliedIndex, n.Balances = 1, map[int64]int64{1: tc.balance}
		}
		v := judge.Judge(set, nil)
		if v.Verdict != tc.want || tc.want == Fail && (len(v.Causes) != 1 || !strings.Contains(v.Causes[0].Title, tc.cause)) {
			t.Errorf("%s: %s with %+v", name, v.Verdict, v.Causes)
		}
		if text := strings.Join(judgetest.Bad(v), " "); strings.Contains(text, "determinism") {
			t.Errorf("%s: %s", name, text)
		}
	}
}

func TestOnlyALongWatchCountsOnABusyMachine(t *testing.T) {
	for watched, want := range map[time.Duration]bool{5 * time.Second: true, 45 * time.Second: false} {
		set := withoutLeader(judgetest.Interrupted(t, "n1", outcome.Unknown, 10, 10), watched)
		if v := judge.Judge(set, nil); judge.ShouldRepeatAttempt(set, &v, judge.BusyMachine) != want {
			t.Errorf("watched for %s: void is %v", watched, !want)
		}
	}
}

func TestCauseOfAWrongRowNamesBothFiles(t *testing.T) {
	rows, err := testset.ParseExpected("e.csv", []byte("set,check,target,expected,points\n\n\n1,outcome,line:1,aborted,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	v := judge.Judge(judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed"), rows)
	const want = "e.csv:4: outcome of (1, 2, 3) in line 1: expected aborted, got committed"
	if len(v.Causes) != 1 || v.Causes[0].Line != 0 || !strings.HasPrefix(v.Causes[0].Evidence, want) {
		t.Errorf("%+v, want %q", v.Causes, want)
	}
}

func TestARefusalWhoseWatchWasDisturbedIsUnknown(t *testing.T) {
	sets := map[string]func() *record.Set{
		"ordinary": func() *record.Set { return judgetest.Scene(t, `1,"(1, 11, 1)"`, "aborted") },
		"mid-flight": func() *record.Set {
			set := judgetest.Interrupted(t, "n7", outcome.Aborted, 10, 10)
			set.Midflight.Due = []int{0}
			return set
		},
	}
	for name, newSet := range sets {
		for _, tc := range []struct {
			disturbed bool
			sender    int64
			want      Verdict
		}{{false, 10, Fail}, {true, 10, Unknown}, {true, 9, Fail}} {
			set := newSet()
			set.Calls[0].Disturbed = tc.disturbed
			for _, id := range []string{"n1", "n2", "n3"} {
				judgetest.Node(set, id).Balances[1] = tc.sender
			}
			v := judge.Judge(set, nil)
			if text := strings.Join(judgetest.Bad(v), " ") + judgetest.Shown(&v); v.Verdict != tc.want || strings.Contains(text, "its deadline") || strings.Contains(text, "no answer") {
				t.Errorf("%s, %+v: %s: %s", name, tc, v.Verdict, text)
			}
		}
	}
}
