package statement

import (
	"slices"

	"paxbank/client/internal/judge/lists"
)

// The search returns the likeliest explanations. This file asks whether there is any other, however unlikely.

// maxSums bounds the work of explainable.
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
		decidedBefore := e.due() < d.wrong.from || !e.mayCount()
		guessed := l.severalUnanswered && t.inferred != ""
		doubted := guessed || slices.Contains(times, t.times)
		isOpposite := t.times+extra == 1-t.times
		return decidedBefore && doubted && isOpposite
	})
}

// explainable reports whether some deviations of an item's transfers add up to a wrong sighting. allowed says whether
// an entry may have been applied extra more times than it should. It also returns true if there are too many sums to
// tell.
func (a *account) explainable(wrong *sighting, allowed func(e entry, extra int64) bool) bool {
	sums := []int64{0}
	work := 0
	for _, e := range a.entries {
		afterRead := wrong.read != nil && e.transfer.start > wrong.until
		ways := lists.Filtered(extras[e.transfer.times], func(extra int64) bool { return allowed(e, extra) })
		if afterRead || len(ways) == 0 {
			continue
		}

		var more []int64
		for _, sum := range sums {
			for _, extra := range ways {
				more = append(more, sum+extra*e.change)
			}
		}
		sums = lists.Merged(sums, more)

		work += len(sums)
		if work > maxSums {
			return true
		}
	}
	return slices.ContainsFunc(sums, a.difference(wrong).explainedBy)
}
