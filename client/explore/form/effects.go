package form

import (
	"maps"
	"slices"

	"paxbank/client/input/testset"
)

// change is what some transfers add to each item of a drawing.
type change [rangesPerSet * itemsPerCluster]int64

// effects has the change of every subset of a set's transfers. A subset without one must not arise: a console that
// skips these transfers would show the right balances.
type effects struct {
	items   []int64
	changes map[change]bool
}

func newEffects(items []int64) *effects {
	return &effects{items: items, changes: map[change]bool{{}: true}}
}

// undoneBy reports whether a request would cancel some of the transfers.
func (e *effects) undoneBy(c *testset.Command) bool {
	return c.Kind == testset.Transfer && e.changes[e.moved(change{}, c.To, c.From, c.Amount)]
}

func (e *effects) add(c *testset.Command) {
	if c.Kind != testset.Transfer {
		return
	}
	for _, before := range slices.Collect(maps.Keys(e.changes)) {
		e.changes[e.moved(before, c.From, c.To, c.Amount)] = true
	}
}

func (e *effects) moved(sum change, from, to, amount int64) change {
	sum[slices.Index(e.items, from)] -= amount
	sum[slices.Index(e.items, to)] += amount
	return sum
}
