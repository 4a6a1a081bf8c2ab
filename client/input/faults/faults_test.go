package faults

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/internal/topology"
)

func TestEveryKindHasAnEffect(t *testing.T) {
	for kind := testset.Transfer; !strings.HasPrefix(kind.String(), "Kind("); kind++ {
		if err := CheckEffectsAreKnown(&testset.Set{Commands: []testset.Command{{Kind: kind}}}); err != nil {
			t.Error(err)
		}
	}
}

func TestAnUnknownKindIsAnErrorAndStopsNoNode(t *testing.T) {
	set := &testset.Set{Commands: []testset.Command{{Line: 7, Kind: 99, Node: "n1"}}}
	if err := CheckEffectsAreKnown(set); err == nil || !strings.Contains(err.Error(), "line 7") {
		t.Errorf("error %v", err)
	}
	if !Ordered(set).Live("n1") || MayStop(set, "n1") {
		t.Error("n1 counts as down")
	}
}

func TestWhoCanLead(t *testing.T) {
	bank, err := topology.Uniform(1, 3, 6, 10)
	if err != nil {
		t.Fatal(err)
	}
	for commands, want := range map[string][]int{
		"(1)":                        {0, 1},
		"R(n3)":                      {0, 1, 2},
		"F(n1)":                      nil,
		"F(n1); R(n3)":               {1, 2},
		"P(n1 | n2)":                 nil,
		"P(n1 | n2); H(n1)":          {0, 1},
		"P(n1 | n2); H(n3)":          nil,
		"R(n3); P(n1 > *); F(n2); H": {0, 2},
		"LF":                         {0, 1}, // only a run can tell
	} {
		file, err := testset.Parse("t.csv", []byte(`1,"`+commands+`","[n1, n2]"`))
		if err != nil {
			t.Fatal(err)
		}
		if errs := file.Check(&file.Sets[0], bank); len(errs) > 0 {
			t.Fatal(errs)
		}
		if got := Ordered(&file.Sets[0]).View(&bank.Clusters[0]).Hubs; !slices.Equal(got, want) {
			t.Errorf("after %s: %v, want %v", commands, got, want)
		}
	}
}

func TestObservedNodes(t *testing.T) {
	state := AtStart(&testset.Set{})
	for _, step := range []struct {
		kind testset.Kind
		live bool
	}{
		{testset.Freeze, true}, {testset.LeaderFail, false}, {testset.Thaw, false}, {testset.Heal, false},
		{testset.Restart, true}, {testset.Hold, true}, {testset.Kill, false}, {testset.Recover, true},
	} {
		state.Apply(&testset.Command{Kind: step.kind}, []string{"n2"})
		if state.Live("n2") != step.live || !state.Live("n1") {
			t.Errorf("after %s: n1 live: %v, n2 live: %v", step.kind, state.Live("n1"), state.Live("n2"))
		}
	}
}
