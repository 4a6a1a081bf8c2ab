package replicas

import (
	"maps"
	"slices"

	"paxbank/client/judge/states"
	"paxbank/client/record"
)

// This file turns the balances that a node reports at the end of a test set into input for package states, which
// searches for an execution of the set's transfers that gives them. The input has the change of each item, and bounds
// for the transfers that the node has, by their positions in the order of sending.
//
// For example, item 1 starts with 10, and n3 shows 7. If n3 was stopped after three of five transfers, the input says
// that the item has changed by -3, and that n3 has nothing after the third transfer.

// Demands says what can be demanded of a node at the end of a set. Only MayBePrepared has to be set; the other fields
// add demands.
type Demands struct {
	// FaultsWereExecuted is true if the node's faults were really executed. It then has nothing that was sent while it
	// was away.
	FaultsWereExecuted bool
	// HadTimeToCatchUp is true if no wait for the node has timed out. It then has all that its cluster had
	// certainly finished while the node was reachable.
	HadTimeToCatchUp bool
	// Current is true if the node must have all that its cluster has decided.
	Current bool
	// KnownToHave reports whether the node is known to have the committed transfer at a position. It may be nil.
	KnownToHave func(transfer int) bool
	// MayBePrepared reports whether the node may have prepared the transfer at a position, without knowing its outcome.
	MayBePrepared func(transfer int) bool
}

// anyTransfer returns true for every transfer. As Demands.MayBePrepared, it lets a node have any transfer as only
// prepared.
func anyTransfer(int) bool { return true }

// NodeChanges has the balances of one node, sorted by whether they can be judged.
type NodeChanges struct {
	// ItemGroups have the balances that package states can judge. An item that may have been in another cluster is a
	// part of its own, because it has followed another log.
	ItemGroups []states.Node
	// Disputed are the items that are left out, because an earlier set has already failed for them.
	Disputed []int64
	// ForeignItems counts the changed balances of items that are not known to have been in the node's cluster.
	ForeignItems int
}

// ChangesOf describes a node for the search of package states: how its balances have changed during the set, and which
// transfers it must and can have under some demands.
func (p *Progression) ChangesOf(node *record.Node, demands Demands) (changes NodeChanges) {
	set, cluster := p.index.Set, p.index.ClusterOfNode[node.ID]
	together := p.boundsOf(node, demands) // gets the items that have all followed the log of the node's cluster

	for _, item := range p.items() {
		balance := p.index.Balance(node, item)
		change := balance - set.StartBalance(item)

		owner, exists := p.index.OwnerAtEnd(item)
		isOwn := exists && owner == cluster
		_, isListed := node.Balances[item]
		_, isDisputed := slices.BinarySearch(set.Disputed, item)
		// A node that lags may have a moved item from before the move, or an old error in a disputed one. The log of
		// its cluster in this set explains neither.
		hasOtherHistory := isDisputed || p.moved[item]
		followsClusterLog := demands.Current || !hasOtherHistory

		switch {
		case isOwn && followsClusterLog:
			together.Changes[item] = change
		case isOwn && isDisputed:
			changes.Disputed = append(changes.Disputed, item)
		case !isListed: // the node says nothing of this item
		case slices.Contains(p.index.Owners.Visited(item), cluster): // it has moved to or from this cluster
			alone := states.Node{
				ID: node.ID, Changes: map[int64]int64{item: change}, AtMost: together.AtMost,
				MayBePrepared: together.MayBePrepared, MayBeSecondAttempt: together.MayBeSecondAttempt,
			}
			changes.ItemGroups = append(changes.ItemGroups, alone)
		case balance != set.Topology.Balance(item): // it differs from the initial balance
			changes.ForeignItems++
		}
	}

	if len(together.Changes) > 0 {
		changes.ItemGroups = append(changes.ItemGroups, together)
	}
	return changes
}

