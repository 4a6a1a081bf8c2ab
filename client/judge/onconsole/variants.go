package onconsole

import "paxbank/client/judge/witness"

// This file makes variants of a search problem, which asks for one correct execution of some transfers that explains
// the observed balances. A search on a variant answers a question such as "can this transfer have committed at all?".

// withTransfersChanged returns a copy of a problem in which a function has changed each transfer.
func withTransfersChanged(problem *witness.Problem, change func(*witness.Transfer)) *witness.Problem {
	problem = problem.Clone()
	for i := range problem.Transfers {
		change(&problem.Transfers[i])
	}
	return problem
}

// WithOutcome returns a copy of a problem in which the transfer with an ID must commit, or must not.
func WithOutcome(problem *witness.Problem, id int, commits bool) *witness.Problem {
	required := witness.LeaveOut
	if commits {
		required = witness.Commit
	}

	return withTransfersChanged(problem, func(transfer *witness.Transfer) {
		if transfer.ID == id {
			transfer.Required = required
		}
	})
}

// withoutNeedForReasons returns a copy of a problem in which any transfer may be left out without a reason.
func withoutNeedForReasons(problem *witness.Problem) *witness.Problem {
	return withTransfersChanged(problem, func(transfer *witness.Transfer) { transfer.NeedsNoReason = true })
}

// isRefutedByProbe reports whether a short search proves that no execution explains a problem. It allows the search at
// most probeSteps, and subtracts the steps that it took from budget.
func isRefutedByProbe(problem *witness.Problem, budget *int) bool {
	allowed := min(probeSteps, *budget)
	stepsLeft := allowed
	verdict, _ := witness.Solve(problem, &stepsLeft)
	*budget -= allowed - stepsLeft
	return verdict == witness.Refuted
}
