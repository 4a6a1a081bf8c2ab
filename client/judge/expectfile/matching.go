package expectfile

import (
	"cmp"
	"maps"
	"slices"

	"paxbank/client/support/lists"
)

// matching gives each group of rows a set of its own. renumber.go says what the evidence is.
type matching struct {
	groups    []*rowGroup
	checksums map[int]string // of the sets as they are now, by number
	free      map[int]bool   // the sets that have no group yet
}

func match(groups []*rowGroup, checksums map[int]string) *matching {
	m := &matching{groups: groups, checksums: checksums, free: map[int]bool{}}
	for set := range checksums {
		m.free[set] = true
	}

	m.placeByEvidence()
	for _, g := range groups {
		m.placeByNeighbours(g)
	}
	for _, g := range groups {
		m.placeAnywhere(g)
	}
	return m
}

func (m *matching) place(g *rowGroup, set int) {
	g.placed, g.Move = true, Move{From: g.number, To: set}
	delete(m.free, set)
}

func (m *matching) hasSameCommands(g *rowGroup, set int) bool {
	return g.was.Checksum != "" && g.was.Checksum == m.checksums[set]
}

// hasEvidence reports whether the comment or a row points to a set.
func (m *matching) hasEvidence(g *rowGroup, set int) bool {
	return g.confirmed[set] || m.hasSameCommands(g, set)
}

// The same commands count more than any rows, and one row more than any nearness.
const (
	weightOfCommands = 1 << 48
	weightOfScore    = 1 << 24
	maxDistance      = 1 << 10
)

// placeByEvidence places the groups so that the evidence for all of them together is greatest. Among equal mappings,
// the squares of the distances keep the sets in their order.
func (m *matching) placeByEvidence() {
	sets := slices.Sorted(maps.Keys(m.free))
	weight := func(group, position int) int64 {
		g := m.groups[group]
		if position >= len(sets) || !m.hasEvidence(g, sets[position]) {
			return 0
		}
		set := sets[position]
		distance := int64(min(max(set-g.number, g.number-set), maxDistance))
		if m.hasSameCommands(g, set) { // rows cannot tell such sets apart
			return weightOfCommands - distance*distance
		}
		return int64(g.scores[set])*weightOfScore - distance*distance
	}

	for group, position := range assign(len(m.groups), max(len(m.groups), len(sets)), weight) {
		if weight(group, position) > 0 {
			m.place(m.groups[group], sets[position])
		}
	}
}

// placeByNeighbours gives a group without evidence its likely number, or else its old one.
func (m *matching) placeByNeighbours(g *rowGroup) {
	for _, set := range []int{m.likelyNumber(g), g.number} {
		if !g.placed && m.free[set] {
			m.place(g, set)
			g.Guessed = g.scores[set] == 0 && (set != g.number || g.was.Checksum == "")
		}
	}
}

// placeAnywhere gives a group that is left over the nearest free set that its rows may be for. Without one, its set is
// gone.
func (m *matching) placeAnywhere(g *rowGroup) {
	if g.placed {
		return
	}
	mayFit := func(set int) bool { return g.rows > 0 && (g.telling == 0 || g.scores[set] > 0) }
	candidates := lists.Filtered(slices.Sorted(maps.Keys(m.free)), mayFit)
	if len(candidates) == 0 {
		m.place(g, gone)
		return
	}

	distance := func(set int) int { return max(set-g.number, g.number-set) }
	m.place(g, slices.MinFunc(candidates, func(a, b int) int { return cmp.Compare(distance(a), distance(b)) }))
	g.Guessed = true
}

// likelyNumber returns the number that a group has if it has moved as the nearest group before it, or else after it.
func (m *matching) likelyNumber(g *rowGroup) int {
	at := slices.Index(m.groups, g)
	hasSet := func(other *rowGroup) bool { return other.placed && other.To != gone }

	for _, earlier := range slices.Backward(m.groups[:at]) {
		if hasSet(earlier) {
			return g.number + earlier.To - earlier.From
		}
	}
	if next := slices.IndexFunc(m.groups[at+1:], hasSet); next >= 0 {
		later := m.groups[at+1+next]
		return g.number + later.To - later.From
	}
	return g.number
}

// wasRenumberedByHand reports whether the user has moved the rows of a set along with it, so that the comment is out of
// date. Then the old number has lost its rows, or has rows that fit it better than they fit the new one.
func (m *matching) wasRenumberedByHand(g *rowGroup) bool {
	if g.To == g.From || !m.hasSameCommands(g, g.To) {
		return false
	}
	return g.was.HasRows && g.rows == 0 || !g.misfits && g.scores[g.From] > g.scores[g.To]
}

// isConvincing reports whether the sets were renumbered, and not only edited.
func (m *matching) isConvincing() bool {
	gain, signs := 0, 0
	for _, g := range m.groups {
		if g.To == g.From {
			continue
		}
		if m.hasSameCommands(g, g.To) {
			return true
		}

		gain += g.scores[g.To] - g.scores[g.From]
		if g.confirmed[g.To] {
			signs++
		}
		if numberIsGone := m.checksums[g.From] == ""; numberIsGone {
			signs++
		}
	}
	return gain >= clearLead || gain > 0 && signs > 1
}

// keepNumbers leaves each group with the set of its number, if there is one.
func (m *matching) keepNumbers() {
	for _, g := range m.groups {
		if g.Move = (Move{From: g.number, To: g.number}); m.checksums[g.number] == "" {
			g.To = gone
		}
	}
}
