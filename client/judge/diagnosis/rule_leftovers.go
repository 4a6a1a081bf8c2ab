package diagnosis

import (
	"slices"

	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains leftovers: the locks, undo records and prepared transfers that a node still has when all transfers
// should have finished. Say a transfer from item 1 is aborted, and n1 ends the set with item 1 locked. The mistake is
// then that a lock is never released, unless the cluster has had no leader that could release it.

func init() { register(rule{name: "leftovers", rank: rankLeftovers, find: findLeftovers}) }

// findLeftovers returns an explanation for each node with leftovers. known has the mistakes that earlier rules have
// found. It skips the nodes whose leftovers follow from a missing leader or a missing abort.
func findLeftovers(e *evidence, known *theory) (found []explanation) {
	for _, id := range nodesWithLeftovers(e) {
		n := e.index.Node(id)
		waitsForLeader := slices.ContainsFunc(e.set.Problems, func(p record.Problem) bool {
			return showsLeaderlessToTheEnd(e, &p, e.clusterOf(id))
		})
		waitsForAbort := known.has(noAbort) && slices.Contains(known.explanationOf(noAbort).leftoversOn, id)
		if n == nil || waitsForLeader || waitsForAbort {
			continue
		}

		expl := explanation{mistake: mistakeOfLeftovers(e, known, n), nodes: []string{id}, leftoversOn: []string{id}}
		for _, lock := range n.LockTable {
			expl.items = append(expl.items, lock.Item)
		}
		found = append(found, expl)
	}
	return found
}

// mistakeOfLeftovers returns the mistake that the leftovers on a node show. It is the first that applies of:
//   - The node keeps the debit of an aborted transfer, if it is blamed for that already.
//   - A transfer is never finished, if more than locks is left after mid-flight faults.
//   - A lock is never released, if the node has locks.
//   - Finished transfers leave records behind.
func mistakeOfLeftovers(e *evidence, known *theory, n *record.Node) *mistake {
	if expl := known.explanationOf(keepsAbortedDebit); expl != nil && slices.Contains(expl.nodes, n.ID) {
		return keepsAbortedDebit // the same transfer was never undone
	}

	// A lock alone does not show that a transfer is still open.
	onlyLocks := lists.All(e.failedChecks(onnodes.KindCleanEnd), func(i int) bool {
		return e.findings[i].Leftover == onnodes.LeftLocks
	})
	switch {
	case e.hasMidflightFaults() && !onlyLocks:
		return neverFinished
	case n.Locks > 0:
		return lockNotReleased
	}
	return leftBehind
}

// nodesWithLeftovers returns the nodes on which a check has found locks or records that should be gone.
func nodesWithLeftovers(e *evidence) (nodes []string) {
	for _, i := range e.open {
		if check := &e.findings[i]; check.Kind == onnodes.KindCleanEnd {
			nodes = lists.Including(nodes, check.Node)
		}
	}
	return nodes
}

// showsLeaderlessToTheEnd reports whether a problem is a wait for a leader of a cluster that has timed out by the
// bank's fault, and the cluster still has no leader at the end of the set. Only a leader can clear leftovers.
func showsLeaderlessToTheEnd(e *evidence, problem *record.Problem, cluster int) bool {
	isWaitForLeader := problem.Kind == record.NoLeader && slices.Contains(problem.Clusters, e.clusterID(cluster))
	endsWithLeader := slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		return n.Live && n.Ready
	})
	return isWaitForLeader && stalledWhileResponsive(*problem) && !endsWithLeader
}
