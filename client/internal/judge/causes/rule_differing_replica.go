package causes

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onnodes"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found, and a model: a bank without replicas that replays the set with
// these mistakes.
//
// This rule is about single nodes whose final balances differ from the model. Say the model and two nodes have 7 for
// item 1 after a debit of 3, and n3 has 10. Then n3 is off by +3, and the rule looks for a fit: a pattern (a way to
// misapply a transfer) and some transfers whose errors add up to that. Here n3 has left out the debit.
//
// A change is an amount by item. A node's Span bounds the calls that it has applied, and its Absences are the times in
// which it was down or cut off before it came back.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() {
	register(rule{name: "differing_replica", rank: rankReplicas, find: findDifferingReplicas})
}

// findDifferingReplicas returns explanations for the nodes whose final balances differ from a replay of the set with
// the mistakes found so far, and that are not explained yet. Errors that a whole cluster shares are just wrong
// balances. The errors of a single node get a mistake of that replica, unless it only differs because others are wrong.
func findDifferingReplicas(e *evidence, known *theory) (found []explanation) {
	shared := clusterDiscrepancy(e, known).off
	rightBank := lists.Lazy(func() *model {
		m, _ := replayWithout(e, known, known.mistakes())
		return m
	})

	var blameless []*record.Node
	for _, n := range slices.Concat(e.index.NodesOfCluster...) {
		// After mid-flight faults, replicas that agree may share a transfer that is still undecided.
		mayBeUndecided := e.midflight() && !replicasDisagree(e, e.clusterOf(n.ID))
		if !n.Complete() || known.explainsNode(n.ID) || mayBeUndecided {
			continue
		}
		if e.timeline.Applied[n.ID].MayHaveOldState { // it may still have the state of an earlier set
			found = append(found, explainDownReplica(e, known, n)...)
			continue
		}

		// First, compare the node with the model. If its balances stand for its cluster, split off the errors that the
		// whole cluster has.
		own := nodeDifferences(e, known.model, n)
		if slices.Contains(representatives(e, known, e.clusterOf(n.ID)), n) {
			var common change
			own, common = splitOffShared(own, shared)
			if len(common) > 0 { // the earlier rules have found no transfers for these
				found = append(found, nodeExplanation(wrongBalance, n.ID, common, nil))
			}
		}
		if len(own) == 0 {
			continue
		}

		// The model makes the mistakes of other nodes, so a node may differ from it by being right. That is so if it
		// matches a bank without mistakes, and may be so if it stopped before the others got an item wrong.
		mayHaveStoppedBeforeMistake := !e.mustBeCurrent(n) && anyItemIsBlamed(known, own)
		if mayHaveStoppedBeforeMistake || len(nodeDifferences(e, rightBank(), n)) == 0 {
			blameless = append(blameless, n)
		} else {
			found = append(found, explainReplica(e, known, n, own))
		}
	}
	return append(found, explainBlameless(e, known, known.with(found...), blameless)...)
}

// splitOffShared divides the errors of a node into its own ones, and the ones that are also in shared.
func splitOffShared(errors, shared change) (own, common change) {
	own = maps.Clone(errors)
	common = change{}
	for item, amount := range errors {
		if shared[item] == amount {
			common[item] = amount
			delete(own, item)
		}
	}
	return own, common
}

// explainBlameless explains nodes that have the balances of a right bank, or may have failed before an item went
// wrong. They differ from the model only because it follows a mistake of other nodes, so that mistake accounts for
// them. all is the known theory with the explanations of the other nodes.
func explainBlameless(e *evidence, known, all *theory, blameless []*record.Node) (found []explanation) {
	culprit := all.first(func(x *explanation) bool { return len(x.nodeErrors)+len(x.transferErrors) > 0 })
	for _, n := range blameless {
		off := nodeDifferences(e, known.model, n)
		if culprit != nil {
			found = append(found, explanation{mistake: culprit.mistake, nodeErrors: map[string]change{n.ID: off}})
		} else { // two errors of its own have cancelled
			found = append(found, explainReplica(e, known, n, off))
		}
	}
	return found
}

