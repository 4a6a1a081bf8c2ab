package onnodes

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

func TestEachLFHasTheNodesOfItsEvent(t *testing.T) {
	set := new(record.Set)
	set.Set.Commands = []testset.Command{{Kind: testset.Transfer}}
	lf := testset.Command{Line: 2, Kind: testset.LeaderFail, Text: "LF"}
	noLeader := testset.Command{Line: 2, Kind: testset.LeaderFail, Text: "LF(c1)", Cluster: "c1"}
	unseen := testset.Command{Line: 3, Kind: testset.LeaderFail, Text: "LF(c2)", Cluster: "c2"}
	set.Set.Commands = append(set.Set.Commands, lf, noLeader, unseen)
	set.Events = []record.Event{
		{Line: 1, Kind: record.Noted, Text: "live: n1 n2"},
		{Line: 2, Kind: record.LeaderFailed, Nodes: []string{"n2", "n5", "n9"}},
		{Line: 2, Kind: record.LeaderFailed}, // no cluster had a leader
	}
	if diff := cmp.Diff(map[int][]string{1: {"n2", "n5", "n9"}, 2: nil}, failedLeaders(set)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
