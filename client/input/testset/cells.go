package testset

import (
	"iter"
	"slices"
	"strings"
	"unicode/utf8"

	"paxbank/client/input/table"
)

// The parser works on the cells and places of package table.
type (
	cell  = table.Cell
	place = table.Place
)

const curly = table.Curly

// cursor converts byte offsets of a text to places.
type cursor struct {
	within table.Cursor
	parts  []cell // of a joined cell
}

func newCursor(text string, start place) *cursor {
	return &cursor{within: *table.NewCursor(text, start)}
}

// at returns the place of byte i.
func (c *cursor) at(i int) place {
	i = max(i, 0)
	for k, part := range c.parts {
		if i <= len(part.Text) || k == len(c.parts)-1 {
			return cursorOf(part).at(min(i, len(part.Text)))
		}
		i -= len(part.Text) + len(",")
	}
	return c.within.At(i)
}

// blankRunes are removed around the parts of a cell.
const blankRunes = " \t\r\n"

// cursorOf returns a cursor for the text of a cell.
func cursorOf(c cell) *cursor {
	at := newCursor(c.Text, c.Place())
	if c.Parts != nil {
		at.parts = c.Parts[:]
	}
	return at
}

// piece is a part of a text with its byte offset.
type piece struct {
	text   string
	offset int
}

// trim removes blanks at both ends.
func (p piece) trim() piece {
	if p.text == "" || p.text[0] > ' ' && p.text[len(p.text)-1] > ' ' {
		return p
	}
	left := strings.TrimLeft(p.text, blankRunes)
	return piece{strings.TrimRight(left, blankRunes), p.offset + len(p.text) - len(left)}
}

// unquote removes quotes of any kind around p, such as those in ['n1', "n2"]. It keeps them
// if there are more quotes inside, as in "n1", "n2".
func (p piece) unquote() piece {
	for p = p.trim(); ; p = p.trim() {
		first, n := utf8.DecodeRuneInString(p.text)
		if !strings.ContainsRune(`"'`+string(curly), first) {
			return p
		}
		inside := strings.TrimLeft(p.text, string(first))
		left := len(p.text) - len(inside)
		inside = strings.TrimRight(inside, string(first))
		right := len(p.text) - left - len(inside)
		if right < n || strings.ContainsRune(inside, first) {
			return p
		}
		p = piece{inside, p.offset + left}
	}
}

// split splits p at the bytes of seps outside brackets, and trims the parts. A newline also
// splits after a bracket that is not closed, so that an invalid command does not include
// the next one; (21,⏎700, 2) stays together.
func (p piece) split(seps string) []piece { return slices.Collect(p.parts(seps)) }

// parts is split for cells with very many parts.
func (p piece) parts(seps string) iter.Seq[piece] {
	return func(yield func(piece) bool) {
		s, depth, start := p.text, 0, 0
		next := -1 // next bracket after the last search
		closes := func(i int) bool {
			if next < i {
				next = len(s)
				if n := strings.IndexAny(s[i:], "()[]{}"); n >= 0 {
					next = i + n
				}
			}
			return next < len(s) && strings.IndexByte(")]}", s[next]) >= 0
		}
		for i := range len(s) {
			switch s[i] {
			case '(', '[', '{':
				depth++
			case ')', ']', '}':
				depth--
			default:
				if strings.IndexByte(seps, s[i]) >= 0 && (depth <= 0 || s[i] == '\n' && !closes(i)) {
					if !yield(piece{s[start:i], p.offset + start}.trim()) {
						return
					}
					start, depth = i+1, 0
				}
			}
		}
		yield(piece{s[start:], p.offset + start}.trim())
	}
}
