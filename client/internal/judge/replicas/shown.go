package replicas

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/states"
	"paxbank/client/record"
)

// This file turns the balances that a node reports at the end of a test set into input for package states, which
// searches for an execution of the set's transfers that gives them. The input has the change of each item (account),
// and bounds for the transfers that the node has, by their positions in the order of sending.
//
// For example, item 1 starts with 10, and n3 shows 7. If n3 was stopped after three of five transfers, the input says
// that the item has changed by -3, and that n3 has nothing after the third transfer.
//
// A transfer is settled once all its clusters have certainly finished it.

// Demands says what can be demanded of a node at the end of a set. The zero value demands least.
type Demands struct {
	// FaultsWereExecuted is true if the node's faults were really executed. It then has nothing that was sent while it
	// was away.
	FaultsWereExecuted bool
	// HadTimeToCatchUp is true if no wait for the node has timed out. It then has all that was settled while it was
	// reachable.
	HadTimeToCatchUp bool
	// Current is true if the node must have all that its cluster has decided.
	Current bool
	// Has reports whether the node is known to have the committed transfer at a position. It may be nil.
	Has func(transfer int) bool
	// Undecided reports whether the node may have prepared the transfer at a position, without knowing its outcome.
	Undecided func(transfer int) bool
}

// anyTransfer returns true for every transfer. As Demands.Undecided, it lets a node have any transfer as only
// prepared.
func anyTransfer(int) bool { return true }

// NodeChanges has the balances of one node, sorted by whether they can be judged.
type NodeChanges struct {
	// Parts have the balances that package states can judge. An item that may have been in another cluster is a part of
	// its own, because it has followed another log.
	Parts []states.Node
	// Disputed are the items that are left out, because an earlier set has already failed for them.
	Disputed []int64
	// ForeignItems counts the changed balances of items that are not known to have been in the node's cluster.
	ForeignItems int
}

// ChangesOf returns how a node's balances have changed during the set, with the transfers that the node must and can
// have, as input for the search for an execution. It lists apart the items that an earlier set has failed for, if the
// node may lag, and counts changed items that its cluster never had.
func (p *Progression) ChangesOf(node *record.Node, standing Demands) (shown NodeChanges) {
	set, cluster := p.index.Set, p.index.ClusterOfNode[node.ID]
	main := p.withoutBalances(node, standing)

	for _, item := range p.items() {
		balance := p.index.Balance(node, item)
		change := balance - set.StartBalance(item)

		owner, exists := p.index.OwnerAtEnd(item)
		isOwn := exists && owner == cluster
		_, isListed := node.Balances[item]
		_, isDisputed := slices.BinarySearch(set.Disputed, item)
		// A node that lags may have a moved item from before the move, or an old error in a disputed one.
		followsOwnLog := standing.Current || !(isDisputed || p.moved[item])

		switch {
		case isOwn && followsOwnLog:
			main.Changes[item] = change
		case isOwn && isDisputed:
			shown.Disputed = append(shown.Disputed, item)
		case !isListed: // the node says nothing of this item
		case slices.Contains(p.index.Owners.Visited(item), cluster): // it has moved to or from this cluster
			alone := states.Node{ID: node.ID, Until: main.Until, Undecided: main.Undecided, Repeated: main.Repeated}
			alone.Changes = map[int64]int64{item: change}
			shown.Parts = append(shown.Parts, alone)
		case balance != set.Topology.Balance(item): // it differs from the initial balance
			shown.ForeignItems++
		}
	}

	if len(main.Changes) > 0 {
		shown.Parts = append(shown.Parts, main)
	}
	return shown
}

// withoutBalances returns which transfers a node must have, can have, and may have as only prepared, as input for the
// search for an execution. The caller adds the changes of its balances.
func (p *Progression) withoutBalances(node *record.Node, standing Demands) states.Node {
	described := states.Node{
		ID: node.ID, Changes: map[int64]int64{}, Until: len(p.Transfers),
		Current: standing.Current, Has: standing.Has, Undecided: standing.Undecided,
		Repeated: func(transfer int) bool { return node.Prepared > 0 || p.Call(transfer).Attempts > 1 },
	}

	if standing.FaultsWereExecuted && !standing.Current {
		described.Until = p.bounds[node.ID].canHave
	}
	if saysItIsIdle := node.Prepared == 0; standing.HadTimeToCatchUp && saysItIsIdle {
		described.Since = p.bounds[node.ID].mustHave
	}
	return described
}

// Items returns all items that a set transfers or moves, that it has start balances for, or that a node lists,
// ascending. The list may include 0, which is no item.
func Items(set *record.Set) []int64 {
	seen := map[int64]int64{} // only the keys matter
	for _, calls := range [][]record.Call{set.Carried, set.Calls} {
		for i := range calls {
			if command := &calls[i].Command; calls[i].Kind != "read" {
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

// Possible reports whether the transfers of the set can give a node the balances that it shows. In doubt, it says yes.
func (p *Progression) Possible(shown NodeChanges) bool {
	return states.Explain(p.Transfers, shown.Parts).Verdict != states.Impossible
}

// AsStateOfEarlierSet says whether a node's balances are explained as a state from an earlier set, which matters if
// balances are kept from set to set. It returns Possible if the node may still lag that far, and shows exactly the old
// balances that the record has for it. It returns TooMany, which here means "unknown", if the node may lag so but the
// record cannot tell. Otherwise it returns Impossible.
func (p *Progression) AsStateOfEarlierSet(node *record.Node, standing Demands) states.Verdict {
	set := p.index.Set
	hadToCatchUp := standing.HadTimeToCatchUp && !p.bounds[node.ID].inherited
	if isNewBank := set.StartBalances == nil; isNewBank || standing.Current || hadToCatchUp {
		return states.Impossible
	}

	// oldState has the balances of the old state that differ from the start of this set.
	oldState, isListed := set.Former[node.ID]
	recordCannotTell := isListed && oldState == nil
	if !startIsFromHistory(set) { // only what the node had after the set before is known
		oldState = set.Outdated[node.ID]
		recordCannotTell = true
	}

	oldState = maps.Clone(oldState)
	for _, item := range set.Disputed {
		delete(oldState, item)
	}

	switch {
	case len(oldState) > 0 && maps.Equal(changedBalances(set, p.ChangesOf(node, standing)), oldState):
		return states.Possible
	case recordCannotTell:
		return states.TooMany
	}
	return states.Impossible
}

// changedBalances returns, by item, the shown balances that differ from the start of a set.
func changedBalances(set *record.Set, shown NodeChanges) map[int64]int64 {
	balances := map[int64]int64{}
	for _, part := range shown.Parts {
		for item, change := range part.Changes {
			if change != 0 {
				balances[item] = set.StartBalance(item) + change
			}
		}
	}
	return balances
}
