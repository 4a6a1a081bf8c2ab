package rows

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/reading/rowkind"
	"paxbank/client/testset"
)

// A user puts a new set in front, and the old sets 1 and 2 become 2 and 3. This file finds the set that the rows with
// an old number are for now, so that they keep their points and notes.
//
// The old test set is gone, so the rows themselves are the evidence. A row scores 1 for a set that has its command or
// touches its item, and 2 if it also has that set's result. Rows that say nothing, such as limits on speed, move as
// the rows of the neighbouring sets do.

// clearLead is by how much one score must exceed another to count as better. A single wrong result differs by 1, and
// is more likely a typing mistake than a sign of another set.
const clearLead = 2

// gone stands for the new number of a set that was deleted.
const gone = -2

// Move says that the rows of one set were given to another.
type Move struct {
	From, To int
	// Guessed is true if nothing in the rows points to that set. To may then be From.
	Guessed bool
}

// rowGroup is the rows of the old file that have one set number.
type rowGroup struct {
	number int
	// telling is the number of rows that name a command or an item.
	telling int
	// scores are by set number. confirmed has the sets for which some row has scored 2.
	scores    map[int]int
	confirmed map[int]bool

	placed bool
	Move
}

// bestScore returns the highest score of the group, and how many sets have it.
func (g *rowGroup) bestScore() (best, sets int) {
	all := slices.Collect(maps.Values(g.scores))
	best = slices.Max(append(all, 0))
	return best, lists.Count(all, func(score int) bool { return score == best })
}

// findMoves returns where the rows of each old set belong, or nil if the sets do not seem to be renumbered.
func (u *Updater) findMoves(rows []*fileRow) (moves []Move) {
	if !slices.ContainsFunc(rows, u.misfits) {
		return nil
	}

	m := &matching{groups: u.groupRows(rows), free: map[int]bool{}}
	for i := range u.Plan.File.Sets {
		m.free[u.Plan.File.Sets[i].Number] = true
	}
	for _, g := range clearestFirst(m.groups) {
		m.placeByScore(g)
	}
	for _, g := range m.groups {
		m.placeByNeighbours(g)
	}

	gain := 0
	for _, g := range m.groups {
		gain += g.scores[g.To] - g.scores[g.From]
		if g.To != g.From || g.Guessed {
			moves = append(moves, g.Move)
		}
	}
	if gain < clearLead {
		return nil
	}
	return moves
}

// misfits reports whether a row is stale or wrong in the set whose number it has.
func (u *Updater) misfits(row *fileRow) bool {
	set := u.sets[setOf(&row.written)]
	isWrong := set != nil && row.whyStale == "" && rowkind.IsPredicted(row.written.Check) && set.isWrong(set.withNodes(row))
	return isWrong || row.whyStale != ""
}

// groupRows returns the rows by their set numbers, in ascending order, with their scores.
func (u *Updater) groupRows(rows []*fileRow) []*rowGroup {
	setsNaming := u.setsByWhatTheyName()
	itemsByName := u.Plan.Sets[0].Topology.ItemsByName()

	groups := map[int]*rowGroup{}
	for _, row := range rows {
		number := setOf(&row.written)
		if groups[number] == nil {
			groups[number] = &rowGroup{number: number, scores: map[int]int{}, confirmed: map[int]bool{}}
		}
		if rowkind.IsPredicted(row.written.Check) && !row.written.TargetAll && !namesLine(row) {
			u.score(groups[number], &row.written, withItemNumber(row.written.Target, itemsByName), setsNaming)
		}
	}
	delete(groups, everySet)
	return slices.SortedFunc(maps.Values(groups), func(a, b *rowGroup) int { return cmp.Compare(a.number, b.number) })
}

