package record

import (
	"slices"
	"testing"

	"paxbank/client/record/blocking"
	"paxbank/internal/topology"
)

func TestOldRecordsGetTheirValuesFromTheirWords(t *testing.T) {
	set := Set{
		Unseen:   "this system does not tell to whom the nodes are connected",
		Events:   []Event{{Text: "Kill(n1): left out"}, {Text: "Hold(c1 > c2): skipped: too late"}, {Text: "Kill(n1): n1 killed"}},
		Problems: []Problem{{Text: "timed out waiting for a leader in c1"}, {Kind: NotIdle, Text: "a leader in c1"}},
	}
	deriveReasons(&set)

	if !set.SocketsUnknown {
		t.Error("the sockets are known")
	}
	for i, want := range []Omission{LeftOut, Missed, ""} {
		if got := set.Events[i].Omission; got != want {
			t.Errorf("event %d: %q, want %q", i, got, want)
		}
	}
	if guessed, stored := &set.Problems[0], &set.Problems[1]; guessed.Kind != "" || guessed.LikelyKind() != NoLeader || stored.LikelyKind() != NotIdle {
		t.Errorf("problems: %+v", set.Problems)
	}
}

func TestOnlyOldRecordsGetDoubts(t *testing.T) {
	kept := map[int64]int64{}
	for name, c := range map[string]struct {
		set            Set
		holdersUnknown bool
		unsteady       []string
	}{
		"after a reset":        {},
		"no holder":            {set: Set{StartBalances: kept, LockHolders: []blocking.Transfer{}}},
		"no list of holders":   {set: Set{StartBalances: kept}, holdersUnknown: true},
		"busy at the end":      {set: Set{Problems: []Problem{{Kind: NotIdleAtEnd, Clusters: []string{"c2"}}}}},
		"a node lags":          {set: Set{Problems: []Problem{{Kind: NotCaughtUp, Nodes: []string{"n4"}}}}},
		"slow nodes are named": {set: Set{Problems: []Problem{{Kind: NotIdleAtEnd, Nodes: []string{"n4", "n5"}}}}, unsteady: []string{"c2"}},
	} {
		c.set.Topology = topology.Default()
		deriveDoubts(&c.set)
		if c.set.HoldersUnknown != c.holdersUnknown || !slices.Equal(c.set.Unsteady, c.unsteady) {
			t.Errorf("%s: holders unknown: %t, unsteady: %v", name, c.set.HoldersUnknown, c.set.Unsteady)
		}
	}
}
