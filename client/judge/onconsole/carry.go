package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// This file says what each set starts from if a console keeps the balances of its items from set to set.
//
// For example, item 1 goes from 10 to 7 in a set while n3 is down throughout. The next set starts from 7, and n3 may
// still have the stale 10. If instead n3 had to be up to date and printed 9, the item is disputed, and the 9 is
// remembered as n3's error.

// Carry follows a bank on a console whose balances are kept from set to set. Each set starts from what was printed
// after the set before, so a mistake fails only one set. Call Begin before a set is judged, and End afterwards. The
// zero value is a new bank.
type Carry struct {
	start        map[int64]int64 // by item: what the next set starts from; nil until a set has ended
	unknownStart map[int64]bool  // the items for which that balance is not known
	unsearched   map[int64]bool  // the items that are in doubt because a search has run out of steps
	disputed     map[int64]bool  // the items on which up-to-date nodes have disagreed

	// stale has, by node and item, what the node may have instead of start. That is one balance if the node has printed
	// it, and otherwise the range from the lowest to the highest that is possible.
	stale map[string]map[int64]balanceRange
	// hadError says, by node and item, that the node had a wrong balance while it had to be up to date.
	hadError map[string]map[int64]bool

	// prepared has, by node and item, the balances of up-to-date nodes that include a blocked transfer.
	prepared map[string]map[int64]balanceRange

	pending []testset.Command // the transfers that may still commit in a later set
	past    pastSets          // the sets that lagging nodes have missed
}

// Pending returns the transfers of earlier sets that may still commit.
func (c *Carry) Pending() []testset.Command { return c.pending }

// Balances returns the known balances that the next set starts from, by item.
func (c *Carry) Balances() map[int64]int64 { return maps.Clone(c.start) }

// Follows reports whether an item's balance is tracked from earlier sets, either with a known value or marked as
// unknown.
func (c *Carry) Follows(item int64) bool {
	_, hasBalance := c.start[item]
	return hasBalance || c.unknownStart[item]
}

// Begin writes into the record of a set what the earlier sets have left: the start balances, the items that are unknown
// or on which nodes disagree, the transfers that may still commit, and the balances of lagging or stopped nodes. It
// does nothing for the first set. The record must already have the printed balances.
func (c *Carry) Begin(set *record.Set) {
	if isFirstSet := c.start == nil; isFirstSet {
		return
	}

	set.StartBalances = c.Balances()
	set.Disputed = slices.Sorted(maps.Keys(c.disputed))
	set.Console.Open = slices.Sorted(maps.Keys(c.unknownStart)) // the items with an unknown start
	set.Console.Pending = c.pending
	set.Console.Passed = maps.Clone(c.past.reached) // the balances that a lagging node may pass while it catches up

	c.freezePrepared(set)
	c.describeLaggingNodes(set)
	neverHad, undecided := c.nodesWithStateNeverHad(set)
	set.Console.NeverHad = neverHad

	balanceAtStart := func(node string, item int64) (balance int64, known bool) {
		if old, lags := c.stale[node][item]; lags {
			return old[lowest], isExact(old)
		}
		return set.StartBalance(item), !c.unknownStart[item]
	}
	set.Down = record.DownBalances(&set.Set, set.Topology, balanceAtStart) // what nodes that are down may show

	set.SearchGaveUp = c.showsUnsearchedBalance(set) || mayNeedEarlierStates(set, undecided)
}

// describeLaggingNodes writes into the record of a set which nodes begin it with other balances than their clusters. It
// fills in three fields:
//   - Console.Stale has the ranges of these balances, for the search for an execution.
//   - Outdated has the exact balances, for the oracle's prediction.
//   - Deviations has those that are errors, so that they do not fail this set again.
func (c *Carry) describeLaggingNodes(set *record.Set) {
	set.Console.Stale = map[string]map[int64]balanceRange{}
	set.Outdated = map[string]map[int64]int64{}
	set.Deviations = nil

	for node, ranges := range c.stale {
		if len(ranges) == 0 {
			continue
		}
		set.Console.Stale[node] = maps.Clone(ranges)

		exact := map[int64]int64{}
		for item, old := range ranges {
			if !isExact(old) {
				continue
			}
			exact[item] = old[lowest]
			if c.disputed[item] && c.hadError[node][item] {
				set.Deviate(node, item, old[lowest])
			}
		}

		if someAreRanges := len(exact) < len(ranges); someAreRanges {
			exact = nil // the oracle takes no ranges; nil tells it that the node's balances are not known
		}
		set.Outdated[node] = exact
	}
}
