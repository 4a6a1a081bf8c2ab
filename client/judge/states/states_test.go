package states

import (
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

func changesBy(transfers []Transfer, order []int) map[int64]int64 {
	changes := map[int64]int64{1: 0, 2: 0, 3: 0}
	for _, i := range order {
		changes[transfers[i].From] -= transfers[i].Amount
		changes[transfers[i].To] += transfers[i].Amount
	}
	return changes
}

// enumerate reports whether some log that begins with order gives each node its balances.
func enumerate(transfers []Transfer, nodes []Node, order []int) bool {
	complete := true
	for next, t := range transfers {
		if t.Fate == Refused || slices.Contains(order, next) {
			continue
		}
		complete = complete && t.Fate == Open
		tooLate := t.Fate == Committed && slices.ContainsFunc(order, func(i int) bool { return transfers[i].Start > t.End })
		if !tooLate && enumerate(transfers, nodes, append(order, next)) {
			return true
		}
	}
	unexplained := func(n Node) bool {
		for length := range len(order) + 1 {
			if (!n.Current || length == len(order)) && maps.Equal(n.Changes, changesBy(transfers, order[:length])) {
				return false
			}
		}
		return true
	}
	return complete && !slices.ContainsFunc(nodes, unexplained)
}

func TestTheSearchAgreesWithAnEnumerationOfAllLogs(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	seen := map[Verdict]int{}
	for range 5000 {
		transfers := make([]Transfer, 1+rng.IntN(4))
		for i := range transfers {
			items, start := rng.Perm(3), time.Duration(rng.IntN(6))
			transfers[i] = Transfer{
				From: int64(1 + items[0]), To: int64(1 + items[1]), Amount: 1 + rng.Int64N(2),
				Start: start, End: start + 2, Settled: Never, Fate: Fate(rng.IntN(3)),
			}
		}
		nodes := make([]Node, 1+rng.IntN(3))
		for i := range nodes {
			has := rng.Perm(len(transfers))[:rng.IntN(len(transfers)+1)]
			nodes[i] = Node{Changes: changesBy(transfers, has), AtMost: len(transfers), Current: rng.IntN(4) == 0}
		}
		got := Explain(MaxSteps, transfers, nodes).Verdict
		if seen[got]++; (got == Possible) != enumerate(transfers, nodes, nil) {
			t.Fatalf("verdict %d for %+v\n%+v", got, transfers, nodes)
		}
	}
	if seen[Possible] < 1000 || seen[Impossible] < 1000 || seen[Unknown] > 0 {
		t.Errorf("verdicts: %v", seen)
	}
}

func TestASearchThatReachesItsLimitSaysSo(t *testing.T) {
	testenv.Long(t)
	transfers := slices.Repeat([]Transfer{{From: 1, To: 2, Amount: 2, Fate: Open, Settled: Never}}, 60)
	odd := Node{Changes: map[int64]int64{1: -61, 2: 61}, AtMost: len(transfers)}
	if got := Explain(MaxSteps, transfers, []Node{odd}).Verdict; got != Unknown {
		t.Errorf("verdict %d", got)
	}
}
