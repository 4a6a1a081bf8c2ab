package workload

import (
	"math/rand/v2"
	"sync/atomic"
)

// A workload with hidden groups: the items are divided at random, so that a group has items of
// all clusters, and most transfers stay within a group. If its items move together, most transfers
// are within a cluster.

// groupShare is the share of the transfers that stay within a group.
const groupShare = 0.9

// groupStream is the stream of random numbers that divides the items.
const groupStream = 4 << 32

// groups are the ordinals of all items, by group. Their sizes differ by at most one.
type groups struct {
	members []int
	group   []int32 // by ordinal
	starts  []int64 // by group, and the end
}

func newGroups(n int, total int64, seed uint64) *groups {
	g := &groups{members: rand.New(rand.NewPCG(seed, groupStream)).Perm(int(total)), group: make([]int32, total)}
	for k := range n + 1 {
		g.starts = append(g.starts, total*int64(k)/int64(n))
	}
	for k := range n {
		for _, ordinal := range g.members[g.starts[k]:g.starts[k+1]] {
			g.group[ordinal] = int32(k)
		}
	}
	return g
}

// other draws another item for a transfer with this one.
func (g *groups) other(rng *rand.Rand, ordinal int64) int64 {
	first, n := int64(0), int64(len(g.members))
	if rng.Float64() < groupShare {
		k := g.group[ordinal]
		first, n = g.starts[k], g.starts[k+1]-g.starts[k]
	}
	for {
		if other := int64(g.members[first+rng.Int64N(n)]); other != ordinal {
			return other
		}
	}
}

// Placement is where the items are, by ordinal, while they move: cluster<<32 | version, or 0 for
// those that never moved.
type Placement []atomic.Uint64

// Of returns the cluster that has an item, and its version there. home is its first cluster.
func (p Placement) Of(ordinal int64, home int) (cluster int, version uint32) {
	if p != nil {
		if v := p[ordinal].Load(); v != 0 {
			return int(v >> 32), uint32(v)
		}
	}
	return home, 1
}

// Learn records where an item is, unless a later version is known.
func (p Placement) Learn(ordinal int64, cluster int, version uint32) {
	for {
		old := p[ordinal].Load()
		if uint32(old) >= version || p[ordinal].CompareAndSwap(old, uint64(cluster)<<32|uint64(version)) {
			return
		}
	}
}

// drawGrouped draws a transfer of a workload with hidden groups.
func (w *Generator) drawGrouped(rng *rand.Rand, o *Op) {
	from := rng.Int64N(w.layout.Total)
	to := w.groups.other(rng, from)
	o.Amount = 1 + rng.Int64N(maxAmount)
	var home int
	o.From, home = w.layout.At(from)
	cluster, version := w.Places.Of(from, home)
	o.To, home = w.layout.At(to)
	peer, _ := w.Places.Of(to, home)
	o.Cluster, o.Version, o.Peer, o.Kind = int32(cluster), version, int32(peer), Intra
	if cluster != peer {
		o.Kind = Cross
	}
}
