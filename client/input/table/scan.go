package table

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/textfile"
)

// Scanner splits plain text into rows of cells. encoding/csv is not suitable: it splits
// (21, 700, 2), rejects blanks after a closing quote, stops at a quote that is not closed,
// and counts columns in bytes.
type Scanner struct {
	Cursor
	delimiter byte
	diag      Reporter
	i         int  // next byte
	verbatim  bool // see Records
	// flaws are the bytes that are not UTF-8. The text has U+FFFD in their places.
	flaws []textfile.Flaw
	// replaced are the typographic characters of the file. warned says that one of them has been reported.
	replaced []replacement
	warned   bool
	// freeText is the column whose cells are read as they were typed, or 0.
	freeText Column
	// IsRow tells a row whose free text begins with # from a comment. Optional.
	IsRow func(cells []string) bool
	// Comment is called with each row that is commented out, without its marker; the row may be empty. Optional.
	Comment func(at Place, marker string, row []Cell)
}

// directive parses the line sep=; which specifies the delimiter for spreadsheets.
func (s *Scanner) directive() byte {
	line, _, _ := strings.Cut(s.text, "\n")
	bare := strings.ToLower(strings.Trim(line, "\" \r"))
	if len(bare) == len("sep=")+1 && strings.HasPrefix(bare, "sep=") && strings.Contains(delimiters, bare[4:]) {
		s.i = len(line)
		return bare[4]
	}
	return 0
}

// maxColumns is the maximum number of columns. Spreadsheets have 16384 and also save empty
// ones.
const maxColumns = 16384

// delimiters are the supported delimiters, the most frequent one first.
const delimiters = ",\t;"

// sampleRows is the number of rows from which the delimiter is chosen.
const sampleRows = 1000

// chooseDelimiter returns the delimiter with most valid rows. Among equals it prefers the
// one with the fewest CSV errors, and then the most frequent one.
func (s *Scanner) chooseDelimiter(good func([]Cell) bool) byte {
	var best byte
	var most [3]int
	for _, d := range []byte(delimiters) {
		trial, sense := &errorList{}, 0
		s := s.Again(trial)
		s.delimiter = d
		for range sampleRows {
			row, more := s.row()
			if !more {
				break
			}
			if len(row) > 1 && good(row) {
				sense++
			}
		}
		score := [3]int{sense, -trial.count, strings.Count(s.text, string(d))}
		if best == 0 || slices.Compare(score[:], most[:]) > 0 {
			best, most = d, score
		}
	}
	return best
}

// blanks returns the end of the blanks at i.
func (s *Scanner) blanks(i int) int {
	for i < len(s.text) && (s.text[i] == ' ' || s.text[i] == '\r' || s.text[i] == '\t' && s.delimiter != '\t') {
		i++
	}
	return i
}

func (s *Scanner) lineEnd(i int) int {
	if n := strings.IndexByte(s.text[i:], '\n'); n >= 0 {
		return i + n
	}
	return len(s.text)
}

// wordEnd returns the end of the line, but at most MaxWord bytes after i. This limits the
// search for a closing bracket or quote.
func (s *Scanner) wordEnd(i int) int {
	window := s.text[i:min(i+MaxWord, len(s.text))]
	if n := strings.IndexByte(window, '\n'); n >= 0 {
		return i + n
	}
	return i + len(window)
}

// ends reports whether a cell ends at i.
func (s *Scanner) ends(i int) bool {
	return i >= len(s.text) || s.text[i] == '\n' || s.text[i] == s.delimiter
}

// row returns the next row; it is empty for a blank row or a comment.
func (s *Scanner) row() (row []Cell, more bool) {
	if s.i >= len(s.text) {
		return nil, false
	}
	if s.skipComment() {
		return nil, true
	}
	return s.cells(), true
}

