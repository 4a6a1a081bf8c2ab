package table

import (
	"bytes"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	unicodes "golang.org/x/text/encoding/unicode"
)

// decode converts a file from a spreadsheet or editor to UTF-8. Only a byte order mark is removed, which
// editors do not count. ok is false when data is not text.
func decode(data []byte, diag Reporter) (text string, ok bool) {
	if order, isUTF16 := orderOfUTF16(data); isUTF16 {
		return decodeUTF16(data, order, diag)
	}
	data = bytes.TrimPrefix(data, []byte("\xef\xbb\xbf"))
	if i := bytes.IndexByte(data, 0); i >= 0 {
		// An archive, a spreadsheet or a program: one error explains more than hundreds of
		// invalid rows.
		diag.Error(placeIn(string(data[:i]), i), "file is not text (save it as CSV UTF-8)")
		return "", false
	}
	if utf8.Valid(data) {
		return string(data), true
	}
	return decodeWindows(data, diag), true
}

// orderOfUTF16 reports whether data is UTF-16, and in which order of bytes.
func orderOfUTF16(data []byte) (order unicodes.Endianness, isUTF16 bool) {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe\x00\x00")): // UTF-32
		return order, false
	case bytes.HasPrefix(data, []byte("\xff\xfe")), unmarkedUTF16(data, 1):
		return unicodes.LittleEndian, true
	}
	return unicodes.BigEndian, bytes.HasPrefix(data, []byte("\xfe\xff")) || unmarkedUTF16(data, 0)
}

// unmarkedUTF16 reports whether data begins with ASCII in UTF-16, whose zero bytes are at even (0) or odd (1)
// offsets.
func unmarkedUTF16(data []byte, zero int) bool {
	const sample = 16
	for i, b := range data[:min(len(data), sample)] {
		if (b == 0) != (i%2 == zero) || b >= utf8.RuneSelf {
			return false
		}
	}
	return len(data) >= sample && len(data)%2 == 0
}

// decodeUTF16 decodes what spreadsheets call Unicode text.
func decodeUTF16(data []byte, order unicodes.Endianness, diag Reporter) (string, bool) {
	var b strings.Builder
	b.Grow(len(data) / 2) // enough for a file of ASCII
	odd := len(data) % 2
	decoder := unicodes.UTF16(order, unicodes.UseBOM).NewDecoder()
	_, _ = io.Copy(&b, decoder.Reader(bytes.NewReader(data[:len(data)-odd]))) // what is invalid is replaced
	text, _, hasZero := strings.Cut(b.String(), "\x00")
	if hasZero || odd > 0 {
		diag.Error(placeIn(text, len(text)), "file is not UTF-16 text, although it begins with a byte order mark (save it as CSV UTF-8)")
		return "", false
	}
	return text, true
}

// decodeWindows decodes bytes that are not UTF-8 as Windows-1252, one by one, so that it
// also handles files with both encodings.
func decodeWindows(data []byte, diag Reporter) string {
	var b strings.Builder
	warned := false
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		if r == utf8.RuneError && size == 1 {
			if !warned {
				warned = true
				at := placeIn(b.String(), b.Len())
				diag.Warn(at, "%s", fmt.Sprintf("byte 0x%02x is not UTF-8 and is read as Windows-1252 (save the file as CSV UTF-8)", data[0]))
			}
			r = charmap.Windows1252.DecodeByte(data[0])
		}
		b.WriteRune(r)
		data = data[size:]
	}
	return b.String()
}

// Curly replaces every typographic double quote. It differs from the plain one, because a
// typographic quote needs no escape inside a quoted cell.
const Curly = '“'

// replacement is a visible typographic character, with the offset of its plain form in the plain text.
type replacement struct {
	offset int
	typed  rune
}

// plainText replaces typographic characters by their plain forms, one for one.
func plainText(s string) (plain string, replaced []replacement) {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf || s[i] < ' ' && s[i] != '\n' && s[i] != '\t' && s[i] != '\r' {
			return plainRunes(s)
		}
	}
	return s, nil
}

func plainRunes(s string) (plain string, replaced []replacement) {
	var b strings.Builder
	b.Grow(len(s))
	for _, r := range s {
		p := plainRune(r)
		if isTypographic := p != r || r == Curly; isTypographic && p != ' ' {
			replaced = append(replaced, replacement{b.Len(), r})
		}
		b.WriteRune(p)
	}
	return b.String(), replaced
}

func plainForm(r rune) rune {
	if r == Curly {
		return '"'
	}
	return r
}

func plainRune(r rune) rune {
	switch r {
	case '\n', '\t', '\r':
		return r
	case '“', '”', '„', '‟', '«', '»', '″', '〝', '〞', '＂':
		return Curly
	case '‘', '’', '‚', '‛', '′', '`', '´':
		return '\''
	case '‐', '‑', '‒', '–', '—', '―', '−':
		return '-'
	case '、':
		return ','
	}
	switch {
	case r >= '！' && r <= '～': // full-width forms of ASCII
		return r - '！' + '!'
	case unicode.IsSpace(r), unicode.IsControl(r), unicode.Is(unicode.Cf, r): // no-break and zero-width spaces, marks of direction
		return ' '
	}
	return r
}

// placeIn returns the place of byte i of a file.
func placeIn(s string, i int) Place { return NewCursor(s, Place{1, 1}).At(i) }
