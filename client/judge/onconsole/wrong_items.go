package onconsole

import (
	"slices"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file finds single items whose balance is wrong in the output of a student's program. If no correct execution
// explains a group of items that transfers connect, the clearest report names one item: "item 1 is 8, want 7". So each
// balance alone is compared with the values that the oracle's prediction allows.
//
// The prediction is stricter than the rules in three cases, which are marked below. Nothing is reported in these cases.

// itemsWrongByThemselves returns a failed finding for each item of a group whose balance the prediction rules out,
// whatever the other items have.
func itemsWrongByThemselves(ev *Evidence, group *witness.Problem) (findings []finding.Finding) {
	hypothesis := ev.Best.Hypothesis

	// The prediction does not know that a transfer without a majority may commit once there is one.
	mayCommitLate := func(transfer witness.Transfer) bool {
		return transfer.Required != witness.LeaveOut && mayCommitLater(ev, hypothesis, transfer.ID)
	}
	// Nor that the lock of a blocked transfer may hold up others.
	isHeldUp := func(transfer witness.Transfer) bool { return ev.Best.blocked.mayHoldUp(ev, transfer.ID) }
	if slices.ContainsFunc(group.Transfers, mayCommitLate) || slices.ContainsFunc(group.Transfers, isHeldUp) {
		return nil
	}

	nodesToCompare := map[int64][]string{} // by item
	for i := range group.Observations {
		observation := &group.Observations[i]

		// Nor does the prediction know that, under the lenient rules, a node that lags may show a transfer that is only
		// prepared.
		wasEverLive := observation.UntilPhase > 0
		mayShowPrepared := observation.MayIncludePrepared && wasEverLive && ev.Index.Lenient()
		if !isOfReplica(observation) || mayShowPrepared {
			continue
		}
		for _, balance := range observation.Balances {
			nodesToCompare[balance.Item] = append(nodesToCompare[balance.Item], hypothesis.ReplicaOf(observation).ID)
		}
	}

	for _, item := range group.Items() {
		if wrong := unpredictedBalances(ev, item, nodesToCompare[item]); len(wrong) > 0 {
			findings = append(findings, wrongItem(ev, item, wrong))
		}
	}
	return findings
}

// unpredictedBalances returns the balances that some nodes have printed for an item, and that the prediction rules out.
func unpredictedBalances(ev *Evidence, item int64, nodes []string) (wrong []finding.WrongBalance) {
	for _, node := range nodes {
		printed := ev.Printed[item][node]
		allowed, isPredicted := ev.AllowedBalances(node, item)
		if printed != nil && isPredicted && !allowed.Contains(printed.Balance) {
			wrong = append(wrong, finding.WrongBalance{Node: node, Got: printed.Balance, Allowed: allowed})
		}
	}
	return wrong
}

// wrongItem returns the failed finding for an item with wrong balances. It quotes the line that shows the first of
// them.
func wrongItem(ev *Evidence, item int64, wrong []finding.WrongBalance) finding.Finding {
	lines := ev.Oracle.Lines(item) // of the transfers that name the item
	f := finding.UnpredictedBalances(item, wrong, lines)
	firstNode, firstWant := wrong[0].Node, f.Balances[0].Want

	// If all live nodes have the same wrong balance, the mistake is in the transfers, and not in the replication.
	isOnLiveNode := firstNode == unnamedNode || len(lists.Intersection(f.Nodes, ev.NodesThatMustShow(item))) > 0
	if isOnLiveNode && liveNodesAgree(ev, item) {
		f.Rule = "a transfer is committed exactly if its sender has the money; " +
			"then it changes both balances by its amount, once"
	}

	f.Explain("item %s is %s", ev.Set.Topology.ItemName(item), f.Seen)
	if firstNode != unnamedNode {
		f.Add(" on %s", strings.Join(f.Nodes, " "))
	}
	f.Add(", want %s", firstWant)
	wantsAnother := func(balance result.NodeBalance) bool { return balance.Want != firstWant }
	if slices.ContainsFunc(f.Balances, wantsAnother) { // as for a node that was stopped earlier
		f.Add(" on %s", firstNode)
	}

	f.Quote = finding.QuotedLine(ev.Printed[item][firstNode])

	// The detail says what each node should have applied, and then which lines touch the item.
	f.Detail = finding.Say("%s", finding.Touched(lines))
	if reasons := slices.Compact(lists.Map(f.Nodes, ev.Oracle.WhyBalance)); len(reasons) > 0 {
		f.Detail = finding.Say("\n%s%s", strings.Join(reasons, "; "), f.Detail)
	}
	return f
}

// liveNodesAgree reports whether the nodes that must show the final balance of an item agree, as far as they have
// printed it.
func liveNodesAgree(ev *Evidence, item int64) bool {
	var balances []int64
	for _, node := range ev.NodesThatMustShow(item) {
		if printed := ev.Printed[item][node]; printed != nil {
			balances = lists.Including(balances, printed.Balance)
		}
	}
	return len(balances) <= 1
}
