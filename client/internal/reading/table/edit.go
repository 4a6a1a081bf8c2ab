package table

import (
	"bytes"
	"slices"
	"strings"
	"unicode/utf8"
)

// Layout is how an expected file arranges its rows.
type Layout struct {
	Delimiter                            byte
	Set, Check, Target, Expected, Points Column
}

// Editor changes single cells and rows of a table. All else stays as the user wrote it: comments, blanks, further
// columns and line ends.
type Editor struct {
	lines     []string // with their line ends
	delimiter string
	lineEnd   string
	mark      string // the byte order mark to write, or ""
}

const byteOrderMark = "\xef\xbb\xbf"

// NewEditor returns an editor for a table that Open has read without errors.
func NewEditor(data []byte, delimiter byte) *Editor {
	text, _ := decode(data, &errorList{})
	e := &Editor{delimiter: string(delimiter), lineEnd: "\n"}

	// The result is UTF-8. A spreadsheet that saved another encoding needs the mark to see that.
	if !bytes.Equal(data, []byte(text)) {
		e.mark = byteOrderMark
	}
	if strings.Contains(text, "\r\n") {
		e.lineEnd = "\r\n"
	}
	text = withLineFeeds(text)
	if !strings.HasSuffix(text, "\n") {
		text += e.lineEnd
	}
	e.lines = slices.Collect(strings.Lines(text))
	return e
}

// Replace gives cells of one row new texts. Call it at most once for a row, since it moves the cells that follow.
func (e *Editor) Replace(row []Cell, texts map[Column]string) {
	for i, c := range slices.Backward(row) {
		text, changes := texts[Column(i+1)]
		if !changes {
			continue
		}
		if !c.Quoted {
			text = e.quote(text)
		}

		lines := e.lines[c.Line-1 : c.Line+strings.Count(c.Text, "\n")]
		line := []rune(strings.Join(lines, ""))
		start := min(c.Column-1, len(line))
		if c.Text == "" && strings.HasSuffix(string(line[:start]), "\r") { // the scanner has skipped the \r as a blank
			start--
		}
		end := min(start+utf8.RuneCountInString(c.Text), len(line))
		clear(lines)
		lines[0] = string(line[:start]) + text + string(line[end:])
	}
}

// span returns the lines of a row. A quoted cell may have line breaks.
func (e *Editor) span(row []Cell) []string {
	first, last := row[0].Line-1, row[len(row)-1].Line
	for last < len(e.lines) && row[len(row)-1].Quoted && strings.Count(strings.Join(e.lines[first:last], ""), `"`)%2 == 1 {
		last++
	}
	return e.lines[first:last]
}

// Text returns a row as it stands now, without its line end.
func (e *Editor) Text(row []Cell) string {
	return strings.TrimRight(strings.Join(e.span(row), ""), "\r\n")
}

// Remove removes a row.
func (e *Editor) Remove(row []Cell) { clear(e.span(row)) }

// Append adds a row at the end, and returns its text.
func (e *Editor) Append(texts map[Column]string) string {
	var cells []string
	for column, text := range texts {
		for len(cells) < int(column) {
			cells = append(cells, "")
		}
		if column > 0 {
			cells[column-1] = e.quote(text)
		}
	}

	row := strings.Join(cells, e.delimiter)
	e.lines = append(e.lines, row+e.lineEnd)
	return row
}

func (e *Editor) quote(text string) string {
	if strings.ContainsAny(text, delimiters) {
		return `"` + text + `"`
	}
	return text
}

// Bytes returns the table with all changes.
func (e *Editor) Bytes() []byte { return []byte(e.mark + strings.Join(e.lines, "")) }
