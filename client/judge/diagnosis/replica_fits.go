package diagnosis

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/onnodes"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file looks for the transfers that a single replica has got wrong. Say n3 has 3 too much in item 1, which has
// sent a committed transfer of 3. Then "n3 has left out this transfer" fits. A fit has a pattern, here "left out", and
// the transfers that it blames. If several fits give the node's balances, the report names only what they agree on.

// explainByWrongTransfers explains the wrong balances of a node, diff, by transfers that the node has left out,
// repeated or misapplied. Unless exactly one mistake fits, the explanation only says that the replicas differ.
func explainByWrongTransfers(e *evidence, n *record.Node, diff discrepancy, fits []fit) explanation {
	isBehind := e.isBehind(n)
	suspects, proven := suspectsAndSharedCalls(fits)
	if e.hasMidflightFaults() { // an entry of a deposed leader looks like any of these mistakes
		suspects = nil
	}
	chosen := replicasDiffer
	if len(suspects) == 1 {
		chosen = mistakeOfReplicaFits(e, n, fits)
	}

	// A node that has come back after the transfers may have applied them rightly, and have recovered wrongly.
	if rival := sameEffectAtRecovery[chosen]; rival != nil && recoveryCanMimic(e, n, fits[0]) {
		suspects = []*mistake{rival, chosen}
	}
	// If the node has refused a commit for lack of money, an earlier error was the reason, and the fits know nothing
	// of that.
	hasRefused := slices.ContainsFunc(proven, func(call int) bool {
		return onnodes.RefusedForLackOfMoney(n, e.call(call))
	})
	mayHaveRefused := !isBehind && mayHaveRefusedLater(e, n, diff.off, proven)
	if hasRefused || mayHaveRefused {
		chosen = replicasDiffer
		suspects = append(suspects, replicasDiffer)
		proven = nil
	}

	expl := nodeExplanation(chosen, n.ID, diff.off, proven)
	expl.title = titleOfReplicaMistake(chosen, fits, isBehind)
	if len(suspects) > 1 {
		expl.suspects = suspects
	}
	return expl
}

// fitsOfReplica returns the fits that explain every wrong item of a node, diff. Of several fits that blame the same
// transfers, it keeps the first. It returns nil if the search may have missed a fit.
func fitsOfReplica(e *evidence, known *theory, n *record.Node, diff discrepancy) (fits []fit) {
	patterns := replicaPatterns
	if e.isBehind(n) { // a shorter log can only lack whole transfers
		patterns = missedTransferPatterns
	}

	all, reliable := findFits(e, known, diff, patterns)
	for _, f := range all {
		isNew := !slices.ContainsFunc(fits, func(earlier fit) bool { return slices.Equal(earlier.calls, f.calls) })
		if reliable && isNew && len(f.items) == len(diff.off) {
			fits = append(fits, f)
		}
	}
	return fits
}

// mistakeOfReplicaFits returns the mistake that all fits of a node name. If that is "a replica lacks transfers", it
// returns a more precise mistake where the fits show which transfers the node lacks.
func mistakeOfReplicaFits(e *evidence, n *record.Node, fits []fit) *mistake {
	if m := fits[0].pattern.mistake; m != replicaLeftOut {
		return m
	}

	wasDown := func(call int) bool { return wasAbsent(e.timeline.Absences[n.ID], call) }
	lacksOnlyWhatItMissed := lists.All(fits, func(f fit) bool {
		return f.pattern.keepsTotal() && lists.All(f.calls, wasDown)
	})
	if lacksOnlyWhatItMissed {
		return noCatchUp
	}

	crossShardCommits := lists.Filtered(e.transfersOfAny(e.namedItems[e.clusterOf(n.ID)]), func(call int) bool {
		return e.call(call).Kind == record.CrossCall && e.call(call).Outcome == outcome.Committed
	})
	lacksAllCrossShard := len(fits) == 1 && slices.Equal(fits[0].calls, crossShardCommits)
	if lacksAllCrossShard && !hasStartBalances(e, n) { // with its start balances, it may lack transfers of any kind
		return skipsCrossShard
	}
	return replicaLeftOut
}

// titleOfReplicaMistake returns a title that says more than the title of a replica's mistake, or "" if there is none.
// isBehind says whether the replica has merely applied fewer log entries than its cluster.
func titleOfReplicaMistake(m *mistake, fits []fit, isBehind bool) string {
	switch {
	case m == replicasDiffer && isBehind:
		return "a replica is behind its cluster, with fewer entries applied"
	case m == replicaLeftOut && lists.All(fits, func(f fit) bool { return f.pattern.senderFactor == 0 }):
		return "a replica has only the debit of transfers"
	case m == replicaLeftOut && lists.All(fits, func(f fit) bool { return f.pattern.receiverFactor == 0 }):
		return "a replica has only the credit of transfers"
	}
	return ""
}

// sameEffectAtRecovery has, for a mistake of a replica, the mistake at a later recovery that gives the same balances.
var sameEffectAtRecovery = map[*mistake]*mistake{replicaLeftOut: stateLost, appliedTwice: twiceAfterRecovery}

// recoveryCanMimic reports whether a wrong recovery of a node can give the same balances as a fit. A recovery loses or
// repeats whole transfers, and only ones from before the node came back.
func recoveryCanMimic(e *evidence, n *record.Node, f fit) bool {
	absences := e.timeline.Absences[n.ID]
	cameBackAfterAll := absences != nil && slices.Max(f.calls) < absences[len(absences)-1].To
	return f.pattern.keepsTotal() && cameBackAfterAll
}

// mayHaveRefusedLater reports whether a node's errors, off, have left it too little to pay for a commit that came after
// the first blamed transfer. The node may then have refused that commit, which changes its errors again.
func mayHaveRefusedLater(e *evidence, n *record.Node, off amountByItem, blamed []int) bool {
	if len(blamed) == 0 {
		return false
	}

	later := e.transfersSince(e.namedItems[e.clusterOf(n.ID)], blamed[0])
	return slices.ContainsFunc(later, func(call int) bool {
		c := e.call(call)
		cannotPay := off[c.Command.From] < 0 && e.balanceWithoutUndecided(n, c.Command.From) < c.Command.Amount
		return c.Outcome == outcome.Committed && cannotPay && !slices.Contains(blamed, call)
	})
}
