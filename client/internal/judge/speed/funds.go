package speed

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// refusedForLackOfMoney counts the transfers of a set that the bank refused without naming a reason, and whose sender
// can have lacked the money. Many banks answer only "failed" or "aborted", and such a refusal is the right result.
//
// Item 3 starts with 10. If (3, 4, 6) has committed, a later (3, 5, 6) counts, and a later (3, 5, 4) does not.
func refusedForLackOfMoney(set *record.Set) (count int) {
	own := set.OwnCalls()
	refusals := map[int64][]*record.Call{} // by sender
	for i := range own {
		c := &own[i]
		if c.Command.Kind == testset.Transfer && c.Outcome.GivenUp() && !unanswered(c) {
			refusals[c.Command.From] = append(refusals[c.Command.From], c)
		}
	}

	// A debit can have happened as soon as its transfer was sent. A credit is certain only once it was answered.
	debits, credits := map[int64][]change{}, map[int64][]change{}
	for i := range set.Calls {
		c := &set.Calls[i]
		if c.Outcome != outcome.Committed {
			continue
		}
		if refusals[c.Command.From] != nil {
			debits[c.Command.From] = append(debits[c.Command.From], change{c.Start, c.Command.Amount})
		}
		if refusals[c.Command.To] != nil {
			credits[c.Command.To] = append(credits[c.Command.To], change{c.End, c.Command.Amount})
		}
	}

	for sender, calls := range refusals {
		paidBefore, receivedBefore := sumBefore(debits[sender]), sumBefore(credits[sender])
		for _, c := range calls {
			lowest := set.StartBalance(sender) + receivedBefore(c.Start+1) - paidBefore(c.End)
			if lowest < c.Command.Amount {
				count++
			}
		}
	}
	return count
}

// change is an amount that has left or reached an item at some time.
type change struct {
	at     time.Duration
	amount int64
}

// sumBefore returns a function that adds up the changes before a time.
func sumBefore(changes []change) func(time.Duration) int64 {
	slices.SortFunc(changes, func(a, b change) int { return cmp.Compare(a.at, b.at) })
	sums := make([]int64, len(changes)+1)
	for i, c := range changes {
		sums[i+1] = sums[i] + c.amount
	}

	return func(t time.Duration) int64 {
		return sums[sort.Search(len(changes), func(i int) bool { return changes[i].at >= t })]
	}
}
