package judge_test

import (
	"testing"
	"time"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
	"paxbank/internal/topology"
	"paxbank/internal/trace"
)

// One refused transfer both moves a whole balance and goes to a cluster whose first node has failed.
func TestOtherEvidenceDecides(t *testing.T) {
	const doubtful, whole = "1,\"(5, 6, 1)\",\n,F(n4),\n,\"(1, 3001, 10)\",\n", "2,\"(2, 3002, 10)\",\n"
	for _, c := range []struct {
		text, mistake string
		traced        bool
		want          string
	}{
		{doubtful, "first-node-asked", false, "transfers are aborted although nothing prevents them"},
		{doubtful, "first-node-asked", true, "a coordinator asks the first node of the other cluster instead of its leader"},
		{doubtful + whole, "first-node-asked", false, "transfers into a cluster fail once it has lost its first node"},
		{whole + doubtful, "first-node-asked", false, "transfers into a cluster fail once it has lost its first node"},
		{doubtful + whole, "refuses-whole-balance", false, "transfers are refused although the sender has enough"},
		{whole + ",\"(3, 3003, 1)\",\n", "refuses-whole-balance", false, "a sender cannot spend its whole balance"},
	} {
		file, err := testset.Parse("t.csv", []byte(c.text))
		if err != nil {
			t.Fatal(err)
		}
		var sets []record.Set
		for i := range file.Sets {
			r := (&judgetest.Bank{T: t, Top: topology.Default(), Mistakes: []string{c.mistake}, Fault: "pause"}).Run(&file.Sets[i], nil)
			if r.Semantics = setting.Lenient; c.traced {
				seen := record.TraceOf(time.Time{}, r)
				seen.Events = []trace.Event{{Kind: trace.Send, Node: "n1", To: "n4", Commands: []int{3}}}
				if r.Trace, err = trace.Pack(seen); err != nil {
					t.Fatal(err)
				}
			}
			sets = append(sets, *r)
		}
		if got := judge.CausesOfRun(judge.Run(sets, nil)); len(got) != 1 || got[0].Title != c.want {
			t.Errorf("%s on %q: %+v, want %q", c.mistake, c.text, got, c.want)
		}
	}
}
