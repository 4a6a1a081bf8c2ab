package judge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"go.uber.org/goleak"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// failing adds the failure of a node to the test set, at a place in its commands.
func failing(set *record.Set, at int, id string) {
	faultCommand := testset.Command{Line: 100 + at, Kind: testset.Fail, Node: id, Text: "F(" + id + ")"}
	set.Set.Commands = slices.Insert(slices.Clone(set.Set.Commands), at, faultCommand)
	set.LiveAtEnd = slices.DeleteFunc(slices.Clone(set.LiveAtEnd), func(n string) bool { return n == id })
}

// losing removes the quorum of a cluster at the end of the set: its last two nodes are not live.
func losing(set *record.Set, cluster string) { losingAt(set, len(set.Set.Commands), cluster) }

// losingAt removes it before the command at a position.
func losingAt(set *record.Set, at int, cluster string) {
	var live, quorum []string
	n := 0
	for i := range set.Nodes {
		s := &set.Nodes[i]
		if s.Cluster == cluster {
			if n++; n > 1 {
				s.Live = false
				failing(set, at+n-2, s.ID)
				continue
			}
		}
		live = append(live, s.ID)
	}
	for _, q := range set.QuorumAtEnd {
		if q != cluster {
			quorum = append(quorum, q)
		}
	}
	set.LiveAtEnd, set.QuorumAtEnd = live, quorum
}

// byInvariants checks only the invariants of a set.
func byInvariants(set *record.Set) SetVerdict {
	v := judge.Judge(set, nil)
	v.Checks = slices.DeleteFunc(v.Checks, func(c Check) bool { return c.Source != SourceInvariant })
	v.Verdict = Pass
	for _, c := range v.Checks {
		v.Verdict = result.MoreSevere(v.Verdict, c.Verdict)
	}
	return v
}

// undo takes a transfer out of the balances of all nodes.
func undo(set *record.Set, c *record.Call) {
	for i := range set.Nodes {
		b := set.Nodes[i].Balances
		if _, ok := b[c.Command.From]; ok {
			b[c.Command.From] += c.Command.Amount
		}
		if _, ok := b[c.Command.To]; ok {
			b[c.Command.To] -= c.Command.Amount
		}
	}
}

func TestCorrectRunPasses(t *testing.T) {
	v := judge.Judge(judgetest.Good(t), nil)
	if v.Verdict != Pass || v.Score != 1 || v.MaxScore != 1 || len(judgetest.Bad(v)) > 0 {
		t.Errorf("got %s %g/%g %q", v.Verdict, v.Score, v.MaxScore, judgetest.Bad(v))
	}
}

