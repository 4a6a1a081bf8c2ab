package transcript

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/testset"
	"paxbank/internal/topology"
)

// dialect has rows of a course's test set as templates. The parsers of submissions accept little else:
// they rely on its header, quotes, blanks and names of nodes.
type dialect struct {
	header         string
	first, further string // rows with a transfer: one that begins a set, and one that continues it
	read           string // a row that continues a set with a read, with ItemPlace; or ""
	newline        string
	numbered       bool
	own            bool // the rows are from the file
}

var (
	tuple     = regexp.MustCompile(`(\(\s*)\w+(\s*,\s*)\w+(\s*,\s*)\d+(\s*\))`)
	triple    = regexp.MustCompile(`^(\W*)\w+(\W+)\w+(\W+)\d+(\W*)$`)
	single    = regexp.MustCompile(`(\(\s*)\w+(\s*\))`)
	setNumber = regexp.MustCompile(`^([^\d,;\t(]*)\d+`)
	nodeList  = regexp.MustCompile(`\[\s*(\pL*)\d+(?:([,; ]+)[^\]]*)?\]`)
	listCell  = regexp.MustCompile(`"?\[[^\]]*\]"?`)
)

func dialectOf(file *testset.File, data []byte) dialect {
	text := decoded(string(data))
	d := dialect{newline: "\n", own: true}
	if strings.Contains(text, "\r\n") {
		d.newline = "\r\n"
	}
	lines := strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
	for _, set := range file.Sets {
		for _, c := range set.Commands {
			if c.Kind == testset.Read && d.read == "" && c.Line > set.Line && c.Line <= len(lines) {
				d.read = readRow(lines[c.Line-1])
			}
			if c.Kind != testset.Transfer || c.Line < 1 || c.Line > len(lines) || d.first != "" && d.further != "" {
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
		return dialect{header: "Set Number,Transactions,Live Nodes\n", first: `1,"(1, 2, 3)","[n1, n2]"`, further: `,"(1, 2, 3)",`, newline: "\n", numbered: true}
	}
	for _, line := range lines[:max(0, file.Sets[0].Line-1)] {
		d.header += line + d.newline
	}
	d.numbered = !triple.MatchString(d.first) && setNumber.MatchString(d.first)
	if d.further == "" {
		if d.further = listCell.ReplaceAllString(d.first, ""); d.numbered {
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
	return single.ReplaceAllString(row, "${1}"+ItemPlace+"${2}")
}

// write returns a file with sets of transfers and reads. The first list
// of a row gets the live nodes, and the second the first live node of each cluster.
func (d dialect) write(sets []testset.Set, t *topology.Topology) []byte {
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
			case c.Kind == testset.Read && d.read != "" && row == d.further:
				row = strings.Replace(d.read, ItemPlace, t.ItemName(c.Item), 1)
			case c.Kind == testset.Read: // the row of a transfer, with the item alone
				row = transfer.ReplaceAllString(row, "${1}"+t.ItemName(c.Item)+"${4}")
			default:
				row = transfer.ReplaceAllString(row, fmt.Sprintf("${1}%s${2}%s${3}%d${4}", t.ItemName(c.From), t.ItemName(c.To), c.Amount))
			}
			row = nodeList.ReplaceAllStringFunc(row, func(list string) string {
				m := nodeList.FindStringSubmatch(list)
				list, nodes = "["+m[1]+strings.Join(nodes, cmp.Or(m[2], ", ")+m[1])+"]", contacts
				return list
			})
			if d.numbered {
				row = withSetNumber(row, set.Number)
			}
			out, row = append(out, row+d.newline...), d.further
		}
	}
	return out
}

// liveNumbers returns the numbers of a set's live nodes, and of the first of them in each cluster.
func liveNumbers(set *testset.Set, t *topology.Topology) (all, contacts []string) {
	number := 0
	for _, c := range t.Clusters {
		before := len(all)
		for _, n := range c.Nodes {
			if number++; isLive(set, n.ID) {
				all = append(all, strconv.Itoa(number))
			}
		}
		contacts = append(contacts, all[before:min(before+1, len(all))]...)
	}
	return all, contacts
}

func isLive(set *testset.Set, node string) bool {
	return set.Live == nil || slices.Contains(set.Live, node)
}

func withSetNumber(row string, number int) string {
	return setNumber.ReplaceAllString(row, "${1}"+strconv.Itoa(number))
}

// Renumbered returns a test set in which the given sets have the numbers 1, 2, …, on the same lines.
// Many programs look their sets up by a counter.
func Renumbered(file *testset.File, data []byte, numbers []int) []byte {
	if len(numbers) == len(file.Sets) || slices.Contains(data, 0) || !dialectOf(file, data).numbered {
		return data
	}
	lines, next := strings.SplitAfter(string(data), "\n"), 0
	for i, set := range file.Sets {
		if !slices.Contains(numbers, set.Number) {
			continue
		}
		next++
		for k := set.Line - 1; k < len(lines) && (i+1 == len(file.Sets) || k < file.Sets[i+1].Line-1); k++ {
			lines[k] = withSetNumber(lines[k], next)
		}
	}
	return []byte(strings.Join(lines, ""))
}

// Padded returns some sets of a file followed by one that is never run, with the given number. Many
// programs end after their last set, before its balances can be asked for.
func Padded(file *testset.File, data, sets []byte, number int, t *topology.Topology) []byte {
	if d := dialectOf(file, data); len(file.Sets) > 1 && d.own && !slices.Contains(data, 0) {
		return d.pad(sets, number, t)
	}
	return sets
}

func (d dialect) pad(sets []byte, number int, t *topology.Topology) []byte {
	if !d.numbered {
		return sets
	}
	items := t.Items.Ranges[0]
	d.header = strings.TrimRight(string(sets), "\r\n") + d.newline
	return d.write([]testset.Set{{Number: number, Commands: []testset.Command{{From: items.First, To: items.Last, Amount: 1}}}}, t)
}
