package rows

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/reading/table"
	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Header is the first line of a new expected file.
const Header = "Set Number,Check,Target,Expected,Points\n"

// Update is an expected file that was brought up to date.
type Update struct {
	Text    []byte
	Changes []Change
	// Unlisted is the number of predicted results that have no row, because the user has not chosen them.
	Unlisted int
}

// Change is one row that was changed, removed (After is "") or added (Before is "").
type Change struct {
	Line          int // in the old file, or 0
	About         string
	Before, After string
}

// Updater brings an expected file up to date. Give it the prediction of each set, and then call Apply.
type Updater struct {
	// Plan has the sets whose rows are updated. The rows of other sets stay.
	Plan *plan.Plan
	// AllRows adds a row for every predicted result that has none.
	AllRows bool

	sets []*predictedSet
}

// predictedSet is a set with the rows that `paxbank expect` prints for it.
type predictedSet struct {
	*plan.Set
	prospect *judge.Prospect
	fresh    []*freshRow
	byKey    map[rowKey]*freshRow
	hasRows  bool
}

// rowKey is what a row is about.
type rowKey struct{ check, target string }

type freshRow struct {
	rowKey
	expected string
	listed   bool // the file has a row for it
}

// oldRow is a row of the file, with what becomes of it.
type oldRow struct {
	testset.Expectation
	cells []table.Cell
	// stale says why the row does not fit the test set any more, or is "".
	stale            string
	target, expected string // as they are to be
}

// Add takes the prediction of a set.
func (u *Updater) Add(set *plan.Set, e *oracle.Expectation) {
	opt := e.Options()
	blank := &record.Set{Set: set.Set, Topology: set.Topology, Order: opt.Order, Semantics: opt.Semantics,
		Rules: u.Plan.Rules, StartBalances: opt.Start}
	s := &predictedSet{Set: set, prospect: judge.NewProspect(blank, e), byKey: map[rowKey]*freshRow{}}

	printed, _ := csv.NewReader(strings.NewReader(e.CSV(false))).ReadAll() // encoding/csv has written it
	for _, cells := range printed {
		row := &freshRow{rowKey: rowKey{cells[1], cells[2]}, expected: cells[3]}
		s.fresh, s.byKey[row.rowKey] = append(s.fresh, row), row
	}
	u.sets = append(u.sets, s)
}

// Apply returns the old file with the right results. A row that a correct bank can meet stays as it is, and so do
// points, comments and limits of speed.
func (u *Updater) Apply(name string, old []byte) (*Update, error) {
	if strings.TrimSpace(string(old)) == "" {
		old = []byte(Header)
	}
	banks := map[int]*topology.Topology{}
	for i := range u.Plan.Sets {
		banks[u.Plan.Sets[i].Number] = u.Plan.Sets[i].Topology
	}

	var rows []*oldRow
	bySet := map[int][]*oldRow{}
	layout, err := u.Plan.File.ScanExpected(name, old, func(set int) *topology.Topology { return banks[set] },
		func(e testset.Expectation, cells []table.Cell, stale string) {
			row := &oldRow{Expectation: e, cells: cells, stale: stale, target: e.Target, expected: e.Expected}
			rows, bySet[setOf(&e)] = append(rows, row), append(bySet[setOf(&e)], row)
		})
	if err != nil {
		return nil, err
	}

	for _, s := range u.sets {
		s.update(bySet[s.Number])
	}
	for _, row := range bySet[everySet] {
		u.updateForAll(row)
	}

	editor := table.NewEditor(old, layout.Delimiter)
	update := &Update{Changes: u.rewrite(editor, layout, rows)}
	wanted := u.AllRows || len(rows) == 0 || u.listsEverything()
	u.addRows(editor, layout, update, wanted && layout.Target != 0)
	update.Text = editor.Bytes()

	// What replaces the user's file must be readable, whatever form that file had.
	if _, err := testset.ParseExpected(name, update.Text); err != nil {
		return nil, err
	}
	return update, nil
}

// update decides what becomes of the rows of one set.
func (s *predictedSet) update(rows []*oldRow) {
	s.hasRows = len(rows) > 0
	s.followLines(rows)

	var lost []*oldRow
	for _, row := range rows {
		switch {
		case row.stale != "":
			lost = append(lost, row)
		case row.target == row.Target: // followLines has not moved it
			s.correct(row)
		}
	}
	s.followCommands(lost)
}

// correct gives a row the right result, if no correct bank meets it.
func (s *predictedSet) correct(row *oldRow) {
	if !predictable(&row.Expectation) {
		return
	}
	e := new(row.Under(&s.Set.Set, s.Topology, nil))
	same := s.freshRowsOf(e)

	if s.prospect.Impossible(e) != "" || e.Conditions == nil {
		if row.expected = strings.Join(s.prospect.Results(e), "|"); row.expected == "" {
			row.stale, row.expected = "the read has no value: "+s.prospect.Impossible(e), row.Expected
		}
		// A target that has come to name several commands, or a line that may slip again, gets the name of one.
		if len(same) > 0 && !e.TargetAll {
			best := max(0, slices.IndexFunc(same, func(f *freshRow) bool { return f.expected == e.Expected }))
			same = same[best : best+1]
			row.target, row.expected = same[0].target, same[0].expected
		}
	}
	for _, f := range same {
		f.listed = true
	}
}