func TestInvariants(t *testing.T) {
	for _, tc := range []struct {
		name  string
		spoil func(*record.Set)
		want  Verdict
		says  []string // each is part of the message of a failed check
	}{
		{"abort that does not undo", func(s *record.Set) {
			s.Calls[3].Outcome = outcome.Aborted
			for _, n := range []string{"n1", "n2", "n3"} {
				judgetest.Node(s, n).Balances[1] = 2
			}
		}, Fail, []string{
			"fail balance 1: item 1 on n1,n2,n3: 2, want 3 (10 at the start, -7 by committed transfers)",
			"fail money c1: the items of c1 add up to 95 on n1, want 96 (-1), with every committed transfer",
			"fail money total: all balances add up to 299, want 300 (-1)"}},
		{"credited on one replica only", func(s *record.Set) { judgetest.Node(s, "n5").Balances[11] = 10 }, Fail,
			[]string{"fail agreement n5: live replicas n4 (applied 5) and n5 (applied 5) differ: item 11 on n4,n6: 14; n5: 10"}},
		{"does not catch up", func(s *record.Set) {
			judgetest.Node(s, "n5").AppliedIndex = 3
			judgetest.Node(s, "n4").Log = []record.LogRow{{Index: 4, Kind: "transfer"}}
		}, Fail, []string{"fail agreement n5: live replica n5 has applied up to index 3, n4 up to 5"}},
		{"lacks only END entries", func(s *record.Set) {
			judgetest.Node(s, "n5").AppliedIndex = 4
			judgetest.Node(s, "n4").Log = []record.LogRow{{Index: 5, Kind: "end"}}
		}, Pass, nil},
		{"other checksum", func(s *record.Set) { judgetest.Node(s, "n8").Checksum = 1 }, Fail, []string{"fail agreement n8: n7 and n8 have applied the same index 5"}},
		{"failed node may be behind", func(s *record.Set) {
			failing(s, 1, "n3") // after line 1
			judgetest.Node(s, "n3").Balances[1], judgetest.Node(s, "n3").AppliedIndex = 7, 1
		}, Pass, nil},
		{"negative on a failed node", func(s *record.Set) {
			failing(s, 4, "n3")
			judgetest.Node(s, "n3").Balances[1] = -1
		}, Fail, []string{"fail overdraft 1@n3: item 1 on n3: -1, want 0 or more"}},
		{"undo record left", func(s *record.Set) { judgetest.Node(s, "n2").UndoRecords = 1 }, Fail, []string{"fail clean end undo records@n2: undo records on n2: 1 left, want 0"}},
		{"lock left", func(s *record.Set) {
			judgetest.Node(s, "n1").Locks, judgetest.Node(s, "n1").LockTable = 1, []record.Lock{{Item: 1}}
		}, Fail, []string{"fail clean end locks@n1: locks on n1: 1 left, want 0", "(items 1)"}},
		{"decision left", func(s *record.Set) { judgetest.Node(s, "n1").Decided = 1 }, Fail, []string{"fail clean end decided@n1"}},
		{"stale read", func(s *record.Set) { s.Calls[2].Value = 7 }, Fail,
			[]string{"fail serialisable history: (1) = 7, but item 1 had 3 by everything that had ended before, and nothing changed it meanwhile (line 3)"}},
		{"refused although funded", func(s *record.Set) {
			s.Calls[3].Command.Amount = 2
		}, Fail, []string{"fail serialisable history: (1, 21, 2) insufficient_funds, but item 1 had 3"}},
		{"live node does not answer", func(s *record.Set) {
			judgetest.Node(s, "n3").Reachable, judgetest.Node(s, "n3").Err = false, "connection refused"
		}, Unknown,
			[]string{"unknown reachable n3: live node n3 did not answer at the end of the set: connection refused"}},
		{"problem of the runner", func(s *record.Set) { s.Problems = []record.Problem{{Text: "n3 was not quiet after 5 s"}} }, Unknown, []string{"unknown run : n3 was not quiet after 5 s"}},
		{"no answer, but applied", func(s *record.Set) { s.Calls[1].Outcome = outcome.Unknown }, Pass, nil},
		{"no answer and not applied", func(s *record.Set) {
			s.Calls[1].Outcome = outcome.Unknown
			undo(s, &s.Calls[1])
			s.Calls[2].Value = 7
		}, Unknown, []string{"unknown outcome line:2: line 2 (1, 11, 4): unknown, because it reached its deadline"}},
		{"unknown on one side only", func(s *record.Set) {
			s.Calls[1].Outcome = outcome.Unknown
			for _, n := range []string{"n4", "n5", "n6"} {
				judgetest.Node(s, n).Balances[11] = 10
			}
		}, Fail, []string{
			"fail balance 1: item 1 on n1,n2,n3: 3, want 7 (10 at the start, -3 by committed transfers), or 3 to 7 with transfers of unknown outcome, which must be applied on both sides or on neither",
			"fail money total"}},
		{"skipped", func(s *record.Set) { s.Skipped = true }, Unknown, []string{"the set was skipped"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set := judgetest.Good(t)
			tc.spoil(set)
			v := judge.Judge(set, nil)
			if v.Verdict != tc.want {
				t.Errorf("verdict %s, want %s", v.Verdict, tc.want)
			}
			if (v.Score == 1) != (tc.want == Pass) {
				t.Errorf("score %g for a set that is %s", v.Score, v.Verdict)
			}
			all := strings.Join(judgetest.Bad(v), "\n")
			for _, says := range tc.says {
				if !strings.Contains(all, says) {
					t.Errorf("no message contains %q in\n%s", says, all)
				}
			}
			if tc.want == Pass && all != "" {
				t.Errorf("complaints: %s", all)
			}
		})
	}
}

