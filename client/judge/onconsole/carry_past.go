package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file checks that the balances of a lagging node fit together. If a student's program keeps its balances from set
// to set, such a node may print a state from an earlier set. But its cluster must have had that whole state at some
// moment.
//
// For example, a node was stopped at some time of a set whose only transfer was (1, 2, 5), within one cluster. Both
// items began with 10. The node may have 5 for item 1, and it may have 10 for item 2, but not both.
//
// So each earlier set is searched for a witness which also passes through the node's balances.

// maxPastSets is how many earlier sets are searched for an old state.
const maxPastSets = 12

// pastSets are the sets that have run since some node began to lag.
type pastSets struct {
	sets []*record.Set
	// incomplete is true if they were too many to keep, or one of them has no witness. Any old state may be right then.
	incomplete bool
	// cutShort is true if the search for the witness of one of them ran out of steps.
	cutShort bool
	// reached has the balances that each item can have had during these sets.
	reached map[int64]balanceRange
}

// add appends a set that has ended. reachable has the balances that its items can have had; add changes that map and
// keeps it.
func (p *pastSets) add(set *record.Set, hasWitness bool, reachable map[int64]balanceRange) {
	for item, earlier := range p.reached {
		if now, hasTransfers := reachable[item]; hasTransfers {
			reachable[item] = rangeCovering(earlier, now)
		} else {
			reachable[item] = earlier
		}
	}
	p.reached = reachable

	if !hasWitness || len(p.sets) == maxPastSets {
		p.sets = nil
		p.incomplete = true
		return
	}

	// Keep a copy, because the caller may change the record later.
	console := *set.Console
	console.Balances = slices.Clone(console.Balances)
	kept := *set
	kept.Console = &console
	p.sets = append(slices.Clip(p.sets), &kept)
}

// nodesWithStateNeverHad returns the lagging nodes whose printed balances in a set are no state that their cluster has
// had during the earlier sets, and those for which the steps ran out before that was known. The record must already say
// which nodes lag.
func (c *Carry) nodesWithStateNeverHad(set *record.Set) (nodes, undecided []string) {
	for _, node := range slices.Sorted(maps.Keys(set.Console.Stale)) {
		switch c.searchEarlierStates(set, node) {
		case witness.Refuted:
			nodes = append(nodes, node)
		case witness.OutOfSteps:
			undecided = append(undecided, node)
		}
	}
	return nodes, undecided
}

// mayNeedEarlierStates reports whether it may matter for a set that some nodes can show a state of an earlier set. It
// does not if the set has a witness in which they show none.
func mayNeedEarlierStates(set *record.Set, nodes []string) bool {
	if len(nodes) == 0 {
		return false
	}

	console := *set.Console
	console.NeverHad = slices.Concat(console.NeverHad, nodes)
	stricter := *set
	stricter.Console = &console

	ev, err := gatherAndSolve(indexed.WithoutEarlierErrors(&stricter, nil), withSteps(WitnessSteps))
	return err == nil && !ev.Best.explainsAll()
}

// searchEarlierStates says whether what a lagging node has printed in a set can be a state from before that set.
func (c *Carry) searchEarlierStates(set *record.Set, node string) witness.Verdict {
	shown := c.knownBalancesOf(set, node)

	// Two states need no search: the one with which the cluster began this set, and the one with which the node did.
	isAsClusterBegan := func(balance witness.Balance) bool { return balance.Value == set.StartBalance(balance.Item) }
	isAsNodeBegan := func(balance witness.Balance) bool {
		if old, lags := c.stale[node][balance.Item]; lags {
			return old == exactly(balance.Value)
		}
		return isAsClusterBegan(balance)
	}
	if lists.All(shown, isAsNodeBegan) || lists.All(shown, isAsClusterBegan) {
		return witness.Found
	}

	switch {
	case c.past.incomplete && c.past.cutShort:
		return witness.OutOfSteps
	case c.past.incomplete || len(c.past.sets) == 0:
		return witness.Found
	}

	best := witness.Refuted
	for _, past := range c.past.sets {
		if best = min(best, searchForState(past, shown)); best == witness.Found {
			break
		}
	}
	return best
}

// knownBalancesOf returns what a node has printed in a set for the items of its own cluster whose start is known.
func (c *Carry) knownBalancesOf(set *record.Set, node string) (balances []witness.Balance) {
	_, cluster, _ := set.Topology.Lookup(node)
	for _, printed := range set.Console.Balances {
		owner, _ := set.Topology.Items.Cluster(printed.Item)
		if printed.Node == node && owner == cluster && !c.unknownStart[printed.Item] {
			balances = append(balances, witness.Balance{Item: printed.Item, Value: printed.Balance})
		}
	}
	return balances
}

// searchForState says whether items can have had these balances together at some moment of a set.
func searchForState(set *record.Set, balances []witness.Balance) witness.Verdict {
	return verdictOf(gatherAndSolve(set, func(ev *Evidence) *Solution {
		ev.assumedAtSomeMoment = lists.Filtered(balances, func(balance witness.Balance) bool {
			return !ev.UnknownStart[balance.Item]
		})
		return solve(ev, indexed.Steps(ev.Set, RefutationSteps))
	}))
}
