package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains single nodes with wrong final balances. Say item 1 should have 7 after a debit of 3. n1 and n2
// have 7, and n3 has 10. Then n3 is off by +3, and the mistake that fits is that n3 has left out the debit.
//
// The nodes are compared with the model, a replay of the set with the mistakes that earlier rules have found. This file
// decides which nodes are to blame, and replica_fits.go looks for the transfers that such a node got wrong.

func init() {
	register(rule{name: "differing_replica", rank: rankReplicas, find: findDifferingReplicas})
}

// findDifferingReplicas returns explanations for the nodes whose final balances differ from the model, and that no
// earlier rule has explained. known has the mistakes that these rules have found.
func findDifferingReplicas(e *evidence, known *theory) (found []explanation) {
	clusterErrors := clusterDiscrepancy(e, known).off
	rightBank := lists.Lazy(func() *model {
		withoutMistakes, _ := replayWithout(e, known, known.mistakes())
		return withoutMistakes
	})

	var blameless []*record.Node
	for _, n := range slices.Concat(e.index.NodesOfCluster...) {
		// After mid-flight faults, replicas that agree may share a transfer that is still undecided.
		mayBeUndecided := e.hasMidflightFaults() && !replicasDisagree(e, e.clusterOf(n.ID))
		if !n.Complete() || known.explainsNode(n.ID) || mayBeUndecided {
			continue
		}
		if e.progressIsUnknown(n) { // the model cannot tell which balances it should have
			found = append(found, explainDownReplica(e, known, n)...)
			continue
		}

		// Errors that the whole cluster has are no mistake of this replica. The earlier rules have found no transfers
		// for them, so they are just wrong balances.
		own := nodeDifferences(e, known.replay, n)
		if slices.Contains(representatives(e, known, e.clusterOf(n.ID)), n) {
			var shared amountByItem
			own, shared = splitOffShared(own, clusterErrors)
			if len(shared) > 0 {
				found = append(found, nodeExplanation(wrongBalance, n.ID, shared, nil))
			}
		}
		if len(own) == 0 {
			continue
		}

		// The model makes the mistakes of other nodes, so a node may differ from the model by being right.
		mayHaveStoppedBeforeMistake := !e.mustBeUpToDate(n) && anyItemIsBlamed(known, own)
		if mayHaveStoppedBeforeMistake || len(nodeDifferences(e, rightBank(), n)) == 0 {
			blameless = append(blameless, n)
		} else {
			found = append(found, explainReplica(e, known, n, own))
		}
	}

	// The blameless nodes are put down to the first mistake that has changed balances.
	culprit := known.with(found...).first(func(expl *explanation) bool {
		return len(expl.nodeErrors)+len(expl.transferErrors) > 0
	})
	return append(found, explainBlameless(e, known, blameless, culprit)...)
}

// splitOffShared divides the errors of a node into its own errors, and the errors that its whole cluster has.
func splitOffShared(nodeErrors, clusterErrors amountByItem) (own, shared amountByItem) {
	own = maps.Clone(nodeErrors)
	shared = amountByItem{}
	for item, amount := range nodeErrors {
		if clusterErrors[item] == amount {
			shared[item] = amount
			delete(own, item)
		}
	}
	return own, shared
}

// explainBlameless explains the nodes that differ from the model only because the model makes a mistake of other nodes.
// culprit is the explanation of that mistake, or nil if there is none.
func explainBlameless(e *evidence, known *theory, nodes []*record.Node, culprit *explanation) (found []explanation) {
	for _, n := range nodes {
		off := nodeDifferences(e, known.replay, n)
		if culprit != nil {
			found = append(found, explanation{mistake: culprit.mistake, nodeErrors: map[string]amountByItem{n.ID: off}})
		} else { // the node only looks right, because two errors of its own have cancelled
			found = append(found, explainReplica(e, known, n, off))
		}
	}
	return found
}

// anyItemIsBlamed reports whether a misapplied transfer is already blamed for one of the items of off. The model's
// balance of that item is then a guess.
func anyItemIsBlamed(known *theory, off amountByItem) bool {
	return slices.ContainsFunc(sortedItems(off), func(item int64) bool { return known.mistakeOfItem[item] != nil })
}

// replicasDisagree reports whether a check has found different replicas in a cluster.
func replicasDisagree(e *evidence, cluster int) bool {
	return slices.ContainsFunc(e.failedChecks(onnodes.KindAgreement), func(i int) bool {
		return e.clusterOf(e.findings[i].Node) == cluster
	})
}

