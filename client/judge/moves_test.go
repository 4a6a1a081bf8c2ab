package judge_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// moved returns the record of a bank in which M(1, c2) moved item 1 after a transfer, as a correct
// bank would produce it.
func moved(t *testing.T) *record.Set {
	t.Helper()
	set := judgetest.Scene(t, "1,\"(1, 2, 3)\",\n,\"M(1, c2)\",\n,\"(1, 11, 2)\",\n", "committed", "committed", "committed")
	set.Calls[1].Kind, set.Calls[1].Value = "move", 0
	relocate(set, 1, "c1", "c2")
	return set
}

// relocate moves an item from the nodes of one cluster to those of another one.
func relocate(set *record.Set, item int64, from, to string) {
	balance, listed := int64(10), false
	for i := range set.Nodes {
		if b, ok := set.Nodes[i].Balances[item]; ok && set.Nodes[i].Cluster == from {
			balance, listed = b, true
			delete(set.Nodes[i].Balances, item)
		}
	}
	for i := range set.Nodes {
		if set.Nodes[i].Cluster == to && listed {
			set.Nodes[i].Balances[item] = balance
		}
	}
}

// resharded returns the record of three transfers and a PrintReshard that moved items 1 and 2.
func resharded(t *testing.T) *record.Set {
	t.Helper()
	set := judgetest.Scene(t, "1,\"(1, 11, 4)\",\n,\"(11, 1, 1)\",\n,\"(2, 21, 2)\",\n", "committed", "committed", "committed")
	set.Set.Commands = append(slices.Clone(set.Set.Commands), testset.Command{Line: 4, Kind: testset.Reshard, Text: "PrintReshard"})
	move := func(item int64, to string) record.Call {
		return record.Call{Kind: "move", Command: testset.Command{Line: 4, Kind: testset.Move, Item: item, Cluster: to, Text: testset.MoveText("1", to)},
			Reply: outcome.Reply{Outcome: outcome.Committed}}
	}
	set.Reshards = []record.Reshard{{Node: "n1", Planned: []record.PlannedMove{{Item: 1, From: "c1", To: "c2"}, {Item: 2, From: "c1", To: "c3"}},
		Moves: []record.Call{move(1, "c2"), move(2, "c3")}}}
	relocate(set, 1, "c1", "c2")
	relocate(set, 2, "c1", "c3")
	return set
}

func TestMovedItems(t *testing.T) {
	plan := func(set *record.Set, moves ...record.PlannedMove) {
		set.Reshards[0].Planned = moves
	}
	for _, tc := range []struct {
		name   string
		set    func(*testing.T) *record.Set
		change func(set *record.Set)
		want   []string // parts of the first check that did not pass; none: all pass
	}{
		{"right", moved, func(*record.Set) {}, nil},
		{"still at the source", moved, func(set *record.Set) { set.Nodes[1].Balances[1] = 7 }, []string{"fail moves 1@n2:", "moved from c1 to c2, but n2 still list it, with 7"}},
		{"a failed node may list it", moved, func(set *record.Set) {
			failing(set, 0, "n2")
			set.Nodes[1].Live, set.Nodes[1].Balances = false, map[int64]int64{1: 10}
		}, nil},
		{"the balance is lost", moved, func(set *record.Set) {
			for i := 3; i < 6; i++ {
				set.Nodes[i].Balances[1] = 10
			}
		}, []string{"fail balance 1:", "item 1 on n4,n5,n6: 10, want 5"}},
		{"refused", moved, func(set *record.Set) {
			set.Calls[1].Outcome = outcome.Failed
			set.Calls[1].Message = "not offered: n1: not implemented"
			relocate(set, 1, "c2", "c1")
		}, []string{"fail outcome line:2:", "M(1, c2): want committed (c1 and c2 have a majority), got failed (not offered: n1: not implemented)"}},
		{"a plan", resharded, func(*record.Set) {}, nil},
		{"no plan", resharded, func(set *record.Set) {
			set.Reshards[0] = record.Reshard{Failed: true, Refused: true, Message: "not offered: Shards.Plan is not implemented by n1"}
			relocate(set, 1, "c2", "c1")
			relocate(set, 2, "c3", "c1")
		}, []string{"fail moves line:4: line 4 PrintReshard: not offered"}},
		{"not the owner", resharded, func(set *record.Set) {
			plan(set, record.PlannedMove{Item: 1, From: "c3", To: "c2"}, record.PlannedMove{Item: 2, From: "c1", To: "c3"})
		}, []string{"fail moves 1:", "n1 planned (1, c3, c2), but item 1 is in c1"}},
		{"twice", resharded, func(set *record.Set) {
			plan(set, append(set.Reshards[0].Planned, record.PlannedMove{Item: 1, From: "c1", To: "c3"})...)
		}, []string{"fail moves 1:", "n1 named item 1 twice, the second time as (1, c1, c3)"}},
		{"nowhere", resharded, func(set *record.Set) {
			plan(set, append(set.Reshards[0].Planned, record.PlannedMove{Item: 99, From: "c1", To: "c3"}, record.PlannedMove{Item: 3, From: "c1", To: "c1"})...)
		}, []string{"fail moves 99:", "there is no such item or cluster"}},
		{"more cross-shard transfers", resharded, func(set *record.Set) {
			set.Reshards[0].Earlier = []record.Transferred{{1, 3, 1}, {1, 4, 1}, {1, 5, 1}, {1, 6, 1}}
		}, []string{"fail moves transfers:", "3 of the 7 transfers before it were cross-shard, and would be 4 with the plan of n1"}},
		{"an uneven bank", resharded, func(set *record.Set) {
			plan(set, append(set.Reshards[0].Planned, record.PlannedMove{Item: 3, From: "c1", To: "c2"})...)
		}, []string{"fail moves c2:", "c2 would have 12 items with the plan of n1, and the average is 10"}},
		{"a planned move that fails", resharded, func(set *record.Set) {
			set.Reshards[0].Moves[1].Outcome = outcome.Aborted
			relocate(set, 2, "c3", "c1")
		}, []string{"fail moves 2:", "was answered aborted"}},
	} {
		t.Run(tc.name, func(t *testing.T) {
			set := tc.set(t)
			tc.change(set)
			got := judgetest.Bad(judge.Judge(set, nil))
			if len(tc.want) == 0 {
				if len(got) > 0 {
					t.Errorf("got %q", got)
				}
				return
			}
			for _, part := range tc.want {
				if len(got) == 0 || !strings.Contains(got[0], part) {
					t.Errorf("got %q, want %q", got, part)
				}
			}
		})
	}
}

