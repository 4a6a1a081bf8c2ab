package links

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"paxbank/internal/topology"
)

// However few nodes are live, and whatever other programs listen on, just the ports of the nodes are missed.
func TestOnlyPortsOfTheNodesAreMissed(t *testing.T) {
	for seed := range uint64(28) {
		random := rand.New(rand.NewPCG(seed, 0))
		top, err := topology.Uniform(1, 9, 10, 10)
		if err != nil {
			t.Fatal(err)
		}
		nodes, own := top.Clusters[0].Nodes, random.Perm(5000)
		for i := range nodes {
			own[i] += 10_000
			nodes[i].Address = fmt.Sprint("127.0.0.1:", own[i])
		}
		l, err := New(top, Options{Only: func(string, string) bool { return false }})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })
		live := 2 + int(seed%7)
		for _, n := range nodes[live:] {
			l.Fail(n.ID)
		}
		listens := map[int]bool{}
		for range 600 {
			listens[10_000+random.IntN(6000)] = true
		}
		var further []int
		misses := func() bool {
			return l.missesPorts(func(port int) bool { return listens[port] }, func() []int { return further })
		}
		if misses() {
			t.Fatalf("seed %d: ports of other programs, at %v above %d live nodes, are missed", seed, l.missed, live)
		}
		offset := 1 + random.IntN(1000)
		for _, port := range own[:live] {
			listens[port+offset] = true
			further = append(further, port+offset)
		}
		if !misses() || !slices.Equal(l.missed, []int{offset}) {
			t.Errorf("seed %d: missed %v, want %d", seed, l.missed, offset)
		}
	}
}
