// Package legacy reads what releases up to 0.13.0 stored in runs and classes. They kept their inputs as the original
// bytes, and guessed two encodings that paxbank no longer accepts. It is pure.
package legacy

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"paxbank/internal/textfile"
)

// Migrate returns a stored file with the text that those releases saw, in a form that package textfile reads. A file
// that it reads already stays as it is.
func Migrate(stored []byte) []byte {
	text := textfile.Decode(stored)
	switch {
	case strings.IndexByte(text, 0) == 0: // UTF-16 without a mark was accepted if it began with ASCII
		return append([]byte("\xfe\xff"), stored...)
	case strings.IndexByte(text, 0) == 1:
		return append([]byte("\xff\xfe"), stored...)
	case utf8.ValidString(text):
		return stored
	}
	return []byte("\ufeff" + Text(text))
}

// Text reads each byte that is not UTF-8 as Windows-1252.
func Text(text string) string {
	var out strings.Builder
	for at, r := range text {
		if r == utf8.RuneError && !strings.HasPrefix(text[at:], "\ufffd") {
			r = charmap.Windows1252.DecodeByte(text[at])
		}
		out.WriteRune(r)
	}
	return out.String()
}
