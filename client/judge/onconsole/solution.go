package onconsole

import (
	"paxbank/client/judge/finding"
	"paxbank/client/judge/witness"
)

// This file has the result of the search for a witness. Items that no transfers connect are independent, so each group
// of connected items has a result of its own.

// Solution is the result of the search for a witness under one hypothesis about which nodes were stopped.
type Solution struct {
	Hypothesis *Hypothesis

	// Steps say what became of each transfer of the groups that have a witness. Commits are in their order. The ID of a
	// step is the position of its command.
	Steps []witness.Step
	// Refuted are the groups that have no witness, and OutOfSteps the groups whose search used up its budget.
	Refuted, OutOfSteps []*witness.Problem
	// Reasons has a failed finding for each refuted group. Only Check and CheckAnswersAlone fill it in.
	Reasons map[*witness.Problem]*finding.Finding

	blocked          blockedSides
	finalBalances    map[int64]int64    // by item, according to the witness
	missingOn        map[int64][]string // by changed item: the nodes that have to show it, and do not
	comparedBalances int                // how many printed balances the witness had to explain
	// cancelling has the committed transfers that together change no balance, like (1, 2, 5) and (2, 1, 5), and that
	// nothing else shows to have run. Only Check fills it in.
	cancelling map[int]bool

	// assumesIdleCluster is true if a refuted group has a transfer that the hypothesis forbids to commit, because it
	// takes the transfer's cluster to have stopped committing.
	assumesIdleCluster bool
	// refutationIsInconclusive is true if groups are refuted, but the budget ran out before all hypotheses were tried.
	refutationIsInconclusive bool
	// cutShort is true if any search on the way ran out of steps. With more, another solution might have been chosen.
	cutShort bool
}

// explainsAll reports whether an execution was found for every group of connected items, and no changed balance is
// missing from the output.
func (s *Solution) explainsAll() bool { return len(s.Refuted)+len(s.OutOfSteps)+len(s.missingOn) == 0 }

// isCertainlyRefuted reports whether some group has no witness, and no other hypothesis is left to try.
func (s *Solution) isCertainlyRefuted() bool {
	return len(s.Refuted) > 0 && !s.refutationIsInconclusive
}

// badness ranks solutions. It is 0 if the solution explains the whole output. Otherwise these count, and each outweighs
// the ones after it:
//   - The failure rests on the assumption of an idle cluster. A failure under an ordinary hypothesis is the better one
//     to report.
//   - The number of refuted groups.
//   - The number of unfinished searches and missing balances.
func (s *Solution) badness() int {
	const forIdleCluster, perRefutedGroup = 1 << 24, 1 << 16

	undecided := min(len(s.OutOfSteps)+len(s.missingOn), perRefutedGroup-1)
	badness := len(s.Refuted)*perRefutedGroup + undecided
	if s.assumesIdleCluster {
		badness += forIdleCluster
	}
	return badness
}

// committed returns the positions of the transfers that commit in the execution which was found.
func (s *Solution) committed() map[int]bool {
	commands := map[int]bool{}
	for i := range s.Steps {
		if s.Steps[i].Fate == witness.Committed {
			commands[s.Steps[i].ID] = true
		}
	}
	return commands
}

// BalanceChanges returns, by item, how much the committed transfers among some steps change its balance.
func (ev *Evidence) BalanceChanges(steps []witness.Step) map[int64]int64 {
	change := map[int64]int64{}
	for i := range steps {
		if step := &steps[i]; step.Fate == witness.Committed {
			change[step.From] -= step.Amount
			change[step.To] += step.Amount
		}
	}
	return change
}

// LeftOut returns the positions of the set's own transfers that do not commit in the execution which explains the
// output. The evidence may be nil.
func (ev *Evidence) LeftOut() (commands []int) {
	if ev == nil {
		return nil
	}

	for _, step := range ev.Best.Steps {
		if step.Fate != witness.Committed && !ev.isFromEarlierSet(step.ID) {
			commands = append(commands, step.ID)
		}
	}
	return commands
}
