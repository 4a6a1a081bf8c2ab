package transcript

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/topology"
)

// This file derives the patterns `balance`, `node` and `item` from an answer with a known balance. It finds that number,
// then the names of its item and its node nearby, and keeps the text between them. If item 22 must have 12:
//
//	machine M1        node: 'M(?P<node>\d+)'
//	acct 22 ~ 12      balance: 'acct (?P<item>\w+) ~ (?P<balance>-?\d+(?:\.\d+)?)'
//
// It proposes every pattern that fits. The callers keep the one that reads the most balances rightly.

var (
	// atom is a number or a word, so that R3 is a word and a number.
	atom   = regexp.MustCompile(`[0-9]+(?:\.0+\b)?|[\pL_]+`)
	digits = regexp.MustCompile(`[0-9]+`)
	blanks = regexp.MustCompile(`\s{2,}`)
)

const (
	// maxPatterns is the number of patterns that are tried, and maxAtoms that of the words that are looked at in a line.
	// Each pattern reads the whole output again while a person waits.
	maxPatterns = 60
	maxAtoms    = 200
	// maxHeadings is the number of differing lines above a balance that may name its node.
	maxHeadings = 4
	// maxApart is the number of lines between a balance and its names in one record, such as an indented object.
	maxApart = maxRecord/2 - 1
)

// general returns a pattern for a text whose numbers may change.
func general(text string) string {
	return blanks.ReplaceAllString(digits.ReplaceAllString(regexp.QuoteMeta(text), `\d+`), `\s+`)
}

// patterns are the fields `balance`, `node` and `item`. The latter two may be "".
type patterns struct{ balance, node, item string }

// fields returns the patterns as those of a description.
func (p patterns) fields(why string) []Field {
	fields := []Field{guess("balance", scalar(p.balance), why)}
	if p.node != "" {
		fields = append(fields, guess("node", scalar(p.node), "names the node of the balances below it"))
	}
	if p.item != "" {
		fields = append(fields, guess("item", scalar(p.item), "names the account of the balances below it"))
	}
	return fields
}

// reading returns the description with these patterns, or nil if they are not valid.
func (p patterns) reading(c *Console) *Console {
	own := (&Proposal{}).with(p.fields("")...)
	if own == nil {
		return nil
	}
	d := *c
	d.balance = own.Console.balance
	d.nodePart, d.itemPart = cmp.Or(own.Console.nodePart, c.nodePart), cmp.Or(own.Console.itemPart, c.itemPart)
	return &d
}

// derivePatterns proposes patterns from the places where the answers have a wanted balance. It looks
// for those of receivers, which are larger than the amounts and most numbers of nodes.
func derivePatterns(c *Console, t *topology.Topology, parts []Part, want map[int64]int64) (all []patterns) {
	f := newPatternFinder(c.names(t))
	for _, item := range slices.Sorted(maps.Keys(want)) {
		if want[item] > t.Balance(item) && len(all) < maxPatterns {
			all = f.appendPatterns(all, parts, item, want[item])
		}
	}
	return all
}

// patternFinder derives patterns from a balance that is known.
type patternFinder struct {
	names    *names
	outlines map[string]outline // cache of outlineOf
}

func newPatternFinder(n *names) *patternFinder {
	return &patternFinder{names: n, outlines: map[string]outline{}}
}

// spot is a word or a number in a list of lines.
type spot struct{ line, begin, end int }

// appendPatterns adds a pattern for each way in which the answers can state the balance of an item.
func (f *patternFinder) appendPatterns(all []patterns, parts []Part, item, balance int64) []patterns {
	for _, p := range parts {
		asked, _ := f.names.ownItem(p.Item)
		if !p.Asked || p.Item != "" && asked != item {
			continue
		}
		var lines []string
		for _, row := range unwrapped(rowsOf(&p)) {
			lines = append(lines, strings.ToValidUTF8(row.text, "?"))
		}
		for _, value := range spotsOf(lines, balance) {
			for _, found := range f.patternsAt(lines, value, f.names.nameOf(item), p.Item != "") {
				if len(all) == maxPatterns {
					return all
				}
				if found.balance != "" && !slices.Contains(all, found) {
					all = append(all, found)
				}
			}
		}
	}
	return all
}

