package causes

import (
	"maps"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// mayAddUp reports whether some of the changes add up to a sum, or there are too many to tell.
func mayAddUp(changes []change, sum change) bool {
	_, ok, exhausted := lists.ChooseAny(changes, maps.Clone(sum), maxSteps)
	return ok || exhausted
}

func transferCalls(set *record.Set) (calls []*record.Call) {
	for i := range set.Calls {
		if set.Calls[i].Command.Kind == testset.Transfer {
			calls = append(calls, &set.Calls[i])
		}
	}
	return calls
}

// change is an amount by item.
type change = map[int64]int64

// changeOf returns multiples of a transfer's amount for its sender and receiver, as far as they are in among.
func changeOf(c *record.Call, sender, receiver int64, among change) change {
	d := change{c.Command.From: sender * c.Command.Amount}
	d[c.Command.To] += receiver * c.Command.Amount
	maps.DeleteFunc(d, func(item, by int64) bool {
		_, counts := among[item]
		return !counts || by == 0
	})
	return d
}

// subtract takes one change out of another.
func subtract(from, d change) {
	for item, by := range d {
		from[item] -= by
	}
}
