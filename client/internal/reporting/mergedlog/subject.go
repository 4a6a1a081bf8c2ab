package mergedlog

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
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
	// clock matches the date and the time that a logger adds, whose numbers are no items.
	clock = regexp.MustCompile(`\d{4}[-/]\d\d[-/]\d\d|\d\d:\d\d:\d\d([.,]\d+)?`)
	// requestMark matches the line, the word and the arguments of a request in Marks.
	requestMark = regexp.MustCompile(`^line (\d+): ([^(:]*)\(([^)]*)\)[^:]* (?:is sent|ends:)`)
)

// request is what a mark tells of one. The log is asked and not the record, since a graded run may have renumbered the items.
type request struct {
	line  int // 0 for the warm-up
	items [2]string
}

func requestIn(l Line) (r request, ok bool) {
	m := requestMark.FindStringSubmatch(l.Text)
	if m == nil || l.Node != "" {
		return r, false
	}
	if !strings.HasPrefix(m[2], "warm-up") {
		r.line, _ = strconv.Atoi(m[1]) // 0 if it is absurd
	}
	copy(r.items[:], strings.Split(m[3], ", "))
	return r, true
}

// subject is what an excerpt is about.
type subject struct {
	lines     []int
	items     map[string]bool
	begins    time.Duration
	transfers map[[2]string]relevance // by sender and receiver
}

func subjectOf(lines []Line, blamed []int) *subject {
	s := &subject{lines: blamed, items: map[string]bool{}, transfers: map[[2]string]relevance{}}
	var requests []request
	var firstRow, firstBlamed time.Duration
	for _, l := range slices.Backward(lines) {
		r, isRequest := requestIn(l)
		isFault := !isRequest && l.Node == "" && strings.HasPrefix(l.Text, "line ")
		if isFault || r.line > 0 {
			firstRow = l.At
		}
		if r.line > 0 && slices.Contains(blamed, r.line) {
			firstBlamed = l.At
			s.items[r.items[0]], s.items[r.items[1]] = true, true
		}
		if isRequest {
			requests = append(requests, r)
			s.transfers[r.items] = unrelated
		}
	}
	delete(s.items, "") // a read has one item
	s.begins = max(firstRow, firstBlamed-leadIn)
	for _, r := range requests {
		s.transfers[r.items] = min(s.transfers[r.items], s.relevanceOfRequest(r))
	}
	return s
}

func (s *subject) relevanceOfRequest(r request) relevance {
	switch {
	case r.line == 0:
		return unrelated
	case slices.Contains(s.lines, r.line):
		return ofBlamed
	case len(s.items) == 0 || s.items[r.items[0]] || s.items[r.items[1]]:
		return related
	}
	return unrelated
}

// relevanceOf takes a node's line to be about a transfer if its receiver is the next number after its sender.
func (s *subject) relevanceOf(l Line) relevance {
	if r, ok := requestIn(l); ok {
		return s.relevanceOfRequest(r)
	}
	if l.Node == "" {
		return related
	}
	numbers := number.FindAllString(clock.ReplaceAllString(l.Text, " "), -1)
	var named []relevance
	for i := 1; i < len(numbers); i++ {
		if r, ok := s.transfers[[2]string(numbers[i-1:])]; ok {
			named = append(named, r)
		}
	}
	switch {
	case named != nil:
		return slices.Min(named)
	case slices.ContainsFunc(numbers, func(n string) bool { return s.items[n] }):
		return related
	}
	return general
}
