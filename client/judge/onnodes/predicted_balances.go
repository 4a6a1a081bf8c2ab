package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// This file compares the final balance of each item (each account) on each node with a prediction. The oracle predicts,
// from the commands of a test set alone, which results a correct bank may give.
//
// The prediction is by node, and may allow several balances. For example, item 1 has 10, the set stops n3, and then
// commits a transfer of 3 from that item. The prediction is 7 on n1 and n2, and 10 on n3.
//
// A wrong balance fails, unless a problem of the run, such as a wait that has timed out, may be the reason. The finding
// is then unknown.

// checkPredictedBalances compares the balances that all nodes report with a prediction. That includes the nodes that
// are down, which must have kept their state.
func checkPredictedBalances(ev *Evidence, predicted *oracle.Expectation) (findings []finding.Finding) {
	for cluster, items := range itemsToCompare(ev, predicted) {
		var wrongItems []finding.Finding
		compared := 0
		for _, item := range items {
			wrong, count := compareWithPrediction(ev, predicted, cluster, item)
			compared += count
			if len(wrong) > 0 {
				wrongItems = append(wrongItems, unpredictedItem(ev, predicted, cluster, item, wrong))
			}
		}

		findings = append(findings, finding.Limit(wrongItems, "items with a wrong balance")...)
		if len(wrongItems) == 0 && compared > 0 {
			pass := finding.Pass(finding.KindPredictedBalance).Want("as predicted on every node").
				Got("%d balances", compared)
			findings = append(findings, pass.OnCluster(ev.Index.ClusterID(cluster)))
		}
	}
	return findings
}

// itemsToCompare returns the items of each cluster that the set names or that a node lists, in ascending order.
func itemsToCompare(ev *Evidence, predicted *oracle.Expectation) (itemsOfCluster [][]int64) {
	named := predicted.Items()
	for cluster, nodes := range ev.Index.NodesOfCluster {
		items := slices.Clone(named)
		for _, node := range nodes {
			items = slices.AppendSeq(items, maps.Keys(node.Balances))
		}

		items = slices.DeleteFunc(items, func(item int64) bool {
			owner, exists := ev.Index.OwnerAtEnd(item)
			return !exists || owner != cluster
		})
		slices.Sort(items)
		itemsOfCluster = append(itemsOfCluster, slices.Compact(items))
	}
	return itemsOfCluster
}

// compareWithPrediction compares an item on the nodes of its cluster with a prediction. It returns the balances that
// are not allowed, and the number of all balances that it could compare.
func compareWithPrediction(
	ev *Evidence, predicted *oracle.Expectation, cluster int, item int64,
) (wrong []finding.WrongBalance, compared int) {
	for _, node := range ev.Index.NodesOfCluster[cluster] {
		allowed, isPredicted := predicted.Balance(node.ID, item)
		hasReportedState := node.Complete()
		if !isPredicted || !hasReportedState || hasUncorrectedOldError(ev, node, item) {
			continue
		}

		compared++
		if got := ev.Index.Balance(node, item); !allowed.Contains(got) {
			wrong = append(wrong, finding.WrongBalance{Node: node.ID, Got: got, Allowed: allowed})
		}
	}
	return wrong, compared
}

// hasUncorrectedOldError reports whether a node's balance of an item may still include an error from an earlier set.
//
// If balances are kept from set to set, only the set in which an error happened should fail. Under the lenient rules,
// old errors are therefore taken out of the record, by comparing the node with other replicas. That cannot work for a
// node that may lag, because no other replica shows which balance the node should have.
func hasUncorrectedOldError(ev *Evidence, node *record.Node, item int64) bool {
	_, beganWithError := ev.Set.Deviations[node.ID][item]
	return beganWithError && ev.Index.Lenient() && !demandsOn(ev, node).Current
}

// unpredictedItem returns the finding for an item that has wrong balances on some nodes. The finding fails, except in
// two cases in which it is unknown:
//   - The cluster has lost its majority, because nodes have failed that no command has stopped.
//   - For each of the wrong nodes, a problem of the run may be the reason.
func unpredictedItem(
	ev *Evidence, predicted *oracle.Expectation, cluster int, item int64, wrong []finding.WrongBalance,
) finding.Finding {
	var details []string
	var excuses []*record.Problem
	for _, balance := range wrong {
		why := predicted.WhyBalance(balance.Node)
		detail := fmt.Sprintf("%s: want %s (%s), got %d", balance.Node, balance.Allowed, why, balance.Got)
		details = append(details, detail)
		excuses = append(excuses, ev.ExcusingProblem(cluster, ev.Index.Node(balance.Node))) // nil if there is none
	}

	lines := predicted.Lines(item)
	f := finding.UnpredictedBalances(item, wrong, lines)
	f.Difference = finding.Say("%s: want %s, got %d", wrong[0].Node, wrong[0].Allowed, wrong[0].Got)
	f.Explain("item %d on %s%s", item, strings.Join(details, "; "), finding.Touched(lines))

	switch allExcused := !slices.Contains(excuses, nil); {
	case ev.failedUnexpectedly(cluster):
		f.Verdict = result.Unknown
		f.Add("; but nodes of %s failed unexpectedly", ev.Index.ClusterID(cluster))
	case allExcused:
		f.MakeUnknownBecauseOf(excuses[0])
	}
	return f
}
