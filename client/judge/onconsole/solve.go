package onconsole

import (
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
	"paxbank/client/support/lists"
)

// This file runs the search for a witness. The output need not say which node was the leader when the set stopped it.
// So the search tries one hypothesis about that after the other, and the set passes if any of them has a witness.
//
// For example, a set stops the leader and then commits a transfer, and n1 alone lacks it. The hypothesis that n2 was
// stopped fails, because n1 would have to have the transfer. The hypothesis that n1 was stopped explains the output.

// The searches are limited in steps and not in time, so that a record has the same verdict on every machine.
const (
	// WitnessSteps limits the search for the witness of a set. It takes about a second to reach.
	WitnessSteps = 70_000_000
	// RefutationSteps limits a series of further searches, such as those for the reason of a failure.
	RefutationSteps = 10_000_000
	// probeSteps limits a single one of these further searches.
	probeSteps = 300_000
)

// Setting up a search takes time too. A loop over many searches charges these steps for each, so that it ends even if
// the searches themselves are trivial.
const (
	setUpStepsPerTransfer = 100 // for a search of one group of items
	setUpStepsPerEntry    = 50  // for a search of the whole set; an entry is a command or a printed balance
)

// solve searches for an execution that explains a console's output, under one hypothesis after the other. It stops when
// one explains everything or the budget of steps is used up, and returns the solution that explains most.
func solve(ev *Evidence, budget int) (best *Solution) {
	costOfSetUp := setUpStepsPerEntry * (len(ev.Commands) + len(ev.allPrinted))

	cutShort := false
	for hypothesis := range ev.Hypotheses {
		if hasTriedOne := best != nil; hasTriedOne && budget <= 0 {
			// An untried hypothesis might explain what the best one so far cannot.
			best.refutationIsInconclusive = len(best.Refuted) > 0
			cutShort = true
			break
		}

		allowed := budget - budget/4 // keep a quarter for the other hypotheses
		stepsLeft := allowed
		solution := solveUnder(ev, hypothesis, &stepsLeft)
		used := allowed - stepsLeft
		budget -= costOfSetUp + used
		cutShort = cutShort || solution.cutShort

		if best == nil || solution.badness() < best.badness() {
			best = solution
		}
		if best.explainsAll() {
			break
		}
	}

	best.cutShort = cutShort
	return best
}

// solveUnder searches under one hypothesis for an execution that explains the output. Items that transfers link form a
// group, and each group is searched separately. It subtracts the steps that it took from budget.
func solveUnder(ev *Evidence, h *Hypothesis, budget *int) *Solution {
	solution := &Solution{
		Hypothesis: h, comparedBalances: countComparable(ev, h), blocked: findBlockedSides(ev, h),
		finalBalances: map[int64]int64{}, missingOn: map[int64][]string{},
	}

	// A hypothesis may also say that a cluster commits nothing from some batch on. If only that refutes a group, the
	// failure says less about the bank, so such a solution is ranked lower.
	isSentToIdleCluster := func(transfer witness.Transfer) bool {
		return isIdleIn(ev, h, transfer.ID, ev.BatchOf(transfer.ID))
	}

	stepsLeft := budget
	for _, group := range ev.Problem(h).Groups() {
		// Once a group is refuted, the hypothesis has failed, and further groups only complete the report. They get no
		// budget, which leaves them the quick attempts that witness.Solve makes for free.
		if len(solution.Refuted) > 0 {
			stepsLeft = new(0) // the caller keeps the rest of its budget
		}

		switch verdict, execution := witness.Solve(group, stepsLeft); verdict {
		case witness.Found:
			solution.addWitness(ev, group, execution, stepsLeft)
		case witness.OutOfSteps:
			solution.OutOfSteps = append(solution.OutOfSteps, group)
			solution.cutShort = solution.cutShort || len(solution.Refuted) == 0
		case witness.Refuted:
			solution.Refuted = append(solution.Refuted, group)
			if slices.ContainsFunc(group.Transfers, isSentToIdleCluster) {
				solution.assumesIdleCluster = true
			}
		}
	}
	return solution
}

// countComparable counts the printed balances that can be checked under a hypothesis. It does not count an item that
// may have moved away from its node, or a node that may show anything.
func countComparable(ev *Evidence, h *Hypothesis) (count int) {
	for i := range h.Replicas {
		replica := &h.Replicas[i]
		count += lists.Count(ev.printedBy[replica.ID], func(printed *record.Printed) bool {
			mayHaveEarlierState := replica.Inherited
			earlierStatesAreRecorded := ev.Set.Console.Stale != nil
			mayShowAnything := mayHaveEarlierState && !earlierStatesAreRecorded
			return !mayShowAnything && certainlyHoldsItem(ev, replica, printed.Item)
		})
	}
	return count
}

// solver returns the best solution that it finds for some evidence.
type solver func(*Evidence) *Solution

// withSteps returns a function that searches for an execution which explains a console's output, with at most this many
// steps.
func withSteps(steps int) solver {
	return func(ev *Evidence) *Solution { return solve(ev, indexed.Steps(ev.Set, steps)) }
}

// Probe runs a short search for an execution that explains the balances and answers of a set, as far as they were
// printed. What it refutes is also refuted with further balances.
func Probe(set *record.Set) witness.Verdict {
	return verdictOf(gatherAndSolve(indexed.WithoutEarlierErrors(set, nil), withSteps(probeSteps)))
}

// verdictOf says whether solved evidence has a witness. err is the oracle's.
func verdictOf(ev *Evidence, err error) witness.Verdict {
	switch {
	case err != nil: // nothing speaks against them
		return witness.Found
	case ev.Best.isCertainlyRefuted():
		return witness.Refuted
	case len(ev.Best.Refuted)+len(ev.Best.OutOfSteps) > 0:
		return witness.OutOfSteps
	}
	return witness.Found
}
