// Package handout makes the copy of a test set that a console reads. paxbank forgives much that other readers
// refuse. Mend removes the accidents of typing and saving. What may be the convention of a course has to stay, since
// its students rely on it, and Oddities names that. The package is pure.
package handout

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
	"paxbank/client/input/testset"
)

// Mend returns the text of a parsed test set in UTF-8, with one kind of line end, rows of equal length, even blanks, and
// nothing but its header and its sets, without titles. Every row stays on its line, so what is dropped leaves an empty
// one; see Compact. A file that is no CSV even then stays as it is.
func Mend(file *testset.File, data []byte) []byte {
	data = testset.WithoutTitleColumn(file, data)
	scanner := table.Open(data, table.Unheard{}, func([]table.Cell) bool { return true })
	lines := strings.Split(strings.ReplaceAll(scanner.Text(), "\r\n", "\n"), "\n")
	rows := withoutTitleRows(rowsOf(file, scanner))
	if rows == nil {
		return data
	}
	mended := make([]string, len(lines))
	if at := file.HeaderLine - 1; at >= 0 { // one that begins with # is no row
		mended[at] = lines[at]
	}
	width, numbered := widthOf(rows), !unnumbered(file, lines)
	for _, row := range rows {
		at := row[0].Line - 1
		mended[at] = lines[at]
		if numbered {
			copy(mended[at:], strings.Split(written(row, width, scanner.Delimiter()), "\n"))
		}
	}
	nameNodes(file, mended)
	evenBlanks(mended[file.HeaderLine:])
	newline := cmp.Or(lineEnd.FindString(scanner.Text()), "\n")
	text := []byte(strings.Join(mended, newline))
	if _, err := csv.NewReader(bytes.NewReader(text)).ReadAll(); err != nil {
		return data
	}
	return text
}

// Compact returns a test set without its empty lines. That is the last step, since sets are found by their lines.
func Compact(text []byte) []byte { return emptyLine.ReplaceAll(text, nil) }

var (
	lineEnd   = regexp.MustCompile(`\r?\n`)
	emptyLine = regexp.MustCompile(`(?m)^\r?\n`)
	// decimalZero is how a spreadsheet may save a whole number.
	decimalZero = regexp.MustCompile(`^(\d+)\.0+$`)
	// bareCommand is a row with a transfer or another command, and nothing else.
	bareCommand = regexp.MustCompile(`^[\s"]*(\w+[\s",;]+\w+[\s",;]+\d+|\pL*\([^()]*\))[\s",]*$`)
)

// unnumbered reports whether a file is a plain list of commands, and so has no columns.
func unnumbered(file *testset.File, lines []string) bool {
	first := min(file.Sets[0].Line, len(lines))
	return bareCommand.MatchString(lines[first-1])
}

// rowsOf returns the header and the rows of the sets.
func rowsOf(file *testset.File, scanner *table.Scanner) (rows [][]table.Cell) {
	for at, row := range scanner.Rows() {
		if at.Line == file.HeaderLine || at.Line >= file.Sets[0].Line {
			rows = append(rows, row)
		}
	}
	return rows
}

// widthOf returns the number of cells that every row gets. It is 0 if all rows that continue a set are shorter than
// the first, since a program may tell them apart by that.
func widthOf(rows [][]table.Cell) int {
	width := len(rows[0])
	continues := func(row []table.Cell) bool { return row[0].Text == "" }
	isFull := func(row []table.Cell) bool { return continues(row) && len(row) >= width }
	if slices.ContainsFunc(rows, continues) && !slices.ContainsFunc(rows, isFull) {
		return 0
	}
	return width
}

// written returns a row with width cells, or with more if they have text. Cells keep their quotes.
func written(row []table.Cell, width int, delimiter byte) string {
	cells := make([]string, max(width, len(row)))
	for i, cell := range row {
		cells[i] = decimalZero.ReplaceAllString(cell.Text, "$1")
		if cell.Quoted {
			cells[i] = `"` + cells[i] + `"`
		}
		if cell.Text != "" {
			width = max(width, i+1)
		}
	}
	return strings.Join(cells[:width], string(delimiter))
}
