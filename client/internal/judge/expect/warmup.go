package expect

import (
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// balanceWithoutWarmUp returns what a node would have of an item if paxbank had sent no transfers of its own. A bank may
// refuse the return of their unit, and a node may lag between the two. The invariants judge the real balance.
func (f *rowCheck) balanceWithoutWarmUp(n *record.Node, item int64) int64 {
	shown := f.Index.Balance(n, item)
	start, borrowed := f.Set.Borrowed[item]
	if !borrowed {
		start = f.Set.StartBalance(item)
	}
	offByTheUnit := shown == start-1 || shown == start+1
	if f.Set.Midflight == nil && !borrowed || !offByTheUnit {
		return shown
	}
	names := func(c record.Call) bool { return indexed.NamesItem(&c.Command, item) }
	warmedUp := borrowed || slices.ContainsFunc(f.Set.Calls, names)
	if warmedUp && !slices.ContainsFunc(f.Set.OwnCalls(), names) {
		return start
	}
	return shown
}

// aboutBorrowedItem reports whether a row is about an item that only an earlier warm-up has changed. It has one right
// balance, which is not the one that the oracle starts from.
func (f *rowCheck) aboutBorrowedItem(e *testset.Expectation) bool {
	_, borrowed := f.Set.Borrowed[e.Item]
	return borrowed && e.Check == testset.CheckBalance
}
