// Package owners says which cluster has an item at which point of a set, since items can move.
//
//	m := owners.New(topology)
//	m.Move(3, 2007, 1)     // the command at position 3 gives item 2007 to the second cluster
//	m.At(2007, 3)          // the cluster that has it when that command begins
//	m.End(2007)            // the one that has it after the last command
//
// Positions are those among all commands of the set, fault commands included. The package
// decides nothing: record makes a Map from what a run's moves came to, and oracle from what they
// must come to. Where that is open, Possible has every cluster that may have an item.
package owners

import (
	"maps"
	"math"
	"slices"

	"paxbank/internal/topology"
)

// Before is the position of moves before the set.
const Before = -1

// end is a position behind all commands.
const end = math.MaxInt

// Map has the clusters of all items at every point of a set. Clusters are positions in the
// topology.
type Map struct {
	items *topology.ItemMap
	moves map[int64][]move // by item, ascending by position
	// scattered are positions after which every item may be anywhere, ascending.
	scattered []int
	single    [][]int // by cluster: a list of it alone
	all       []int
	seen      map[int64]int // the clusters that have items at the end, see Seen
}

type move struct {
	at, to int
	sure   bool
}

// New returns a map for a set in which no item moves.
func New(t *topology.Topology) *Map {
	m := &Map{items: &t.Items, moves: map[int64][]move{}}
	for c := range t.Clusters {
		m.all = append(m.all, c)
	}
	for c := range m.all {
		m.single = append(m.single, m.all[c:c+1:c+1])
	}
	return m
}

// Move records that the command at a position has moved an item. Commands are recorded in their
// order.
func (m *Map) Move(at int, item int64, to int) {
	if places := m.AtEnd(item); len(places) == 1 && places[0] == to {
		return // it stays where it is
	}
	m.moves[item] = append(m.moves[item], move{at, to, true})
}

// MayMove records that the command at a position may have moved an item.
func (m *Map) MayMove(at int, item int64, to int) {
	m.moves[item] = append(m.moves[item], move{at, to, false})
}

// Scatter records that the command at a position may have moved any item to any cluster.
func (m *Map) Scatter(at int) { m.scattered = append(m.scattered, at) }

// At returns the cluster that has an item when the command at a position begins, as far as that
// is sure, and false if there is no such item.
func (m *Map) At(item int64, at int) (cluster int, ok bool) {
	cluster, ok = m.items.Cluster(item)
	for _, mv := range m.moves[item] {
		if mv.at < at && mv.sure {
			cluster = mv.to
		}
	}
	return cluster, ok
}

// Seen records that a cluster has an item after the last command, although no command is known to
// have moved it there. Only End depends on it: when the item came there is not known.
func (m *Map) Seen(item int64, cluster int) {
	if m.seen == nil {
		m.seen = map[int64]int{}
	}
	m.seen[item] = cluster
}

// End is At after the last command.
func (m *Map) End(item int64) (cluster int, ok bool) {
	if cluster, ok = m.seen[item]; ok {
		return cluster, ok
	}
	return m.At(item, end)
}

// Possible returns all clusters that may have an item at some moment from the beginning of one
// command to that of another one. There are none if there is no such item. The caller must not
// change the list.
func (m *Map) Possible(item int64, from, to int) []int {
	home, ok := m.items.Cluster(item)
	if !ok {
		return nil
	}
	if len(m.moves[item]) == 0 && len(m.scattered) == 0 {
		return m.single[home]
	}
	places, since := m.single[home], Before-1
	for _, mv := range m.moves[item] {
		switch {
		case mv.at >= to:
		case mv.sure && mv.at < from:
			places, since = m.single[mv.to], mv.at
		case !slices.Contains(places, mv.to):
			places = append(slices.Clip(places), mv.to)
		}
	}
	if slices.ContainsFunc(m.scattered, func(at int) bool { return since < at && at < to }) {
		return m.all
	}
	return places
}

// AtEnd returns all clusters that may have an item after the last command.
func (m *Map) AtEnd(item int64) []int { return m.Possible(item, end, end) }

// Last returns the position of the last command that moved an item, or may have, and false if
// none did.
func (m *Map) Last(item int64) (at int, moved bool) {
	at = Before - 1
	if list := m.moves[item]; len(list) > 0 {
		at = list[len(list)-1].at
	}
	if n := len(m.scattered); n > 0 {
		at = max(at, m.scattered[n-1])
	}
	return at, at >= Before
}

// Since returns the position of the first command that moved an item to a cluster, or may have, and
// less than Before if the cluster is its first one.
func (m *Map) Since(item int64, cluster int) (at int) {
	if home, ok := m.items.Cluster(item); ok && home == cluster {
		return Before - 1
	}
	at = end
	if len(m.scattered) > 0 {
		at = m.scattered[0]
	}
	for _, mv := range m.moves[item] {
		if mv.to == cluster {
			at = min(at, mv.at)
		}
	}
	return at
}

// Moved returns the items that a command moved, or may have, ascending.
func (m *Map) Moved() []int64 { return slices.Sorted(maps.Keys(m.moves)) }

// Visited returns the clusters that have had an item, or may have, the first one first.
func (m *Map) Visited(item int64) []int {
	home, ok := m.items.Cluster(item)
	if !ok {
		return nil
	}
	list := []int{home}
	for _, mv := range m.moves[item] {
		if !slices.Contains(list, mv.to) {
			list = append(list, mv.to)
		}
	}
	return list
}

// Next returns the map for a set that continues where this one has ended.
func (m *Map) Next() *Map {
	next := &Map{items: m.items, moves: map[int64][]move{}, single: m.single, all: m.all}
	if len(m.scattered) > 0 {
		next.Scatter(Before)
	}
	for item := range m.moves {
		places := m.AtEnd(item)
		for _, c := range places {
			next.moves[item] = append(next.moves[item], move{Before, c, len(places) == 1})
		}
	}
	return next
}
