// Package emulator turns what a program writes to a terminal into the text that a person sees, and answers the
// program's queries. It is pure.
//
//	s := emulator.New()
//	change := s.Write(output)
//	send(change.Reply)
//	read(s.Text())
//
// The text has every row that was shown, also those that have scrolled out or were cleared away. A row is as long as
// it was printed: it is not wrapped. Rows end with "\r\n", and colours are dropped.
//
// Escape sequences are parsed by charmbracelet/x/ansi. A full emulator keeps a grid of cells, which takes a fraction
// of a megabyte of log lines in a second. Here plain text is only appended, and rows become cells only while the
// cursor is in them.
package emulator

import (
	"bytes"
	"unicode/utf8"

	"github.com/charmbracelet/x/ansi"
	"github.com/charmbracelet/x/ansi/parser"
)

// The size of the terminal. Tables are wider than usual screens.
const (
	Rows    = 200
	Columns = 400
)

const rowEnd = "\r\n"

// Screen is one terminal.
type Screen struct {
	text  []byte
	lines int // row ends in text, and in what was discarded
	// above is the number of rows on the screen above those of editing, or above the last row of the text.
	above   int
	editing *grid // nil while the cursor is at the end of the text
	saved   position

	applicationKeys bool

	parser  *ansi.Parser
	partial []byte // of a character that the next write completes
	change  Change
}

// position is a place on the screen, from 0.
type position struct{ row, column int }

// Change is the effect of a write.
type Change struct {
	// From is the offset of the first byte of the text that is new or different.
	From int
	// Reply is what the terminal sends to the program.
	Reply []byte
}

// New returns an empty screen.
func New() *Screen {
	const maxTitle = 256 // titles and other strings are skipped
	s := &Screen{parser: new(ansi.Parser)}
	s.parser.SetParamsSize(parser.MaxParamsSize)
	s.parser.SetDataSize(maxTitle)
	s.parser.SetHandler(ansi.Handler{HandleCsi: s.controlSequence, HandleEsc: s.escapeSequence})
	return s
}

// Text returns all that was shown. It is valid until the next write.
func (s *Screen) Text() []byte { return s.text }

// Lines returns the number of rows before the last one, including those that were discarded.
func (s *Screen) Lines() int { return s.lines }

// ApplicationKeys reports whether the program wants ESC O A for an arrow key, and not ESC [ A.
func (s *Screen) ApplicationKeys() bool { return s.applicationKeys }

// Discard forgets up to n bytes at the beginning of the text, and returns how many.
func (s *Screen) Discard(n int) int {
	if s.editing != nil {
		n = min(n, s.editing.offset)
		s.editing.offset -= n
	}
	s.text = bytes.Clone(s.text[n:])
	return n
}

// Write shows a piece of output, which may end anywhere.
func (s *Screen) Write(output []byte) Change {
	s.change = Change{From: len(s.text)}
	if len(s.partial) > 0 {
		output, s.partial = append(s.partial, output...), nil
	}
	for len(output) > 0 {
		output = output[s.consume(output):]
	}
	s.render()
	return s.change
}

// consume shows the beginning of some output, and returns its length.
func (s *Screen) consume(output []byte) int {
	first := output[0]
	inSequence := s.parser.State() != parser.GroundState
	switch {
	case first == '\n':
		s.parser.Reset() // a sequence that never ends must not hide all later output
		s.newLine()
		return 1
	case inSequence || first == ansi.ESC:
		s.parser.Advance(first)
		return 1
	case first == '\r' && bytes.HasPrefix(bytes.TrimLeft(output[:min(len(output), 3)], "\r"), []byte("\n")):
		return 1 // the line feed does its work
	case !printable(first):
		s.control(first)
		return 1
	case s.editing == nil:
		return s.appendPlain(output)
	case !utf8.FullRune(output):
		s.partial = bytes.Clone(output)
		return len(output)
	}
	r, size := utf8.DecodeRune(output)
	s.editing.put(r)
	return size
}

func printable(b byte) bool { return b >= ' ' && b != ansi.DEL || b == '\t' }

// appendPlain adds the text up to the next control character, and returns its length.
func (s *Screen) appendPlain(output []byte) int {
	end := 1
	for end < len(output) && printable(output[end]) {
		end++
	}
	s.text = append(s.text, output[:end]...)
	return end
}

// newLine also returns the cursor to the first column, as the terminal's driver does for nearly all programs.
func (s *Screen) newLine() {
	if g := s.editing; g != nil {
		if g.row < g.lastUsed() {
			g.row, g.column = g.row+1, 0
			return
		}
		s.finishEditing()
	}
	s.text = append(s.text, rowEnd...)
	s.lines++
	s.above = min(s.above+1, Rows-1)
}

// edit returns the rows around the cursor as cells.
func (s *Screen) edit() *grid {
	if s.editing == nil {
		offset := bytes.LastIndexByte(s.text, '\n') + 1
		row := cellsOf(s.text[offset:])
		s.editing = &grid{offset: offset, rows: [][]rune{row}, column: len(row)}
	}
	return s.editing
}

// finishEditing puts the cursor at the end of the text.
func (s *Screen) finishEditing() {
	g := s.editing
	g.row, g.column = max(g.row, g.lastUsed()), 0
	s.render()
	s.above += g.row
	s.editing = nil
}

// render replaces the end of the text by the rows that are being edited.
func (s *Screen) render() {
	g := s.editing
	if g == nil {
		return
	}
	before, now := s.text[g.offset:], g.text()
	same := 0
	for same < min(len(before), len(now)) && before[same] == now[same] {
		same++
	}
	s.lines += bytes.Count(now, []byte("\n")) - bytes.Count(before, []byte("\n"))
	s.change.From = min(s.change.From, g.offset+same)
	s.text = append(s.text[:g.offset], now...)
}

func (s *Screen) cursor() position {
	g := s.edit()
	return position{s.above + g.row, g.column % Columns}
}

// moveTo moves the cursor to the nearest place on the screen.
func (s *Screen) moveTo(p position) {
	g, row := s.edit(), min(max(p.row, 0), Rows-1)
	for s.above > row && g.offset > 0 {
		end := g.offset
		g.offset = bytes.LastIndexByte(s.text[:end-1], '\n') + 1
		cells := cellsOf(bytes.TrimSuffix(s.text[g.offset:end], []byte(rowEnd)))
		g.rows = append([][]rune{cells}, g.rows...)
		g.row++
		s.above--
	}
	row = max(row-s.above, 0)
	wrapped := 0 // a row that is wider than the screen continues below, and the cursor stays in that part
	if row == g.row {
		wrapped = g.column - g.column%Columns
	}
	g.row, g.column = row, wrapped+min(max(p.column, 0), Columns-1)
}

// clear begins a new screen. The old one stays in the text: a person had the time to read it.
func (s *Screen) clear() {
	at := s.cursor()
	s.editing.row = 0
	s.finishEditing()
	if len(s.text) > 0 && !bytes.HasSuffix(s.text, []byte("\n")) {
		s.newLine()
	}
	s.above = 0
	s.moveTo(at)
}
