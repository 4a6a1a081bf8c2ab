package diagnosis

import (
	"maps"
	"slices"

	"paxbank/client/support/lists"
)

// This file asks whether another mistake can explain the same balances as a fit. If an item has many transfers, some of
// them add up to almost any error: it is 7 too low if it has paid 3 and 4 twice, and also if it has missed credits of 2
// and 5. A search that has not tried every subset finds one of these by chance.

// mayHaveRival reports whether the pattern of another mistake may explain the items of a fit.
func mayHaveRival(e *evidence, diff discrepancy, f fit) bool {
	off := amountByItem{}
	for _, item := range f.items {
		off[item] = diff.off[item]
	}
	counts := func(item int64) bool { return diff.isKnown(item) && diff.off[item] == off[item] }

	return slices.ContainsFunc(clusterPatterns, func(p pattern) bool {
		isOther := p.mistake != f.pattern.mistake
		return isOther && mayAddUp(errorTerms(&p, transfersMatching(e, diff, &p, fromFirstCall), counts), off)
	})
}

// mayAddUp reports whether some of the terms may add up to off. It looks at the total and at each item by itself, so it
// can see a sum where there is none, but overlooks none.
func mayAddUp(terms []term, off amountByItem) bool {
	keepTotal := lists.All(terms, func(t term) bool { return totalOf(t.change) == 0 })
	if keepTotal && totalOf(off) != 0 {
		return false
	}

	changesOfItem := map[int64][]int64{}
	for _, t := range terms {
		for item, amount := range t.change {
			changesOfItem[item] = append(changesOfItem[item], amount)
		}
	}
	return lists.All(sortedItems(off), func(item int64) bool { return mayHaveSum(changesOfItem[item], off[item]) })
}

// mayHaveSum reports whether some of the amounts add up to a sum, or they have too many sums to tell.
func mayHaveSum(amounts []int64, sum int64) bool {
	const maxSums = 1 << 12

	sums := map[int64]bool{0: true}
	for _, amount := range amounts {
		for _, before := range slices.Collect(maps.Keys(sums)) {
			sums[before+amount] = true
		}
		if sums[sum] || len(sums) > maxSums {
			return true
		}
	}
	return sums[sum]
}

// standsOut reports whether a fit blames one transfer, whose amount no other transfer of the set has. That is the
// simplest explanation, even if sums of other transfers give the same.
func standsOut(e *evidence, f fit) bool {
	amount, equal := e.call(f.calls[0]).Command.Amount, 0
	for i := range e.set.Calls {
		if e.call(i).Command.Amount == amount {
			equal++
		}
	}
	return len(f.calls) == 1 && equal == 1
}
