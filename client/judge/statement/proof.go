package statement

import (
	"slices"

	"paxbank/client/support/lists"
)

// The search for the whole set finds the likeliest transfers to blame for a wrong balance. This file asks whether any other transfers
// could be to blame, however unlikely that is.
//
// Say an item has committed debits of 1, 2 and 3, and is 3 too high. Most likely the debit of 3 was lost. But that is
// not proven, since losing the other two gives the same balance.

// maxSums bounds how many sums explainable goes through.
const maxSums = 4096

// explainableByTransfers reports whether mistakes in any number of an item's transfers can add up to a wrong balance.
func (a *account) explainableByTransfers(wrong *seenBalance) bool {
	return a.explainable(wrong, func(transferMistake) bool { return true })
}

// explainableWithout reports whether mistakes in an item's other transfers than the given one can add up to a wrong
// balance.
func (a *account) explainableWithout(transfer *request, wrong *seenBalance) bool {
	return a.explainable(wrong, func(mistake transferMistake) bool { return mistake.side.transfer != transfer })
}

// doubts says which transfers may be taken to have had the opposite outcome.
type doubts struct {
	commits  bool // a read that misses a committed transfer is stale
	failures bool // a read that includes a failed transfer is dirty
}

// otherOutcomesExplain reports whether the wrong read of a draft would be right if some doubted transfers had the
// opposite outcome. If several transfers got no answer, the outcomes that were inferred for them are always doubted.
func (l *Ledger) otherOutcomesExplain(draft *draftStatement, doubted doubts) bool {
	doubtedByTimes := [...]bool{never: doubted.failures, once: doubted.commits}
	return draft.account.explainable(draft.wrong, func(mistake transferMistake) bool {
		side := mistake.side
		transfer := side.transfer

		// A transfer that was under way during the read may rightly be in it or not, so it needs no doubt.
		decidedBefore := side.dueAt() < draft.wrong.from || !side.mayCount()
		guessed := l.severalUnanswered && transfer.inferred != ""
		isDoubted := guessed || doubtedByTimes[transfer.timesToApply]
		// Once instead of never, or never instead of once.
		isOpposite := mistake.timesApplied() == 1-transfer.timesToApply
		return decidedBefore && isDoubted && isOpposite
	})
}

// explainable reports whether some of the allowed mistakes, at most one for each of an item's transfers, add up to a
// wrong balance. If there are too many sums to tell, it returns true, so that nothing counts as proven.
func (a *account) explainable(wrong *seenBalance, allowed func(transferMistake) bool) bool {
	// sums has every total error that the transfers so far can make. Each transfer is either right, or wrong in one
	// way.
	sums := []int64{0}
	work := 0
	for _, side := range a.sides {
		afterRead := wrong.read != nil && wrong.precedes(side.transfer) // a read cannot show a later transfer
		ways := lists.Filtered(usualExtraTimes[side.transfer.timesToApply], func(extraTimes int64) bool {
			return allowed(transferMistake{side: side, extraTimes: extraTimes})
		})
		if afterRead || len(ways) == 0 {
			continue
		}

		var withThisError []int64
		for _, sum := range sums {
			for _, extraTimes := range ways {
				withThisError = append(withThisError, sum+extraTimes*side.change)
			}
		}
		sums = lists.Merged(sums, withThisError)

		work += len(sums)
		if work > maxSums {
			return true
		}
	}
	return slices.ContainsFunc(sums, a.difference(wrong).explainedBy)
}
