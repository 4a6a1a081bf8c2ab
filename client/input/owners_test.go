package input_test

import (
	"slices"
	"testing"

	"paxbank/client/input/owners"
	"paxbank/internal/topology"
)

func TestMap(t *testing.T) {
	m := owners.New(topology.Default()) // c1 has 1 to 3000, c2 3001 to 6000, c3 the others
	m.Move(2, 10, 1)
	m.MayMove(4, 10, 2)
	m.Move(6, 10, 0)
	at := func(item int64, position, want int) {
		t.Helper()
		if c, ok := m.At(item, position); !ok || c != want {
			t.Errorf("command %d finds item %d in cluster %d (%t), want %d", position, item, c, ok, want)
		}
	}
	at(10, 2, 0)
	at(10, 3, 1)
	at(10, 5, 1) // the second move is not sure
	at(10, 7, 0)
	at(11, 7, 0)
	at(9000, 7, 2)
	if _, ok := m.End(9001); ok || m.Possible(9001, 0, 1) != nil {
		t.Error("item 9001 has a cluster")
	}
	possible := func(m *owners.Map, item int64, from, to int, want ...int) {
		t.Helper()
		if got := m.Possible(item, from, to); !slices.Equal(got, want) {
			t.Errorf("item %d may be in %v from %d to %d, want %v", item, got, from, to, want)
		}
	}
	possible(m, 10, 0, 0, 0)
	possible(m, 10, 2, 3, 0, 1)
	possible(m, 10, 5, 5, 1, 2)
	possible(m, 10, 7, 7, 0)
	possible(m, 11, 0, 9, 0)

	m.Scatter(8)
	possible(m, 10, 8, 8, 0)
	possible(m, 10, 9, 9, 0, 1, 2)
	m.Move(9, 10, 2)
	possible(m, 10, 10, 10, 2)
	possible(m, 11, 10, 10, 0, 1, 2)

	for cluster, want := range []int{owners.Before - 1, 2, 4} {
		if got := m.Since(10, cluster); got != want {
			t.Errorf("item 10 came to cluster %d with command %d, want %d", cluster, got, want)
		}
	}
	if got := m.Since(11, 1); got != 8 {
		t.Errorf("item 11 came to cluster 1 with command %d, want 8", got)
	}

	next := m.Next()
	possible(next, 10, 0, 0, 2)
	possible(next, 11, 0, 0, 0, 1, 2)
	if last, moved := next.Last(10); last != owners.Before || !moved {
		t.Errorf("the last move of item 10 is at %d (%t), want before the set", last, moved)
	}
	if _, moved := owners.New(topology.Default()).Last(10); moved {
		t.Error("an item has moved in a set without moves")
	}
}
