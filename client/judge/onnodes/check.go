package onnodes

import (
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// This file runs all checks of a test set that ran on nodes, whose answers and final states are in the set's record.
// Each check returns findings, which pass, fail, or are unknown.
//
// There are two kinds of check. Invariants hold in every run, such as that no balance is negative. The others compare
// the run with a prediction. The oracle predicts, from the commands of a test set alone, which results a correct bank
// may give. A mid-flight set injects faults while requests are under way. Its results depend on timing, so it has no
// prediction.

// Check gathers the evidence of a set that ran on nodes, and runs all checks on it. historySteps limits the search for
// a serial order of the calls; 0 leaves that check out.
func Check(set *record.Set, historySteps int) (*Evidence, finding.Results) {
	ev := Gather(set)

	var results finding.Results
	if set.Set.Midflight() {
		results.Findings = checkMidflightSet(ev, historySteps)
	} else {
		ev, results.Findings = checkOrdinarySet(ev, historySteps)
	}

	// The last two checks cover the nodes that may lag. They search, and their findings are harder to follow. So they
	// run only if no simpler check has failed.
	if results.Verdict() != result.Fail {
		results.Add(checkNoCommitLost(ev)...)
	}
	if results.Verdict() != result.Fail {
		results.Merge(checkStatesOfAllNodes(ev))
	}

	// Wrong balances after the reset may only repeat a broken invariant, as with a wrong initial balance.
	breaksInvariant := func(f finding.Finding) bool { return finding.Fails(f) && f.Kind.Invariant() }
	if !slices.ContainsFunc(results.Findings, breaksInvariant) {
		results.Add(checkReset(ev)...)
	}
	return ev, results
}

// checkOrdinarySet checks a set whose faults happen between requests. The oracle can predict such a set. The evidence
// that is returned has the prediction.
func checkOrdinarySet(ev *Evidence, historySteps int) (*Evidence, []finding.Finding) {
	// In a large set, the search for a serial order and the prediction each need much memory. To avoid holding both at
	// once, search first, unless the search needs the prediction.
	var serialOrder []finding.Finding
	orderNeedsPrediction := hasUnclearOutcomes(ev)
	if !orderNeedsPrediction {
		serialOrder = checkSerialOrder(ev, historySteps)
	}
	ev, whyNoPrediction := withPrediction(ev)
	if orderNeedsPrediction {
		serialOrder = checkSerialOrder(ev, historySteps)
	}

	findings := append(checkInvariants(ev), serialOrder...)
	if whyNoPrediction != nil {
		findings = append(findings, finding.NotComparable(whyNoPrediction))
	} else {
		findings = append(findings, checkPredictedOutcomes(ev)...)
		findings = append(findings, checkWeakReads(ev, historySteps)...)
		findings = append(findings, checkPredictedBalances(ev, ev.Predicted.Oracle)...)
	}

	excuseSlowClusters(ev, findings)
	return ev, findings
}

// checkInvariants runs the checks that hold in every run, except the search for a serial order.
func checkInvariants(ev *Evidence) []finding.Finding {
	return slices.Concat(
		finding.CheckProblems(ev.Set),
		checkNoNodeExited(ev),
		checkNoProtocolViolation(ev),
		checkReplicatedBeforeAnswer(ev),
		checkLiveNodesAnswered(ev),
		checkOutcomesKnown(ev),
		checkBalancesMatchCommits(ev),
		checkMovesAreOffered(ev),
		checkMoves(ev),
		checkReplicasAgree(ev),
		checkNoOverdraft(ev),
		checkNothingLeftOpen(ev),
		checkFinalReads(ev),
		checkPerformanceCounters(ev),
	)
}
