package workbook

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/support/textfmt"
)

// Sheet is a sheet as CSV, with one line for each row.
type Sheet struct {
	Name     string
	CSV      []byte
	Warnings []string

	cells    [][]string
	freeText int // the column to which no rule for commands applies, from 1, or 0
	merged   []Area
	reads    bool
	starts   [][]int32 // by row: the column of the text at which each cell begins
}

var (
	negative = regexp.MustCompile(`^-([0-9]+)$`)
	computed = regexp.MustCompile(`^-?[0-9]+\.[0-9]{12,}$|^-?[0-9](?:\.[0-9]+)?E[+-]?[0-9]{1,2}$`)
	wrapped  = regexp.MustCompile(`([,;(\[])\s*\n\s*`)
	breaks   = regexp.MustCompile(`\s*\n\s*`)

	commentLine = regexp.MustCompile(`^\s*(#\s*[^\s\p{Lu}]|#\s+\S|#\p{Lu}\p{Ll}|//|#\p{Lu}+[ (:])`) // not # alone, nor #REF!
	endComment  = regexp.MustCompile(`([)\]}\d][,;]?)\s*(?:#|//).*$`)
	dataLine    = regexp.MustCompile(`^\s*(\d+\s*$|\w*[(\[])`)
)

// NewSheet converts the cells of a sheet, row by row. With reads, -1002 becomes the (1002) that was typed.
func NewSheet(name string, cells [][]string, merged []Area, reads bool) (*Sheet, error) {
	s := &Sheet{Name: name, cells: cells, merged: merged, reads: reads}
	return s, s.render()
}

// WithFreeText returns the CSV with the cells of a column as they were typed, each on one line. Columns count from 1.
func (s *Sheet) WithFreeText(column int) ([]byte, error) {
	other := *s
	other.freeText = column
	err := other.render()
	return other.CSV, err
}

// render writes the cells as CSV.
func (s *Sheet) render() error {
	s.CSV, s.starts = nil, nil
	width := 0
	for _, cells := range s.cells {
		width = max(width, len(cells)) // programs that read the text themselves expect all columns
		if !s.add(slices.Concat(cells, make([]string, width-len(cells))), s.reads) {
			return TooMuchText(s.Name)
		}
	}
	return nil
}

// TooMuchText is the error for a sheet beyond MaxUnpacked.
func TooMuchText(sheet string) error {
	return fmt.Errorf("sheet %s has more than %s of text", sheet, textfmt.Size(MaxUnpacked))
}

func isComment(text string) bool { return commentLine.MatchString(text) }

// oneLine joins the lines of a cell. It leaves out comments, which would take in the lines that follow. A comment
// that begins a row stays one, unless data follows in its cell.
func oneLine(text string, beginsRow bool) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	kept := slices.DeleteFunc(slices.Clone(lines), isComment)
	if len(kept) == 0 || beginsRow && isComment(lines[0]) && !slices.ContainsFunc(kept, dataLine.MatchString) {
		kept = lines
	}
	for i := range len(kept) - 1 {
		kept[i] = endComment.ReplaceAllString(kept[i], "$1")
	}
	return breaks.ReplaceAllString(wrapped.ReplaceAllString(strings.TrimSpace(strings.Join(kept, "\n")), "$1 "), "; ")
}

// add appends a row, and reports whether the text is within its limit.
func (s *Sheet) add(cells []string, reads bool) bool {
	starts, column := make([]int32, len(cells)), 1
	for i, text := range cells {
		isFree := i+1 == s.freeText
		if isFree {
			text = strings.Join(strings.Fields(text), " ")
		}
		if strings.Contains(text, "\n") {
			text = oneLine(text, i == 0)
		}
		if strings.ContainsAny(text, ".E") && computed.MatchString(text) {
			text = displayed(text)
		}
		if reads && !isFree && strings.HasPrefix(text, "-") {
			text = negative.ReplaceAllString(text, "($1)")
		}
		// Outside of quotes, a bracket that is not closed would take in the next cells.
		if strings.ContainsAny(text, ",;\t\"") || strings.ContainsAny(text, "([{") && !strings.ContainsAny(text[len(text)-1:], ")]}") {
			text = `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
		}
		if i > 0 {
			s.CSV = append(s.CSV, ',')
		}
		if s.CSV = append(s.CSV, text...); len(s.CSV) > MaxUnpacked {
			return false
		}
		starts[i], column = int32(column), column+utf8.RuneCountInString(text)+1
	}
	s.CSV, s.starts = append(s.CSV, '\n'), append(s.starts, starts)
	return true
}

// displayed rounds a stored number to the 15 digits that spreadsheets show: 0.1*30 is stored as 3.0000000000000004.
func displayed(number string) string {
	v, _ := strconv.ParseFloat(number, 64) // it matches computed
	v, _ = strconv.ParseFloat(strconv.FormatFloat(v, 'g', 15, 64), 64)
	return strconv.FormatFloat(v, 'f', -1, 64)
}

// Address returns the cell at a position of the text, such as Tests!B4.
func (s *Sheet) Address(line, column int) string {
	cell := 1
	if line >= 1 && line <= len(s.starts) {
		cell, _ = slices.BinarySearch(s.starts[line-1], int32(column+1))
	}
	return s.Name + "!" + s.Cell(max(line, 1), max(cell, 1))
}

// Cell returns the name of a cell, such as D2. Rows and columns count from 1.
func (*Sheet) Cell(row, column int) string {
	letters := ""
	for ; column > 0; column = (column - 1) / 26 {
		letters = string(rune('A'+(column-1)%26)) + letters
	}
	return letters + strconv.Itoa(row)
}
