package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/result"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/record"
)

// This file checks that no money has appeared or vanished: each item (each account) has changed by exactly the
// committed transfers, and so have the sums. The most advanced node of a cluster is the one that has applied most log
// entries, among those that must be up to date. It stands for its cluster here.
//
// The comparison itself is in ev.changes. It has, by item, the wanted change from the transfers that were answered as
// committed, and the actual change. If an item starts with 10, has paid 3 and ends with 3, these are -3 and -7. That
// still passes if a transfer of 4 without a known outcome explains the difference on both its sides;
// ev.changes.alsoCommitted then lists that transfer.

// checkBalancesMatchCommits checks that each item, the sum of each cluster and the total of the bank have changed by
// exactly the committed transfers. It looks at the most advanced node of each cluster.
func checkBalancesMatchCommits(ev *Evidence) []finding.Finding {
	changes := &ev.changes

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
		commandText := func(call *record.Call) string { return call.Command.Text }
		pass.Explain("if these transfers with unknown outcome committed: %s",
			sentence.FirstFew(changes.alsoCommitted, finding.MaxListed, commandText))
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
	f.Add(": balances must match the committed transfers%s", sentence.Touched(lines))
	f.Lines = lists.First(lines, finding.MaxListed)
	return f
}

// linesOfTransfers returns the lines of all transfers that name one of the items, which must be ascending.
func linesOfTransfers(ev *Evidence, items []int64) []int {
	return linesOfCalls(ev.Set, ev.Index.TransfersOf(items, 0))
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

// checkSums checks the sum of each cluster's balances, and the total of the bank. wanted has, by item, the change that
// the transfers give.
func checkSums(ev *Evidence, wanted map[int64]int64) (findings []finding.Finding) {
	start := sumsAtStart(ev)
	wantedChange, actualChange := sumByCluster(ev, wanted), sumByCluster(ev, ev.changes.actual)

	var wantTotal, gotTotal int64
	for cluster, node := range ev.MostAdvanced {
		if node == nil {
			continue
		}

		want, got := start[cluster]+wantedChange[cluster], start[cluster]+actualChange[cluster]
		wantTotal += want
		gotTotal += got

		id := ev.Index.ClusterID(cluster)
		findings = append(findings, checkSum(ev, want, got, "the items of "+id, " on "+node.ID).OnCluster(id))
	}

	allClustersAnswered := !slices.Contains(ev.MostAdvanced, nil)
	if allClustersAnswered && len(ev.MostAdvanced) > 1 {
		findings = append(findings, checkSum(ev, wantTotal, gotTotal, "all balances", "").Titled("total"))
	}
	return findings
}

// checkSum compares one sum of balances with the wanted sum. The message begins "<what> add up to <got><where>".
func checkSum(ev *Evidence, want, got int64, what, where string) finding.Finding {
	f := finding.Pass(onboth.KindTotal).Want("%d", want).Got("%d", got)
	undecidable := ev.changes.verdict == result.Unknown
	if want == got {
		if undecidable {
			f.MakeUnknown("%s", ev.changes.whyUnknown)
		}
		return f
	}

	f.Verdict = result.Fail
	f.Explain("%s add up to %d%s, want %d (%+d): invariant money, "+
		"balances with every committed transfer counted on both sides add up to the initial total",
		what, got, where, want, got-want)
	if undecidable {
		f.Verdict = result.Unknown
		f.Add("; %s", ev.changes.whyUnknown)
	}
	return f
}

// sumByCluster adds up amounts by the cluster that has their item at the end of the set.
func sumByCluster(ev *Evidence, amounts map[int64]int64) []int64 {
	sums := make([]int64, len(ev.Set.Topology.Clusters))
	for item, amount := range amounts {
		if cluster, exists := ev.Index.OwnerAtEnd(item); exists {
			sums[cluster] += amount
		}
	}
	return sums
}

// sumsAtStart returns, by cluster, how much money its items had at the start of the set. An item that has moved counts
// for the cluster that has it at the end.
func sumsAtStart(ev *Evidence) []int64 {
	bank := ev.Set.Topology

	// A bank can have millions of items, so give each the usual balance, and add only the differences from it.
	extra := map[int64]int64{}
	for item, balance := range bank.Balances {
		extra[item] = balance - bank.InitialBalance
	}
	for item, balance := range ev.Set.StartBalances {
		extra[item] = balance - bank.InitialBalance
	}

	sums := sumByCluster(ev, extra)
	for _, items := range bank.Items.Ranges {
		sums[items.Cluster] += bank.InitialBalance * (items.Last - items.First + 1)
	}
	for _, item := range ev.Index.Owners.Moved() {
		firstOwner, _ := bank.Items.Cluster(item)
		lastOwner, _ := ev.Index.OwnerAtEnd(item)
		sums[firstOwner] -= bank.InitialBalance
		sums[lastOwner] += bank.InitialBalance
	}
	for cluster := range sums {
		sums[cluster] += ev.Set.OmittedGain[cluster] // of the items that an abridged record leaves out
	}
	return sums
}