// freshRowsOf returns the predicted rows that a row of the file stands for.
func (s *predictedSet) freshRowsOf(e *testset.Expectation) (same []*freshRow) {
	if f := s.byKey[rowKey{e.Check, e.Target}]; f != nil {
		return []*freshRow{f}
	}
	for _, target := range s.prospect.Targets(e) {
		if f := s.byKey[rowKey{e.Check, target}]; f != nil {
			same = append(same, f)
		}
	}
	return same
}

// updateForAll corrects a row whose set number is *, so that it holds in every set.
func (u *Updater) updateForAll(row *oldRow) {
	if row.stale != "" || !predictable(&row.Expectation) {
		return
	}

	wrong, results := false, []string(nil)
	for _, s := range u.sets {
		e := new(row.Under(&s.Set.Set, s.Topology, nil))
		if own := s.prospect.Results(e); len(own) > 0 {
			wrong = wrong || s.prospect.Impossible(e) != ""
			results = append(results, own...)
		}
	}
	if wrong && len(u.sets) == len(u.Plan.File.Sets) {
		slices.Sort(results)
		row.expected = strings.Join(slices.Compact(results), "|")
	}
}

// predictable reports whether the result of a row follows from the test set.
func predictable(e *testset.Expectation) bool {
	return !testset.Measured(e.Check) && e.Check != testset.CheckViews
}

// rewrite changes and removes rows.
func (u *Updater) rewrite(editor *table.Editor, layout table.Layout, rows []*oldRow) (changes []Change) {
	// An empty set number means that of the row above, so the number of a removed row moves down.
	removedNumber := ""
	for _, row := range rows {
		before, number := editor.Text(row.cells), layout.Set.Of(row.cells).Text
		change := Change{Line: row.Line, About: about(setName(&row.Expectation), row.Check, row.Target), Before: before}
		if row.stale != "" && u.covers(&row.Expectation) {
			editor.Remove(row.cells)
			change.About, removedNumber = row.stale, cmp.Or(number, removedNumber)
			changes = append(changes, change)
			continue
		}

		texts := map[table.Column]string{}
		if number == "" && removedNumber != "" {
			texts[layout.Set] = removedNumber
		}
		if row.target != row.Target {
			texts[layout.Target] = row.target
		}
		if row.expected != row.Expected {
			texts[layout.Expected] = row.expected
		}
		removedNumber = ""

		editor.Replace(row.cells, texts)
		if change.After = editor.Text(row.cells); change.After != before {
			changes = append(changes, change)
		}
	}
	return changes
}

// covers reports whether a row is to be updated: --sets has not left its set out.
func (u *Updater) covers(e *testset.Expectation) bool {
	everything := len(u.Plan.Sets) == len(u.Plan.File.Sets)
	return everything || slices.ContainsFunc(u.Plan.Sets, func(s plan.Set) bool { return !e.AllSets && s.Number == e.Set })
}

// listsEverything reports whether the sets that have rows have one for every result. If the file lists only some
// results, the user has chosen them, and more rows would change what the file is worth.
func (u *Updater) listsEverything() bool {
	withRows := lists.Filtered(u.sets, func(s *predictedSet) bool { return s.hasRows })
	incomplete := func(s *predictedSet) bool {
		return slices.ContainsFunc(s.fresh, func(f *freshRow) bool { return !f.listed })
	}
	return len(withRows) > 0 && !slices.ContainsFunc(withRows, incomplete)
}

// addRows adds a row for each result that has none. If adds is false, it only counts them.
func (u *Updater) addRows(editor *table.Editor, layout table.Layout, update *Update, adds bool) {
	for _, s := range u.sets {
		number := strconv.Itoa(s.Number)
		for _, f := range s.fresh {
			switch {
			case f.listed:
			case adds:
				text := editor.Append(map[table.Column]string{layout.Set: number, layout.Check: f.check,
					layout.Target: f.target, layout.Expected: f.expected, layout.Points: "1"})
				update.Changes = append(update.Changes, Change{About: about("set "+number, f.check, f.target), After: text})
			default:
				update.Unlisted++
			}
		}
	}
}

func setName(e *testset.Expectation) string {
	if e.AllSets {
		return "every set"
	}
	return fmt.Sprintf("set %d", e.Set)
}

func about(set, check, target string) string { return judge.RowSubject(check, target) + " in " + set }

// setOf returns the set number of a row, or everySet.
func setOf(e *testset.Expectation) int {
	if e.AllSets {
		return everySet
	}
	return e.Set
}