// outsideTimes returns the matches of a pattern that are no part of a date or a time.
func outsideTimes(pattern *regexp.Regexp, line string) [][]int {
	masked := times.ReplaceAllStringFunc(line, func(time string) string { return strings.Repeat(" ", len(time)) })
	return pattern.FindAllStringIndex(masked, maxAtoms)
}

// spotsOf returns where some lines have a number.
func spotsOf(lines []string, number int64) (spots []spot) {
	number = max(number, -number)
	text := strconv.FormatInt(number, 10)
	for i, line := range lines {
		if !strings.Contains(line, text) {
			continue
		}
		for _, at := range outsideTimes(atom, line) {
			if n, ok := whole(line[at[0]:at[1]]); ok && n == number {
				spots = append(spots, spot{i, at[0], at[1]})
			}
		}
	}
	return spots
}

// patternsAt returns the ways in which a number can be the balance of an item. asked: the lines need not name that.
func (f *patternFinder) patternsAt(lines []string, value spot, item string, asked bool) (all []patterns) {
	if asked {
		return f.withNodes(lines, map[string]spot{"balance": value}, "")
	}
	named := regexp.MustCompile(`\b` + regexp.QuoteMeta(item) + `\b`)
	for _, i := range nearby(value.line, len(lines)) {
		places := slices.DeleteFunc(outsideTimes(named, lines[i]), func(at []int) bool { return value == spot{i, at[0], at[1]} })
		if len(places) == 0 {
			continue
		}
		name := spot{i, places[0][0], places[0][1]}
		if i < value.line {
			all = append(all, f.withNodes(lines, map[string]spot{"balance": value}, headingPattern(lines, "item", name))...)
		} else {
			all = append(all, f.withNodes(lines, map[string]spot{"balance": value, "item": name}, "")...)
		}
		if i == value.line {
			break
		}
	}
	return all
}

// nearby returns the lines of a record around one, the nearest first.
func nearby(line, count int) []int {
	all := []int{line}
	for distance := 1; distance <= maxApart; distance++ {
		all = append(all, line-distance, line+distance)
	}
	return slices.DeleteFunc(all, func(i int) bool { return i < 0 || i >= count })
}

// withNodes returns the patterns for some spots with each place that can name their node, and with none.
func (f *patternFinder) withNodes(lines []string, spots map[string]spot, itemHeading string) (all []patterns) {
	line := spots["balance"].line
	add := func(spots map[string]spot, nodeHeading string) {
		for _, pattern := range spanPatterns(lines, spots) {
			all = append(all, patterns{pattern, nodeHeading, itemHeading})
		}
	}
	addOwn := func(i int) {
		for _, node := range f.nodeSpots(lines, i) {
			with := maps.Clone(spots)
			with["node"] = node
			add(with, "")
		}
	}
	addOwn(line)
	for _, node := range f.headingsAbove(lines, line) {
		add(spots, headingPattern(lines, "node", node))
	}
	for _, i := range restOfRecord(lines, line) {
		addOwn(i)
	}
	add(spots, "")
	return all
}

// restOfRecord returns the lines below a balance that may belong to it. Records are equally long, so one ends before
// the next, and the last one is no longer than the one above it. A menu belongs to none.
func restOfRecord(lines []string, line int) (rest []int) {
	isAlike := func(i int) bool { return i >= 0 && general(lines[i]) == general(lines[line]) }
	for i := line + 1; i < min(line+1+maxApart, len(lines)); i++ {
		if asFarAbove := 2*line - i; isAlike(i) || isAlike(asFarAbove) {
			break
		}
		rest = append(rest, i)
	}
	return slices.DeleteFunc(rest, func(i int) bool { return menuLine.MatchString(lines[i]) })
}

// outline is what a line is to the search for headings.
type outline struct {
	shape     string
	namesNode bool // at least by a number
	labelled  bool // it has a label or a name, as in "Server 1" and "n1"
}

