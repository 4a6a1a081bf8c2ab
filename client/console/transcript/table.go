package transcript

import (
	"cmp"
	"slices"
	"strings"
	"unicode/utf8"

	"paxbank/internal/lazy/regexp"
)

// table is a table of balances. Its columns of balances are named after nodes, after items, or "Balance":
//
//	Item | n1 | n2      Server  21  22      Node,Account,Balance
//	21   | 8  | 8       S1      8   12      1,21,8
type table struct {
	names   *names
	columns []column
	gap     *regexp.Regexp // between its cells
}

type column struct {
	heading cell
	role    role  // what its cells are; 0 for a column that is skipped
	of      place // the node or the item that it is named after
	guessed bool  // its heading does not say its role
}

type cell struct {
	text       string
	begin, end int // on the screen, in characters
}

var (
	// gap separates the cells of an aligned row: a bar, a tab or several blanks.
	gap = regexp.MustCompile(`\s*[|│┃║]\s*|\t+|\s{2,}`)
	// narrowGap is a comma or a single blank, but not that of "Server ID".
	narrowGap = regexp.MustCompile(`(?i:\s+id\b)?(?:\s*,\s*|\s+)`)
	// remark ends a cell such as "n5 (down)", but not "n5(8)".
	remark = regexp.MustCompile(`\s+\([^()]*\)$|\(\D[^()]*\)$`)
	// columnFiller are the words of a heading that do not change its role, as in "Server name" and "Final balance".
	columnFiller = regexp.MustCompile(`(?i)[ _](?:name|no\.?|number|address|#)$|^(?:current|final|account|client)[ _]?(balance)`)
)

func cells(line string, gap *regexp.Regexp) []cell {
	var all []cell
	from := 0
	add := func(to int) {
		text := line[from:to]
		if trimmed := strings.TrimSpace(text); trimmed != "" {
			begin := utf8.RuneCountInString(line[:from+strings.Index(text, trimmed)])
			all = append(all, cell{trimmed, begin, begin + utf8.RuneCountInString(trimmed)})
		}
	}
	for _, at := range gap.FindAllStringIndex(line, -1) {
		add(at[0])
		from = at[1]
	}
	add(len(line))
	return all
}

// tableHeadedBy returns the table whose heading a line is, or nil.
func tableHeadedBy(line string, n *names) *table {
	if headings := cells(line, gap); len(headings) >= 2 {
		return newTable(headings, gap, n)
	}
	return narrowTable(line, n)
}

// narrowTable takes a heading such as "Client S1 S2 S3". Any sentence has single blanks, so every word must name a column.
func narrowTable(line string, n *names) *table {
	if strings.ContainsAny(line, ":=") || len(line) > maxQuoted {
		return nil
	}
	headings := cells(line, narrowGap)
	if len(headings) < 2 {
		return nil
	}

	t := newTable(headings, narrowGap, n)
	isDoubtful := func(c column) bool { return c.role == 0 || c.guessed || isNumber(c.heading.text) }
	if t == nil || slices.ContainsFunc(t.columns, isDoubtful) {
		return nil
	}
	if namesOneNode := len(headings) == 2 && t.columns[0].role == isNode && t.columns[1].of.item != 0; namesOneNode {
		return nil // "Server S1" is no heading of an item S1
	}
	return t
}

// newTable returns nil if the cells are no headings.
func newTable(headings []cell, gap *regexp.Regexp, n *names) *table {
	// Without a first column of nodes, only names tell a heading "A | B" from a row "21 | 8".
	onlyItemNames := !slices.ContainsFunc(headings, func(c cell) bool {
		_, isNode := n.node(c.text)
		return !n.isItemName(c.text) || isNode
	})

	t, count := &table{names: n, gap: gap}, map[role]int{}
	for i, heading := range headings {
		mayNameItem := onlyItemNames || i > 0 && t.columns[0].role == isNode
		col, ok := columnOf(heading, mayNameItem, n)
		if !ok {
			return nil
		}
		t.columns = append(t.columns, col)
		count[col.role]++
	}

	if slices.ContainsFunc(headings, headsTransfers) { // its rows are skipped, and so not read as lines either
		return &table{names: n, columns: make([]column, len(headings)), gap: gap}
	}
	byNode := slices.ContainsFunc(t.columns, func(c column) bool { return c.of.node != "" })
	isStatusOfNode := byNode && count[isValue] == 1 && count[isItem] == 0 // n2 | down
	if count[isValue] == 0 || isStatusOfNode {
		return nil
	}
	if first := &t.columns[0]; count[isItem]+count[isNode] == 0 && first.role == 0 { // Name | n1 | n2
		first.role, first.guessed = isItem, true
	}
	return t
}

