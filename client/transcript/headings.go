package transcript

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// mention is a place in a saved output that names a set.
type mention struct {
	line, set int
	kind      mentionKind
}

type mentionKind int

const (
	heading mentionKind = iota // Processing set 2
	offer                      // Press Enter to process set 2
	ending                     // Set 2 is done
)

var (
	offerWords  = regexp.MustCompile(`(?i)\b(?:press|hit|enter|type|next|ready|continue|proceed)\b|\?`)
	endingWords = regexp.MustCompile(`(?i)\b(?:done|finished|completed?|end(?:ed)?|processed)\b`)
)

// mentions returns where a text names sets. What a pattern of the description finds is a heading.
func (c *Console) mentions(text string) (all []mention) {
	number := 0
	for line := range strings.Lines(text) {
		number++
		line = visible(Plain(line))
		from := 0
		for _, at := range either(c.setPart, setPattern).FindAllStringSubmatchIndex(line, -1) {
			set, err := strconv.Atoi(group(submatches(line, at)))
			m := mention{line: number, set: set}
			switch {
			case err != nil:
				continue
			case c.setPart != nil:
			case offerWords.MatchString(line[from:at[0]]):
				m.kind = offer
			case endingWords.MatchString(line[from:]):
				m.kind = ending
			case offerWords.MatchString(line[at[1]:]):
				m.kind = offer
			}
			all, from = append(all, m), at[1]
		}
	}
	return all
}

// beginsByName begins the set that a line names, if it does so.
func (s *splitting) beginsByName(line int) (begins bool) {
	for len(s.named) > 0 && s.named[0].line == line {
		m := s.named[0]
		s.named = s.named[1:]
		if at := slices.Index(s.sets, m.set); at >= 0 && at != s.at && (m.kind != offer || s.accepted(m)) {
			s.begin(at)
			begins = true
		}
	}
	return begins
}

// accepted reports whether a set ran right after it was offered. Often the tables of the set before are
// printed first.
func (s *splitting) accepted(offered mention) bool {
	next := slices.IndexFunc(s.named, func(m mention) bool { return m.set == offered.set })
	switch {
	case next < 0:
		return true
	case s.named[next].kind != ending:
		return false
	}
	return s.at < 0 || len(s.Read(s.parts[s.sets[s.at]], s.bank).Balances) > 0
}
