package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/oracle"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// In some courses, each client has a server of its own. If the sender has enough money, that server executes a transfer
// alone, without consensus. The other servers learn of it at the next consensus, and no record says when that was. So
// most balances cannot be judged, and only what is wrong in every bank fails.
//
// For example, A and B start with 10, and A sends 3 to B. A's server shows A with 7, while B's server may show B with
// 10 or with 13. Each client has one item (account). The transfer is called covered, because A had the money. The
// evidence, ev, has the balances that the student's own console program has printed.

// UnderLocalExecution revises the results of a set for a course with local execution. predicted may be nil, and ev is
// nil unless the output of a console was judged.
//
// The set can pass in two ways. All its transfers had a majority, and all nodes know of them. Or none had a majority,
// and each server shows its own transfers. Any other set that does not fail is unknown.
func UnderLocalExecution(
	results finding.Results, set *record.Set, predicted *oracle.Expectation, ev *Evidence,
) finding.Results {
	failures := lists.Filtered(results.Findings, func(f finding.Finding) bool {
		return finding.Fails(f) && f.Kind.UnderAnyRules
	})
	if ev != nil {
		failures = slices.Concat(failures, checkNoOverdraft(ev), checkNoMoneyCreated(ev))
	}
	if len(failures) > 0 {
		results.Findings = failures
		return results
	}

	withMajority, withoutMajority := countTransfersByMajority(set, predicted)
	if withoutMajority > 0 && withMajority == 0 && ev != nil {
		if uncredited, fits := fitsLocalExecution(ev); fits {
			results.Findings = passedAsLocalExecution(results.Findings)
			results.NotJudged(gap.LocalCredits, uncredited)
			withoutMajority = 0 // they are explained
		}
	}
	if withoutMajority == 0 && results.Verdict() != result.Fail {
		return results
	}

	f := finding.Unknown(KindLocalExecution).Want("a replicated state").Got("local states").Titled("execution: local")
	f.Explain("in this course a covered transfer executes on the sender's server alone, " +
		"and the receiver learns of it " +
		"at the next consensus; the balances cannot be judged without knowing when that was")
	f.Permanent = withMajority > 0 && withoutMajority > 0 // such a set passes in neither way
	results.Findings = []finding.Finding{f}
	return results
}

// countTransfersByMajority counts the transfers of a set that had their majorities, and those that may have lacked one.
// Both counts are 0 if predicted is nil.
func countTransfersByMajority(set *record.Set, predicted *oracle.Expectation) (with, without int) {
	for position := range set.Set.Commands {
		switch {
		case predicted == nil || set.Set.Commands[position].Kind != testset.Transfer:
		case predicted.LacksQuorum(position):
			without++
		default:
			with++
		}
	}
	return with, without
}

// passedAsLocalExecution replaces the findings that assume a replicated bank by a pass. The findings about reads and
// about the rows of the expected file stay as they are.
func passedAsLocalExecution(findings []finding.Finding) []finding.Finding {
	kept := lists.Filtered(findings, func(f finding.Finding) bool {
		return f.Kind != onboth.KindPredictedBalance && !f.Kind.AboutWitness()
	})
	pass := finding.Pass(KindLocalExecution).Want("covered transfers, executed alone").Got("as the course says")
	return append(kept, pass.Titled("execution: local"))
}

// startBalanceOn returns what a node showed for an item after the set before, or else what its cluster had.
func startBalanceOn(ev *Evidence, node string, item int64) int64 {
	if old, lags := ev.Set.Console.Stale[node][item]; lags && isExact(old) {
		return old[0]
	}
	return ev.Set.StartBalance(item)
}

// checkNoOverdraft fails for the first printed balance that has become negative, or more negative, in this set.
func checkNoOverdraft(ev *Evidence) []finding.Finding {
	for _, printed := range ev.balances {
		if printed.Balance >= min(startBalanceOn(ev, printed.Node, printed.Item), 0) {
			continue
		}

		f := finding.Fail(onboth.KindOverdraft).Want("at least 0").Got("%d", printed.Balance).OnItem(printed.Item)
		f.Explain("item %s is %d", ev.Set.Topology.ItemName(printed.Item), printed.Balance)
		f.Quote = finding.Quote{Lead: finding.Say(": "), Text: printed.Text}
		return []finding.Finding{f}
	}
	return nil
}