func TestWaitingForAClusterWithoutQuorum(t *testing.T) {
	// The leader of c1 had lost its quorum, and still asked c2 to prepare (1, 11, 4).
	set := judgetest.Scene(t, "1,\"(1, 11, 4)\"\n", "unknown")
	losingAt(set, 0, "c1")
	for _, id := range []string{"n4", "n5", "n6"} {
		n := judgetest.Node(set, id)
		n.Balances[11], n.Prepared, n.UndoRecords = 14, 1, 1
		n.Log = []record.LogRow{{Index: 2, Seq: 2, Phase: "P", Role: "participant", Kind: "transfer", Status: "E", Effect: "prepared", ClientID: 1, Timestamp: 1, From: 1, To: 11, Amount: 4}}
	}
	judgetest.Node(set, "n4").Locks = 1
	// A duplicate P that had no effect, and a C that was void, change nothing.
	n4 := judgetest.Node(set, "n4")
	void := n4.Log[0]
	void.Index, void.Seq, void.Effect = 3, 3, "duplicate"
	unmatched := n4.Log[0]
	unmatched.Index, unmatched.Phase, unmatched.Effect = 4, "C", "unmatched"
	n4.Log = append(n4.Log, void, unmatched)
	if v := byInvariants(set); v.Verdict != Pass {
		t.Errorf("waiting for c1 is in order, got %q", judgetest.Bad(v))
	}
	// The same for a call that was aborted: the abort cannot be delivered.
	set.Calls[0].Outcome = outcome.Aborted
	if v := byInvariants(set); v.Verdict != Pass {
		t.Errorf("an abort that cannot be delivered is in order, got %q", judgetest.Bad(v))
	}
	// If c1 should have a quorum but two of its nodes exited on their own,
	// transfers that wait for it are not an error of c2.
	set.QuorumAtEnd, set.LiveAtEnd, set.Set.Commands = []string{"c1", "c2", "c3"}, set.Live, set.Set.Commands[2:]
	judgetest.Node(set, "n1").Reachable, judgetest.Node(set, "n2").Reachable = false, false
	if v := byInvariants(set); v.Verdict != Unknown {
		t.Errorf("got %s %q, want unknown", v.Verdict, judgetest.Bad(v))
	}
	judgetest.Node(set, "n1").Reachable, judgetest.Node(set, "n2").Reachable = true, true
	// Once c1 has a quorum again, nothing may be left.
	set.QuorumAtEnd, set.LiveAtEnd = []string{"c1", "c2", "c3"}, set.Live
	v := byInvariants(set)
	if got := strings.Join(judgetest.Bad(v), "\n"); v.Verdict != Fail || !strings.Contains(got, "prepared on n4: 1 left, want 0") {
		t.Errorf("got %s %s", v.Verdict, got)
	}

	// c1 aborted (1, 11, 4), and c2 has no quorum to acknowledge that.
	set = judgetest.Scene(t, "1,\"(1, 11, 4)\"\n", "aborted")
	losingAt(set, 0, "c2")
	judgetest.Node(set, "n1").Decided = 1
	if v := byInvariants(set); v.Verdict != Pass {
		t.Errorf("an undelivered decision must pass without a log, got %q", judgetest.Bad(v))
	}
	judgetest.Node(set, "n1").Decided = 2
	if v := byInvariants(set); v.Verdict != Fail {
		t.Errorf("two decisions of one transfer are %s, want fail", v.Verdict)
	}
	judgetest.Node(set, "n1").Decided = 1
	judgetest.Node(set, "n1").Log = []record.LogRow{{Index: 3, Seq: 2, Phase: "A", Role: "coordinator", Status: "E", From: 1, To: 11, Amount: 4}}
	if v := byInvariants(set); v.Verdict != Pass {
		t.Errorf("an undelivered decision is in order, got %q", judgetest.Bad(v))
	}
}

