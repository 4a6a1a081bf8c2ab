package transcript

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/testset"
)

// This file makes a pattern of one message about a transfer or a read, whose values are known:
//
//	10:15:01 req a7f3: pay 21 to 22 done    pay +(?P<from>\w+) +to +(?P<to>\w+) +(?P<outcome>done)

// learnedSpan is the number of lines that a learned pattern may span. Further ones are too likely another request's.
const learnedSpan = 3

var (
	// variable is a word with a digit, such as a number, a time, an id or a node; or one that names an item by its letter.
	variable = regexp.MustCompile(`[\pL\pN]*\pN(?:[\pL\pN]|[.:-]\pN)*|\b\p{Ll}*\p{Lu}\b`)
	// phrase is a run of words without digits.
	phrase = regexp.MustCompile(`\b\pL+(?:[^\pL\pN\n]+\pL+\b)*\b`)
	// lead are the last words of a text.
	lead   = regexp.MustCompile(`(?:\b\pL+[^\pL\pN\n]*){0,2}[^\pL\pN\n]?$`)
	spaces = regexp.MustCompile(` +`)
	// value is a word, or a number with a fraction of zero.
	value = regexp.MustCompile(`\b\w+(?:\.0+)?\b`)
)

// loose returns a pattern for a text whose numbers, ids and alignment may change.
func loose(text string) string {
	parts := variable.Split(text, -1)
	for i := range parts {
		parts[i] = spaces.ReplaceAllString(strings.ReplaceAll(regexp.QuoteMeta(parts[i]), "\n", `\n`), " +")
	}
	return strings.Join(parts, `\S+`)
}

// capture is a part of a text that a group of a pattern stands for.
type capture struct {
	from, to int
	group    string
}

// patternOf returns a pattern for a text with these captures, or "" if they overlap or the first line has none.
func patternOf(text string, captures []capture) string {
	captures = slices.SortedFunc(slices.Values(captures), func(a, b capture) int { return a.from - b.from })
	end := captures[0].from
	if strings.Contains(text[:end], "\n") {
		return ""
	}
	pattern := cmp.Or(loose(strings.TrimLeft(lead.FindString(text[:end]), " ")), `\b`)
	for _, s := range captures {
		if s.from < end {
			return ""
		}
		pattern, end = pattern+loose(text[end:s.from])+s.group, s.to
	}
	return pattern
}

// capturesOf returns where a text has a value, from a position on.
func capturesOf(text string, from int, name, group string) (all []capture) {
	for _, at := range value.FindAllStringIndex(text, maxAtoms) {
		if whole, _, _ := strings.Cut(text[at[0]:at[1]], "."); whole == name && at[0] >= from {
			all = append(all, capture{at[0], at[1], group})
		}
	}
	return all
}

// clientTexts returns each line that the client printed by itself, with the lines after it.
func clientTexts(parts []Part) (all []string) {
	for _, s := range passages(parts) {
		if s.at.File == "" && !s.at.Asked {
			all = append(all, strings.Join(s.lines[:min(len(s.lines), learnedSpan)], "\n"))
		}
	}
	return all
}

// shortestFirst orders patterns so that one within a line is tried before one that spans lines.
func shortestFirst(patterns []string) []string {
	patterns = slices.DeleteFunc(patterns, func(p string) bool { return p == "" })
	slices.SortStableFunc(patterns, func(a, b string) int { return strings.Count(a, `\n`) - strings.Count(b, `\n`) })
	return patterns[:min(len(patterns), maxPatterns)]
}

// readPatterns returns a pattern for each place where some texts have an item and a balance.
func readPatterns(texts []string, item, balance string) (patterns []string) {
	for _, text := range texts {
		for _, named := range capturesOf(text, 0, item, groups["item"]) {
			for _, shown := range capturesOf(text, 0, balance, groups["balance"]) {
				patterns = append(patterns, patternOf(text, []capture{named, shown}))
			}
		}
	}
	return patterns
}

// transferCaptures returns each place where a text names a transfer.
func transferCaptures(text string, transfer testset.Command, n *names) (all [][]capture) {
	for _, from := range capturesOf(text, 0, n.nameOf(transfer.From), `(?P<from>\w+)`) {
		to := capturesOf(text, from.to, n.nameOf(transfer.To), `(?P<to>\w+)`)
		if to == nil {
			continue
		}
		captures := []capture{from, to[0]}
		if amounts := capturesOf(text, to[0].to, strconv.FormatInt(transfer.Amount, 10), `(?P<amount>\d+(?:\.\d+)?)`); amounts != nil {
			captures = append(captures, amounts[0])
		}
		all = append(all, captures)
	}
	return all
}
