package judge_test

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
)

func TestWhatABlockedTransferExcusesOnAConsole(t *testing.T) {
	const (
		withoutC1 = " | n1 n4 n5 n6 n7 n8 n9 | "
		withoutC2 = " | n1 n2 n3 n4 n7 n8 n9 | "
		blocked   = "(1,3001,4)" + withoutC1 + "1=10 3001=14;"
	)
	for _, c := range []struct {
		name string
		sets string // with kept balances; all but the last pass
		want Verdict
		says string
	}{
		{"its credit", "(1,3001,4)" + withoutC1 + "1=10 3001=14", Pass, "1 credit not judged"},
		{"replicas that differ", "(1,3001,4)" + withoutC1 + "1=10 3001=10/14/14", Fail, "live replicas differ"},
		{"the credit of a finished transfer", "(1,3001,99) F(n1) F(n2) (2,3001,4) || 1=10 2=10 3001=109", Fail, ""},
		{"a credit after a commit", "(3001,3002,1) F(n9) (1,3001,4)" + withoutC1 + "1=10 3001=13 3002=11", Pass, ""},
		{"a credit before a commit", "(1,3001,4) F(n9) (3001,3002,1)" + withoutC1 + "1=10 3001=13 3002=11", Fail, ""},
		{"a concurrent commit", "(1,3001,4) (3001,3002,1)" + withoutC1 + "1=10 3001=13 3002=11", Pass, ""},
		{"a refusal at its lock", "(1,3001,4) F(n9) (3001,3002,1)" + withoutC1 + "1=10 3001=14 3002=10", Pass, "may have been locked"},
		{"a refusal elsewhere", "(1,3001,4) F(n9) (3003,3002,1)" + withoutC1 + "1=10 3001=14 3002=10 3003=10", Fail, ""},
		{"a refusal afterwards", "(1,3001,4) R(n2) (2,3,1) F(n9) (3001,3002,1)" + withoutC1 +
			"1=10 2=9/9/10 3=11/11/10 3001=10 3002=10", Fail, ""},

		{"kept and undone", blocked + "(2,3002,1) || 1=10 2=9 3001=10 3002=11", Pass, ""},
		{"kept and committed", blocked + "(2,3002,1) || 1=6 2=9 3001=14 3002=11", Pass, ""},
		{"kept for ever", blocked + "(2,3002,1) || 1=10 2=9 3001=14 3002=11", Fail, ""},
		{"kept for ever in an idle cluster", blocked + "(2,3,1) || 1=10 2=9 3=11 3001=14", Fail, ""},
		{"still blocked", blocked + "(3002,3003,1)" + withoutC1 + "1=10 3001=14 3002=9 3003=11", Pass, "1 credit not judged"},
		{"still blocked, and locked", blocked + "(3001,3002,1) (3001)" + withoutC1 + "1=10 3001=14 3002=10 #1=failed", Pass, "may have been locked"},
		{"still shown, but unlocked", blocked + "(3001,3002,1)" + withoutC1 + "1=10 3001=13 3002=11", Fail, ""},
		{"kept on one replica", blocked + "(3002,3003,1)" + withoutC1 + "1=10 3001=14/10/10 3002=9 3003=11", Fail, "differ"},
		{"kept by stopped nodes", blocked + "(2,3,1)" + withoutC2 + "1=10 2=9 3=11 3001=14;" +
			"(2,3002,1) || 1=10 2=8 3001=10 3002=11", Pass, ""},
		{"back after it was undone", blocked + "(2,3002,1) || 1=10 2=9 3001=10 3002=11;" +
			"(3002,3003,1)" + withoutC1 + "1=10 3001=14 3002=10 3003=11", Fail, ""},
	} {
		var carry Carry
		v := SetVerdict{Verdict: Pass}
		for text := range strings.SplitSeq(c.sets, ";") {
			if v.Verdict != Pass {
				t.Errorf("%s: an earlier set: %q", c.name, judgetest.Bad(v))
			}
			set := judgetest.ShownSet(t, outcome.Rules{}, text)
			carry.Begin(set)
			v = judge.Judge(set, nil)
			carry.End(set)
		}
		if v.Verdict != c.want || !strings.Contains(fmt.Sprint(v.Checks, v.NotJudged), c.says) {
			t.Errorf("%s: %s, want %s with %q: %q %v", c.name, v.Verdict, c.want, c.says, judgetest.Bad(v), v.NotJudged)
		}
	}
}
