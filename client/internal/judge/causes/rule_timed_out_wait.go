package causes

import (
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/outcome"
	"paxbank/client/record"
)

// This file has a rule, which is a function that looks for one kind of mistake in the record of a failed set. It
// returns explanations, each of which names a mistake and the parts of the record that it accounts for. The parameter
// known, a theory, has what earlier rules have found.
//
// This rule is about problems, which mostly are waits of the runner that have timed out. It runs last, because a wait
// usually times out for a reason that is known by then: if a node hangs, the wait for a leader is no second mistake. So
// it often calls known.firstFound(fallback, candidates...), which returns the first candidate that was found already,
// or else the fallback. A problem is Watched if the nodes were responsive and still made no progress.

// init adds the rule of this file to those that look for mistakes in a failed set.
func init() { register(rule{name: "timed_out_wait", rank: rankProblems, find: findTimedOutWaits}) }

// findTimedOutWaits explains the problems of a record: the waits of the runner that have timed out, and whatever else
// has kept the set from running as written. Where a known mistake can be the reason, that mistake gets the blame.
func findTimedOutWaits(e *evidence, known *theory) (found []explanation) {
	for i := range e.set.Problems {
		problem := &e.set.Problems[i]
		if !isMistakeOfBank(e, problem) {
			continue
		}

		// These mistakes explain any problem.
		m := known.firstFound(mistakeOfProblem(e, known, problem),
			nodeHangs, nodeExits, notImplemented, nothingExecuted, failureIgnored)
		x := explanation{mistake: m, problems: []int{i}}
		x.leftoversOn = lists.Filtered(nodesWithLeftovers(e), func(id string) bool {
			return leavesLeaderless(e, problem, id)
		})
		if m == staysBehind {
			x.nodes = sortedUnique(problem.Nodes)
		}
		shownByCalls := known.has(m) && len(known.explanationOf(m).calls) > 0
		if !shownByCalls {
			x.text = problem.Text
		}

		found = append(found, x)
		known = known.with(x) // a later problem may follow from this one
	}
	return found
}

// isMistakeOfBank reports whether a problem that the runner has recorded, such as a wait that has timed out, needs an
// explanation of its own. A missing two-phase commit decision does not, nor does a leader that has not stepped down. In
// a set with faults during requests, only a problem that shows the bank to be stuck does.
func isMistakeOfBank(e *evidence, problem *record.Problem) bool {
	if e.midflight() && !indexed.ShowsStuck(problem) { // any fault may let a wait time out
		return false
	}
	// findMissingAborts explains a missing decision. And a cluster without a majority need not notice that it has none.
	return problem.Reason != outcome.NoDecision && problem.LikelyKind() != record.NoStepDown
}

// mistakeOfProblem returns the known mistake that is most likely behind a problem, or else the mistake that only says
// what the runner has waited for.
func mistakeOfProblem(e *evidence, known *theory, problem *record.Problem) *mistake {
	switch problem.LikelyKind() {
	case record.Unimplemented:
		return notImplemented
	case record.NoState:
		return known.firstFound(stateNotReported, noAnswer)
	case record.NoLeader:
		if problem.Watched > 0 {
			return known.firstFound(noLeader, noLeader, noNewLeader)
		}
		return known.firstFound(lateLeader, noLeader, noNewLeader) // the machine may have been slow
	case record.NoAnswer:
		return known.firstFound(noAnswer, lockNotReleased, firstNodeAsked, abortedWithoutReason,
			unavailableWithMajority)
	case record.NotCaughtUp:
		return mistakeOfLaggingNodes(known, problem)
	case record.NotIdle, record.NotIdleAtEnd:
		return mistakeOfBusyBank(e, known, problem)
	}
	return noAnswer
}

// mistakeOfLaggingNodes returns the mistake of the nodes that a problem says have not caught up. If the wait followed a
// recovery or names no node, that is not catching up after a failure. Otherwise it is the mistake that is known to have
// made the first node's balances wrong, or else that a replica stays behind.
func mistakeOfLaggingNodes(known *theory, problem *record.Problem) *mistake {
	// Nodes that were watched need not have failed before.
	afterRecovery := problem.Watched == 0 && !problem.Disturbed
	if afterRecovery || len(problem.Nodes) == 0 {
		return noCatchUp
	}
	if x := known.first(func(x *explanation) bool { return len(x.nodeErrors[problem.Nodes[0]]) > 0 }); x != nil {
		return x.mistake
	}
	return staysBehind
}

// mistakeOfBusyBank returns the mistake of a bank that has not become idle in time. If transactions stayed open, that
// is a known mistake that leaves them open, or else an unreleased lock or, after faults during requests, an unfinished
// transfer. Otherwise it is a known mistake that makes replicas differ, or else that a replica is left out.
func mistakeOfBusyBank(e *evidence, known *theory, problem *record.Problem) *mistake {
	if problem.Reason != outcome.OpenTransactions {
		return known.firstFound(replicaLeftOut, replicasDiffer, stateLost, noCatchUp, skipsCrossShard)
	}

	fallback := lockNotReleased
	if e.midflight() {
		fallback = neverFinished
	}
	return known.firstFound(fallback, noAbort, keepsAbortedDebit, notPaidBack, neverFinished, leftBehind,
		lockNotReleased)
}
