package testset

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/internal/topology"
)

// Dialect has rows of a course's test set as templates. The parsers of submissions accept little else:
// they rely on its header, quotes, blanks and names of nodes.
type Dialect struct {
	header         string
	first, further string          // rows with a transfer: one that begins a set, and one that continues it
	read           string          // a row that continues a set with a read, with place; or ""
	faults         map[Kind]string // rows that continue a set with F, R or LF
	newline        string
	Numbered       bool
	Own            bool // the rows are from the file
}

var (
	tuple            = regexp.MustCompile(`(\(\s*)\w+(\s*,\s*)\w+(\s*,\s*)\d+(\s*\))`)
	triple           = regexp.MustCompile(`^(\W*)\w+(\W+)\w+(\W+)\d+(\W*)$`)
	single           = regexp.MustCompile(`(\(\s*)\w+(\s*\))`)
	lastNode         = regexp.MustCompile(`\d+(\s*\))`)
	setNumberPattern = regexp.MustCompile(`^([^\d,;\t(]*)\d+`)
	nodeListPattern  = regexp.MustCompile(`\[\s*(\pL*)\d+(?:([,; ]+)[^\]]*)?\]`)
	listCell         = regexp.MustCompile(`"?\[[^\]]*\]"?`)
)

// dialectPlace stands for the item or the number of the node in a template.
const dialectPlace = "{}"

// DialectOf returns the dialect of a file, which was parsed from text. Its titles would be wrong for other sets, and are left out.
func DialectOf(file *File, text string) Dialect {
	text = string(WithoutTitleColumn(file, []byte(text)))
	d := Dialect{newline: "\n", Own: true, faults: map[Kind]string{}}
	if strings.Contains(text, "\r\n") {
		d.newline = "\r\n"
	}
	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	for _, set := range file.Sets {
		for i, c := range set.Commands {
			if c.Marker() && d.faults[c.Kind] == "" && c.Line <= len(lines) && hasOwnRow(set.Commands, i) {
				d.faults[c.Kind] = faultRow(&c, lines[c.Line-1])
			}
			if c.Kind == Read && d.read == "" && c.Line > set.Line && c.Line <= len(lines) {
				d.read = readRow(lines[c.Line-1])
			}
			if c.Kind != Transfer || c.Line < 1 || c.Line > len(lines) || d.first != "" && d.further != "" {
				continue
			}
			switch row := lines[c.Line-1]; {
			case len(tuple.FindAllString(row, 2)) != 1 && !triple.MatchString(row):
			case c.Line == set.Line && d.first == "":
				d.first = row
			case c.Line != set.Line && d.further == "":
				d.further = row
			}
		}
	}
	if d.first == "" {
		return Dialect{header: "Set Number,Transactions,Live Nodes\n", first: `1,"(1, 2, 3)","[n1, n2]"`, further: `,"(1, 2, 3)",`, newline: "\n", Numbered: true}
	}
	for _, line := range lines[:max(0, file.Sets[0].Line-1)] {
		d.header += line + d.newline
	}
	d.Numbered = !triple.MatchString(d.first) && setNumberPattern.MatchString(d.first)
	if d.further == "" {
		if d.further = listCell.ReplaceAllString(d.first, ""); d.Numbered {
			d.further = d.further[max(0, strings.IndexAny(d.further, ",;\t")):]
		}
	}
	return d
}

// readRow returns a row that has just one read as a template, or "".
func readRow(row string) string {
	if strings.Count(row, "(") != 1 || !single.MatchString(row) {
		return ""
	}
	return single.ReplaceAllString(row, "${1}"+dialectPlace+"${2}")
}

// hasOwnRow reports whether a command is alone in a row that continues its set.
func hasOwnRow(commands []Command, i int) bool {
	line := commands[i].Line
	return i > 0 && commands[i-1].Line < line && (i+1 == len(commands) || commands[i+1].Line > line)
}

// faultRow returns the row of an F, R or LF as a template, or "".
func faultRow(c *Command, row string) string {
	switch {
	case c.Kind == LeaderFail && c.Cluster == "":
		return row
	case c.Kind.SwitchesNode() && !c.Role && len(lastNode.FindAllString(row, 2)) == 1:
		return lastNode.ReplaceAllString(row, dialectPlace+"${1}")
	}
	return ""
}

