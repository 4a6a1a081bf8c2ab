package workload

import "paxbank/internal/topology"

// Layout numbers the items of a bank in two ways: by cluster and position, for drawing
// them, and by one ordinal, for recording the change of each balance.
type Layout struct {
	Clusters []clusterItems
	Total    int64
}

// clusterItems contains the items of a cluster, numbered from 0 in ascending order.
type clusterItems struct {
	N     int64
	Spans []ordinalSpan
}

// ordinalSpan maps the items first..last to the numbers from number on in their cluster,
// and to the ordinals from ordinal on.
type ordinalSpan struct{ First, Last, number, ordinal int64 }

// NewLayout numbers the items of a bank.
func NewLayout(t *topology.Topology) *Layout {
	l := &Layout{Clusters: make([]clusterItems, len(t.Clusters))}
	for _, r := range t.Items.Ranges {
		n := r.Last - r.First + 1
		c := &l.Clusters[r.Cluster]
		c.Spans = append(c.Spans, ordinalSpan{r.First, r.Last, c.N, l.Total})
		c.N += n
		l.Total += n
	}
	return l
}

// Item returns the item with this number.
func (c *clusterItems) Item(number int64) int64 {
	i := len(c.Spans) - 1
	for c.Spans[i].number > number {
		i--
	}
	return c.Spans[i].First + number - c.Spans[i].number
}

// At returns the item with an ordinal, and its first cluster.
func (l *Layout) At(ordinal int64) (item int64, cluster int) {
	for c := range l.Clusters {
		for _, s := range l.Clusters[c].Spans {
			if n := ordinal - s.ordinal; n >= 0 && n <= s.Last-s.First {
				return s.First + n, c
			}
		}
	}
	panic("no item has this ordinal")
}

// OrdinalOf returns the ordinal of an item, whichever cluster has it.
func (l *Layout) OrdinalOf(item int64) int64 {
	for c := range l.Clusters {
		for _, s := range l.Clusters[c].Spans {
			if s.First <= item && item <= s.Last {
				return s.ordinal + item - s.First
			}
		}
	}
	panic("no cluster has this item")
}

// cluster returns a cluster for a random ordinal below total. The probability of a cluster
// is its share of the items.
func (l *Layout) cluster(ordinal int64) int {
	for c := range l.Clusters {
		if ordinal < l.Clusters[c].N {
			return c
		}
		ordinal -= l.Clusters[c].N
	}
	return len(l.Clusters) - 1
}

// Ordinal returns the ordinal of an item. REQUIRES: the cluster owns the item.
func (c *clusterItems) Ordinal(item int64) int64 {
	i := 0
	for c.Spans[i].Last < item {
		i++
	}
	return c.Spans[i].ordinal + item - c.Spans[i].First
}
