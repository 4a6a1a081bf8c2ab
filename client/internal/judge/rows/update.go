package rows

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge"
	"paxbank/client/internal/judge/lists"
	"paxbank/client/internal/reading/rowkind"
	"paxbank/client/internal/reading/table"
	"paxbank/client/oracle"
	"paxbank/client/plan"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// This file brings an expected file up to date after its test set was edited. An expected file is a CSV file whose rows
// say which results a test set must give, as in `1,outcome,"(1, 2, 5)",committed`: set, check, target and result.
//
// The file is edited in place, so that the user's points, comments and layout stay. A row that no correct bank meets
// gets the predicted result. A row that is stale, because it no longer fits the test set, is removed.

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

// Updater brings an expected file up to date. Give it the prediction of each set with Add, and then call Apply.
type Updater struct {
	// Plan has the sets whose rows are updated. The rows of other sets stay.
	Plan *plan.Plan
	// AllRows adds a row for every predicted result that has none.
	AllRows bool

	sets []*predictedSet
}

// Add takes the prediction for one set of the plan.
func (u *Updater) Add(set *plan.Set, predicted *oracle.Expectation) {
	u.sets = append(u.sets, newPredictedSet(set, u.Plan.Rules, predicted))
}

// Apply returns the old file with the right results. A row that a correct bank can meet stays as it is, and so do
// points, comments and limits on speed. name is the file's name, for errors.
func (u *Updater) Apply(name string, old []byte) (*Update, error) {
	if strings.TrimSpace(string(old)) == "" {
		old = []byte(Header)
	}
	rows, layout, err := readRows(u.Plan, name, old)
	if err != nil {
		return nil, err
	}

	// First decide what becomes of each row.
	rowsOfSet := map[int][]*fileRow{}
	for _, row := range rows {
		rowsOfSet[setOf(&row.written)] = append(rowsOfSet[setOf(&row.written)], row)
	}
	for _, set := range u.sets {
		set.updateRows(rowsOfSet[set.set.Number])
	}
	for _, row := range rowsOfSet[everySet] {
		u.updateRowForAllSets(row)
	}

	// Then edit the text.
	editor := table.NewEditor(old, layout.Delimiter)
	update := &Update{Changes: u.rewriteRows(editor, layout, rows)}

	wantsAllRows := u.AllRows || len(rows) == 0 || u.listsEveryResult()
	if hasTargetColumn := layout.Target != 0; wantsAllRows && hasTargetColumn {
		update.Changes = append(update.Changes, u.appendUnlisted(editor, layout)...)
	} else {
		update.Unlisted = u.countUnlisted()
	}
	update.Text = editor.Bytes()

	// What replaces the user's file must be readable, whatever form that file had.
	if _, err := testset.ParseExpected(name, update.Text); err != nil {
		return nil, err
	}
	return update, nil
}

// fileRow is a row of the old file, with what becomes of it.
type fileRow struct {
	written testset.Expectation
	cells   []table.Cell

	// whyStale says why the row does not fit the test set any more, or is "".
	whyStale               string
	newTarget, newExpected string
}

// readRows returns the rows of an expected file, including those that no longer fit the plan, and the file's columns.
func readRows(p *plan.Plan, name string, text []byte) (rows []*fileRow, layout table.Layout, err error) {
	topologies := map[int]*topology.Topology{}
	for i := range p.Sets {
		topologies[p.Sets[i].Number] = p.Sets[i].Topology
	}
	topologyOfSet := func(number int) *topology.Topology { return topologies[number] }

	addRow := func(row testset.Expectation, cells []table.Cell, whyStale string) {
		rows = append(rows, &fileRow{
			written: row, cells: cells, whyStale: whyStale, newTarget: row.Target, newExpected: row.Expected,
		})
	}
	layout, err = p.File.ScanExpected(name, text, topologyOfSet, addRow)
	return rows, layout, err
}

