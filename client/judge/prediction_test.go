package judge_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// fromOracle lists the checks of the oracle, "verdict check target: message".
func fromOracle(v SetVerdict) []string {
	var out []string
	for _, c := range v.Checks {
		if c.Source == SourceOracle {
			out = append(out, fmt.Sprintf("%s %s %s: %s", c.Verdict, c.Check, c.Target, c.Message))
		}
	}
	return out
}

func TestOracleOnAGoodRun(t *testing.T) {
	want := []string{"pass outcome line:1: ", "pass outcome line:2: ", "pass value line:3: ", "pass outcome line:4: ", "pass balance c1: ", "pass balance c2: ", "pass balance c3: "}
	if diff := cmp.Diff(want, fromOracle(judge.Judge(judgetest.Good(t), nil))); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestOracleMessages(t *testing.T) {
	for _, tc := range []struct {
		name  string
		spoil func(*record.Set)
		want  []string // prefixes of the checks that did not pass
		first string   // FirstDifference of the first one
	}{
		{"committed without a quorum", func(s *record.Set) {
			failing(s, 0, "n4")
			failing(s, 0, "n5")
			s.QuorumAtEnd = []string{"c1", "c3"}
		}, []string{
			"fail outcome line:2: line 2 (1, 11, 4): want aborted (c2 has no majority: n4 and n5 failed at line 100, so two-phase commit undoes the transfer), got committed: a transfer commits only with a majority in every cluster involved",
			"fail value line:3: line 3 (1): want 7 (item 1 has 7 at that point), got 3: a read reflects every transfer that was acknowledged before the read was sent, and no undecided one",
			"fail balance 1@n1,n2,n3: item 1 on n1: want 7 (n1 is live and c1 has a majority, so it has applied everything), got 3;",
			"fail balance 11@n4,n5,n6: item 11 on n4: want 10 (n4 failed at line 100 and keeps its state), got 14;",
		}, "want aborted, got committed"},
		{"refused although funded", func(s *record.Set) { s.Calls[0].Outcome = outcome.InsufficientFunds }, []string{
			"fail outcome line:1: line 1 (1, 2, 3): want committed (item 1 has 10, and c1 has a majority), got insufficient_funds: insufficient_funds requires that the balance is too low"}, "want committed, got insufficient_funds"},
		{"overdrawn", func(s *record.Set) { s.Calls[3].Outcome = outcome.Committed }, []string{
			"fail outcome line:4: line 4 (1, 21, 9): want insufficient_funds (item 1 has 3 at that point), got committed: a transfer is committed only if the sender has the money"}, "want insufficient_funds, got committed"},
		{"aborted without a reason", func(s *record.Set) { s.Calls[1].Outcome, s.Calls[1].Message = outcome.Aborted, "no vote" }, []string{
			"fail outcome line:2: line 2 (1, 11, 4): want committed (item 1 has 7, and c1 and c2 have a majority), got aborted (no vote): two-phase commit aborts only if"}, "want committed, got aborted"},
		{"aborted at its deadline", func(s *record.Set) {
			s.Deadline = time.Millisecond
			s.Calls[1].Outcome = outcome.Aborted
		}, []string{"unknown outcome line:2: line 2 (1, 11, 4): aborted, because it reached its deadline"}, ""},
		{"resolved to what it must be", func(s *record.Set) { s.Calls[1].Resolved = true }, nil, ""},
		{"resolved otherwise", func(s *record.Set) { s.Calls[1].Outcome, s.Calls[1].Resolved = outcome.Aborted, true }, []string{
			"unknown outcome line:2:"}, ""},
		{"never known", func(s *record.Set) {
			s.Calls[1].Outcome, s.Calls[1].Message = outcome.Unknown, "no answer from n4 in time"
			undo(s, &s.Calls[1])
		}, []string{
			"unknown outcome line:2: line 2 (1, 11, 4): unknown, because it reached its deadline; its outcome and everything that depends on it are not checked (no answer from n4 in time)" +
				"; if the machine was busy, try again with a longer --deadline, otherwise see nodes/*.log of the nodes that were asked"}, ""},
		{"unavailable, but its nodes are dead", func(s *record.Set) {
			s.Calls[0].Outcome = outcome.Unavailable
			judgetest.Node(s, "n1").Reachable, judgetest.Node(s, "n2").Reachable = false, false
		}, []string{"unknown outcome line:1: line 1 (1, 2, 3): want committed (item 1 has 10, and c1 has a majority), got unavailable; nodes of c1 failed unexpectedly"}, "want committed, got unavailable"},
		{"unavailable without a reason", func(s *record.Set) { s.Calls[0].Outcome = outcome.Unavailable }, []string{"fail outcome line:1: "}, "want committed, got unavailable"},
		{"refused as malformed", func(s *record.Set) { s.Calls[0].Outcome = outcome.Invalid }, []string{"fail outcome line:1: "}, "want committed, got invalid"},
		{"a failed node changed", func(s *record.Set) {
			failing(s, 1, "n3")
			judgetest.Node(s, "n3").Balances[2] = 12
			judgetest.Node(s, "n3").Balances[1] = 7
		}, []string{"fail balance 2@n3: item 2 on n3: want 13 (n3 failed at line 101 and keeps its state), got 12; touched by line 1"}, "n3: want 13, got 12"},
		{"an item without transfers", func(s *record.Set) { judgetest.Node(s, "n8").Balances[25] = 11 }, []string{
			"fail balance 25@n8: item 25 on n8: want 10 (n8 is live and c3 has a majority, so it has applied everything), got 11; no transfer of the set touches it"}, "n8: want 10, got 11"},
		{"not run as written", func(s *record.Set) {
			s.Problems = []record.Problem{{Text: "timed out after 10s waiting for node n8 to be quiet"}}
			judgetest.Node(s, "n8").Balances[25] = 11
		}, []string{"unknown balance 25@n8: item 25 on n8: want 10 (n8 is live and c3 has a majority, so it has applied everything), got 11; no transfer of the set touches it; but the set was not run as written: timed out after 10s"}, ""},
		{"fault command without effect", func(s *record.Set) { s.LiveAtEnd = s.LiveAtEnd[1:] }, []string{"unknown set : at the end node n1 is live according to the test set, but not live in the run"}, ""},
		{"broken off", func(s *record.Set) { s.Calls = s.Calls[:2] }, []string{"unknown set : 2 commands of the set were not run, the first on line 3"}, ""},
		{"an order that does not exist", func(s *record.Set) { s.Order = "random" }, []string{"unknown set : the oracle cannot evaluate the set: order \"random\""}, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set := judgetest.Good(t)
			tc.spoil(set)
			v := judge.Judge(set, nil)
			var got []string
			for _, c := range v.Checks {
				if c.Source != SourceOracle || c.Verdict == Pass {
					continue
				}
				if len(got) == 0 && tc.first != "" && c.FirstDifference != tc.first {
					t.Errorf("first difference %q, want %q", c.FirstDifference, tc.first)
				}
				got = append(got, fmt.Sprintf("%s %s %s: %s", c.Verdict, c.Check, c.Target, c.Message))
			}
			if len(got) < len(tc.want) || len(tc.want) == 0 && len(got) > 0 {
				t.Fatalf("got %q, want %q", got, tc.want)
			}
			for i, want := range tc.want {
				if !strings.HasPrefix(got[i], want) {
					t.Errorf("got  %s\nwant %s", got[i], want)
				}
			}
		})
	}
}

