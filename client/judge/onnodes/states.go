package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/states"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file checks the balances of the nodes that other checks pass over because they may lag. Such a node need not
// have every transfer, but it cannot have just any balances. For example, item 1 starts with 10, and pays 3 and
// afterwards 5. A node that lags may show 10, 7 or 2. It may not show 5, which would skip a log entry.
//
// Package replicas works out which transfers each node must and can have. Package states then searches for an execution
// that gives all nodes their balances.

// checkStatesOfAllNodes checks that one execution of the set explains the balances of all nodes, including the nodes
// that are down or lag. Each node must show a state that it could have reached in that execution.
//
// The checks of money and of agreement are simple cases of this rule. They run first, because they can name an item
// and a line.
func checkStatesOfAllNodes(ev *Evidence) (results finding.Results) {
	progression := ev.progression()

	// No execution has a commit without a majority. In a set with a prediction, the check of outcomes reports that.
	committedWithoutMajority := len(progression.CommittedWithoutMajority) > 0 && progression.FaultsExecuted()
	if committedWithoutMajority && ev.Predicted == nil {
		command := &progression.CommittedWithoutMajority[0].Command
		f := finding.NoWitness(finding.WithoutMajority).OnCommand(command)
		f.Explain("line %d %s is committed, but one of its clusters had no majority", command.Line, command.InWords())
		results.Add(f)
		return results
	}

	var observed observedStates
	for _, nodes := range ev.Index.NodesOfCluster {
		observed.addCluster(ev, nodes)
	}

	switch execution := progression.Explain(observed.toExplain); {
	case execution.Verdict == states.Impossible:
		results.Add(impossibleState(ev, execution.Nodes))
	case progression.SearchGaveUp(): // here or in an earlier check
		f := finding.NoWitness(finding.Unsettled)
		f.MakeUnknown("the search for an execution that gives all nodes their balances reached its limit of steps")
		results.Add(f)
	case execution.Verdict == states.Unknown: // an amount is too large to search with
		observed.unjudgedNodes += observed.searchedNodes
	}

	results.NotJudged(gap.States, observed.unjudgedNodes)
	results.NotJudged(gap.Foreign, observed.foreignBalances)
	results.Disputed = observed.disputedItems
	return results
}

// observedStates collects what the search for an execution has to explain, and counts what it has to leave out.
type observedStates struct {
	toExplain       []states.Node
	searchedNodes   int     // the nodes that have balances in toExplain
	unjudgedNodes   int     // the nodes whose state cannot be judged
	foreignBalances int     // the balances that nodes list for items of other clusters
	disputedItems   []int64 // the items that an earlier set has already failed for
}

// addCluster collects the final balances of one cluster's nodes that the search has to explain, and counts the nodes
// and balances that cannot be judged.
func (o *observedStates) addCluster(ev *Evidence, nodes []*record.Node) {
	progression := ev.progression()

	var lastCurrent *record.Node // the last node so far that must have all that the cluster has decided
	for _, node := range nodes {
		if !node.Complete() {
			o.unjudgedNodes += min(len(node.Balances), 1) // it counts only if it has reported some balance
			continue
		}

		demands := demandsOn(ev, node)
		changes := progression.ChangesOf(node, demands)
		o.foreignBalances += changes.ForeignItems
		o.disputedItems = lists.Merged(o.disputedItems, changes.Disputed)

		// Current nodes are usually equal, and the search needs only one of them.
		isDuplicate := demands.Current && lastCurrent != nil && maps.Equal(node.Balances, lastCurrent.Balances)
		if demands.Current {
			lastCurrent = node
		}

		// If balances are kept from set to set, a node that lags may rightly show a state of an earlier set.
		fromEarlierSet := progression.AsStateOfEarlierSet(node, demands)
		if isDuplicate || fromEarlierSet == states.Possible {
			continue
		}

		switch {
		case fromEarlierSet == states.Unknown && !progression.CanExplain(changes):
			o.unjudgedNodes++
		case len(changes.ItemGroups) > 0:
			o.toExplain = append(o.toExplain, changes.ItemGroups...)
			o.searchedNodes++
		}
	}
}

// impossibleState returns the failed finding for nodes whose balances no execution gives together.
func impossibleState(ev *Evidence, nodes []states.Node) finding.Finding {
	f := finding.Fail(KindState).Want(finding.OneExecution).Got("none")

	var descriptions []string
	var allItems []int64
	for _, node := range nodes {
		items := slices.Sorted(maps.Keys(node.Changes))
		balances := textfmt.List(lists.Map(items, func(item int64) string {
			balance := ev.Index.Balance(ev.Index.Node(node.ID), item)
			return fmt.Sprintf("item %s = %d", ev.Set.Topology.ItemName(item), balance)
		}), textfmt.MaxNamed)

		descriptions = append(descriptions, node.ID+" has "+balances)
		allItems = lists.Merged(allItems, items)
		f.Nodes = lists.Including(f.Nodes, node.ID)
	}

	f.Items = lists.First(allItems, finding.MaxListed)
	f.Lines = lists.First(linesOfTransfers(ev, allItems), finding.MaxListed)
	f.Explain("%s; no execution with these answers and faults gives that", strings.Join(descriptions, "; "))
	return f.Titled("%s", strings.Join(f.Nodes, ","))
}
