package onnodes

import (
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
)

// This file checks the sum of each cluster's balances, and the total of the bank. For example, two clusters start with
// 30,000 each, and a transfer of 5 from c1 to c2 commits. They must end with 29,995 and 30,005. A bank that has lost
// the credit fails for the sum of c2 and for the total.

// checkSums checks the sum of each cluster's balances, and the total of the bank. wanted has, by item, the change that
// the transfers give.
func checkSums(ev *Evidence, wanted map[int64]int64) (findings []finding.Finding) {
	start := sumsAtStart(ev)
	wantedChange, actualChange := sumByCluster(ev, wanted), sumByCluster(ev, ev.changes.actual)

	var wantTotal, gotTotal int64
	for cluster, node := range ev.MostAdvanced {
		if node == nil { // no node of the cluster has to be up to date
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
	// If it is not known which transfers have committed, the wanted sum is only a guess.
	wantIsUncertain := ev.changes.verdict == result.Unknown

	if want == got {
		f := finding.Pass(finding.KindTotal).Want("%d", want).Got("%d", got)
		if wantIsUncertain {
			f.MakeUnknown("%s", ev.changes.whyUnknown)
		}
		return f
	}

	f := finding.Fail(finding.KindTotal).Want("%d", want).Got("%d", got)
	f.Explain("%s add up to %d%s, want %d (%+d), with every committed transfer counted on both sides",
		what, got, where, want, got-want)
	if wantIsUncertain {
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
