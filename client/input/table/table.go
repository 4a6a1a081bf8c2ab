// Package table reads tables as people and spreadsheets save them: in UTF-8, UTF-16 or Windows-1252, with
// commas, semicolons or tabs, with titles and comments. It is the one reader of test sets, expected files and
// rosters. Every cell keeps its position, for messages. The package does no I/O.
package table

import (
	"fmt"
	"iter"
	"strings"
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
	text, _ := decode(data, diag)
	text = withLineFeeds(text)
	var replaced []replacement
	if !verbatim {
		text, replaced = plainText(text)
	}
	s := &Scanner{Cursor: *NewCursor(text, Place{1, 1}), diag: diag, verbatim: verbatim, replaced: replaced}
	if s.delimiter = s.directive(); s.delimiter == 0 {
		s.delimiter = s.chooseDelimiter(good)
	}
	return s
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
