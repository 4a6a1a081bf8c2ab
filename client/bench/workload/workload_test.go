package workload

import (
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"paxbank/internal/topology"
)

// uneven is a bank in which a cluster's items are not contiguous.
func uneven(t *testing.T) *topology.Topology {
	t.Helper()
	top, err := topology.Uniform(3, 3, 300, 1000)
	if err != nil {
		t.Fatal(err)
	}
	top.Items.Ranges = []topology.Range{
		{First: 1, Last: 60, Cluster: 0}, {First: 71, Last: 170, Cluster: 1}, {First: 171, Last: 210, Cluster: 0}, {First: 301, Last: 400, Cluster: 2},
	}
	if err := top.Validate(); err != nil {
		t.Fatal(err)
	}
	return top
}

func TestLayout(t *testing.T) {
	top := uneven(t)
	l := NewLayout(top)
	seen := map[int64]bool{}
	for c := range l.Clusters {
		for i := range l.Clusters[c].N {
			item := l.Clusters[c].Item(i)
			if owner, ok := top.Items.Cluster(item); !ok || owner != c {
				t.Fatalf("number %d of cluster %d is item %d, which belongs to %d (%t)", i, c, item, owner, ok)
			}
			seen[l.Clusters[c].Ordinal(item)] = true
		}
	}
	if int64(len(seen)) != l.Total || l.Total != 300 {
		t.Errorf("%d ordinals for %d items, want 300 each", len(seen), l.Total)
	}
}

func draws(w *Generator, seed uint64, n int) []Op {
	rng := rand.New(rand.NewPCG(seed, 0))
	ops := make([]Op, n)
	for i := range ops {
		w.Draw(rng, &ops[i])
	}
	return ops
}

func TestDrawsAreWhatTheMixSays(t *testing.T) {
	top := uneven(t)
	const n = 20_000
	for name, m := range map[string]Mix{
		"uniform": {Reads: 0.3, Cross: 0.25}, "skewed": {Reads: 0.3, Cross: 0.25, Theta: 0.99}, "hot": {Cross: 0.5, HotAccess: 0.9, HotItems: 0.1},
		"smallbank": {Cross: 0.4, SmallBank: true},
	} {
		w := NewGenerator(m, NewLayout(top), 1)
		var count [Kinds]float64
		hot := 0.0
		for _, o := range draws(w, 1, n) {
			count[o.Kind]++
			from, ok := top.Items.Cluster(o.From)
			if !ok || int32(from) != o.Cluster {
				t.Fatalf("%s: item %d belongs to cluster %d, not %d", name, o.From, from, o.Cluster)
			}
			if slices.Index([]int64{1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 71, 72, 73, 74, 75, 76, 77, 78, 79, 80, 301, 302, 303, 304, 305, 306, 307, 308, 309, 310}, o.From) >= 0 {
				hot++
			}
			if o.Kind == Read {
				continue
			}
			to, ok := top.Items.Cluster(o.To)
			if !ok || int32(to) != o.Peer || (o.Kind == Cross) != (from != to) || o.From == o.To || o.Amount < 1 || o.Amount > maxAmount {
				t.Fatalf("%s: %+v goes from cluster %d to %d", name, o, from, to)
			}
		}
		reads, crossing := m.Reads, m.Cross
		if m.SmallBank {
			reads, crossing = 0.15, m.Cross*40/85 // of the transfers, 40 in 85 have two customers
		}
		near := func(what string, got, of, p float64) {
			if math.Abs(got-of*p) > 5*math.Sqrt(of*p*(1-p)+1) {
				t.Errorf("%s: %g of %g are %s, want about %g", name, got, of, what, of*p)
			}
		}
		near("reads", count[Read], n, reads)
		near("cross-shard", count[Cross], n-count[Read], crossing)
		if m.HotItems > 0 {
			near("from hot items", hot, n, m.HotAccess)
		}
	}
}

