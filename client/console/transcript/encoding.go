package transcript

import (
	"strings"

	"golang.org/x/text/encoding/unicode"
)

// decoded returns a saved output as UTF-8. PowerShell redirects to UTF-16, which is recognised by its byte order mark or
// by its zero bytes: in English text every second byte is one.
func decoded(text string) string {
	head := text[:min(len(text), 256)]
	var zeros [2]int // at even and at odd positions
	for i := range len(head) {
		if head[i] == 0 {
			zeros[i%2]++
		}
	}
	many := len(head) / 4 // half of the characters, so that a few stray zeros do not count
	hasMark := strings.HasPrefix(text, "\xff\xfe") || strings.HasPrefix(text, "\xfe\xff")

	switch {
	case hasMark, zeros[1]-zeros[0] > many:
		return fromUTF16(text, unicode.LittleEndian)
	case zeros[0]-zeros[1] > many:
		return fromUTF16(text, unicode.BigEndian)
	}

	text = strings.TrimPrefix(text, "\ufeff")
	if !strings.Contains(text, "\n") { // its lines end with carriage returns alone
		return strings.ReplaceAll(text, "\r", "\n")
	}
	return text
}

// fromUTF16 uses the order only if the text has no mark. It replaces what is invalid.
func fromUTF16(text string, order unicode.Endianness) string {
	text, _ = unicode.UTF16(order, unicode.UseBOM).NewDecoder().String(text)
	return text
}
