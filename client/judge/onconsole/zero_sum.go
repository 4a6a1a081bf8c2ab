package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file finds transfers that together change no balance, such as (1, 2, 5) and (2, 1, 5). To find the largest such
// subset would take a search for subset sums. So it finds only two easy kinds: a whole group of connected transfers,
// and a circle of items that pass on the same amount.

// findZeroSumTransfers returns the IDs of some transfers that together change no balance. It modifies its argument.
func findZeroSumTransfers(transfers []witness.Transfer) map[int]bool {
	candidates := &witness.Problem{Transfers: withoutDeadEnds(transfers)}

	ids := map[int]bool{}
	for _, group := range candidates.Groups() {
		for _, transfer := range zeroSumPartOf(group.Transfers) {
			ids[transfer.ID] = true
		}
	}
	return ids
}

// zeroSumPartOf returns all of some connected transfers if together they change no balance, and otherwise those that
// form circles.
func zeroSumPartOf(connected []witness.Transfer) []witness.Transfer {
	if changeNothing(connected) {
		return connected
	}
	return inCircles(connected)
}

// withoutDeadEnds drops transfers that cannot be cancelled, because their sender receives nothing or their receiver
// pays nothing. It modifies its argument.
func withoutDeadEnds(transfers []witness.Transfer) []witness.Transfer {
	const maxRounds = 8 // a long chain loses only its two ends in each round, and what is left does no harm
	for range maxRounds {
		pays, receives := map[int64]bool{}, map[int64]bool{}
		for i := range transfers {
			pays[transfers[i].From] = true
			receives[transfers[i].To] = true
		}

		countBefore := len(transfers)
		transfers = slices.DeleteFunc(transfers, func(t witness.Transfer) bool {
			return !receives[t.From] || !pays[t.To]
		})
		if len(transfers) == countBefore {
			break
		}
	}
	return transfers
}

// changeNothing reports whether some transfers together leave every balance as it was.
func changeNothing(transfers []witness.Transfer) bool {
	change := map[int64]int64{}
	for i := range transfers {
		change[transfers[i].From] -= transfers[i].Amount
		change[transfers[i].To] += transfers[i].Amount
	}
	return lists.All(slices.Collect(maps.Values(change)), func(amount int64) bool { return amount == 0 })
}

// inCircles returns transfers that pass the same amount around a circle of items, such as (1, 2, 5), (2, 3, 5) and
// (3, 1, 5). It follows each amount from item to item, and uses every transfer at most once.
func inCircles(transfers []witness.Transfer) (found []witness.Transfer) {
	type holder struct{ item, amount int64 }
	unused := map[holder][]witness.Transfer{} // by sender and amount
	for _, transfer := range transfers {
		sender := holder{transfer.From, transfer.Amount}
		unused[sender] = append(unused[sender], transfer)
	}

	// Walk depth first from each sender. When the path comes back to an item that it has left, cut off the circle.
	for _, first := range transfers {
		var path []witness.Transfer
		here := holder{first.From, first.Amount}
		for len(unused[here]) > 0 || len(path) > 0 {
			if isDeadEnd := len(unused[here]) == 0; isDeadEnd {
				here.item = path[len(path)-1].From // go back one step
				path = path[:len(path)-1]
				continue
			}

			next := unused[here][0]
			unused[here] = unused[here][1:]
			path = append(path, next)
			here.item = next.To

			startsHere := func(transfer witness.Transfer) bool { return transfer.From == here.item }
			if circleStart := slices.IndexFunc(path, startsHere); circleStart >= 0 {
				found = append(found, path[circleStart:]...)
				path = path[:circleStart]
			}
		}
	}
	return found
}
