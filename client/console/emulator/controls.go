package emulator

import (
	"fmt"
	"math"

	"github.com/charmbracelet/x/ansi"
)

// The sequences are those of ECMA-48 and xterm. Others, such as colours and scrolling regions, have no effect.

func (s *Screen) control(b byte) {
	switch b {
	case '\r':
		s.moveTo(position{s.cursor().row, 0})
	case '\b':
		s.moveBy(0, -1)
	}
}

func (s *Screen) moveBy(rows, columns int) {
	at := s.cursor()
	s.moveTo(position{at.row + rows, at.column + columns})
}

func (s *Screen) escapeSequence(cmd ansi.Cmd) {
	if cmd.Intermediate() != 0 { // the choice of a character set
		return
	}
	switch cmd.Final() {
	case '7':
		s.saved = s.cursor()
	case '8':
		s.moveTo(s.saved)
	case 'M':
		s.moveBy(-1, 0)
	case 'D', 'E':
		s.newLine()
	case 'c':
		s.clear()
		s.moveTo(position{})
	}
}

func (s *Screen) controlSequence(cmd ansi.Cmd, params ansi.Params) {
	const applicationKeys, alternateScreen = 1, 1049
	first, _, _ := params.Param(0, 0)
	second, _, _ := params.Param(1, 0)
	switch final := cmd.Final(); {
	case cmd.Intermediate() != 0, final == 'm':
	case final == 'n' || final == 'c' || final == 't':
		s.answer(cmd, first)
	case cmd.Prefix() == '?' && first == alternateScreen:
		s.clear()
		s.moveTo(position{})
	case cmd.Prefix() == '?' && first == applicationKeys:
		s.applicationKeys = final == 'h'
	case cmd.Prefix() != 0:
	case final == 'b':
		s.repeat(count(first))
	case final == 'J':
		s.eraseScreen(first)
	case final == 'K':
		s.eraseRow(first)
	default:
		s.move(final, count(first), count(second))
	}
}

// repeat prints the character before the cursor n more times.
func (s *Screen) repeat(n int) {
	g := s.edit()
	if g.row >= len(g.rows) || g.column == 0 || g.column > len(g.rows[g.row]) {
		return
	}
	for range n {
		g.put(g.rows[g.row][g.column-1])
	}
}

// count returns a parameter that counts from 1.
func count(param int) int { return min(max(param, 1), Columns) }

// move moves the cursor, or the cells after it.
func (s *Screen) move(final byte, n, column int) {
	switch final {
	case 'A':
		s.moveBy(-n, 0)
	case 'B':
		s.moveBy(n, 0)
	case 'C':
		s.moveBy(0, n)
	case 'D':
		s.moveBy(0, -n)
	case 'E':
		s.moveBy(n, -Columns)
	case 'F':
		s.moveBy(-n, -Columns)
	case 'G', '`':
		s.moveTo(position{s.cursor().row, n - 1})
	case 'd':
		s.moveTo(position{n - 1, s.cursor().column})
	case 'H', 'f':
		s.moveTo(position{n - 1, column - 1})
	case 's':
		s.saved = s.cursor()
	case 'u':
		s.moveTo(s.saved)
	case 'X':
		g := s.edit()
		g.blank(g.column, g.column+n)
	case 'P':
		s.edit().deleteCells(n)
	case '@':
		s.edit().insertCells(n)
	}
}

// What is erased, counted from the cursor.
const (
	toEnd = iota
	fromStart
	whole
)

func (s *Screen) eraseRow(part int) {
	if s.editing == nil && part == toEnd { // coloured logs do so in every line
		return
	}
	switch g := s.edit(); part {
	case toEnd:
		g.blank(g.column, math.MaxInt)
	case fromStart:
		g.blank(0, g.column+1)
	case whole:
		g.blank(0, math.MaxInt)
	}
}

func (s *Screen) eraseScreen(part int) {
	atHome := s.cursor() == position{}
	switch {
	case part == whole, part == toEnd && atHome && s.editing.lastUsed() > 0:
		s.clear()
	case part == toEnd:
		s.eraseRow(toEnd)
		s.editing.rows = s.editing.rows[:s.editing.row+1]
	}
}

// answer replies to the queries for which a program would wait.
func (s *Screen) answer(cmd ansi.Cmd, what int) {
	reply := ""
	switch fmt.Sprintf("%c%d%c", max(cmd.Prefix(), ' '), what, cmd.Final()) {
	case " 5n":
		reply = "0n" // no malfunction
	case " 6n":
		at := s.cursor()
		reply = fmt.Sprintf("%d;%dR", at.row+1, at.column+1)
	case " 0c":
		reply = "?1;2c" // a VT100
	case ">0c":
		reply = ">0;0;0c"
	case " 18t":
		reply = fmt.Sprintf("8;%d;%dt", Rows, Columns)
	default:
		return
	}
	s.change.Reply = append(s.change.Reply, "\x1b["+reply...)
}
