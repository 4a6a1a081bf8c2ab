// Package textfile turns the bytes of a file into text. It follows a byte order mark, and otherwise expects UTF-8. It
// never guesses a code page, since the bytes do not say which one they are in. It is pure.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// The errors of Read.
var (
	ErrBinary  = errors.New("file is not text, or is UTF-16 without a byte order mark")
	ErrDamaged = errors.New("file begins as UTF-16, but is cut or damaged here")
)

// Read is Decode for a file that must be whole. With an error it returns the text before the cause, which gives its place.
func Read(data []byte) (string, error) {
	text := Decode(data)
	if strings.Contains(text, "\ufffd") { // it stands for damage, unless the file has it too
		if again := EncodeLike(data, text); !bytes.Equal(again, data) {
			same := commonPrefix(data, again)
			return Decode(data[:same-same%2]), ErrDamaged
		}
	}
	if before, _, hasZero := strings.Cut(text, "\x00"); hasZero {
		return before, ErrBinary
	}
	return text, nil
}

func commonPrefix(a, b []byte) (length int) {
	for length < min(len(a), len(b)) && a[length] == b[length] {
		length++
	}
	return length
}

// Decode returns the text of a file, without its byte order mark. Bytes that are not UTF-8 stay; Flaws finds them.
func Decode(data []byte) string {
	var text strings.Builder
	text.Grow(len(data))
	_, _ = io.Copy(&text, NewReader(bytes.NewReader(data))) // what is invalid in UTF-16 is replaced
	return text.String()
}

// NewReader is Decode for a stream.
func NewReader(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// EncodeLike reverses Decode for a file that is edited: the new text gets the byte order mark of the original.
func EncodeLike(original []byte, text string) []byte {
	switch {
	case bytes.HasPrefix(original, []byte("\ufeff")):
		text = "\ufeff" + text
	case bytes.HasPrefix(original, []byte("\xff\xfe")):
		text, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text) // it has every character
	case bytes.HasPrefix(original, []byte("\xfe\xff")):
		text, _ = unicode.UTF16(unicode.BigEndian, unicode.UseBOM).NewEncoder().String(text)
	}
	return []byte(text)
}

// IsBinary reports whether a decoded file has a zero byte, as programs, archives and UTF-16 without a mark have.
func IsBinary(text string) bool { return strings.Contains(text, "\x00") }

// Flaw is a byte that is not UTF-8. Lines and columns count from 1, and columns count characters.
type Flaw struct {
	Line, Column int
	Byte         byte
}

func (f Flaw) String() string { return fmt.Sprintf("byte 0x%02x is not UTF-8", f.Byte) }

// Flaws returns the first flaw of each line of a decoded file.
func Flaws(text string) (flaws []Flaw) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		if utf8.ValidString(line) {
			continue
		}
		for at, r := range line {
			if r == utf8.RuneError && !strings.HasPrefix(line[at:], "\ufffd") {
				flaws = append(flaws, Flaw{number, utf8.RuneCountInString(line[:at]) + 1, line[at]})
				break
			}
		}
	}
	return flaws
}
