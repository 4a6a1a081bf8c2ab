package replicas

import (
	"maps"
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/judge/states"
	"paxbank/client/record"
)

// A run consists of test sets, and may keep the balances of the items from one set to the next. A node that lags may
// then end a set with balances from an earlier one. This file decides whether its cluster has really had them.
//
// For example, item 1 goes from 10 to 7 in set 1, and from 7 to 2 in set 2. If n3 was down throughout and shows 10, the
// transfers of set 2 cannot explain that, but the start of set 1 does. A 9 would be a state that the cluster never had.

// pastSets are the earlier sets of a run. A node that lags may still show a state that its cluster had during one of
// them.
type pastSets struct {
	sets []pastSet
	// moved has the items that have ever changed their cluster.
	moved map[int64]bool
	// unexplained are the clusters that have had states which their transfers do not give.
	unexplained []int
}

// pastSet is one earlier set.
type pastSet struct {
	transfers []states.Transfer
	// gained has, by item, how much more it had at the start of the next set than at the start of this one.
	gained map[int64]int64
}

// add appends the set that p has replayed. Afterwards, p.moved and past.moved are one map, which has the items that
// have moved in that set or in any earlier one.
func (past *pastSets) add(p *Progression) {
	maps.Copy(p.moved, past.moved)
	past.moved = p.moved
	past.sets = append(past.sets, pastSet{transfers: p.Transfers, gained: map[int64]int64{}})
}

// noteGains stores with the set that was added last how much each item has gained or lost in it: the item's start
// balance in next minus its start balance in last.
func (past *pastSets) noteGains(last, next *record.Set) {
	gained := past.sets[len(past.sets)-1].gained
	for item, balance := range next.StartBalances {
		if gain := balance - last.StartBalance(item); gain != 0 {
			gained[item] = gain
		}
	}
}

// findStatesOfEarlierSets returns the nodes that end a set with a state from before it. For each, it has the balances
// that differ from the start of the set, or nil if the earlier sets cannot tell whether the cluster had that state.
// Whether a node may lag that far is up to the judge. It notes in the record if a search has given up.
func (h *History) findStatesOfEarlierSets(set *record.Set) map[string]map[int64]int64 {
	p := Follow(indexed.New(set))
	// An item that has ever moved has followed the logs of two clusters, so the search of earlier sets takes it alone.
	withEarlierMoves := Follow(indexed.New(set))
	maps.Copy(withEarlierMoves.moved, h.past.moved)
	// Demand little of a node: only that it has nothing which was sent while it was really away.
	lagging := Demands{FaultsWereExecuted: p.FaultsExecuted(), MayBePrepared: anyTransfer}

	oldStates := map[string]map[int64]int64{}
	for _, name := range p.index.NodesWhere((*record.Node).Complete) {
		node := p.index.Node(name)
		changes := p.ChangesOf(node, lagging)
		differing := changedBalances(set, changes)
		if len(differing) == 0 { // the node shows the start of this set
			continue
		}

		afterLastSet := h.nodes[name].balances
		if hasNotMovedOn := afterLastSet != nil && showsBalances(set, changes, afterLastSet); hasNotMovedOn {
			oldStates[name] = differing
			continue
		}
		if isOfThisSet := p.Explain(changes.ItemGroups).Verdict == states.Possible; isOfThisSet {
			continue
		}

		verdict := h.searchPastSets(withEarlierMoves, name, withEarlierMoves.ChangesOf(node, lagging))
		pastIsUnexplained := slices.Contains(h.past.unexplained, p.index.ClusterOfNode[name])
		switch {
		case verdict == states.Possible:
			oldStates[name] = differing
		case verdict == states.Unknown || pastIsUnexplained:
			oldStates[name] = nil
		}
	}

	set.SearchGaveUp = set.SearchGaveUp || p.SearchGaveUp() || withEarlierMoves.SearchGaveUp()
	return oldStates
}

// showsBalances reports whether a node shows the listed balances, and the bank's initial balance for all other items.
func showsBalances(set *record.Set, changes NodeChanges, listed map[int64]int64) bool {
	for _, part := range changes.ItemGroups {
		for item, change := range part.Changes {
			if set.StartBalance(item)+change != set.BalanceIn(listed, item) {
				return false
			}
		}
	}
	return true
}

// searchPastSets says whether a node's cluster has had the balances that the node shows, at a time to which the node
// can have fallen back. p is the progression of the present set. The verdict is Unknown if a search has given up.
func (h *History) searchPastSets(p *Progression, name string, changes NodeChanges) states.Verdict {
	earliest := h.nodes[name].earliestSet
	if h.nodes[name].mayRebuildIn(p, name) {
		earliest = 0
	}
	var initialState map[int64]int64 // a new node lists no balances
	if earliest == 0 && showsBalances(p.index.Set, changes, initialState) {
		return states.Possible // the initial state is the usual case, and the search would find it last
	}

	// Each part has the items that have followed one log. This set or an earlier one has to explain each part.
	verdict := states.Possible
	for _, part := range changes.ItemGroups {
		inThisSet := p.Explain([]states.Node{part}).Verdict
		if inThisSet == states.Possible {
			continue
		}

		switch earlier := occursIn(p, h.past.sets[earliest:], part); {
		case earlier == states.Impossible && inThisSet == states.Impossible:
			return states.Impossible
		case earlier != states.Possible:
			verdict = states.Unknown
		}
	}
	return verdict
}

// occursIn says whether one of some consecutive sets passes through a node's state. The node's changes count from the
// end of the last of these sets.
func occursIn(p *Progression, sets []pastSet, node states.Node) states.Verdict {
	node.Changes = maps.Clone(node.Changes)
	node.MayBeSecondAttempt = anyTransfer // any transfer may have been prepared a second time

	verdict := states.Impossible
	for _, set := range slices.Backward(sets) {
		for item := range node.Changes {
			node.Changes[item] += set.gained[item] // now they count from the start of this set
		}
		node.AtMost = len(set.transfers)

		switch p.search(states.Decide, set.transfers, []states.Node{node}).Verdict {
		case states.Possible:
			return states.Possible
		case states.Unknown:
			verdict = states.Unknown
		}
	}
	return verdict
}
