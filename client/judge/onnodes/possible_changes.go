package onnodes

import (
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file says how far the transfers without a known outcome may have changed a balance. For example, if item 1 has
// paid 3 in a committed transfer, and (1, 2, 4) has timed out, the item has changed by -7 to -3.

// possibleChange returns the lowest and the highest change of an item during the set, if any of the transfers without
// a known outcome may have committed.
func possibleChange(ev *Evidence, item int64) (lowest, highest int64) {
	lowest, highest = ev.changes.wanted[item], ev.changes.wanted[item]
	widen := func(change int64) {
		lowest += min(change, 0)
		highest += max(change, 0)
	}

	for _, call := range ev.UnknownTransfers {
		effect := map[int64]int64{}
		addTransfer(ev, effect, call)
		widen(effect[item])
	}
	for _, carried := range carriedChanges(ev.Set) {
		if carried.item == item {
			widen(carried.amount)
		}
	}
	return lowest, highest
}

// itemChange is a change of one item's balance. The amount is negative for a debit.
type itemChange struct{ item, amount int64 }

// carriedChanges returns the changes that undecided transfers of earlier sets may still make in this set. Each side of
// such a transfer may be applied or undone, so (1, 2, 5) may change each of its two items by +5 and by -5.
func carriedChanges(set *record.Set) (changes []itemChange) {
	isTransfer := func(call record.Call) bool { return call.Command.Kind == testset.Transfer } // a move changes no balance
	for _, call := range lists.Filtered(set.Carried, isTransfer) {
		transfer := &call.Command
		for _, item := range transfer.Items() {
			changes = append(changes, itemChange{item, transfer.Amount}, itemChange{item, -transfer.Amount})
		}
	}
	return changes
}
