package expect

import (
	"strconv"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file checks the rows of the expected file against what a student's own program, a console, has printed. A
// console shows only balances, and perhaps views, which are reports of elections.
//
// A set may have several right results. If a row wants 7, the console prints 10, and a correct bank may give either,
// the row is excused and earns its points. That needs two things:
//
//  1. Some correct execution explains the whole output. That search has run before, and Evidence.Best is its result.
//  2. Some correct execution meets the row, so that a mistaken row is not excused. [Feasibility] searches for it.

// OnConsole returns one finding for each row, for a set that ran on a console. The rows must be ones that
// [CanBeChecked].
func OnConsole(ev *onconsole.Evidence, rows []testset.Expectation) (findings []finding.Finding) {
	feasibility := NewFeasibility(ev.Set, ev.Oracle)
	for i := range rows {
		findings = append(findings, judgings[rows[i].Check].onConsole(ev, &rows[i], feasibility))
	}
	return findings
}

// comparePrintedViews checks a row about the number of views against what a console has printed.
func comparePrintedViews(ev *onconsole.Evidence, row *testset.Expectation, _ *Feasibility) finding.Finding {
	f := compareViews(ev.Set, row).Because(result.AnswersMissing)
	if f.Verdict == result.Fail && len(ev.Set.Views) == 0 {
		// The console may print its views in a form that paxbank does not know.
		f.MakeUnknown("no new-view message was found, expected %s", row.Expected)
	}
	return f
}

// comparePrintedBalance checks a row about an item's balance against what a console has printed.
func comparePrintedBalance(ev *onconsole.Evidence, row *testset.Expectation, feasibility *Feasibility) finding.Finding {
	printed, silentNodes := printedBalances(ev, row)

	f := newFinding(row).Because(result.BalancesMissing)
	var values []string
	hasOtherRightResult := false
	for _, balance := range printed {
		values = lists.Including(values, strconv.FormatInt(balance.Balance, 10))
		switch {
		case row.Holds(float64(balance.Balance)): // it meets the row
		case bothAreAllowed(ev, row, balance):
			hasOtherRightResult = true
		default:
			miss(&f, "%d", balance.Balance)
			f.Quote = finding.QuotedLine(balance)
		}
	}
	f = f.Got("%s", strings.Join(values, ", "))
	f.Remark = hasOtherRightResult // a remark is a finding that is shown although it has not failed

	item := ev.Set.Topology.ItemName(row.Item)
	searchGaveUp := len(ev.Best.OutOfSteps) > 0
	switch {
	case f.Verdict == result.Fail:
		if feasibility.rulesOut(row) {
			feasibility.markRowAsWrong(&f)
		}
	case len(printed) == 0:
		f.MakeUnknown("no balance of item %s was found", item)
	case len(silentNodes) > 0:
		f.MakeUnknown("no balance of item %s was found on %s", item, strings.Join(silentNodes, " "))
	case hasOtherRightResult && searchGaveUp:
		f.MakeUnknown("%s: expected %s, got %s; no execution that explains it was found", f.About, row.Expected, f.Seen)
	case hasOtherRightResult:
		// Fail the row first. It becomes a passing remark again if some correct execution meets the row.
		f.Remark = false
		miss(&f, "%s", f.Seen)
		excuseIfMeetable(&f, feasibility.search(row))
	}
	return f
}

// printedBalances returns the balances that a console has printed for the item and the nodes of a row. silentNodes are
// the nodes for which it should have printed one, and has not.
func printedBalances(
	ev *onconsole.Evidence, row *testset.Expectation,
) (printed []*record.Printed, silentNodes []string) {
	nodes := ev.NodesThatMustShow(row.Item)
	if row.Node != "" {
		nodes = []string{row.Node}
	}

	byNode := ev.Printed[row.Item]
	for _, node := range nodes {
		if balance := byNode[node]; balance != nil {
			printed = append(printed, balance)
		} else {
			silentNodes = append(silentNodes, node)
		}
	}

	// Some consoles print an item only once for its cluster, with or without the name of a node.
	if unnamed := byNode[""]; unnamed != nil {
		return append(printed, unnamed), nil
	}
	if ev.Set.Console.OneReplica {
		return printed, nil
	}
	return printed, silentNodes
}

// bothAreAllowed reports whether the prediction allows a printed balance, and also allows a balance that meets a row.
// It is false if any part of the console's output is known to be wrong.
func bothAreAllowed(ev *onconsole.Evidence, row *testset.Expectation, printed *record.Printed) bool {
	allowed, isPredicted := ev.AllowedBalances(printed.Node, row.Item)
	outputIsWrong := len(ev.Best.Refuted) > 0
	if !isPredicted || outputIsWrong {
		return false
	}
	return allowed.Contains(printed.Balance) && someValueMeets(row, allowed)
}
