package judgetest

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Interrupted returns the record of a transfer of 1 from item 1 to item 3001 and a read of the
// receiver. A leader is killed meanwhile, with its messages to its followers held.
func Interrupted(t *testing.T, leader string, answer outcome.Outcome, sender, receiver int64) *record.Set {
	t.Helper()
	f, err := testset.Parse("f", []byte(strings.ReplaceAll("1,Hold(N > *)\n,\"Start(1, 3001, 1)\"\n,Kill(N)\n,(3001)\n", "N", leader)))
	if err != nil {
		t.Fatal(err)
	}
	commands := f.Sets[0].Commands
	set := &record.Set{Set: f.Sets[0], Topology: topology.Default(), Deadline: time.Second, Ended: 9, QuorumAtEnd: []string{"c1", "c2", "c3"}, Midflight: &record.Midflight{},
		Calls: []record.Call{
			{Command: commands[1], Kind: record.CrossCall, Start: 2, End: 3, Reply: outcome.Reply{Outcome: answer, Node: "n1"}},
			{Command: commands[3], Kind: "read", Start: 6, End: 7, Reply: outcome.Reply{Outcome: outcome.Unavailable, Node: "n5"}}},
		Events: []record.Event{{At: 1, Line: 1, Kind: "hold", Nodes: []string{leader}}, {At: 5, Line: 3, Kind: "kill", Nodes: []string{leader}}}}
	for c, cl := range set.Topology.Clusters {
		for _, n := range cl.Nodes {
			if n.ID == leader {
				continue
			}
			set.LiveAtEnd = append(set.LiveAtEnd, n.ID)
			set.Midflight.Holds = append(set.Midflight.Holds, record.Hold{From: leader, To: n.ID, Start: 1, End: 4})
			set.Nodes = append(set.Nodes, record.Node{ID: n.ID, Cluster: cl.ID, Live: true, Reachable: true, AppliedIndex: 2, Ready: leader == "n1" && n.ID == "n2",
				Balances: []map[int64]int64{{1: sender}, {3001: receiver}, {}}[c]})
		}
	}
	return set
}
