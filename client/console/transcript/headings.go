package transcript

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// This file finds where the sets of a saved output begin, from the lines that name them.

// mention is a place in a saved output that names a set.
type mention struct {
	line, set int
	kind      mentionKind
	text      string
	ahead     bool // its words say that the set has not run yet
}

type mentionKind int

const (
	other   mentionKind = iota // Set 2 took 3 s
	heading                    // Processing set 2
	offer                      // Press Enter to process set 2
)

// setPattern is the built-in pattern for the lines that name a set.
var setPattern = regexp.MustCompile(`(?i)\b(?:set|test ?case)\s*(?:number|no\.?|id)?\s*[#:=-]?\s*([0-9]+)\b`)

var (
	offerWords   = regexp.MustCompile(`(?i)\b(?:press|hit|enter|type|next|ready|continue|proceed)\b|\?`)
	headingWords = regexp.MustCompile(`(?i)\b(?:processing|running|executing|starting)\b`)
	aheadWords   = regexp.MustCompile(`(?i)\b(?:starting|now \w+ing)\b`)
	endingWords  = regexp.MustCompile(`(?i)\b(?:done|finished|completed?|end(?:ed)?|processed)\b`)
)

// mentions returns where a text names sets.
func (c *Console) mentions(text string) (all []mention) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = visible(Plain(line))

		from := 0 // the end of the last mention in the row
		for _, at := range cmp.Or(c.setPart, setPattern).FindAllStringSubmatchIndex(line, -1) {
			set, err := strconv.Atoi(group(submatches(line, at)))
			if err != nil {
				continue
			}

			before, name := line[from:at[0]], line[at[0]:at[1]]
			kind := heading // if the pattern `set` has found it
			if c.setPart == nil {
				kind = kindOfMention(before, name, line[at[1]:])
			}
			ahead := kind == offer || aheadWords.MatchString(before)
			all = append(all, mention{line: number, set: set, kind: kind, text: name, ahead: ahead})
			from = at[1]
		}
	}
	return all
}

// kindOfMention takes the name of a set with the words around it.
func kindOfMention(before, name, after string) mentionKind {
	switch {
	case offerWords.MatchString(before): // Press Enter to start processing set 2
		return offer
	case endingWords.MatchString(before + name + after): // Finished running set 2
		return other
	case headingWords.MatchString(before): // Running set 2, press Ctrl-C to stop
		return heading
	case offerWords.MatchString(after): // Set 2 is ready
		return offer
	}
	return other
}

// beginByName begins the set that a line names, if it does so. It returns that mention, or the zero value.
func (s *splitting) beginByName(line int) (begun mention) {
	for len(s.named) > 0 && s.named[0].line == line {
		m := s.named[0]
		s.named = s.named[1:]
		at := slices.Index(s.sets, m.set)
		goesBack := at >= 0 && at < s.at && begun.line == 0 // unlike the 1 of "Set 2 follows set 1"
		if (at > s.at || goesBack) && (m.kind != offer || s.accepted(m)) {
			s.begin(at)
			begun = m
		}
	}
	return begun
}

// accepted reports whether a set ran right after it was offered. Often the tables of the set before are
// printed first.
func (s *splitting) accepted(offered mention) bool {
	next := slices.IndexFunc(s.named, func(m mention) bool { return m.set == offered.set })
	switch {
	case next < 0: // nothing else could begin the set
		return true
	case s.named[next].kind != other: // a heading or another offer will begin it
		return false
	}

	// If this program prints its tables last, and the set before has shown none yet, they are still to come.
	return s.at < 0 || !s.printsTablesLast() || s.hasBalances(s.parts[s.sets[s.at]])
}

func (s *splitting) hasBalances(parts []Part) bool {
	return len(s.console.Read(parts, s.bank).Balances) > 0
}

// printsTablesLast tells that from the last set. Reading is slow, so it is done at most once.
func (s *splitting) printsTablesLast() bool {
	if s.afterLastName != "" {
		s.tablesLast, s.afterLastName = s.hasBalances([]Part{{Text: s.afterLastName}}), ""
	}
	return s.tablesLast
}

// findNames prepares beginByName.
func (s *splitting) findNames(text string) {
	s.named = s.console.mentions(text)
	for _, m := range slices.Backward(s.named) {
		if m.kind != offer {
			s.afterLastName = strings.Join(strings.SplitAfter(text, "\n")[m.line:], "")
			return
		}
	}
}

// Announces reports whether a program said that it begins a set, as in "Processing set 2".
func (c *Console) Announces(parts []Part, set int) bool {
	return slices.ContainsFunc(parts, func(p Part) bool {
		return slices.ContainsFunc(c.mentions(p.Text), func(m mention) bool { return m.set == set && m.kind == heading })
	})
}
