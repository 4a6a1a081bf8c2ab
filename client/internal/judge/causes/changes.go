package causes

import (
	"maps"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/judge/mistake"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// mayAddUp reports whether some of the changes add up to a sum, or there are too many to tell.
func mayAddUp(changes []mistake.Change, sum mistake.Change) bool {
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
