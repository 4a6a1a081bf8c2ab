package onconsole

import (
	"slices"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/witness"
)

// This file finds the items (accounts) whose final balance the output of a student's program leaves open. If the
// program keeps its balances from set to set, such an item starts the next set as unknown.
//
// For example, (1, 2, 5) may have committed or may have been aborted at a lock, and then all nodes of the cluster are
// stopped. Each of them may lag, so a printed 10 for item 1 fits both executions. The item may end with 5 or with 10.

// ambiguousItems returns the items whose final balance differs between the solution's execution and another one that
// explains the output as well. It looks only at clusters whose nodes may all lag, and passes over transfers that may
// commit in a later set. It stops looking when its steps run out. The result is empty unless the solution
// explains everything.
func ambiguousItems(ev *Evidence, solution *Solution) map[int64]bool {
	if !solution.explainsAll() {
		return nil
	}

	// If some node of an item's cluster must be up to date, that node settles the final balance.
	hypothesis := solution.Hypothesis
	allNodesMayLag := func(item int64) bool {
		cluster, _ := ev.Oracle.Cluster(item)
		return !slices.ContainsFunc(hypothesis.scenarios[cluster].Replicas, ev.MustBeUpToDate)
	}

	ambiguous := map[int64]bool{}
	committed := solution.committed()
	stepsLeft := RefutationSteps
	for _, group := range ev.Problem(hypothesis).Groups() { // each group has items that transfers connect
		candidates := lists.Filtered(group.Items(), allNodesMayLag)
		if len(candidates) == 0 {
			continue
		}

		// Give each transfer in turn the opposite outcome, and see which final balances change.
		for _, transfer := range group.Transfers {
			// A transfer that may commit in a later set is handed on to that set, so it leaves the start certain.
			isHandedOn := ev.Set.Rules.LateCommits && mayCommitLater(ev, hypothesis, transfer.ID)
			outcomeIsGiven := transfer.Required != witness.Undecided
			if outcomeIsGiven || isHandedOn || stepsLeft <= 0 {
				continue
			}

			stepsLeft -= setUpStepsPerTransfer * len(group.Transfers)
			withOppositeOutcome := WithOutcome(group, transfer.ID, !committed[transfer.ID])
			verdict, execution := witness.Solve(withOppositeOutcome, &stepsLeft)
			if verdict != witness.Found {
				continue
			}

			change := ev.BalanceChanges(execution)
			for _, item := range candidates {
				if ev.StartBalance(item)+change[item] != solution.finalBalances[item] {
					ambiguous[item] = true
				}
			}
		}
	}
	return ambiguous
}
