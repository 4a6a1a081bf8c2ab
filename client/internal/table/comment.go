package table

import (
	"regexp"
	"strings"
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
	if s.Comment != nil {
		s.Comment(s.At(start), marker, line)
	}
	s.i = min(end+1, len(s.text))
	return true
}
