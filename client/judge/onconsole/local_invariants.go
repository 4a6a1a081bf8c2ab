package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/judge/finding"
)

// This file has the two checks that hold even in a course with local execution: no balance is overdrawn, and no money
// is created. In such a course, each client has one item and a server of its own. That server may execute the client's
// transfers alone, and the other servers learn of them later.
//
// For example, A and B start with 10, and A sends 3 to B. Their own servers may show 7 and 10, because B's server has
// not heard of the transfer. But 10 and 13 are wrong. The balances are those that a student's program has printed.

// checkNoOverdraft fails for the first printed balance that has become negative, or more negative, in this set.
func checkNoOverdraft(ev *Evidence) []finding.Finding {
	for _, printed := range ev.allPrinted {
		lowestAllowed := min(startBalanceOn(ev, printed.Node, printed.Item), 0)
		if printed.Balance >= lowestAllowed {
			continue
		}

		f := finding.Fail(finding.KindOverdraft).Want("at least 0").Got("%d", printed.Balance).OnItem(printed.Item)
		f.Explain("item %s is %d", ev.Set.Topology.ItemName(printed.Item), printed.Balance)
		f.Quote = finding.Quote{Lead: finding.Say(": "), Text: printed.Text}
		return []finding.Finding{f}
	}
	return nil
}

// balanceSource says from which node the balance of each item is taken for a sum.
type balanceSource func(item int64) (node string)

// checkNoMoneyCreated fails if the balances add up to more than the bank has. It adds up each item as its own server
// shows it, and then each server's copy of all items. A receiver that learns late makes a sum too small, never too
// large.
func checkNoMoneyCreated(ev *Evidence) []finding.Finding {
	items := sortedUnion(
		ev.Oracle.Items(), ev.Set.Console.Open, // the items of the set, and those whose start is unknown
		slices.Collect(maps.Keys(ev.Printed)), slices.Collect(maps.Keys(ev.Set.StartBalances)),
	)

	var total int64
	for _, item := range items {
		total += ev.Set.Topology.Balance(item)
	}

	onOwnServer := func(item int64) string { return ownServer(ev, item) }
	sources := []balanceSource{onOwnServer}
	for _, node := range ev.Set.Topology.Nodes() {
		if showsAllItems := len(ev.printedBy[node.ID]) == len(items); showsAllItems {
			sources = append(sources, func(int64) string { return node.ID })
		}
	}

	for _, nodeOf := range sources {
		atStart, atLeast := sumBalances(ev, items, nodeOf)
		wasRightAtStart := atStart <= total // a sum that was too large before the set is not judged again
		if wasRightAtStart && atLeast > total {
			f := finding.Fail(finding.KindTotal).Want("at most %d", total).Got("%d", atLeast).Titled("total")
			f.Explain("the accounts add up to at least %d, and the bank has only %d", atLeast, total)
			return []finding.Finding{f}
		}
	}
	return nil
}

// sumBalances adds up the items, each on the node that nodeOf names. It returns the sum before the set, and a lower
// bound for the sum after it. An item that is not printed counts as if it had paid all its transfers and received
// nothing.
func sumBalances(ev *Evidence, items []int64, nodeOf balanceSource) (atStart, atLeast int64) {
	debits := map[int64]int64{}
	for position, command := range ev.Commands {
		if ev.isValidTransfer(position) {
			debits[command.From] += min(command.Amount, hugeBalance)
		}
	}

	for _, item := range items {
		node := nodeOf(item)
		start := startBalanceOn(ev, node, item)
		atStart += start

		if printed := ev.Printed[item][node]; printed != nil {
			atLeast += printed.Balance
		} else if !ev.UnknownStart[item] {
			atLeast += max(start-debits[item], 0)
		}
	}
	return atStart, atLeast
}
