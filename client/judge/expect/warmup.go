package expect

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
)

// Before a mid-flight set, which injects faults while requests are under way, paxbank warms the bank up: it transfers 1
// between two items that the set does not use, and then back. A bank may refuse the transfer back, and a
// node may lag between the two. The author of an expected file knows nothing of that, so rows ignore the warm-up. For
// example, an item that began with 10 and shows 9 only because of the warm-up counts as 10. The invariants judge the
// real balances.

// balanceWithoutWarmUp returns the balance that a node would have for an item if there had been no warm-up.
func balanceWithoutWarmUp(set *record.Set, node *record.Node, item int64) int64 {
	shown := set.BalanceIn(node.Balances, item)

	// Borrowed has the original balances of the items that only the warm-up of an earlier set has changed.
	original, changedInEarlierSet := set.Borrowed[item]
	if !changedInEarlierSet {
		original = set.StartBalance(item)
	}
	if offByOne := shown == original-1 || shown == original+1; !offByOne {
		return shown
	}

	namesItem := func(call record.Call) bool { return indexed.NamesItem(&call.Command, item) }
	usedInThisSet := set.Midflight != nil && slices.ContainsFunc(set.Calls, namesItem)
	mayBeWarmUp := changedInEarlierSet || usedInThisSet
	if mayBeWarmUp && !slices.ContainsFunc(set.OwnCalls(), namesItem) { // OwnCalls leaves out the warm-up
		return original
	}
	return shown
}

// isAboutBorrowedItem reports whether a row is about the balance of an item that only the warm-up of an earlier set has
// changed. Such an item has exactly one right balance, and the oracle does not know it.
func isAboutBorrowedItem(set *record.Set, row *testset.Expectation) bool {
	_, borrowed := set.Borrowed[row.Item]
	return borrowed && row.Check == testset.CheckBalance
}
