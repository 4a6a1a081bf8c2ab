// Package transcript reads what the console of a submission printed, and makes it the record of a
// run, which package check judges. So a submission can be graded whose nodes do not serve the
// contract.
//
//	console, err := transcript.ParseConsole("console.yaml", data) // or &transcript.Console{}
//	parts := console.Split(text, sets, topology)                  // of a saved output
//	set := bank.Record(console, &sets[0], topology, parts[1])     // bank is a *transcript.Bank
//	verdict := check.Set(&set, nil)
//
// It does no I/O. Package operator runs such a program.
package transcript

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/support/colours"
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
	// Command is the position of that command in `ask`.
	Command int
	// File is the log that Line counts in; "" for the client's. Process is the node whose process
	// printed the text, or "".
	File, Process string
}

// node returns the node that has printed the part or was asked for it, or "".
func (p *Part) node() string { return cmp.Or(p.Process, p.Node) }

// Shown is what was read of a set.
type Shown struct {
	Balances []record.Printed // the last of each item on each node, in the order of their lines
	// Unread are the lines with a number in the place of a balance that is none, such as 8.5.
	Unread []record.Printed
	Views  []record.View
	// End is the end of the text that was not understood, or else of all.
	End string

	foreign   []record.Printed // on nodes outside the cluster of their item
	forms     map[place]lazyForm
	omissions []string // the forms of items that the tables lack, or would lack
}

func (s *Shown) formOf(b *record.Printed) string { return s.forms[place{b.Node, b.Item}]() }

type place struct {
	node string
	item int64
}

// reading is the state of Read.
type reading struct {
	*Console
	t        *topology.Topology
	items    map[string]int64
	nodes    map[string]string // cache of nodeOf
	moved    bool              // the set moves items, so any cluster may have them
	balances map[place]record.Printed
	shown    Shown
	unread   []string // lines with a balance that cannot be used
	unreadAt map[place]record.Printed
	answered map[place]bool // the balance is from the answer about its item
	listings
	portsFromZero bool
	unsearched    []Part             // see notePorts
	outlines      map[string]outline // cache of outlineOf
	fields        map[string][]int   // see noteFields

	part  *Part
	asked int64           // the item that the part answers, or 0
	found []foundBalance  // in the part
	block map[place]int64 // balances since the last heading
	node  string          // that the next balances belong to, or ""
	item  int64           // the same, or 0
	table *table
	// headed: the line before named a node, and had no balance.
	headed bool
	line   int
	text   string
}

// foundBalance is a balance in a part. One that is not valid takes back what was read before.
type foundBalance struct {
	record.Printed
	valid bool
	form  lazyForm
}

func (c *Console) newReading(t *topology.Topology) *reading {
	return &reading{
		Console: c, t: t, items: t.ItemsByName(), nodes: map[string]string{}, outlines: map[string]outline{}, balances: map[place]record.Printed{},
		listings: listings{listed: map[string]record.Printed{}, tableLines: map[string][]tableLine{}}, block: map[place]int64{}, part: &Part{},
		unreadAt: map[place]record.Printed{}, answered: map[place]bool{}, shown: Shown{forms: map[place]lazyForm{}},
	}
}

// Plain returns text without the escape sequences of terminals.
func Plain(text string) string { return colours.Strip(text) }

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

// Read finds the balances and views that the parts of a set show. If some parts are answers to
// `ask`, balances come from these alone.
func (c *Console) Read(parts []Part, t *topology.Topology) Shown {
	return c.ReadSet(parts, &testset.Set{}, t)
}

// ReadSet is Read for a known set: its items count as unchanged where a table of changed items
// lacks them.
func (c *Console) ReadSet(parts []Part, set *testset.Set, t *topology.Topology) Shown {
	return c.readSet(parts, set, t, nil)
}

// readSet takes the balances that differed from the initial ones at the start of the set.
func (c *Console) readSet(parts []Part, set *testset.Set, t *topology.Topology, start map[int64]int64) Shown {
	r := c.newReading(t)
	r.moved = MovesItems(set)
	r.unsearched = parts
	r.noteFields(parts)
	anyAsked := slices.ContainsFunc(parts, func(p Part) bool { return p.Asked })
	var last, barren string
	for i := range parts {
		p := &parts[i]
		counts := p.Asked || !anyAsked
		r.readPart(p, counts)
		if end := c.withoutPrompt(p.Text); counts && end != "" {
			if last = end; len(r.found) == 0 && barren == "" && p.Item != "" {
				barren = end
			}
		}
	}
	r.addUnchanged(Items(set, t), start)
	r.shown.End = End(cmp.Or(strings.Join(r.unread, "\n"), barren, last))
	r.shown.Balances = withoutErrorValues(slices.Collect(maps.Values(r.balances)), set)
	slices.SortFunc(r.shown.Balances, func(a, b record.Printed) int { return a.Compare(&b) })
	for _, b := range r.unreadAt {
		b.Balance = 0
		r.shown.Unread = append(r.shown.Unread, b)
	}
	slices.SortFunc(r.shown.Unread, func(a, b record.Printed) int { return a.Compare(&b) })
	return r.shown
}

