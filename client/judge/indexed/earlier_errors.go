package indexed

import (
	"maps"
	"slices"

	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// If balances are kept from set to set, a replica that has made an error keeps it. Only the set in which the error
// happened should fail for it. This file takes such errors out of the records of later sets.
//
// For example, n3 began a set with 12 for an item where the other replicas had 10. The set's record lists that item in
// Disputed, and the 12 in Deviations. If the others end with 7, then a 9 on n3 is the old error, and is replaced by 7.
// Any other wrong balance on n3 is a new error, and stays.

// WithoutEarlierErrors returns a set without the errors that earlier sets have already failed for. It does not modify
// its argument.
//
// An item on which replicas disagreed is left out, unless the set or an expected row names it. Under the lenient rules,
// a named item is corrected by the old error.
func WithoutEarlierErrors(set *record.Set, expected []testset.Expectation) *record.Set {
	set = set.Undisputed(expected) // leaves out the disputed items that nothing names
	if isLenient := set.Semantics == setting.Lenient; len(set.Disputed) == 0 || !isLenient {
		return set
	}

	corrected := *set
	if set.Console != nil { // the balances are those that the student's own console program has printed
		corrected.Console = correctedConsole(set)
		return &corrected
	}

	corrected.Nodes = correctedNodes(set)
	for i := range corrected.Nodes {
		correctErrorsOfUnknownSize(&corrected, &corrected.Nodes[i])
	}
	return &corrected
}

// shownBalance is the balance that a node shows for an item, with a function that overwrites it in the record.
type shownBalance struct {
	node    string
	balance int64
	replace func(int64)
}

// correctedConsole returns a copy of a console's printed output without the errors of earlier sets.
func correctedConsole(set *record.Set) *record.Console {
	console := *set.Console
	console.Balances = slices.Clone(console.Balances)

	byItem := map[int64][]shownBalance{}
	for i := range console.Balances {
		printed := &console.Balances[i]
		replace := func(balance int64) { printed.Balance = balance }
		byItem[printed.Item] = append(byItem[printed.Item], shownBalance{printed.Node, printed.Balance, replace})
	}

	for _, item := range set.Disputed {
		correctItem(set, item, byItem[item])
	}
	return &console
}

// correctedNodes returns copies of the nodes' final states without the errors of earlier sets.
func correctedNodes(set *record.Set) []record.Node {
	nodes := slices.Clone(set.Nodes)
	for i := range nodes {
		nodes[i].Balances = maps.Clone(nodes[i].Balances)
	}

	for _, item := range set.Disputed {
		var shown []shownBalance
		for i := range nodes {
			node := &nodes[i]
			if balance, listed := node.Balances[item]; listed {
				replace := func(balance int64) { overwriteBalance(node, item, balance) }
				shown = append(shown, shownBalance{node.ID, balance, replace})
			}
		}
		correctItem(set, item, shown)
	}
	return nodes
}

// overwriteBalance changes a balance in a node's state, and drops the node's checksum, which no longer fits.
func overwriteBalance(node *record.Node, item, balance int64) {
	node.Balances[item] = balance
	node.Checksum = 0
}

// correctItem replaces each balance of an item that differs from an error-free replica by exactly its node's old error.
func correctItem(set *record.Set, item int64, shown []shownBalance) {
	onErrorFreeNode := map[int64]bool{} // by balance
	for _, replica := range shown {
		if _, hadError := set.Deviations[replica.node][item]; !hadError {
			onErrorFreeNode[replica.balance] = true
		}
	}

	for _, replica := range shown {
		wrongStart, hadError := set.Deviations[replica.node][item]
		if !hadError || onErrorFreeNode[replica.balance] {
			continue
		}

		oldError := wrongStart - set.StartBalance(item)
		if onErrorFreeNode[replica.balance-oldError] {
			replica.replace(replica.balance - oldError)
		}
	}
}

// ErrorsOfUnknownSize returns the items that a node had wrong at the start of a set while it also lagged behind its
// cluster. Nobody knows which part of the difference is the error, and which part is the lag.
func ErrorsOfUnknownSize(set *record.Set, node string) []int64 {
	if _, lagged := set.Outdated[node]; !lagged || set.Console != nil {
		return nil
	}
	return slices.Sorted(maps.Keys(set.Deviations[node]))
}

// correctErrorsOfUnknownSize overwrites a node's old errors of unknown size. It takes the balances from an error-free
// replica that has applied as many log entries.
func correctErrorsOfUnknownSize(set *record.Set, node *record.Node) {
	for _, item := range ErrorsOfUnknownSize(set, node.ID) {
		errorFreePeer := slices.IndexFunc(set.Nodes, func(other record.Node) bool {
			_, hadError := set.Deviations[other.ID][item]
			isAsFar := other.Cluster == node.Cluster && other.AppliedIndex == node.AppliedIndex
			return isAsFar && other.Live && !hadError
		})

		if _, listed := node.Balances[item]; listed && errorFreePeer >= 0 {
			overwriteBalance(node, item, set.BalanceIn(set.Nodes[errorFreePeer].Balances, item))
		}
	}
}
