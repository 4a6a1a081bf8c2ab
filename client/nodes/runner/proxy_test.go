package runner

import (
	"strings"
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/links"
)

// The nodes of a fake bank say nothing to each other: that is seen, but not held against nodes
// whose other connections are not known.
func TestLinks(t *testing.T) {
	for _, elsewhere := range []func() (string, bool){nil, func() (string, bool) { return "", true }} {
		b, r := bank(t, Options{TraceLimit: 10})
		l, err := links.New(b.Topology(), links.Options{Messages: true})
		if err != nil {
			t.Fatal(err)
		}
		r.proxy.links, r.proxy.describeBypasses = l, elsewhere
		res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 3), transfer(2, 1, 51, 2), transfer(3, 1, 2, 50), read(4, 1)}})
		var reached []int
		for i := range res.Calls {
			reached = append(reached, res.Calls[i].Reached)
		}
		if reached[0] != 1 || reached[1] != 1 || reached[2] != 0 || reached[3] != 0 {
			t.Errorf("reached %v, want 1 for committed transfers only", reached)
		}
		if known := elsewhere != nil; known != (res.Unseen == "") || !known && !strings.Contains(res.Unseen, "not started by this program") {
			t.Errorf("unseen: %q", res.Unseen)
		}
		if tr := traceOf(t, res); !tr.Linked || len(res.Problems) > 0 {
			t.Errorf("linked %t, problems %v", tr.Linked, res.Problems)
		}
		// A long set measures the nodes, and runs without links.
		long := testset.Set{Number: 2}
		for i := range record.TraceLimit + 1 {
			long.Commands = append(long.Commands, read(i+1, 1))
		}
		if run(t, r, long); r.proxy.inUse {
			t.Error("a long set has links")
		}
		if run(t, r, testset.Set{Number: 3, Commands: []testset.Command{read(1, 1)}}); !r.proxy.inUse {
			t.Error("the set after it has none")
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	}
}

func TestOneElectionShowsThatLinksWork(t *testing.T) {
	_, r := bank(t, Options{})
	s := r.newParts(&record.Set{})
	none := s.starter.someClusterHasVoted()
	s.record.set.Leaders = []string{"n4"}
	voted := s.starter.someClusterHasVoted()
	r.nodes.topology.Clusters[1].Nodes = r.nodes.topology.Clusters[1].Nodes[:1]
	if alone := s.starter.someClusterHasVoted(); none || !voted || alone {
		t.Errorf("without a leader: %t, with one: %t, with one that is alone in its cluster: %t", none, voted, alone)
	}
}

func TestANodeWithoutAStatusIsNoFaultOfTheProxy(t *testing.T) {
	b, r := bank(t, Options{})
	run(t, r, testset.Set{Number: 1, Commands: []testset.Command{read(1, 1)}})
	starter := r.newParts(&record.Set{}).starter
	before := starter.allLiveNodesAnswer(t.Context())
	if err := b.Kill("n2"); err != nil {
		t.Fatal(err)
	}
	if after := starter.allLiveNodesAnswer(t.Context()); !before || after {
		t.Errorf("all nodes answer: %t, and without n2: %t", before, after)
	}
}
