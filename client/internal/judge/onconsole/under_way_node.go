package onconsole

import (
	"paxbank/client/internal/judge/indexed"
	"paxbank/client/internal/judge/witness"
)

// This file tests the balances that a student's program has printed for one node, taken together: can a correct node
// have them all at once while the set is still running? The node may be in the middle of a transfer.
//
// For example, items 1 and 2 of one cluster start with 10, and the set has the transfer (1, 2, 3). The node may show 7
// and 10, with the debit but not yet the credit. It may not show 10 and 13.
//
// The test is a search for an execution in which the debit and the credit of each transfer are separate steps.

// onlyPhase is the phase of all debits and credits. Within one phase, the search tries any order.
const onlyPhase = 1

// eachNodeIsOnTheWay reports whether each node can have all its printed balances at the same time, if every debit and
// every credit is applied at most once.
func eachNodeIsOnTheWay(ev *Evidence, h *Hypothesis) bool {
	problem := ev.Problem(h)
	halves := splitIntoDebitsAndCredits(problem)
	stepsLeft := indexed.Steps(ev.Set, RefutationSteps)

	for i := range problem.Observations {
		observation := &problem.Observations[i]
		if !isOfReplica(observation) {
			continue
		}
		// Balances without a name may come from several nodes, and a node that lags is still busy with earlier sets.
		if node := h.ReplicaOf(observation).ID; node == unnamedNode || laggedAtStart(ev, node) {
			continue
		}

		atEnd := witness.Observation{Balances: observation.Balances, AfterPhase: onlyPhase, UntilPhase: onlyPhase}
		halves.Observations = []witness.Observation{atEnd}
		for _, group := range halves.Groups() {
			if isRefutedByProbe(group, &stepsLeft) {
				return false
			}
		}
	}
	return true
}

// splitIntoDebitsAndCredits returns a problem in which each transfer is a debit and a credit, and either may be
// missing.
//
// The money passes through an artificial item of the transfer's own, which has a negative number. Within a cluster that
// item starts empty, so the credit needs the debit. Across clusters it starts full, because either cluster may be
// ahead.
func splitIntoDebitsAndCredits(problem *witness.Problem) *witness.Problem {
	artificial := map[int64]int64{} // the balances at the start
	halves := &witness.Problem{Start: func(item int64) int64 {
		if start, isArtificial := artificial[item]; isArtificial {
			return start
		}
		return problem.Start(item)
	}}

	for i, transfer := range problem.Transfers {
		inTransit := int64(-1 - i) // the artificial item
		if transfer.CrossShard {
			artificial[inTransit] = min(transfer.Amount, hugeBalance)
		} else {
			artificial[inTransit] = 0
		}

		half := func(from, to int64) witness.Transfer {
			return witness.Transfer{
				ID: transfer.ID, From: from, To: to, Amount: transfer.Amount,
				SentIn: onlyPhase, FirstPhase: onlyPhase, LastPhase: onlyPhase,
				NeedsNoReason: true,
			}
		}
		debit, credit := half(transfer.From, inTransit), half(inTransit, transfer.To)
		halves.Transfers = append(halves.Transfers, debit, credit)
	}
	return halves
}
