package regrade

import (
	"testing"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// The balances are kept. n3 misses set 1, set 2 cannot be typed, and set 3 goes on from the balances of set 1.
func TestASetThatWasNotTypedChangesNoBalance(t *testing.T) {
	file, err := testset.Parse("t.csv", []byte(`1,"(1, 2, 1)","[n1, n2]"
2,"(1, 2, 2)","[n1, n2]"
3,"(1, 2, 3)","[n1, n2]"`))
	if err != nil {
		t.Fatal(err)
	}
	printed := func(sender, receiver int64) *record.Console {
		return &record.Console{Read: 6, Balances: []record.Printed{
			{Node: "n1", Item: 1, Balance: sender}, {Node: "n1", Item: 2, Balance: receiver},
			{Node: "n2", Item: 1, Balance: sender}, {Node: "n2", Item: 2, Balance: receiver},
			{Node: "n3", Item: 1, Balance: 10}, {Node: "n3", Item: 2, Balance: 10},
		}}
	}

	for name, c := range map[string]struct {
		last *record.Console
		want result.Verdict
	}{
		"right":                  {printed(6, 14), result.Pass},
		"as if set 2 were typed": {printed(4, 16), result.Fail},
	} {
		run := &record.Run{}
		var carry onconsole.Carry
		for i, console := range []*record.Console{printed(9, 11), {Untested: true, Doubt: "not run"}, c.last} {
			set := record.Set{Set: file.Sets[i], Topology: topology.Default(), Order: setting.Serial, Console: console}
			carry.Begin(&set)
			if !console.Untested {
				carry.End(&set)
			}
			console.Stale = nil // as in an old record, which has to be completed
			run.Sets = append(run.Sets, set)
		}

		(&Regrade{Dir: t.TempDir(), Run: run}).upgrade()
		if got := judge.Run(run.Sets, nil)[2]; got.Verdict != c.want {
			t.Errorf("%s: %s, want %s: %+v", name, got.Verdict, c.want, got.Checks)
		}
	}
}
