package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// A pattern with a line break reads a message of several lines. So it is given each line with those after it.

// maxSpan is the number of lines that a pattern with a line break is given.
const maxSpan = 5

// passage is a line with those that follow it in the same terminal.
type passage struct {
	at    Part
	lines []string
}

// passages returns one for each line of some parts.
func passages(parts []Part) []passage {
	var all []passage
	var lines []string
	for at, line := range numbered(parts) {
		all = append(all, passage{at: at})
		lines = append(lines, line)
	}

	for i := range all {
		end := i + 1
		for end < min(i+maxSpan, len(all)) && all[end].at.File == all[i].at.File {
			end++
		}
		all[i].lines = lines[i:end]
	}
	return all
}

// groups returns the named groups of the first pattern whose match begins in the first line, or nil.
func (s passage) groups(patterns []*regexp.Regexp) map[string]string {
	for _, pattern := range patterns {
		text := s.lines[0]
		if strings.Contains(pattern.String(), `\n`) {
			text = strings.Join(s.lines, "\n")
		}
		match := pattern.FindStringSubmatchIndex(text)
		if match != nil && match[0] <= len(s.lines[0]) && !takesTimeForBalance(pattern, text, match) {
			return namedGroups(pattern, text, match)
		}
	}
	return nil
}

// takesTimeForBalance reports whether the balance of a match is part of a date or a time. On the 10th of a month, a
// pattern for that has fitted all balances of 10.
func takesTimeForBalance(pattern *regexp.Regexp, text string, match []int) bool {
	group := pattern.SubexpIndex("balance")
	if group < 0 {
		return false
	}
	hasBalance := func(time []int) bool { return time[0] <= match[2*group] && match[2*group] < time[1] }
	return slices.ContainsFunc(times.FindAllStringIndex(text, -1), hasBalance)
}

// namedGroups returns the groups of a match that are not empty. A number is taken whole, so that 8.5 is not read as 8.
func namedGroups(pattern *regexp.Regexp, text string, match []int) map[string]string {
	groups := map[string]string{}
	for i, name := range pattern.SubexpNames() {
		switch begin, end := match[2*i], match[2*i+1]; {
		case begin >= end:
		case name == "balance" || name == "amount":
			groups[name] = numberAround(text, begin, end)
		default:
			groups[name] = text[begin:end]
		}
	}
	return groups
}
