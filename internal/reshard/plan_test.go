package reshard

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"sort"
	"strings"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

// equal returns a problem with equal clusters of consecutive items.
func equal(clusters, items int, transfers [][2]int64) *Problem {
	p := &Problem{Transfers: transfers}
	for range clusters {
		p.Items = append(p.Items, items/clusters)
	}
	p.Cluster = func(item int64) int { return int(item-1) * clusters / items }
	return p
}

func text(moves []Move) string {
	var s []string
	for _, m := range moves {
		s = append(s, fmt.Sprintf("(%d, c%d, c%d)", m.Item, m.From+1, m.To+1))
	}
	return strings.Join(s, " ")
}

func TestSmallHistories(t *testing.T) {
	for _, c := range []struct {
		transfers [][2]int64
		want      string
	}{
		{[][2]int64{{1, 5000}, {2, 5000}, {3, 5000}}, "(5000, c2, c1)"},
		{[][2]int64{{7, 3007}, {7, 8}}, "(3007, c2, c1)"},
		{[][2]int64{{100, 3100}, {3100, 6100}}, "(100, c1, c2) (6100, c3, c2)"},
		{[][2]int64{{10, 3010}, {3010, 10}, {20, 6020}}, "(10, c1, c2) (20, c1, c3)"},
		{[][2]int64{{1, 2}, {3001, 3002}}, ""},
		{nil, ""},
	} {
		p := Make(equal(3, 9000, c.transfers))
		if got := text(p.Moves); got != c.want {
			t.Errorf("%v: %s, want %s", c.transfers, got, c.want)
		}
		if p.Why == "" {
			t.Errorf("%v: no reason", c.transfers)
		}
	}
}

// load generates transfers. Items are in hidden groups of a size, without regard to their
// clusters, and a share of the transfers is inside a group.
type load struct {
	name            string
	clusters, group int     // group 0: no groups
	inside          float64 // share
	zipf            float64 // 0: uniform
}

func (l load) generate(seed uint64, items, count int) [][2]int64 {
	rng := rand.New(rand.NewPCG(7, 7)) // the same groups and popularity for every seed
	shuffled := rng.Perm(items)
	popular := make([]float64, items) // cumulative, by position in shuffled
	sum := 0.0
	for i := range popular {
		w := 1.0
		if l.zipf > 0 {
			w = math.Pow(float64(i*7919%items+1), -l.zipf)
		}
		sum += w
		popular[i] = sum
	}
	rng = rand.New(rand.NewPCG(seed, 1))
	pick := func(from, to int) int {
		low := 0.0
		if from > 0 {
			low = popular[from-1]
		}
		x := low + rng.Float64()*(popular[to-1]-low)
		return min(sort.SearchFloat64s(popular, x), to-1)
	}
	transfers := make([][2]int64, 0, count)
	for len(transfers) < count {
		a := pick(0, items)
		b := pick(0, items)
		if l.group > 0 && rng.Float64() < l.inside {
			begin := a / l.group * l.group
			b = pick(begin, min(begin+l.group, items))
		}
		if a != b {
			transfers = append(transfers, [2]int64{int64(shuffled[a] + 1), int64(shuffled[b] + 1)})
		}
	}
	return transfers
}

// TestLoads compares how many of the next transfers are cross-shard with what a plan is
// expected to leave.
func TestLoads(t *testing.T) {
	testenv.Long(t)
	const items, count = 9000, 100_000
	for _, c := range []struct {
		load
		most     float64 // per cent cross-shard afterwards
		mostMove int
	}{
		{load{"random, uniform", 3, 0, 0, 0}, 67, 0},
		{load{"random, zipf 0.99", 3, 0, 0, 0.99}, 66, 1000},
		{load{"300 groups, uniform", 3, 30, 0.9, 0}, 10, 6500},
		{load{"300 groups, zipf 0.99", 3, 30, 0.9, 0.99}, 26, 4000},
		{load{"300 groups, zipf 0.99, 60 % inside", 3, 30, 0.6, 0.99}, 56, 4000},
		{load{"3 blocks, uniform", 3, 3000, 0.9, 0}, 10, 6500},
		{load{"900 groups, zipf 0.7, 10 clusters", 10, 10, 0.9, 0.7}, 25, 8500},
	} {
		t.Run(c.name, func(t *testing.T) {
			p := equal(c.clusters, items, c.generate(1, items, count))
			next := c.generate(2, items, count)
			start := time.Now()
			plan := Make(p)
			took := time.Since(start)
			before, after := p.cross(next, nil), p.cross(next, destinations(plan.Moves))
			percent := func(n int) float64 { return 100 * float64(n) / count }
			t.Logf("%.1f %% → %.1f %%, %d moves, %v: %s", percent(before), percent(after), len(plan.Moves), took.Round(time.Millisecond), plan.Why)
			if percent(after) > c.most || len(plan.Moves) > c.mostMove {
				t.Errorf("%.1f %% cross-shard after %d moves; want at most %.1f %% and %d", percent(after), len(plan.Moves), c.most, c.mostMove)
			}
			sizes := slices.Clone(p.Items)
			for i, m := range plan.Moves {
				if i > 0 && plan.Moves[i-1].Item >= m.Item || m.From != p.Cluster(m.Item) || m.From == m.To {
					t.Fatalf("bad move %+v", m)
				}
				sizes[m.From]--
				sizes[m.To]++
			}
			if most := slices.Max(sizes); most*clustersOf(p)*100 > items*105+clustersOf(p)*100 {
				t.Errorf("a cluster has %d items", most)
			}
		})
	}
}

func clustersOf(p *Problem) int { return len(p.Items) }

// TestAgainstBruteForce: small plans cost hardly more than the best ones.
func TestAgainstBruteForce(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	cost, optimum := 0, 0
	for range 200 {
		var transfers [][2]int64
		for range 3 + rng.IntN(8) {
			a, b := 1+rng.Int64N(6), 1+rng.Int64N(6)
			if a != b {
				transfers = append(transfers, [2]int64{a * 100, b * 100})
			}
		}
		p := equal(3, 600, transfers)
		moves := p.solve(transfers, smallPrice, false)
		cost += 2*p.cross(transfers, destinations(moves)) + smallPrice*len(moves)
		best := math.MaxInt
		for code := range 729 {
			to, n := map[int64]int{}, 0
			for i, c := int64(1), code; i <= 6; i, c = i+1, c/3 {
				if to[i*100] = c % 3; c%3 != p.Cluster(i*100) {
					n++
				}
			}
			best = min(best, 2*p.cross(transfers, to)+smallPrice*n)
		}
		optimum += best
	}
	t.Logf("cost %d, optimum %d", cost, optimum)
	if cost*100 > optimum*115 {
		t.Errorf("the plans cost %d, the best ones %d", cost, optimum)
	}
}
