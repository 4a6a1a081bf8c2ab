package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file chooses the witness whose balances the next set starts from, if a console keeps its balances. For a verdict
// any witness will do, but a badly chosen one can make the next set fail.
//
// For example, a transfer of set 1 had no majority, and may commit in a later set. If the output of set 2 has a witness
// with that commit and one without, the one without is chosen. The transfer can then still commit in set 3.

// solvePreferringNoLateCommits searches for an execution that explains a console's output. It prefers one in which no
// transfer that is left over from an earlier set commits.
func solvePreferringNoLateCommits(ev *Evidence) *Solution {
	unrestricted := solve(ev, indexed.Steps(ev.Set, WitnessSteps))
	firstLeftOver := len(ev.Index.Commands) // in ev.Commands, these transfers follow the set's own commands
	if firstLeftOver >= len(ev.Commands) {
		return unrestricted
	}

	restricted := *ev
	restricted.assumedNotCommitted = map[int]bool{}
	for position := firstLeftOver; position < len(ev.Commands); position++ {
		restricted.assumedNotCommitted[position] = true
	}
	withoutLateCommits := solve(&restricted, indexed.Steps(ev.Set, RefutationSteps))

	// A solution in which every node may lag explains almost any balances. It must not replace one that holds some node
	// to the final state.
	hasUpToDateNode := func(s *Solution) bool { return len(upToDateReplicas(ev, s.Hypothesis)) > 0 }
	provesAsMuch := hasUpToDateNode(withoutLateCommits) || !hasUpToDateNode(unrestricted)
	chosen := unrestricted
	if withoutLateCommits.explainsAll() && provesAsMuch {
		chosen = withoutLateCommits
	}

	chosen.cutShort = unrestricted.cutShort || withoutLateCommits.cutShort
	return chosen
}

// solveIgnoringSomeNodes looks for a solution of a failed set that explains the output without some nodes. It first
// ignores one node at a time, and then all nodes of a cluster but one. It returns nil if it finds none. It notes
// in ev.Best if a search runs out of steps.
//
// This is for a bank in which some nodes catch up too late. If the next set started from the stale balances of these
// nodes, it would fail as well when they do catch up.
func solveIgnoringSomeNodes(ev *Evidence) *Solution {
	relaxed := withOneReplicaRequired(ev) // the ignored nodes must not count as missing
	bank := ev.Set.Topology

	type filter func(member, chosen string) bool
	isChosenNode := func(member, chosen string) bool { return member == chosen }
	isPeerOfChosenNode := func(member, chosen string) bool { return member != chosen }

	for _, isIgnored := range []filter{isChosenNode, isPeerOfChosenNode} {
		for _, chosen := range slices.Sorted(maps.Keys(ev.printedBy)) {
			_, cluster, _ := bank.Lookup(chosen)
			members := topology.IDs(bank.Clusters[cluster].Nodes)
			ignored := lists.Filtered(members, func(member string) bool { return isIgnored(member, chosen) })

			if solution := solveWithoutNodes(relaxed, cluster, ignored); solution != nil {
				return solution
			}
		}
	}
	return nil
}

// withOneReplicaRequired returns a copy of some evidence in which it is enough that one node shows each item.
func withOneReplicaRequired(ev *Evidence) *Evidence {
	console := *ev.Set.Console
	console.OneReplica = true
	set := *ev.Set
	set.Console = &console

	relaxed := *ev
	relaxed.Set = &set
	relaxed.Index = indexed.New(&set)
	return &relaxed
}

// solveWithoutNodes returns a solution that explains the output except for some ignored nodes of a cluster. It returns
// nil if it finds none, or if no remaining node of that cluster shows the final state.
func solveWithoutNodes(ev *Evidence, cluster int, ignored []string) *Solution {
	reduced := *ev
	reduced.printedBy = maps.Clone(ev.printedBy)
	for _, node := range ignored {
		delete(reduced.printedBy, node)
	}

	solution := solve(&reduced, indexed.Steps(ev.Set, probeSteps))
	ev.Best.cutShort = ev.Best.cutShort || solution.cutShort

	hasPrinted := func(replica Replica) bool {
		return replica.Cluster == cluster && reduced.printedBy[replica.ID] != nil
	}
	showsFinalState := slices.ContainsFunc(upToDateReplicas(ev, solution.Hypothesis), hasPrinted)
	if solution.explainsAll() && showsFinalState {
		return solution
	}
	return nil
}
