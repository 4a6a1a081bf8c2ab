package judge_test

import (
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Mistakes with items that move are named, whatever follows from them.
func TestMistakesWithMoves(t *testing.T) {
	top := topology.Default()
	file, err := testset.Parse("moves.csv", []byte("1,\"(10, 11, 3)\",\n,\"M(10, c2)\",\n,\"(10, 3001, 2)\",\n,(10),\n,\"(10, 12, 5)\",\n,\"(3002, 10, 1)\",\n"))
	if err != nil {
		t.Fatal(err)
	}
	if errs := file.Check(&file.Sets[0], top); len(errs) > 0 {
		t.Fatal(errs)
	}
	for _, tc := range []struct {
		mistake string
		change  func(*record.Set)
	}{
		{"", nil}, {"item-not-moved", nil}, {"item-in-two-clusters", nil}, {"balance-lost-by-move", nil},
		{"moves-not-offered", func(set *record.Set) {
			set.Calls[1].Outcome, set.Calls[1].Reason = outcome.Failed, outcome.NotImplemented
		}},
		{"impossible-plan", func(set *record.Set) {
			set.Set.Commands = append(set.Set.Commands[:len(set.Set.Commands):len(set.Set.Commands)], testset.Command{Line: 7, Kind: testset.Reshard, Text: "PrintReshard"})
			set.Reshards = []record.Reshard{{Node: "n1", Planned: []record.PlannedMove{{Item: 10, From: "c1", To: "c3"}}}}
		}},
	} {
		t.Run(tc.mistake, func(t *testing.T) {
			b := &judgetest.Bank{T: t, Top: top, Mistakes: []string{tc.mistake}, Fault: "pause"}
			if tc.mistake == "moves-not-offered" {
				b.Mistakes = []string{"item-not-moved"}
			}
			r := b.Run(&file.Sets[0], nil)
			if tc.change != nil {
				tc.change(r)
			}
			v := judge.Judge(r, nil)
			if (v.Verdict == result.Pass) != (tc.mistake == "") {
				t.Errorf("%s:%s", v.Verdict, judgetest.Shown(&v))
			}
			if tc.mistake != "" && (len(v.Causes) != 1 || v.Causes[0].Name != tc.mistake || v.Causes[0].Line == 0) {
				t.Errorf("want %s:%s", tc.mistake, judgetest.Shown(&v))
			}
		})
	}
}