// Items returns the items of the bank that a set names, in ascending order.
func Items(set *testset.Set, t *topology.Topology) (items []int64) {
	for _, c := range set.Commands {
		if c.Kind != testset.Move {
			items = append(items, c.Items()...)
		}
	}
	slices.Sort(items)
	return slices.DeleteFunc(slices.Compact(items), func(item int64) bool {
		_, owned := t.Items.Cluster(item)
		return !owned
	})
}

// MovesItems reports whether a set may move items to other clusters.
func MovesItems(set *testset.Set) bool {
	return slices.ContainsFunc(set.Commands, func(c testset.Command) bool { return c.Kind.MovesItems() })
}

// menuLine matches the entries, titles and rules of menus.
var menuLine = regexp.MustCompile(`(?i)^\W*$|^\W*\d{1,2}\s*[.):\]-]\s*\pL\D*$|\bmenu\b`)

// withoutPrompt returns the end of a text without the prompt and the menu above it.
func (c *Console) withoutPrompt(text string) string {
	lines := strings.Split(Plain(text[max(0, len(text)-8*endBytes):]), "\n")
	for i, line := range slices.Backward(lines) {
		isPrompt := i == len(lines)-1 && (c.Prompt != nil && c.Prompt.MatchString(line) || c.Servers != nil && c.Servers.Prompt != nil && c.Servers.Prompt.MatchString(line))
		if !isPrompt && !menuLine.MatchString(line) {
			return strings.Join(lines[:i+1], "\n")
		}
	}
	return ""
}

// readPart reads the views of a part and, if they count, its balances.
func (r *reading) readPart(p *Part, balances bool) {
	r.part, r.table, r.line, r.found, r.headed = p, nil, p.Line-1, nil, false
	if !balances && r.view == nil {
		return
	}
	r.node, _ = r.nodeNamed(p.node(), fromOne)
	r.asked, _ = r.itemOf(p.Item)
	r.item = r.asked
	clear(r.block)
	bare, bareLine := "", 0
	r.rowNodes, r.lineNode = nil, r.node
	rows := rowsOf(p)
	if balances {
		rows = unwrapped(rows)
	}
	for i := range rows {
		r.text, r.line = rows[i].text, rows[i].line
		r.readViews()
		before := len(r.found)
		if r.balance != nil {
			r.byPattern(rows[i:])
		} else if !r.byTable() {
			r.byLine()
		}
		if balances && r.asked == 0 {
			r.noteTableLine(r.found[before:])
			r.noteTableless()
		}
		if text := strings.TrimSpace(r.text); r.asked != 0 && wholeNumber.MatchString(text) {
			bare, bareLine = text, r.line
		}
	}
	if len(r.found) == 0 && bare != "" && r.balance == nil && (r.OneReplica || p.Node != "") { // the answer is just a number
		r.text, r.line = bare, bareLine
		r.add(r.node, r.asked, bare, plainForm("line", bare))
	}
	if balances {
		r.keepFound()
	}
}

// keepFound stores the balances of a part. What a node's process prints is about that node, whatever
// it calls itself, unless it lists several nodes.
func (r *reading) keepFound() {
	own := r.part.Process != "" && !slices.ContainsFunc(r.found, func(b foundBalance) bool { return b.Node != r.found[0].Node })
	for _, b := range r.found {
		if own {
			b.Node = r.part.Process
		}
		switch at := (place{b.Node, b.Item}); {
		case !r.holds(b.Node, b.Item):
			r.stray = true
			r.shown.foreign = append(r.shown.foreign, b.Printed)
		case r.asked != 0 && b.Item != r.asked && r.answered[at]: // a late message, such as the result of a read
		case b.valid:
			r.balances[at], r.answered[at], r.shown.forms[at] = b.Printed, b.Item == r.asked, b.form
			delete(r.unreadAt, at)
			if r.tableLast = r.asked == 0; r.tableLast {
				r.listed[b.Node] = b.Printed
			}
		default:
			delete(r.balances, at)
			r.unreadAt[at] = b.Printed
			if len(r.unread) < endLines && !slices.Contains(r.unread, b.Text) {
				r.unread = append(r.unread, b.Text)
			}
		}
	}
}

// holds reports whether an item can be on a node.
func (r *reading) holds(node string, item int64) bool {
	_, cluster, _ := r.t.Lookup(node)
	owner, _ := r.t.Items.Cluster(item)
	return node == "" || r.moved || cluster == owner
}

// setPattern is the built-in pattern for the lines that name a set.
var setPattern = regexp.MustCompile(`(?i)\b(?:set|test ?case)\s*(?:number|no\.?|id)?\s*[#:=-]?\s*([0-9]+)\b`)

