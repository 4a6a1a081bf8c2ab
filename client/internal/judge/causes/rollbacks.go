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
// item ends off by -2, which is exactly its last commit before the abort. off always is the balance seen less the right
// one.

// possibleRollbacks returns which of two mistakes can explain all wrong items of off: an abort has restored an outdated
// balance, or a restart has lost the latest commits.
func possibleRollbacks(e *evidence, t *theory, off change) (mistakes []*mistake) {
	items := sortedItems(off)
	if lists.All(items, func(item int64) bool { return mayBeUndoneByAbort(e, item, off[item]) }) {
		mistakes = append(mistakes, undoesOthers)
	}
	if lists.All(items, func(item int64) bool { return mayBeUndoneByRestart(e, t, item, off[item]) }) {
		mistakes = append(mistakes, stateLost)
	}
	return mistakes
}

// mayBeUndoneByAbort reports whether an item is off by exactly its last few commits before the start or the end of an
// aborted transfer between clusters that names it. The abort may then have restored an outdated balance.
func mayBeUndoneByAbort(e *evidence, item, off int64) bool {
	return slices.ContainsFunc(e.set.Calls, func(c record.Call) bool {
		if c.Kind != "cross" || !c.Outcome.GivenUp() || !indexed.NamesItem(&c.Command, item) {
			return false
		}
		return lacksLatestCommits(e, item, off, c.Start) || lacksLatestCommits(e, item, off, c.End)
	})
}

// mayBeUndoneByRestart reports whether every node that shows the error of an item has restarted, and may have lost the
// latest commits then.
func mayBeUndoneByRestart(e *evidence, t *theory, item, off int64) bool {
	cluster, _ := e.index.OwnerAtEnd(item)
	return lists.All(representatives(e, t, cluster), func(n *record.Node) bool {
		return slices.ContainsFunc(e.set.Events, func(event record.Event) bool {
			return isRestart(&event) && slices.Contains(event.Nodes, n.ID) && lacksLatestCommits(e, item, off, event.At)
		})
	})
}

// lacksLatestCommits reports whether an item is off by exactly the last few commits that can have reached it by some
// time.
func lacksLatestCommits(e *evidence, item, off int64, by time.Duration) bool {
	for i := len(e.set.Calls) - 1; i >= 0 && off != 0; i-- {
		c := e.call(i)
		committed := c.Command.Kind == testset.Transfer && c.Outcome == outcome.Committed && c.End <= by
		if committed && !decisionWasHeld(e, c, item, by) {
			off += changeOf(&c.Command, -1, 1)[item]
		}
	}
	return off == 0
}

// decisionWasHeld reports whether an item is the receiver of a transfer between clusters, and the coordinator's
// decision was kept from its cluster until some time.
func decisionWasHeld(e *evidence, c *record.Call, item int64, until time.Duration) bool {
	if !e.midflight() || c.Kind != "cross" || c.Command.To != item {
		return false
	}

	cluster, _ := e.index.OwnerAtEnd(item)
	return slices.ContainsFunc(e.set.Midflight.Holds, func(hold record.Hold) bool {
		caughtDecision := hold.From == c.Node && e.clusterOf(hold.To) == cluster && time.Duration(hold.Start) <= c.End
		// A restart itself ends the holds, so only an event between the end of the hold and the time shows a release.
		released := slices.ContainsFunc(e.set.Events, func(event record.Event) bool {
			return time.Duration(hold.End) <= event.At && event.At < until
		})
		return caughtDecision && !released
	})
}
