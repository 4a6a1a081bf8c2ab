package onconsole

import (
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file checks the balances of a set in which no transfer had a majority, for a course with local execution. In
// such a course, each client has one item and a server of its own. That server executes a transfer alone if the client
// has the money.
//
// For example, A and B start with 10, and A sends 3 to B. A's server must show A with 7. B's server may show B with 13,
// or with 10 if it has not learnt of the credit. The balances are those that a student's program has printed.

// fitsLocalExecution reports whether the balances show that each live server has executed the transfers for which its
// client had the money, and no others. A receiver may or may not know of its credits. uncredited counts the receivers
// that are not seen to know of them. A set with a fault command or a problem, such as a timeout, never fits.
func fitsLocalExecution(ev *Evidence) (uncredited int, fits bool) {
	hasFaults := slices.ContainsFunc(ev.Commands, func(command testset.Command) bool { return command.Marker() })
	if hasFaults || len(ev.Set.Problems) > 0 {
		return 0, false
	}
	paid, received := executeLocally(ev)

	for _, item := range ev.Oracle.Items() {
		server := ownServer(ev, item)
		printed := ev.Printed[item][server]
		withoutCredits := startBalanceOn(ev, server, item) - paid[item]
		withCredits := withoutCredits + received[item]

		switch {
		case printed == nil && serverIsLive(ev, item): // a live server has to show its client's item
			return 0, false
		case printed == nil || printed.Balance == withoutCredits:
			if received[item] > 0 {
				uncredited++
			}
		case ev.UnknownStart[item] || printed.Balance != withCredits:
			return 0, false
		}
	}

	// A copy on another server can differ from its start only by these transfers.
	isWithinTransfers := func(printed record.Printed) bool {
		start := startBalanceOn(ev, printed.Node, printed.Item)
		possible := balanceRange{lowest: start - paid[printed.Item], highest: start + received[printed.Item]}
		return rangeIncludes(possible, printed.Balance)
	}
	return uncredited, lists.All(ev.allPrinted, isWithinTransfers)
}

// executeLocally returns, by item, how much it pays and receives if each live server executes its client's transfers
// alone. A client cannot spend what it receives, because that would take a consensus.
func executeLocally(ev *Evidence) (paid, received map[int64]int64) {
	paid, received = map[int64]int64{}, map[int64]int64{}
	for position, command := range ev.Commands {
		sender := command.From
		left := startBalanceOn(ev, ownServer(ev, sender), sender) - paid[sender]

		if ev.isValidTransfer(position) && serverIsLive(ev, sender) && left >= command.Amount {
			paid[sender] += command.Amount
			received[command.To] += command.Amount
		}
	}
	return paid, received
}

// serverIsLive reports whether the server of an item's client is live at the start of the set.
func serverIsLive(ev *Evidence, item int64) bool {
	return ev.Set.Set.StartsLive(indexed.ServerOf(ev.Set.Topology, item))
}

// ownServer returns the node whose printed balance counts for an item: the server of its client, or unnamedNode if the
// console has printed the item without naming a node.
func ownServer(ev *Evidence, item int64) string {
	if ev.Printed[item][unnamedNode] != nil {
		return unnamedNode
	}
	return indexed.ServerOf(ev.Set.Topology, item)
}

// startBalanceOn returns what a node showed for an item after the set before, or else what its cluster had.
func startBalanceOn(ev *Evidence, node string, item int64) int64 {
	if old, lags := ev.Set.Console.Stale[node][item]; lags && isExact(old) {
		return old[lowest]
	}
	return ev.Set.StartBalance(item)
}
