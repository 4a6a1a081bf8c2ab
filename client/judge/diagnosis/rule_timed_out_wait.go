package diagnosis

import (
	"cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/indexed"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file explains the problems of a record, which mostly are waits of the runner that have timed out: for a leader,
// for a node to catch up, or for the bank to become idle.
//
// A wait usually times out for a reason that another rule has found. If a node hangs, the wait for a leader is no
// second mistake. So this rule runs last, and blames a known mistake wherever one can be the reason.

func init() { register(rule{name: "timed_out_wait", rank: rankProblems, find: findTimedOutWaits}) }

// findTimedOutWaits returns an explanation for each problem of the record that is the bank's fault. known has the
// mistakes that earlier rules have found.
func findTimedOutWaits(e *evidence, known *theory) (found []explanation) {
	for i := range e.set.Problems {
		problem := &e.set.Problems[i]
		if !needsExplanation(e, problem) {
			continue
		}

		explainsAnyProblem := known.firstFoundOf(nodeHangs, nodeExits, notImplemented, failureIgnored)
		m := cmp.Or(explainsAnyProblem, mistakeOfProblem(e, known, problem))
		expl := explanation{mistake: m, problems: []int{i}}

		// A cluster without a leader cannot release its locks, so the same mistake accounts for them.
		expl.leftoversOn = lists.Filtered(nodesWithLeftovers(e), func(id string) bool {
			return showsLeaderlessToTheEnd(e, problem, e.clusterOf(id))
		})
		if m == staysBehind {
			expl.nodes = sortedUnique(problem.Nodes)
		}
		// A call that went wrong is better evidence than the runner's note on a wait.
		shownByCalls := known.has(m) && len(known.explanationOf(m).calls) > 0
		if !shownByCalls {
			expl.text = problem.Text
		}

		found = append(found, expl)
		known = known.with(expl) // a later problem may follow from this one
	}
	return found
}

// needsExplanation reports whether this rule has to find a mistake for a problem.
func needsExplanation(e *evidence, problem *record.Problem) bool {
	// A mid-flight fault may let any wait time out.
	excusedByFaults := e.hasMidflightFaults() && !indexed.ShowsStuck(problem)
	// findMissingAborts explains a missing decision of a two-phase commit.
	explainedElsewhere := problem.Reason == outcome.NoDecision
	// A leader that has lost its majority need not notice that, and need not step down.
	isAllowed := problem.LikelyKind() == record.NoStepDown

	return !excusedByFaults && !explainedElsewhere && !isAllowed
}

// mistakeOfProblem returns the known mistake that is most likely behind a problem, or else the mistake that only says
// what the runner has waited for.
func mistakeOfProblem(e *evidence, known *theory, problem *record.Problem) *mistake {
	switch problem.LikelyKind() {
	case record.Unimplemented:
		return notImplemented
	case record.NoState:
		return cmp.Or(known.firstFoundOf(noAnswer), stateNotReported)
	case record.NoLeader:
		earlier := known.firstFoundOf(noLeader, noNewLeader)
		if stalledWhileResponsive(*problem) {
			return cmp.Or(earlier, noLeader)
		}
		return cmp.Or(earlier, lateLeader) // the machine may have been slow
	case record.NoAnswer:
		obstacles := []*mistake{lockNotReleased, asksOnlyFirstNode, abortedWithoutReason, unavailableWithMajority}
		return cmp.Or(known.firstFoundOf(obstacles...), noAnswer)
	case record.NotCaughtUp:
		return mistakeOfLaggingNodes(known, problem)
	case record.NotIdle, record.NotIdleAtEnd:
		return mistakeOfBusyBank(e, known, problem)
	}
	return noAnswer
}

// mistakeOfLaggingNodes returns the mistake behind a wait for nodes to catch up that has timed out.
func mistakeOfLaggingNodes(known *theory, problem *record.Problem) *mistake {
	// The runner waits for a node to catch up after its recovery. It also watches nodes that lag without having failed,
	// and such a watch ends either in a stall or as disturbed.
	comesFromWatch := stalledWhileResponsive(*problem) || problem.Disturbed
	if !comesFromWatch || len(problem.Nodes) == 0 {
		return noCatchUp
	}

	// If the first of the nodes is known to have wrong balances, its lag belongs to the same mistake.
	ofNode := known.first(func(expl *explanation) bool { return len(expl.nodeErrors[problem.Nodes[0]]) > 0 })
	if ofNode != nil {
		return ofNode.mistake
	}
	return staysBehind
}

// mistakeOfBusyBank returns the mistake behind a wait for the bank to become idle that has timed out. A bank is not
// idle while transactions are open, or while its replicas differ.
func mistakeOfBusyBank(e *evidence, known *theory, problem *record.Problem) *mistake {
	if problem.Reason != outcome.OpenTransactions {
		return cmp.Or(known.firstFoundOf(replicasDiffer, stateLost, noCatchUp, skipsCrossShard), replicaLeftOut)
	}

	earlier := known.firstFoundOf(noAbort, keepsAbortedDebit, notPaidBack, neverFinished, leftBehind, lockNotReleased)
	if e.hasMidflightFaults() {
		return cmp.Or(earlier, neverFinished)
	}
	return cmp.Or(earlier, lockNotReleased)
}
