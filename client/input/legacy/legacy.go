// Package legacy reads what releases up to 0.13.0 stored in runs and classes. They kept their inputs as the original
// bytes, and guessed two encodings that paxbank no longer accepts. It is pure.
package legacy

import (
	"bytes"
	"errors"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"paxbank/internal/textfile"
)

// Migrate returns a stored file with the text that those releases saw, in a form that package textfile reads. A file
// that it reads already stays as it is.
func Migrate(stored []byte) []byte {
	switch strings.IndexByte(textfile.Decode(stored), 0) { // UTF-16 without a mark was accepted if it began with ASCII
	case 0:
		stored = append([]byte("\xfe\xff"), stored...)
	case 1:
		stored = append([]byte("\xff\xfe"), stored...)
	}
	_, err := textfile.Read(stored)
	hasLoneSurrogate := errors.Is(err, textfile.ErrDamaged) && len(stored)%2 == 0 // an odd length was refused
	if hasLoneSurrogate {
		return []byte("\ufeff" + textfile.Decode(stored))
	}
	return FromWindows(stored)
}

// FromWindows is Migrate for a YAML file, for which only Windows-1252 was guessed.
func FromWindows(stored []byte) []byte {
	text := textfile.Decode(stored)
	if utf8.ValidString(text) {
		return stored
	}
	return []byte("\ufeff" + Text(text))
}

// Originals returns the bytes that a file may have had before it was converted to UTF-8, and those that it has.
func Originals(converted []byte) [][]byte {
	text := []byte(textfile.Decode(converted))
	originals := [][]byte{converted}
	for _, guessed := range []encoding.Encoding{
		charmap.Windows1252, unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM), unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM),
	} {
		if original, err := guessed.NewEncoder().Bytes(text); err == nil && !bytes.Equal(original, converted) {
			originals = append(originals, original)
		}
	}
	return originals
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