// cells returns the cells up to the end of the row, or nil if all are empty.
func (s *Scanner) cells() []Cell {
	row := make([]Cell, 0, 5)
	filled := false
	for {
		if len(row) == maxColumns {
			s.diag.Error(s.At(s.i), "a row has more than %d columns (is this a table, with a line for each row?)", maxColumns)
			s.i = s.lineEnd(s.i) + 1
			break
		}
		scan := (*Scanner).dataCell
		if Column(len(row)+1) == s.freeText {
			scan = (*Scanner).textCell
		}
		c := scan(s)
		row = append(row, c)
		filled = filled || c.Text != ""
		if s.i >= len(s.text) || s.text[s.i] == '\n' {
			s.i++
			break
		}
		s.i++ // the delimiter
	}
	if !filled {
		return nil
	}
	return row
}

// dataCell is cell, and reports what is odd in the cell or in the delimiter after it.
func (s *Scanner) dataCell() Cell {
	start := s.i
	c := s.cell()

	if found := s.replacedIn(start, s.i+1); len(found) > 0 && !s.warned {
		const warning = "typographic characters such as %q are read as their plain forms, such as %q"
		s.diag.Warn(s.At(found[0].offset), warning, found[0].typed, plainForm(plainRune(found[0].typed)))
		s.warned = true
	}
	if isErrorValue(c.Text) {
		s.diag.Error(c.Place(), "%s is an error value of a spreadsheet (mend the formula, or paste its value)", c.Text)
		c.Text = Unreadable
	}
	return c
}

// cell returns the next cell and stops at the delimiter or newline after it.
func (s *Scanner) cell() Cell {
	s.i = s.blanks(s.i)
	at := s.At(s.i)
	c := Cell{Line: at.Line, Column: at.Column}
	switch {
	case s.ends(s.i):
	case s.text[s.i] == '"':
		s.quoted(&c)
	case !s.verbatim && strings.HasPrefix(s.text[s.i:], string(Curly)) && s.curlyEnd() > 0:
		s.close(&c, s.i+len(string(Curly)), s.curlyEnd(), len(string(Curly)))
	default:
		s.bare(&c)
	}
	return c.trim()
}

// curlyEnd returns the position of the typographic quote that closes the one at s.i, on the
// same line and outside brackets; 0 if there is none.
func (s *Scanner) curlyEnd() int {
	quote := string(Curly)
	for i, end := s.i+len(quote), s.wordEnd(s.i); i < end; i = s.step(i) {
		if strings.HasPrefix(s.text[i:end], quote) {
			return i
		}
	}
	return 0
}

// close ends a quoted cell with the text start:end, which is followed by a closing quote of
// width bytes.
func (s *Scanner) close(c *Cell, start, end, width int) {
	if s.i = s.blanks(end + width); !s.ends(s.i) && s.trailingComment(s.i) {
		s.i = s.lineEnd(s.i)
	}
	if s.ends(s.i) {
		c.Text, c.Column, c.Quoted = s.text[start:end], c.Column+1, true
		return
	}
	s.diag.Error(s.At(s.i), "text %q after a closing quote (put the whole cell in quotes, a quote inside doubled)", strings.TrimSpace(s.text[s.i:s.cellEnd(s.i)]))
	c.Text = Unreadable
	for !s.ends(s.i) {
		s.i = s.step(s.i)
	}
}

// quoted scans a cell in quotes. Doubled quotes inside stay doubled, so that the positions
// of all characters stay correct.
func (s *Scanner) quoted(c *Cell) {
	open := s.i
	end := open + 1
	for end < len(s.text) {
		if s.text[end] != '"' {
			end++
		} else if end+1 < len(s.text) && s.text[end+1] == '"' {
			end += 2
		} else {
			break
		}
	}
	switch {
	case end >= len(s.text):
		s.unclosed(c, open)
	case !s.ends(s.blanks(end+1)) && s.opens(open, end):
		s.unclosed(c, open)
		if !strings.Contains(s.text[open:end], "\n") {
			s.i = strings.LastIndexByte(s.text[:end], s.delimiter)
		}
	default:
		s.close(c, open+1, end, 1)
	}
}

