package transcript

import (
	"slices"
	"strings"
	"unicode"

	"paxbank/internal/lazy/regexp"
)

// A line pattern is the way in which a balance was printed: the words around it, and the separators in the number. Names,
// times, the sign and the count of digits are no part of it. It is written with _ for the last name and # for digits:
//
//	Server 1: {21: 8, 22: 12}                 server _ : #
//	n3: 14 UNAVAILABLE: nobody listens there  _ : # unavailable nobody listens there
//
// All entries of a list have the same line pattern, so that one of them can prove the others.

// lazyLinePattern computes a line pattern. Few are needed of a table that has all items of the bank.
type lazyLinePattern func() string

// digitGroups are the digits of a number, with any number of groups of thousands.
var digitGroups = regexp.MustCompile(`\d+(?:([,\p{Zs}'’])\d{3}\b)*`)

// numberLinePattern gives # for -8 and $12, #.# for 8.00, and #,# for 1,000,000.
func numberLinePattern(number string) string {
	number = strings.TrimLeftFunc(number, func(r rune) bool { return !unicode.IsDigit(r) && r != '.' })
	return digitGroups.ReplaceAllStringFunc(number, func(digits string) string {
		if separator := digitGroups.FindStringSubmatch(digits)[1]; separator != "" {
			return "#" + separator + "#"
		}
		return "#"
	})
}

// varies reports whether a token is a name or a number.
func varies(n *names, t token) bool {
	return strings.ContainsAny(t.text, "0123456789") || n.isName(t.text)
}

// fixedWords returns the words that are neither names nor numbers.
func fixedWords(n *names, tokens []token) (words []string) {
	for _, t := range tokens {
		if !varies(n, t) && word.MatchString(t.text) {
			words = append(words, t.key)
		}
	}
	return words
}

// afterLastName returns the position after the last token that varies, or 0.
func afterLastName(n *names, tokens []token) int {
	end := len(tokens)
	for end > 0 && !varies(n, tokens[end-1]) {
		end--
	}
	return end
}

// linePatternOf returns the line pattern of a number between some tokens. lead are those before the first balance of its line.
func linePatternOf(n *names, lead, before []token, number string, after []token) string {
	lead = lead[:afterLastName(n, lead)]
	leadWords := fixedWords(n, withoutSilentNodes(n, lead))

	linePattern := append(slices.Clone(leadWords), "_")
	for _, t := range before[afterLastName(n, before):] {
		if !opening[t.key] && !closing[t.key] {
			linePattern = append(linePattern, t.key)
		}
	}
	linePattern = append(linePattern, numberLinePattern(number))

	nextEntry := slices.IndexFunc(after, func(t token) bool { return varies(n, t) })
	if nextEntry < 0 {
		return strings.Join(append(linePattern, fixedWords(n, after)...), " ")
	}
	introducesEntry := func(w string) bool { return slices.Contains(leadWords, w) }
	following := slices.DeleteFunc(fixedWords(n, after[:nextEntry]), introducesEntry)
	return strings.Join(append(linePattern, following...), " ")
}

// withoutSilentNodes drops the entries of nodes that have no balance, as in "n1: down, n2: 8".
func withoutSilentNodes(n *names, lead []token) []token {
	first, last := -1, -1
	for i, t := range lead {
		_, isNode := n.node(t.text)
		labelled := i > 0 && nodeLabels[lead[i-1].key]
		if !isNode || isNumber(t.text) && !labelled {
			continue
		}
		if first < 0 {
			first = i
		}
		last = i
	}
	if first < 0 {
		return lead
	}
	return slices.Concat(lead[:first], lead[last:])
}

// linePatternContext is how much text on each side of a number is looked at, where it is not split into tokens anyway.
const linePatternContext = 120

// linePatternAt returns the line pattern of the number between two offsets of a text. first is where its first balance begins.
func linePatternAt(n *names, text string, first, begin, end int, number string) lazyLinePattern {
	return func() string {
		lead, before := text[:min(first, linePatternContext)], text[max(0, begin-linePatternContext):begin]
		after, _, _ := strings.Cut(text[end:min(end+linePatternContext, len(text))], "\n")
		after = after[len(numberTail.FindString(after)):]
		after = after[len(continuation(after)):]
		return linePatternOf(n, tokens(lead), tokens(strings.TrimRight(before, "-−")), number, tokens(after))
	}
}

// plainLinePattern is the line pattern of a number that stands alone, in a line, a list or the cell of a table.
func plainLinePattern(where, number string) lazyLinePattern {
	return func() string { return where + " " + numberLinePattern(number) }
}