// boundsOf returns which transfers a node must have, can have, and may have as only prepared, as input for the
// search for an execution. The caller adds the changes of its balances.
func (p *Progression) boundsOf(node *record.Node, demands Demands) states.Node {
	described := states.Node{
		ID: node.ID, Changes: map[int64]int64{}, AtMost: len(p.Transfers),
		Current: demands.Current, KnownToHave: demands.KnownToHave, MayBePrepared: demands.MayBePrepared,
		MayBeSecondAttempt: func(transfer int) bool { return node.Prepared > 0 || p.Call(transfer).Attempts > 1 },
	}

	if demands.FaultsWereExecuted && !demands.Current {
		described.AtMost = p.bounds[node.ID].canHave
	}
	if saysItIsIdle := node.Prepared == 0; demands.HadTimeToCatchUp && saysItIsIdle {
		described.AtLeast = p.bounds[node.ID].mustHave
	}
	return described
}

// Items returns all items that a set transfers or moves, that it has start balances for, or that a node lists,
// ascending. The list may include 0, which is no item.
func Items(set *record.Set) []int64 {
	seen := map[int64]int64{} // only the keys matter; it has the type of balances, so that these can be copied in
	for _, calls := range [][]record.Call{set.Carried, set.Calls} {
		for i := range calls {
			if command := &calls[i].Command; calls[i].Kind != record.ReadCall {
				seen[command.From] = 0
				seen[command.To] = 0
				seen[command.Item] = 0
			}
		}
	}

	maps.Copy(seen, set.StartBalances)
	for i := range set.Nodes {
		maps.Copy(seen, set.Nodes[i].Balances)
	}
	return slices.Sorted(maps.Keys(seen))
}

// CanExplain reports whether the transfers of the set can give a node the balances that it shows. In doubt, it says
// yes.
func (p *Progression) CanExplain(changes NodeChanges) bool {
	return p.Explain(changes.ItemGroups).Verdict != states.Impossible
}

// AsStateOfEarlierSet says whether a node's balances are explained as a state from an earlier set, which matters if
// balances are kept from set to set. The verdict is:
//   - Possible if the node may lag that far, and shows exactly the old state that the record has for it.
//   - Unknown if the node may lag that far, but the record cannot tell whether its cluster had that state.
//   - Impossible otherwise.
func (p *Progression) AsStateOfEarlierSet(node *record.Node, demands Demands) states.Verdict {
	set := p.index.Set
	hadToCatchUp := demands.HadTimeToCatchUp && !p.bounds[node.ID].mayShowEarlierSet
	if isNewBank := set.StartBalances == nil; isNewBank || demands.Current || hadToCatchUp {
		return states.Impossible
	}

	oldState, mayHaveOthers := recordedOldState(set, node.ID)
	oldState = maps.Clone(oldState)
	for _, item := range set.Disputed {
		delete(oldState, item)
	}

	switch {
	case len(oldState) > 0 && maps.Equal(changedBalances(set, p.ChangesOf(node, demands)), oldState):
		return states.Possible
	case mayHaveOthers:
		return states.Unknown
	}
	return states.Impossible
}

// recordedOldState returns the state of an earlier set that the record has for a node, as the balances that differ from
// the start of this set. mayHaveOthers is true if the record cannot rule out that the node shows another old state.
func recordedOldState(set *record.Set, node string) (balances map[int64]int64, mayHaveOthers bool) {
	if !startIsFromHistory(set) { // an old record, which has only what the node had after the set before
		return set.Outdated[node], true
	}

	balances, isListed := set.Former[node]
	return balances, isListed && balances == nil
}

// changedBalances returns, by item, the balances of a node that differ from the start of a set.
func changedBalances(set *record.Set, changes NodeChanges) map[int64]int64 {
	balances := map[int64]int64{}
	for _, part := range changes.ItemGroups {
		for item, change := range part.Changes {
			if change != 0 {
				balances[item] = set.StartBalance(item) + change
			}
		}
	}
	return balances
}
