package testset

import (
	"testing"

	"paxbank/internal/topology"
)

func TestClustersHaveTheNamesOfTheTopology(t *testing.T) {
	for _, id := range []string{"C1", "c1", "C01"} {
		top, err := topology.ParseYAML("t.yaml", []byte("clusters: [{id: "+id+", nodes: [n1], first_item: 1, last_item: 9}, {id: East, nodes: [n2], first_item: 10, last_item: 19}]"))
		if err != nil {
			t.Fatal(err)
		}
		f, err := Parse("t.csv", []byte("1,LF(C1)\n,\"M(15, c1)\"\n,P(C1 | east)\n2,Hold(C1.leader > East)\n,Hold(c1 > east)\n"))
		if err != nil {
			t.Fatal(err)
		}
		on := func(int) *topology.Topology { return top }
		if errs, _ := f.CheckSets(on); len(errs) > 0 {
			t.Fatalf("%s: %v", id, errs)
		}
		rows, err := ParseExpected("e.csv", []byte("Set Number,Check,Target,Expected,Points\n1,views,C1,>=1,1\n1,outcome,\"M(15, C1)\",committed,1\n"))
		if errs := f.CheckExpected("e.csv", rows, on); err != nil || len(errs) > 0 {
			t.Fatalf("%s: %v, %v", id, err, errs)
		}
		if c := f.Sets[0].Commands; c[0].Cluster != id || c[1].Cluster != id || rows[0].Target != id {
			t.Errorf("LF has %s, M %s and views %s, want %s", c[0].Cluster, c[1].Cluster, rows[0].Target, id)
		}
	}
}
