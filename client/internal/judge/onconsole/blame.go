package onconsole

import (
	"cmp"

	"paxbank/client/internal/judge/finding"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/onboth"
	"paxbank/client/internal/judge/sentence"
	"paxbank/client/internal/judge/witness"
	"paxbank/client/outcome"
)

// This file explains why the final balances that a student's program has printed have no witness: no correct execution
// of the transfers gives them. Each function drops one rule, and searches again. If there is a witness then, the
// function blames the transfers that break the rule in that witness. Otherwise it returns nil.
//
// For example, item (account) 1 starts with 10, its only transfer (1, 2, 5) had a majority, and both balances are
// unchanged. There is a witness only if that transfer may be left out without a reason, so it is blamed.
//
// Rules are dropped through the fields of a witness.Transfer. Excused lets it be left out without a reason. Known says
// whether it must commit, must be omitted, or is undecided. First is the earliest phase in which it may commit, and
// Phase the one in which it was sent. Its ID is the position of its command.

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

	balances := r.smallestContradiction(problem)
	if len(balances) == 0 { // the answers contradict each other, whatever the balances are
		f := r.newFinding(onboth.WrongAnswer, r.Group.Items())
		f.Explain("no execution gives the answers to the transfers of item %s", listItems(r.Evidence, r.Group.Items()))
		return f
	}

	f := r.newFinding(onboth.WrongBalances, itemsOf(balances))
	f.Explain("no execution leaves %s", listBalances(r.Evidence, balances))
	return f
}

// blameOneOmission returns a failed finding if exactly one transfer, when it is left out without needing a reason,
// makes the balances possible. The finding names that transfer. It returns nil if it finds none or several.
func (r *Refutation) blameOneOmission(problem *witness.Problem) *finding.Finding {
	var candidates []*finding.Finding
	for i, transfer := range problem.Transfers {
		halfOfBudgetIsSpent := *r.Budget <= RefutationSteps/2 // the rest is for the other explanations
		if len(candidates) > 1 || halfOfBudgetIsSpent {
			break
		}

		relaxed := problem.Clone()
		relaxed.Transfers[i].NeedsNoReason = true
		relaxed.Transfers[i].Required = cmp.Or(transfer.Required, witness.LeaveOut) // omit it, unless it is decided already

		const message = "%s had money and a majority, and nothing else explains why it was left out"
		isLeftOut := func(step witness.Step) bool { return step.ID == transfer.ID && step.Fate != witness.Committed }
		if f := r.blame(relaxed, isLeftOut, onboth.WithoutReason, message); f != nil {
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
	relaxed := withTransfersChanged(problem, func(transfer *witness.Transfer) { transfer.NeedsNoReason = true })

	const message = "%s left out: in no order does each have a reason that the course allows"
	isLeftOut := func(step witness.Step) bool { return step.Fate != witness.Committed && !r.lackedMajority(step.ID) }
	return r.blame(relaxed, isLeftOut, onboth.WithoutReason, message)
}

// blameCommitsWithoutMajority searches for an execution in which transfers may commit without a majority. If that
// explains the balances, it returns a failed finding that names those transfers. Otherwise it returns nil.
func (r *Refutation) blameCommitsWithoutMajority(problem *witness.Problem) *finding.Finding {
	relaxed := withTransfersChanged(problem, func(transfer *witness.Transfer) {
		if r.lackedMajority(transfer.ID) {
			transfer.Required = witness.Undecided
			transfer.FirstPhase = transfer.SentIn
		}
	})

	commitsAlone := func(step witness.Step) bool { return step.Fate == witness.Committed && r.lackedMajority(step.ID) }
	return r.blame(relaxed, commitsAlone, onboth.WithoutMajority, "%s took effect without a majority")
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
	return r.blame(relaxed, contradictsAnswer, onboth.WrongAnswer, "the balances contradict the answer to %s")
}

// lackedMajority reports whether the transfer at a position may have had no majority when it was sent in this set.
func (r *Refutation) lackedMajority(command int) bool {
	return mayCommitLater(r.Evidence, r.Hypothesis, command)
}

// blame searches for an execution of a problem whose rules were relaxed, and returns a failed finding about the
// transfers of that execution for which breaksRule is true. The %s in message stands for them. It returns nil if it
// finds no execution, or no such transfers.
func (r *Refutation) blame(
	relaxed *witness.Problem, breaksRule func(witness.Step) bool, reason, message string,
) *finding.Finding {
	_, steps := r.Probe(relaxed)
	culprits := lists.Filtered(steps, breaksRule)
	if len(culprits) == 0 {
		return nil
	}

	// A transfer is certainly to blame if no witness gives it the opposite fate.
	var listed witness.Problem
	var lines []int
	certain := []int{} // not nil, which would say that no transfer is suspected
	for _, step := range lists.First(culprits, finding.MaxListed) {
		listed.Transfers = append(listed.Transfers, step.Transfer)
		lines = append(lines, r.Evidence.Commands[step.ID].Line)

		hadNoChoice := step.Required != witness.Undecided
		withOppositeFate := WithOutcome(relaxed, step.ID, step.Fate != witness.Committed)
		if hadNoChoice || r.isRefuted(withOppositeFate) {
			certain = append(certain, step.ID)
		}
	}

	f := r.newFinding(reason, listed.Items())
	f.Lines = lines
	f.Transfers = certain

	commandText := func(step witness.Step) string { return r.Evidence.Commands[step.ID].Text }
	f.Explain(message, sentence.FirstFew(culprits, sentence.MaxNamed, commandText))
	if len(certain) < len(lines) {
		f.Add(", unless that holds for other transfers of these items instead")
	}
	return &f
}
