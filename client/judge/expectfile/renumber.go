package expectfile

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/rowkind"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
)

// A user puts a new set in front, and the old sets 1 and 2 become 2 and 3. This file finds the set that the rows with
// an old number are for now, so that they keep their points and notes.
//
// The file's comment remembers a checksum of each set, which finds a set whose commands are the same. For any other set
// the rows themselves are the evidence. A row scores 1 for a set that has its command or touches its item, and 2 if it
// also has that set's result. The mapping with the highest total wins. Rows that say nothing, such as limits on speed,
// move as the rows of the neighbouring sets do.

// clearLead is the gain in score that shows a renumbering by itself. A single wrong result differs by 1, and is more
// likely a typing mistake than a sign of another set.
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
	rows, telling int
	hasPoints     bool
	// misfits: some row is stale or wrong under this number.
	misfits bool
	// was is what the comment remembers of the set with this number. Such a group may have no rows.
	was setting.SetStamp
	// scores are by set number. confirmed has the sets for which some row has scored 2.
	scores    map[int]int
	confirmed map[int]bool

	placed bool
	Move
}

// findMoves returns where the rows of each old set belong, or nil if the sets do not seem to be renumbered.
func (u *Updater) findMoves(file *expectedFile) (moves []Move, err error) {
	remembered, checksums := file.rememberedSets(), u.checksums()
	hasChanged := func(set setting.SetStamp) bool { return checksums[set.Number] != set.Checksum }
	if !slices.ContainsFunc(remembered, hasChanged) && !slices.ContainsFunc(file.rows, u.misfits) {
		return nil, nil
	}

	m := match(u.groupRows(file.rows, remembered), checksums)
	if slices.ContainsFunc(m.groups, m.wasRenumberedByHand) {
		m = match(u.groupRows(file.rows, nil), checksums)
	}
	if !m.isConvincing() {
		m.keepNumbers()
	}

	for _, g := range m.groups {
		if rival := u.rivalOf(m, g); rival != nil {
			return nil, fmt.Errorf("the rows of sets %d and %d both fit what is now set %d.\n"+
				"Delete the rows of the set that is gone, and update again", min(g.From, rival.From), max(g.From, rival.From), rival.To)
		}
		if g.rows > 0 && (g.To != g.From || g.Guessed) {
			moves = append(moves, g.Move)
		}
	}
	return moves, nil
}

// rivalOf returns, for a group that would lose its points, another group whose set may as well be its own. It returns
// nil if there is none.
func (u *Updater) rivalOf(m *matching, lost *rowGroup) *rowGroup {
	if lost.To != gone || !lost.hasPoints || !u.hasAllSets() {
		return nil
	}

	at := slices.Index(m.groups, lost)
	for i, g := range m.groups {
		staysFarAway := g.To == g.From && max(i-at, at-i) > 1
		isKnown := m.hasSameCommands(g, g.To) && !m.hasSameCommands(lost, g.To)
		mayFit := lost.telling == 0 || lost.confirmed[g.To]
		if g.To == gone || g.rows == 0 || staysFarAway || isKnown || !mayFit {
			continue
		}

		// More rows are better evidence only if they list every result.
		set := u.sets[g.To]
		listsAll := set != nil && g.telling >= len(set.results)
		allRowsHold := lost.telling > 0 && lost.scores[g.To] == 2*lost.telling
		if m.hasSameCommands(lost, g.To) || lost.scores[g.To] >= g.scores[g.To] || allRowsHold && !listsAll {
			return g
		}
	}
	return nil
}

// misfits reports whether a row is stale or wrong in the set whose number it has.
func (u *Updater) misfits(row *fileRow) bool {
	set := u.sets[setOf(&row.written)]
	isWrong := set != nil && row.whyStale == "" && rowkind.IsPredicted(row.written.Check) && set.isWrong(set.withNodes(row))
	return isWrong || row.whyStale != ""
}

// groupRows returns the rows by their set numbers, in ascending order, with their scores.
func (u *Updater) groupRows(rows []*fileRow, remembered []setting.SetStamp) []*rowGroup {
	setsNaming := u.setsByWhatTheyName()
	itemsByName := u.Plan.Sets[0].Topology.ItemsByName()

	groups := map[int]*rowGroup{}
	groupOf := func(number int) *rowGroup {
		if groups[number] == nil {
			groups[number] = &rowGroup{number: number, scores: map[int]int{}, confirmed: map[int]bool{}}
		}
		return groups[number]
	}
	for _, set := range remembered {
		groupOf(set.Number).was = set
	}

	for _, row := range rows {
		g := groupOf(setOf(&row.written))
		g.rows++
		g.hasPoints = g.hasPoints || row.written.Points > 0
		g.misfits = g.misfits || u.misfits(row)
		if rowkind.IsPredicted(row.written.Check) && !row.written.TargetAll && !namesLine(row) {
			u.score(g, &row.written, withItemNumber(row.written.Target, itemsByName), setsNaming)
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

// withItemNumber returns 3@n1 for the target C@n1, if C is the name of item 3. Other targets stay.
func withItemNumber(target string, itemsByName map[string]int64) string {
	name, _, _ := strings.Cut(target, "@")
	if item, isName := itemsByName[name]; isName {
		return strconv.FormatInt(item, 10) + target[len(name):]
	}
	return target
}
