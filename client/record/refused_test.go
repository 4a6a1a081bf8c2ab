package record

import (
	"slices"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
)

func TestFaultsAreMissedIfTheTrafficWasRefused(t *testing.T) {
	started := func(n int, kind CallKind, o outcome.Outcome) []Call {
		return slices.Repeat([]Call{{Command: testset.Command{Step: new(testset.Step)}, Kind: kind, Reply: outcome.Reply{Outcome: o}}}, n)
	}
	refused := started(90, "cross", outcome.Aborted)
	ordinary := slices.Repeat([]Call{{Kind: "cross", Reply: outcome.Reply{Outcome: outcome.Committed}}}, 20)
	for name, c := range map[string]struct {
		executed []Call
		missed   bool
	}{
		"only ordinary rows": {ordinary, true},
		"only another kind":  {started(90, "intra", outcome.Committed), true},
		"a few":              {started(3, "cross", outcome.Committed), true},
		"a tenth":            {started(10, "cross", outcome.Committed), false},
	} {
		set := Set{Set: testset.Set{Traffic: true}, Calls: slices.Concat(refused, c.executed)}
		if _, why := set.MissedFault(); (why != "") != c.missed {
			t.Errorf("%s executed: %q", name, why)
		}
	}
}
