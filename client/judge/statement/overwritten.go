package statement

import (
	"slices"

	"paxbank/client/support/lists"
)

// This file asks whether a lost update explains a balance as well as a missing debit or credit does.
//
// Say line 2 takes 1 from item 1, line 3 gives it 2, and it ends with 12 instead of 11. Then line 2 has not paid, or line 3
// has started from the old balance.

// mayHaveOverwritten returns a transfer that may have undone the first of some mistakes of a draft. It returns nil unless
// one side of a transfer is all that is missing, and lost updates can explain every transfer that is blamed with it.
func (l *Ledger) mayHaveOverwritten(draft *draftStatement, mistakes []transferMistake) *request {
	a := draft.account
	if len(mistakes) == 0 || mistakes[0].side.transfer.timesToApply != once || mistakes[0].timesApplied() != 0 {
		return nil
	}
	lacking := mistakes[0].side.transfer
	for _, fit := range l.fitsOfItem[a.item] {
		if slices.Contains(fit.Transfers, lacking.position) && l.lostUpdatesExplain(fit) {
			return a.overwriterOf(lacking, fit)
		}
	}
	return nil
}

func (l *Ledger) lostUpdatesExplain(fit *Fit) bool {
	lacksOneSide := fit.ExtraDebits+fit.ExtraCredits == -1 && fit.ExtraDebits*fit.ExtraCredits == 0
	return lacksOneSide && lists.All(l.requests, func(r *request) bool {
		if _, isBlamed := slices.BinarySearch(fit.Transfers, r.position); !isBlamed {
			return true
		}
		item := r.command.To
		if fit.ExtraDebits != 0 {
			item = r.command.From
		}
		return l.account(item).overwriterOf(r, fit) != nil
	})
}

// overwriterOf returns the first committed transfer of the account that ended after a lacking one had begun, and that
// the fit does not blame. It returns nil if a read between the two already lacks the first.
func (a *account) overwriterOf(lacking *request, fit *Fit) *request {
	for _, side := range a.sides {
		next := side.transfer
		_, isBlamed := slices.BinarySearch(fit.Transfers, next.position)
		if isBlamed || next.timesToApply != once || next.end <= lacking.start {
			continue
		}
		wasMissedBefore := slices.ContainsFunc(a.seenBalances, func(seen *seenBalance) bool {
			return seen.wrong && seen.from >= lacking.end && seen.until <= next.start
		})
		if wasMissedBefore {
			return nil
		}
		return next
	}
	return nil
}
