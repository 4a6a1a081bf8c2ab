package onconsole

import (
	"maps"
	"slices"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/support/lists"
)

// This file turns the result of the search for a witness, ev.Best, into findings about the balances that a console has
// printed.
//
// Each group of items that transfers connect is searched by itself. A group without a witness is refuted, and fails the
// set. A search that runs out of steps, or a changed balance that was not printed, leaves the set unknown.

// checkBalances returns the findings about a console's printed balances: items with a wrong balance, groups of items
// that no execution explains, and balances that are missing. Without any, it returns a pass, or an unknown finding if
// too little could be checked. ranToEnd is false if the console is already reported to have stopped early.
func checkBalances(ev *Evidence, ranToEnd bool) []finding.Finding {
	best := ev.Best
	// A hypothesis says which nodes the command LF ("stop the leader") has stopped. One that was not tried might
	// explain the refuted groups.
	if best.refutationIsInconclusive {
		return []finding.Finding{searchGaveUp(ev, best)}
	}

	// An item that is wrong by itself is easier to follow than a group, so these findings come first.
	var wrongItems []finding.Finding
	for _, group := range slices.Concat(best.Refuted, best.OutOfSteps) {
		wrongItems = append(wrongItems, itemsWrongByThemselves(ev, group)...)
	}

	quoteOutput := ranToEnd // otherwise the finding about the early stop has quoted it
	findings := slices.Concat(
		finding.Limit(wrongItems, "items with a wrong balance"),
		finding.Limit(reasonsInOrder(best), "groups of items without a witness"),
		missingBalances(ev, quoteOutput),
	)
	if len(findings) > 0 {
		return findings
	}
	return checkWitnessProvesSomething(ev, ranToEnd)
}

// checkWitnessProvesSomething returns the findings of a set in which no balance is wrong or missing. That is not yet a
// pass, because the search may be unfinished, or may have had nothing to compare. It returns nil if there was nothing
// to compare because the console has stopped early.
func checkWitnessProvesSomething(ev *Evidence, ranToEnd bool) []finding.Finding {
	best := ev.Best
	unknownStart := lists.Filtered(ev.Oracle.Items(), func(item int64) bool { return ev.UnknownStart[item] })

	switch {
	case len(best.OutOfSteps) > 0:
		return []finding.Finding{searchGaveUp(ev, best)}

	case len(unknownStart) > 0:
		f := finding.Unknown(kindWitness).Want(finding.OneExecution).Got("no known start").Because(result.OpenStart)
		f.Explain("the set before left open what item %s began with", listItems(ev, unknownStart))
		return []finding.Finding{f}

	case best.comparedBalances > 0:
		f := finding.Pass(finding.KindPredictedBalance).Want("as predicted").Got("%d balances", best.comparedBalances)
		return []finding.Finding{f, describeWitness(ev)}

	case !ranToEnd:
		return nil
	}
	return []finding.Finding{judgeWithNothingToCompare(ev)}
}

// judgeWithNothingToCompare returns the finding for a set that has run to its end, but none of whose balances could be
// compared. It is unknown, unless the set names no item.
func judgeWithNothingToCompare(ev *Evidence) finding.Finding {
	console := ev.Set.Console
	if len(console.Balances) > 0 {
		f := finding.Unknown(kindWitness).Want(finding.OneExecution).Got("nothing to compare").Because(result.BalancesMissing)
		f.Explain("%d balances were read, but only on nodes that may lag or may not hold the item",
			len(console.Balances))
		return f
	}

	// console.Read also counts unchanged balances of items that the set does not name, which console.Balances omits.
	if hasOnlyFaults := len(ev.Oracle.Items()) == 0; hasOnlyFaults && console.Read > 0 {
		return describeWitness(ev)
	}

	f := finding.Unknown(finding.KindPredictedBalance).Want("balances").Got("none")
	f.Explain("no balance of an item of the set was found")
	f.EndWithOutput(console)
	return f
}

// searchGaveUp returns the unknown finding that says why the search for an execution has given up: there were too many
// guesses about which nodes were stopped, or one group of items has used up its steps.
func searchGaveUp(ev *Evidence, solution *Solution) finding.Finding {
	f := finding.Unknown(kindWitness).Want(finding.OneExecution).Got(finding.Unsettled).Because(result.SearchLimit)
	if solution.refutationIsInconclusive {
		f.Explain("no witness was found, and there are too many ways in which LF can have failed nodes to try them all")
		return f
	}

	group := solution.OutOfSteps[0]
	f.Explain("the search for an execution of the %d transfers of item %s reached its limit of steps",
		len(group.Transfers), listItems(ev, group.Items()))
	return f
}

// missingBalances returns an unknown finding for each item that has changed, and that some nodes do not show. If
// quoteOutput is true, the first finding quotes the end of the output.
func missingBalances(ev *Evidence, quoteOutput bool) (findings []finding.Finding) {
	for _, item := range slices.Sorted(maps.Keys(ev.Best.missingOn)) {
		nodes := ev.Best.missingOn[item]

		f := finding.Unknown(finding.KindPredictedBalance).Want("a balance").Got("none").OnItem(item)
		f.Nodes = nodes
		f.Explain("no balance of item %s was found on %s", ev.Set.Topology.ItemName(item), strings.Join(nodes, " "))

		missingOnAllButOne := len(nodes) == len(ev.NodesThatMustShow(item))-1
		if missingOnAllButOne && len(ev.Printed[item]) == 1 {
			f.Add("; if the console shows one node of a cluster only, add `replicas: one` to its description")
		}
		findings = append(findings, f)
	}

	if len(findings) > 0 && quoteOutput {
		findings[0].EndWithOutput(ev.Set.Console)
	}
	return finding.Limit(findings, "items without a balance")
}
