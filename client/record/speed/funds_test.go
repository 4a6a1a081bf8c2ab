package speed

import (
	"testing"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

func TestARefusalForLackOfMoneyIsNoFailure(t *testing.T) {
	top, err := topology.Uniform(1, 1, 9, 10)
	if err != nil {
		t.Fatal(err)
	}
	call := func(second int, from, to, amount int64, answer outcome.Outcome) record.Call {
		start := time.Duration(second) * time.Second
		return record.Call{
			Command: testset.Command{Kind: testset.Transfer, From: from, To: to, Amount: amount},
			Kind:    "intra", Start: start, End: start + time.Millisecond, Reply: outcome.Reply{Outcome: answer},
		}
	}

	for name, tc := range map[string]struct {
		first, second record.Call
		wantPercent   float64
	}{
		"more than it ever had":   {call(1, 1, 2, 1, outcome.Committed), call(2, 3, 4, 50, outcome.Failed), 0},
		"more than it has left":   {call(1, 3, 4, 6, outcome.Committed), call(2, 3, 5, 6, outcome.Aborted), 0},
		"as much as it has left":  {call(1, 3, 4, 6, outcome.Committed), call(2, 3, 5, 4, outcome.Failed), 50},
		"what it has received":    {call(1, 4, 3, 5, outcome.Committed), call(2, 3, 5, 15, outcome.Failed), 50},
		"what it spends later":    {call(1, 3, 4, 6, outcome.Failed), call(2, 3, 5, 6, outcome.Committed), 50},
		"a cluster that is stuck": {call(1, 1, 2, 1, outcome.Committed), call(2, 3, 4, 50, outcome.Unavailable), 50},
	} {
		set := record.Set{Topology: top, Calls: []record.Call{tc.first, tc.second}}
		if got := FiguresOf(set).Rates[condition.Failed]; got != tc.wantPercent {
			t.Errorf("%s: %g %% failed, want %g %%", name, got, tc.wantPercent)
		}
	}
}
