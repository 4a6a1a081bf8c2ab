package statement

import (
	"cmp"
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/record/blocking"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file enters into a ledger the balances that nodes have reported at the end of a set. The hard part is which
// transfers each balance must include:
//   - A node that is live and connected must have all of them.
//   - A node that failed after the third of five requests must have only the first three. So its balance counts as seen
//     just before the fourth.
//   - A node that may rightly lag is left out, unless a failed check names it.

// addCurrentNodes adds the balances of the nodes that must have all transfers at the end of the set.
func (r nodeReader) addCurrentNodes() {
	l := r.ledger
	for i := range l.set.Nodes {
		for item := range l.set.Nodes[i].Balances {
			l.account(item) // an item may be wrong that no command names
		}
	}

	current := make([][]*record.Node, len(l.index.NodesOfCluster))
	for cluster := range current {
		current[cluster] = slices.DeleteFunc(r.nodes.CurrentNodes(cluster), r.mayWaitToCatchUp)
	}
	someCheckFailed := l.hasFailed(onnodes.KindCommittedBalance, onnodes.KindAgreement, onnodes.KindState,
		finding.KindPredictedBalance)
	blamed := l.itemsOfFailedChecks()

	for _, a := range l.accounts {
		cluster, exists := l.index.OwnerAtEnd(a.item)
		_, disputedBefore := slices.BinarySearch(l.set.Disputed, a.item)
		excused := disputedBefore && !blamed[a.item] // an earlier set has failed for it
		if !exists || excused || !r.nodes.HasQuorum[cluster] {
			continue
		}

		r.addFinalBalances(a, current[cluster], someCheckFailed)
	}
}

// addFinalBalances adds the balances that some nodes have of one item at the end of the set. It also notes which
// transfers these nodes may rightly lack. inFailedCheck says whether a check of the balances has failed.
func (r nodeReader) addFinalBalances(a *account, nodes []*record.Node, inFailedCheck bool) {
	l := r.ledger
	somePrepared := false
	for _, n := range nodes {
		a.addNodeBalance(n.ID, seenAtEnd(l.index.Balance(n, a.item), inFailedCheck))
		_, beganBehind := l.set.Outdated[n.ID]
		a.mayLag = a.mayLag || beganBehind
		somePrepared = somePrepared || n.Prepared > 0
	}

	// Two-phase commit may block, and a transfer that is still prepared may be in the balance or not.
	for i, side := range a.sides {
		a.sides[i].mayWait = somePrepared && r.mayKeep(a.item, side.transfer).Prepared
	}
}

// mayWaitToCatchUp reports whether a node has come back under lenient rules, its cluster has committed nothing since,
// and it shows an earlier state of the cluster. The lenient rules let such a node wait for the next commit before it
// catches up. A check may still fail it, because some transfer should have committed since, but then the transfers that
// the node has missed are not to blame.
func (r nodeReader) mayWaitToCatchUp(n *record.Node) bool {
	l := r.ledger
	absences := r.timeline.Absences[n.ID]
	if absences == nil || !l.index.Lenient() {
		return false
	}

	cameBack := min(absences[len(absences)-1].To, len(l.requests))
	committedSince := slices.ContainsFunc(l.requests[cameBack:], func(t *request) bool {
		return t.timesToApply == once && slices.Contains(clustersOf(l.index, t), l.index.ClusterOfNode[n.ID])
	})
	return !committedSince && r.nodes.HasPastState(n)
}

// mayKeep returns whether the cluster of an item may rightly still have one of the item's transfers prepared, or hold
// its lock, at the end of the set.
func (r nodeReader) mayKeep(item int64, transfer *request) blocking.Allowance {
	cluster, _ := r.ledger.index.OwnerAtEnd(item)
	return r.nodes.MayKeep(cluster, transfer.call)
}

// addStoppedNodes adds the wrong balances of nodes that should have stopped applying transfers at some point of the
// set, because they failed or were cut off.
func (r nodeReader) addStoppedNodes() {
	for _, f := range r.ledger.unpredictedBalances() {
		for _, b := range f.Balances {
			r.addBalanceOfStoppedNode(r.ledger.account(f.Item), b.Node, b.Got)
		}
	}
}

// addBalanceOfStoppedNode adds a node's balance of an item, to be compared with the requests that came before the node
// stopped. It does nothing if that balance is entered already, or may be from an earlier set.
func (r nodeReader) addBalanceOfStoppedNode(a *account, node string, balance int64) {
	l := r.ledger
	applied := r.timeline.Applied[node]
	if applied.MayHaveOldState || a.balanceOn(node) != nil {
		return
	}
	if absences := r.timeline.Absences[node]; absences != nil && l.index.Lenient() {
		applied.AtLeast = min(applied.AtLeast, absences[0].From) // it need not have caught up
	}

	// A node that stopped after the item's last transfer must have the same balance as the nodes that went on.
	seen := r.seenAfterRequests(applied, balance)
	if lists.All(a.sides, func(side transferSide) bool { return side.dueAt() < seen.from }) {
		seen = failedAtEnd(balance)
	}
	a.addNodeBalance(node, seen)

	// The live nodes were added first, so this one may stand in the wrong place.
	shared := a.balanceOn(node)
	shared.nodes = lists.Intersection(topology.IDs(l.index.Topology.Nodes()), shared.nodes)
}

// seenAfterRequests returns a balance as seen on a node that has applied only the first requests of the set.
// If it has applied at least 3 and at most 5, the balance counts as seen from just before the fourth request was sent
// until just before the sixth was, or until the end of the set if there is no sixth.
func (r nodeReader) seenAfterRequests(applied indexed.AppliedRange, balance int64) seenBalance {
	s := failedAtEnd(balance)
	for i, later := range r.ledger.requests {
		if i >= applied.AtLeast {
			s.from = min(s.from, later.start-1)
		}
		if i >= applied.AtMost {
			s.until = min(s.until, later.start-1)
		}
	}
	return s
}

// addNodesWithImpossibleStates adds the balances of the nodes that may lag, but show a state that their cluster never
// had. Such a node does not just lag. So a live one is compared with the end of the set, and a failed one with the
// moment at which it failed.
func (r nodeReader) addNodesWithImpossibleStates() {
	l := r.ledger
	for _, f := range l.failed {
		n := l.index.Node(cmp.Or(f.Nodes...))
		if f.Kind != onnodes.KindState || n == nil {
			continue
		}

		for _, a := range l.accounts {
			cluster, exists := l.index.OwnerAtEnd(a.item)
			isInNodesCluster := exists && cluster == l.index.ClusterOfNode[n.ID]
			if !isInNodesCluster || a.balanceOn(n.ID) != nil {
				continue
			}

			balance := l.index.Balance(n, a.item)
			if l.index.LiveAndConnected(n.ID) {
				a.mayLag = true
				a.addNodeBalance(n.ID, failedAtEnd(balance))
			} else {
				r.addBalanceOfStoppedNode(a, n.ID, balance)
			}
		}
	}
}

// addBalancesOfLostCommits enters one wrong final balance into the ledger for each check that has found a committed
// transfer lost. It takes the check's first item, with its balance on the check's first node and on the others that
// agree. It notes that these nodes may lag, and skips an item for which the ledger already has a failed balance.
func (r nodeReader) addBalancesOfLostCommits() {
	l := r.ledger
	for _, f := range l.failed {
		if f.Kind != onnodes.KindLostCommit || f.Items == nil {
			continue
		}
		a := l.account(f.Items[0])
		if slices.ContainsFunc(a.seenBalances, func(s *seenBalance) bool { return s.inFailedCheck }) {
			continue
		}

		a.mayLag = true
		balance := l.index.Balance(l.index.Node(f.Nodes[0]), a.item)
		for _, id := range f.Nodes {
			if l.index.Balance(l.index.Node(id), a.item) == balance {
				a.addNodeBalance(id, failedAtEnd(balance))
			}
		}
	}
}
