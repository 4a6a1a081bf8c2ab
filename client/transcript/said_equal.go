package transcript

import (
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// saidOfEqual returns the last line about each transfer that a set has several times, which said leaves out.
func saidOfEqual(parts []Part, set *testset.Set, t *topology.Topology) []record.Said {
	type transfer struct{ from, to, amount int64 }
	first, repeated := map[transfer]int{}, map[int]bool{}
	distinct := testset.Set{Commands: slices.Clone(set.Commands)}
	for i, c := range set.Commands {
		key := transfer{c.From, c.To, c.Amount}
		at, seen := first[key]
		switch {
		case c.Kind != testset.Transfer:
		case seen:
			repeated[at] = true
			distinct.Commands[i] = testset.Command{Kind: testset.Read} // keeps the positions
		default:
			first[key] = i
		}
	}
	if len(repeated) == 0 {
		return nil
	}
	return slices.DeleteFunc(said(parts, &distinct, t), func(s record.Said) bool { return !repeated[s.Command] })
}
