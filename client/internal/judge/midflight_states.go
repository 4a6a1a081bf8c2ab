package judge

import (
	"maps"
	"math"
	"slices"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// This file says which balances a replica can have after a set with mid-flight commands. The answers err
// only towards yes.

// change is an amount by item.
type change = map[int64]int64

// mayAddUp reports whether some of the changes add up to a sum, or there are too many to tell.
func mayAddUp(changes []change, sum change) bool {
	_, ok, exhausted := chooseAny(changes, maps.Clone(sum), maxSteps)
	return ok || exhausted
}

// changeOf returns multiples of a transfer's amount for its sender and receiver, as far as they are in among.
func changeOf(c *record.Call, sender, receiver int64, among change) change {
	d := change{c.Command.From: sender * c.Command.Amount}
	d[c.Command.To] += receiver * c.Command.Amount
	maps.DeleteFunc(d, func(item, by int64) bool {
		_, counts := among[item]
		return !counts || by == 0
	})
	return d
}

func subtract(from, d change) {
	for item, by := range d {
		from[item] -= by
	}
}

func transferCalls(set *record.Set) (calls []*record.Call) {
	for i := range set.Calls {
		if set.Calls[i].Command.Kind == testset.Transfer {
			calls = append(calls, &set.Calls[i])
		}
	}
	return calls
}

// theEnd is a time after all calls.
const theEnd = time.Duration(math.MaxInt64)

// hasPastState reports whether a node's cluster can have had its balances at some time.
func (f *facts) hasPastState(n *record.Node) bool {
	// A state is possible at the start of the latest transfer that it includes.
	return f.hasStateAt(n, 0) || slices.ContainsFunc(transferCalls(f.set), func(c *record.Call) bool {
		return f.hasStateAt(n, c.Start)
	})
}

// hasStateAt reports whether a node's balances can result from the transfers that began until some time.
func (f *facts) hasStateAt(n *record.Node, at time.Duration) bool {
	otherChanges := f.set.StartBalances != nil || len(f.owners.Moved()) > 0
	if otherChanges || !usable(n) {
		return true
	}
	rest := change{}
	for item, balance := range n.Balances {
		if home, ok := f.cluster(item); ok && home == f.clusterOf[n.ID] {
			rest[item] = balance - f.set.StartBalance(item)
		}
	}
	undecided := n.Prepared > 0 || at != theEnd && !f.showsNoPrepare(n)
	var optional []change
	for _, c := range transferCalls(f.set) {
		d, cross := changeOf(c, -1, 1, rest), c.Kind == "cross"
		if c.Start > at || len(d) == 0 {
			continue
		}
		// A side of a cross-shard transfer may be applied after the answer.
		applied := max(c.End, c.ResolvedAt) < at && (!cross || at == theEnd && !undecided)
		switch {
		case c.Outcome == outcome.Committed && applied:
			subtract(rest, d)
		case !c.Outcome.WithoutEffect():
			optional = append(optional, d)
		}
		if cross && undecided { // an attempt that was undone later
			optional = append(optional, d)
		}
	}
	return mayAddUp(optional, rest)
}

// showsNoPrepare reports whether the log of a node proves that no undecided transfer is in its balances.
func (f *facts) showsNoPrepare(n *record.Node) bool {
	logsPhases := slices.ContainsFunc(n.Log, func(r record.LogRow) bool { return r.Phase == "P" && r.Status == "E" })
	movedOn := slices.ContainsFunc(n.Log, func(r record.LogRow) bool { return r.Status == "E" && r.Index > n.AppliedIndex })
	return logsPhases && !movedOn && n.LogErr == "" && len(Prepared(n)) == 0
}
