package table

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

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
