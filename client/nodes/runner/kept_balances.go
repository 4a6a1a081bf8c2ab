package runner

import (
	"maps"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/replicas"
	"paxbank/client/record"
)

// keptBalances follows the balances from one set to the next, in a run without resets (Options.KeepState). It tells
// each record from which balances its set has started, so that the judge can look at each set alone.
type keptBalances struct {
	// enabled is Options.KeepState. Without it, endSet does nothing.
	enabled bool
	// lenientRules says that the bank may bring a recovered node up to date only with the next request.
	lenientRules bool

	// history knows the balances after the earlier sets, and what each node has missed in them.
	history replicas.History
	// Before a set injects its faults, warmUp may send an amount of 1 to another cluster and back, so that the clusters
	// find each other. If the way back fails, two balances stay changed. borrowed maps these items to their earlier
	// balances.
	borrowed map[int64]int64
}

func newKeptBalances(options Options) *keptBalances {
	return &keptBalances{enabled: options.KeepState, lenientRules: options.Lenient, borrowed: map[int64]int64{}}
}

// beginSet writes into the record of a set what the earlier sets have left: the balances, the moved items, and the
// nodes that are behind.
func (k *keptBalances) beginSet(set *record.Set, nodes *nodeStates, items *itemLocations) {
	set.StartOwners = items.itemsAwayFromHome() // the present cluster of each item that has moved
	if len(k.borrowed) > 0 {
		set.Borrowed = maps.Clone(k.borrowed)
	}

	// The history fills in the starting balances. It also fills set.Outdated, which maps each node that lacks some of
	// them to the balances that it has instead. A transfer that an earlier set has left open counts as finished if its
	// clusters now have majorities that reach each other.
	canExecute := func(command *testset.Command) bool { return nodes.canExecute(items.routeOf(command)) }
	k.history.Begin(set, canExecute)

	// A recovered node that the runner has given up on is outdated too, even if it has missed no transfer. It may still
	// be rebuilding its balances from its log.
	var unknownBalances map[int64]int64
	for id, node := range nodes.mayBeBehind {
		_, isListed := set.Outdated[id]
		if node.gaveUp && !isListed {
			set.Outdated[id] = unknownBalances
		}
	}
}

// endSet takes the balances at the end of a set from its record, for the next set. It also notes in the record which
// nodes still show the state of an earlier set.
func (k *keptBalances) endSet(set *record.Set) {
	if !k.enabled {
		return
	}

	// The history needs to know the rules, but the caller of RunSet writes them into the record only later.
	withRules := *set
	if k.lenientRules {
		withRules.Semantics = setting.Lenient
	}

	k.history.End(&withRules)

	// End has listed the nodes that still have a state of an earlier set now, at the end of this one.
	set.Former, set.SearchGaveUp = withRules.Former, withRules.SearchGaveUp
}
