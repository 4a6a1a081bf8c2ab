package worker

import (
	"testing"

	"paxbank/client/record"
)

func TestWhichEndsMayComeFromOutside(t *testing.T) {
	for how, want := range map[string]bool{"signal: killed": true, "exit status 143": true, "exit status 1": false} {
		for _, set := range []record.Set{
			{Crashed: map[string]string{"n1": how}},
			{Console: &record.Console{Exit: how}},
			{Console: &record.Console{Doubt: "it has ended", DoubtExit: how}},
		} {
			if got := wasKilled(&set); got != want {
				t.Errorf("%s: got %t", how, got)
			}
		}
	}
}

func TestAProgramCannotClaimThatItWasKilled(t *testing.T) {
	const claim = "my server got signal: killed"
	for _, set := range []record.Set{
		{Crashed: map[string]string{"n1": "exit status 1: " + claim}},
		{Problems: []record.Problem{{Text: claim}}},
		{Console: &record.Console{Doubt: claim}},
	} {
		if wasKilled(&set) {
			t.Errorf("believed in %+v", set)
		}
	}
}

func TestAnEndingHasOnlyTheLastWordsOfItsNode(t *testing.T) {
	sets := []record.Set{{Crashed: map[string]string{"n2": "exit status 1: 2027/01/05 14:00:00 open config.json: no such file"}}}
	if got := ending(sets); got != "exit status 1\n2027/01/05 14:00:00 open config.json: no such file" {
		t.Errorf("%q", got)
	}
}
