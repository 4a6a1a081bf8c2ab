package statement

import (
	"slices"

	"paxbank/client/internal/judge/lists"
)

// The search in search.go returns the likeliest transfers to blame for a wrong sighting, which is a balance that a node
// or a read has shown. This file asks whether any other transfers could be to blame, however unlikely that is.
//
// Say an item has committed debits of 1, 2 and 3, and is 3 too high. Most likely the debit of 3 was lost. But that is
// not proven, since losing the other two gives the same balance.

// maxSums bounds how many sums explainable goes through.
const maxSums = 4096

// explainableWithout reports whether mistakes in any number of an item's transfers, except the given one, can add up to
// a wrong sighting. With nil, no transfer is excepted.
func (a *account) explainableWithout(transfer *request, wrong *sighting) bool {
	return a.explainable(wrong, func(e entry, _ int64) bool { return e.transfer != transfer })
}

// otherOutcomesExplain reports whether the wrong read of a draft would be right if some transfers had the opposite
// outcome. It doubts the outcomes that were guessed from balances, and the transfers that should have been applied as
// often as one of the given times: 1 doubts the committed ones, and 0 the failed ones.
func (l *Ledger) otherOutcomesExplain(d *draft, times ...int64) bool {
	return d.account.explainable(d.wrong, func(e entry, extra int64) bool {
		t := e.transfer
		// A transfer that was under way during the read may rightly be in it or not, so it needs no doubt.
		decidedBefore := e.due() < d.wrong.from || !e.mayCount()
		guessed := l.severalUnanswered && t.inferred != ""
		doubted := guessed || slices.Contains(times, t.times)
		isOpposite := t.times+extra == 1-t.times // applied once instead of never, or never instead of once
		return decidedBefore && doubted && isOpposite
	})
}

// explainable reports whether applying some entries (debits and credits) of an item too often or too seldom gives a
// wrong sighting. allowed says whether an entry may be off by extra executions: +1 is one too many, and -1 is one too
// few. If there are too many sums to tell, it returns true, so that nothing counts as proven.
func (a *account) explainable(wrong *sighting, allowed func(e entry, extra int64) bool) bool {
	// sums has every total error that the entries so far can make. Each entry is either right, or wrong in one way.
	sums := []int64{0}
	work := 0
	for _, e := range a.entries {
		afterRead := wrong.read != nil && e.transfer.start > wrong.until // a read cannot show a later transfer
		ways := lists.Filtered(extras[e.transfer.times], func(extra int64) bool { return allowed(e, extra) })
		if afterRead || len(ways) == 0 {
			continue
		}

		var withThisError []int64
		for _, sum := range sums {
			for _, extra := range ways {
				withThisError = append(withThisError, sum+extra*e.change)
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
