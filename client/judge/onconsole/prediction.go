package onconsole

import (
	"math"

	"paxbank/client/judge/oracle"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file compares single balances with the prediction of the oracle, which says what a correct bank may show. The
// balances are those that a console has printed for items.
//
// For example, item 1 starts with 10 and pays 3. A node that is up to date must show 7, and one that was stopped on the
// way may show 7 or 10. Whether several balances fit together is not checked here.

// Predict returns the oracle's prediction for a set that ran on a console. It allows for not knowing who has led.
func Predict(set *record.Set) (*oracle.Expectation, error) {
	unknownStart := map[int64]oracle.Values{}
	for _, item := range set.Console.Open { // the items whose balance at the start is not known
		unknownStart[item] = oracle.Values{Hi: math.MaxInt64} // any balance from 0 up
	}

	return oracle.Expect(&set.Set, set.Topology, oracle.Options{
		Order:        set.Order,
		Semantics:    set.Semantics,
		NoLockAborts: set.Rules.NoLockAborts,
		Unsupervised: true,

		Kept:     set.StartBalances != nil,
		Start:    set.StartBalances,
		May:      unknownStart,
		Outdated: set.Outdated,
		Down:     set.Down,
	})
}

// AllowedBalances returns the final balances that the prediction allows for an item on a node. For unnamedNode, it
// returns the balances of a node that is live and has caught up. isPredicted is false if the prediction says nothing.
func (ev *Evidence) AllowedBalances(node string, item int64) (allowed oracle.Values, isPredicted bool) {
	if node != unnamedNode {
		return ev.Oracle.Balance(node, item)
	}

	var candidates []string
	if isSolved := ev.Best != nil; isSolved {
		candidates = ev.NodesThatMustShow(item)
	} else {
		candidates = nodesCertainlyUpToDate(ev, item)
	}

	for _, candidate := range candidates {
		if allowed, isPredicted = ev.Oracle.Balance(candidate, item); isPredicted {
			break
		}
	}
	return allowed, isPredicted
}

// nodesCertainlyUpToDate returns the nodes of an item's cluster that are live and have caught up, no matter which
// nodes were the leaders.
func nodesCertainlyUpToDate(ev *Evidence, item int64) []string {
	cluster, known := ev.Oracle.Cluster(item)
	if !known {
		return nil
	}

	return lists.Filtered(topology.IDs(ev.Set.Topology.Clusters[cluster].Nodes), func(node string) bool {
		return isCertainlyUpToDate(ev.Oracle, node)
	})
}

// isCertainlyUpToDate reports whether a node is live and has caught up, no matter which nodes were the leaders.
func isCertainlyUpToDate(predicted *oracle.Expectation, node string) bool {
	live, certain := predicted.Live(node)
	return live && certain && !predicted.Behind(node)
}

// CountPrintedBalances counts how many of the balances that a console has printed are allowed by the prediction, and
// how many are not. It looks at each balance alone.
func CountPrintedBalances(set *record.Set) (right, wrong int) {
	ev, err := gatherEvidence(set)
	if err != nil {
		return 0, 0
	}

	for _, printed := range ev.allPrinted {
		switch allowed, isPredicted := ev.AllowedBalances(printed.Node, printed.Item); {
		case !isPredicted: // neither right nor wrong
		case allowed.Contains(printed.Balance):
			right++
		default:
			wrong++
		}
	}
	return right, wrong
}
