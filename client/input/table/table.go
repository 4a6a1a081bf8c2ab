// Package table reads tables as people and spreadsheets save them: with commas, semicolons or tabs, with titles and
// comments. It is the one reader of test sets, expected files and rosters. Every cell keeps its position, for
// messages. The package does no I/O.
package table

import (
	"fmt"
	"iter"
	"slices"
	"strings"

	"paxbank/internal/textfile"
)

// Reporter receives what is wrong or unusual in a file.
type Reporter interface {
	Error(at Place, format string, args ...any)
	Warn(at Place, format string, args ...any)
}

// errorList is a Reporter that counts errors and keeps the first.
type errorList struct {
	count int
	first error
}

func (l *errorList) Error(at Place, format string, args ...any) {
	if l.count++; l.first == nil {
		l.first = fmt.Errorf("%d:%d: %s", at.Line, at.Column, fmt.Sprintf(format, args...))
	}
}

func (l *errorList) Warn(Place, string, ...any) {}

// MaxWord is the maximum length of a text in brackets, in bytes.
const MaxWord = 128 << 10

// Open returns a scanner for data, without rows if data is not text. Typographic characters are read as their
// plain forms, and brackets protect delimiters. The delimiter with the most good rows is chosen.
func Open(data []byte, diag Reporter, good func([]Cell) bool) *Scanner {
	return open(data, diag, good, false)
}

func open(data []byte, diag Reporter, good func([]Cell) bool, verbatim bool) *Scanner {
	text, err := textfile.Read(data)
	text = withLineFeeds(text)
	if err != nil { // one error explains more than hundreds of invalid rows
		diag.Error(NewCursor(text, Place{1, 1}).At(len(text)), "%v %s", err, saveAsUTF8)
		text = ""
	}
	flaws := textfile.Flaws(text)
	if len(flaws) > 0 {
		report := diag.Warn
		if verbatim { // the text is written again
			report = diag.Error
		}
		at, message := describe(flaws[0])
		report(at, "%s", message)
	}

	var replaced []replacement
	if !verbatim {
		text, replaced = plainText(text)
	}
	s := &Scanner{Cursor: *NewCursor(text, Place{1, 1}), diag: diag, verbatim: verbatim, replaced: replaced, flaws: flaws}
	if s.delimiter = s.directive(); s.delimiter == 0 {
		s.delimiter = s.chooseDelimiter(good)
	}
	return s
}

const saveAsUTF8 = "(save the file as CSV UTF-8)"

func describe(f textfile.Flaw) (at Place, message string) {
	return Place{f.Line, f.Column}, f.String() + " " + saveAsUTF8
}

// NotUTF8 returns the message about a line that has bytes that are not UTF-8, or "". Open only warns of such bytes,
// since a title or a note may have them. In any other cell they cause an error, which this message explains.
func (s *Scanner) NotUTF8(line int) (at Place, message string) {
	i, found := slices.BinarySearchFunc(s.flaws, line, func(f textfile.Flaw, line int) int { return f.Line - line })
	if !found {
		return Place{}, ""
	}
	return describe(s.flaws[i])
}

// withLineFeeds replaces the line ends of old Macs. An editor may have added a last line end of its own.
func withLineFeeds(text string) string {
	if strings.Contains(strings.TrimRight(text, "\r\n"), "\n") {
		return text
	}
	return strings.ReplaceAll(text, "\r", "\n")
}

// Records reads a table whose text is to be written again, such as a roster: characters stay as they are, and
// no row is a comment. The error is the first one, as "name:line:column: text".
func Records(name string, data []byte, good func([]Cell) bool) (rows [][]Cell, delimiter byte, err error) {
	problems := &errorList{}
	s := open(data, problems, good, true)
	for _, row := range s.Rows() {
		for i := range row {
			if row[i].Quoted {
				row[i].Text = strings.ReplaceAll(row[i].Text, `""`, `"`)
			}
		}
		rows = append(rows, row)
	}
	if problems.first != nil {
		return nil, 0, fmt.Errorf("%s:%w", name, problems.first)
	}
	return rows, s.delimiter, nil
}

// RowStart is the position of the start of a row.
type RowStart struct {
	Offset int // in Text
	Place
}

// Rows returns the remaining rows with their starts, without blank rows and comments. Errors are reported, and
// the scanner continues after them. Rows are not stored, because a file may have millions.
func (s *Scanner) Rows() iter.Seq2[RowStart, []Cell] {
	return func(yield func(RowStart, []Cell) bool) {
		for {
			at := RowStart{s.i, s.At(min(s.i, len(s.text)))}
			row, more := s.row()
			if !more || len(row) > 0 && !yield(at, row) {
				return
			}
		}
	}
}

// Text returns the decoded file.
func (s *Scanner) Text() string { return s.text }

// Delimiter returns what separates the cells.
func (s *Scanner) Delimiter() byte { return s.delimiter }

// Again returns a second scanner for the remaining rows.
func (s *Scanner) Again(diag Reporter) *Scanner {
	again := *s
	again.diag, again.Comment = diag, nil
	return &again
}

// Part returns a scanner for the rows from one start up to an offset.
func (s *Scanner) Part(from RowStart, end int, diag Reporter) *Scanner {
	part := s.Again(diag)
	part.text, part.i, part.Cursor.i, part.Place = s.text[:end], from.Offset, from.Offset, from.Place
	return part
}
