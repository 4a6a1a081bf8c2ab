package onnodes

import (
	"fmt"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/replicas"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/states"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file compares the final balances of the items (accounts) with the transfers that the bank has answered as
// committed. Where they differ, it asks whether transfers without a known outcome explain that. The most advanced node
// of a cluster is the one that has applied most log entries, among those that must be up to date. It stands for its
// cluster here.
//
// For example, items 1 and 2 start with 10. The transfer (1, 2, 3) is answered as committed, and (1, 2, 4) times out.
// Final balances of 7 and 13 show that the second transfer has not happened, and 3 and 17 show that it has. Balances of
// 3 and 13 fail, because no outcome gives them.
//
// ev.prepared has, by cluster, the cross-shard transfers that the log of the most advanced node shows as prepared and
// undecided.

// balanceChanges compares how the balances have changed during a set with how the committed transfers change them.
// Transfers that are only prepared are left out of both.
type balanceChanges struct {
	items     []int64         // all items of the bank that the record names, ascending
	wanted    map[int64]int64 // by item: the sum of the transfers that were answered as committed
	actual    map[int64]int64 // by item: the change on the most advanced node of its cluster, if there is one
	differing []int64         // the items for which these two differ, ascending

	// verdict is Pass if no item differs, or if transfers without a known outcome explain all differences.
	verdict result.Verdict
	// alsoCommitted are the transfers without a known outcome that have committed in that explanation.
	alsoCommitted []*record.Call
	// whyUnknown is the reason for the verdict Unknown.
	whyUnknown string
}

// compareChanges returns, by item, the change that the committed transfers give and the change on the most advanced
// node of its cluster. If they differ, it also searches whether transfers with an unknown outcome or still undecided
// explain that, and returns the verdict.
func compareChanges(ev *Evidence) balanceChanges {
	changes := balanceChanges{wanted: map[int64]int64{}, actual: map[int64]int64{}, verdict: result.Pass}
	changes.items = lists.Filtered(replicas.Items(ev.Set), func(item int64) bool {
		_, exists := ev.Set.Topology.Items.Cluster(item)
		return exists
	})

	for i := range ev.Set.Calls {
		if call := &ev.Set.Calls[i]; call.Kind != "read" && call.Outcome == outcome.Committed {
			addTransfer(ev, changes.wanted, call)
		}
	}

	for _, item := range changes.items {
		cluster, _ := ev.Index.OwnerAtEnd(item)
		node := ev.MostAdvanced[cluster]
		if node == nil {
			continue
		}

		changes.actual[item] = decidedBalance(ev, cluster, node, item) - ev.Set.StartBalance(item)
		if changes.actual[item] != changes.wanted[item] {
			changes.differing = append(changes.differing, item)
		}
	}

	if len(changes.differing) > 0 {
		changes.verdict, changes.alsoCommitted, changes.whyUnknown = explainDifferences(ev, changes.differing)
	}
	return changes
}

// decidedBalance returns the balance of an item on a node, without the transfers that its cluster has only prepared.
func decidedBalance(ev *Evidence, cluster int, node *record.Node, item int64) int64 {
	return ev.Index.Balance(node, item) - ev.prepared[cluster].change[item]
}

// addTransfer adds the debit and the credit of a transfer to changes, which is by item. It leaves out a side that its
// cluster has only prepared.
func addTransfer(ev *Evidence, changes map[int64]int64, call *record.Call) {
	addSide := func(item, amount int64) {
		cluster, exists := ev.Index.OwnerAtEnd(item)
		if exists && !ev.prepared[cluster].requests[indexed.RequestOf(call)] {
			changes[item] += amount
		}
	}

	addSide(call.Command.From, -call.Command.Amount)
	addSide(call.Command.To, call.Command.Amount)
}

// explainDifferences searches for an execution that gives the most advanced nodes their balances, although some items
// differ from the committed transfers. It may let unknown transfers commit, and leave others undecided.
func explainDifferences(
	ev *Evidence, differing []int64,
) (_ result.Verdict, committed []*record.Call, whyUnknown string) {
	progression := ev.progression()

	// Describe each node for the search: its balances, and which transfers it must and can have.
	var shown []states.Node
	for _, node := range ev.MostAdvanced {
		if node != nil {
			// A standing says what may be demanded of a node. This one must have all decided transfers, but
			// it keeps the allowance that it gets if the runner's wait for it has timed out.
			standing := currentStanding(ev, node)

			standing.HadTimeToCatchUp = standingOf(ev, node).HadTimeToCatchUp
			shown = append(shown, progression.ChangesOf(node, standing).Parts...)
		}
	}
	execution := states.Explain(progression.Transfers, shown)
	committed = lists.Map(execution.Committed, progression.Call)

	logIsIncomplete := func(item int64) bool {
		cluster, _ := ev.Index.OwnerAtEnd(item)
		return !ev.prepared[cluster].allLogged
	}

	switch {
	case execution.Verdict == states.Possible:
		return result.Pass, committed, ""
	case execution.Verdict == states.TooMany:
		unknown := len(ev.UnknownTransfers) + len(ev.Set.Carried)
		return result.Unknown, committed,
			fmt.Sprintf("the outcomes of %d transfers are unknown, too many to try all combinations", unknown)
	case lists.All(differing, logIsIncomplete):
		cluster, _ := ev.Index.OwnerAtEnd(differing[0])
		node, logged := ev.MostAdvanced[cluster], len(ev.prepared[cluster].entries)
		return result.Unknown, committed,
			fmt.Sprintf("%s has %d prepared transfers, but its log shows only %d", node.ID, node.Prepared, logged)
	}
	return result.Fail, committed, ""
}

// inferOutcomes returns the outcomes that the final balances give to the transfers without an answer. Each was applied
// on both sides or on neither. The result is empty if no choice of outcomes explains the balances.
func inferOutcomes(ev *Evidence) map[*record.Call]outcome.Outcome {
	inferred := map[*record.Call]outcome.Outcome{}
	if ev.changes.verdict != result.Pass {
		return inferred
	}

	for _, call := range ev.UnknownTransfers {
		// If the runner has seen the coordinator stuck on a transfer, it has no outcome yet, whatever the balances are.
		stuckOnCall := func(p record.Problem) bool {
			return p.Reason == outcome.NoDecision && p.Line == call.Command.Line
		}
		if !slices.ContainsFunc(ev.Set.Problems, stuckOnCall) {
			inferred[call] = outcome.Failed
		}
	}

	for _, call := range ev.changes.alsoCommitted {
		if _, ok := inferred[call]; ok { // the others are from earlier sets, or stuck
			inferred[call] = outcome.Committed
		}
	}
	return inferred
}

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
	for i := range set.Carried {
		transfer := &set.Carried[i].Command
		for _, item := range transfer.Items() {
			changes = append(changes, itemChange{item, transfer.Amount}, itemChange{item, -transfer.Amount})
		}
	}
	return changes
}
