package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/input/testset"
	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
)

// This file finds the transfers that may still commit in a later set, if a console keeps its balances from set to set.
//
// For example, (1, 2, 5) is sent in set 1 while its cluster has no majority. Set 2 restores the majority, and a new
// leader finds the transfer. So set 2 may show it as committed, although the transfer is none of its own commands.

// maxPending limits the transfers that later sets have to consider. A bank that leaves out more has stopped executing
// them.
const maxPending = 24

// transfersThatMayStillCommit returns the transfers that a later set may show as committed: those that lacked a
// majority, and those that this set has failed for leaving out. The latter are dropped if there are too many in all.
// isProved is false if one of them is included only because a search ran out of steps.
func transfersThatMayStillCommit(
	ev *Evidence, solution *Solution, prepared blockedSides,
) (_ []testset.Command, isProved bool) {
	waiting, isProved := transfersWaitingForMajority(ev, solution, prepared)
	if !ev.Index.Lenient() {
		return waiting, isProved
	}

	overdue := overdueTransfers(ev, solution)
	if len(waiting)+len(overdue) > maxPending {
		return waiting, isProved
	}
	return append(waiting, overdue...), isProved
}

// transfersWaitingForMajority returns the transfers that lacked a majority, and that may not have committed yet. The
// solution's witness is only one of several, so a transfer counts as committed only if no witness does without it.
func transfersWaitingForMajority(
	ev *Evidence, solution *Solution, prepared blockedSides,
) (waiting []testset.Command, isProved bool) {
	isProved = true
	committed := solution.committed()
	stepsLeft := indexed.Steps(ev.Set, RefutationSteps)

	// Equal transfers can stand in for each other. If one of two has committed, a witness can do without either, but
	// not without both. So each is tested together with the equal ones that are waiting already.
	waitingPositions := map[transferKey]map[int]bool{}

	for position, command := range ev.Commands {
		if !ev.isValidTransfer(position) || !mayOutliveSet(ev, solution.Hypothesis, position, prepared) {
			continue
		}

		equalWaiting := waitingPositions[keyOf(&command)]
		tested := map[int]bool{position: true}
		maps.Copy(tested, equalWaiting)

		if needsSearch := committed[position] || equalWaiting != nil; needsSearch {
			verdict := solveWithoutCommits(ev, solution, tested, &stepsLeft)
			if verdict == witness.Refuted {
				continue
			}
			isProved = isProved && verdict == witness.Found
		}

		waitingPositions[keyOf(&command)] = tested
		waiting = append(waiting, command)
	}
	return waiting, isProved
}

// mayOutliveSet reports whether the transfer at a position, if it has not committed, may do so in a later set. prepared
// has the blocked transfers that balances show.
func mayOutliveSet(ev *Evidence, h *Hypothesis, position int, prepared blockedSides) bool {
	transfer := &ev.Commands[position]
	isOwn := func(side blockedSide) bool { return side.position == position }

	switch {
	case slices.ContainsFunc(slices.Concat(prepared[transfer.From], prepared[transfer.To]), isOwn):
		return true
	case ev.Set.Rules.LateCommits && ev.Index.Lenient():
		return mayCommitLater(ev, h, position)
	case !ev.isFromEarlierSet(position):
		return false
	}

	// Once its clusters have reached each other, they have finished a two-phase commit.
	hasBeenFinished := accessIn(ev, h, position, 1).Cross && firstBatchToFinish(ev, h, position) <= ev.Oracle.Batches()
	return !hasBeenFinished
}

// solveWithoutCommits says whether the output can be explained if the transfers at some positions have not committed.
// That is refuted if more groups of items then lack a witness than in solution. It subtracts its steps from budget.
func solveWithoutCommits(ev *Evidence, solution *Solution, positions map[int]bool, budget *int) witness.Verdict {
	if *budget <= 0 {
		return witness.OutOfSteps
	}
	withoutThem := *ev
	withoutThem.assumedNotCommitted = positions

	*budget -= setUpStepsPerEntry * len(ev.Commands)
	switch without := solveUnder(&withoutThem, solution.Hypothesis, budget); {
	case len(without.Refuted) > len(solution.Refuted):
		return witness.Refuted
	case without.cutShort:
		return witness.OutOfSteps
	}
	return witness.Found
}

// overdueTransfers returns the transfers that a set has failed for leaving out, unless the program has refused them. If
// they commit in a later set, that set should not fail as well.
func overdueTransfers(ev *Evidence, solution *Solution) (overdue []testset.Command) {
	stepsLeft := indexed.Steps(ev.Set, RefutationSteps)
	for _, group := range solution.Refuted {
		_, execution := witness.Solve(withoutNeedForReasons(group), &stepsLeft)

		for _, step := range execution {
			isLeftOut := step.Fate != witness.Committed
			wasRefused := ev.AnswerTo[step.ID].Outcome.WithoutEffect()
			hadMajority := !mayCommitLater(ev, solution.Hypothesis, step.ID)
			if isLeftOut && hadMajority && !wasRefused {
				overdue = append(overdue, ev.Commands[step.ID])
			}
		}
	}
	return overdue
}
