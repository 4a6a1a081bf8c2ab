package statement

import (
	"cmp"
	"slices"
	"time"

	"paxbank/client/support/lists"
)

// This file finds the wrong balances among those that nodes and reads have shown of an item.
//
// Say item 1 starts at 10, a debit of 3 has committed, and a credit of 2 is still under way when the item is read. The
// debit is due and the credit is optional, so the read is right with 7 or 9, and wrong with any other value.

// maxOptional is how many transfers may be optional when a balance is checked. With more, nearly any balance is
// possible.
const maxOptional = 10

// findWrongBalances flags each balance that a node or a read has shown as wrong, if the transfers do not add up to it.
// Before that, it takes the outcomes of the undecided transfers from the search.
func (l *Ledger) findWrongBalances() {
	l.settleOutcomes()
	for _, a := range l.accounts {
		a.flagWrongBalances()
		l.noteIfTransfersCannotExplain(a)
	}
}

// noteIfTransfersCannotExplain notes in the ledger if the nodes report a wrong balance of an item that no mistakes in
// the item's transfers explain. The bank then has another kind of bug, which may have hit other items too. It notes
// separately if the item is in no transfer at all. It passes over items whose nodes may lag or that have many
// transfers.
func (l *Ledger) noteIfTransfersCannotExplain(a *account) {
	wrong := a.balanceToExplain()
	if wrong == nil || wrong.read != nil || a.mayLag {
		return
	}
	if a.sides == nil {
		l.unusedItemIsWrong = true
	}
	const fewTransfers = 3 // more explain nearly anything
	if len(a.sides) <= fewTransfers && !a.explainableByTransfers(wrong) {
		l.someItemIsInexplicable = true
	}
}

// expected returns the balance that an item should have had when it was observed: its start balance plus the transfers
// that had to be applied by then. It also returns the transfers that may or may not be included, because they were
// under way or are undecided.
func (a *account) expected(seen *seenBalance) (want int64, optional []transferSide) {
	want = a.start
	for _, side := range a.sides {
		if side.dueAt() < seen.from {
			want += side.rightChange()
		} else if side.transfer.start <= seen.until && side.mayCount() {
			optional = append(optional, side)
		}
	}
	return want, optional
}

// flagWrongBalances sets wrong in each seen balance that the due transfers do not give, whichever of the optional ones
// are added. It skips a balance with more than maxOptional optional transfers. It leaves the account's transfers and
// balances sorted by time.
func (a *account) flagWrongBalances() {
	bySendTime := func(x, y transferSide) int { return cmp.Compare(x.transfer.start, y.transfer.start) }
	slices.SortStableFunc(a.sides, bySendTime)
	slices.SortStableFunc(a.seenBalances, func(x, y *seenBalance) int { return cmp.Compare(x.from, y.from) })

	// Calling expected for each balance would take quadratic time for an item with many reads.
	sweep := newSweep(a)
	for _, seen := range a.seenBalances {
		sweep.advanceTo(seen.from)
		sentMeanwhile := sweep.unsentUntil(seen.until) // a read may include what is sent while it is under way
		if sweep.countUnderWay()+len(sentMeanwhile) > maxOptional {
			continue
		}

		sweep.dropDueBefore(seen.from)
		if seen.value != sweep.balance {
			optional := slices.Concat(sweep.sent, sentMeanwhile)
			seen.wrong = !slices.Contains(subsetSums(optional), seen.value-sweep.balance)
		}
	}
}

// sweep goes forward in time through the debits and credits of an item. Each is first unsent, then under way, and then
// due.
type sweep struct {
	balance int64          // the start balance plus the sides that are due
	unsent  []transferSide // by the time at which they are sent
	notDue  []transferSide // unsent or under way, by the time at which they become due
	sent    []transferSide // under way, or due and not dropped yet
}

// newSweep returns a sweep that stands before the first transfer of an account, whose sides must be sorted by time.
func newSweep(a *account) *sweep {
	sides := lists.Filtered(a.sides, transferSide.mayCount)
	byDueTime := func(x, y transferSide) int { return cmp.Compare(x.dueAt(), y.dueAt()) }
	return &sweep{balance: a.start, unsent: sides, notDue: slices.SortedFunc(slices.Values(sides), byDueTime)}
}

// advanceTo takes account of all that was sent or became due before a time.
func (s *sweep) advanceTo(now time.Duration) {
	for len(s.unsent) > 0 && s.unsent[0].transfer.start < now {
		s.sent = append(s.sent, s.unsent[0])
		s.unsent = s.unsent[1:]
	}
	for len(s.notDue) > 0 && s.notDue[0].dueAt() < now {
		s.balance += s.notDue[0].change
		s.notDue = s.notDue[1:]
	}
}

// unsentUntil returns the unsent sides that will have been sent at a later time.
func (s *sweep) unsentUntil(later time.Duration) []transferSide {
	count, _ := slices.BinarySearchFunc(s.unsent, later+1, func(side transferSide, t time.Duration) int {
		return cmp.Compare(side.transfer.start, t)
	})
	return s.unsent[:count]
}

// countUnderWay returns how many debits and credits have been sent, but need not show in a balance yet.
func (s *sweep) countUnderWay() int { return len(s.notDue) - len(s.unsent) }

// dropDueBefore leaves in s.sent only the sides that are under way at a time. It goes through the whole list, so it is
// not part of advanceTo.
func (s *sweep) dropDueBefore(now time.Duration) {
	s.sent = slices.DeleteFunc(s.sent, func(side transferSide) bool { return side.dueAt() < now })
}

// balanceToExplain returns the wrong balance that the item's statement is about: the last one that nodes report as
// their state, or else the first wrong read, or else nil. Only balances in a failed check count.
func (a *account) balanceToExplain() *seenBalance {
	var chosen *seenBalance
	for _, seen := range a.seenBalances {
		preferred := chosen == nil || seen.read == nil
		if seen.wrong && seen.inFailedCheck && preferred {
			chosen = seen
		}
	}
	return chosen
}