// A command that must have no effect has none either in a bank that lacks its call.
func TestACallThatIsNotOfferedMeetsNoRow(t *testing.T) {
	for _, command := range []string{"M(1, c2)", "(1, 11, 2)"} {
		for _, wanted := range []string{"aborted", "failed", "!=committed"} {
			for _, answer := range []outcome.Outcome{outcome.Failed, outcome.Aborted, outcome.Unknown} {
				rows, err := testset.ParseExpected("t.expected.csv", fmt.Appendf(nil, "1,outcome,%q,%s,1\n", command, wanted))
				if err != nil {
					t.Fatal(err)
				}
				set := judgetest.Scene(t, fmt.Sprintf("1,%q,\n", command), string(answer))
				losingAt(set, 0, "c2")
				isMove := command[0] == 'M'
				if isMove {
					set.Calls[0].Kind = record.MoveCall
				}
				if v := judge.Judge(set, rows); answer != outcome.Unknown && wanted == "aborted" && v.Score != 1 {
					t.Errorf("%s is %s by a right bank: %q", command, answer, judgetest.Bad(v))
				}

				set.Calls[0].Reason = outcome.NotImplemented
				if v := judge.Judge(set, rows); v.Score != 0 || v.Verdict == Pass {
					t.Errorf("%s is not offered and ends as %s, and meets the row %s", command, answer, wanted)
				}
				if v := judge.Judge(set, nil); isMove && (v.Verdict != Fail || v.Causes[0].Name != "moves-not-offered") {
					t.Errorf("a move that is not offered and ends as %s: %s", answer, judgetest.Shown(&v))
				}
			}
		}
	}
}

// After a move of unknown outcome the nodes show where the item is. What is right there is not called
// wrong, and money that is missing there is.
func TestMoveWithoutAnswer(t *testing.T) {
	for _, tc := range []struct {
		name    string
		change  func(set *record.Set)
		verdict Verdict
	}{
		{"it has moved", func(*record.Set) {}, Unknown},
		{"it has stayed", func(set *record.Set) { relocate(set, 1, "c2", "c1") }, Unknown},
		{"it has moved without its balance", func(set *record.Set) {
			for i := 3; i < 6; i++ {
				set.Nodes[i].Balances[1] = 10
			}
		}, Fail},
	} {
		set := moved(t)
		set.Calls[1].Outcome, set.Calls[1].End = outcome.Unknown, set.Calls[1].Start+set.Deadline
		tc.change(set)
		if v := judge.Judge(set, nil); v.Verdict != tc.verdict || tc.verdict == Unknown && len(judgetest.Bad(v)) != 1 {
			t.Errorf("%s: %s, want %s: %q", tc.name, v.Verdict, tc.verdict, judgetest.Bad(v))
		}
	}
}

// A plan that saves nothing is remarked upon if another one would save a fifth.
func TestPlanThatSavesNothing(t *testing.T) {
	set := resharded(t)
	set.Reshards[0].Planned, set.Reshards[0].Moves = nil, nil
	relocate(set, 1, "c2", "c1")
	relocate(set, 2, "c3", "c1")
	v := judge.Judge(set, nil)
	i := slices.IndexFunc(v.Checks, func(c Check) bool { return c.Remark })
	if v.Verdict != Pass || i < 0 || !strings.Contains(v.Checks[i].Message, "saves none of 3 cross-shard transfers; moving 2 items would save 3") {
		t.Errorf("%s: %+v %q", v.Verdict, v.Checks[max(i, 0)], judgetest.Bad(v))
	}
}

// A row that names a node wants the item there, unless a plan decides where it is.
func TestRowsOfMovedItems(t *testing.T) {
	rows, err := testset.ParseExpected("e.csv", []byte("1,balance,1@n4,5\n1,balance,1@n1,5\n"))
	if err != nil {
		t.Fatal(err)
	}
	if got := judgetest.Bad(judge.Judge(moved(t), rows)); len(got) != 1 || !strings.Contains(got[0], "item 1 is in c2 at the end, not on n1") {
		t.Errorf("got %q", got)
	}
	if rows, err = testset.ParseExpected("e.csv", []byte("1,balance,1@n1,7\n")); err != nil {
		t.Fatal(err)
	}
	if got := judgetest.Bad(judge.Judge(resharded(t), rows)); len(got) > 0 {
		t.Errorf("got %q", got)
	}
}
