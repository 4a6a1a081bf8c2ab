package onconsole

import (
	"slices"

	"paxbank/client/judge/finding"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file has the tools for examining a refuted group: some items, connected by transfers, whose printed balances no
// correct execution explains. The tools are short searches on variants of the group's problem, which share one budget.
//
// For example, a node has printed 40 balances that are impossible together. Searches without some of them show that two
// balances are enough for the contradiction, so the report names only these two.

// Refutation is the examination of one group of items whose output no correct execution explains.
type Refutation struct {
	Evidence   *Evidence
	Hypothesis *Hypothesis
	// Group has the transfers of the items, and all observations of their balances.
	Group *witness.Problem
	// Budget has the steps that are left. All groups of a set share it.
	Budget *int
	// GaveUp is for package diagnosis, which notes here that one of its own searches was cut short. This package neither
	// sets nor reads it.
	GaveUp bool
}

// RefutationOf returns a helper for finding out why no execution explains a group of connected items. Its searches
// subtract their steps from budget.
func (ev *Evidence) RefutationOf(group *witness.Problem, budget *int) *Refutation {
	return &Refutation{Evidence: ev, Hypothesis: ev.Best.Hypothesis, Group: group, Budget: budget}
}

// Probe searches for an execution that explains a variant of the problem, with a small part of the remaining steps. It
// returns the verdict of the search, and the execution if there is one.
func (r *Refutation) Probe(problem *witness.Problem) (witness.Verdict, []witness.Step) {
	allowed := min(probeSteps, max(*r.Budget, 0))
	stepsLeft := allowed
	verdict, steps := witness.Solve(problem, &stepsLeft)

	used := allowed - stepsLeft
	*r.Budget -= setUpStepsPerTransfer*len(problem.Transfers) + used
	return verdict, steps
}

// hasWitness reports whether a short search finds an execution that explains all observations of a problem.
func (r *Refutation) hasWitness(problem *witness.Problem) bool {
	verdict, _ := r.Probe(problem)
	return verdict == witness.Found
}

// isRefuted reports whether a short search proves that no execution explains all observations of a problem. It is false
// if the search runs out of steps.
func (r *Refutation) isRefuted(problem *witness.Problem) bool {
	verdict, _ := r.Probe(problem)
	return verdict == witness.Refuted
}

// newFinding returns a failed finding about some items of the group, with the lines of their transfers. reason is one
// of the reasons of package finding. The caller adds the message.
func (r *Refutation) newFinding(reason string, items []int64) finding.Finding {
	f := finding.NoWitness(reason).Titled("%s", listItems(r.Evidence, items))
	f.Items = lists.First(items, finding.MaxListed)

	for _, transfer := range r.Group.Transfers {
		namesItem := slices.Contains(f.Items, transfer.From) || slices.Contains(f.Items, transfer.To)
		if namesItem && len(f.Lines) < finding.MaxListed {
			f.Lines = append(f.Lines, r.Evidence.Commands[transfer.ID].Line)
		}
	}
	return f
}

// shrinkContradiction takes a refuted problem, and returns a few balances of its last observation that are enough to
// refute it. It tries to drop half of the balances at a time, then a quarter, and so on.
func (r *Refutation) shrinkContradiction(problem *witness.Problem) []witness.Balance {
	problem = problem.Clone()
	observation := lastObservation(problem)

	needed := observation.Balances
	for chunk := len(needed) / 2; chunk > 0; chunk /= 2 {
		for start := 0; start < len(needed) && *r.Budget > 0; {
			end := min(start+chunk, len(needed))
			withoutChunk := slices.Concat(needed[:start], needed[end:])

			observation.Balances = withoutChunk
			if r.isRefuted(problem) {
				needed = withoutChunk // the next chunk has moved up to start
			} else {
				start += chunk
			}
		}
	}
	return needed
}

// lastObservation returns the observation that was added to a problem last.
func lastObservation(problem *witness.Problem) *witness.Observation {
	return &problem.Observations[len(problem.Observations)-1]
}

// itemsOf returns the items of some balances.
func itemsOf(balances []witness.Balance) []int64 {
	return lists.Map(balances, func(balance witness.Balance) int64 { return balance.Item })
}
