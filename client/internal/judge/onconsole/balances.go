package onconsole

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
)

// This file turns the result of the search for a witness, ev.Best, into findings about a console's balances. A console
// is a student's own program, which runs a test set by itself and prints balances. A witness is one correct execution
// of the set that explains all that was printed.
//
// A group is a set of items (accounts) that transfers connect, and is searched by itself. It is refuted if it has no
// witness, which fails the set. It is unsettled if the search ran out of steps, which leaves the set unknown. The
// command LF stops whichever node leads, and the output need not say which one that was. So the search is repeated
// under each hypothesis about that.
//
// Transfers cancel each other if together they change no balance, like (1, 2, 5) and (2, 1, 5). A witness may commit
// them, but the balances cannot show that they ran, so they are reported apart from the commits.

// checkBalances returns the findings about a console's printed balances: items with a wrong balance, groups of items
// that no execution explains, and balances that are missing. Without any, it returns a pass, or an unknown finding if
// too little could be checked. ranToEnd is false if the console is already reported to have stopped early.
func checkBalances(ev *Evidence, ranToEnd bool) []finding.Finding {
	best := ev.Best
	// Groups are refuted, but the steps ran out before all hypotheses were tried. Another one might explain them.
	if best.hypothesesLeft {
		return []finding.Finding{searchGaveUp(ev, best)}
	}

	// An item that is wrong by itself is easier to follow than a group, so these findings come first.
	var wrongItems []finding.Finding
	for _, group := range slices.Concat(best.Refuted, best.OutOfSteps) {
		wrongItems = append(wrongItems, itemsWrongByThemselves(ev, group)...)
	}
	findings := slices.Concat(
		finding.Limit(wrongItems, "items with a wrong balance"),
		finding.Limit(reasonsInOrder(best), "groups of items without a witness"),
		missingBalances(ev, ranToEnd),
	)
	if len(findings) > 0 {
		return findings
	}
	return checkWitnessProvesSomething(ev, ranToEnd)
}

// checkWitnessProvesSomething returns the findings of a console's set in which no balance is wrong. They pass if the
// search for an execution has finished, all start balances are known, and some balance was compared or the set names no
// item. Otherwise the result is unknown, or nil if the console has stopped early with nothing to compare.
func checkWitnessProvesSomething(ev *Evidence, ranToEnd bool) []finding.Finding {
	best, console := ev.Best, ev.Set.Console
	itemsOfSet := ev.Oracle.Items()
	unknownStart := lists.Filtered(itemsOfSet, func(item int64) bool { return ev.UnknownStart[item] })

	f := finding.Unknown(kindWitness).Want(onboth.OneExecution)
	switch {
	case len(best.OutOfSteps) > 0:
		f = searchGaveUp(ev, best)

	case len(unknownStart) > 0:
		f = f.Got("no known start")
		f.Explain("the set before left open what item %s began with", listItems(ev, unknownStart))

	case best.compared > 0: // the witness has explained some printed balances
		balances := finding.Pass(onboth.KindPredictedBalance).Want("as predicted").Got("%d balances", best.compared)
		return []finding.Finding{balances, describeWitness(ev)}

	case !ranToEnd:
		return nil

	case len(console.Balances) > 0:
		f = f.Got("nothing to compare")
		f.Explain("%d balances were read, but only on nodes that may lag or may not hold the item",
			len(console.Balances))

	case len(itemsOfSet) == 0 && console.Read > 0: // the set has only faults, and all balances are the initial ones
		f = describeWitness(ev)

	default:
		f = finding.Unknown(onboth.KindPredictedBalance).Want("balances").Got("none")
		f.Explain("no balance of an item of the set was found")
		f.EndWithOutput(console)
	}
	return []finding.Finding{f}
}

// listItems returns the names of the first few items, for a sentence.
func listItems(ev *Evidence, items []int64) string {
	return sentence.FirstFew(items, sentence.MaxNamed, ev.Set.Topology.ItemName)
}

// searchGaveUp returns the unknown finding that says why the search for an execution has given up: there were too many
// guesses about which nodes were stopped, or one group of items has used up its steps.
func searchGaveUp(ev *Evidence, solution *Solution) finding.Finding {
	f := finding.Unknown(kindWitness).Want(onboth.OneExecution).Got(onboth.Unsettled)
	if solution.hypothesesLeft {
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
	for _, item := range slices.Sorted(maps.Keys(ev.Best.missing)) {
		nodes := ev.Best.missing[item]

		f := finding.Unknown(onboth.KindPredictedBalance).Want("a balance").Got("none").OnItem(item)
		f.Nodes = nodes
		f.Explain("no balance of item %s was found on %s", ev.Set.Topology.ItemName(item), strings.Join(nodes, " "))
		if shownOnOneNode := len(ev.Printed[item]) == 1 && len(nodes) == len(ev.NodesThatMustShow(item))-1; shownOnOneNode {
			f.Add("; if the console shows one node of a cluster only, add `replicas: one` to its description")
		}
		findings = append(findings, f)
	}

	if len(findings) > 0 && quoteOutput {
		findings[0].EndWithOutput(ev.Set.Console)
	}
	return finding.Limit(findings, "items without a balance")
}

// maxLinesInWitness is how many transfers of each fate the description of a witness lists.
const maxLinesInWitness = 400

// What became of a transfer, in the words and in the order of the description of a witness.
const (
	labelCommitted  = "committed, in this order"
	labelNoMoney    = "no money"
	labelLocked     = "locked by another transfer"
	labelNoMajority = "no majority"
	labelNoStart    = "left out, and the sender's balance at the start is unknown"
	labelCancelling = "cancel each other"
)

// describeWitness returns the passed finding that lists what became of each transfer in the execution which explains
// the output, as in "committed, in this order: line 2, 4; no money: line 3".
func describeWitness(ev *Evidence) finding.Finding {
	lines := map[string][]int{} // by label
	for i := range ev.Best.Steps {
		step := &ev.Best.Steps[i]
		label := labelOf(ev, step)
		lines[label] = append(lines[label], ev.Commands[step.ID].Line)
	}

	var parts []string
	labels := []string{labelCommitted, labelNoMoney, labelLocked, labelNoMajority, labelNoStart, labelCancelling}
	for _, label := range labels {
		if len(lines[label]) > 0 {
			parts = append(parts, label+": line "+sentence.FirstFew(lines[label], maxLinesInWitness, strconv.Itoa))
		}
	}

	f := finding.Pass(kindWitness).Want(onboth.OneExecution)
	f = f.Got("%d of %d transfers committed", len(lines[labelCommitted]), len(ev.Best.Steps))
	if cancelling := len(lines[labelCancelling]); cancelling > 0 {
		f = f.Got("%s, and %d cancel each other", f.Seen, cancelling)
	}
	f.Explain("%s", strings.Join(parts, "; "))
	return f
}

// labelOf says in words what became of a transfer in the execution that explains the output, such as "no money".
func labelOf(ev *Evidence, step *witness.Step) string {
	switch {
	case ev.Best.cancelling[step.ID]:
		return labelCancelling
	case step.Fate == witness.Committed:
		return labelCommitted
	case step.Fate == witness.NoMoney:
		return labelNoMoney
	case step.Fate == witness.WithoutReason && mayCommitLater(ev, ev.Best.Hypothesis, step.ID):
		return labelNoMajority
	case ev.UnknownStart[ev.Commands[step.ID].From]:
		return labelNoStart
	}
	return labelLocked
}