// updateRowForAllSets corrects a row whose set number is *, so that it allows the right results of every set. It does
// so only if all sets of the test set were predicted.
func (u *Updater) updateRowForAllSets(row *fileRow) {
	if row.whyStale != "" || !rowkind.IsPredicted(row.written.Check) {
		return
	}

	var results []string
	isWrong := false
	for _, set := range u.sets {
		inSet := set.withNodes(row)
		if possible := set.feasibility.Results(inSet); len(possible) > 0 {
			isWrong = isWrong || set.feasibility.Impossible(inSet) != ""
			results = append(results, possible...)
		}
	}

	allSetsPredicted := len(u.sets) == len(u.Plan.File.Sets)
	if isWrong && allSetsPredicted {
		slices.Sort(results)
		row.newExpected = strings.Join(slices.Compact(results), "|")
	}
}

// rewriteRows removes the stale rows from a file, and writes the new targets and results into the others.
func (u *Updater) rewriteRows(editor *table.Editor, layout table.Layout, rows []*fileRow) (changes []Change) {
	// An empty set number means the number of the row above. So the number of a removed row moves down to the next row.
	inheritedNumber := ""

	for _, row := range rows {
		written := &row.written
		before, number := editor.Text(row.cells), layout.Set.Of(row.cells).Text

		if row.whyStale != "" && u.isSelected(written) {
			editor.Remove(row.cells)
			changes = append(changes, Change{Line: written.Line, About: row.whyStale, Before: before})
			inheritedNumber = cmp.Or(number, inheritedNumber)
			continue
		}

		texts := row.changedCells(layout)
		if number == "" && inheritedNumber != "" {
			texts[layout.Set] = inheritedNumber
		}
		inheritedNumber = ""

		editor.Replace(row.cells, texts)
		if after := editor.Text(row.cells); after != before {
			about := describeRow(setOf(written), written.Check, written.Target)
			changes = append(changes, Change{Line: written.Line, About: about, Before: before, After: after})
		}
	}
	return changes
}

// changedCells returns the new texts of those cells of a row that differ from the old file.
func (row *fileRow) changedCells(layout table.Layout) map[table.Column]string {
	texts := map[table.Column]string{}
	if row.newTarget != row.written.Target {
		texts[layout.Target] = row.newTarget
	}
	if row.newExpected != row.written.Expected {
		texts[layout.Expected] = row.newExpected
	}
	return texts
}

// isSelected reports whether a row belongs to a set of the plan. The flag --sets may have left its set out.
func (u *Updater) isSelected(row *testset.Expectation) bool {
	hasAllSets := len(u.Plan.Sets) == len(u.Plan.File.Sets)
	return hasAllSets || slices.ContainsFunc(u.Plan.Sets, func(set plan.Set) bool { return set.Number == setOf(row) })
}

// listsEveryResult reports whether each set that has rows has one for every predicted result. If the file lists only
// some results, the user has chosen them, and further rows would change what the file is worth.
func (u *Updater) listsEveryResult() bool {
	withRows := lists.Filtered(u.sets, func(set *predictedSet) bool { return set.hasRows })
	return len(withRows) > 0 && lists.All(withRows, func(set *predictedSet) bool { return len(set.unlisted()) == 0 })
}

// countUnlisted returns how many predicted results have no row.
func (u *Updater) countUnlisted() (count int) {
	for _, set := range u.sets {
		count += len(set.unlisted())
	}
	return count
}

// appendUnlisted appends a row worth one point for each predicted result that has no row.
func (u *Updater) appendUnlisted(editor *table.Editor, layout table.Layout) (changes []Change) {
	for _, set := range u.sets {
		number := set.set.Number
		for _, result := range set.unlisted() {
			text := editor.Append(map[table.Column]string{
				layout.Set:      strconv.Itoa(number),
				layout.Check:    result.check,
				layout.Target:   result.target,
				layout.Expected: result.expected,
				layout.Points:   "1",
			})
			changes = append(changes, Change{About: describeRow(number, result.check, result.target), After: text})
		}
	}
	return changes
}

// describeRow says in words what a row is about, such as "balance of item 3 in set 2". set may be everySet.
func describeRow(set int, check, target string) string {
	if set == everySet {
		return judge.RowSubject(check, target) + " in every set"
	}
	return fmt.Sprintf("%s in set %d", judge.RowSubject(check, target), set)
}
