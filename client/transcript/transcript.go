// Package transcript reads what the console of a submission printed, and makes it the record of a
// run, which package check judges. So a submission can be graded whose nodes do not serve the
// contract.
//
//	console, err := transcript.ParseConsole("console.yaml", data) // or &transcript.Console{}
//	parts := console.Split(text, sets, topology)                  // of a saved output
//	set := bank.Record(console, &sets[0], topology, parts[1])     // bank is a *transcript.Bank
//	verdict := check.Set(&set, nil)
//
// It does no I/O. Package console runs such a program.
//
// # Files
//
//	console.go     Console: the description of a course's console
//	split.go       Split: which part of a saved output belongs to which set and command
//	headings.go    which of the lines that name a set begins it
//	transcript.go  Read: which balances and views a part shows
//	table.go       balances in tables
//	said.go        what a program printed about transfers and in answer to a command
//	learn*.go      Learn: a description from a session, with patterns for unusual output
//	record.go      Bank: the record of a set
package transcript

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// Part is a part of an output: what followed one command, or all of a set.
type Part struct {
	Text string
	Line int // of its first line in the output, from 1
	// Item and Node are those that the command asked for, by their names, or "".
	Item, Node string
	// Asked: it followed a command that prints tables.
	Asked bool
}

// Shown is what was read of a set.
type Shown struct {
	Balances []record.Printed // the last of each item on each node, in the order of their lines
	Views    []record.View
	// End is the end of the text.
	End string
}

type place struct {
	node string
	item int64
}

// reading is the state of Read.
type reading struct {
	*Console
	t        *topology.Topology
	items    map[string]int64
	balances map[place]record.Printed
	shown    Shown
	node     string // that the next balances belong to, or ""
	item     int64  // the same, or 0
	table    *table
	line     int
	text     string
}

// logNumbers are the addresses, dates and times in the lines of a log.
var logNumbers = regexp.MustCompile(`\b[0-9]{1,3}(?:\.[0-9]{1,3}){3}:[0-9]+|\b[0-9]{1,4}[-/][0-9]{1,2}[-/][0-9]{1,4}\b|\b[0-9]{1,2}:[0-9]{2}:[0-9]{2}(?:[.,][0-9]+)?\b`)

// escapes are the colours, movements and titles of a terminal.
var escapes = regexp.MustCompile(`\x1b(?:\[[0-?]*[ -/]*[@-~]|\][^\x07\x1b]*(?:\x07|\x1b\\)|[()][A-Z0-9]|[=>78cDEHM])`)

// Plain returns text without the escape sequences of terminals.
func Plain(text string) string { return escapes.ReplaceAllString(text, "") }

// visible returns what a terminal shows of a line.
func visible(line string) string {
	line = strings.TrimRight(line, " \t\r\n")
	return line[strings.LastIndexByte(line, '\r')+1:]
}

// The end of an output that is kept: of that many lines and characters.
const (
	endLines = 12
	endBytes = 800
)

// End returns the last lines of a text that have something on them.
func End(text string) string {
	text = text[max(0, len(text)-4*endBytes):]
	var lines []string
	for line := range strings.Lines(Plain(text)) {
		if line = visible(line); line != "" {
			lines = append(lines, line)
		}
	}
	text = strings.ToValidUTF8(strings.Join(lines[max(0, len(lines)-endLines):], "\n"), "")
	if cut := len(text) - endBytes; cut > 0 {
		text = "…" + strings.ToValidUTF8(text[cut:], "")
	}
	return text
}

// Read finds the balances and views that the parts of a set show.
func (c *Console) Read(parts []Part, t *topology.Topology) Shown {
	r := &reading{Console: c, t: t, items: t.ItemsByName(), balances: map[place]record.Printed{}}
	for _, p := range parts {
		r.table, r.line = nil, p.Line-1
		r.node, _ = r.nodeOf(p.Node)
		r.item, _ = r.itemOf(p.Item)
		for line := range strings.Lines(Plain(p.Text)) {
			r.line++
			r.text = visible(line)
			r.readViews()
			if r.balance == nil {
				r.text = logNumbers.ReplaceAllString(r.text, "")
			}
			r.read()
		}
		if strings.TrimSpace(p.Text) != "" {
			r.shown.End = End(p.Text)
		}
	}
	for _, b := range r.balances {
		r.shown.Balances = append(r.shown.Balances, b)
	}
	slices.SortFunc(r.shown.Balances, func(a, b record.Printed) int { return a.Compare(&b) })
	return r.shown
}

