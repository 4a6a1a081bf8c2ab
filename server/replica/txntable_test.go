package replica

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"paxbank/server/ids"
)

// Many of the transactions have the same coordinator and number, and so the same bucket.
func TestTxnTableIsAMap(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	var table txnTable[attempt, *attempt]
	want := map[ids.Txn]*attempt{}
	for range 20_000 {
		txn := ids.Txn{Request: ids.Request{Client: rng.Uint64N(2)}, Number: rng.Uint32N(100),
			Ballot: ids.Ballot{Counter: rng.Uint64N(3), Node: ids.Node(rng.IntN(2))}}
		if got := table.Get(txn); got != want[txn] {
			t.Fatalf("%s: record %p, want %p", txn, got, want[txn])
		}
		if rng.IntN(3) == 0 {
			table.Delete(txn)
			delete(want, txn)
		} else if want[txn] == nil {
			a := new(attempt)
			a.Txn, want[txn] = txn, a
			table.Add(a)
		}
	}
	got := slices.SortedFunc(table.Keys(), ids.Txn.Compare)
	if !slices.Equal(got, slices.SortedFunc(maps.Keys(want), ids.Txn.Compare)) || table.count != len(want) {
		t.Errorf("%d keys and a count of %d, want the %d of the map", len(got), table.count, len(want))
	}
}
