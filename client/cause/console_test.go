package cause

import (
	"fmt"
	"strings"
	"testing"

	"paxbank/client/check"
	"paxbank/client/testset"
	"paxbank/client/transcript"
	"paxbank/internal/topology"
)

// A server that was down decides by its old balances. The causes quote what the program printed.
func TestConsole(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte("Set Number,Transactions,Live Nodes,Contact Nodes\n"+
		"1,\"(21, 22, 5)\",\"[n2, n3]\",[n2]\n,\"(23, 24, 6)\",,\n2,\"(22, 21, 14)\",\"[n1, n2, n3]\",[n1]\n,\"(23, 25, 5)\",,\n"))
	if err != nil {
		t.Fatal(err)
	}
	show := func(balances ...int) (text string) {
		for i, b := range balances {
			text += fmt.Sprintf("PrintBalance(%d) n1: %d, n2: %d, n3: %d\n", 21+i, b, b, b)
		}
		return text
	}
	top, bank, c := topology.Default(), &transcript.Bank{Keep: true}, &transcript.Console{}
	set := bank.Record(c, &file.Sets[0], top, []transcript.Part{{Text: strings.ReplaceAll(show(5, 15, 4, 16, 10), "n1", "x1"), Line: 1}})
	if v := check.Set(&set, nil); v.Verdict != check.Pass {
		t.Fatalf("set 1: %+v", v.Checks)
	}
	bank.Ended(&set)
	set = bank.Record(c, &file.Sets[1], top, []transcript.Part{{Text: "(22, 21, 14) aborted: 22 has only 10\n(23, 25, 5) committed\n" + show(5, 15, -1, 16, 15), Line: 1}})
	v := check.Set(&set, nil)
	Find(&set, nil, &v)
	var got []string
	for _, c := range v.Causes {
		got = append(got, fmt.Sprintf("%s, line %d, %d checks: %s\n%s", c.Name, c.Line, len(c.Checks), c.Evidence, c.Rule))
	}
	const missed = "; n1, which the client asks, was down in set 1\n"
	const money = "a transfer is committed exactly if "
	want := []string{
		"overdraft, line 5, 3 checks: item 23 is -1 on n1 n2 n3, expected 4; the program printed: (23, 25, 5) committed" + missed + money,
		"left-out-without-reason, line 4, 3 checks: item 21 is 5 on n1 n2 n3, expected 19; the program printed: (22, 21, 14) aborted: 22 has only 10" + missed + "a transfer is left out only",
	}
	for i := range want {
		if len(got) != len(want) || !strings.HasPrefix(got[i], want[i]) {
			t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
			break
		}
	}
}