// HasReads reports whether the course has a row with a read.
func (d Dialect) HasReads() bool { return d.read != "" }

// ListsNodes reports whether a set begins with a list of live nodes.
func (d Dialect) ListsNodes() bool { return nodeListPattern.MatchString(d.first) }

// NewTransfer returns a transfer with its text.
func NewTransfer(t *topology.Topology, from, to, amount int64) Command {
	text := fmt.Sprintf("(%s, %s, %d)", t.ItemName(from), t.ItemName(to), amount)
	return Command{Kind: Transfer, From: from, To: to, Amount: amount, Text: text}
}

func nodeNumber(t *topology.Topology, id string) string {
	return strconv.Itoa(1 + slices.IndexFunc(t.Nodes(), func(n topology.Node) bool { return n.ID == id }))
}

// Write returns a file with sets. The first list of a row gets the live nodes, and the second the contacts.
func (d Dialect) Write(sets []Set, t *topology.Topology) []byte {
	out := []byte(d.header)
	for _, set := range sets {
		all, contacts := liveNumbers(&set, t)
		row := d.first
		for _, c := range set.Commands {
			transfer, nodes := triple, all
			if tuple.MatchString(row) {
				transfer = tuple
			}
			switch {
			case d.faults[c.Kind] != "" && c.Cluster == "" && row == d.further:
				row = strings.Replace(d.faults[c.Kind], dialectPlace, nodeNumber(t, c.Node), 1)
			case c.Marker() || c.Kind == Move || c.Level != Linearizable:
				row = transfer.ReplaceAllLiteralString(row, c.Text)
			case c.Kind == Read && d.read != "" && row == d.further:
				row = strings.Replace(d.read, dialectPlace, t.ItemName(c.Item), 1)
			case c.Kind == Read: // the row of a transfer, with the item alone
				row = transfer.ReplaceAllString(row, "${1}"+t.ItemName(c.Item)+"${4}")
			default:
				row = transfer.ReplaceAllString(row, fmt.Sprintf("${1}%s${2}%s${3}%d${4}", t.ItemName(c.From), t.ItemName(c.To), c.Amount))
			}
			row = nodeListPattern.ReplaceAllStringFunc(row, func(list string) string {
				m := nodeListPattern.FindStringSubmatch(list)
				list, nodes = "["+m[1]+strings.Join(nodes, cmp.Or(m[2], ", ")+m[1])+"]", contacts
				return list
			})
			if d.Numbered {
				row = WithSetNumber(row, set.Number)
			}
			out, row = append(out, row+d.newline...), d.further
		}
	}
	return out
}

// liveNumbers returns the numbers of a set's live nodes, and of its contacts. By default these are the first
// live node of each cluster.
func liveNumbers(set *Set, t *topology.Topology) (all, contacts []string) {
	number := 0
	for _, c := range t.Clusters {
		before := len(all)
		for _, n := range c.Nodes {
			if number++; set.StartsLive(n.ID) {
				all = append(all, strconv.Itoa(number))
			}
		}
		contacts = append(contacts, all[before:min(before+1, len(all))]...)
	}
	if set.Contacts != nil {
		contacts = nil
	}
	for _, id := range set.Contacts {
		contacts = append(contacts, nodeNumber(t, id))
	}
	return all, contacts
}

// WithSetNumber replaces the set number of a row, if it has one.
func WithSetNumber(row string, number int) string {
	return setNumberPattern.ReplaceAllString(row, "${1}"+strconv.Itoa(number))
}

// Pad appends a set with one transfer to a file, if sets have numbers.
func (d Dialect) Pad(sets []byte, number int, t *topology.Topology) []byte {
	if !d.Numbered {
		return sets
	}
	items := t.Items.Ranges[0]
	d.header = strings.TrimRight(string(sets), "\r\n") + d.newline
	return d.Write([]Set{{Number: number, Commands: []Command{{From: items.First, To: items.Last, Amount: 1}}}}, t)
}
