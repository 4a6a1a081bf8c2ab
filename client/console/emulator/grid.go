package emulator

import (
	"slices"
	"unicode/utf8"

	"github.com/mattn/go-runewidth"
)

// covered is a cell that belongs to the tab or the wide character before it.
const covered rune = 0

const tabStop = 8

// widths does not depend on the locale of this process.
var widths = &runewidth.Condition{}

// grid is the end of the text as cells. The cursor may be beyond them.
type grid struct {
	offset      int // of the first row in the text
	rows        [][]rune
	row, column int
}

func cellsOf(text []byte) []rune {
	g := grid{rows: [][]rune{nil}}
	for _, r := range string(text) {
		g.put(r)
	}
	return g.rows[0]
}

// current returns the cursor's row, which then has at least so many cells.
func (g *grid) current(cells int) *[]rune {
	for len(g.rows) <= g.row {
		g.rows = append(g.rows, nil)
	}
	row := &g.rows[g.row]
	for len(*row) < cells {
		*row = append(*row, ' ')
	}
	return row
}

// put writes a character at the cursor.
func (g *grid) put(r rune) {
	width := max(widths.RuneWidth(r), 1)
	if r == '\t' {
		width = tabStop - g.column%tabStop
		if g.column < len(*g.current(0)) { // a tab erases nothing
			g.column += width
			return
		}
	}
	cells := (*g.current(g.column + width))[g.column : g.column+width]
	clear(cells)
	cells[0] = r
	g.column += width
}

// blank erases the cells of the cursor's row from one column up to another.
func (g *grid) blank(from, to int) {
	row := g.current(0)
	if to >= len(*row) {
		*row = (*row)[:min(from, len(*row))]
		return
	}
	for i := from; i < to; i++ {
		(*row)[i] = ' '
	}
}

func (g *grid) insertCells(n int) {
	row := g.current(g.column)
	*row = slices.Insert(*row, g.column, slices.Repeat([]rune{' '}, n)...)
}

func (g *grid) deleteCells(n int) {
	row := g.current(g.column)
	*row = slices.Delete(*row, g.column, min(g.column+n, len(*row)))
}

// lastUsed returns the last row that is not blank, or 0.
func (g *grid) lastUsed() int {
	for i, row := range slices.Backward(g.rows) {
		if slices.ContainsFunc(row, func(r rune) bool { return r != ' ' && r != covered }) {
			return i
		}
	}
	return 0
}

// text returns the rows down to the cursor or the last used one. Blanks lead up to the cursor, since a prompt may
// end with a move and not with a blank.
func (g *grid) text() (text []byte) {
	g.current(0)
	for i, row := range g.rows[:max(g.row, g.lastUsed())+1] {
		if i > 0 {
			text = append(text, rowEnd...)
		}
		for _, r := range row {
			if r != covered {
				text = utf8.AppendRune(text, r)
			}
		}
		for column := len(row); i == g.row && column < g.column; column++ {
			text = append(text, ' ')
		}
	}
	return text
}