// checkNoMoneyCreated fails if the balances add up to more than the bank has. It adds up each item as its own server
// shows it, and then each server's copy of all items. A receiver that learns late makes a sum too small, never too
// large.
func checkNoMoneyCreated(ev *Evidence) []finding.Finding {
	items := slices.Concat(ev.Oracle.Items(), ev.Set.Console.Open)
	items = slices.AppendSeq(items, maps.Keys(ev.Printed))
	items = slices.AppendSeq(items, maps.Keys(ev.Set.StartBalances))
	slices.Sort(items)
	items = slices.Compact(items)

	var total int64
	for _, item := range items {
		total += ev.Set.Topology.Balance(item)
	}

	// Each of these functions says from which node the balance of an item is taken.
	sources := []func(item int64) string{func(item int64) string { return ownServer(ev, item) }}
	for _, node := range ev.Set.Topology.Nodes() {
		if showsAllItems := len(ev.byNode[node.ID]) == len(items); showsAllItems {
			sources = append(sources, func(int64) string { return node.ID })
		}
	}

	for _, nodeOf := range sources {
		// A sum that was too large before the set is not judged again.
		if before, atLeast := sumBalances(ev, items, nodeOf); atLeast > total && before <= total {
			f := finding.Fail(onboth.KindTotal).Want("at most %d", total).Got("%d", atLeast).Titled("total")
			f.Explain("the accounts add up to at least %d, and the bank has only %d", atLeast, total)
			return []finding.Finding{f}
		}
	}
	return nil
}

// sumBalances adds up the items, each on the node that nodeOf names. It returns the sum before the set, and a lower
// bound for the sum after it. An item that is not printed counts as if it had paid all its transfers and received
// nothing.
func sumBalances(ev *Evidence, items []int64, nodeOf func(item int64) string) (before, atLeast int64) {
	debits := map[int64]int64{}
	for position, command := range ev.Commands {
		if ev.isValidTransfer(position) {
			debits[command.From] += min(command.Amount, hugeBalance)
		}
	}

	for _, item := range items {
		node := nodeOf(item)
		start := startBalanceOn(ev, node, item)
		before += start

		if printed := ev.Printed[item][node]; printed != nil {
			atLeast += printed.Balance
		} else if !ev.UnknownStart[item] {
			atLeast += max(start-debits[item], 0)
		}
	}
	return before, atLeast
}

// serverOf returns the server of an item's client: the first item belongs to the first node, and so on. It returns ""
// unless the bank has one cluster, with a node for the item.
func serverOf(bank *topology.Topology, item int64) string {
	_, exists := bank.Items.Cluster(item)
	nodes := bank.Clusters[0].Nodes
	position := item - bank.Items.Ranges[0].First
	if !exists || len(bank.Clusters) != 1 || position >= int64(len(nodes)) {
		return ""
	}
	return nodes[position].ID
}

// ownServer returns the node whose printed balance counts for an item: the server of its client, or "" if the console
// has printed the item without naming a node.
func ownServer(ev *Evidence, item int64) string {
	if ev.Printed[item][""] != nil {
		return ""
	}
	return serverOf(ev.Set.Topology, item)
}

// fitsLocalExecution reports whether the balances show that each live server has executed the transfers for which its
// client had the money, and no others. A receiver may or may not know of its credits. uncredited counts those that do
// not.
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

		switch {
		case printed == nil && serverIsLive(ev, item):
			return 0, false
		case printed == nil || printed.Balance == withoutCredits:
			uncredited += int(min(received[item], 1)) // counts the item once if it has received anything
		case ev.UnknownStart[item] || printed.Balance != withoutCredits+received[item]:
			return 0, false
		}
	}

	// A copy on another server can differ from its start only by these transfers.
	return uncredited, lists.All(ev.balances, func(printed record.Printed) bool {
		start := startBalanceOn(ev, printed.Node, printed.Item)
		return inRange(balanceRange{start - paid[printed.Item], start + received[printed.Item]}, printed.Balance)
	})
}

// serverIsLive reports whether the server of an item's client is live at the start of the set.
func serverIsLive(ev *Evidence, item int64) bool {
	return ev.Set.Set.StartsLive(serverOf(ev.Set.Topology, item))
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
