// Package escape makes the output of untrusted programs safe to print.
//
// [StripColours] only removes what a terminal needs, so that an output can be quoted. Its result is not yet safe to print.
package escape

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"
)

// escapeLimit bounds the result of Text in bytes, not counting the note about omitted
// text.
const escapeLimit = 64 << 10

// Text makes text safe to print on a terminal. It replaces what is not printable by \x…
// in hexadecimal: control characters and thereby all ANSI escape sequences, invalid
// UTF-8, bidirectional controls and invisible characters. Newlines and tabs stay. Text
// beyond 64 KiB is cut, with a note of how many bytes are missing. HTML and XML need
// their own escaping in addition.
func Text(s string) string {
	var b strings.Builder
	for i, r := range s {
		if b.Len() >= escapeLimit {
			fmt.Fprintf(&b, "… (%d more bytes)", len(s)-i)
			break
		}
		switch {
		case r == '\n' || r == '\t':
			b.WriteRune(r)
		case r == utf8.RuneError && !strings.HasPrefix(s[i:], string(utf8.RuneError)):
			fmt.Fprintf(&b, `\x%02x`, s[i])
		case unicode.IsPrint(r):
			b.WriteRune(r)
		case r < 0x100:
			fmt.Fprintf(&b, `\x%02x`, r)
		default:
			fmt.Fprintf(&b, `\x{%x}`, r)
		}
	}
	return b.String()
}