// anyItemIsBlamed reports whether a theory has a wrong transfer for one of some items. The model's balance of that
// item is then a guess.
func anyItemIsBlamed(t *theory, off change) bool {
	return slices.ContainsFunc(sortedItems(off), func(item int64) bool { return t.mistakeOfItem[item] != nil })
}

// replicasDisagree reports whether a check has found different replicas in a cluster.
func replicasDisagree(e *evidence, cluster int) bool {
	return slices.ContainsFunc(e.failedChecks(onnodes.KindAgreement), func(i int) bool {
		return e.clusterOf(e.findings[i].Node) == cluster
	})
}

// explainDownReplica explains a node whose balances have changed although it was down for the whole set. Only some of
// its balances from before the set are known.
func explainDownReplica(e *evidence, known *theory, n *record.Node) []explanation {
	off := change{}
	for item, before := range e.set.Down[n.ID] {
		if balance := e.decidedBalance(n, item); balance != before && balance != e.set.StartBalance(item) {
			off[item] = balance - before
		}
	}
	if len(off) == 0 || len(e.timeline.Absences[n.ID]) > 0 {
		return nil
	}
	return []explanation{explainReplica(e, known, n, off)}
}

// explainReplica returns the explanation of the balance errors that one node has and its cluster has not. It blames two
// different reports of a balance, work while the node was down, or transfers that it has left out or misapplied. If the
// other nodes may be the wrong ones, or the node may lag, it only says that the replicas differ.
func explainReplica(e *evidence, known *theory, n *record.Node, off change) explanation {
	if e.reportsTwoBalances[n.ID] {
		return nodeExplanation(reportsDiffer, n.ID, off, nil)
	}

	d := nodeDiscrepancy(e, known, n)
	d.off = off
	items := sortedItems(off)
	isUpToDate := lists.All(items, func(item int64) bool {
		return e.decidedBalance(n, item) == known.model.balance(item)
	})
	if isUpToDate && !e.index.LiveAndConnected(n.ID) { // it has transfers that it should have missed
		if known.has(failureIgnored) || !oneTransferExplains(e, known, d) {
			return nodeExplanation(failureIgnored, n.ID, off, e.index.TransfersOf(items, d.before))
		}
	}

	answeredWhileCutOff := func(call int) bool { return claimAnsweredWhileCutOff(e, call) != "" }
	leaderMayBeAlone := replicasDisagree(e, e.clusterOf(n.ID)) &&
		slices.ContainsFunc(e.index.TransfersOf(items, 0), answeredWhileCutOff)
	othersMayBeWrong := unknownOutcomesMayExplain(e, known, d) || anyItemIsBlamed(known, off) || leaderMayBeAlone
	if othersMayBeWrong {
		return explanation{mistake: replicasDiffer, nodeErrors: map[string]change{n.ID: off}}
	}

	if e.mayLag[n.ID] || slices.Contains(e.index.CutOff, n.ID) {
		// what it has missed, or got alone, may be the reason too
		return nodeExplanation(replicasDiffer, n.ID, off, nil)
	}
	if len(off) > itemsOfOneTransfer && hasStartBalances(e, n) && e.timeline.Absences[n.ID] == nil && !e.midflight() {
		x := nodeExplanation(replicaLeftOut, n.ID, off, nil)
		x.title = "a replica lacks transfers, and has its initial balances"
		return x
	}
	return explainByReplicaPatterns(e, known, n, d)
}

// hasStartBalances reports whether a node has not changed any item that the set names.
func hasStartBalances(e *evidence, n *record.Node) bool {
	return lists.All(e.namedItems[e.clusterOf(n.ID)], func(item int64) bool {
		return e.decidedBalance(n, item) == e.set.StartBalance(item)
	})
}

