package onconsole

import (
	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
	"paxbank/client/support/textfmt"
)

// This file finds the transfers to blame when no correct execution gives the final balances that a student's program
// has printed. It drops one rule at a time, and searches again. If there is an execution then, the transfers that break
// the rule in that execution are to blame.
//
// For example, item 1 starts with 10, its only transfer (1, 2, 5) had a majority, and both balances are unchanged.
// There is an execution only if that transfer may be left out without a reason, so it is blamed.

// explainFinalBalances returns the failed finding for final balances that no execution gives. It tries to blame, in
// this order, transfers left out without a reason, commits without a majority, and false answers. Otherwise it names a
// few balances that are impossible together.
func (r *Refutation) explainFinalBalances(problem *witness.Problem) finding.Finding {
	explanations := []func(*witness.Problem) *finding.Finding{
		r.blameOneOmission,
		r.blameOmissions,
		r.blameCommitsWithoutMajority,
		r.blameAnswers,
	}
	for _, explain := range explanations {
		if f := explain(problem); f != nil {
			return *f
		}
	}

	balances := r.shrinkContradiction(problem)
	if len(balances) == 0 { // the answers contradict each other, whatever the balances are
		f := r.newFinding(finding.WrongAnswer, r.Group.Items())
		f.Explain("no execution gives the answers to the transfers of item %s", listItems(r.Evidence, r.Group.Items()))
		return f
	}

	f := r.newFinding(finding.WrongBalances, itemsOf(balances))
	f.Explain("no execution leaves %s", listBalances(r.Evidence, balances))
	return f
}

// blameOneOmission lets one transfer at a time be left out without a reason. If that makes the balances possible for
// exactly one transfer, it returns a failed finding that names this transfer. Otherwise it returns nil. It also returns
// nil if half of the budget is spent before all transfers are tried, since an untried one may fit as well.
func (r *Refutation) blameOneOmission(problem *witness.Problem) *finding.Finding {
	const message = "%s had money and a majority, and nothing else explains why it was left out"

	var candidates []*finding.Finding
	for i, transfer := range problem.Transfers {
		halfOfBudgetIsSpent := *r.Budget <= RefutationSteps/2 // the rest is for the other explanations
		isAmbiguous := len(candidates) > 1
		if isAmbiguous || halfOfBudgetIsSpent {
			return nil
		}

		relaxed := problem.Clone()
		relaxed.Transfers[i].NeedsNoReason = true
		if transfer.Required == witness.Undecided {
			relaxed.Transfers[i].Required = witness.LeaveOut
		}

		isLeftOut := func(step witness.Step) bool { return step.ID == transfer.ID && step.Fate != witness.Committed }
		if f := r.blame(relaxed, isLeftOut, finding.WithoutReason, message); f != nil {
			candidates = append(candidates, f)
		}
	}

	if len(candidates) != 1 {
		return nil
	}
	return candidates[0]
}

// blameOmissions searches for an execution in which any transfer may be left out without a reason. If that explains the
// balances, it returns a failed finding that names the left-out transfers which had a majority. Otherwise it returns
// nil.
func (r *Refutation) blameOmissions(problem *witness.Problem) *finding.Finding {
	relaxed := withoutNeedForReasons(problem)

	const message = "%s left out: no order of the transfers gives each of these a reason, such as too little money"
	isLeftOutDespiteMajority := func(step witness.Step) bool {
		return step.Fate != witness.Committed && !r.mayHaveLackedMajority(step.ID)
	}
	return r.blame(relaxed, isLeftOutDespiteMajority, finding.WithoutReason, message)
}

