package expectfile

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
)

// This file writes what the updater has decided into the text of an expected file. Only the cells that change are
// written, so the user's notes, layout and encoding stay.

// Change is one row that was changed, removed (After is "") or added (Before is "").
type Change struct {
	Line          int // in the old file, or 0
	About         string
	Before, After string
	// Cells are the new texts of a row that was changed.
	Cells map[table.Column]string
	// OnlyMoved is true if the row has changed in nothing but the number of its set.
	OnlyMoved bool
}

// rewrite returns the new text of a file. comment says which bank it is for, or is "".
func (file *expectedFile) rewrite(comment string) (text []byte, changes []Change) {
	editor := table.NewEditor(file.text, file.layout.Delimiter)
	hasComma := func(row *fileRow) bool { return strings.Contains(file.layout.Points.Of(row.cells).Text, ",") }
	w := &rewriter{editor: editor, layout: file.layout, decimalComma: slices.ContainsFunc(file.rows, hasComma)}

	changes = w.rewriteRows(file.rows)
	for _, row := range file.added {
		changes = append(changes, w.appendRow(row))
	}
	w.titlePoints(changes)

	// The comment is the last line, so the header stays the first, and no row gets another line number by it.
	if isOutdated := comment != file.comment || len(file.added) > 0; comment != "" && isOutdated {
		if file.commentLine > 0 {
			editor.RemoveLine(file.commentLine)
		}
		editor.AppendLine(comment)
	}
	return editor.Bytes(), changes
}

// withSetNumbers returns the text of a file with other set numbers. The rows of sets that are gone keep theirs.
func (file *expectedFile) withSetNumbers(newNumbers map[int]int) []byte {
	editor := table.NewEditor(file.text, file.layout.Delimiter)
	for _, row := range file.rows {
		cell := file.layout.Set.Of(row.cells).Text
		if number, isMoved := newNumbers[setOf(&row.written)]; isMoved && number != gone && cell != "" {
			editor.Replace(row.cells, map[table.Column]string{file.layout.Set: withNumber(cell, number)})
		}
	}
	return editor.Bytes()
}

var digits = regexp.MustCompile(`[0-9]+`)

// withNumber returns the cell of a set number with another number, in the same form: "Set 3" for "Set 2".
func withNumber(cell string, number int) string {
	at := digits.FindStringIndex(cell)
	if at == nil {
		return strconv.Itoa(number)
	}
	return cell[:at[0]] + strconv.Itoa(number) + cell[at[1]:]
}

// rewriter edits the rows of one file.
type rewriter struct {
	editor       *table.Editor
	layout       table.Layout
	decimalComma bool
}

// rewriteRows removes the stale rows from a file, and writes the new cells of the others.
func (w *rewriter) rewriteRows(rows []*fileRow) (changes []Change) {
	// An empty set number means the number of the row above. So the number of a removed row moves down to the next row.
	inheritedNumber := ""

	for _, row := range rows {
		change := Change{Line: row.cells[0].Line, About: row.whyStale, Before: w.editor.Text(row.cells)}
		writtenNumber := w.layout.Set.Of(row.cells).Text
		number := cmp.Or(writtenNumber, inheritedNumber)
		if row.removed {
			w.editor.Remove(row.cells)
			changes = append(changes, change)
			inheritedNumber = number
			continue
		}
		inheritedNumber = ""

		change.Cells = w.changedCells(row)
		change.OnlyMoved = row.isMoved && len(change.Cells) == 0
		if row.isMoved && number != "" {
			number = withNumber(number, row.written.Set)
		}
		if number != writtenNumber {
			change.Cells[w.layout.Set] = number
		}

		if len(change.Cells) > 0 {
			w.editor.Replace(row.cells, change.Cells)
			change.About, change.After = row.describe()+row.doubt, w.editor.Text(row.cells)
			changes = append(changes, change)
		}
	}
	return changes
}

// changedCells returns the new target, result and points of a row, where they differ from the old file.
func (w *rewriter) changedCells(row *fileRow) map[table.Column]string {
	texts := map[table.Column]string{}
	if row.newTarget != row.written.Target {
		texts[w.layout.Target] = row.newTarget
	}
	if row.newExpected != row.written.Expected {
		texts[w.layout.Expected] = row.newExpected
	}
	if row.newPoints != row.written.Points {
		texts[w.layout.Points] = formatPoints(row.newPoints, w.decimalComma)
	}
	return texts
}

// titlePoints gives the column of the points a title, if it has none and the changes write into it.
func (w *rewriter) titlePoints(changes []Change) {
	header, column := w.layout.Header, w.layout.Points
	writesPoints := func(c Change) bool { return c.Before == "" || c.Cells[column] != "" }
	if header != nil && column != 0 && column.Of(header).Text == "" && slices.ContainsFunc(changes, writesPoints) {
		w.editor.Replace(header, map[table.Column]string{column: "Points"})
	}
}

func (w *rewriter) appendRow(row *fileRow) Change {
	text := w.editor.Append(map[table.Column]string{
		w.layout.Set:      strconv.Itoa(row.written.Set),
		w.layout.Check:    row.written.Check,
		w.layout.Target:   row.newTarget,
		w.layout.Expected: row.newExpected,
		w.layout.Points:   formatPoints(row.newPoints, w.decimalComma),
	})
	return Change{About: row.describe(), After: text}
}
