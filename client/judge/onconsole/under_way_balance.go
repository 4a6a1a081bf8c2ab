package onconsole

import (
	"slices"

	"paxbank/client/judge/witness"
)

// This file tests each balance that a student's program has printed, taken alone: can a correct bank show it while the
// set is still running?
//
// For example, item 1 starts with 10, may pay 3 and may receive 5. On the way it can have 10, 7, 15 or 12. An 8 is
// within that range, but no choice of the transfers gives it.

// eachBalanceIsOnTheWay reports whether each printed balance, taken alone, is one that a correct bank can show before
// it has finished the set. The hypothesis says which nodes were live when. The evidence must have no answers.
func eachBalanceIsOnTheWay(ev *Evidence, h *Hypothesis) bool {
	problem := ev.Problem(h)
	reachable := reachableBalances(problem)

	transfersOf := map[int64][]*witness.Transfer{}
	for i := range problem.Transfers {
		transfer := &problem.Transfers[i]
		transfersOf[transfer.From] = append(transfersOf[transfer.From], transfer)
		transfersOf[transfer.To] = append(transfersOf[transfer.To], transfer)
	}

	isOnTheWay := func(observation *witness.Observation, item, balance int64) bool {
		node, start := h.ReplicaOf(observation).ID, ev.StartBalance(item)
		if balance == start || ev.MayBeStale(node, item, balance) {
			return true
		}

		lastPhase := observation.UntilPhase // the last period of the set that the node can have reached; 0 is the start
		reach, hasTransfers := reachable[item]
		isInReach := hasTransfers && lastPhase > 0 && rangeIncludes(reach, balance)
		if laggedAtStart(ev, node) { // while it catches up, it also shows sums of the transfers of earlier sets
			return isInReach || wasReachableInMissedSets(ev, item, balance)
		}
		return isInReach && someTransfersAddUpTo(transfersOf[item], item, balance-start, lastPhase)
	}

	// Each observation has balances that one node has printed.
	for i := range problem.Observations {
		for _, balance := range problem.Observations[i].Balances {
			if !isOnTheWay(&problem.Observations[i], balance.Item, balance.Value) {
				return false
			}
		}
	}
	return true
}

// laggedAtStart reports whether a node may have begun the set behind its cluster. A node without a name may have, if
// the record tracks any node.
func laggedAtStart(ev *Evidence, node string) bool {
	stale := ev.Set.Console.Stale
	if node == unnamedNode {
		return len(stale) > 0
	}
	return len(stale[node]) > 0
}

// maxSums limits the sums that someTransfersAddUpTo lists. An item with more can have nearly any balance in its range.
const maxSums = 256

// someTransfersAddUpTo reports whether some of an item's transfers, each at most once, change it by exactly change, on
// a node that was live until lastPhase. A later cross-shard transfer counts too, because the node may have prepared it.
func someTransfersAddUpTo(transfers []*witness.Transfer, item, change int64, lastPhase int) bool {
	sums := []int64{0}
	for _, transfer := range transfers {
		side, amount := effectOn(item, transfer)
		isTooLate := transfer.SentIn > lastPhase && !transfer.CrossShard
		if isTooLate || !mayShowInBalance(transfer, side) {
			continue
		}

		for _, sum := range sums { // ranges only over the sums without this transfer
			sums = append(sums, sum+amount)
		}
		slices.Sort(sums)
		sums = slices.Compact(sums)
		if len(sums) > maxSums {
			return true
		}
	}
	return slices.Contains(sums, change)
}

// effectOn returns which side of a transfer an item is, and what the transfer adds to the item's balance.
func effectOn(item int64, transfer *witness.Transfer) (side int, change int64) {
	amount := min(transfer.Amount, hugeBalance) // the cap prevents an overflow
	if transfer.From == item {
		return senderSide, -amount
	}
	return receiverSide, amount
}
