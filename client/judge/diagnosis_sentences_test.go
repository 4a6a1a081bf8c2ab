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
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/trace"
)

// partitioned replaces the commands of a record by the same ones with cuts between them.
func partitioned(t *testing.T, set *record.Set, commands string) *record.Set {
	t.Helper()
	file, err := testset.Parse("t.csv", []byte(`1,"`+commands+`"`))
	if err != nil || len(file.Check(&file.Sets[0], set.Topology)) > 0 {
		t.Fatal("the set is invalid: ", err)
	}
	set.Set = file.Sets[0]
	return set
}

func TestACauseSaysOnlyWhatWasSeen(t *testing.T) {
	for name, tc := range map[string]struct {
		set             func() *record.Set
		title, evidence string
	}{
		"a transfer that was read, and is lost later": {
			func() *record.Set {
				set := judgetest.Interrupted(t, "n7", outcome.Committed, 10, 10)
				set.Calls[1].Outcome, set.Calls[1].Value = outcome.Value, 11
				return set
			},
			"a committed transfer is missing from the balances", "committed, but item 1 is 10 on n1 n2 n3, expected 9",
		},
		"a lost transfer that another lost one has funded": {
			func() *record.Set {
				set := judgetest.Scene(t, `1,"(1, 2, 5); (1, 2, 2); (2, 3, 16)"`, "committed", "committed", "committed")
				return judgetest.EndingWith(set, map[int64]int64{1: 10, 2: 10, 3: 10})
			},
			"a committed transfer is missing from the balances", "committed, but item 3 is 10 on n1 n2 n3, expected 26",
		},
		"a commit without the money": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 2, 11)"`, "committed"), map[int64]int64{1: 10, 2: 10})
			},
			"a transfer that the sender cannot pay is answered as committed", "committed, but item 1 had only 10",
		},
		"a credit to another item": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 2, 3)"`, "committed"), map[int64]int64{2: 10, 3: 13})
			},
			"transfers change items that they do not name", "item 3 is 13 on n1 n2 n3, expected 10",
		},
		"a debit without an abort": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 2, 11)"`, "insufficient_funds"), map[int64]int64{1: -1})
			},
			"the sender pays for a transfer that did not commit", "insufficient funds, but item 1 is -1 on n1 n2 n3, expected 10",
		},
		"a debit that a read has shown": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 2, 3); (1); (1, 3, 7)"`, "committed", "value", "committed"), map[int64]int64{1: 10})
			},
			"balances do not match the committed transfers", "item 1 is 10 on n1 n2 n3, expected 0",
		},
		"a pattern that fits one of two wrong items": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 2, 3); (4, 5, 2)"`, "committed", "committed"), map[int64]int64{2: 16, 5: 19})
			},
			"balances do not match the committed transfers", "item 2 is 16 on n1 n2 n3, expected 13",
		},
		"either of two equal transfers, with money for one": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 2, 6); (1, 2, 6)"`, "committed", "committed"), map[int64]int64{1: 4, 2: 16})
			},
			"a transfer that the sender cannot pay is answered as committed",
			"item 1 is 4 on n1 n2 n3, and it has paid 2 more than it had",
		},
		"a refund of what was not paid": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 11, 3)"`, "aborted"), map[int64]int64{1: 13})
			},
			"more is taken back than a failed transfer has changed", "aborted, but item 1 is 13 on n1 n2 n3, expected 10",
		},
		"a transfer between the next items": {
			func() *record.Set {
				return judgetest.EndingWith(judgetest.Scene(t, `1,"(1, 5, 3)"`, "committed"), map[int64]int64{1: 10, 2: 7, 5: 10, 6: 13})
			},
			"transfers change items that they do not name", "item 2 is 7 on n1 n2 n3, expected 10",
		},
		"an error at the only command of a cluster": {
			func() *record.Set {
				set := judgetest.Scene(t, `1,"(1, 2, 3); (11)"`, "committed", "unknown")
				set.Calls[1].Errored, set.Calls[1].Message = true, "n4: KeyError"
				return set
			},
			"a node answers with an error", "error from n4: KeyError",
		},
		"a bank without Reset": {
			func() *record.Set {
				set := judgetest.Scene(t, `1,"(1, 2, 3)"`, "committed")
				set.Violations = []outcome.Violation{
					{Node: "the bank", Call: "Reset", Field: "method", Rule: outcome.RuleReset, Count: 1, Got: "n1: not implemented"},
				}
				return set
			},
			"the nodes do not implement Control.Reset yet", "the bank: n1: not implemented",
		},
		"a refusal until the deadline": {
			func() *record.Set {
				set := judgetest.Scene(t, `1,"(1, 2, 3); (7)"`, "committed", "unavailable")
				set.Deadline, set.Calls[1].End, set.Calls[1].Message = time.Second, time.Second, "n1: no such key"
				return set
			},
			"commands are not executed in time", "unavailable after 1.0 s (n1: no such key); 1 other command took at most 2 ms",
		},
		"commands that hung too, or were not sent, do not look fine": {
			func() *record.Set {
				set := judgetest.Scene(t, `1,"(1, 2, 3); (3, 4, 1); (5, 6, 1); (7, 8, 1)"`, "unknown", "unknown", "unknown", "committed")
				set.Calls[3].Node = "n1"
				for i := range 2 {
					set.Calls[i].Node, set.Calls[i].Unanswered = "", "n1"
				}
				set.Calls[2].Attempts = 0
				set.Calls[2].Withhold("no command was answered for 5s")
				return set
			},
			"commands are not answered in time", "no answer from n1; 1 other command timed out too; 1 command was not sent; 1 took at most 2 ms",
		},
		"a lock that is released late": {
			func() *record.Set {
				set := judgetest.Scene(t, `1,"(1, 11, 1); (2, 12, 1); (1, 2, 1); (1, 2, 2)"`, "committed", "committed", "aborted", "committed")
				set.Calls[2].Message = "locked"
				return set
			},
			"a command fails at a lock that should be free",
			"aborted (locked), but item 1 had 9, all nodes of the clusters involved were live and no other transfer used these items meanwhile",
		},
		"a commit while all nodes are live, but apart": {
			func() *record.Set {
				set := partitioned(t, judgetest.Scene(t, `1,"(1, 2, 3)"`, "committed"), "P(n1 | n2 | n3); (1, 2, 3)")
				set.QuorumAtEnd = []string{"c2", "c3"}
				return set
			},
			"a transfer is answered as committed without a majority", "committed, but a partition leaves c1 without a majority",
		},
	} {
		v := judge.Judge(tc.set(), nil)
		if len(v.Causes) == 0 || v.Causes[0].Title != tc.title || v.Causes[0].Evidence != tc.evidence {
			t.Errorf("%s: %+v", name, v.Causes)
		}
	}
}

