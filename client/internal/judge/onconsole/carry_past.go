package onconsole

import (
	"maps"
	"slices"

	"paxbank/client/internal/judge/witness"
	"paxbank/client/record"
)

// What earlier sets mean for one with kept balances: which old states a node may show, and which of its
// errors have been paid for.

// maxPast bounds the earlier sets in which an old state is looked for. Beyond it, any balance within
// Console.Stale counts as one that a node may have had.
const maxPast = 12

// remember keeps a set for as long as a node may still show a state from it. explained: it has a witness.
// reach has the lowest and the highest balance that its items can have had.
func (k *Carry) remember(set *record.Set, explained bool, reach map[int64][2]int64) {
	if !slices.ContainsFunc(slices.Collect(maps.Values(k.stale)), func(spans map[int64][2]int64) bool { return len(spans) > 0 }) {
		k.past, k.pastUnknown, k.passed = nil, false, nil
		return
	}
	for item, before := range k.passed {
		now, named := reach[item]
		if !named {
			now = before
		}
		reach[item] = [2]int64{min(before[0], now[0]), max(before[1], now[1])}
	}
	k.passed = reach
	kept, console := *set, *set.Console
	console.Balances, kept.Console = slices.Clone(console.Balances), &console
	if k.past = append(slices.Clip(k.past), &kept); !explained || len(k.past) > maxPast {
		k.past, k.pastUnknown = nil, true
	}
}

// neverHad returns the lagging nodes whose balances in a set are no state that their cluster had in the
// earlier ones. Console.Stale bounds each item by itself, and allows more.
func (k *Carry) neverHad(set *record.Set) (nodes []string) {
	if k.pastUnknown || len(k.past) == 0 {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(set.Console.Stale)) {
		_, home, _ := set.Topology.Lookup(id)
		var shown []witness.Balance
		unchanged, current := true, true
		for _, b := range set.Console.Balances {
			if owner, _ := set.Topology.Items.Cluster(b.Item); b.Node != id || owner != home || k.open[b.Item] {
				continue
			}
			span, lags := k.stale[id][b.Item]
			if !lags {
				span = [2]int64{set.StartBalance(b.Item), set.StartBalance(b.Item)}
			}
			unchanged, current = unchanged && span == [2]int64{b.Balance, b.Balance}, current && b.Balance == set.StartBalance(b.Item)
			shown = append(shown, witness.Balance{Item: b.Item, Value: b.Balance})
		}
		if !unchanged && !current && !slices.ContainsFunc(k.past, func(past *record.Set) bool { return mayHaveHad(past, shown) }) {
			nodes = append(nodes, id)
		}
	}
	return nodes
}

// mayHaveHad reports whether items can have had these balances at some moment of a set.
func mayHaveHad(set *record.Set, balances []witness.Balance) bool {
	p, err := searchPrinted(set, func(v *Evidence) *Solution {
		v.sometime = slices.DeleteFunc(slices.Clone(balances), func(b witness.Balance) bool { return v.UnknownStart[b.Item] })
		return v.solve(probeSteps)
	})
	return err != nil || len(p.Best.Refuted) == 0 || p.Best.incomplete
}
