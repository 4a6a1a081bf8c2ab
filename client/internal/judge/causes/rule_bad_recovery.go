package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found, and a model: a bank without replicas that replays the set with
// these mistakes.
//
// This rule is about nodes that come back from an absence, a time in which they were down or cut off, with wrong
// balances. It computes the errors that each known recovery mistake would leave, and compares them with the node's
// discrepancy: by how much each of its balances differs from the model.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "bad_recovery", rank: rankRecovery, find: findBadRecoveries}) }

// recoveryMistake is a way in which a node comes back from a failure with wrong balances.
type recoveryMistake struct {
	mistake *mistake
	// errorAfter returns by how much an item is off on the node after a recovery. errorBefore is how much it was off
	// before. The others are the right balances at the start of the set, at the failure and at the recovery.
	errorAfter func(errorBefore, atStart, atFailure, atRecovery int64) int64
}

// recoveryMistakes are the known ones. In the examples, an item goes from 10 to 7, the node fails, and the item goes to
// 6, which the node should have when it is back.
var recoveryMistakes = []recoveryMistake{
	// The node lacks what has happened while it was away. It stays at 7, and is off by +1.

	{noCatchUp, func(before, _, atFailure, atRecovery int64) int64 { return before - (atRecovery - atFailure) }},
	// The node begins anew with 10, and gets only what it has missed. It has 9, and is off by +3.
	{stateLost, func(_, atStart, atFailure, _ int64) int64 { return atStart - atFailure }},
	// The node applies its log a second time, which also doubles an earlier error. It has 3, and is off by -3.
	{twiceAfterRecovery, func(before, atStart, atFailure, _ int64) int64 { return 2*before + atFailure - atStart }},
}

// findBadRecoveries explains the nodes that have come back from a failure with wrong balances.
func findBadRecoveries(e *evidence, known *theory) (found []explanation) {
	wrongNodes := lists.Filtered(slices.Concat(e.index.NodesOfCluster...), func(n *record.Node) bool {
		return e.isComparable(n) && len(e.timeline.Absences[n.ID]) > 0 && differsFromSteadyNodes(e, known.model, n)
	})

	for _, n := range wrongNodes {
		d := nodeDiscrepancy(e, known, n)
		best, calls := bestRecoveryMistake(e, known.model, n, d)
		if best == nil {
			continue
		}

		// Leave the node to later rules if something simpler fits.
		allAlike := lists.All(wrongNodes, func(other *record.Node) bool {
			return maps.Equal(nodeDifferences(e, known.model, other), d.off)
		})
		mayBeOneTransfer := allAlike && oneTransferExplains(e, known, d)
		isOnlyBehind := best != noCatchUp && e.isBehind(n)    // its balances fit a shorter log
		needNotCatchUp := best == noCatchUp && e.mayLag[n.ID] // the rules allow it to catch up later
		if mayBeOneTransfer || isOnlyBehind || needNotCatchUp {
			continue
		}

		x := nodeExplanation(best, n.ID, d.off, calls)
		x.explainedNodes = []string{n.ID}
		found = append(found, x)
	}
	return found
}

// differsFromSteadyNodes reports whether a node has wrong balances, and no steady node of its cluster has the same
// ones. A node is steady if it has never failed.
func differsFromSteadyNodes(e *evidence, m *model, n *record.Node) bool {
	off := nodeDifferences(e, m, n)
	peers := e.index.NodesOfCluster[e.clusterOf(n.ID)]
	return len(off) > 0 && !slices.ContainsFunc(peers, func(peer *record.Node) bool {
		isSteady := e.isComparable(peer) && len(e.timeline.Absences[peer.ID]) == 0 && e.mustBeCurrent(peer)
		return isSteady && maps.Equal(nodeDifferences(e, m, peer), off)
	})
}

// bestRecoveryMistake returns the mistake in coming back from a failure, such as not catching up, that leaves the
// fewest wrong balances of a node unexplained. It returns nil if none fits, if two fit equally, or if the node may only
// lack later transfers. If the mistake explains all balances, it also returns the committed transfers that it has hit.
func bestRecoveryMistake(e *evidence, m *model, n *record.Node, d discrepancy) (best *mistake, calls []int) {
	absences := e.timeline.Absences[n.ID]
	cameBack := absences[len(absences)-1].To
	items := lists.Merged(sortedItems(d.off), e.namedItems[e.clusterOf(n.ID)])

	fewestLeft := len(d.off)
	for _, candidate := range recoveryMistakes {
		left, explained := candidate.subtractFrom(d.off, items, m, absences)
		if explained == 0 || len(left) > fewestLeft {
			continue
		}

		// The balances that the candidate leaves unexplained must come from transfers after the node came back,
		// which
		// the node has applied although they failed, or lacks although they committed.

		rest := discrepancy{off: left, isKnown: d.isKnown, before: len(e.set.Calls)}
		if !someMistakeExplains(e, rest, cameBack, executedAlthoughFailed, commitLost) {
			continue
		}

		best = candidate.mistake
		if len(left) == fewestLeft { // an earlier candidate fits equally well, so neither can be named
			best = nil
		}
		fewestLeft = len(left)
	}

	whole := discrepancy{off: d.off, isKnown: d.isKnown, before: len(e.set.Calls)}
	if best == nil || someMistakeExplains(e, whole, cameBack, commitLost) { // it may only lack later transfers
		return nil, nil
	}
	if fewestLeft > 0 { // later transfers differ too, and may make up any part of the difference
		return best, nil
	}

	// Not catching up hits the commits during the absences. The other two mistakes hit the ones that the node was up
	// for.
	hitsMissedTransfers := best == noCatchUp
	return best, lists.Filtered(e.index.TransfersOf(sortedItems(d.off), 0), func(call int) bool {
		committedBefore := e.call(call).Outcome == outcome.Committed && call < cameBack
		return committedBefore && wasAbsent(absences, call) == hitsMissedTransfers
	})
}

// subtractFrom returns what is left of a node's errors in some items, if the node has made the mistake after each of
// its absences. It also returns how many wrong items the mistake explains exactly.
func (r recoveryMistake) subtractFrom(off change, items []int64, m *model, absences []indexed.Absence) (change, int) {
	left := change{}
	explained := 0
	for _, item := range items {
		predicted := int64(0)
		for _, absence := range absences {
			atStart := m.evidence.set.StartBalance(item)
			predicted = r.errorAfter(predicted, atStart, m.balanceAfter(item, absence.From),
				m.balanceAfter(item, absence.To))
		}

		if predicted != off[item] {
			left[item] = off[item] - predicted
		} else if predicted != 0 {
			explained++
		}
	}
	return left, explained
}

// wasAbsent reports whether a call was made during one of a node's absences.
func wasAbsent(absences []indexed.Absence, call int) bool {
	return slices.ContainsFunc(absences, func(a indexed.Absence) bool { return a.From <= call && call < a.To })
}
