package onnodes

import (
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/outcome"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/states"
	"paxbank/client/record"
)

// A live node must normally have applied everything at the end of a set. This file finds the exceptions.
//
// For example, n3 is down while a transfer commits, and recovers as the last command of the set. Under the strict
// rules, it must then fetch what it has missed. Under the lenient rules, it may wait until its cluster commits
// something again, so it may end the set behind.
//
// Lag excuses only balances that the cluster has really had at some time.

// nodesThatMayLag returns the live nodes that need not have caught up with their cluster at the end of the set.
func nodesThatMayLag(ev *Evidence) []string {
	return append(nodesAwaitingTransfer(ev), nodesSlowedByMachine(ev)...)
}

// nodesAwaitingTransfer returns the nodes that have missed messages, and that the lenient rules allow to wait for the
// next transfer before they catch up.
func nodesAwaitingTransfer(ev *Evidence) []string {
	// If faults come between requests, the oracle works out from the commands which nodes came back too late.
	// ev.commits is the result of commitsByBatch, which is nil in all other cases, and under the strict rules.
	if catchUpFollowsCommits := ev.commits != nil; catchUpFollowsCommits {
		cameBackLate := oracle.LateNodes(&ev.Set.Set, ev.Set.Topology, ev.OracleOptions())
		return slices.DeleteFunc(cameBackLate, func(id string) bool { return caughtUpWrongly(ev, id) })
	}

	// If faults come while requests are under way, the runner has noted these nodes in the record.
	if ev.Set.Midflight != nil && ev.Index.Lenient() {
		return ev.Index.NodesWhere(func(node *record.Node) bool {
			return slices.Contains(ev.Set.Midflight.Lagging, node.ID) && onlyLags(ev, node)
		})
	}
	return nil
}

// nodesSlowedByMachine returns the nodes that lag after a busy machine has disturbed the wait for them. That excuses
// them under any rules, and makes the verdict of the set unknown.
func nodesSlowedByMachine(ev *Evidence) []string {
	return ev.Index.NodesWhere(func(node *record.Node) bool {
		disturbsNode := func(p record.Problem) bool { return p.Disturbed && slices.Contains(p.Nodes, node.ID) }
		return slices.ContainsFunc(ev.Set.Problems, disturbsNode) && onlyLags(ev, node)
	})
}

// commitsByBatch returns in which batches each cluster has committed a transfer. Under the lenient rules, a commit
// obliges a node that came back before it to catch up. The result is nil under the strict rules, if faults come while
// requests are under way, if no node comes back, or if the oracle cannot predict the results of the set.
//
// A transfer that had to commit counts even if the bank has refused it. Otherwise a bank that refuses everything would
// never have to catch up.
func commitsByBatch(ev *Evidence) oracle.Commits {
	set := ev.Set
	const faultsThatMayReconnect = faults.Starts | faults.Cuts // one partition can end another
	someNodeStartsBehind := len(set.Outdated) > 0
	nodeComesBack := someNodeStartsBehind || faultsThatMayReconnect.In(&set.Set)
	hasMidflightFaults := set.Set.Midflight()
	if hasMidflightFaults || !ev.Index.Lenient() || !nodeComesBack {
		return nil
	}

	predicted, err := oracle.Expect(&set.Set, set.Topology, ev.OracleOptions())
	if err != nil {
		return nil
	}

	return oracle.CommitsOf(&set.Set, set.Topology, ev.Index.Owners, func(command int) (may, must bool) {
		answer := outcome.Unknown
		if call := ev.Index.CallOfCommand[command]; call != nil {
			answer = call.Outcome
		}

		required, _ := predicted.Commands[command].Must()
		must = answer == outcome.Committed || required == outcome.Committed
		may = must || !answer.Definite()
		return may, must
	})
}

// caughtUpWrongly reports whether a node has applied as many entries as any live node of its cluster, yet has balances
// that its cluster never had. Lag does not explain such a node.
func caughtUpWrongly(ev *Evidence, id string) bool {
	node := ev.Index.Node(id)
	if node == nil || node.AppliedIndex == 0 { // a bank need not report this index
		return false
	}
	return !appliedFewer(ev.Set, node) && !ev.HasPastState(node)
}

// onlyLags reports whether a node has applied fewer entries than another, and has balances that its cluster once had.
func onlyLags(ev *Evidence, node *record.Node) bool {
	return appliedFewer(ev.Set, node) && ev.HasPastState(node)
}

// appliedFewer reports whether a live node of the same cluster has applied more log entries than this node.
func appliedFewer(set *record.Set, node *record.Node) bool {
	return slices.ContainsFunc(set.Nodes, func(other record.Node) bool {
		return other.Cluster == node.Cluster && other.Live && other.AppliedIndex > node.AppliedIndex
	})
}

// HasPastState reports whether a node's cluster can have had the node's balances at some time. In doubt, it says yes.
func (ev *Evidence) HasPastState(node *record.Node) bool {
	if !node.Complete() {
		return true
	}

	// The progression knows the transfers of the set in their order. These demands let the node stop at any of them.
	progression := ev.progression()
	demands := weakestDemandsOn(node)

	mayBeFromEarlierSet := progression.AsStateOfEarlierSet(node, demands) != states.Impossible
	changesInThisSet := progression.ChangesOf(node, demands)
	return mayBeFromEarlierSet || progression.CanExplain(changesInThisSet)
}