// explainByReplicaPatterns searches for transfers that a node has left out, repeated or wrongly applied, and that add
// up to all its balance errors d. The explanation names the mistake if only one fits, and otherwise says that the
// replicas differ. It blames the transfers that all fits share.
func explainByReplicaPatterns(e *evidence, known *theory, n *record.Node, d discrepancy) explanation {
	isBehind := e.isBehind(n)
	patterns := replicaPatterns
	if isBehind {
		patterns = missedTransferPatterns
	}

	// Keep the fits that explain every wrong item, one for each choice of transfers.
	all, reliable := findFits(e, known, d, patterns)
	var fits []fit
	for _, f := range all {
		isNew := !slices.ContainsFunc(fits, func(earlier fit) bool { return slices.Equal(earlier.calls, f.calls) })
		if reliable && isNew && len(f.items) == len(d.off) {
			fits = append(fits, f)
		}
	}

	// Choose the mistake. suspects are the mistakes of all fits, and proven are the transfers that every fit blames.
	suspects, proven := commonGround(fits)
	chosen := replicasDiffer
	if e.midflight() { // an entry of a deposed leader looks like any of these mistakes
		suspects = nil
	} else if len(suspects) == 1 {
		chosen = replicaMistake(e, n, fits)
	}
	if form := formsAfterRecovery[chosen]; form != nil && recoveredAfter(e, n, fits[0]) {
		suspects = []*mistake{form, chosen}
	}
	if !isBehind && mayHaveRefusedLater(e, n, d.off, proven) {
		chosen = replicasDiffer
		suspects = append(suspects, replicasDiffer)
		proven = nil
	}

	x := nodeExplanation(chosen, n.ID, d.off, proven)
	if len(suspects) > 1 {
		x.suspects = suspects
	}

	// The mistake is settled. Where the record says more, give it a more precise title.
	switch {
	case chosen == replicasDiffer && isBehind:
		x.title = "a replica is behind its cluster, with fewer entries applied"
	case chosen == replicaLeftOut && lists.All(fits, func(f fit) bool { return f.pattern.senderError == 0 }):
		x.title = "a replica has only the debit of transfers"
	case chosen == replicaLeftOut && lists.All(fits, func(f fit) bool { return f.pattern.receiverError == 0 }):
		x.title = "a replica has only the credit of transfers"
	}
	return x
}

// replicaMistake returns the mistake that some fits of a node agree on. If the node lacks transfers, the mistake says
// which kind it lacks, where the fits show that.
func replicaMistake(e *evidence, n *record.Node, fits []fit) *mistake {
	if m := fits[0].pattern.mistake; m != replicaLeftOut {
		return m
	}

	wasDown := func(call int) bool { return wasAbsent(e.timeline.Absences[n.ID], call) }
	if lists.All(fits, func(f fit) bool { return f.pattern.keepsTotal() && lists.All(f.calls, wasDown) }) {
		return noCatchUp
	}

	committedAcross := lists.Filtered(e.index.TransfersOf(e.namedItems[e.clusterOf(n.ID)], 0), func(call int) bool {
		return e.call(call).Kind == "cross" && e.call(call).Outcome == outcome.Committed
	})
	if len(fits) == 1 && !hasStartBalances(e, n) && slices.Equal(fits[0].calls, committedAcross) {
		return skipsCrossShard
	}
	return replicaLeftOut
}

// formsAfterRecovery has, for a mistake of a replica, the mistake at a later recovery that gives the same balances.
var formsAfterRecovery = map[*mistake]*mistake{replicaLeftOut: stateLost, appliedTwice: twiceAfterRecovery}

// recoveredAfter reports whether the wrong transfers of a fit are off on both sides alike, and a node has last come
// back from a failure after all of them.
func recoveredAfter(e *evidence, n *record.Node, f fit) bool {
	absences := e.timeline.Absences[n.ID]
	return f.pattern.keepsTotal() && absences != nil && slices.Max(f.calls) < absences[len(absences)-1].To
}

// mayHaveRefusedLater reports whether a node has too little left to pay for a commit after the first blamed transfer.
// It may have refused that commit, and the errors of other transfers then add up to the same difference.
func mayHaveRefusedLater(e *evidence, n *record.Node, off change, blamed []int) bool {
	if len(blamed) == 0 {
		return false
	}
	return slices.ContainsFunc(e.index.TransfersOf(e.namedItems[e.clusterOf(n.ID)], blamed[0]), func(call int) bool {
		c := e.call(call)
		cannotPay := off[c.Command.From] < 0 && e.decidedBalance(n, c.Command.From) < c.Command.Amount
		return c.Outcome == outcome.Committed && cannotPay && !slices.Contains(blamed, call)
	})
}
