package mergedlog

import (
	"slices"
	"strings"
	"time"

	"paxbank/internal/lazy/regexp"
)

// relevance says what a line has to do with the blamed requests, the closest first.
type relevance int

const (
	ofBlamed relevance = iota
	related            // a fault, or a line with one of their items
	general            // it names no request
	unrelated
)

var (
	number = regexp.MustCompile(`\d+`)
	// clockPattern matches the date and the time that a logger adds, whose numbers are no items.
	clockPattern = regexp.MustCompile(`\d{4}[-/]\d\d[-/]\d\d|\d\d:\d\d:\d\d([.,]\d+)?`)
	// someItem matches a line that is about an item.
	someItem = regexp.MustCompile(`(?i)\b(item|account)\W{1,2}\d`)
)

func (r request) items() []string { return r.arguments[:min(2, len(r.arguments))] }

// names returns the numbers by which a node may name a transfer.
func (r request) names() []string {
	if len(r.arguments) != 3 {
		return nil
	}
	return []string{r.timestamp, strings.Join(r.arguments, " "), strings.Join(r.items(), " ")}
}

// nameLengths are the counts of numbers in these names, the surest name first.
var nameLengths = []int{1, 3, 2}

// subject is what an excerpt is about.
type subject struct {
	lines     []int
	items     []string
	begins    time.Duration
	transfers map[string]relevance // by their names
}

func subjectOf(lines []Line, blamed []int) *subject {
	s := &subject{lines: blamed, transfers: map[string]relevance{}}
	var requests []request
	var firstRow, firstBlamed time.Duration
	for _, l := range slices.Backward(lines) {
		r, isRequest := requestIn(l)
		if isFault(l) || r.line > 0 {
			firstRow = l.At
		}
		if r.line > 0 && slices.Contains(blamed, r.line) {
			firstBlamed = l.At
			s.items = append(s.items, r.items()...)
		}
		if isRequest {
			requests = append(requests, r)
		}
	}
	s.begins = max(firstRow, firstBlamed-leadIn)
	for _, r := range requests {
		for _, name := range r.names() {
			if other, shared := s.transfers[name]; !shared || s.relevanceOfRequest(r) < other {
				s.transfers[name] = s.relevanceOfRequest(r)
			}
		}
	}
	return s
}

// concerns reports whether one of the numbers is a blamed item. If none is blamed, all matter.
func (s *subject) concerns(numbers []string) bool {
	return s.items == nil || slices.ContainsFunc(numbers, func(n string) bool { return slices.Contains(s.items, n) })
}

func (s *subject) relevanceOfRequest(r request) relevance {
	switch {
	case r.line == 0:
		return unrelated
	case slices.Contains(s.lines, r.line):
		return ofBlamed
	case s.concerns(r.items()):
		return related
	}
	return unrelated
}

func (s *subject) relevanceOfMark(l Line) relevance {
	if r, ok := requestIn(l); ok {
		return s.relevanceOfRequest(r)
	}
	if line, ok := resentIn(l); ok {
		return s.relevanceOfRequest(request{line: line})
	}
	return related
}

func (s *subject) relevanceOf(l Line) relevance {
	if l.Node == "" {
		return s.relevanceOfMark(l)
	}
	numbers := number.FindAllString(clockPattern.ReplaceAllString(l.Text, " "), -1)
	switch named := s.transfersIn(numbers); {
	case named != nil:
		return slices.Min(named)
	case s.items == nil:
		return general
	case s.concerns(numbers):
		return related
	case someItem.MatchString(l.Text):
		return unrelated
	}
	return general
}

// transfersIn returns the relevance of each transfer that the numbers of a line name.
func (s *subject) transfersIn(numbers []string) (named []relevance) {
	for _, length := range nameLengths {
		for end := length; end <= len(numbers); end++ {
			if r, ok := s.transfers[strings.Join(numbers[end-length:end], " ")]; ok {
				named = append(named, r)
			}
		}
		if named != nil {
			break
		}
	}
	return named
}