// labelOf gives "server" for the heading "Servers", "Server name" or "Server (port)".
func labelOf(heading cell) string {
	name := remark.ReplaceAllString(heading.text, "")
	return strings.TrimSuffix(keyword(columnFiller.ReplaceAllString(name, "$1")), "s")
}

func headsTransfers(heading cell) bool {
	return slices.Contains([]string{"sender", "receiver", "from"}, labelOf(heading))
}

// columnOf reports false for a cell that only a row can have, such as "8" or "n1: 8".
func columnOf(heading cell, mayNameItem bool, n *names) (col column, ok bool) {
	name, label := remark.ReplaceAllString(heading.text, ""), labelOf(heading)
	item, namesItem := n.item(name)
	node, namesNode := n.node(strings.TrimSuffix(name, " Balance"))
	if isAddress := name != "" && address.FindString(name) == name; isAddress {
		node, namesNode = n.nodeOrPort(name)
		name = node
	}

	col.heading = heading
	switch {
	case nodeLabels[label] || label == "port":
		col.role = isNode
	case itemLabels[label]:
		col.role = isItem
	case valueLabels[label]:
		col.role = isValue
	case namesItem && mayNameItem:
		col.role, col.of.item = isValue, item
	case numberLike.MatchString(name) || strings.ContainsAny(name, ":="):
		return col, false
	case namesNode:
		col.role, col.of.node = isValue, node
	}
	return col, true
}

// isOfOneNode reports whether the table has columns for items and balances, and names no node.
func (t *table) isOfOneNode() bool {
	has := func(role role) bool {
		return slices.ContainsFunc(t.columns, func(c column) bool { return c.role == role && c.of.node == "" && !c.guessed })
	}
	return has(isItem) && has(isValue) && !has(isNode)
}

// cellsOf splits a line below the heading. Of a line that does not fit a narrow table, it returns only the first cell.
func (t *table) cellsOf(line string) []cell {
	all := cells(line, t.gap)
	fits := func(c cell, col column) bool { return col.role != isValue || numberLike.MatchString(c.text) }
	if t.gap == narrowGap && !slices.EqualFunc(all, t.columns, fits) {
		return all[:min(1, len(all))]
	}
	return all
}

// readRow adds the balances in the cells of a row, and reports whether it belongs to the table.
func (t *table) readRow(r row, cells []cell, subject place, found *findings) bool {
	complete := len(cells) == len(t.columns)
	belongs := complete
	for i, c := range cells {
		var col column
		if complete {
			col = t.columns[i]
		} else {
			col = t.nearest(c)
		}

		switch text := remark.ReplaceAllString(c.text, ""); {
		case col.role == isNode:
			subject.node, _ = t.names.nodeOrPort(text)
			found.beginHeading()
		case col.role == isItem:
			lastWord := text[strings.LastIndexByte(text, ' ')+1:] // of "Client 21"
			subject.item, _ = t.names.item(lastWord)
		case col.role == isValue && numberLike.MatchString(text):
			if col.of.node != "" {
				found.beginHeading()
			}
			at := place{cmp.Or(col.of.node, subject.node), cmp.Or(col.of.item, subject.item)}
			found.add(r, at, text, plainLinePattern("cell", strings.ToLower(c.text)))
			belongs = true
		}
	}
	return belongs
}

// nearest returns the column whose heading is closest to a cell on the screen. Their middles decide a tie.
func (t *table) nearest(c cell) column {
	between := func(h cell) int { return max(h.begin-c.end, c.begin-h.end, 0) }
	offCentre := func(h cell) int { return abs(h.begin + h.end - c.begin - c.end) }
	return slices.MinFunc(t.columns, func(a, b column) int {
		return cmp.Or(between(a.heading)-between(b.heading), offCentre(a.heading)-offCentre(b.heading))
	})
}

func abs(n int) int { return max(n, -n) }
