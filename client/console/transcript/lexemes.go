package transcript

import "strings"

// lexemesOf returns the places of all matches of lexeme in a line. That pattern is slow, so only unusual words get it.
func lexemesOf(line string) (places [][2]int) {
	for at := 0; at < len(line); {
		if length := usualLexeme(line[at:]); length > 0 {
			places, at = append(places, [2]int{at, at + length}), at+length
			continue
		}
		if line[at] == ' ' {
			at++
			continue
		}

		// The pattern looks at what stands before a lexeme, so it gets the whole word.
		start := strings.LastIndexByte(line[:at], ' ') + 1
		word, _, _ := strings.Cut(line[start:], " ")
		for _, found := range lexeme.FindAllStringIndex(word, -1) {
			if start+found[0] >= at {
				places = append(places, [2]int{start + found[0], start + found[1]})
			}
		}
		at = start + len(word)
	}
	return places
}

// plainSigns are lexemes by themselves, and never part of one.
const plainSigns = "()[]{},:;|#"

// usualLexeme returns the length of the sign, name or number with which a text begins, or 0 if it has to be searched.
func usualLexeme(text string) int {
	isDigit := func(b byte) bool { return '0' <= b && b <= '9' }
	isInName := func(b byte) bool { return isDigit(b) || b == '_' || 'a' <= b|0x20 && b|0x20 <= 'z' }

	if strings.IndexByte(plainSigns, text[0]) >= 0 {
		return 1
	}
	if text[0] == '=' && len(text) > 1 && strings.IndexByte("-=>", text[1]) < 0 {
		return 1
	}

	end := 0
	for end < len(text) && isInName(text[end]) {
		end++
		if isDecimalPoint := isDigit(text[0]) && end+1 < len(text) && text[end] == '.' && isDigit(text[end+1]); isDecimalPoint {
			end++
		}
	}
	if end == len(text) || strings.IndexByte(plainSigns+" =", text[end]) >= 0 {
		return end
	}
	return 0
}
