package onnodes

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/gap"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/replicas"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/states"
	"paxbank/client/record"
)

// This file checks the balances of the nodes that other checks pass over because they may lag. Such a node need not
// have every transfer, but it cannot have just any balances. For example, item (account) 1 starts with 10, and pays 3
// and afterwards 5. A node that lags may show 10, 7 or 2. It may not show 5, which would skip a log entry.
//
// Package states does the search, and says Possible, Impossible, or TooMany if it gives up. ev.progression() knows
// which transfers each node must and can have. Its method ChangesOf describes a node for the search, given a standing,
// which is what can be demanded of that node. Its method AsStateOfEarlierSet says whether the node shows a state of an
// earlier test set. A node is current if it must have applied all that its cluster has committed.

// checkStatesOfAllNodes checks that one execution of the set explains the balances of all nodes, including the nodes
// that are down or lag. Each node must show a state that it could have reached in that execution.
//
// The checks of money and of agreement are simple cases of this rule. They run first, because they can name an item
// and a line.
func checkStatesOfAllNodes(ev *Evidence) (results finding.Results) {
	progression := ev.progression()

	// CommittedWithoutMajority are the commits without a majority. Where the oracle has predicted the set, they are
	// judged already.
	if ev.Predicted == nil && len(progression.CommittedWithoutMajority) > 0 && progression.FaultsExecuted() {
		command := &progression.CommittedWithoutMajority[0].Command
		f := onboth.NoWitness(onboth.WithoutMajority).OnCommand(command)
		f.Explain("line %d %s is committed, but one of its clusters had no majority", command.Line, command.Text)
		results.Add(f)
		return results
	}

	var observed observedStates
	for _, nodes := range ev.Index.NodesOfCluster {
		observed.addCluster(ev, nodes)
	}

	switch execution := states.Explain(progression.Transfers, observed.toExplain); execution.Verdict {
	case states.Impossible:
		results.Add(impossibleState(ev, execution.Nodes))
	case states.TooMany:
		observed.undecidedNodes += observed.searchedNodes
	}

	results.NotJudged(gap.States, observed.undecidedNodes)
	results.NotJudged(gap.Foreign, observed.foreignBalances)
	results.Disputed = observed.disputedItems
	return results
}

// observedStates collects what the search for an execution has to explain, and counts what it has to leave out.
type observedStates struct {
	toExplain       []states.Node
	searchedNodes   int     // the nodes that have balances in toExplain
	undecidedNodes  int     // the nodes whose state cannot be judged
	foreignBalances int     // the balances that nodes list for items of other clusters
	disputedItems   []int64 // the items that an earlier set has already failed for
}

// addCluster collects the final balances of one cluster's nodes that a search still has to explain. It skips an
// up-to-date node that equals the one before, and a node that rightly shows an earlier set's state. It counts the nodes
// and balances that cannot be judged.
func (o *observedStates) addCluster(ev *Evidence, nodes []*record.Node) {
	progression := ev.progression()

	var lastCurrent *record.Node
	for _, node := range nodes {
		if !node.Complete() {
			o.undecidedNodes += min(len(node.Balances), 1) // it counts only if it has shown something
			continue
		}

		standing := standingOf(ev, node)
		shown := progression.ChangesOf(node, standing)
		o.foreignBalances += shown.ForeignItems
		o.disputedItems = lists.Merged(o.disputedItems, shown.Disputed)

		isDuplicate := standing.Current && lastCurrent != nil && maps.Equal(node.Balances, lastCurrent.Balances)
		if standing.Current {
			lastCurrent = node
		}

		switch fromEarlierSet := progression.AsStateOfEarlierSet(node, standing); {
		case isDuplicate, fromEarlierSet == states.Possible: // it is explained already
		case fromEarlierSet == states.TooMany && !progression.Possible(shown):
			o.undecidedNodes++
		case len(shown.Parts) > 0:
			o.toExplain = append(o.toExplain, shown.Parts...)
			o.searchedNodes++
		}
	}
}

// impossibleState returns the failed finding for nodes whose balances no execution gives together.
func impossibleState(ev *Evidence, nodes []states.Node) finding.Finding {
	f := finding.Fail(KindState).Want(onboth.OneExecution).Got("none")

	var descriptions []string
	var allItems []int64
	for _, node := range nodes {
		items := slices.Sorted(maps.Keys(node.Changes))
		balances := sentence.FirstFew(items, sentence.MaxNamed, func(item int64) string {
			balance := ev.Index.Balance(ev.Index.Node(node.ID), item)
			return fmt.Sprintf("item %s = %d", ev.Set.Topology.ItemName(item), balance)
		})

		descriptions = append(descriptions, node.ID+" has "+balances)
		allItems = lists.Merged(allItems, items)
		f.Nodes = lists.Including(f.Nodes, node.ID)
	}

	f.Items = lists.First(allItems, finding.MaxListed)
	f.Lines = lists.First(linesOfTransfers(ev, allItems), finding.MaxListed)
	f.Explain("%s; no execution with these answers and faults gives that", strings.Join(descriptions, "; "))
	return f.Titled("%s", strings.Join(f.Nodes, ","))
}

// standingOf returns what a node's final balances must meet. The node must have all that its cluster has decided if the
// cluster has a quorum, the node had to catch up, and no problem of the run got in its way. Otherwise it may lag.
func standingOf(ev *Evidence, node *record.Node) replicas.Demands {
	cluster := ev.Index.ClusterOfNode[node.ID]
	hadEnoughTime := ev.ExcusingProblem(cluster, node) == nil

	standing := laggingStanding(node)
	if hadEnoughTime && ev.HasQuorum[cluster] && ev.mustBeCurrent(node) {
		standing = currentStanding(ev, node)
	}

	standing.FaultsWereExecuted = ev.progression().FaultsExecuted() // it has nothing that was sent while it was away
	standing.HadTimeToCatchUp = hadEnoughTime                       // it has all that was finished while it was reachable
	return standing
}

// laggingStanding returns the demands on a node that may have stopped anywhere in its cluster's log. It may lack any
// transfer, and may have any as only prepared, unless its status and log rule that out.
func laggingStanding(node *record.Node) replicas.Demands {
	mayBePrepared := lists.Lazy(func() bool { return mayHavePrepared(node) })
	return replicas.Demands{Undecided: func(int) bool { return mayBePrepared() }}
}

// currentStanding returns the demands on a node that must have all that its cluster has decided. It may also have a
// transfer as only prepared, if it reports prepared transfers or its cluster may still await that decision.
func currentStanding(ev *Evidence, node *record.Node) replicas.Demands {
	cluster := ev.Index.ClusterOfNode[node.ID]
	mayBePrepared := lists.Lazy(func() bool { return mayHavePrepared(node) })

	mayBeUndecided := func(transfer int) bool {
		if node.Prepared > 0 {
			return true
		}
		return mayAwaitDecision(ev, cluster, ev.progression().Call(transfer)) && mayBePrepared()
	}
	return replicas.Demands{Current: true, Undecided: mayBeUndecided}
}
