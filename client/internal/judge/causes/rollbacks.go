package causes

import (
	"slices"
	"time"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// An abort or a restart may set an item back to an earlier balance. At the end of the set, that looks as if the
// transfers in between had never changed the item. This file tests whether wrong balances can have come about that way.
//
// Say a transfer between clusters prepares item 1 at 10, a credit of 2 commits, and the abort then restores the 10. The
// item ends off by -2, which is exactly its last commit before the abort.

// possibleRollbacks returns which of two mistakes can explain all wrong items: an abort has restored an outdated
// balance, or a restart has lost the latest commits. off has, by item, the balance that was seen less the right one.
func possibleRollbacks(e *evidence, known *theory, off amountByItem) (mistakes []*mistake) {
	items := sortedItems(off)
	if lists.All(items, func(item int64) bool { return mayBeUndoneByAbort(e, item, off[item]) }) {
		mistakes = append(mistakes, undoesOthers)
	}
	if lists.All(items, func(item int64) bool { return mayBeUndoneByRestart(e, known, item, off[item]) }) {
		mistakes = append(mistakes, stateLost)
	}
	return mistakes
}

// mayBeUndoneByAbort reports whether an item is off by exactly its last few commits before the start or the end of an
// aborted transfer between clusters that names it. The abort may then have restored an outdated balance.
func mayBeUndoneByAbort(e *evidence, item, off int64) bool {
	return slices.ContainsFunc(e.set.Calls, func(c record.Call) bool {
		if c.Kind != crossShard || !c.Outcome.GivenUp() || !indexed.NamesItem(&c.Command, item) {
			return false
		}
		return lacksLatestCommits(e, item, off, c.Start) || lacksLatestCommits(e, item, off, c.End)
	})
}

// mayBeUndoneByRestart reports whether every node that shows the error of an item has restarted, and may have lost the
// latest commits then.
func mayBeUndoneByRestart(e *evidence, known *theory, item, off int64) bool {
	cluster, _ := e.index.OwnerAtEnd(item)
	return lists.All(representatives(e, known, cluster), func(n *record.Node) bool {
		return slices.ContainsFunc(e.set.Events, func(event record.Event) bool {
			return isRestart(&event) && slices.Contains(event.Nodes, n.ID) && lacksLatestCommits(e, item, off, event.At)
		})
	})
}

// lacksLatestCommits reports whether an item's error, off, is what results if the item loses the last few commits that
// can have reached it by some time.
func lacksLatestCommits(e *evidence, item, off int64, by time.Duration) bool {
	// Give the item its commits back, the latest first, until no error remains.
	remaining := off
	for i := len(e.set.Calls) - 1; i >= 0 && remaining != 0; i-- {
		c := e.call(i)
		committed := c.Command.Kind == testset.Transfer && c.Outcome == outcome.Committed && c.End <= by
		if committed && !decisionWasHeld(e, c, item, by) {
			remaining += effectOf(&c.Command)[item]
		}
	}
	return remaining == 0
}

// decisionWasHeld reports whether a committed transfer had not reached an item by some time. That happens to the
// receiver of a transfer between clusters, if the test set holds the coordinator's messages back for so long.
func decisionWasHeld(e *evidence, c *record.Call, item int64, until time.Duration) bool {
	if !e.hasMidflightFaults() || c.Kind != crossShard || c.Command.To != item {
		return false
	}

	cluster, _ := e.index.OwnerAtEnd(item)
	return slices.ContainsFunc(e.set.Midflight.Holds, func(hold record.Hold) bool {
		caughtDecision := hold.From == c.Node && e.clusterOf(hold.To) == cluster && time.Duration(hold.Start) <= c.End
		// The restart that is being tested ends all holds itself. So the decision got through before only if an earlier
		// event has ended the hold.
		released := slices.ContainsFunc(e.set.Events, func(event record.Event) bool {
			return time.Duration(hold.End) <= event.At && event.At < until
		})
		return caughtDecision && !released
	})
}