// The built-in patterns.
var (
	setPattern     = regexp.MustCompile(`(?i)\b(?:set|test ?case)\s*(?:number|no\.?|id)?\s*[#:=-]?\s*([0-9]+)\b`)
	itemPattern    = regexp.MustCompile(`(?i)\bPrintBalance\s*[( ]\s*(\w+)|\bbalance (?:of|for)\s+(?:(?:item|client|account|id)\s*)?[#:]?\s*(\w+)`)
	nodePattern    = regexp.MustCompile(`(?i)^\W*(?:(?:node|server|replica)\s*[#:]?\s*)?([A-Za-z]+[ _-]?[0-9]+|[0-9]+)\b`)
	nodeWord       = regexp.MustCompile(`(?i)\b(?:node|server|replica)\s*[#:]?\s*([A-Za-z]*[0-9]+)\b`)
	wordAfter      = regexp.MustCompile(`^\s*\pL`)
	keyAfter       = regexp.MustCompile(`^\s+[\pL\pN_]+\s*(?:\([^()]*\)\s*)?(?::|=|->|→)`)
	anyNumber      = regexp.MustCompile(`(?i)\bbalance\b[^0-9]*?(-?[0-9]+)\W*$`)
	lastNumber     = regexp.MustCompile(`^(?:is|=|:)?\s*[$]?(-?[0-9]+)\W*$`)
	balancePattern = regexp.MustCompile(`([\pL\pN_]+)["']?\s*(?:\([^()]*\)\s*)?(?::|=|->|→)\s*["']?(-?[0-9]+)\b|\(\s*([\pL\pN_]+)\s*,\s*(-?[0-9]+)\s*\)`)
)

// read reads one line.
func (r *reading) read() {
	if r.balance != nil {
		r.byPattern()
		return
	}
	if r.byTable() {
		return
	}
	rest := r.text
	if at := either(r.itemPart, itemPattern).FindStringSubmatchIndex(rest); at != nil {
		if item, ok := r.itemOf(group(submatches(rest, at))); ok {
			before := rest[:at[0]]
			rest = strings.TrimLeft(rest[at[1]:], " ):=")
			r.item = item
			// Server n1: balance of 21 is 8
			if m := lastNumber.FindStringSubmatch(rest); m != nil {
				if on := r.nodeAt(before); on != nil {
					r.node, _ = r.nodeOf(group(submatches(before, on)))
				}
				if r.node != "" || r.OneReplica {
					r.number(r.node, m[1])
				}
				return
			}
		}
	} else if at := r.nodeAt(rest); at != nil {
		r.node, _ = r.nodeOf(group(submatches(rest, at)))
		if r.pairs(rest, false) {
			return
		}
		rest = rest[at[1]:]
		if m := lastNumber.FindStringSubmatch(strings.TrimSpace(rest)); m != nil && r.item != 0 { // Server 1: 8
			r.number(r.node, m[1])
			return
		}
	}
	if !r.pairs(rest, true) && r.item != 0 && r.OneReplica {
		if m := anyNumber.FindStringSubmatch(rest); m != nil { // Balance: 8
			r.number("", m[1])
		}
	}
}

// number adds a balance of the present item.
func (r *reading) number(node, text string) {
	if is, err := strconv.ParseInt(text, 10, 64); err == nil {
		r.add(node, r.item, is)
	}
}

// nodeAt returns the match of a node that the balances of a line belong to.
func (r *reading) nodeAt(text string) []int {
	for _, p := range []*regexp.Regexp{r.nodePart, nodeWord, nodePattern} {
		if p == nil {
			continue
		}
		if at := p.FindStringSubmatchIndex(text); at != nil {
			if _, ok := r.nodeOf(group(submatches(text, at))); ok {
				return at
			}
		}
	}
	return nil
}

// pairs reads balances such as n1: 8 of the present item or, if items, 501: 8 on the present
// node. It reports whether there were any.
func (r *reading) pairs(text string, items bool) (found bool) {
	for _, at := range balancePattern.FindAllStringSubmatchIndex(text, -1) {
		if wordAfter.MatchString(text[at[1]:]) && !keyAfter.MatchString(text[at[1]:]) {
			continue // n1: 3 messages
		}
		m := submatches(text, at)
		key, value := m[1]+m[3], m[2]+m[4]
		is, err := strconv.ParseInt(value, 10, 64)
		if err != nil {
			continue
		}
		if node, ok := r.nodeOf(key); ok && r.item != 0 && !isNumber(key) {
			r.add(node, r.item, is)
			found = true
		} else if item, ok := r.itemOf(key); ok && items && r.node != "" {
			r.add(r.node, item, is)
			found = true
		}
	}
	return found
}