// byHeadings applies the description's patterns for the item and the node of what follows.
func (r *reading) byHeadings() {
	if r.itemPart != nil {
		if m := r.itemPart.FindStringSubmatch(r.text); m != nil {
			r.item, _ = r.itemOf(group(m))
			clear(r.block)
		}
	}
	if r.nodePart != nil {
		if m := r.nodePart.FindStringSubmatch(r.text); m != nil {
			r.node, _ = r.nodeOrPort(group(m))
			clear(r.block)
			r.noteHeading()
		}
	}
}

// maxRecord is the number of lines that a pattern for balances with a line break is given.
const maxRecord = 12

// byPattern reads what begins in the first of some rows, with the patterns of the console alone.
func (r *reading) byPattern(rows []row) {
	r.byHeadings()
	text, first := r.text, -1
	if strings.Contains(r.balance.String(), `\n`) {
		for _, next := range rows[1:min(len(rows), maxRecord)] {
			text += "\n" + next.text
		}
	}
	for _, at := range r.balance.FindAllStringSubmatchIndex(text, -1) {
		if at[0] > len(rows[0].text) {
			break
		}
		m := submatches(text, at)
		node, item, known := r.node, r.item, true
		if i := r.balance.SubexpIndex("node"); i > 0 && m[i] != "" {
			node, known = r.nodeOrPort(m[i])
		}
		if i := r.balance.SubexpIndex("item"); i > 0 && m[i] != "" && known {
			item, known = r.itemOf(m[i])
		}
		if i := r.balance.SubexpIndex("balance"); known && strings.ContainsAny(m[i], "0123456789") {
			clear(r.block)
			begin, end := at[2*i], at[2*i+1]
			if first < 0 {
				first = begin
			}
			own := rows[strings.Count(text[:begin], "\n")]
			r.text, r.line = own.text, own.line
			number := numberAround(text, begin, end)
			r.add(node, item, number, r.formAt(text, first, begin, end, number))
		}
	}
}

// add notes a balance. Two different ones under one heading mean that the output of several nodes
// is interleaved, so neither counts.
func (r *reading) add(node string, item int64, number string, form lazyForm) {
	owner, _ := r.t.Items.Cluster(item)
	node = r.inCluster(node, owner)
	if item == 0 || node == "" && !r.OneReplica || r.Forms.refutes(form) {
		return
	}
	is, valid := whole(number)
	if before, twice := r.block[place{node, item}]; twice && before != is {
		valid = false
	} else {
		r.block[place{node, item}] = is
	}
	b := r.here(node)
	b.Item, b.Balance = item, is
	r.found = append(r.found, foundBalance{b, valid, form})
}

// maxQuoted is the number of bytes that are kept of a line, which may list a whole database.
const maxQuoted = 300

// here returns the present line as evidence about a node.
func (r *reading) here(node string) record.Printed {
	text := r.text
	if len(text) > maxQuoted {
		text = text[:maxQuoted] + "…"
	}
	return record.Printed{Node: node, File: r.part.File, Line: r.line, Text: strings.ToValidUTF8(strings.TrimSpace(text), "?")}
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
		v.Leader, _ = r.nodeOrPort(named["leader"])
		by, known := r.nodeOrPort(named["node"])
		if !known {
			by = r.node
		}
		cluster := slices.IndexFunc(r.t.Clusters, func(c topology.Cluster) bool { return c.ID == v.Cluster })
		v.Leader, by = r.inCluster(v.Leader, cluster), r.inCluster(by, cluster)
		if r.numbering == fromZero && v.Leader != "" { // its clusters may count from 0 or from 1
			v.Cluster = ""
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
	number, err := strconv.Atoi(strings.TrimLeft(name, "cC"))
	if err == nil && r.numbering == perClusterFromZero {
		name, number = "", number+1
	}
	for i, c := range r.t.Clusters {
		if strings.EqualFold(c.ID, name) || number == i+1 {
			return c.ID
		}
	}
	return ""
}

// nodeOf returns the node that the program calls by this name.
func (r *reading) nodeOf(name string) (string, bool) {
	id, cached := r.nodes[name]
	if !cached {
		id, _ = r.nodeNamed(name, r.numbering)
		r.nodes[name] = id
	}
	return id, id != ""
}

// nodeNamed returns the node with a name in some numbering. paxbank's own is fromOne: n3, S3 and 3 are all n3.
func (r *reading) nodeNamed(name string, in numbering) (string, bool) {
	number := in.position(name)
	for i, n := range r.t.Nodes() {
		hasNumber := number == cmp.Or(testset.NodeNumber(n.ID), i+1)
		hasName := number == 0 && strings.EqualFold(n.ID, name)
		if hasNumber || hasName {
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
	if _, owned := r.t.Items.Cluster(item); err != nil || !owned {
		return 0, false
	}
	return item, true
}

func isNumber(s string) bool { return strings.Trim(s, "0123456789") == "" }

// group returns the first group that matched.
func group(m []string) string { return cmp.Or(m[1:]...) }

func submatches(text string, at []int) []string {
	m := make([]string, len(at)/2)
	for i := range m {
		if at[2*i] >= 0 {
			m[i] = text[at[2*i]:at[2*i+1]]
		}
	}
	return m
}
