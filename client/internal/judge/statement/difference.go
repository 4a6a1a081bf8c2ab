package statement

import (
	"slices"
	"strconv"
)

// This file measures how far a sighting, which is a balance that a node or a read has shown, is from the balance that
// the debits and credits of its item give.

// difference says by how much a balance that was seen is off.
//
// Say an item should have 10, a credit of 2 is undecided, and a node shows 15. Then off is 5, and slack is {0, 2}. So
// an error of 5 explains the balance, and so does an error of 3.
type difference struct {
	off int64
	// slack has all sums that the undecided transfers may add, ascending. It is nil if nothing can be said.
	slack []int64
}

// explainedBy reports whether an error of some amount accounts for the difference. With 0 it reports whether the
// balance is right.
func (d difference) explainedBy(amount int64) bool {
	_, found := slices.BinarySearch(d.slack, d.off-amount)
	return found
}

// difference returns by how much a sighting differs from the expected balance, and the amounts that undecided
// transfers may rightly add. If s is nil or more than maxOptional transfers are undecided, it returns the empty
// difference, which no amount explains.
func (a *account) difference(s *sighting) difference {
	if s == nil {
		return difference{}
	}
	want, optional := a.expected(s)
	if len(optional) > maxOptional {
		return difference{}
	}
	return difference{off: s.value - want, slack: subsetSums(optional)}
}

// finalDifference returns by how much the balance at the end of the set is off, if possible on the given node.
func (a *account) finalDifference(node string) difference {
	if _, known := a.finalDifferences[node]; !known {
		a.finalDifferences[node] = a.difference(a.finalBalance(node))
	}
	return a.finalDifferences[node]
}

// rightBalances returns the values that a sighting could rightly have, ascending, as text. It leaves out negative ones.
func (a *account) rightBalances(s *sighting) (balances []string) {
	d := a.difference(s)
	for _, slack := range d.slack {
		if right := s.value - d.off + slack; right >= 0 {
			balances = append(balances, strconv.FormatInt(right, 10))
		}
	}
	return balances
}

// subsetSums returns what each choice among some entries adds up to, ascending.
// REQUIRES: there are at most maxOptional entries.
func subsetSums(entries []entry) []int64 {
	sums := []int64{0}
	for _, e := range entries {
		for _, sum := range sums {
			sums = append(sums, sum+e.change)
		}
		slices.Sort(sums)
		sums = slices.Compact(sums)
	}
	return sums
}
