package states

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// traffic returns overlapping transfers within groups of four items, and the order in which a right bank has committed
// them. The odd items are in one cluster, and the even ones in another.
func traffic(rng *rand.Rand, count, groups int) (transfers []Transfer, log []int) {
	var committedAt []time.Duration
	for i := range count {
		first, pair, start := 1+4*rng.IntN(groups), rng.Perm(4), time.Duration(5*i)
		transfer := Transfer{
			From: int64(first + pair[0]), To: int64(first + pair[1]), Amount: 1 + rng.Int64N(9),
			Start: start, End: start + 20, Settled: Never, Fate: Refused, Cross: pair[0]%2 != pair[1]%2,
		}
		if rng.IntN(4) > 0 {
			transfer.Fate = Committed
			log = append(log, i)
		}
		if rng.IntN(10) == 0 {
			transfer.Fate = Open
		}
		transfers = append(transfers, transfer)
		committedAt = append(committedAt, start+time.Duration(rng.IntN(20)))
	}

	slices.SortStableFunc(log, func(a, b int) int { return cmp.Compare(committedAt[a], committedAt[b]) })
	return transfers, log
}

// nodeWith returns a node of the cluster 0 or 1 that has applied some transfers, and that may lag in any way.
func nodeWith(transfers []Transfer, applied []int, cluster int64) Node {
	node := Node{Changes: changes{}, AtMost: len(transfers), MayBePrepared: always, MayBeSecondAttempt: never}
	add := func(item, amount int64) {
		if item%2 == cluster {
			node.Changes[item] += amount
		}
	}
	for _, transfer := range transfers {
		add(transfer.From, 0)
		add(transfer.To, 0)
	}
	for _, i := range applied {
		add(transfers[i].From, -transfers[i].Amount)
		add(transfers[i].To, transfers[i].Amount)
	}
	return node
}

func TestPartsGiveTheVerdictOfTheWhole(t *testing.T) {
	rng := rand.New(rand.NewPCG(2, 2))
	seen := map[Verdict]int{}
	for range testenv.Cases(t, 3000) {
		transfers, log := traffic(rng, 2+rng.IntN(9), 1+rng.IntN(3))
		for i := range transfers {
			transfers[i].Amount = 1 + rng.Int64N(2) // equal amounts leave several explanations
			if rng.IntN(3) == 0 {
				transfers[i].Fate = Open
			}
			if transfers[i].Fate != Open && rng.IntN(2) == 0 {
				transfers[i].Settled = i + 1 + rng.IntN(3)
			}
		}
		nodes := make([]Node, 1+rng.IntN(3))
		for i := range nodes {
			withGaps := slices.DeleteFunc(slices.Clone(log), func(int) bool { return rng.IntN(3) == 0 })
			nodes[i] = nodeWith(transfers, withGaps, rng.Int64N(2))
			nodes[i].Current = rng.IntN(6) == 0
		}

		whole := newSearch(transfers, nodes, new(MaxSteps))
		want := whole.decideAll(whole.options, whole.checkOneOrder)
		for _, r := range newSearch(transfers, nodes, nil).replicas {
			for _, item := range r.items {
				if !item.isExplainable() {
					want = Impossible
				}
			}
		}

		got := Decide(MaxSteps, transfers, nodes).Verdict
		if seen[got]++; got != want {
			t.Fatalf("verdict %d, want %d for %+v\n%+v", got, want, transfers, nodes)
		}
	}
	if min(seen[Possible], seen[Impossible]) < testenv.Cases(t, 500) {
		t.Errorf("verdicts: %v", seen)
	}
}

func TestNodesThatLagUnderTrafficAreSettled(t *testing.T) {
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 3))
		transfers, log := traffic(rng, 300, 36)
		var nodes []Node
		for cluster := range int64(2) {
			current := nodeWith(transfers, log, cluster)
			current.Current, current.MayBePrepared = true, never
			nodes = append(nodes, current, nodeWith(transfers, log[:rng.IntN(len(log))], cluster))
		}

		if got := Decide(MaxSteps, transfers, nodes[1:2]).Verdict; got != Possible {
			t.Errorf("seed %d, one node: verdict %d", seed, got)
		}
		if got := Decide(MaxSteps, transfers, nodes).Verdict; got != Possible {
			t.Errorf("seed %d, all nodes: verdict %d", seed, got)
		}
	}
}
