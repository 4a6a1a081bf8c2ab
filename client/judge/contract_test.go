package judge_test

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// A violation of the protocol fails the set. It precedes its possible consequences and
// names the nodes, the call, the number of occurrences, the first line and the rule.
func TestContract(t *testing.T) {
	set := judgetest.Good(t)
	set.Violations = []outcome.Violation{{Node: "n4", Call: "SubmitStream", Field: "result", Got: "RESULT_UNSPECIFIED",
		Rule: "RESULT_UNSPECIFIED is never sent", Count: 3, Client: 1, Timestamp: 2}, {Node: "n5", Call: "SubmitStream", Field: "result", Got: "RESULT_UNSPECIFIED",
		Rule: "RESULT_UNSPECIFIED is never sent", Count: 1}}
	judgetest.Node(set, "n5").Balances[11] = 10
	v := judge.Judge(set, nil)
	if v.Verdict != Fail || v.Score != 0 {
		t.Errorf("%s, %g points", v.Verdict, v.Score)
	}
	c := v.Checks[0]
	want := "SubmitStream of n4,n5, field result: RESULT_UNSPECIFIED (4 times), first on line 2, (1, 11, 4); docs/reference/protocol.md: RESULT_UNSPECIFIED is never sent"
	if c.Check != "contract" || c.Message != want || !slices.Equal(c.Nodes, []string{"n4", "n5"}) || !slices.Equal(c.Lines, []int{2}) {
		t.Errorf("got %s %v %v %q\nwant %q", c.Check, c.Nodes, c.Lines, c.Message, want)
	}
}

// Failed checks come first, causes before consequences, then unknown ones.
func TestArrange(t *testing.T) {
	set := judgetest.Good(t)
	set.Problems = []record.Problem{{Text: "waited"}}
	set.Crashed = map[string]string{"n9": "exit status 1"}
	judgetest.Node(set, "n1").Balances[1] = -3
	set.Calls[2].Value = 9
	var kinds []string
	for _, c := range judge.Judge(set, nil).Checks {
		if kind := string(c.Verdict) + " " + c.Check; c.Verdict != Pass && !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	got := strings.Join(kinds, ", ")
	if want := "fail process, fail overdraft, fail agreement, fail balance, fail money, fail serialisable, fail value, unknown run"; !strings.HasPrefix(got, want) {
		t.Errorf("got %s, want %s …", got, want)
	}
}
