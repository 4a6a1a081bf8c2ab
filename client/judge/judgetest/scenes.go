package judgetest

import (
	"fmt"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// Scene returns the record of a test set with these outcomes, as a correct bank of 3×3
// nodes with 30 items would produce it. Tests then modify it.
func Scene(t *testing.T, csv string, outcomes ...string) *record.Set {
	t.Helper()
	top, err := topology.Uniform(3, 3, 30, 10)
	if err != nil {
		t.Fatal(err)
	}
	file, err := testset.Parse("t.csv", []byte(csv))
	if err != nil {
		t.Fatal(err)
	}
	set := &record.Set{Set: file.Sets[0], Topology: top, QuorumAtEnd: []string{"c1", "c2", "c3"}, Busy: time.Second}
	balances := map[int64]int64{}
	at := func(item int64) int64 {
		if b, ok := balances[item]; ok {
			return b
		}
		return 10
	}
	for i, c := range set.Set.Commands {
		call := record.Call{Command: c, Batch: 1, Kind: "read", ClientID: 1, Timestamp: uint64(i + 1),
			Start: time.Duration(i) * 10 * time.Millisecond, End: time.Duration(i)*10*time.Millisecond + time.Millisecond, Reply: outcome.Reply{Outcome: outcome.Outcome(outcomes[i])}}
		if c.Kind == testset.Transfer {
			from, _ := top.Items.Cluster(c.From)
			to, _ := top.Items.Cluster(c.To)
			call.Kind = record.IntraCall
			if from != to {
				call.Kind = record.CrossCall
			}
			if call.Outcome == outcome.Committed {
				balances[c.From], balances[c.To] = at(c.From)-c.Amount, at(c.To)+c.Amount
			}
		} else {
			call.Value = at(c.Item)
		}
		set.Calls = append(set.Calls, call)
	}
	for ci, cl := range top.Clusters {
		for _, n := range cl.Nodes {
			set.Live = append(set.Live, n.ID)
			s := record.Node{ID: n.ID, Cluster: cl.ID, Live: true, Reachable: true, AppliedIndex: 5, CommitIndex: 5, Checksum: 77, Balances: map[int64]int64{}}
			for item, b := range balances {
				if c, _ := top.Items.Cluster(item); c == ci {
					s.Balances[item] = b
				}
			}
			set.Nodes = append(set.Nodes, s)
		}
	}
	set.LiveAtEnd = set.Live
	set.Ended = time.Second
	return set
}

// Bad lists the checks that did not pass, "verdict check target: message".
func Bad(v result.SetVerdict) []string {
	var out []string
	for _, c := range v.Checks {
		if c.Verdict != result.Pass {
			out = append(out, fmt.Sprintf("%s %s %s: %s", c.Verdict, c.Check, c.Target, c.Message))
		}
	}
	return out
}

func Node(set *record.Set, id string) *record.Node {
	for i := range set.Nodes {
		if set.Nodes[i].ID == id {
			return &set.Nodes[i]
		}
	}
	panic("no node " + id)
}

const someSet = "1,\"(1, 2, 3)\"\n,\"(1, 11, 4)\"\n,(1)\n,\"(1, 21, 9)\"\n"

func Good(t *testing.T) *record.Set {
	return Scene(t, someSet, "committed", "committed", "value", "insufficient_funds")
}