// blameCommitsWithoutMajority searches for an execution in which transfers may commit without a majority. If that
// explains the balances, it returns a failed finding that names those transfers. Otherwise it returns nil.
func (r *Refutation) blameCommitsWithoutMajority(problem *witness.Problem) *finding.Finding {
	relaxed := withTransfersChanged(problem, func(transfer *witness.Transfer) {
		if r.mayHaveLackedMajority(transfer.ID) {
			transfer.Required = witness.Undecided
			transfer.FirstPhase = transfer.SentIn // it need not wait until the majority is back
		}
	})

	commitsAlone := func(step witness.Step) bool {
		return step.Fate == witness.Committed && r.mayHaveLackedMajority(step.ID)
	}
	return r.blame(relaxed, commitsAlone, finding.WithoutMajority, "%s took effect without a majority")
}

// blameAnswers searches for an execution that explains the balances if the printed answers to transfers are ignored. It
// returns a failed finding that names the transfers whose answers that execution contradicts, or nil.
func (r *Refutation) blameAnswers(problem *witness.Problem) *finding.Finding {
	relaxed := withTransfersChanged(problem, func(transfer *witness.Transfer) {
		transfer.Required = witness.Undecided
		transfer.NeedsNoReason = true
	})

	contradictsAnswer := func(step witness.Step) bool {
		answer := r.Evidence.AnswerTo[step.ID].Outcome
		saidCommitted, didCommit := answer == outcome.Committed, step.Fate == witness.Committed
		return answer.Definite() && saidCommitted != didCommit
	}
	return r.blame(relaxed, contradictsAnswer, finding.WrongAnswer, "the balances contradict the answer to %s")
}

// mayHaveLackedMajority reports whether the transfer with an ID may have had no majority when it was sent. That is also
// assumed of a transfer that is left over from an earlier set.
func (r *Refutation) mayHaveLackedMajority(id int) bool {
	return mayCommitLater(r.Evidence, r.Hypothesis, id)
}

// blame searches for an execution of a problem whose rules were relaxed, and returns a failed finding about the
// transfers of that execution for which breaksRule is true. The %s in message stands for them. It returns nil if it
// finds no execution, or no such transfers.
func (r *Refutation) blame(
	relaxed *witness.Problem, breaksRule func(witness.Step) bool, reason, message string,
) *finding.Finding {
	_, execution := r.Probe(relaxed)
	suspects := lists.Filtered(execution, breaksRule)
	if len(suspects) == 0 {
		return nil
	}
	listed := lists.First(suspects, finding.MaxListed)
	commandOf := func(step witness.Step) *testset.Command { return &r.Evidence.Commands[step.ID] }

	f := r.newFinding(reason, itemsOfSteps(listed))
	f.Lines = lists.Map(listed, func(step witness.Step) int { return commandOf(step).Line })
	f.Transfers = r.certainCulprits(relaxed, listed)

	commandText := func(step witness.Step) string { return commandOf(step).Text }
	f.Explain(message, textfmt.List(lists.Map(suspects, commandText), textfmt.MaxNamed))
	if someAreUncertain := len(f.Transfers) < len(listed); someAreUncertain {
		f.Add(", unless that holds for other transfers of these items instead")
	}
	return &f
}

// certainCulprits returns the IDs of the suspects that have the same outcome in every execution of a problem. The
// others may be innocent: of two equal transfers, either may be the one that was left out.
func (r *Refutation) certainCulprits(problem *witness.Problem, suspects []witness.Step) []int {
	certain := []int{} // not nil, which in a finding would say that no transfer is suspected
	for _, step := range suspects {
		outcomeIsGiven := step.Required != witness.Undecided
		hasCommitted := step.Fate == witness.Committed
		if outcomeIsGiven || r.isRefuted(WithOutcome(problem, step.ID, !hasCommitted)) {
			certain = append(certain, step.ID)
		}
	}
	return certain
}

// itemsOfSteps returns the senders and receivers of some steps, ascending.
func itemsOfSteps(steps []witness.Step) []int64 {
	transfers := lists.Map(steps, func(step witness.Step) witness.Transfer { return step.Transfer })
	return (&witness.Problem{Transfers: transfers}).Items()
}
