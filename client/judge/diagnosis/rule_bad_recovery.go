package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains the nodes that come back from a failure with wrong balances. Say item 1 goes from 10 to 7, n3
// fails, the item goes on to 6, and n3 comes back. If n3 then has 7, it has not caught up. If it has 9, it has lost its
// state. If it has 3, it has applied its log a second time.
//
// Each of these mistakes leaves errors that can be computed. They are compared with the errors that the node has.

func init() { register(rule{name: "bad_recovery", rank: rankRecovery, find: findBadRecoveries}) }

// recoveryMistake is a way in which a node comes back from a failure with wrong balances.
type recoveryMistake struct {
	mistake *mistake
	// errorAfter returns by how much an item is off on the node after a recovery, if it was off by errorBefore.
	errorAfter func(errorBefore int64, right rightBalances) int64
}

// rightBalances are the balances that an item should have had at the start of the set, when a node failed, and when the
// node came back.
type rightBalances struct{ atStart, atFailure, atRecovery int64 }

// recoveryMistakes are the known ones. In the examples, the right balances are 10, 7 and 6.
var recoveryMistakes = []recoveryMistake{
	// The node lacks what has happened while it was away. It stays at 7, and is off by +1.
	{noCatchUp, func(errorBefore int64, right rightBalances) int64 {
		missed := right.atRecovery - right.atFailure
		return errorBefore - missed
	}},
	// The node begins anew with 10, and gets only what it has missed. It has 9, and is off by +3.
	{stateLost, func(_ int64, right rightBalances) int64 {
		return right.atStart - right.atFailure
	}},
	// The node applies its log a second time, which also doubles an earlier error. It has 3, and is off by -3.
	{twiceAfterRecovery, func(errorBefore int64, right rightBalances) int64 {
		logged := right.atFailure - right.atStart
		return 2*errorBefore + logged
	}},
}

// findBadRecoveries returns an explanation for each node whose wrong balances come from the way in which it has
// recovered. known has the mistakes that earlier rules have found, and its model has the right balances.
func findBadRecoveries(e *evidence, known *theory) (found []explanation) {
	wrongNodes := lists.Filtered(slices.Concat(e.index.NodesOfCluster...), func(n *record.Node) bool {
		hasComeBack := len(e.timeline.Absences[n.ID]) > 0
		return e.isComparable(n) && hasComeBack && differsFromSteadyNodes(e, known.replay, n)
	})

	for _, n := range wrongNodes {
		diff := nodeDiscrepancy(e, known, n)
		best, explainsAll := bestRecoveryMistake(e, known.replay, n, diff)
		if best == nil {
			continue
		}

		// Leave the node to later rules if something simpler fits.
		allAlike := lists.All(wrongNodes, func(other *record.Node) bool {
			return maps.Equal(nodeDifferences(e, known.replay, other), diff.off)
		})
		mayBeOneTransfer := allAlike && oneTransferExplains(e, known, diff)
		isOnlyBehind := best != noCatchUp && e.isBehind(n)    // its balances fit a shorter log
		needNotCatchUp := best == noCatchUp && e.mayLag[n.ID] // the rules allow it to catch up later
		if mayBeOneTransfer || isOnlyBehind || needNotCatchUp {
			continue
		}

		// If later transfers differ too, they may make up any part of the errors, so no transfer is certain.
		hit := fitOfRecovery(e, best, n, sortedItems(diff.off))
		var proven []int
		if explainsAll {
			proven = hit.calls
		}
		expl := nodeExplanation(best, n.ID, diff.off, proven)
		expl.fits = []fit{hit}
		expl.explainedNodes = []string{n.ID}
		found = append(found, expl)
	}
	return found
}

// differsFromSteadyNodes reports whether a node has wrong balances, and no steady node of its cluster has the same
// ones. A node is steady if it has never failed.
func differsFromSteadyNodes(e *evidence, m *model, n *record.Node) bool {
	off := nodeDifferences(e, m, n)
	peers := e.index.NodesOfCluster[e.clusterOf(n.ID)]
	return len(off) > 0 && !slices.ContainsFunc(peers, func(peer *record.Node) bool {
		isSteady := e.isComparable(peer) && len(e.timeline.Absences[peer.ID]) == 0 && e.mustBeUpToDate(peer)
		return isSteady && maps.Equal(nodeDifferences(e, m, peer), off)
	})
}

