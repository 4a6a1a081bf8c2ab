package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/internal/reading/faults"
	"paxbank/client/record"
	"paxbank/internal/topology"
)

// A console is a student's own program, which runs a test set by itself and prints balances. The command LF tells it to
// stop the leader. Under the lenient rules (record.SemanticsCourse), it may bring that node back when the set has
// ended, before it prints the balances. The record does not say whether it does, so this file tries both, and keeps
// what explains the output better.
//
// For example, a set has LF and then a transfer, and all three nodes print the new balances. As written, the stopped
// node cannot have the transfer. With a recovery appended to the set, it can.
//
// A solution's badness is 0 if it explains the whole output, and grows with what it leaves unexplained.

// solver returns the best solution that it finds for some evidence.
type solver func(*Evidence) *Solution

// withSteps returns a function that searches for an execution which explains a console's output, with at most this many
// steps.
func withSteps(steps int) solver { return func(ev *Evidence) *Solution { return solve(ev, steps) } }

// gatherAndSolve predicts a console's set, and searches with findBest for an execution that explains its output. If
// none does and the rules allow it, it tries again with the stopped leaders restarted at the end, and returns the
// evidence that fits better. The error is the oracle's.
func gatherAndSolve(set *record.Set, findBest solver) (*Evidence, error) {
	asWritten, err := gather(set)
	if err != nil {
		return nil, err
	}
	asWritten.Best = findBest(asWritten)
	if asWritten.Best.explainsAll() || !leadersMayBeBack(set) {
		return asWritten, nil
	}

	back, err := gather(withLeadersBack(set))
	if err != nil {
		return nil, err
	}
	back.leadersBackAfter = asWritten.Oracle.Batches()
	back.Best = findBest(back)

	explainsMore := back.Best.badness() < asWritten.Best.badness()
	explainsAsMuch := back.Best.badness() == asWritten.Best.badness()
	seemsBack := explainsAsMuch && leadersSeemBack(asWritten)
	if explainsMore || seemsBack {
		return back, nil
	}
	return asWritten, nil
}

// leadersMayBeBack reports whether a set stops leaders, and its rules let a console bring them back at the end.
func leadersMayBeBack(set *record.Set) bool {
	return set.Semantics == record.SemanticsCourse && countLeaderStops(set) > 0
}

// withLeadersBack returns a copy of a set that ends with a recovery of each node that only an LF can have stopped.
func withLeadersBack(set *record.Set) *record.Set {
	commands := slices.Clone(set.Set.Commands)
	lastLine := commands[len(commands)-1].Line
	for _, node := range inOrderOfReturn(set) {
		recovery := faults.Switch(node, true)
		recovery.Line = lastLine
		commands = append(commands, recovery)
	}

	extended := *set
	extended.Set.Commands = commands
	return &extended
}

// isLiveUnlessLeader reports whether a node is live at the end of a set, provided that no LF has stopped it.
func isLiveUnlessLeader(set *record.Set, node string) bool {
	return faults.Ordered(&set.Set).Live(node)
}

// inOrderOfReturn returns the nodes that only an LF can have stopped. The first to return may restore a majority, and
// must then have what that majority commits. So the nodes whose balances most others share come first.
func inOrderOfReturn(set *record.Set) []string {
	timesShown := map[witness.Balance]int{}
	for _, printed := range set.Console.Balances {
		timesShown[witness.Balance{Item: printed.Item, Value: printed.Balance}]++
	}
	agreement := map[string]int{} // by node
	for _, printed := range set.Console.Balances {
		agreement[printed.Node] += timesShown[witness.Balance{Item: printed.Item, Value: printed.Balance}]
	}

	allNodes := topology.IDs(set.Topology.Nodes())
	nodes := lists.Filtered(allNodes, func(node string) bool { return isLiveUnlessLeader(set, node) })
	slices.SortStableFunc(nodes, func(a, b string) int { return agreement[b] - agreement[a] })
	return nodes
}

// leadersSeemBack reports whether the balances suggest that the stopped leaders are back: all nodes show the same, or a
// node that the best hypothesis lets LF stop shows the final state.
func leadersSeemBack(ev *Evidence) bool {
	if allNodesAgree(ev) {
		return true
	}

	replicas := ev.Best.Hypothesis.Replicas
	for _, stopped := range replicas {
		stoppedByLF := !stopped.Live && isLiveUnlessLeader(ev.Set, stopped.ID)
		isCurrentAndEqual := func(other Replica) bool {
			return ev.MustBeUpToDate(other.Replica) && showTheSame(ev, stopped.ID, other.ID)
		}
		if stoppedByLF && slices.ContainsFunc(replicas, isCurrentAndEqual) {
			return true
		}
	}
	return false
}

// allNodesAgree reports whether no two nodes that were live at the start show different balances for an item.
func allNodesAgree(ev *Evidence) bool {
	shown := map[int64]int64{}
	for _, printed := range ev.balances {
		if !ev.Set.Set.StartsLive(printed.Node) {
			continue
		}
		if other, seen := shown[printed.Item]; seen && other != printed.Balance {
			return false
		}
		shown[printed.Item] = printed.Balance
	}
	return true
}

// showTheSame reports whether two nodes show the same items with the same balances, and at least one item.
func showTheSame(ev *Evidence, node, other string) bool {
	isSameOnOther := func(printed *record.Printed) bool {
		onOther := ev.Printed[printed.Item][other]
		return onOther != nil && onOther.Balance == printed.Balance
	}

	shown := ev.byNode[node]
	return len(shown) > 0 && len(shown) == len(ev.byNode[other]) && lists.All(shown, isSameOnOther)
}