func TestUnknownOutcomesWithoutQuorum(t *testing.T) {
	// c1 lost its quorum; only c2 shows whether (1, 11, 4) committed.
	for _, happened := range []bool{false, true} {
		set := judgetest.Scene(t, "1,\"(1, 11, 4)\"\n", "unknown")
		losing(set, "c1")
		if happened {
			for _, id := range []string{"n4", "n5", "n6"} {
				judgetest.Node(set, id).Balances[11] = 14
			}
		}
		if v := byInvariants(set); v.Verdict != Pass {
			t.Errorf("happened %v: %q", happened, judgetest.Bad(v))
		}
		judgetest.Node(set, "n4").Balances[11], judgetest.Node(set, "n5").Balances[11], judgetest.Node(set, "n6").Balances[11] = 12, 12, 12
		if v := byInvariants(set); v.Verdict != Fail {
			t.Errorf("half of an unknown transfer passed: %s", v.Verdict)
		}
	}
}

func TestKeptState(t *testing.T) {
	set := judgetest.Scene(t, "1,(1)\n", "value")
	set.StartBalances = map[int64]int64{1: 3, 2: 17}
	set.Calls[0].Value = 3
	for _, id := range []string{"n1", "n2", "n3"} {
		judgetest.Node(set, id).Balances[1], judgetest.Node(set, id).Balances[2] = 3, 17
	}
	if v := judge.Judge(set, nil); v.Verdict != Pass {
		t.Errorf("%q", judgetest.Bad(v))
	}
}

func TestExpectations(t *testing.T) {
	expected := func(rows string) []testset.Expectation {
		es, err := testset.ParseExpected("e.csv", []byte(rows))
		if err != nil {
			t.Fatal(err)
		}
		return es
	}
	for _, tc := range []struct {
		row    string
		spoil  func(*record.Set)
		want   Verdict
		actual string
		says   string
	}{
		{"1,balance,1,3", nil, Pass, "3", ""},
		{"1,balance,1,4|5", nil, Fail, "3", "balance of item 1: expected 4|5, got 3 on n1, n2 and n3"},
		{"1,balance,1@n2,3", nil, Pass, "3", ""},
		{"1,balance,1@n4,3", nil, Unknown, "", "n4 is not a node of c1"},
		{"1,balance,99,3", nil, Unknown, "", "no cluster owns item 99"},
		{"1,balance,1@n2,3", func(s *record.Set) { judgetest.Node(s, "n2").Err = "Database: EOF" }, Unknown, "", "n2 did not answer"},
		{"1,balance,1,3", func(s *record.Set) {
			losing(s, "c1")
			judgetest.Node(s, "n3").Balances[1], judgetest.Node(s, "n3").AppliedIndex = 8, 1
		}, Pass, "3", ""},
		{"1,outcome,\"(1, 2, 3)\",committed", nil, Pass, "committed", ""},
		{"1,outcome,line:4,committed|aborted", nil, Fail, "insufficient_funds", "outcome of (1, 21, 9) in line 4: expected committed|aborted, got insufficient_funds"},
		{"1,outcome,line:1,aborted", func(s *record.Set) { s.Calls[0].Outcome = outcome.Unknown }, Unknown, "unknown", "outcome of (1, 2, 3) in line 1: expected aborted, got unknown"},
		{"1,outcome,line:1,unknown|committed", func(s *record.Set) { s.Calls[0].Outcome = outcome.Unknown }, Pass, "unknown", ""},
		{"1,outcome,line:9,committed", nil, Unknown, "", "no command of the set matches"},
		{"1,value,(1),3", nil, Pass, "3", ""},
		{"1,value,(1),>3", nil, Fail, "3", "value of (1) in line 3: expected >3, got 3"},
		{"1,value,(1),3", func(s *record.Set) { s.Calls[2].Outcome = outcome.Unavailable }, Fail, "unavailable", "expected 3, got unavailable"},
		{"1,views,c1,>=1", nil, Fail, "0", "number of views (elections) in c1: expected >=1, got 0"},
		{"*,views,,1", func(s *record.Set) { s.Views = []record.View{{Cluster: "c2"}} }, Pass, "1", ""},
		{"*,throughput,,>=3", nil, Pass, "3", ""}, // a refused transfer does not count
		{"*,throughput,,>3", nil, Fail, "3", "expected >3, got 3"},
		{"*,throughput,,>3", func(s *record.Set) { s.Busy = 0 }, Unknown, "", "the set sent no command"},
		{"*,p99,,<=1ms", nil, Pass, "1ms", ""},
		{"*,mean,cross,<1", nil, Fail, "1ms", "mean latency of transfers across clusters: expected <1, got 1ms"},
		{"2,balance,1,99", nil, "", "", ""},
	} {
		t.Run(tc.row, func(t *testing.T) {
			set := judgetest.Good(t)
			if tc.spoil != nil {
				tc.spoil(set)
			}
			v := judge.Judge(set, expected(tc.row+"\n"))
			var got []Check
			for _, c := range v.Checks {
				if c.Source == SourceExpected {
					got = append(got, c)
				}
			}
			if tc.want == "" {
				if len(got) > 0 {
					t.Errorf("a row of another set was checked: %+v", got)
				}
				return
			}
			if len(got) != 1 || got[0].Verdict != tc.want || got[0].Actual != tc.actual || !strings.Contains(got[0].Message, tc.says) {
				t.Errorf("got %+v", got)
			}
			if result.MoreSevere(v.Verdict, tc.want) != v.Verdict {
				t.Errorf("set is %s although a check is %s", v.Verdict, tc.want)
			}
		})
	}
}