// Results that depend on a command that reached its deadline do not fail.
func TestGivenUpOpensWhatFollows(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 10)\"\n,\"(2, 11, 20)\"\n,(11)\n", "aborted", "insufficient_funds", "value")
	set.Calls[0].Resolved = true
	v := judge.Judge(set, nil)
	if got := fromOracle(v); len(got) == 0 || !strings.HasPrefix(got[0], "unknown outcome line:1") || strings.Contains(strings.Join(got, " "), "fail") || v.Verdict != Unknown || v.Score != 0 {
		t.Errorf("got %s %g %q", v.Verdict, v.Score, got)
	}
}

// The oracle learns from the record which nodes LF failed.
func TestFailedLeaders(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "committed")
	lf := testset.Command{Line: 2, Kind: testset.LeaderFail, Text: "LF"}
	// A balance that only the failed node may have.
	set.Set.Commands = []testset.Command{lf, set.Set.Commands[0]}
	set.Events = []record.Event{{Line: 2, Kind: record.LeaderFailed, Nodes: []string{"n2", "n5", "n9"}}}
	set.LiveAtEnd = []string{"n1", "n3", "n4", "n6", "n7", "n8"}
	judgetest.Node(set, "n2").Balances = nil
	if v := judge.Judge(set, nil); v.Verdict != Pass {
		t.Errorf("got %q", judgetest.Bad(v))
	}
	judgetest.Node(set, "n1").Balances = map[int64]int64{1: 10, 2: 10}
	if got := strings.Join(fromOracle(judge.Judge(set, nil)), "\n"); !strings.Contains(got, "fail balance 1@n1: item 1 on n1: want 7") {
		t.Errorf("got %s", got)
	}
}

