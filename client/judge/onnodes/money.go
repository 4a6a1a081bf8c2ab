package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file checks that no money has appeared or vanished: each item (each account) has changed by exactly the
// committed transfers. It turns the comparison in ev.changes into findings.
//
// For example, an item starts with 10, has paid 3 in a committed transfer, and ends with 3. Its wanted change is -3,
// and its actual change -7. That fails, unless a transfer of 4 without a known outcome explains the difference, and its
// receiver has the money.

// checkBalancesMatchCommits checks that each item, the sum of each cluster and the total of the bank have changed by
// exactly the committed transfers. Of each cluster, it looks at the up-to-date node that has applied most.
func checkBalancesMatchCommits(ev *Evidence) []finding.Finding {
	changes := &ev.changes

	// Count the transfers without an answer too, as far as the balances show that they have committed.
	wanted := maps.Clone(changes.wanted)
	for _, call := range changes.alsoCommitted {
		addTransfer(ev, wanted, call)
	}

	if changes.verdict != result.Pass {
		return append(wrongItems(ev), checkSums(ev, wanted)...)
	}

	pass := finding.Pass(KindCommittedBalance).Want("what committed transfers give").Got("the same").
		Titled("every item")
	if len(changes.alsoCommitted) > 0 {
		commandText := func(call *record.Call) string { return call.Command.InWords() }
		pass.Explain("if these transfers with unknown outcome committed: %s",
			textfmt.List(lists.Map(changes.alsoCommitted, commandText), finding.MaxListed))
	}

	// An item that still differs includes one side of an undecided transfer. The sums are not final then.
	stillDiffers := func(item int64) bool { return changes.actual[item] != wanted[item] }
	if slices.ContainsFunc(changes.differing, stillDiffers) {
		return []finding.Finding{pass}
	}
	return append([]finding.Finding{pass}, checkSums(ev, wanted)...)
}

// wrongItems returns a finding for each of the first items that differ from the committed transfers, and one finding
// that counts the others.
func wrongItems(ev *Evidence) (findings []finding.Finding) {
	changes := &ev.changes
	for _, item := range lists.First(changes.differing, finding.MaxListed) {
		findings = append(findings, wrongItem(ev, item))
	}

	if omitted := len(changes.differing) - len(findings); omitted > 0 {
		more := finding.Finding{Kind: KindCommittedBalance, Verdict: changes.verdict, Omitted: omitted}
		more.Explain("%d more of %d items do not match the committed transfers", omitted, len(changes.items))
		findings = append(findings, more.Got("%d", omitted).Titled("more items"))
	}
	return findings
}

// wrongItem returns the finding for an item whose balance differs from the committed transfers.
func wrongItem(ev *Evidence, item int64) finding.Finding {
	cluster, _ := ev.Index.OwnerAtEnd(item)
	node := ev.MostAdvanced[cluster]
	start, change := ev.Set.StartBalance(item), ev.changes.wanted[item]
	want := start + change + ev.prepared[cluster].change[item] // a balance includes what is only prepared
	got := ev.Index.Balance(node, item)

	f := finding.Finding{Kind: KindCommittedBalance, Verdict: ev.changes.verdict}.OnItem(item)
	f = f.Want("%d", want).Got("%d", got)
	f.Rule = "every balance matches the committed transfers, each applied exactly once on both sides"
	f.Difference = finding.Say("item %d on %s: want %d, got %d", item, node.ID, want, got)

	f.Explain("item %d on %s, want %d (%d at the start, %+d by committed transfers)",
		item, balancesByNode(ev, cluster, item), want, start, change)
	if f.Verdict == result.Unknown {
		f.Add("; %s", ev.changes.whyUnknown)
	} else if lowest, highest := possibleChange(ev, item); lowest < highest {
		f.Add(", or %d to %d with transfers of unknown outcome, which must be applied on both sides or on neither",
			start+lowest, start+highest)
	}

	lines := linesOfTransfers(ev, []int64{item})
	f.Add(": balances must match the committed transfers%s", finding.Touched(lines))
	f.Lines = lists.First(lines, finding.MaxListed)
	return f
}

// linesOfTransfers returns the lines of all transfers that name one of the items, which must be ascending.
func linesOfTransfers(ev *Evidence, items []int64) []int {
	const firstCall = 0
	return linesOfCalls(ev.Set, ev.Index.TransfersOf(items, firstCall))
}

// balancesByNode lists the balances of an item on the current nodes of a cluster, as in "n1,n2: 9; n3: 7".
func balancesByNode(ev *Evidence, cluster int, item int64) string {
	balanceOn := func(node *record.Node) int64 { return ev.Index.Balance(node, item) }

	var parts []string
	for _, nodes := range lists.GroupBy(ev.CurrentNodes(cluster), balanceOn) {
		parts = append(parts, fmt.Sprintf("%s: %d", strings.Join(idsOf(nodes), ","), balanceOn(nodes[0])))
	}
	return strings.Join(parts, "; ")
}
