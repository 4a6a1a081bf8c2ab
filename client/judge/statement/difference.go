package statement

import (
	"slices"
	"strconv"
)

// This file measures how far a balance that was seen is from the balance that the transfers of its item give.

// difference says by how much a balance that was seen is off.
//
// Say an item should have 10, a credit of 2 is undecided, and a node shows 15. The balance is off by 5, of which
// the credit may rightly add 0 or 2. So an error of 5 explains the balance, and so does an error of 3.
type difference struct {
	// off is the seen balance minus the balance without any undecided transfer.
	off int64
	// sumsOfUndecided has all sums that the undecided transfers may add, ascending. It is nil if nothing can be said.
	sumsOfUndecided []int64
}

// explainedBy reports whether an error of some amount accounts for the difference.
func (diff difference) explainedBy(amount int64) bool {
	_, found := slices.BinarySearch(diff.sumsOfUndecided, diff.off-amount)
	return found
}

// isKnown reports whether the balance was seen and could be compared.
func (diff difference) isKnown() bool { return diff.sumsOfUndecided != nil }

// isRight reports whether the balance is known to be right.
func (diff difference) isRight() bool { return diff.explainedBy(0) }

// difference returns by how much a seen balance differs from the expected one, and the amounts that undecided
// transfers may rightly add. If seen is nil or more than maxOptional transfers are undecided, it returns the empty
// difference, which no amount explains.
func (a *account) difference(seen *seenBalance) difference {
	if seen == nil {
		return difference{}
	}
	want, optional := a.expected(seen)
	if len(optional) > maxOptional {
		return difference{}
	}
	return difference{off: seen.value - want, sumsOfUndecided: subsetSums(optional)}
}

// finalDifference returns by how much the balance at the end of the set is off, if possible on the given node.
func (a *account) finalDifference(node string) difference {
	if _, known := a.finalDifferences[node]; !known {
		a.finalDifferences[node] = a.difference(a.finalBalance(node))
	}
	return a.finalDifferences[node]
}

// rightBalances returns the values that a seen balance could rightly have, ascending, as text. It leaves out negative
// ones.
func (a *account) rightBalances(seen *seenBalance) (balances []string) {
	diff := a.difference(seen)
	withoutOptional := seen.value - diff.off
	for _, sum := range diff.sumsOfUndecided {
		if right := withoutOptional + sum; right >= 0 {
			balances = append(balances, strconv.FormatInt(right, 10))
		}
	}
	return balances
}

// subsetSums returns what each choice among some debits and credits adds up to, ascending.
// REQUIRES: there are at most maxOptional of them.
func subsetSums(sides []transferSide) []int64 {
	sums := []int64{0}
	for _, side := range sides {
		for _, sum := range sums {
			sums = append(sums, sum+side.change)
		}
		slices.Sort(sums)
		sums = slices.Compact(sums)
	}
	return sums
}
