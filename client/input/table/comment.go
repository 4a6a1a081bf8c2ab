package table

import (
	"strings"

	"paxbank/internal/lazy/regexp"
)

func commentMarker(text string) string {
	switch {
	case strings.HasPrefix(text, "#"):
		return "#"
	case strings.HasPrefix(text, "//"):
		return "//"
	}
	return ""
}

// columnTitles matches what follows # in a header whose first column has that name.
var columnTitles = regexp.MustCompile(`^(?:\s*[,;\t][^,;\t0-9]*\pL[^,;\t0-9]*){2,}[,;\s]*$`)

// skipComment skips the next row if it is commented out. Spreadsheets put a comment with a comma in quotes.
func (s *Scanner) skipComment() bool {
	start := s.blanks(s.i)
	rest, quoted := strings.CutPrefix(s.text[start:], `"`)
	marker := commentMarker(rest)
	if marker == "" || s.verbatim {
		return false
	}
	if marker == "#" && s.beginsWithFreeText() {
		return false
	}
	end, trial := s.lineEnd(start), s.Again(&errorList{})
	line, _, _ := strings.Cut(rest[len(marker):], "\n")
	first := trial.cell().Text
	if isErrorValue(first) || marker == "#" && columnTitles.MatchString(line) {
		return false
	}
	if quoted { // "#7" is a number, and "#" a title
		if first == Unreadable || marker == "#" && strings.Trim(first[1:], " 0123456789") == "" {
			return false
		}
		end = s.lineEnd(trial.i)
	}
	// A column that is too narrow for its number is saved as it is shown.
	if len(first) > 2 && strings.Trim(first, "#") == "" && strings.ContainsAny(line, "0123456789") {
		return false
	}
	if at := strings.IndexByte(strings.TrimRight(line, " \r"), '\r'); at >= 0 && !quoted && at+1 < len(line) && line[at+1] != s.delimiter {
		s.diag.Error(s.At(start), "this comment ends with a carriage return alone, and other lines with a line feed (save the file with one kind of line ending)")
	}
	if s.Comment != nil {
		at := s.At(start)
		s.Comment(at, marker, s.uncommented(len(s.text)-len(rest)+len(marker), len(line)))
	}
	s.i = min(end+1, len(s.text))
	return true
}

// beginsWithFreeText reports whether the next line is a row with free text in its first cell. A marker alone is no text.
func (s *Scanner) beginsWithFreeText() bool {
	if s.freeText != 1 || s.IsRow == nil {
		return false
	}
	var texts []string
	for _, c := range s.Again(&errorList{}).cells() {
		texts = append(texts, c.Text)
	}
	return len(texts) > 0 && texts[0] != "#" && s.IsRow(texts)
}

// uncommented returns the cells of the n bytes at i, which follow a marker.
func (s *Scanner) uncommented(i, n int) []Cell {
	trial := s.Again(&errorList{})
	trial.text, trial.i = s.text[:i+n], i
	return trial.cells()
}

// CommentedHeader returns the last comment above the first row that is a header, or nil. numpy and many people
// put # in front of theirs.
func (s *Scanner) CommentedHeader(is func([]Cell) bool) (header []Cell) {
	trial := s.Again(&errorList{})
	trial.Comment = func(_ Place, _ string, row []Cell) {
		if len(row) > 0 && is(row) {
			header = row
		}
	}
	for range trial.Rows() {
		break
	}
	return header
}

// trailingComment reports whether the line ends at i with a comment. One with a list or a command may have
// swallowed the next cell.
func (s *Scanner) trailingComment(i int) bool {
	rest := s.text[i:s.wordEnd(i)]
	return !s.verbatim && commentMarker(rest) != "" && !isErrorValue(rest) && !strings.ContainsAny(rest, `"([{`+string(s.delimiter))
}