func TestATitleCountsOnlyTheSetsThatHaveIt(t *testing.T) {
	var verdicts []result.SetVerdict
	for i, title := range []string{"after an abort", "after a commit", "after a commit"} {
		verdicts = append(verdicts, result.SetVerdict{Set: i + 1, Causes: []result.Cause{{Name: "lock-not-released", Title: title}}})
	}
	if got := judge.CausesOfRun(verdicts); len(got) != 2 || got[0].Title != "after a commit" || !slices.Equal(got[0].Sets, []int{2, 3}) {
		t.Errorf("%+v", got)
	}
}

func TestANodeThatFailedBeforeTheMistakeIsNotBlamed(t *testing.T) {
	for want, balances := range map[string]map[int64]int64{"applied-twice": {1: 4, 2: 16}, "acknowledged-and-lost": {}} {
		set := judgetest.RightRun(t, "(1, 2, 3); F(n1)")
		judgetest.Node(set, "n2").Balances, judgetest.Node(set, "n3").Balances = balances, balances
		set.Audit = nil
		if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != want || strings.Contains(v.Causes[0].Evidence, "n1") {
			t.Errorf("want only %s: %+v", want, v.Causes)
		}
	}
}

func TestAReplicaIsNotBlamedForItsLeadersRefusal(t *testing.T) {
	set := judgetest.RightRun(t, "(1, 2, 8); F(n2); R(n2); F(n1); (2, 3, 15)")
	set.Calls[1].Outcome, judgetest.Node(set, "n2").Balances = outcome.InsufficientFunds, map[int64]int64{}
	set.Audit = nil
	if v := judge.Judge(set, nil); len(v.Causes) != 1 || !slices.Equal(v.Causes[0].Nodes, []string{"n2"}) {
		t.Errorf("want only n2: %+v", v.Causes)
	}
}

