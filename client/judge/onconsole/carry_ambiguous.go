package onconsole

import (
	"slices"

	"paxbank/client/judge/indexed"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file finds the items whose final balance the output leaves open. If the program keeps its balances from set to
// set, such an item starts the next set as unknown.
//
// For example, (1, 2, 5) may have committed or may have been aborted at a lock, and then all nodes of the cluster are
// stopped. Each of them may lag, so a printed 10 for item 1 fits both executions. The item may end with 5 or with 10.

// ambiguousItems returns the items that may end with another balance in another execution that explains the output.
// Each maps to Found if a search has found such an execution, or else to OutOfSteps. It looks only at clusters whose
// nodes may all lag, and passes over transfers that may commit in a later set. The result is empty unless the solution
// explains everything.
func ambiguousItems(ev *Evidence, solution *Solution) map[int64]witness.Verdict {
	if !solution.explainsAll() {
		return nil
	}

	// If some node of an item's cluster must be up to date, that node settles the final balance.
	hypothesis := solution.Hypothesis
	allNodesMayLag := func(item int64) bool {
		cluster, _ := ev.Oracle.Cluster(item)
		return !slices.ContainsFunc(hypothesis.scenarios[cluster].Replicas, ev.MustBeUpToDate)
	}

	ambiguous := map[int64]witness.Verdict{}
	stepsLeft := indexed.Steps(ev.Set, RefutationSteps)
	for _, group := range ev.Problem(hypothesis).Groups() {
		candidates := lists.Filtered(group.Items(), allNodesMayLag)
		if len(candidates) == 0 {
			continue
		}

		changed, gaveUp := changedByOppositeOutcomes(ev, solution, group, &stepsLeft)
		for _, item := range candidates {
			if changed[item] {
				ambiguous[item] = witness.Found
			} else if gaveUp {
				ambiguous[item] = witness.OutOfSteps
			}
		}
	}
	return ambiguous
}

// changedByOppositeOutcomes gives each transfer of a group in turn the opposite of its outcome in a solution. It
// returns the items whose final balance changes by that. gaveUp is true if the budget did not last for all transfers.
func changedByOppositeOutcomes(
	ev *Evidence, solution *Solution, group *witness.Problem, budget *int,
) (changed map[int64]bool, gaveUp bool) {
	changed = map[int64]bool{}
	committed, items := solution.committed(), group.Items()
	for _, transfer := range group.Transfers {
		// A transfer that may commit in a later set is handed on to that set, so it leaves the start certain.
		isHandedOn := ev.Set.Rules.LateCommits && mayCommitLater(ev, solution.Hypothesis, transfer.ID)
		if outcomeIsGiven := transfer.Required != witness.Undecided; outcomeIsGiven || isHandedOn {
			continue
		}
		if *budget <= 0 {
			return changed, true
		}

		*budget -= setUpStepsPerTransfer * len(group.Transfers)
		verdict, execution := witness.Solve(WithOutcome(group, transfer.ID, !committed[transfer.ID]), budget)
		if verdict == witness.OutOfSteps {
			return changed, true
		}
		if verdict == witness.Refuted {
			continue
		}

		change := ev.BalanceChanges(execution)
		for _, item := range items {
			changed[item] = changed[item] || ev.StartBalance(item)+change[item] != solution.finalBalances[item]
		}
	}
	return changed, false
}
