package handout

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

var (
	// bracketed are the arguments of commands, and the lists of nodes.
	bracketed = []*regexp.Regexp{regexp.MustCompile(`\([\w ,]+\)`), regexp.MustCompile(`\[[\w ,]+\]`)}
	// spacedSigns are the places for blanks in them.
	spacedSigns = []*regexp.Regexp{regexp.MustCompile(`[(\[] *`), regexp.MustCompile(` *, *`), regexp.MustCompile(` *[)\]]`)}
	usualSign   = regexp.MustCompile(`^(, |[^,])$`)
)

// evenBlanks gives every comma and bracket in some rows the blanks that most of its kind have. Those are the
// convention of the course, and any others a slip.
func evenBlanks(rows []string) {
	text := strings.Join(rows, "\n")
	for _, group := range bracketed {
		all := strings.Join(group.FindAllString(text, -1), "\n")
		for _, sign := range spacedSigns {
			spelling := commonest(sign.FindAllString(all, -1))
			text = group.ReplaceAllStringFunc(text, func(one string) string { return sign.ReplaceAllLiteralString(one, spelling) })
		}
	}
	copy(rows, strings.Split(text, "\n"))
}

// commonest returns the most frequent spelling of a sign, or "". In a tie, that of most courses wins.
func commonest(spellings []string) string {
	votes := map[string]float64{"": 0}
	for _, spelling := range spellings {
		votes[spelling]++
	}
	for spelling := range votes {
		if usualSign.MatchString(spelling) {
			votes[spelling] += 0.5
		}
	}
	return slices.MaxFunc(slices.Sorted(maps.Keys(votes)), func(a, b string) int { return cmp.Compare(votes[a], votes[b]) })
}
