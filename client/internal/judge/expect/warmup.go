package expect

import (
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/record"
)

// balanceWithoutWarmUp returns what a node would have of an item if paxbank had sent no transfers of its own. A bank may
// refuse the return of their unit, and a node may lag between the two. The invariants judge the real balance.
func (f *rowCheck) balanceWithoutWarmUp(n *record.Node, item int64) int64 {
	shown, start := f.Balance(n, item), f.Set.StartBalance(item)
	offByTheUnit := shown == start-1 || shown == start+1
	if f.Set.Midflight == nil || !offByTheUnit {
		return shown
	}
	names := func(c record.Call) bool { return indexed.Names(&c.Command, item) }
	if slices.ContainsFunc(f.Set.Calls, names) && !slices.ContainsFunc(f.Set.OwnCalls(), names) {
		return start
	}
	return shown
}
