package bench

import (
	"slices"
	"testing"

	"paxbank/client/bench/workload"
	"paxbank/internal/topology"
)

// TestClientsDrawTheSameWhateverTheOrder: the operations of a client depend only on the
// seed and its number.
func TestClientsDrawTheSameWhateverTheOrder(t *testing.T) {
	sequence := func(order []int32) map[int32][]workload.Op {
		b, err := connect(withAddresses(t, topology.Default()), nil)
		if err != nil {
			t.Fatal(err)
		}
		defer b.close()
		e := newEngine(load{mix: workload.Mix{Cross: 0.2}, clients: 2, inflight: 1, transactions: 5, seed: 9}, b)
		e.finish = 1
		got := map[int32][]workload.Op{}
		for _, c := range order {
			if o, ok := e.clients[c].next(e, c, 0); ok {
				got[c] = append(got[c], o)
			}
		}
		return got
	}
	a, b := sequence([]int32{0, 0, 0, 0, 1, 1, 1, 1}), sequence([]int32{1, 0, 1, 0, 1, 0, 0, 0})
	for c, want := range map[int32]int{0: 3, 1: 2} { // five transactions for two clients
		if len(a[c]) != want || !slices.Equal(a[c], b[c]) {
			t.Errorf("client %d: %d and %d operations, want %d equal ones", c, len(a[c]), len(b[c]), want)
		}
	}
}

func withAddresses(t *testing.T, top *topology.Topology) *topology.Topology {
	t.Helper()
	for c := range top.Clusters {
		for i := range top.Clusters[c].Nodes {
			top.Clusters[c].Nodes[i].Address = "127.0.0.1:1"
		}
	}
	return top
}
