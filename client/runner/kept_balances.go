package runner

import (
	"maps"

	"paxbank/client/internal/judge/replicas"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// keptBalances follows the balances from one set to the next, in a run without resets (Options.KeepState). It tells
// each record from which balances its set has started, so that the judge can look at each set alone.
type keptBalances struct {
	// enabled is Options.KeepState. Without it, endSet does nothing.
	enabled bool
	// lenientRules says that the bank may bring a recovered node up to date only with the next request. The options
	// call these rules Nudge, and the record calls them SemanticsCourse.
	lenientRules bool

	// history knows the balances after the earlier sets, and what each node has missed in them.
	history replicas.History
	// borrowed has the items that paxbank's own transfers may have left changed, with their balances before that. Ahead
	// of a set's faults, paxbank may send an amount of 1 to another cluster and back, so that the clusters find each
	// other. The way back can fail. The type warmUp, which sends these transfers, fills this map.
	borrowed map[int64]int64
}

// newKeptBalances returns the state before the first set.
func newKeptBalances(options Options) *keptBalances {
	return &keptBalances{enabled: options.KeepState, lenientRules: options.Nudge, borrowed: map[int64]int64{}}
}

// beginSet writes into the record of a set what the earlier sets have left: the balances, the moved items, and the
// nodes that are behind.
func (k *keptBalances) beginSet(set *record.Set, nodes *nodeStates, items *itemLocations) {
	set.StartOwners = items.itemsAwayFromHome() // the present cluster of each item that has moved
	if len(k.borrowed) > 0 {
		set.Borrowed = maps.Clone(k.borrowed)
	}

	// The history fills in the starting balances and set.Outdated. It needs to know which transfers of earlier sets the
	// bank has been able to finish since.
	canExecute := func(command *testset.Command) bool { return nodes.canExecute(items.routeOf(command)) }
	k.history.Begin(set, canExecute)

	// set.Outdated maps each node that lacks some of the starting balances to the balances that it has instead. A
	// recovered node that the runner has given up on belongs there, even if it has missed no transfer. It may
	// still be rebuilding its balances from its log.
	for id, node := range nodes.mayBeBehind {
		_, isListed := set.Outdated[id]
		if node.gaveUp && !isListed {
			set.Outdated[id] = nil // outdated, with unknown balances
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
		withRules.Semantics = record.SemanticsCourse
	}

	k.history.End(&withRules)
	set.Former = withRules.Former // End has listed the nodes with an earlier state here
}
