package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/judge/witness"
	"paxbank/client/record"
)

// This file remembers what a search has left in doubt by running out of steps, if balances are kept. The doubt excuses
// balances in later sets that a longer search might have refuted, so these sets must not pass.

// noteUnsearchedItems updates c.unsearched after a set. pendingIsProved is false if a search ran out of steps before it
// could tell whether a pending transfer has committed.
func (c *Carry) noteUnsearchedItems(ended *endedSet, pendingIsProved bool) {
	open := c.openItems()
	for item := range open {
		_, isOfSet := ended.reachable[item]
		gaveUp := ended.cutShort || !pendingIsProved || ended.ambiguous[item] == witness.OutOfSteps
		if isOfSet && gaveUp {
			c.unsearched[item] = true
		}
	}

	// A node that lags in silence takes the doubt along, even after the balance of its cluster is known again.
	for _, ranges := range c.stale {
		for item, possible := range ranges {
			open[item] = open[item] || !isExact(possible)
		}
	}
	maps.DeleteFunc(c.unsearched, func(item int64, _ bool) bool { return !open[item] })
}

// openItems returns the items whose start is unknown, or that have a pending transfer.
func (c *Carry) openItems() map[int64]bool {
	open := maps.Clone(c.unknownStart)
	for _, transfer := range c.pending {
		open[transfer.From], open[transfer.To] = true, true
	}
	return open
}

// showsUnsearchedBalance reports whether a set has printed a balance that is in doubt because a search has given up.
func (c *Carry) showsUnsearchedBalance(set *record.Set) bool {
	open := c.openItems()
	return slices.ContainsFunc(set.Console.Balances, func(printed record.Printed) bool {
		isOpenOnNode := !isExact(c.stale[printed.Node][printed.Item])
		return c.unsearched[printed.Item] && (open[printed.Item] || isOpenOnNode)
	})
}
