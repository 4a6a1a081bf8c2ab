package judge

import (
	"slices"
	"time"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// EndedRestless reports whether the nodes were not idle at the end of a set.
func EndedRestless(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Kind == record.NotIdleAtEnd })
}

// FoundStuck reports whether a bank was watched to make no progress in a set.
func FoundStuck(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return p.Watched > 0 })
}

// StayedStuck reports whether a set shows that waiting does not help this bank: it did not come to
// rest, and it failed as a right bank does not, however slow it is.
func StayedStuck(set *record.Set, v *SetVerdict) bool {
	return EndedRestless(set) && v.Verdict == Fail && !Slowness(v)
}

// longWatch is far longer than an election. Such a watch has measured the machine while the bank was stuck, which says
// more than any measurement afterwards.
const longWatch = 30 * time.Second

func watchedLong(set *record.Set) bool {
	return slices.ContainsFunc(set.Problems, func(p record.Problem) bool { return time.Duration(p.Watched) >= longWatch })
}

// starved returns the nodes that only lag, and whose watch the machine has disturbed. The set is unknown then.
func (f *facts) starved() (ids []string) {
	for i := range f.set.Nodes {
		n := &f.set.Nodes[i]
		disturbed := func(p record.Problem) bool { return p.Disturbed && slices.Contains(p.Nodes, n.ID) }
		if slices.ContainsFunc(f.set.Problems, disturbed) && f.onlyLags(n) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// onlyLags reports whether a node has applied fewer entries than another, and its cluster can have had its balances.
// Large sets have too many states to compare.
func (f *facts) onlyLags(n *record.Node) bool {
	return f.appliedFewer(n) && (len(f.set.Calls) > testset.MaxMidflight || f.hasPastState(n))
}

func (f *facts) appliedFewer(n *record.Node) bool {
	return slices.ContainsFunc(f.set.Nodes, func(o record.Node) bool { return o.Cluster == n.Cluster && o.Live && o.AppliedIndex > n.AppliedIndex })
}
