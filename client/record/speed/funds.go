package speed

import (
	"cmp"
	"slices"
	"sort"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// refusedForLackOfMoney counts the transfers of a set that the bank refused without naming a reason, and whose sender
// can have lacked the money. Many banks answer only "failed" or "aborted", and such a refusal is the right result.
//
// Item 3 starts with 10. If (3, 4, 6) has committed, a later (3, 5, 6) counts, and a later (3, 5, 4) does not.
func refusedForLackOfMoney(set *record.Set) (count int) {
	refusals := refusalsBySender(set)

	// A debit can have happened as soon as its transfer was sent. A credit is certain only once it was answered.
	debits, credits := map[int64][]change{}, map[int64][]change{}
	for i := range set.Calls {
		call := &set.Calls[i]
		if call.Outcome != outcome.Committed {
			continue
		}
		if refusals[call.Command.From] != nil {
			debits[call.Command.From] = append(debits[call.Command.From], change{call.Start, call.Command.Amount})
		}
		if refusals[call.Command.To] != nil {
			credits[call.Command.To] = append(credits[call.Command.To], change{call.End, call.Command.Amount})
		}
	}

	for sender, calls := range refusals {
		paidBefore, receivedBefore := sumBefore(debits[sender]), sumBefore(credits[sender])
		for _, call := range calls {
			// The lowest balance that the sender can have had while the call was under way.
			received := receivedBefore(call.Start + 1) // including a credit at the very start
			lowest := set.StartBalance(sender) + received - paidBefore(call.End)
			if lowest < call.Command.Amount {
				count++
			}
		}
	}
	return count
}

// refusalsBySender returns the transfers of a set that the bank has refused without naming a reason, by their sender.
func refusalsBySender(set *record.Set) map[int64][]*record.Call {
	refusals := map[int64][]*record.Call{}
	own := set.OwnCalls()
	for i := range own {
		call := own[i].AtFirstResult()
		if call.Command.Kind == testset.Transfer && call.Outcome.GivenUp() && !isUnanswered(call) {
			refusals[call.Command.From] = append(refusals[call.Command.From], call)
		}
	}
	return refusals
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
	for i, next := range changes {
		sums[i+1] = sums[i] + next.amount
	}

	return func(t time.Duration) int64 {
		return sums[sort.Search(len(changes), func(i int) bool { return changes[i].at >= t })]
	}
}
