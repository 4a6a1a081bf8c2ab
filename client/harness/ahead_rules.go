package harness

import (
	"slices"

	"paxbank/client/harness/schedule"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
)

// This file decides which sets may run ahead, and whether to trust their results. A set runs ahead if it starts on an
// additional copy of the bank while an earlier set still runs: set 4 may run while set 3 waits for an election.

// smallSetCommands is the number of commands up to which the throughput of a set says nothing about a bank.
const smallSetCommands = 100

// mayRunAhead reports whether later sets may run on additional copies of the bank while an earlier set still runs. The
// options must ask for that and allow repeats, the plan must have more than two sets, and paxbank must start the nodes
// itself, without a sandbox. It is false if balances carry over, or the user is asked before each set.
func mayRunAhead(p *plan.Plan, o *Options) bool {
	// The first set runs alone, and then the original copy is free for the second. So only a third set can be early.
	hasSetsToRunAhead := len(p.Sets) > 2
	setsAreIndependent := !p.KeepState && !o.asksBeforeEachSet()
	canStartCopies := !o.Attach && o.Sandbox == nil
	canRepeatDisturbedSets := !o.Once

	return o.Overlap && hasSetsToRunAhead && setsAreIndependent && canStartCopies && canRepeatDisturbedSets
}

// placeOf says whether the set at a position of the plan may run at the same time as other sets.
func placeOf(p *plan.Plan, position int) schedule.Set {
	set := &p.Sets[position]

	isFirst := position == 0                              // shows how many copies of the bank fit on the machine
	needsOtherNodes := set.Topology != p.Sets[0].Topology // all copies have the topology of the first set
	fitsCopies := !isFirst && !needsOtherNodes
	speedMatters := len(set.Commands) > smallSetCommands || hasExpectedSpeed(p, position)
	return schedule.Set{Alone: !fitsCopies || speedMatters, MayHang: fitsCopies, Midflight: set.Midflight()}
}

// lacksItsSpeed reports whether a set whose speed matters has run beside others, and has not failed by a hang.
func lacksItsSpeed(p *plan.Plan, position int, a *attempt) bool {
	hasHung := a.verdict.Verdict == result.Fail && a.record.Stall != nil && a.record.Stall.Hung
	return placeOf(p, position).Alone && a.overlapped && !hasHung && !a.record.CutShort()
}

// hasExpectedSpeed reports whether the expected file demands a throughput or a latency of the set at a position.
func hasExpectedSpeed(p *plan.Plan, position int) bool {
	return testset.ExpectsSpeed(p.Expected, p.Sets[position].Number)
}

// showsThatSetsInteract reports whether an execution of a set shows that one set may affect the next on the same nodes:
// the bank broke down, or an item of an earlier set has a wrong balance, as when a log that the reset has left is
// applied after the next election. Running sets on new nodes would hide that defect.
func showsThatSetsInteract(p *plan.Plan, a *attempt) bool {
	position := slices.IndexFunc(p.Sets, func(set plan.Set) bool { return set.Number == a.setNumber() })
	mayBeLeftOver := func(c result.Check) bool {
		isWrongBalance := c.Verdict == result.Fail && c.Check == testset.CheckBalance && c.Source == result.SourceInvariant
		return isWrongBalance && namesItem(p.Sets[:position], c.Item)
	}
	return a.failure != nil || slices.ContainsFunc(a.verdict.Checks, mayBeLeftOver)
}

// namesItem reports whether a command of some sets names an item.
func namesItem(sets []plan.Set, item int64) bool {
	names := func(c testset.Command) bool { return slices.Contains(c.Items(), item) }
	return slices.ContainsFunc(sets, func(set plan.Set) bool { return slices.ContainsFunc(set.Commands, names) })
}

// passedWithFaultLeftOut reports whether a set has passed although one of its faults, such as a Kill during a transfer,
// was left out because the situation that it needs did not arise. The set has then not tested what it should.
func passedWithFaultLeftOut(a *attempt) bool {
	midflight := a.record.Midflight
	return a.passed() && midflight != nil && midflight.Missed != ""
}

// isUnreliableOnExtraNodes reports whether the result of a set must not count because the set ran on an additional copy
// of the bank. nodesWereNew says that it was the first set of that copy. Only a set in which the nodes broke down can
// be unreliable.
func isUnreliableOnExtraNodes(a *attempt, nodesWereNew bool) bool {
	// The presence of the other copies may be the cause, for example if every copy wants the same fixed port.
	brokeDownAtOnce := nodesWereNew && a.failure != nil

	// This finding would end the whole run. Only the original copy has been through enough sets to justify that.
	wouldEndRun := a.showsThatNoSetCanPass()

	return brokeDownAtOnce || wouldEndRun
}
