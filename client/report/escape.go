package report

import (
	"fmt"
	"strconv"
	"strings"
	"unicode/utf8"

	"paxbank/client/support/textfmt"
)

// Names, messages and outputs come from untrusted programs. Each of their strings is passed
// through visible before it is displayed. Each format escapes its own syntax in addition.

// Limits for single strings, in bytes. A truncated string ends with the number of bytes that
// are missing.
const (
	maxName    = 200
	maxCell    = 1_000
	maxMessage = 4_000
	maxOutput  = 16_000  // of one section
	maxAgain   = 100_000 // the commands that repeat a set. They may have all rows of generated traffic
)

// safe is trusted text that is printed unchanged, such as colour codes.
type safe string

// visible replaces everything that is not a printable character by an escape: control
// characters (and thereby ANSI sequences), bidirectional and other formatting characters, and
// invalid UTF-8. Characters in keep are not replaced.
func visible(s, keep string) string {
	if isPrintableASCII(s) {
		return s
	}
	var b strings.Builder
	for i := 0; i < len(s); {
		r, size := utf8.DecodeRuneInString(s[i:])
		switch {
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case strconv.IsGraphic(r) || strings.ContainsRune(keep, r):
			b.WriteRune(r)
		default:
			quoted := strconv.QuoteRuneToASCII(r)
			b.WriteString(quoted[1 : len(quoted)-1])
		}
		i += size
	}
	return b.String()
}

// isPrintableASCII reports whether s consists of printable ASCII, as nearly all strings do.
func isPrintableASCII(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r < ' ' || r > '~' })
}

// oneLine returns s for a name or a cell of a table.
func oneLine(s string, limit int) string { return visible(textfmt.CutBytes(s, limit), "") }

// lines returns s for a text of several lines.
func lines(s string, limit int) string {
	return visible(textfmt.CutBytes(strings.ReplaceAll(s, "\r\n", "\n"), limit), "\n\t")
}
