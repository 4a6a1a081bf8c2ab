package textfmt

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"paxbank/client/support/escape"
)

// Columns is the width of what is printed.
const Columns = 80

// These are the most characters that Excerpt and OneLine keep.
const (
	maxExcerpt = 200
	maxOneLine = 600
)

// Cut cuts a text off after so many characters, and marks the cut.
func Cut(text string, most int) string {
	if r := []rune(text); len(r) > most {
		return string(r[:most]) + "…"
	}
	return text
}

// Excerpt cuts a text that a sentence quotes as its evidence.
func Excerpt(text string) string { return Cut(text, maxExcerpt) }

// OneLine makes untrusted text safe to print on one line.
func OneLine(text string) string {
	text = escape.Text(strings.Join(strings.Fields(text), " "))
	return Cut(text, maxOneLine)
}

// Wrapped breaks a text at blanks into at most so many lines. What is left out is replaced
// by "…".
func Wrapped(text string, width, most int) (lines []string) {
	r := []rune(text)
	for len(r) > width {
		if len(lines) == most-1 {
			return append(lines, string(r[:width-1])+"…")
		}
		at := width
		for at > width/2 && r[at] != ' ' {
			at--
		}
		if r[at] != ' ' {
			at = width
		}
		lines = append(lines, string(r[:at]))
		r = []rune(strings.TrimLeft(string(r[at:]), " "))
	}
	return append(lines, string(r))
}

// CutBytes shortens s to at most limit bytes and appends the number of missing bytes.
func CutBytes(s string, limit int) string {
	if len(s) <= limit {
		return s
	}
	n := limit
	for n > 0 && !utf8.RuneStart(s[n]) {
		n--
	}
	return fmt.Sprintf("%s… (%d more bytes)", s[:n], len(s)-n)
}

// NonEmpty returns the texts that are not "".
func NonEmpty(texts ...string) []string {
	return slices.DeleteFunc(texts, func(text string) bool { return text == "" })
}
