package table

import (
	"maps"
	"slices"
	"strings"
	"unicode/utf8"

	"paxbank/internal/textfile"
)

// Layout is how an expected file arranges its rows.
type Layout struct {
	Delimiter                            byte
	Set, Check, Target, Expected, Points Column
	// Header is nil if the file has none, or only one in a comment.
	Header []Cell
}

// Editor changes single cells and rows of a table. All other bytes stay as they are, in any encoding.
//
// A file in a code page, such as Windows-1251, is never decoded. The reader counts each byte that is not UTF-8 as one
// character, and so does package utf8. So the positions of cells hold for the bytes of the file too.
type Editor struct {
	// lines have their line ends. A line that was removed is "", so that the others keep their numbers.
	lines     []string
	delimiter string
	lineEnd   string

	original []byte
}

// NewEditor returns an editor for a table that Open has read without errors.
func NewEditor(data []byte, delimiter byte) *Editor {
	e := &Editor{delimiter: string(delimiter), original: data}
	e.lines, e.lineEnd = splitLines(textfile.Decode(data))
	return e
}

// splitLines returns the lines of a text as the scanner counts them, and the line end for new ones.
func splitLines(text string) (lines []string, lineEnd string) {
	start := 0
	for line := range strings.Lines(withLineFeeds(text)) {
		lines = append(lines, text[start:start+len(line)])
		start += len(line)
	}

	if len(lines) > 0 && strings.HasSuffix(lines[0], "\r") && !strings.HasPrefix(text[len(lines[0]):], "\n") {
		return lines, "\r"
	}
	if strings.Contains(text, "\r\n") {
		return lines, "\r\n"
	}
	return lines, "\n"
}

// Replace gives cells of one row new texts. A row that is too short gets further cells. Call it at most once for a
// row, since it moves the cells that follow.
func (e *Editor) Replace(row []Cell, texts map[Column]string) {
	if len(texts) == 0 {
		return
	}

	further := ""
	for column := Column(len(row) + 1); column <= slices.Max(slices.Collect(maps.Keys(texts))); column++ {
		further += e.delimiter + e.quote(texts[column])
	}
	if further != "" {
		last := row[len(row)-1]
		e.editCell(last, func(before, text, after string) string {
			end := 0
			if last.Quoted {
				end = closingQuote(after)
			}
			return before + text + after[:end] + further + after[end:]
		})
	}

	for i, c := range slices.Backward(row) {
		text, changes := texts[Column(i+1)]
		if !changes {
			continue
		}
		if !c.Quoted {
			text = e.quote(text)
		}
		e.editCell(c, func(before, _, after string) string { return before + text + after })
	}
}

// closingQuote returns the end of the quote that follows the text of a cell, perhaps after blanks.
func closingQuote(after string) int {
	blanks := len(after) - len(strings.TrimLeft(after, " \t"))
	_, size := utf8.DecodeRuneInString(after[blanks:])
	return blanks + size
}

// editCell replaces the lines of a cell by what edit makes of the cell's text, and of what stands before and after it.
func (e *Editor) editCell(c Cell, edit func(before, text, after string) string) {
	lines := e.lines[c.Line-1 : c.Line+strings.Count(c.Text, "\n")]
	joined := strings.Join(lines, "")

	start := offsetOf(joined, c.Column-1)
	if c.Text == "" && strings.HasSuffix(joined[:start], "\r") { // the scanner has skipped the \r as a blank
		start--
	}
	end := start + offsetOf(joined[start:], utf8.RuneCountInString(c.Text))

	clear(lines)
	lines[0] = edit(joined[:start], joined[start:end], joined[end:])
}

// offsetOf returns the number of bytes that the first characters of a text take.
func offsetOf(text string, characters int) int {
	for offset := range text {
		if characters == 0 {
			return offset
		}
		characters--
	}
	return len(text)
}

// span returns the lines of a row. A quoted cell may have line breaks.
func (e *Editor) span(row []Cell) []string {
	first, last := row[0].Line-1, row[len(row)-1].Line
	for last < len(e.lines) && row[len(row)-1].Quoted && strings.Count(strings.Join(e.lines[first:last], ""), `"`)%2 == 1 {
		last++
	}
	return e.lines[first:last]
}

// Text returns a row as it stands now, without its line end. It is for messages: ? stands for letters of a code page.
func (e *Editor) Text(row []Cell) string {
	return strings.ToValidUTF8(strings.TrimRight(strings.Join(e.span(row), ""), "\r\n"), "?")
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
	e.AppendLine(row)
	return row
}

// AppendLine adds a line at the end.
func (e *Editor) AppendLine(text string) {
	for i, line := range slices.Backward(e.lines) {
		if line == "" {
			continue
		}
		if !strings.HasSuffix(line, "\n") && !strings.HasSuffix(line, e.lineEnd) {
			e.lines[i] += e.lineEnd
		}
		if e.lineEnd == "\r" { // after a line feed, the carriage returns would no longer count as line ends
			e.lines[i] = strings.TrimSuffix(strings.TrimSuffix(e.lines[i], "\n"), "\r") + "\r"
		}
		break
	}
	e.lines = append(e.lines, text+e.lineEnd)
}

// RemoveLine removes a line by its number.
func (e *Editor) RemoveLine(number int) { e.lines[number-1] = "" }

func (e *Editor) quote(text string) string {
	if strings.ContainsAny(text, delimiters) {
		return `"` + text + `"`
	}
	return text
}

// Bytes returns the table with all changes.
func (e *Editor) Bytes() []byte {
	return textfile.EncodeLike(e.original, strings.Join(e.lines, ""))
}

// FindComment returns the last comment of a table that begins with a prefix, and its line. The line is 0 if there is
// none. The quotes and the empty cells that a spreadsheet adds are left out.
func FindComment(data []byte, prefix string) (comment string, line int) {
	text := textfile.Decode(data)
	number := 0
	for candidate := range strings.Lines(withLineFeeds(text)) {
		number++
		if candidate = strings.Trim(candidate, "\" \r\n"+delimiters); strings.HasPrefix(candidate, prefix) {
			comment, line = candidate, number
		}
	}
	return comment, line
}