// unclosed reports that the quote at open is not closed, and continues with the next line:
// the next quote probably starts another cell.
func (s *Scanner) unclosed(c *Cell, open int) {
	at := s.At(open)
	s.diag.Error(at, `a quoted cell begins here and is never closed (add the closing ")`)
	c.Text = Unreadable
	s.i = s.lineEnd(open)
}

// opens reports whether the quote at i is at the start of a cell. open is the position of
// the quote before it.
func (s *Scanner) opens(open, i int) bool {
	before := strings.TrimRight(s.text[open+1:i], " \t\r")
	if s.delimiter == '\t' {
		before = strings.TrimRight(s.text[open+1:i], " \r")
	}
	return before != "" && (before[len(before)-1] == s.delimiter || before[len(before)-1] == '\n')
}

// bare scans a cell without quotes. A delimiter inside brackets does not end it.
func (s *Scanner) bare(c *Cell) {
	start := s.i
	for !s.ends(s.i) {
		if s.text[s.i] == '"' && !s.verbatim {
			at := s.At(s.i)
			s.diag.Error(at, "quote inside an unquoted cell (put the whole cell in quotes)")
			s.i = s.cellEnd(s.i)
			c.Text = Unreadable
			return
		}
		// "Set #" and "Test # 1" are no comments.
		if at := s.text[s.i]; (at == '#' || at == '/') && s.i > 0 && s.text[s.i-1] == ' ' && s.afterData(start) && s.trailingComment(s.i) {
			c.Text, s.i = s.text[start:s.i], s.lineEnd(s.i)
			return
		}
		s.i = s.step(s.i)
	}
	c.Text = s.text[start:s.i]
}

// afterData reports whether the cell from start to s.i ends with a bracket or digit, or is empty before //.
func (s *Scanner) afterData(start int) bool {
	text := strings.TrimRight(s.text[start:s.i], " ")
	if text == "" {
		return s.text[s.i] == '/'
	}
	return strings.IndexByte(")]}0123456789", text[len(text)-1]) >= 0
}

// firstElement matches the start of a tuple or list: a number, a node, or the letter of an item.
var firstElement = regexp.MustCompile(`^[ '"(\[]*(?:[A-Za-z]*-?[0-9]|[A-Z]\b)`)

// step returns the position after the character at i, or after the bracketed text at i.
func (s *Scanner) step(i int) int {
	if c := s.text[i]; c != '(' && c != '[' && c != '{' || s.verbatim || i > 0 && strings.HasPrefix(s.text[i-1:], ":("+string(s.delimiter)) {
		return i + 1
	}
	if closed := s.bracketEnd(i); closed > 0 {
		return closed
	}
	end := s.wordEnd(i)
	// Not closed. In a note, it protects nothing. In a command or list, continue to the next cell that begins
	// with a bracket or a quote, so that there is one error instead of one for each part.
	if !firstElement.MatchString(s.text[i+1 : end]) {
		return i + 1
	}
	for j := i + 1; j < end; j++ {
		if s.text[j] == s.delimiter {
			if k := s.blanks(j + 1); k >= end || strings.IndexByte(`"[{`+string(s.delimiter), s.text[k]) >= 0 {
				return j
			}
		}
	}
	return end
}

// bracketEnd returns the position after the bracket that closes the one at i, or 0 if the line has none.
func (s *Scanner) bracketEnd(i int) int {
	depth := 0
	for j, end := i, s.wordEnd(i); j < end; j++ {
		switch s.text[j] {
		case '(', '[', '{':
			depth++
		case ')', ']', '}':
			if depth--; depth == 0 {
				return j + 1
			}
		}
	}
	return 0
}

// cellEnd returns the position of the next delimiter or newline.
func (s *Scanner) cellEnd(i int) int {
	for !s.ends(i) {
		i++
	}
	return i
}
