package judge_test

import (
	"slices"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

func TestAPassSaysWhenLocksExcuseMostOfASet(t *testing.T) {
	const four = "(1,2,1) (1,3,1) (1,4,1) (1,5,1) || "
	const one, all = four + "1=9 2=11 3=10 4=10 5=10", four + "1=6 2=11 3=11 4=11 5=11"
	answered := func(percent int, outcomes ...string) *record.Set {
		set := judgetest.Scene(t, "1,\"(1,2,1)\",\n,\"(1,3,1)\",\n,\"(1,4,1)\",\n,\"(1,5,1)\",", outcomes...)
		set.Order, set.Semantics, set.Rules.MinCommitted = setting.Free, setting.Lenient, percent
		for i := range set.Calls {
			set.Calls[i].Start, set.Calls[i].End = 0, set.Calls[3].End
		}
		return set
	}
	for name, c := range map[string]struct {
		set    *record.Set
		want   Verdict
		locked int
	}{
		"one of four":             {judgetest.ShownSet(t, outcome.Rules{}, one), Pass, 3},
		"one is enough":           {judgetest.ShownSet(t, outcome.Rules{MinCommitted: 25}, one), Pass, 3},
		"one is too few":          {judgetest.ShownSet(t, outcome.Rules{MinCommitted: 50}, one), Fail, 3},
		"all":                     {judgetest.ShownSet(t, outcome.Rules{MinCommitted: 100}, all), Pass, 0},
		"they may cancel out":     {judgetest.ShownSet(t, outcome.Rules{MinCommitted: 100}, "(1,2,1) (2,1,1) (1,2,2) (2,1,2) || 1=10 2=10"), Pass, 0},
		"answers, one of four":    {answered(0, "committed", "aborted", "aborted", "aborted"), Pass, 3},
		"answers, one is too few": {answered(50, "committed", "aborted", "aborted", "aborted"), Fail, 3},
		"answers, half":           {answered(50, "committed", "committed", "aborted", "aborted"), Pass, 0},
	} {
		v, locked := judge.Judge(c.set, nil), 0
		for _, g := range v.NotJudged {
			if g.Kind == string(gap.Locked) {
				locked = g.Count
			}
		}
		if v.Verdict != c.want || locked != c.locked {
			t.Errorf("%s: %s with %d excused, want %s with %d: %v", name, v.Verdict, locked, c.want, c.locked, judgetest.Bad(v))
		}
		if c.want == Fail && (v.Score != 0 || len(v.Causes) != 1 || v.Causes[0].Name != "too-few-committed") {
			t.Errorf("%s: %g points, causes %+v", name, v.Score, v.Causes)
		}
	}
}

func TestWeaknesses(t *testing.T) {
	const idle, twice = "does nothing", "executes every transfer twice"
	for commands, want := range map[string][]Weakness{
		"(1,2,1)":                  nil,
		"(1) (2)":                  nil,
		"(1,2,3) (2,1,3)":          {idle},
		"(1,2,3) (2,1,3) (4,5,1)":  nil,
		"(1,2,11)":                 {idle},
		"F(n2) F(n3) (1,2,1)":      {idle},
		"(1,2,6)":                  {twice},
		"(1,2,6) (3001,3002,2)":    nil,
		"(1,2,6) F(n3) (3,3001,7)": {twice},
	} {
		if got, _ := judge.Weaknesses(judgetest.ShownSet(t, outcome.Rules{}, commands+" ||")); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", commands, got, want)
		}
	}
}
