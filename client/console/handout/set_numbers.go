package handout

import (
	"bytes"

	"paxbank/internal/lazy/regexp"
)

var (
	// numberedRow has the number of a set as its first cell, and continuingRow an empty one.
	numberedRow   = regexp.MustCompile(`^ *"?\d+"? *[,;\t]`)
	continuingRow = regexp.MustCompile(`^ *("")? *[,;\t]`)
)

// WithSetInEveryRow returns a mended test set in which the rows that continue a set have its number too.
func WithSetInEveryRow(text []byte) (numbered []byte) {
	var firstCell []byte
	isInQuotes := false
	for line := range bytes.Lines(text) {
		switch empty := continuingRow.Find(line); {
		case isInQuotes:
		case numberedRow.Match(line):
			firstCell = numberedRow.Find(line)
		case empty != nil && firstCell != nil && hasText(line):
			numbered, line = append(numbered, firstCell...), line[len(empty):]
		}
		numbered = append(numbered, line...)
		isInQuotes = isInQuotes != (bytes.Count(line, []byte(`"`))%2 == 1)
	}
	return numbered
}

// HasSetInEveryRow reports whether a test set repeats the number of a set in the rows that continue it.
func HasSetInEveryRow(text []byte) bool {
	var last []byte
	repeats := false
	for line := range bytes.Lines(text) {
		if continuingRow.Match(line) && hasText(line) {
			return false
		}
		number := numberedRow.Find(line)
		repeats = repeats || number != nil && bytes.Equal(number, last)
		last = number
	}
	return repeats
}

func hasText(row []byte) bool { return len(bytes.Trim(row, " \",;\t\r\n")) > 0 }
