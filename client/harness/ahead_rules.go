package harness

import (
	"paxbank/client/internal/judge"
	"paxbank/client/internal/measuring/pace"
	"paxbank/client/plan"
	"paxbank/client/record"
)

// To save time, a set can run ahead: it starts before its turn, on an additional copy of the bank, while an earlier set
// still runs. This file decides which sets may do so, and whether to trust the results.
//
// An attempt is one execution of a set, with its verdict. Sets are named by their position in the plan.

const (
	// maxSetsAhead limits how far a set may be ahead of the set that is reported next.
	maxSetsAhead = 16
	// maxRunningWithMidflight keeps a mid-flight set from starting while that many sets run. Such a set injects
	// its faults while a transfer is in progress, and on a loaded machine they miss that moment.
	maxRunningWithMidflight = 3
	// smallSetCommands is the number of commands up to which the throughput of a set says nothing about a bank.
	smallSetCommands = 100
)

// mayRunAhead reports whether later sets may run on additional copies of the bank while an earlier set still runs. The
// options must ask for that and allow repeats, the plan must have more than two sets, and paxbank must start the nodes
// itself, without a sandbox. It is false if balances carry over, or the user is asked before each set.
func mayRunAhead(p *plan.Plan, o *Options) bool {
	// The first two sets always follow each other on the same nodes, which tests the reset.
	hasSetsToRunAhead := len(p.Sets) > 2
	setsAreIndependent := !p.KeepState && !o.asksBeforeEachSet()
	canStartCopies := !o.Attach && o.Sandbox == nil
	canRepeatDisturbedSets := !o.Once

	return o.Overlap && hasSetsToRunAhead && setsAreIndependent && canStartCopies && canRepeatDisturbedSets
}

// mustRunAlone reports whether the set at a position must not run at the same time as any other set. The first set must
// not, and neither must a set with another topology or with an expected speed.
//
// A set of more than 100 commands runs alone too, because its throughput is shown. But if the bank has let a set wait
// for timeouts (bankIsSlow), saving time matters more than that figure, and only far larger sets run alone.
func mustRunAlone(p *plan.Plan, position int, bankIsSlow bool) bool {
	maxCommands := smallSetCommands
	if bankIsSlow {
		maxCommands = record.TraceLimit // larger sets are there to measure speed
	}

	set := &p.Sets[position]
	needsOtherNodes := set.Topology != p.Sets[0].Topology
	return position == 0 || needsOtherNodes || len(set.Commands) > maxCommands || hasExpectedSpeed(p, position)
}

// hasExpectedSpeed reports whether the expected file demands a throughput or a latency of the set at a position.
func hasExpectedSpeed(p *plan.Plan, position int) bool {
	return pace.Expected(p.Expected, p.Sets[position].Number)
}

// hasManyMidflightSets reports whether more than three of the sets inject faults while transfers are under way. Such a
// set starts only while fewer than three sets are running.
func hasManyMidflightSets(sets []plan.Set) bool {
	count := 0
	for i := range sets {
		if sets[i].Midflight() {
			count++
		}
		if count > maxRunningWithMidflight {
			return true
		}
	}
	return false
}

// showsThatSetsInteract reports whether an attempt shows that a set's result depends on what its nodes ran before: the
// bank broke down, or its reset has left old balances. Running sets on new nodes would hide that.
func showsThatSetsInteract(a *attempt) bool {
	return a.failure != nil || judge.NeedsSetsBefore(&a.verdict)
}

// passedWithoutItsFault reports whether a set has passed although one of its faults, such as a Kill during a transfer,
// was left out because the situation that it needs did not arise. The set has then not tested what it should.
func passedWithoutItsFault(a *attempt) bool {
	midflight := a.record.Midflight
	return a.passed() && midflight != nil && midflight.Missed != ""
}

// isUnreliableOnExtraNodes reports whether the result of a set that ran on an additional copy of the bank must not
// count. That is so if the nodes broke down in their first set (nodesWereNew), or if it suggests that no set can pass.
func isUnreliableOnExtraNodes(a *attempt, nodesWereNew bool) bool {
	// New nodes may fail only because other copies are running, for example over a fixed port.
	failedAtOnce := nodesWereNew && a.failure != nil

	// Only the original copy has been through enough sets to show that none can pass.
	return failedAtOnce || a.showsThatNoSetCanPass()
}
