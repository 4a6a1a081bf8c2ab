package judge_test

import (
	"strings"
	"testing"

	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
)

func TestNodeThatIsKilledAtALimitDidNotEndByItself(t *testing.T) {
	for how, atLimit := range map[string]bool{
		"killed: used more than 2 GiB of memory":                true,
		"signal: killed":                                        false,
		"exit status 1: killed: used more than 2 GiB of memory": false,
	} {
		set := judgetest.Good(t)
		set.Crashed = map[string]string{"n9": how}
		v := judge.Judge(set, nil)
		if v.Verdict != Fail || len(v.Causes) == 0 {
			t.Fatalf("%s: %s with the causes %+v", how, v.Verdict, v.Causes)
		}
		for _, text := range []string{v.Checks[0].Message, v.Causes[0].Title} {
			if strings.Contains(text, "a limit") != atLimit {
				t.Errorf("%s: %q", how, text)
			}
		}
	}
}
