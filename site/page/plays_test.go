package page

import (
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"testing"

	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
	"paxbank/internal/trace"
)

// sample returns a request for a set of a sample of the page.
func sample(t *testing.T, name string, set int) Request {
	bank, _ := os.ReadFile("../../testsets/" + name + ".yaml") // most samples use the default bank
	return Request{TestSet: text(t, name+".csv"), Topology: string(bank), Set: set}
}

func TestClicksThatMustPass(t *testing.T) {
	for _, c := range []struct {
		name, sample string
		set          int
		together     bool
		faults       []Fault
	}{
		{"a prepared participant keeps its lock", "walkthrough", 1, false, []Fault{{Time: 5200, Node: "n1"}, {Time: 5200, Node: "n2"}}},
		{"a majority is lost in a transfer", "course", 7, false, []Fault{{Time: 669_100, Node: "n5"}}},
		{"its leader fails instead", "course", 7, false, []Fault{{Time: 723_173, Node: "n4"}}},
		{"a move stays prepared", "resharding", 6, true, []Fault{{Time: 3469, Node: "n2"}, {Time: 5795, Node: "n3"}}},
		{"the moves of an item keep their order", "resharding", 6, true, nil},
	} {
		q := sample(t, c.sample, c.set)
		q.Together, q.Faults = c.together, c.faults
		if played := Answer(&q).Played; played.Verdict != string(result.Pass) {
			t.Errorf("%s: %s %+v", c.name, played.Verdict, played.Causes)
		}
	}
}

// randomClick returns a click at a moment of some command, on a node of a cluster that the command has to do with.
func randomClick(r *rand.Rand, played *trace.Trace) Fault {
	const afterAnswer = 2000 // µs in which followers still apply the command
	c := played.Commands[r.IntN(len(played.Commands))]
	item := max(c.Item, []int64{c.From, c.To}[r.IntN(2)])
	hasItem := func(cluster trace.Cluster) bool {
		return slices.ContainsFunc(cluster.Items, func(span [2]int64) bool { return span[0] <= item && item <= span[1] })
	}
	nodes := played.Clusters[max(0, slices.IndexFunc(played.Clusters, hasItem))].Nodes
	return Fault{Time: c.Start + r.Int64N(c.End-c.Start+afterAnswer), Node: nodes[r.IntN(len(nodes))]}
}

// visit plays a set with up to three clicks, and reports each play. whole is the play without them.
func visit(r *rand.Rand, q Request, whole *trace.Trace, report func(*Request, *Reply)) {
	first := randomClick(r, whole)
	q.Faults = []Fault{first}
	once := Answer(&q)
	report(&q, once)

	// Half of the second clicks come within the same transfer, which is how a cluster loses its majority in the middle.
	second := randomClick(r, once.Trace)
	if r.IntN(2) == 0 {
		nodes := whole.Clusters[slices.IndexFunc(whole.Clusters, func(c trace.Cluster) bool { return slices.Contains(c.Nodes, first.Node) })].Nodes
		second = Fault{Time: first.Time + r.Int64N(3000), Node: nodes[r.IntN(len(nodes))]}
	}
	q.Faults = append(q.Faults, second)
	report(&q, Answer(&q))

	pause := []int64{5000, 700_000, 8_000_000}[r.IntN(3)] // within the transfer, after an election, after its deadline
	q.Faults = append(q.Faults, Fault{Time: max(first.Time, second.Time) + r.Int64N(pause), Node: first.Node, On: true})
	report(&q, Answer(&q))
}

// Without a planted bug, no click makes a set of a sample fail, and few leave it unknown.
func TestTheRightServerNeverFails(t *testing.T) {
	testenv.Long(t)
	const visits = 12 // of each set in each order
	r := rand.New(rand.NewPCG(2, 0))
	plays, unknown := 0, 0
	for _, name := range Samples {
		report := func(q *Request, reply *Reply) {
			plays++
			where := fmt.Sprintf("%s, set %d, all at once: %t, %v", name, q.Set, q.Together, q.Faults)
			switch passed := reply.Played.Verdict == string(result.Pass); {
			case blamed(reply), !passed && q.Faults == nil:
				t.Errorf("%s: %s: %+v", where, reply.Played.Verdict, reply.Played.Checks)
			case !passed:
				unknown++
				t.Logf("%s: unknown: %+v", where, reply.Played.Causes)
			}
		}
		q := sample(t, name, 0)
		for i := range Answer(&q).Sets {
			for _, together := range []bool{false, true} {
				q.Set, q.Together = i+1, together
				whole := Answer(&q)
				report(&q, whole)
				for range visits {
					visit(r, q, whole.Trace, report)
				}
			}
		}
	}
	t.Logf("%d plays, %d unknown", plays, unknown)
	if unknown > plays/20 {
		t.Errorf("%d of %d plays are unknown, want at most one in twenty", unknown, plays)
	}
}
