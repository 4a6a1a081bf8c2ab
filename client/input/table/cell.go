package table

import (
	"strings"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"
)

// Cell is a cell of a row with the position of its text in the file.
type Cell struct {
	Text         string // without surrounding blanks
	Line, Column int
	Quoted       bool
	// Parts are the cells that a reader has joined to this one, with commas.
	Parts *[3]Cell
}

// Unreadable is the text of a cell with an error that was already reported. No file that is read contains it.
const Unreadable = "\x00"

// Place returns the position of the text.
func (c Cell) Place() Place { return Place{c.Line, c.Column} }

// IsUnreadable reports whether the cell has an error, which was reported.
func (c Cell) IsUnreadable() bool { return c.Text == Unreadable }

// Following returns an empty cell at the position after c.
func (c Cell) Following() Cell {
	return Cell{Line: c.Line, Column: c.Column + utf8.RuneCountInString(c.Text)}
}

// trim removes blanks at both ends and adjusts the position.
func (c Cell) trim() Cell {
	if c.Text == "" || c.Text[0] > ' ' && c.Text[len(c.Text)-1] > ' ' {
		return c
	}
	const blanks = " \t\r\n"
	left := strings.TrimLeft(c.Text, blanks)
	at := NewCursor(c.Text, c.Place()).At(len(c.Text) - len(left))
	return Cell{Text: strings.TrimRight(left, blanks), Line: at.Line, Column: at.Column, Quoted: c.Quoted}
}

// errorValue matches what spreadsheets show for a formula that fails, also in other languages. In a code page, their
// letters have become U+FFFD.
var errorValue = regexp.MustCompile(`^(?:#[¡¿]?[\p{Lu}\p{Lo}\x{fffd}][\p{Lu}\p{Lo}\x{fffd}/0._]+[!?]|(?i:#(?:ref|value|num|div/0)!|#name\?|#[\pL\x{fffd}]/[\pL\x{fffd}])|#REF!\S+|` +
	`#(?:N[AVDB]|YOK|HI.NYZIK|NEDOSTUPN.|NEN._K_DISPOZICI|GETTING_DATA)|Err:[0-9]{3})$`)

func isErrorValue(text string) bool {
	return (strings.HasPrefix(text, "#") || strings.HasPrefix(text, "Err:")) && errorValue.MatchString(text)
}

var (
	grouped      = regexp.MustCompile(`^[+-]?[1-9][0-9]{0,2}(?:[.,][0-9]{3})+$`)
	decimalComma = regexp.MustCompile(`^[+-]?[0-9]+,[0-9]+$`)
)

// Grouped reports whether the separator in a number, as in 3.000 or 1,500, may be one of thousands.
func Grouped(number string) bool { return len(number) > 4 && grouped.MatchString(number) }

// DecimalPoint returns 0.5 for 0,5, and any other text unchanged, also a number that is Grouped.
func DecimalPoint(number string) string {
	if strings.Contains(number, ",") && decimalComma.MatchString(number) && !Grouped(number) {
		return strings.Replace(number, ",", ".", 1)
	}
	return number
}

// Place is a position in a file, from 1; columns count characters.
type Place struct{ Line, Column int }

// Cursor converts byte offsets of a text to places. It counts from the last offset, which
// is fast if offsets are close together.
type Cursor struct {
	text  string
	start Place // of the text
	i     int
	Place // of byte i
}

// NewCursor returns a cursor for a text that begins at start.
func NewCursor(text string, start Place) *Cursor {
	return &Cursor{text: text, start: start, Place: start}
}

// At returns the place of byte i.
func (c *Cursor) At(i int) Place {
	if i < c.i {
		if back := c.text[i:c.i]; strings.IndexByte(back, '\n') < 0 {
			c.Column -= utf8.RuneCountInString(back)
			c.i = i
			return c.Place
		}
		c.i, c.Place = 0, c.start
	}
	between := c.text[c.i:i]
	if n := strings.Count(between, "\n"); n > 0 {
		c.Line, c.Column = c.Line+n, 1
		between = between[strings.LastIndexByte(between, '\n')+1:]
	}
	c.Column += utf8.RuneCountInString(between)
	c.i = i
	return c.Place
}
