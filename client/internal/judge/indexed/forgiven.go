package indexed

import (
	"maps"
	"slices"

	"paxbank/client/record"
	"paxbank/client/testset"
)

// WithoutEarlierErrors returns a set without the errors that earlier sets have paid for. An item on which replicas
// disagreed is left out unless the set names it. If it does, a replica may be off by as much as before.
func WithoutEarlierErrors(set *record.Set, expected []testset.Expectation) *record.Set {
	set = set.Undisputed(expected)
	if len(set.Disputed) == 0 || set.Semantics != record.SemanticsCourse {
		return set
	}
	out := *set
	if set.Console != nil {
		console := *set.Console
		console.Balances, out.Console = slices.Clone(console.Balances), &console
		byItem := map[int64][]shownBalance{}
		for i := range console.Balances {
			b := &console.Balances[i]
			byItem[b.Item] = append(byItem[b.Item], shownBalance{b.Node, b.Balance, func(right int64) { b.Balance = right }})
		}
		for _, item := range set.Disputed {
			forgive(set, item, byItem[item])
		}
		return &out
	}
	out.Nodes = slices.Clone(set.Nodes)
	for i := range out.Nodes {
		out.Nodes[i].Balances = maps.Clone(out.Nodes[i].Balances)
	}
	for _, item := range set.Disputed {
		var shown []shownBalance
		for i := range out.Nodes {
			n := &out.Nodes[i]
			if balance, listed := n.Balances[item]; listed {
				shown = append(shown, shownBalance{n.ID, balance, func(right int64) { n.Balances[item], n.Checksum = right, 0 }})
			}
		}
		forgive(set, item, shown)
	}
	for i := range out.Nodes {
		mendUnmeasured(&out, &out.Nodes[i])
	}
	return &out
}

// ErrorsOfUnknownSize returns the items that a node had wrong while it also lagged, so that the size of its error is not known.
func ErrorsOfUnknownSize(set *record.Set, node string) []int64 {
	if _, lagged := set.Outdated[node]; !lagged || set.Console != nil {
		return nil
	}
	return slices.Sorted(maps.Keys(set.Deviations[node]))
}

// mendUnmeasured gives these items the balances of a sound replica that has come as far.
func mendUnmeasured(set *record.Set, n *record.Node) {
	for _, item := range ErrorsOfUnknownSize(set, n.ID) {
		sound := slices.IndexFunc(set.Nodes, func(other record.Node) bool {
			_, deviated := set.Deviations[other.ID][item]
			return other.Cluster == n.Cluster && other.Live && other.AppliedIndex == n.AppliedIndex && !deviated
		})
		if _, listed := n.Balances[item]; listed && sound >= 0 {
			n.Balances[item], n.Checksum = set.BalanceIn(set.Nodes[sound].Balances, item), 0
		}
	}
}

// shownBalance is the balance of an item on a node, with a way to replace it.
type shownBalance struct {
	node    string
	balance int64
	replace func(int64)
}

// forgive corrects the balances that differ from those of a sound replica by exactly their old error.
func forgive(set *record.Set, item int64, shown []shownBalance) {
	sound := map[int64]bool{}
	for _, s := range shown {
		if _, deviated := set.Deviations[s.node][item]; !deviated {
			sound[s.balance] = true
		}
	}
	for _, s := range shown {
		if had, deviated := set.Deviations[s.node][item]; deviated && !sound[s.balance] {
			if right := s.balance - (had - set.StartBalance(item)); sound[right] {
				s.replace(right)
			}
		}
	}
}