func TestAChangeOfLeaderIsNotBlamedForReadsThatWereStaleBefore(t *testing.T) {
	set := judgetest.RightRun(t, "(1, 2, 3); (1); F(n1); (1)")
	set.Calls[1].Value, set.Calls[2].Value = 10, 10
	if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != "stale-read" {
		t.Errorf("%+v", v.Causes)
	}
}

func TestTheTraceShowsWhomACoordinatorAsked(t *testing.T) {
	for asked, want := range map[string]string{"n4": "first-node-asked", "n5": "aborted-without-reason"} {
		set := judgetest.RightRun(t, "(5, 6, 1); F(n4); (1, 3001, 2)")
		set.Calls[1].Outcome, set.Audit = outcome.Aborted, nil
		for _, n := range set.Nodes {
			delete(n.Balances, 1)
			delete(n.Balances, 3001)
		}
		seen := record.TraceOf(time.Time{}, set)
		seen.Events = []trace.Event{{Kind: trace.Send, Node: "n1", To: asked, Commands: []int{3}}}
		var err error
		if set.Trace, err = trace.Pack(seen); err != nil {
			t.Fatal(err)
		}
		if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != want {
			t.Errorf("%s was asked: %+v", asked, v.Causes)
		}
	}
}

func TestARightReadIsNotHeldAgainstAWrongBalance(t *testing.T) {
	v := judge.Judge(judgetest.EndingWith(judgetest.RightRun(t, "(1, 2, 3)"), map[int64]int64{1: 10, 2: 10}), nil)
	const want = "n1 returned 7 for item 1 at the end, but its balance is 10"
	if len(v.Causes) != 2 || v.Causes[1].Name != "reports-differ" || v.Causes[1].Evidence != want {
		t.Errorf("%+v", v.Causes)
	}
}

func TestAFailedNodeDoesNotTellWhichTransferWasRepeatedLater(t *testing.T) {
	set := judgetest.RightRun(t, "(1, 2, 3); F(n1); (1, 2, 3)")
	repeated := map[int64]int64{1: 1, 2: 19}
	judgetest.Node(set, "n2").Balances, judgetest.Node(set, "n3").Balances, set.Audit = repeated, repeated, nil
	if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Name != "applied-twice" || v.Causes[0].Line != 0 {
		t.Errorf("%+v", v.Causes)
	}
}

// By the lenient rules n1 may lag, and each of its two items may have had either balance.
func TestWhichStatesANodeThatCameBackMayHave(t *testing.T) {
	for _, tc := range []struct {
		sender, receiver int64
		applied          uint64
		want             result.Verdict
	}{{4, 16, 2, result.Pass}, {7, 13, 1, result.Pass}, {7, 13, 2, result.Pass}, {7, 16, 2, result.Fail}} {
		set := judgetest.RightRun(t, "(1, 2, 3); F(n1); (1, 2, 3); R(n1)")
		set.Semantics = setting.Lenient
		for i := range set.Nodes {
			set.Nodes[i].AppliedIndex = 2
		}
		n := judgetest.Node(set, "n1")
		n.AppliedIndex, n.Balances = tc.applied, map[int64]int64{1: tc.sender, 2: tc.receiver}
		v := judge.Judge(set, nil)
		if v.Verdict != tc.want || tc.want == result.Fail && v.Causes[0].Title != "a replica has only the credit of transfers" {
			t.Errorf("%+v: %s with %+v", tc, v.Verdict, v.Causes)
		}
	}
}

func TestANodeThatIsCutOffMayHaveMishandledALaterTransfer(t *testing.T) {
	set := partitioned(t, judgetest.Scene(t, `1,"(1, 2, 3); (1, 2, 3)"`, "committed", "committed"), "(1, 2, 3); P(n1 | n2, n3); (1, 2, 3)")
	judgetest.Node(set, "n1").Balances = map[int64]int64{1: 10, 2: 13}
	if v := judge.Judge(set, nil); len(v.Causes) != 1 || v.Causes[0].Line != 0 || v.Causes[0].Evidence != "item 1 is 10 on n1, expected 7" {
		t.Errorf("%+v", v.Causes)
	}
}
