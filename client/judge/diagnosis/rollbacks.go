package diagnosis

import (
	"slices"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// An abort may set an item back to an earlier balance. At the end of the set, that looks as if the transfers in between
// had never changed the item. This file tests whether wrong balances can have come about that way.
//
// Say a transfer between clusters prepares item 1 at 10, a credit of 2 commits, and the abort then restores the 10. The
// item ends off by -2, which is exactly its last commit before the abort.

// mayBeRolledBack reports whether aborts that restore outdated balances can explain all wrong items. off has, by item,
// the balance that was seen less the right one.
func mayBeRolledBack(e *evidence, off amountByItem) bool {
	return lists.All(sortedItems(off), func(item int64) bool { return mayBeUndoneByAbort(e, item, off[item]) })
}

// mayBeUndoneByAbort reports whether an item is off by exactly its last few commits before the start or the end of an
// aborted transfer between clusters that names it. The abort may then have restored an outdated balance.
func mayBeUndoneByAbort(e *evidence, item, off int64) bool {
	return slices.ContainsFunc(e.set.Calls, func(c record.Call) bool {
		if c.Kind != record.CrossCall || !c.Outcome.GivenUp() || !indexed.NamesItem(&c.Command, item) {
			return false
		}
		return lacksLatestCommits(e, item, off, c.Start) || lacksLatestCommits(e, item, off, c.End)
	})
}

// lacksLatestCommits reports whether an item's error, off, is what results if the item loses the last few commits that
// had ended by some time.
func lacksLatestCommits(e *evidence, item, off int64, by time.Duration) bool {
	// Give the item its commits back, the latest first, until no error remains.
	remaining := off
	for i := len(e.set.Calls) - 1; i >= 0 && remaining != 0; i-- {
		c := e.call(i)
		committed := c.Command.Kind == testset.Transfer && c.Outcome == outcome.Committed && c.End <= by
		if committed {
			remaining += effectOf(&c.Command)[item]
		}
	}
	return remaining == 0
}
