package onnodes

import (
	"fmt"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/replicas"
	"paxbank/client/judge/result"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file compares the final balances of the items with the transfers that the bank has answered as committed. Where
// they differ, it asks whether transfers without a known outcome explain that.
//
// For example, items 1 and 2 start with 10. The transfer (1, 2, 3) is answered as committed, and (1, 2, 4) times out.
// Final balances of 7 and 13 show that the second transfer has not happened, and 3 and 17 show that it has. Balances of
// 3 and 13 fail, because no outcome gives them.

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

// compareChanges compares the change of each item with the change that the committed transfers give. A cluster is
// represented by its most advanced node: of the nodes that must be up to date, the one that has applied most entries.
func compareChanges(ev *Evidence) balanceChanges {
	changes := balanceChanges{wanted: map[int64]int64{}, actual: map[int64]int64{}, verdict: result.Pass}
	changes.items = lists.Filtered(replicas.Items(ev.Set), func(item int64) bool {
		_, exists := ev.Set.Topology.Items.Cluster(item)
		return exists
	})

	for i := range ev.Set.Calls {
		call := &ev.Set.Calls[i]
		isTransferOrMove := call.Kind != record.ReadCall // a move has the amount 0, and changes nothing here
		if isTransferOrMove && call.Outcome == outcome.Committed {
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

	// Describe each node for the search: its balances, and which transfers it must and can have. An item that has
	// moved is described apart from the others, since it has followed another log.
	var nodes []states.Node
	for _, node := range ev.MostAdvanced {
		if node != nil {
			nodes = append(nodes, progression.ChangesOf(node, demandsOnCurrentNode(ev, node)).ItemGroups...)
		}
	}
	execution := progression.Explain(nodes)
	committed = lists.Map(execution.Committed, progression.Call)

	// A node may count prepared transfers that its log does not show. These may be the reason for any difference.
	logIsIncomplete := func(item int64) bool {
		cluster, _ := ev.Index.OwnerAtEnd(item)
		return !ev.prepared[cluster].allLogged
	}

	switch {
	case execution.Verdict == states.Possible:
		return result.Pass, committed, ""
	case execution.Verdict == states.Unknown:
		undecidedInEarlierSets := ev.Set.Carried
		unknown := len(ev.UnknownTransfers) + len(undecidedInEarlierSets)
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

	committed := map[*record.Call]bool{}
	for _, call := range ev.changes.alsoCommitted {
		committed[call] = true
	}

	for _, call := range ev.UnknownTransfers {
		stuckOnCall := func(p record.Problem) bool {
			return p.Reason == outcome.NoDecision && p.Line == call.Command.Line && !p.Hidden
		}

		switch {
		case slices.ContainsFunc(ev.Set.Problems, stuckOnCall):
			// The runner has seen the coordinator stuck on this transfer. It has no outcome yet, whatever the balances
			// are.
		case committed[call]:
			inferred[call] = outcome.Committed
		default:
			inferred[call] = outcome.Failed
		}
	}
	return inferred
}