// An item with all of the probability is part of every transfer and the sender of half of
// them, and all other items are equally likely.
func TestOneHotItem(t *testing.T) {
	w := NewGenerator(Mix{HotAccess: 1, HotItems: 0.0001}, NewLayout(topology.Default()), 1)
	const n = 6000
	pays, partners := 0, map[int64]int{}
	for _, o := range draws(w, 1, n) {
		hot := w.layout.Clusters[o.Cluster].Item(0)
		switch hot {
		case o.From:
			pays++
			partners[o.To]++
		case o.To:
			partners[o.From]++
		default:
			t.Fatalf("%+v leaves the hot item %d out", o, hot)
		}
	}
	if math.Abs(float64(pays)-n/2) > 5*math.Sqrt(n/4) {
		t.Errorf("it pays in %d of %d", pays, n)
	}
	if len(partners) < n/3 {
		t.Errorf("it has %d other items in %d transfers", len(partners), n)
	}
}

// TestGroups: most transfers stay in a group, a group has items of all clusters, and transfers follow
// the items that move.
func TestGroups(t *testing.T) {
	top := uneven(t)
	w := NewGenerator(Mix{Groups: 10}, NewLayout(top), 1)
	const n = 5000
	share := func() (inside, between float64) {
		for _, o := range draws(w, 1, n) {
			if o.From == o.To || (o.Kind == Cross) != (o.Cluster != o.Peer) {
				t.Fatalf("%+v", o)
			}
			if o.Kind == Cross {
				between++
			}
			if w.groups.group[w.layout.OrdinalOf(o.From)] == w.groups.group[w.layout.OrdinalOf(o.To)] {
				inside++
			}
		}
		return inside / n, between / n
	}
	if inside, between := share(); inside < 0.88 || inside > 0.94 || between < 0.6 || between > 0.72 {
		t.Errorf("%g of the transfers stay in a group, %g are between clusters; want about 0.91 and 2/3", inside, between)
	}
	w.Places = make(Placement, w.layout.Total)
	for ordinal, group := range w.groups.group {
		w.Places.Learn(int64(ordinal), int(group)%3, 2)
		w.Places.Learn(int64(ordinal), 0, 1) // an older place changes nothing
	}
	if inside, between := share(); inside < 0.88 || between > 0.1 {
		t.Errorf("with each group in one cluster, %g stay in a group and %g are between clusters", inside, between)
	}
}

func TestSeedRepeatsDraws(t *testing.T) {
	w := NewGenerator(Mix{Reads: 0.1, Cross: 0.2, Theta: 0.9}, NewLayout(topology.Default()), 1)
	if !slices.Equal(draws(w, 3, 500), draws(w, 3, 500)) {
		t.Error("one seed gave two sequences")
	}
	if slices.Equal(draws(w, 3, 500), draws(w, 4, 500)) {
		t.Error("two seeds gave one sequence")
	}
}

func TestMixErrors(t *testing.T) {
	one, err := topology.Uniform(1, 1, 4, 10)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		mix  Mix
		want string
	}{
		{Mix{Cross: 0.5}, "two clusters"},
		{Mix{SmallBank: true}, "needs 5"},
		{Mix{Theta: 1.5}, "between 0 and 1"},
		{Mix{Theta: math.NaN()}, "between 0 and 1"},
		{Mix{Theta: 0.5, HotAccess: 0.5, HotItems: 0.5}, "exclude each other"},
		{Mix{Reads: 1.1}, "--read must be"},
		{Mix{Cross: -1}, "--cross must be"},
		{Mix{HotAccess: 2, HotItems: 0.5}, "--hot"},
	} {
		if err := c.mix.Check(NewLayout(one)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%+v: %v, want an error with %q", c.mix, err, c.want)
		}
	}
	if err := (&Mix{Reads: 1}).Check(NewLayout(one)); err != nil {
		t.Error(err)
	}
}
