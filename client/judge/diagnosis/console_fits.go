package diagnosis

import (
	"paxbank/client/input/outcome"
	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/witness"
	"paxbank/client/support/lists"
)

// This file finds the mistakes that fit the wrong balances which a console has printed for a group of items. It takes
// each right execution of the group's transfers, and asks whether misapplied transfers make up the difference.
//
// Say items 1 and 2 start at 10, a transfer moves 3 from 1 to 2, and the console shows 4 and 16. The execution in which
// the transfer commits gives 7 and 13. The pattern "applied twice" adds the missing -3 and +3, so it is a guess.
//
// Package witness finds the executions. Each is a list of steps, and a step is a transfer with its outcome.

// maxExecutions bounds the right executions that mistakes are added to.
const maxExecutions = 64

// consolePatterns are the ways in which all replicas of a console apply transfers wrongly. A console need not print
// outcomes, so a wrong outcome is a pattern too.
var consolePatterns = append([]pattern{
	{mistake: overdraft, senderFactor: -1, receiverFactor: 1},
	{mistake: leftOutWithoutReason, senderFactor: 1, receiverFactor: -1, ofCommitted: true},
}, clusterPatterns...)

// rightExecutions returns the ways in which a correct bank can execute the transfers of a group of items and end with
// some balances, one for each choice of transfers that commit. If final is nil, any end is allowed. The search stops
// at a limit.
func (w *wrongGroup) rightExecutions(final balanceByItem) [][]witness.Step {
	end := witness.Observation{AfterPhase: w.console.LastPhase(), UntilPhase: w.console.LastPhase()}
	for _, item := range sortedItems(final) {
		end.Balances = append(end.Balances, witness.Balance{Item: item, Value: final[item]})
	}
	group := w.search.Group
	problem := witness.Problem{Start: group.Start, Transfers: group.Transfers, Observations: []witness.Observation{end}}
	return w.appendExecutions(nil, &problem)
}

// appendExecutions appends the solutions of a problem to a list, one for each choice of transfers that commit. At a
// limit it stops, and sets w.search.GaveUp.
func (w *wrongGroup) appendExecutions(executions [][]witness.Step, problem *witness.Problem) [][]witness.Step {
	verdict, steps := w.search.Probe(problem)
	if verdict == witness.OutOfSteps {
		w.search.GaveUp = true
	}
	if verdict != witness.Found {
		return executions
	}
	executions = append(executions, steps)

	// Every other execution has a first transfer in which it differs from this one. So for each transfer whose outcome
	// is open, search with the opposite outcome, and then fix the outcome before going on to the next transfer.
	for _, s := range steps {
		if s.Required != witness.Undecided {
			continue
		}
		// All groups share the budget, so half of it is kept for the later searches.
		budgetIsLow := *w.search.Budget < onconsole.RefutationSteps/2
		if len(executions) >= maxExecutions || budgetIsLow {
			w.search.GaveUp = true
			break
		}
		commits := s.Fate == witness.Committed
		executions = w.appendExecutions(executions, onconsole.WithOutcome(problem, s.ID, !commits))
		problem = onconsole.WithOutcome(problem, s.ID, commits)
	}
	return executions
}

// differences returns by how much some balances differ from the result of an execution.
func (w *wrongGroup) differences(balances balanceByItem, steps []witness.Step) amountByItem {
	changes := w.console.BalanceChanges(steps)
	off := amountByItem{}
	for item, balance := range balances {
		if amount := balance - w.console.StartBalance(item) - changes[item]; amount != 0 {
			off[item] = amount
		}
	}
	return off
}

// mayFollowPattern reports whether the transfer in a step of a right execution can have gone wrong by a pattern.
func (w *wrongGroup) mayFollowPattern(p *pattern, s *witness.Step) bool {
	hasOutcomeOfPattern := p.ofCommitted == (s.Fate == witness.Committed)
	switch {
	case !hasOutcomeOfPattern:
		return false
	case p.mistake == overdraft: // the bank has executed a transfer that lacked the money
		return s.Fate == witness.NoMoney
	case p.mistake == leftOutWithoutReason: // the bank has skipped a transfer, and has not claimed that it committed
		return w.console.AnswerTo[s.ID].Outcome != outcome.Committed
	case p.isOppositeOutcome(): // it would contradict a printed answer, and the checks report that themselves
		return false
	}
	// Only a transfer between clusters can fail after it has changed one side.
	return p.ofCommitted || p.keepsTotal() || s.CrossShard
}

// fittingGuesses returns the guesses that turn the result of a right execution into some printed balances. Each guess
// has the mistake of one of the patterns, and the transfers that followed it. At a limit it sets w.search.GaveUp.
func (w *wrongGroup) fittingGuesses(patterns []pattern, steps []witness.Step, shown balanceByItem) (guesses []guess) {
	off := w.differences(shown, steps)
	isShown := func(item int64) bool {
		_, listed := shown[item]
		return listed
	}

	for k := range patterns {
		p := &patterns[k]
		var transfers []witness.Transfer
		for i := range steps {
			if w.mayFollowPattern(p, &steps[i]) {
				transfers = append(transfers, steps[i].Transfer)
			}
		}

		terms := errorTerms(p, transfers, isShown)
		subsets, complete := subsetsAddingUpTo(terms, off)
		if !complete { // the quicker search for a single subset may still succeed
			w.search.GaveUp = true
			if wrong, explained := explainPartly(terms, off); len(explained) == len(off) {
				subsets = append(subsets, subset{wrong: wrong})
			} else if mayAddUp(terms, off) {
				w.notRuledOut = lists.Including(w.notRuledOut, p.mistake)
			}
		}
		for _, s := range subsets {
			if s.wrong != nil {
				guesses = append(guesses, guess{mistake: p.mistake, transfers: s.wrong, pattern: p, execution: steps})
			}
		}
	}
	return guesses
}

// clusterGuesses returns each mistake, with the transfers that it hits, that turns the result of some correct execution
// into the final balances on which the up-to-date nodes agree.
func (w *wrongGroup) clusterGuesses(final balanceByItem) (guesses []guess) {
	for _, steps := range w.rightExecutions(nil) {
		guesses = append(guesses, w.fittingGuesses(consolePatterns, steps, final)...)
	}
	return guesses
}
