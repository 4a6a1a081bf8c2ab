package table

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"
)

// FreeText says that a column has text for people, such as titles. Its cells keep their typographic characters, and
// may have quotes, # and brackets that are not closed.
func (s *Scanner) FreeText(column Column) { s.freeText = column }

// textCell is cell for the column with free text.
func (s *Scanner) textCell() Cell {
	s.i = s.blanks(s.i)
	start, at := s.i, s.At(s.i)
	c := Cell{Line: at.Line, Column: at.Column}

	if strings.HasPrefix(s.text[start:], `"`) {
		s.quoted(&c)
		if c.Quoted { // otherwise it is unreadable
			c.Text = strings.ReplaceAll(s.asTyped(start+1, start+1+len(c.Text)), `""`, `"`)
		}
		return c.trim()
	}

	// People who type a file leave out the quotes around “a, b” and (1, 2, 3).
	if strings.HasPrefix(s.text[start:], string(Curly)) {
		s.i = max(s.i, s.curlyEnd())
	}
	for !s.endsText(start) {
		next := s.i + 1
		if strings.IndexByte("([{", s.text[s.i]) >= 0 {
			next = max(next, s.bracketEnd(s.i))
		}
		s.i = next
	}
	c.Text = s.asTyped(start, s.i)
	return c.trim()
}

// endsText reports whether the free text that begins at start ends at s.i. A full-width comma is part of the text,
// unless one has also ended the cell before.
func (s *Scanner) endsText(start int) bool {
	if !s.ends(s.i) {
		return false
	}

	before := strings.LastIndexAny(s.text[:start], "\n"+string(s.delimiter))
	isFullWidth := func(i int) bool { return len(s.replacedIn(i, i+1)) > 0 }
	return !isFullWidth(s.i) || isFullWidth(before)
}

// asTyped returns a part of the text with its typographic characters.
func (s *Scanner) asTyped(start, end int) string {
	var b strings.Builder
	for _, r := range s.replacedIn(start, end) {
		b.WriteString(s.text[start:r.offset])
		b.WriteRune(r.typed)
		start = r.offset + utf8.RuneLen(plainRune(r.typed))
	}
	return b.String() + s.text[start:end]
}

// replacedIn returns the typographic characters in a part of the text.
func (s *Scanner) replacedIn(start, end int) []replacement {
	byOffset := func(r replacement, offset int) int { return cmp.Compare(r.offset, offset) }
	from, _ := slices.BinarySearchFunc(s.replaced, start, byOffset)
	to, _ := slices.BinarySearchFunc(s.replaced, end, byOffset)
	return s.replaced[from:to]
}
