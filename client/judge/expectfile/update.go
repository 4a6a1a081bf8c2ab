package expectfile

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/input/plan"
	"paxbank/client/input/rowkind"
	"paxbank/client/input/setting"
	"paxbank/client/input/table"
	"paxbank/client/input/testset"
	"paxbank/client/judge/expect"
	"paxbank/client/judge/oracle"
	"paxbank/client/support/lists"
	"paxbank/internal/topology"
)

// This file brings an expected file up to date after its test set was edited. An expected file is a CSV file whose rows
// say which results a test set must give, as in `1,outcome,"(1, 2, 5)",committed`: set, check, target and result.
//
// It decides what becomes of each row, and rewrite.go then edits the text. A row that no correct bank meets gets the
// predicted result. A row that is stale, because it no longer fits the test set, is removed.

// Header is the first line of a new expected file.
const Header = "Set Number,Check,Target,Expected,Points\n"

// Update is an expected file that was brought up to date.
type Update struct {
	Text    []byte
	Moves   []Move
	Changes []Change
	// Unlisted describes the predicted results that have no row, because the user has not chosen them.
	Unlisted []string
	// PointsBefore and PointsAfter are what all rows are worth together.
	PointsBefore, PointsAfter float64
	// Checked is the number of old rows whose results were compared with a prediction, and Misfits the number of these
	// that were wrong or stale. Corrected rows have got another result for the same target.
	Checked, Misfits, Corrected int
}

// Updater brings an expected file up to date. Give it the prediction of each set with Add, and then call Apply.
type Updater struct {
	// Plan has the sets whose rows are updated. The rows of other sets stay.
	Plan *plan.Plan
	// AllRows adds a row for every predicted result that has none.
	AllRows bool
	// Points is the total to spread over the rows. With 0, every row keeps its points.
	Points float64
	// Stamp is the bank to name in the file's comment. With nil, no comment is written.
	Stamp *setting.Stamp

	sets map[int]*predictedSet // by number
}

// Add takes the prediction for one set of the plan. New and corrected rows get its results.
func (u *Updater) Add(set *plan.Set, predicted *oracle.Expectation) {
	if u.sets == nil {
		u.sets = map[int]*predictedSet{}
	}
	u.sets[set.Number] = newPredictedSet(set, u.Plan.Rules, predicted)
}

// Allow takes a second prediction for a set that was added, under wider rules. A row that it allows stays too.
func (u *Updater) Allow(set *plan.Set, predicted *oracle.Expectation) {
	u.sets[set.Number].wider = feasibilityOf(set, u.Plan.Rules, predicted)
}

// predicted returns the sets that were added, in the order of the plan.
func (u *Updater) predicted() (sets []*predictedSet) {
	for i := range u.Plan.Sets {
		if set := u.sets[u.Plan.Sets[i].Number]; set != nil {
			sets = append(sets, set)
		}
	}
	return sets
}

// Apply returns the old file with the right results. A row that a correct bank can meet stays as it is, and so do
// points, comments and limits on speed. name is the file's name, for errors.
func (u *Updater) Apply(name string, old []byte) (*Update, error) {
	if strings.TrimSpace(string(old)) == "" {
		old = []byte(Header)
	}
	file, err := readFile(u.Plan, name, old)
	if err != nil {
		return nil, err
	}
	update := &Update{PointsBefore: total(u.shares(file.rows))}
	checked := lists.Filtered(file.rows, u.isChecked)
	update.Checked, update.Misfits = len(checked), lists.Count(checked, u.misfits)

	if update.Moves, err = u.followRenumberedSets(file); err != nil {
		return nil, err
	}
	u.correctRows(file.rows)
	update.Corrected = lists.Count(checked, (*fileRow).isCorrected)

	listsAll := u.shouldListAll(file) && file.layout.Target != 0
	if listsAll {
		file.added = u.unlistedRows()
	} else {
		update.Unlisted = lists.Map(u.unlistedRows(), (*fileRow).describe)
	}

	staying := slices.Concat(lists.Filtered(file.rows, func(row *fileRow) bool { return !row.removed }), file.added)
	if err := u.spreadPoints(file, staying); err != nil {
		return nil, err
	}
	update.PointsAfter = total(u.shares(staying))

	comment := u.comment(file, staying, listsAll || len(update.Unlisted) == 0 && u.hasAllSets())
	update.Text, update.Changes = file.rewrite(comment)

	// What replaces the user's file must be readable, whatever form that file had.
	if _, err := testset.ParseExpected(name, update.Text); err != nil {
		return nil, err
	}
	return update, nil
}