// bestRecoveryMistake returns the recovery mistake that explains most of a node's wrong balances, and whether it
// explains all. It returns nil if no mistake fits, if two fit equally well, or if the node may only lack later
// transfers.
func bestRecoveryMistake(e *evidence, m *model, n *record.Node, diff discrepancy) (best *mistake, explainsAll bool) {
	absences := e.timeline.Absences[n.ID]
	cameBack := absences[len(absences)-1].To
	items := lists.Merged(sortedItems(diff.off), e.namedItems[e.clusterOf(n.ID)])

	// laterTransfersExplain reports whether the node can have got some errors after it came back.
	laterTransfersExplain := func(off amountByItem, mistakes ...*mistake) bool {
		errors := discrepancy{off: off, isKnown: diff.isKnown, callCount: len(e.set.Calls)}
		return someMistakeExplains(e, errors, cameBack, mistakes...)
	}

	fewestRemaining := len(diff.off)
	for _, candidate := range recoveryMistakes {
		remaining, explained := candidate.subtractFrom(diff.off, items, m, absences)
		if explained == 0 || len(remaining) > fewestRemaining {
			continue
		}
		// With its wrong balances, the node may have executed later transfers that failed, or refused ones that
		// committed. Any other remaining error speaks against the candidate.
		if !laterTransfersExplain(remaining, executedAlthoughFailed, commitLost) {
			continue
		}

		if len(remaining) < fewestRemaining {
			best = candidate.mistake
			fewestRemaining = len(remaining)
		} else { // a tie, so neither can be named
			best = nil
		}
	}

	if best == nil || laterTransfersExplain(diff.off, commitLost) {
		return nil, false
	}
	return best, fewestRemaining == 0
}

// fitOfRecovery returns the committed transfers of some items that a node lacks or has twice, because of a
// recovery mistake. Not catching up hits the transfers for which the node was away. The other mistakes hit the
// transfers that the node had applied before.
func fitOfRecovery(e *evidence, m *mistake, n *record.Node, items []int64) fit {
	absences := e.timeline.Absences[n.ID]
	cameBack := absences[len(absences)-1].To
	hitsMissedTransfers := m == noCatchUp
	calls := lists.Filtered(e.transfersOfAny(items), func(call int) bool {
		committedBefore := e.call(call).Outcome == outcome.Committed && call < cameBack
		return committedBefore && wasAbsent(absences, call) == hitsMissedTransfers
	})

	if m == twiceAfterRecovery {
		return fit{pattern: surplus, calls: calls}
	}
	return fit{pattern: lacking, calls: calls}
}

// subtractFrom takes the errors that the mistake would leave in some items away from a node's errors, off. It assumes
// that the node has made the mistake each time that it came back. It returns the errors that remain, and how many wrong
// items the mistake explains exactly.
func (r recoveryMistake) subtractFrom(
	off amountByItem, items []int64, m *model, absences []indexed.Absence,
) (remaining amountByItem, explained int) {
	remaining = amountByItem{}
	for _, item := range items {
		predicted := int64(0)
		for _, absence := range absences {
			predicted = r.errorAfter(predicted, rightBalances{
				atStart:    m.evidence.set.StartBalance(item),
				atFailure:  m.balanceAfter(item, absence.From),
				atRecovery: m.balanceAfter(item, absence.To),
			})
		}

		if predicted != off[item] {
			remaining[item] = off[item] - predicted
		} else if predicted != 0 {
			explained++
		}
	}
	return remaining, explained
}

// wasAbsent reports whether a call was made during one of the times in which a node was down or cut off.
func wasAbsent(absences []indexed.Absence, call int) bool {
	return slices.ContainsFunc(absences, func(a indexed.Absence) bool { return a.From <= call && call < a.To })
}
