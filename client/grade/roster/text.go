package roster

import (
	"slices"
	"strings"
	"unicode"

	"paxbank/internal/lazy/regexp"

	"golang.org/x/text/unicode/norm"
)

// normalize ignores case, blanks, and that macOS stores accents as separate characters.
func normalize(text string) string {
	return strings.ToLower(strings.Join(strings.Fields(norm.NFKC.String(text)), " "))
}

var spreadsheetNumber = regexp.MustCompile(`^0*(\d+)(?:\.0)?$`)

// exactID ignores the # that Brightspace puts before ids.
func exactID(text string) string { return strings.TrimPrefix(normalize(text), "#") }

// idOf also ignores what spreadsheets do to a number: they drop leading zeros, or add .0.
func idOf(text string) string { return spreadsheetNumber.ReplaceAllString(exactID(text), "$1") }

func isNumber(text string) bool { return spreadsheetNumber.MatchString(text) }

func isWordPart(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) }

// Sites drop these from the names of files.
var dropped = strings.NewReplacer("'", "", "’", "", "`", "", `"`, "", "/", "", ":", "")

// nameOf returns the words of a name. "Lee, Ann" is "ann lee".
func nameOf(text string) string {
	if last, first, ok := strings.Cut(text, ","); ok {
		text = first + " " + last
	}
	return wordsOf(text)
}

func wordsOf(text string) string {
	return strings.Join(strings.FieldsFunc(dropped.Replace(normalize(text)), func(r rune) bool { return !isWordPart(r) }), " ")
}

func squashed(text string) string { return strings.ReplaceAll(wordsOf(text), " ", "") }

// plainWords returns the words of a name without accents. They corroborate an id or suggest a match, but make none.
func plainWords(text string) []string {
	return strings.Fields(strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Mn, r) {
			return -1
		}
		return r
	}, norm.NFD.String(wordsOf(text))))
}

// hasName reports whether a text has all words of a name, in any order and also without blanks.
func hasName(text, name string) bool {
	letters, words := letters(text), plainWords(name)
	slices.SortStableFunc(words, func(a, b string) int { return len(b) - len(a) })
	for _, word := range words {
		before, after, found := strings.Cut(letters, word)
		if !found {
			return false
		}
		letters = before + " " + after
	}
	return len(words) > 0
}