func (f *patternFinder) outlineOf(line string) outline {
	o, known := f.outlines[line]
	if known {
		return o
	}
	isLabel := func(t token) bool { return nodeLabels[t.key] || f.names.isName(t.text) }
	o = outline{shape: general(line), namesNode: f.namesNode(line)}
	o.labelled = o.namesNode && slices.ContainsFunc(tokens(line), isLabel)
	f.outlines[line] = o
	return o
}

// headingsAbove returns the names of nodes in the nearest line of each shape. Labelled ones come first: the
// heading of a table is followed by many rows whose small numbers can be those of nodes.
func (f *patternFinder) headingsAbove(lines []string, line int) (spots []spot) {
	seen := map[string]bool{f.outlineOf(lines[line]).shape: true}
	var labelled, others []int
	for i := line - 1; i >= 0 && len(labelled) < maxHeadings; i-- {
		switch o := f.outlineOf(lines[i]); {
		case seen[o.shape]:
		case o.labelled:
			labelled, seen[o.shape] = append(labelled, i), true
		case o.namesNode:
			others, seen[o.shape] = append(others, i), true
		}
	}
	headings := append(labelled, others...)
	for _, i := range headings[:min(len(headings), maxHeadings)] {
		spots = append(spots, f.nodeSpots(lines, i)...)
	}
	return spots
}

func (f *patternFinder) nodeSpots(lines []string, i int) (spots []spot) {
	for _, at := range outsideTimes(atom, lines[i]) {
		if _, ok := f.names.nodeOrPort(lines[i][at[0]:at[1]]); ok {
			spots = append(spots, spot{i, at[0], at[1]})
		}
	}
	return spots
}

// namesNode reports whether a line such as "Server 1: " has a node.
func (f *patternFinder) namesNode(line string) bool { return f.nodeSpots([]string{line}, 0) != nil }

var (
	// leadIn is the word before the first group of a pattern, and leadOut the signs after a heading's name.
	leadIn  = regexp.MustCompile(`\pL+[^\pL\pN]{0,6}$`)
	leadOut = regexp.MustCompile(`^[^\pL\pN]{0,6}`)
	groups  = map[string]string{"item": `(?P<item>\w+)`, "node": `(?P<node>\d+)`, "balance": `(?P<balance>-?\d+(?:\.\d+)?)`}
)

// lineStart returns a pattern for the text before a group: its last word, or all of it if it has none.
func lineStart(text string) string {
	text = strings.TrimSuffix(text, "-") // the sign of a balance
	if lead := leadIn.FindString(text); lead != "" {
		return general(lead)
	}
	return "^" + general(text)
}

func headingPattern(lines []string, name string, at spot) string {
	line := lines[at.line]
	pattern := lineStart(line[:at.begin]) + groups[name]
	if strings.HasPrefix(pattern, "^") {
		pattern += general(leadOut.FindString(line[at.end:]))
	}
	return pattern
}

// spanPatterns returns patterns with a named group for each spot, or none if these overlap. The word before the first
// group makes a pattern safer, but the further entries of a list lack it.
func spanPatterns(lines []string, spots map[string]spot) []string {
	names := slices.SortedFunc(maps.Keys(spots), func(a, b string) int {
		return cmp.Or(spots[a].line-spots[b].line, spots[a].begin-spots[b].begin, cmp.Compare(a, b))
	})
	last := spots[names[0]]
	start, pattern := lineStart(lines[last.line][:last.begin]), groups[names[0]]
	for _, name := range names[1:] {
		at := spots[name]
		switch {
		case at.line > last.line:
			pattern += strings.Repeat(`.*\n`, at.line-last.line) + `.*?` + strings.TrimPrefix(lineStart(lines[at.line][:at.begin]), "^")
		case at.begin < last.end:
			return nil
		default:
			pattern += general(strings.TrimSuffix(lines[at.line][last.end:at.begin], "-"))
		}
		pattern, last = pattern+groups[name], at
	}

	switch {
	case len(names) == 1: // a number alone would match anywhere
		return []string{start + pattern}
	case strings.HasPrefix(start, "^"): // there is no word before it
		return []string{pattern}
	case last.line != spots[names[0]].line: // a record of several lines is no entry of a list
		return []string{start + pattern}
	}
	return []string{start + pattern, pattern}
}
