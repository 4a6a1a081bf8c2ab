package traffic

import (
	"cmp"
	"slices"

	"paxbank/internal/topology"
)

// A transfer stays within a small group of items, and takes an amount that its items have not had. So the judge can order
// the requests of each group alone, and a wrong balance has few explanations.

// layout divides the items that a cluster has in one round.
type layout struct {
	size  int // all of them
	hot   int // the first ones, which meet each other's locks
	group int // those of one group, which has as many in every other cluster
}

// layouts gives a round 72 items and one hot group, by the number of clusters. On one cluster a fault holds up
// all transfers, so its groups are half as large.
var layouts = [maxClusters + 1]layout{1: {72, 3, 3}, 2: {36, 3, 3}, 3: {24, 2, 2}}

// LacksItems reports whether the groups of a bank overlap for lack of items. need is what each cluster should have.
func LacksItems(bank *topology.Topology) (need int, lacks bool) {
	need = pools * layouts[min(len(bank.Clusters), maxClusters)].size
	return need, int(bank.ItemCount()) < need*len(bank.Clusters)
}

// use is an amount of an item, in tenths of the sender's initial balance.
type use struct{ item, tenths int64 }

// drawItems returns two of the first items of the round.
func (s *script) drawItems(among int) (home, away *shard, sender, receiver int64) {
	for sender == receiver {
		home, away = pick(s, s.shards...), pick(s, s.shards...)
		from, to := s.rng.IntN(among), s.rng.IntN(among)
		if s.version > 1 {
			to = s.partner(from, to, home == away)
		}
		sender, receiver = home.item(s.pool, from), away.item(s.pool, to)
	}
	return home, away, sender, receiver
}

// partner moves the place of a receiver into the group of its sender.
func (s *script) partner(from, to int, sameCluster bool) int {
	first := from - from%s.group
	if sameCluster && to%s.group == from%s.group {
		to++
	}
	return first + to%s.group
}

// drawAmount returns the amount of a transfer.
func (s *script) drawAmount(sender, receiver int64) int64 {
	// Two large amounts overdraw an item, unless the second transfer sees the first.
	tenths := pick[int64](s, 1, 1, 2, 2, 3, 4, 7)
	if s.version > 1 {
		uses := func(tenths int64) int { return s.used[use{sender, tenths}] + s.used[use{receiver, tenths}] }
		tenths = slices.MinFunc([]int64{tenths, 1, 3, 2, 5, 4}, func(a, b int64) int { return cmp.Compare(uses(a), uses(b)) })
		tenths = s.unsentAmount(sender, receiver, tenths)
		s.used[use{sender, tenths}]++
		s.used[use{receiver, tenths}]++
	}
	return max(s.bank.Balance(sender)/10, 1) * tenths
}

// transfer is a transfer of a set. The amount of a stream's transfer is in tenths of the sender's initial balance.
type transfer struct{ sender, receiver, amount int64 }

// unsentAmount returns the smallest amount from preferred on that no transfer of the set has sent from the sender to the
// receiver, and notes it as sent. If one of several equal transfers goes wrong, no balance tells which. Before version 3 it
// returns preferred.
func (s *script) unsentAmount(sender, receiver, preferred int64) int64 {
	amount := preferred
	for s.version > 2 && s.sent[transfer{sender, receiver, amount}] {
		amount++
	}
	s.sent[transfer{sender, receiver, amount}] = true
	return amount
}
