package onconsole

import (
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/input/setting"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file decides whether a console has restarted the leaders that a set has stopped with the command LF. Under the
// lenient rules (setting.Lenient), it may do so when the set has ended, before it prints the balances. The
// record does not say whether it does, so both are tried.
//
// For example, a set has LF and then a transfer, and all three nodes print the new balances. As written, the stopped
// node cannot have the transfer. With a recovery appended to the set, it can.

// gatherAndSolve predicts a console's set, and searches with findBest for an execution that explains its output. If
// none does and the rules allow it, it tries again with the stopped leaders restarted at the end, and returns the
// evidence that fits better. The error is the oracle's.
func gatherAndSolve(set *record.Set, findBest solver) (*Evidence, error) {
	asWritten, err := gatherEvidence(set)
	if err != nil {
		return nil, err
	}
	asWritten.Best = findBest(asWritten)
	if asWritten.Best.explainsAll() || !leadersMayBeBack(set) {
		return asWritten, nil
	}

	restarted, err := gatherEvidence(withLeadersBack(set))
	if err != nil {
		return nil, err
	}
	restarted.leadersBackAfter = asWritten.Oracle.Batches()
	restarted.Best = findBest(restarted)

	// A solution's badness grows with what it leaves unexplained.
	explainsMore := restarted.Best.badness() < asWritten.Best.badness()
	explainsAsMuch := restarted.Best.badness() == asWritten.Best.badness()
	seemsBack := explainsAsMuch && leadersSeemBack(asWritten)
	chosen, other := asWritten, restarted
	if explainsMore || seemsBack {
		chosen, other = restarted, asWritten
	}

	// With more steps, the other reading might have explained everything.
	chosen.Best.cutShort = chosen.Best.cutShort || other.Best.cutShort
	if other.Best.refutationIsInconclusive {
		chosen.Best.refutationIsInconclusive = len(chosen.Best.Refuted) > 0
	}
	return chosen, nil
}

// leadersMayBeBack reports whether a set stops leaders, and its rules let a console bring them back at the end.
func leadersMayBeBack(set *record.Set) bool {
	return set.Semantics == setting.Lenient && countLeaderStops(set) > 0
}

// withLeadersBack returns a copy of a set that ends with a recovery of each node that only an LF can have stopped.
func withLeadersBack(set *record.Set) *record.Set {
	commands := slices.Clone(set.Set.Commands)
	lastLine := commands[len(commands)-1].Line
	for _, node := range nodesToRestart(set) {
		const live = true
		recovery := faults.Switch(node, live)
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

// nodesToRestart returns the nodes that only an LF can have stopped, in the order in which they are assumed to return.
// The first to return may restore a majority, and must then have what that majority commits. So the nodes whose
// balances most others share come first.
func nodesToRestart(set *record.Set) []string {
	timesShown := map[witness.Balance]int{}
	for _, printed := range set.Console.Balances {
		timesShown[witness.Balance{Item: printed.Item, Value: printed.Balance}]++
	}
	agreement := map[string]int{} // by node: how often its balances were printed in all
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

	upToDate := upToDateReplicas(ev, ev.Best.Hypothesis)
	for _, replica := range ev.Best.Hypothesis.Replicas {
		stoppedByLF := !replica.Live && isLiveUnlessLeader(ev.Set, replica.ID)
		hasSameBalances := func(other Replica) bool { return showTheSame(ev, replica.ID, other.ID) }
		if stoppedByLF && slices.ContainsFunc(upToDate, hasSameBalances) {
			return true
		}
	}
	return false
}

// allNodesAgree reports whether no two nodes that were live at the start show different balances for an item.
func allNodesAgree(ev *Evidence) bool {
	shown := map[int64]int64{}
	for _, printed := range ev.allPrinted {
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

	shown := ev.printedBy[node]
	return len(shown) > 0 && len(shown) == len(ev.printedBy[other]) && lists.All(shown, isSameOnOther)
}
