package transcript

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// This file finds what a recording shows besides balances: new views, as in "NEW-VIEW <3, n2>", and the speed that the
// program reports, as in "Throughput: 40 a second".

var (
	newView = regexp.MustCompile(`(?i)new[ _-]?view.*`)
	// placeName is a number that names a node or a cluster, and so is no ballot.
	placeName  = regexp.MustCompile(`(?i)\b(?:(?:node|server|replica|cluster|shard|leader)s?[ _:=#]*(?:id[ :=]*)?[a-z]?|[nsc])\d+`)
	ballotWord = regexp.MustCompile(`(?i)ballot|term`)
	// speedLines find what a program says of its speed.
	speedLines = []*regexp.Regexp{regexp.MustCompile(`(?i)throughput.*\d.*`), regexp.MustCompile(`(?i)latency.*\d.*`)}
)

// viewLine returns the part of a line that tells of a new view with its ballot, or "". A line that says that there
// was none has no number but those of nodes and clusters, and one that counts them has just one.
func viewLine(line string) string {
	view := newView.FindString(withoutTimes(line))
	numbered := strings.ContainsAny(placeName.ReplaceAllString(view, ""), "123456789")
	if !numbered || len(digits.FindAllString(view, 2)) < 2 && !ballotWord.MatchString(view) {
		return ""
	}
	return strings.TrimSpace(view)
}

// viewField returns the pattern for lines such as this one. The first node that it names is taken for the leader.
func viewField(r *names, line string) Field {
	pattern := "(?P<ballot>" + general(upToBallot(line)) + ".*)"
	for _, at := range word.FindAllStringIndex(line, -1) {
		if _, ok := r.node(line[at[0]:at[1]]); ok && !isNumber(line[at[0]:at[1]]) {
			pattern = "(?P<ballot>" + general(line[:at[0]]) + `(?P<leader>\w+).*)`
			break
		}
	}
	return guess("view", scalar(pattern), "looks like a new-view message")
}

// upToBallot cuts a line after its first number that names no node or cluster. What follows differs from view to view,
// as the entries of a log do.
func upToBallot(line string) string {
	withoutPlaces := placeName.ReplaceAllStringFunc(line, func(name string) string { return strings.Repeat(" ", len(name)) })
	if at := digits.FindStringIndex(withoutPlaces); at != nil {
		return line[:at[1]]
	}
	return line
}

// reportFields returns `view` and `performance`, as far as the parts have such lines.
func reportFields(parts []Part, names *names) (fields []Field) {
	var view string
	var speed []string
	for _, line := range numbered(parts) {
		if view == "" {
			view = viewLine(line)
		}
		// One pattern for a line, or a line with both words would be shown twice.
		if i := slices.IndexFunc(speedLines, func(p *regexp.Regexp) bool { return p.MatchString(line) }); i >= 0 {
			speed = append(speed, quoted(speedLines[i].String()))
		}
	}
	if view != "" {
		fields = append(fields, viewField(names, view))
	}
	slices.Sort(speed)
	if speed = slices.Compact(speed); speed != nil {
		slices.Reverse(speed) // throughput comes before latency
		fields = append(fields, guess("performance", "["+strings.Join(speed, ", ")+"]", "the program reports its speed"))
	}
	return fields
}

var viewWord = regexp.MustCompile(`(?i)view`)

// hasReport reports whether answers tell of speed, or of a new view.
func hasReport(parts []Part, names *names) bool { return reportFields(parts, names) != nil }

// reports reports whether a command has printed views or speed. One that is named for views may have had none to show.
func (l *learner) reports(c *step) bool {
	if l.namesTransfers(c) && !printWords.MatchString(c.label()) { // it runs a set
		return false
	}
	return viewWord.MatchString(c.label()) || l.hasReported(c, true)
}

// hasReported reports whether a use of a command has printed a report, if wanted also in the terminals of the nodes.
func (l *learner) hasReported(c *step, servers bool) bool {
	return slices.ContainsFunc(l.commands, func(s step) bool { return s.same(c) && hasReport(s.answer(servers), l.names) })
}

// reportPatterns returns the patterns for the views and the speed that a recording has shown.
func (l *learner) reportPatterns(r *Recording) []Field {
	return reportFields(append([]Part{{Text: r.Text()}}, slices.Concat(r.Others...)...), l.names)
}
