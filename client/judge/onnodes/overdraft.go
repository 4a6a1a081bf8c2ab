package onnodes

import (
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// checkNoOverdraft checks that no balance is negative on any node, live or not. A balance that was already negative at
// the start of the set counts only if it has become lower.
func checkNoOverdraft(ev *Evidence) (findings []finding.Finding) {
	for _, node := range slices.Concat(ev.Index.NodesOfCluster...) {
		for _, item := range lists.First(overdrawnItems(ev.Set, node), finding.MaxListed) {
			balance := node.Balances[item]
			f := finding.Fail(finding.KindOverdraft).Want(">=0").Got("%d", balance).OnItem(item).OnNode(node.ID)
			f.Explain("item %d on %s: %d, want 0 or more", item, node.ID, balance)
			findings = append(findings, f)
		}
	}

	if len(findings) == 0 {
		return []finding.Finding{finding.Pass(finding.KindOverdraft).Want(">=0").Got(">=0").Titled("every item")}
	}
	return findings
}

// overdrawnItems returns the items that have become negative, or more negative, on a node during a set, ascending.
func overdrawnItems(set *record.Set, node *record.Node) (items []int64) {
	for item, balance := range node.Balances {
		if balance < min(startBalanceOn(set, node, item), 0) {
			items = append(items, item)
		}
	}

	slices.Sort(items)
	return items
}

// startBalanceOn returns the balance with which an item began a set on one node. If balances are kept from set to set,
// a node that lagged began with another balance than its cluster.
func startBalanceOn(set *record.Set, node *record.Node, item int64) int64 {
	if balance, lagged := set.Outdated[node.ID][item]; lagged {
		return balance
	}
	return set.StartBalance(item)
}
