package onconsole

import (
	"cmp"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/oracle"
	"paxbank/client/record"
)

// This file does the sums for a person who has to decide a console's set: which values each printed balance can
// have. Each balance is taken by itself, so values that are all possible may still not fit together.

// PossibleBalance is a printed balance with the values that can be right for it.
type PossibleBalance struct {
	record.Printed
	Values oracle.Values
	// Unread is true if the program has printed something else than a whole number, such as 2.5.
	Unread bool
}

// PossibleBalances returns the printed balances of a set whose right values are known, by item. before are the sets
// that ran before it.
func PossibleBalances(set *record.Set, before []record.Set) (list []PossibleBalance) {
	predicted, _ := Predict(set) // nil with an error
	history := sinceNewBank(set, before)

	for i, printed := range slices.Concat(set.Console.Balances, set.Console.Unread) {
		values, known := oracle.Values{}, false
		if set.Rules.LocalExecution {
			values, known = possibleLocally(history, printed), true
		} else if predicted != nil {
			values, known = predicted.Balance(cmp.Or(printed.Node, liveNodeOf(set, printed.Item)), printed.Item)
		}
		if known {
			list = append(list, PossibleBalance{Printed: printed, Values: values, Unread: i >= len(set.Console.Balances)})
		}
	}

	slices.SortStableFunc(list, func(a, b PossibleBalance) int { return cmp.Compare(a.Item, b.Item) })
	return list
}

// sinceNewBank returns a set with the earlier sets whose balances it has kept.
func sinceNewBank(set *record.Set, before []record.Set) []record.Set {
	all := append(slices.Clone(before), *set)
	first := len(all) - 1
	for first > 0 && all[first].StartBalances != nil {
		first--
	}
	return all[first:]
}

// liveNodeOf returns a node of an item's cluster that is live at the end of a set, or "".
func liveNodeOf(set *record.Set, item int64) string {
	cluster, _ := set.Topology.Items.Cluster(item)
	for _, node := range set.Topology.Clusters[cluster].Nodes {
		if slices.Contains(set.LiveAtEnd, node.ID) {
			return node.ID
		}
	}
	return ""
}

// possibleLocally returns what a server can show with local execution. It may or may not know of each transfer, except
// that the sender's live server has executed one for which there was certainly enough money.
//
// For example, A and B start with 10, and A sends 3 to B. A's server shows A with 7, and B with 10 or 13.
func possibleLocally(history []record.Set, printed record.Printed) oracle.Values {
	bank, item := history[0].Topology, printed.Item
	server := indexed.ServerOf(bank, item)
	onOwnServer := printed.Node == "" || printed.Node == server

	start := history[0].StartBalance(item)
	possible := oracle.Values{List: []int64{start}, Lo: start, Hi: start}
	for i := range history {
		set := &history[i].Set
		hasFaults := slices.ContainsFunc(set.Commands, func(command testset.Command) bool { return command.Marker() })
		executesAlone := onOwnServer && set.StartsLive(server) && !hasFaults

		for _, command := range set.Commands {
			switch {
			case !command.ValidTransfer(bank):
			case command.To == item:
				possible = possible.Plus(0, command.Amount)
			case command.From == item && executesAlone && possible.Lo >= command.Amount:
				possible = possible.Plus(-command.Amount)
			case command.From == item:
				possible = possible.Plus(0, -command.Amount)
			}
		}
	}

	isOverdraft := func(balance int64) bool { return balance < 0 }
	possible.List, possible.Lo = slices.DeleteFunc(possible.List, isOverdraft), max(possible.Lo, 0)
	return possible
}
