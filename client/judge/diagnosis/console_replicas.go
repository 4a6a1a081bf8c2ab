package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/input/faults"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file finds the mistakes that fit a console whose replicas have printed different balances. Say n1 and n2 show 7
// for item 1, and n3 shows 10. Either balance may be the right one, so both are tried. If a right execution ends with
// 7, "n3 has left out a debit of 3" is a guess. If another one ends with 10, "n1 and n2 keep an aborted debit" is too.
//
// An execution is a list of steps, each a transfer with its outcome.

// maxCombinationsOfStates bounds how many choices are tried of which replicas have the right balances.
const maxCombinationsOfStates = 32

// replicaGuesses returns the mistakes that explain why the replicas of a cluster show different balances. Up to a
// limit, it takes each combination of the balances shown as the right one, and collects the mistakes that explain all
// nodes with other balances.
func (w *wrongGroup) replicaGuesses() (guesses []guess) {
	// choice has, for each cluster, the position of the state that is taken as the right one.
	choice := make([]int, len(w.statesByCluster))
	for range maxCombinationsOfStates {
		for _, steps := range w.rightExecutions(w.chosenBalances(choice)) {
			guesses = append(guesses, w.guessesForAllWrongNodes(steps)...)
		}
		if !lists.NextCombination(choice, w.statesByCluster) {
			break
		}
	}
	return guesses
}

// guessesForAllWrongNodes returns the guesses whose mistake explains every node that differs from an execution. The
// nodes may be wrong about different transfers, and each guess lists the transfers of the first wrong node.
func (w *wrongGroup) guessesForAllWrongNodes(steps []witness.Step) []guess {
	var wrongNodes []string
	var guessesByNode [][]guess
	for _, v := range slices.Concat(w.statesByCluster...) {
		if len(w.differences(v.balances, steps)) == 0 {
			continue
		}
		for _, node := range v.nodes {
			wrongNodes = append(wrongNodes, node)
			guessesByNode = append(guessesByNode, w.guessesForNode(node, v.balances, steps))
		}
	}
	if wrongNodes == nil {
		return nil
	}

	// Keep a mistake if it fits all wrong nodes, and its refinement if that does too. For example, "does not catch up"
	// refines "lacks transfers".
	everyNodeHas := func(matches func(guess) bool) bool {
		return lists.All(guessesByNode, func(own []guess) bool { return slices.ContainsFunc(own, matches) })
	}
	var common []guess
	for _, g := range guessesByNode[0] {
		if !everyNodeHas(func(other guess) bool { return other.refinement == g.refinement }) {
			g.refinement = nil
		}
		if everyNodeHas(func(other guess) bool { return other.mistake == g.mistake }) {
			g.nodes = wrongNodes
			common = append(common, g)
		}
	}

	clusterOf := w.console.Index.ClusterOfNode
	inOneCluster := lists.All(wrongNodes, func(id string) bool { return clusterOf[id] == clusterOf[wrongNodes[0]] })
	if inOneCluster {
		return preferOneSided(common)
	}
	return common
}

// preferOneSided drops each guess about both sides of some transfers, if another mistake fits the same transfers. A
// single cluster has only one side of a transfer between clusters, so "applied twice" and "debited twice" give it the
// same balances, and the mistake that names the side says more.
func preferOneSided(guesses []guess) []guess {
	return lists.Filtered(guesses, func(g guess) bool {
		namesBothSides := g.mistake == appliedTwice || g.mistake == executesUncommitted
		hasRival := slices.ContainsFunc(guesses, func(other guess) bool {
			return other.mistake != g.mistake && slices.Equal(other.transfers, g.transfers)
		})
		return !namesBothSides || !hasRival
	})
}

// guessesForNode returns the mistakes of a replica, each with its transfers, that explain why the balances of one node
// differ from the result of an execution.
func (w *wrongGroup) guessesForNode(node string, balances balanceByItem, steps []witness.Step) []guess {
	guesses := w.fittingGuesses(replicaPatterns, steps, balances)
	if w.lagsSinceEarlierSet(node, balances, steps) {
		return append(guesses, guess{mistake: replicaLeftOut, refinement: noCatchUp})
	}

	for i, g := range guesses {
		if g.mistake == replicaLeftOut {
			guesses[i].refinement = w.refineLacking(g.transfers, node, balances, steps)
		}
	}
	return guesses
}

// refineLacking returns a more precise mistake for a node that lacks some transfers of an execution: it has not caught
// up with what it was down for, or it skips all transfers between clusters. It returns nil if neither fits.
func (w *wrongGroup) refineLacking(lacking []int, node string, balances balanceByItem, steps []witness.Step) *mistake {
	if lists.All(lacking, func(transfer int) bool { return w.wasDownFor(node, transfer) }) {
		return noCatchUp
	}

	withinClusters := lists.Filtered(steps, func(s witness.Step) bool { return !s.CrossShard })
	lacksOneWithinCluster := slices.ContainsFunc(withinClusters, func(s witness.Step) bool {
		return slices.Contains(lacking, s.ID)
	})
	hasOnlyTransfersWithinCluster := !lacksOneWithinCluster && len(w.differences(balances, withinClusters)) == 0

	// A bank that has applied a transfer between clusters on all nodes elsewhere in the set does not skip them all.
	if hasOnlyTransfersWithinCluster && !w.crossShardWorksElsewhere {
		return skipsCrossShard
	}
	return nil
}

// lagsSinceEarlierSet reports whether a node began the set behind its cluster, and differs from an execution only by
// that lag and by transfers of this set for which it was down.
func (w *wrongGroup) lagsSinceEarlierSet(node string, balances balanceByItem, steps []witness.Step) bool {
	// outdated has the items that the node may have begun with other balances than its cluster, each with the lowest
	// and the highest such balance. It includes the items in Deviations, which were wrong and not merely old.
	set := w.console.Set
	outdated := set.Console.Stale[node]
	wasDownInEarlierSet := set.Console.Missed[node] > 0
	hasMerelyOldItem := len(outdated) > len(set.Deviations[node])
	beganBehind := wasDownInEarlierSet || hasMerelyOldItem
	if !beganBehind {
		return false
	}

	// Add what the node lacked at the start, and leave out the items for which that is not known.
	caughtUp := maps.Clone(balances)
	for item, balance := range balances {
		bounds, isOutdated := outdated[item]
		lowest, highest := bounds[0], bounds[1]
		oldStartIsKnown := isOutdated && lowest == highest
		if oldStartIsKnown {
			caughtUp[item] += w.console.StartBalance(item) - lowest
		} else if w.console.MayBeStale(node, item, balance) {
			delete(caughtUp, item)
		}
	}
	if maps.Equal(caughtUp, balances) { // the lag does not show in these items
		return false
	}

	wasDown := func(transfer int) bool { return w.wasDownFor(node, transfer) }
	missing := w.fittingGuesses(missedTransferPatterns, steps, caughtUp)
	missedInThisSet := slices.ContainsFunc(missing, func(g guess) bool { return lists.All(g.transfers, wasDown) })
	return missedInThisSet || len(w.differences(caughtUp, steps)) == 0
}

// wasDownFor reports whether a node was down when the transfer at a position was sent.
func (w *wrongGroup) wasDownFor(node string, transfer int) bool {
	set := &w.console.Set.Set
	down := !set.StartsLive(node)
	for position, c := range set.Commands {
		isEarlier := w.console.Index.BatchOfCommand[position] < w.console.BatchOf(transfer)
		if c.Node == node && isEarlier && faults.Does(c.Kind, faults.Switches) {
			down = faults.Does(c.Kind, faults.Stops)
		}
	}
	return down
}