func TestSemantics(t *testing.T) {
	set := judgetest.Scene(t, "1,\"(1, 11, 4)\"\n,\"(11, 12, 14)\"\n", "committed", "aborted")
	if v := judge.Judge(set, nil); v.Verdict != Fail {
		t.Errorf("strict: %s", v.Verdict)
	}
	if v := judge.Judge(withSemantics(set, setting.Lenient), nil); v.Verdict != Pass {
		t.Errorf("course: %q", judgetest.Bad(v))
	}
}

// With an expected file the points are those of its rows; a failed check of the
// oracle makes the verdict fail.
func TestOracleAndPoints(t *testing.T) {
	rows, err := testset.ParseExpected("e.csv", []byte("1,outcome,line:1,insufficient_funds,2\n1,outcome,line:2,committed,3\n"))
	if err != nil {
		t.Fatal(err)
	}
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\"\n,\"(3, 11, 4)\"\n", "invalid", "committed")
	if v := judge.Judge(set, rows[1:]); v.Verdict != Fail || v.Score != 3 || v.MaxScore != 3 {
		t.Errorf("got %s, %g of %g", v.Verdict, v.Score, v.MaxScore)
	}
	if v := judge.Judge(set, nil); v.Verdict != Fail || v.Score != 0 || v.MaxScore != 1 {
		t.Errorf("without rows: got %s, %g of %g", v.Verdict, v.Score, v.MaxScore)
	}
}

// The number of checks of a large set is limited, however many commands failed.
func TestLargeSetIsSummedUp(t *testing.T) {
	testenv.Long(t)
	var csv strings.Builder
	outcomes := make([]string, 2000)
	for i := range outcomes {
		set := ""
		if i == 0 {
			set = "1"
		}
		fmt.Fprintf(&csv, "%s,\"(%d, %d, 1)\"\n", set, i%10+1, (i+1)%10+1)
		outcomes[i] = "committed"
	}
	set := judgetest.Scene(t, csv.String(), outcomes...)
	got := fromOracle(judge.Judge(set, nil))
	if diff := cmp.Diff([]string{"pass outcome *: ", "pass balance c1: "}, got[:2]); diff != "" || len(got) > 4 {
		t.Errorf("-want +got of %d:\n%s", len(got), diff)
	}
	for i := range set.Calls {
		if i%2 == 0 {
			set.Calls[i].Outcome = outcome.Unavailable
		}
	}
	got = fromOracle(judge.Judge(set, nil))
	if len(got) > 40 || !strings.HasPrefix(got[finding.MaxListed], "fail outcome more: 980 more commands with a wrong outcome") {
		t.Errorf("%d checks: %q", len(got), got[min(finding.MaxListed, len(got)-1)])
	}
}

// withSemantics returns the set with other semantics.
func withSemantics(set *record.Set, semantics string) *record.Set {
	other := *set
	other.Semantics = semantics
	return &other
}
