package causes

import (
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found.
//
// This rule is about leftovers: the locks, undo records and prepared transfers that a node still has when all transfers
// should have finished.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "leftovers", rank: rankLeftovers, find: findLeftovers}) }

// findLeftovers explains the locks and records of transfers that remain on live nodes at the end of the set.
func findLeftovers(e *evidence, known *theory) (found []explanation) {
	for _, id := range nodesWithLeftovers(e) {
		n := e.index.Node(id)
		waitsForLeader := slices.ContainsFunc(e.set.Problems, func(p record.Problem) bool {
			return leavesLeaderless(e, &p, id)
		})
		waitsForAbort := known.has(noAbort) && slices.Contains(known.explanationOf(noAbort).leftoversOn, id)
		if n == nil || waitsForLeader || waitsForAbort {
			continue
		}

		x := explanation{mistake: mistakeOfLeftovers(e, known, n), nodes: []string{id}, leftoversOn: []string{id}}
		for _, lock := range n.LockTable {
			x.items = append(x.items, lock.Item)
		}
		found = append(found, x)
	}
	return found
}

// mistakeOfLeftovers returns the mistake that the locks or records left on a node show. That is an aborted debit that
// was never undone, if the node is blamed for one already; or an unfinished transfer, if more than locks is left after
// faults during requests; or an unreleased lock, if the node has any; or else records that are left behind.
func mistakeOfLeftovers(e *evidence, known *theory, n *record.Node) *mistake {
	if x := known.explanationOf(keepsAbortedDebit); x != nil && slices.Contains(x.nodes, n.ID) {
		return keepsAbortedDebit // the same transfer was never undone
	}

	// A lock alone does not show that a transfer is still open.
	onlyLocks := lists.All(e.failedChecks(onnodes.KindCleanEnd), func(i int) bool {
		return e.findings[i].Leftover == onnodes.LeftLocks
	})
	switch {
	case e.midflight() && !onlyLocks:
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

// leavesLeaderless reports whether a problem is that the cluster of a node stays without a leader to the end of the
// set. Only a leader can release what a transfer has left on the node, so that is no further mistake.
func leavesLeaderless(e *evidence, problem *record.Problem, node string) bool {
	cluster := e.clusterOf(node)
	hasLeader := slices.ContainsFunc(e.index.NodesOfCluster[cluster], func(n *record.Node) bool {
		return n.Live && n.Ready
	})
	isAboutCluster := problem.Kind == record.NoLeader && slices.Contains(problem.Clusters, e.clusterID(cluster))
	return isAboutCluster && problem.Watched > 0 && !hasLeader
}
