package judge_test

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
)

func TestConsoleCauses(t *testing.T) {
	for sets, want := range map[string]string{
		"(1,3001,3) | n1 n2 n3 n4 | 1=10/7/7 3001=10":                          "replica-keeps-aborted-debit",
		"(1,3001,3) | n1 n2 n3 n4 | 1=7 3001=10":                               "wrong-balance: commit-without-majority, not-paid-back",
		"(1,3001,3) (5,6,2) || 1=7/10/10 3001=13/10/10 5=8 6=12":               "replica-skips-cross-shard",
		"(1,3001,3) (1,6,2) || 1=5/8/8 3001=13/10/10 6=12":                     "replicas-differ: replica-executes-uncommitted, replica-left-out",
		"(1,3001,3) (1,6,2) || 1=5/8/8 3001=13/10/10 6=12 #0=committed":        "replica-skips-cross-shard",
		"(1,3001,3) (2,3002,1) || 1=7/7/10 3001=13 2=9 3002=11":                "replica-left-out",
		"(1,2,3) F(n3) R(n3) (5,6,1) || 1=7/7/10 2=13/13/10 5=9 6=11":          "replica-left-out",
		"(1,2,3) || 1=7/7/10 2=13/13/10":                                       "replica-left-out",
		"F(n3) (1,2,3) R(n3) (5,6,1) || 1=7/7/10 2=13/13/10 5=9 6=11":          "no-catch-up",
		"F(n3) (1,3001,3) R(n3) (1,6,1) || 1=6/6/9 3001=13 6=11":               "no-catch-up",
		"(1,2,3) | n1 n2 | 1=7/7/10 2=13/13/10; (1,2,1) || 1=6/6/9 2=14/14/11": "no-catch-up",
		"(1,2,3) || 1=4 2=16":                          "applied-twice",
		"(1,2,3) || 1=7/4/7 2=13/16/13":                "applied-twice",
		"(1,3001,3) || 1=7 3001=16":                    "credited-twice",
		"(1,3001,3) || 1=7 3001=13/16/13":              "credited-twice",
		"(1,3001,3) || 1=4 3001=13":                    "debited-twice",
		"(1,3001,3) || 1=7 3001=10":                    "not-credited",
		"(1,2,3) | n1 | 1=7/10/10 2=13/10/10":          "commit-without-majority",
		"(1,3001,3) | n1 n2 n3 n4 | 1=7 3001=13/10/10": "commit-without-majority",
		"F(n3) (1,2,3) || 1=7 2=13":                    "failure-ignored",
		"(1,2,3) F(n2) F(n3) || 1=10 2=10":             "not-executed-before-failure",
		"F(n3) (1,2,3) || 1=7/7/700 2=13":              "impossible-state",
		"(1,2,30) || 1=-20 2=40":                       "overdraft",
		"(1,2,3) || 1=10 2=10":                         "left-out-without-reason",
		"(1,2,3) (1) || 1=7 2=13 #1=failed":            "read-refused",
		"(1,2,3) (1) || 1=7 2=13 #1=8":                 "answer-against-balances",
		// Several mistakes fit, or none.
		"(1,3001,3) (2,3001,1) || 1=7 2=9 3001=11": "wrong-balance: not-credited, not-paid-back",
		"(1,2,3) || 1=7 2=700":                     "wrong-balance",
		"(1,2,3) || 1=7 2=13/700/13":               "replicas-differ",
		"LF (1,2,3) || 1=7 2=10":                   "not-credited",
	} {
		verdicts := judgetest.JudgeKept(t, outcome.Rules{}, sets)
		v, got := verdicts[len(verdicts)-1], "no cause"
		if len(v.Causes) > 0 {
			got = strings.TrimSuffix(v.Causes[0].Name+": "+strings.Join(v.Causes[0].Suspects, ", "), ": ")
		}
		if got != want || len(v.Causes) != 1 {
			t.Errorf("%s: %s, want %s: %+v", sets, got, want, v.Causes)
		}
	}
}

func TestOneMistakeCostsOneSet(t *testing.T) {
	for sets, want := range map[string]string{
		"(1,2,3) || 1=7/7/10 2=13/13/10; (1,2,1) || 1=6/6/9 2=14/14/11; (2,1,2) || 1=8/8/11 2=12/12/9":  "fail pass pass",
		"(1,2,3) || 1=7/7/10 2=13/13/10; (1,2,1) || 1=6 2=14; (1,2,1) || 1=5/5/8 2=15/15/12":            "fail pass fail",
		"(1,2,3) || 1=7/7/10 2=13/13/10; (1,2,1) || 1=6/6/10 2=14/14/10":                                "fail fail",
		"(1,2,3) || 1=7/10/10 2=13/10/10; (1,2,1) || 1=6/9/9 2=14/11/11; (1,2,1) || 1=5/8/8 2=15/12/12": "fail pass pass",
		"(1,2,3) || 1=7 2=16; (1,2,1) || 1=6 2=17":                                                      "fail pass",
	} {
		var got []string
		for _, v := range judgetest.JudgeKept(t, outcome.Rules{NoLockAborts: true}, sets) {
			got = append(got, string(v.Verdict))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: %s, want %s", sets, got, want)
		}
	}
}

func TestOneMistakeCostsOneSetOnNodes(t *testing.T) {
	for second, want := range map[int64]result.Verdict{2: result.Pass, 3: result.Fail} {
		set := judgetest.Good(t)
		n, item := judgetest.Node(set, "n2"), set.Calls[0].Command.From
		set.Semantics, set.StartBalances, set.Disputed = setting.Lenient, map[int64]int64{}, []int64{item}
		set.Deviate(n.ID, item, set.StartBalance(item)+2)
		n.Balances[item] += second
		if v := judge.Judge(set, nil); v.Verdict != want {
			t.Errorf("off by 2, and then by %d: %s, want %s: %+v", second, v.Verdict, want, v.Checks[0])
		}
	}
}

func TestWhichLineAConsolesCauseNames(t *testing.T) {
	for set, want := range map[string]int{
		"(1,2,1) (1,3,1) || 1=7 2=11 3=11":            0,
		"(1,2,1) (1,3,4) || 1=1 2=11 3=14":            2,
		"(1,2,6) (1,3,7) || 1=-3 2=16 3=17":           0,
		"(1,2,3) (1,2,3) | n1 | 1=7/10/10 2=13/10/10": 0,
		// The second group shows the mistake of both, and has the clearest statement.
		"(1,3001,3) (2,3001,1) (5,6,1) (5,7,2) (7,8,4) || 1=7 2=9 3001=11 5=7 6=10 7=8 8=14": 3,
	} {
		if v := judgetest.JudgeKept(t, outcome.Rules{}, set)[0]; len(v.Causes) == 0 || v.Causes[0].Line != want {
			t.Errorf("%s: want line %d: %+v", set, want, v.Causes)
		}
	}
}

// Each transfer may have lost a lock, so there are more executions than are tried.
func TestAMistakeInEveryTransferOfALargeGroupIsNamed(t *testing.T) {
	commands, balances := "", "1=10"
	for item := 2; item < 30; item++ {
		commands += fmt.Sprintf("(%d,1,%d) ", item, 1+item%5)
		balances += fmt.Sprintf(" %d=%d", item, 9-item%5)
	}
	if v := judgetest.JudgeKept(t, outcome.Rules{}, commands+"|| "+balances)[0]; len(v.Causes) != 1 || v.Causes[0].Name != "not-credited" {
		t.Errorf("%+v", v.Causes)
	}
}