// byPattern reads a line with the patterns of the console alone.
func (r *reading) byPattern() {
	if r.itemPart != nil {
		if m := r.itemPart.FindStringSubmatch(r.text); m != nil {
			r.item, _ = r.itemOf(group(m))
		}
	}
	if r.nodePart != nil {
		if m := r.nodePart.FindStringSubmatch(r.text); m != nil {
			r.node, _ = r.nodeOf(group(m))
		}
	}
	for _, m := range r.balance.FindAllStringSubmatch(r.text, -1) {
		node, item, known := r.node, r.item, true
		if i := r.balance.SubexpIndex("node"); i > 0 && m[i] != "" {
			node, known = r.nodeOf(m[i])
		}
		if i := r.balance.SubexpIndex("item"); i > 0 && m[i] != "" && known {
			item, known = r.itemOf(m[i])
		}
		is, err := strconv.ParseInt(m[r.balance.SubexpIndex("balance")], 10, 64)
		if err == nil && known && (node != "" || r.OneReplica) && item != 0 {
			r.add(node, item, is)
		}
	}
}

func (r *reading) add(node string, item, is int64) {
	r.balances[place{node, item}] = record.Printed{Node: node, Item: item, Balance: is, Line: r.line, Text: strings.ToValidUTF8(strings.TrimSpace(r.text), "?")}
}

// readViews reads the new-view messages of a line. One that several nodes print is one view.
func (r *reading) readViews() {
	if r.view == nil {
		return
	}
	for _, m := range r.view.FindAllStringSubmatch(r.text, -1) {
		named := map[string]string{"ballot": m[0]}
		for i, name := range r.view.SubexpNames() {
			if name != "" && m[i] != "" {
				named[name] = m[i]
			}
		}
		v := record.View{Ballot: named["ballot"], Cluster: r.clusterOf(named["cluster"])}
		v.Leader, _ = r.nodeOf(named["leader"])
		by, known := r.nodeOf(named["node"])
		if !known {
			by = r.node
		}
		for _, id := range []string{v.Leader, by} {
			if _, c, ok := r.t.Lookup(id); ok && v.Cluster == "" {
				v.Cluster = r.t.Clusters[c].ID
			}
		}
		at := slices.IndexFunc(r.shown.Views, func(o record.View) bool {
			return o.Ballot == v.Ballot && o.Cluster == v.Cluster && o.Leader == v.Leader
		})
		if at < 0 {
			at = len(r.shown.Views)
			r.shown.Views = append(r.shown.Views, v)
		}
		if seen := &r.shown.Views[at].SeenBy; by != "" && !slices.Contains(*seen, by) {
			*seen = append(*seen, by)
		}
	}
}

// clusterOf returns the cluster with this name or number, or "".
func (r *reading) clusterOf(name string) string {
	number, _ := strconv.Atoi(strings.TrimLeft(name, "cC"))
	for i, c := range r.t.Clusters {
		if strings.EqualFold(c.ID, name) || number == i+1 {
			return c.ID
		}
	}
	return ""
}

// nodeOf returns the node with this name: n3 for n3, S3 and 3.
func (r *reading) nodeOf(name string) (string, bool) {
	if name == "" {
		return "", false
	}
	number := testset.NodeNumber(strings.TrimSpace(name))
	for i, n := range r.t.Nodes() {
		if strings.EqualFold(n.ID, name) || number > 0 && (testset.NodeNumber(n.ID) == number || testset.NodeNumber(n.ID) == 0 && i+1 == number) {
			return n.ID, true
		}
	}
	return "", false
}

// itemOf returns the item with this name or number.
func (r *reading) itemOf(name string) (int64, bool) {
	if item, ok := r.items[name]; ok {
		return item, true
	}
	item, err := strconv.ParseInt(name, 10, 64)
	if err != nil {
		return 0, false
	}
	_, ok := r.t.Items.Cluster(item)
	return item, ok
}

func isNumber(s string) bool { return strings.Trim(s, "0123456789") == "" }

func either(own, builtIn *regexp.Regexp) *regexp.Regexp {
	if own != nil {
		return own
	}
	return builtIn
}

// group returns the first group that matched.
func group(m []string) string {
	for _, s := range m[1:] {
		if s != "" {
			return s
		}
	}
	return ""
}

func submatches(text string, at []int) []string {
	m := make([]string, len(at)/2)
	for i := range m {
		if at[2*i] >= 0 {
			m[i] = text[at[2*i]:at[2*i+1]]
		}
	}
	return m
}