// explainDownReplica explains a node whose balances have changed although it was down for the whole set. It returns nil
// if no balance has changed, or if the node has come back during the set.
func explainDownReplica(e *evidence, known *theory, n *record.Node) []explanation {
	// The record has some of the balances that the node had before the set. The node may have kept these, or have been
	// reset like the others.
	off := amountByItem{}
	for item, beforeSet := range e.set.Down[n.ID] {
		balance := e.balanceWithoutUndecided(n, item)
		if balance != beforeSet && balance != e.set.StartBalance(item) {
			off[item] = balance - beforeSet
		}
	}

	hasComeBack := len(e.timeline.Absences[n.ID]) > 0
	if len(off) == 0 || hasComeBack {
		return nil
	}
	return []explanation{explainReplica(e, known, n, off)}
}

// explainReplica returns the explanation of the errors, off, that one node has and its cluster has not. It first tries
// the reasons that need no wrong transfer. If the node may not be to blame, it only says that the replicas differ.
func explainReplica(e *evidence, known *theory, n *record.Node, off amountByItem) explanation {
	if e.reportsTwoBalances[n.ID] {
		return nodeExplanation(reportsDiffer, n.ID, off, nil)
	}

	diff := nodeDiscrepancy(e, known, n)
	diff.off = off
	items := sortedItems(off)

	// A node that is down or cut off, and yet has the final balances, has gone on working.
	hasFinalBalances := lists.All(items, func(item int64) bool {
		return e.balanceWithoutUndecided(n, item) == known.replay.balance(item)
	})
	if hasFinalBalances && !e.index.LiveAndConnected(n.ID) {
		// One misapplied transfer can give these balances by chance.
		if known.has(failureIgnored) || !oneTransferExplains(e, known, diff) {
			shouldHaveMissed := e.transfersSince(items, e.mostCallsApplied(n))
			expl := nodeExplanation(failureIgnored, n.ID, off, shouldHaveMissed)
			hasCommitted := func(call int) bool { return e.call(call).Outcome == outcome.Committed }
			expl.fits = []fit{{pattern: surplus, calls: lists.Filtered(shouldHaveMissed, hasCommitted)}}
			return expl
		}
	}

	fits := fitsOfReplica(e, known, n, diff)
	expl := nameReplicaMistake(e, known, n, diff, fits)
	expl.fits = fits
	return expl
}

// nameReplicaMistake returns the explanation of a node's own errors, diff, given the fits that add up to them.
func nameReplicaMistake(e *evidence, known *theory, n *record.Node, diff discrepancy, fits []fit) explanation {
	off := diff.off
	items := sortedItems(off)

	// The node may be right and the others wrong, for example if a leader has committed alone. Then no node is named.
	answeredWhileCutOff := func(call int) bool { return claimAnsweredWhileCutOff(e, call) != "" }
	leaderMayBeAlone := replicasDisagree(e, e.clusterOf(n.ID)) &&
		slices.ContainsFunc(e.transfersOfAny(items), answeredWhileCutOff)
	othersMayBeWrong := mayNeedNoMistake(e, known, diff) || anyItemIsBlamed(known, off) || leaderMayBeAlone
	if othersMayBeWrong {
		return explanation{mistake: replicasDiffer, nodeErrors: map[string]amountByItem{n.ID: off}}
	}

	// It is not known which transfers a lagging or cut-off node should have, so no transfer can be blamed.
	if e.mayLag[n.ID] || slices.Contains(e.index.CutOff, n.ID) {
		return nodeExplanation(replicasDiffer, n.ID, off, nil)
	}

	// A node that lacks several transfers and still has its start balances has never applied any.
	hadNoRecovery := e.timeline.Absences[n.ID] == nil && !e.hasMidflightFaults()
	if hadNoRecovery && len(off) > itemsOfOneTransfer && hasStartBalances(e, n) {
		expl := nodeExplanation(replicaLeftOut, n.ID, off, nil)
		expl.title = "a replica lacks transfers, and has its initial balances"
		return expl
	}
	return explainByWrongTransfers(e, n, diff, fits)
}

// hasStartBalances reports whether a node has not changed any item that the set names.
func hasStartBalances(e *evidence, n *record.Node) bool {
	return lists.All(e.namedItems[e.clusterOf(n.ID)], func(item int64) bool {
		return e.balanceWithoutUndecided(n, item) == e.set.StartBalance(item)
	})
}