// setsByWhatTheyName returns the numbers of the sets that have a command, such as "(1)", or touch an item, such as "1".
func (u *Updater) setsByWhatTheyName() map[string][]int {
	sets := map[string][]int{}
	add := func(name string, set int) {
		if known := sets[name]; len(known) == 0 || known[len(known)-1] != set {
			sets[name] = append(known, set)
		}
	}

	for _, set := range u.Plan.File.Sets {
		for i := range set.Commands {
			add(set.Commands[i].Text, set.Number)
			for _, item := range set.Commands[i].Items() {
				add(strconv.FormatInt(item, 10), set.Number)
			}
		}
	}
	return sets
}

// score adds one row to the scores of its group. target is that of the row, with a number for the name of an item.
func (u *Updater) score(g *rowGroup, row *testset.Expectation, target string, setsNaming map[string][]int) {
	g.telling++
	named, _, _ := strings.Cut(target, "#")
	named, _, _ = strings.Cut(named, "@")

	for _, number := range setsNaming[named] {
		// In a set without a prediction, the command alone has to do.
		agrees := rowkind.Of(row.Check).Target.NamesCommands()
		if set := u.sets[number]; set != nil {
			result := set.byKey[resultKey{row.Check, target}]
			agrees = result != nil && result.mayMeet(row) || result == nil && agrees
		}

		g.scores[number]++
		if agrees {
			g.scores[number]++
			g.confirmed[number] = true
		}
	}
}

// clearestFirst orders the groups by how well they fit their best set. Among equals, one that fits only one set comes
// first, and then one that fits its old number.
func clearestFirst(groups []*rowGroup) []*rowGroup {
	type clarity struct {
		share       float64
		rivals, gap int
	}
	clarities := map[*rowGroup]clarity{}
	for _, g := range groups {
		best, sets := g.bestScore()
		clarities[g] = clarity{float64(best) / float64(max(g.telling, 1)), sets, min(best-g.scores[g.number], 1)}
		if sets > 1 { // equal sets keep their order
			clarities[g] = clarity{share: clarities[g].share, rivals: sets}
		}
	}

	return slices.SortedStableFunc(slices.Values(groups), func(g, h *rowGroup) int {
		a, b := clarities[g], clarities[h]
		return cmp.Or(cmp.Compare(b.share, a.share), cmp.Compare(a.rivals, b.rivals), cmp.Compare(a.gap, b.gap))
	})
}

// matching gives each group of rows a set of its own.
type matching struct {
	groups []*rowGroup
	free   map[int]bool // the sets that have no group yet
}

func (m *matching) place(g *rowGroup, set int) {
	g.placed, g.Move = true, Move{From: g.number, To: set}
	delete(m.free, set)
}

// placeByScore gives a group the free set that confirms it best. Among equals, that is the nearest to its likely
// number. The set with that number also wins unless another has a clear lead.
func (m *matching) placeByScore(g *rowGroup) {
	candidates := lists.Filtered(slices.Sorted(maps.Keys(g.confirmed)), func(set int) bool { return m.free[set] })
	if len(candidates) == 0 {
		return
	}

	likely := m.likelyNumber(g)
	distance := func(set int) int { return max(set-likely, likely-set) }
	best := slices.MinFunc(candidates, func(a, b int) int {
		return cmp.Or(cmp.Compare(g.scores[b], g.scores[a]), cmp.Compare(distance(a), distance(b)))
	})

	if m.free[likely] && g.scores[best] < g.scores[likely]+clearLead {
		best = likely
	}
	m.place(g, best)
}

// placeByNeighbours gives a group that no free set confirms its likely number, or else its old one.
func (m *matching) placeByNeighbours(g *rowGroup) {
	if g.placed {
		return
	}
	for _, set := range []int{m.likelyNumber(g), g.number} {
		if m.free[set] {
			m.place(g, set)
			g.Guessed = g.scores[set] == 0
			return
		}
	}
	m.place(g, gone)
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

// withItemNumber returns 3@n1 for the target C@n1, if C is the name of item 3. Other targets stay.
func withItemNumber(target string, itemsByName map[string]int64) string {
	name, _, _ := strings.Cut(target, "@")
	if item, isName := itemsByName[name]; isName {
		return strconv.FormatInt(item, 10) + target[len(name):]
	}
	return target
}