// expectedFile is the old file, with the rows that it gets.
type expectedFile struct {
	name   string
	text   []byte
	layout table.Layout
	rows   []*fileRow
	added  []*fileRow

	// comment says which bank the file is for. commentLine is 0 if it has none.
	comment     string
	commentLine int
}

// fileRow is a row of the old file, with what becomes of it, or a new row.
type fileRow struct {
	// written has the new set number, if the set was renumbered.
	written testset.Expectation
	cells   []table.Cell
	// isMoved: its set was renumbered.
	isMoved bool

	// whyStale says why the row does not fit the test set any more, or is "".
	whyStale               string
	removed                bool
	newTarget, newExpected string
	newPoints              float64
	// doubt is what the user should check about a corrected row, or "".
	doubt string
}

// isChecked reports whether a row states a result that was predicted.
func (u *Updater) isChecked(row *fileRow) bool {
	return u.sets[setOf(&row.written)] != nil && rowkind.IsPredicted(row.written.Check) && row.written.Expected != ""
}

func (row *fileRow) isCorrected() bool {
	return row.newTarget == row.written.Target && row.newExpected != row.written.Expected
}

// readFile reads an expected file, including the rows that no longer fit the plan.
func readFile(p *plan.Plan, name string, text []byte) (file *expectedFile, err error) {
	topologies := map[int]*topology.Topology{}
	for i := range p.Sets {
		topologies[p.Sets[i].Number] = p.Sets[i].Topology
	}
	topologyOfSet := func(number int) *topology.Topology { return topologies[number] }

	file = &expectedFile{name: name, text: text}
	file.comment, file.commentLine = table.FindComment(text, setting.StampPrefix)
	addRow := func(row testset.Expectation, cells []table.Cell, whyStale string) {
		file.rows = append(file.rows, &fileRow{
			written: row, cells: cells, whyStale: whyStale,
			newTarget: row.Target, newExpected: row.Expected, newPoints: row.Points,
		})
	}
	file.layout, err = p.File.ScanExpected(name, text, topologyOfSet, addRow)
	return file, err
}

// followRenumberedSets gives the rows the numbers that their sets have now.
func (u *Updater) followRenumberedSets(file *expectedFile) ([]Move, error) {
	moves, err := u.findMoves(file)
	isGone := func(move Move) bool { return move.To == gone }
	if moves == nil || !u.hasAllSets() && lists.All(moves, isGone) {
		return nil, err
	}
	if !u.hasAllSets() {
		return nil, errors.New("the sets seem to be renumbered, and rows can follow them only if all are updated: leave --sets out")
	}

	newNumbers := map[int]int{}
	for _, move := range moves {
		if move.To != move.From {
			newNumbers[move.From] = move.To
		}
	}

	// Only the reader can look a row's target up in its new set. So it gets the text with the new numbers.
	text := file.withSetNumbers(newNumbers)
	renumbered, err := readFile(u.Plan, file.name, text)
	if err != nil {
		return nil, err
	}

	for i, row := range file.rows {
		switch number, isMoved := newNumbers[setOf(&row.written)]; {
		case number == gone:
			row.whyStale = fmt.Sprintf("the set that had the number %d is gone", row.written.Set)
			row.removed = true
		case isMoved:
			cells := row.cells
			*row = *renumbered.rows[i]
			row.cells, row.isMoved = cells, true
		}
	}
	return slices.DeleteFunc(moves, isGone), nil
}

// correctRows corrects the rows that no correct bank meets, and marks the stale ones as removed.
func (u *Updater) correctRows(rows []*fileRow) {
	rowsOfSet := map[int][]*fileRow{}
	for _, row := range rows {
		if !row.removed {
			rowsOfSet[setOf(&row.written)] = append(rowsOfSet[setOf(&row.written)], row)
		}
	}
	for _, number := range slices.Sorted(maps.Keys(u.sets)) {
		u.sets[number].updateRows(rowsOfSet[number])
	}
	for _, row := range rowsOfSet[everySet] {
		u.updateRowForAllSets(row)
	}

	for _, row := range rows {
		row.removed = row.whyStale != "" && u.isSelected(&row.written)
	}
}

