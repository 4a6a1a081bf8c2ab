package textfmt

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"paxbank/client/support/escape"
)

// Joined joins those remarks that are not empty.
func Joined(remarks ...string) string {
	return strings.Join(slices.DeleteFunc(remarks, func(r string) bool { return r == "" }), "; ")
}

// Words formats a duration in seconds, minutes or hours.
func Words(d time.Duration) string {
	switch {
	case d < 90*time.Second:
		return fmt.Sprintf("%.0f s", d.Seconds())
	case d < 90*time.Minute:
		return fmt.Sprintf("%.0f min", d.Minutes())
	}
	return fmt.Sprintf("%.1f h", d.Hours())
}

// BytesText formats a size in the largest unit that fits exactly.
func BytesText(n int64) string {
	for _, u := range []struct {
		name string
		bits uint
	}{{"GiB", 30}, {"MiB", 20}, {"KiB", 10}} {
		if n >= 1<<u.bits && n%(1<<u.bits) == 0 {
			return fmt.Sprintf("%d %s", n>>u.bits, u.name)
		}
	}
	return fmt.Sprintf("%d bytes", n)
}

// Cell returns untrusted text for a spreadsheet. Text that would be a formula gets a
// quote in front.
func Cell(text string) string {
	text = escape.Text(text)
	if text != "" && strings.ContainsRune("=+-@\t", rune(text[0])) {
		return "'" + text
	}
	return text
}

// OrNone puts words in the place of an empty score.
func OrNone(score string) string { return cmp.Or(score, "no score") }

// Columns is the width of what is printed.
const Columns = 80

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

// SortedKeys returns the keys of a map in the order in which they are listed.
func SortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }

// maxNote is the maximum length of a note in runes.
const maxNote = 600

// OneLine makes untrusted text safe to print on one line.
func OneLine(text string) string {
	text = escape.Text(strings.Join(strings.Fields(text), " "))
	return Cut(text, maxNote)
}
