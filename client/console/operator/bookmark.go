package operator

import (
	"bytes"
	"strings"

	"paxbank/client/console/emulator"
)

// bookmark is a place in the text of a terminal. A plain offset would not do, because a program may draw its last rows
// again: a progress bar replaces "10 %" by "20 %", and a menu moves its arrow. All of such a row counts as new.
type bookmark struct {
	row    int    // the offset of its row
	before string // the text of that row up to the place
}

func bookmarkAtEnd(text []byte) bookmark {
	const longest = 4 * emulator.Columns // of a row that is drawn again
	tail := max(0, len(text)-longest)
	row := tail + bytes.LastIndexByte(text[tail:], '\n') + 1
	return bookmark{row, string(text[row:])}
}

// in returns the offset of the place, or that of its row if other text has replaced it. A row may lose its last blanks.
func (b bookmark) in(text []byte) int {
	row := min(b.row, len(text))
	for _, before := range []string{b.before, strings.TrimRight(b.before, " ")} {
		if bytes.HasPrefix(text[row:], []byte(before)) {
			return row + len(before)
		}
	}
	return row
}

// follow is told from which offset the text has changed. It moves the place up if a row above it was drawn again.
func (b *bookmark) follow(text []byte, changed int) {
	if changed < b.row {
		*b = bookmark{row: bytes.LastIndexByte(text[:changed], '\n') + 1}
	}
}

// discarded is told that the text has lost its first n bytes.
func (b *bookmark) discarded(n int) {
	if b.row < n {
		*b = bookmark{}
		return
	}
	b.row -= n
}