// The target * refers to every transfer, or to every read.
func TestExpectationsOfAll(t *testing.T) {
	rows, err := testset.ParseExpected("e.csv", []byte("1,outcome,*,committed|insufficient_funds,5\n1,outcome,*,aborted,1\n1,value,*,3,1\n1,value,*,4,1\n"))
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, c := range judge.Judge(judgetest.Good(t), rows).Checks {
		if c.Source == SourceExpected {
			got = append(got, fmt.Sprintf("%s %s %s: %s (%s)", c.Verdict, c.Check, c.Target, c.Actual, c.Message))
		}
	}
	want := []string{
		"fail outcome *: committed, insufficient_funds (outcome of (1, 2, 3) in line 1: expected aborted, got committed; 2 more commands missed this row too)",
		"fail value *: 3 (value of (1) in line 3: expected 4, got 3)",
		"pass outcome *: committed, insufficient_funds ()",
		"pass value *: 3 ()",
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func TestScore(t *testing.T) {
	es, err := testset.ParseExpected("e.csv", []byte("1,balance,1,3,2\n1,balance,2,99,3\n*,throughput,,>=1,5\n2,balance,1,1,50\n"))
	if err != nil {
		t.Fatal(err)
	}
	if v := judge.Judge(judgetest.Good(t), es); v.Score != 7 || v.MaxScore != 10 || v.Verdict != Fail {
		t.Errorf("got %s %g/%g, want fail 7/10", v.Verdict, v.Score, v.MaxScore)
	}
	broken := judgetest.Good(t)
	judgetest.Node(broken, "n2").UndoRecords = 1
	if v := judge.Judge(broken, es); v.Score != 0 || v.MaxScore != 10 {
		t.Errorf("a failed invariant left %g/%g points", v.Score, v.MaxScore)
	}
	tenths, err := testset.ParseExpected("e.csv", []byte(strings.Repeat("1,balance,1,3,0.1\n", 10)))
	if err != nil {
		t.Fatal(err)
	}
	if v := judge.Judge(judgetest.Good(t), tenths); v.Score != 1 || v.MaxScore != 1 {
		t.Errorf("ten tenths are %v/%v", v.Score, v.MaxScore)
	}
	// Only the check of the oracle fails here.
	if v := judge.Judge(judgetest.Scene(t, "1,\"(1, 2, 3)\"\n", "aborted"), nil); v.Verdict != Fail || v.Score != 0 {
		t.Errorf("a check of the oracle was ignored: %s %g", v.Verdict, v.Score)
	}
}

// The missing part of an incomplete set is not a failure.
func TestUnfinishedSetIsUnknown(t *testing.T) {
	es, err := testset.ParseExpected("e.csv", []byte("1,balance,1,3,4\n"))
	if err != nil {
		t.Fatal(err)
	}
	set := judgetest.Good(t)
	judgetest.Node(set, "n2").UndoRecords = 1
	set.Unfinished = "the user interrupted it"
	v := judge.Judge(set, es)
	if got := strings.Join(judgetest.Bad(v), "\n"); v.Verdict != Unknown || v.Score != 0 || v.MaxScore != 4 || got != "unknown finished set 1: the user interrupted it" {
		t.Errorf("got %s, %g of %g points, %s", v.Verdict, v.Score, v.MaxScore, got)
	}
}