// updateRowForAllSets corrects a row whose set number is *, so that it allows the right results of every set. It does
// so only if all sets of the test set were predicted.
func (u *Updater) updateRowForAllSets(row *fileRow) {
	if row.whyStale != "" || !rowkind.IsPredicted(row.written.Check) {
		return
	}

	var results []string
	isWrong := false
	for _, set := range u.predicted() {
		inSet := set.withNodes(row)
		if possible := set.feasibility.Results(inSet); len(possible) > 0 {
			isWrong = isWrong || set.isWrong(inSet)
			results = append(results, possible...)
		}
	}

	allSetsPredicted := len(u.sets) == len(u.Plan.File.Sets)
	if isWrong && allSetsPredicted {
		slices.Sort(results)
		row.newExpected = strings.Join(slices.Compact(results), "|")
	}
}

// hasAllSets reports whether the flag --sets has left no set out.
func (u *Updater) hasAllSets() bool { return len(u.Plan.Sets) == len(u.Plan.File.Sets) }

// isSelected reports whether a row belongs to a set of the plan.
func (u *Updater) isSelected(row *testset.Expectation) bool {
	return u.hasAllSets() || slices.ContainsFunc(u.Plan.Sets, func(set plan.Set) bool { return set.Number == setOf(row) })
}

// shouldListAll reports whether the results without a row get one. They do if the file listed every result before the
// test set was edited. Otherwise the user has chosen its rows, and further ones would change what it is worth.
func (u *Updater) shouldListAll(file *expectedFile) bool {
	if u.AllRows || len(file.rows) == 0 {
		return true
	}
	if stamp := setting.ParseStamp(file.comment); stamp != nil {
		noneWasDeleted := countPredicted(file.rows) >= stamp.AllResults
		return stamp.AllResults > 0 && noneWasDeleted
	}

	// A file without a comment shows it only by its sets that have rows.
	withRows := lists.Filtered(u.predicted(), func(set *predictedSet) bool { return set.hasRows })
	return len(withRows) > 0 && lists.All(withRows, func(set *predictedSet) bool { return len(set.unlisted()) == 0 })
}

func countPredicted(rows []*fileRow) int {
	return lists.Count(rows, func(row *fileRow) bool { return rowkind.IsPredicted(row.written.Check) })
}

// unlistedRows returns a row worth one point for each predicted result that has none.
func (u *Updater) unlistedRows() (rows []*fileRow) {
	for _, set := range u.predicted() {
		for _, result := range set.unlisted() {
			rows = append(rows, &fileRow{
				written:   testset.Expectation{Set: set.set.Number, Check: result.check, Target: result.target},
				newTarget: result.target, newExpected: result.expected, newPoints: 1,
			})
		}
	}
	return rows
}

// shares returns the points of some rows. A row for every set earns its points in each.
func (u *Updater) shares(rows []*fileRow) []share {
	return lists.Map(rows, func(row *fileRow) share {
		if row.written.AllSets {
			return share{&row.newPoints, len(u.Plan.File.Sets)}
		}
		return share{&row.newPoints, 1}
	})
}

// spreadPoints spreads u.Points over the rows that the selected sets have in the new file.
func (u *Updater) spreadPoints(file *expectedFile, rows []*fileRow) error {
	rows = lists.Filtered(rows, func(row *fileRow) bool { return u.isSelected(&row.written) })
	if u.Points == 0 || len(rows) == 0 {
		return nil
	}
	if file.layout.Points == 0 {
		return errors.New("--points needs a column for the points: add the title Points to the header")
	}

	// A new row is worth as much as an average old one.
	if old := rows[:len(rows)-len(file.added)]; len(old) > 0 {
		sum := 0.0
		for _, row := range old {
			sum += row.newPoints
		}
		for _, row := range file.added {
			row.newPoints = sum / float64(len(old))
		}
	}
	spread(u.shares(rows), u.Points)
	return nil
}

// comment returns the line that says which bank the new file is for, or "".
func (u *Updater) comment(file *expectedFile, rows []*fileRow, listsAll bool) string {
	if u.Stamp == nil {
		return ""
	}
	stamp := *u.Stamp
	stamp.Sets = u.setsToRemember(file, rows)
	if listsAll {
		stamp.AllResults = countPredicted(rows)
	}
	return stamp.Comment()
}

// describe says in words what a row is about, such as "balance of item 3 in set 2".
func (row *fileRow) describe() string {
	subject := expect.Subject(row.written.Check, row.written.Target)
	if row.written.AllSets {
		return subject + " in every set"
	}
	return subject + " in set " + strconv.Itoa(row.written.Set)
}
