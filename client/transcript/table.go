package transcript

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"
)

// table is a table whose columns are nodes or items.
type table struct {
	columns []column
	gap     *regexp.Regexp // between its cells
}

// column is a column of a table by its heading.
type column struct {
	cell
	node string
	item int64
	role role // what its cells are; 0 for a column that is skipped
	// guessed: its heading does not say so.
	guessed bool
}

type cell struct {
	text       string
	begin, end int // in characters
}

var (
	// gap separates the cells of a row, and narrowGap those of a table that is not aligned.
	gap       = regexp.MustCompile(`\s*[|│┃║]\s*|\t+|\s{2,}`)
	narrowGap = regexp.MustCompile(`(?i:\s+id\b)?(?:\s*,\s*|\s+)`)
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

var remark = regexp.MustCompile(`\s+\([^()]*\)$|\(\D[^()]*\)$`) // n5 (down), but not n5(8)

// byTable reads the heading or a row of a table. It reports false for other lines.
func (r *reading) byTable() bool {
	row := cells(r.text, gap)
	if len(row) >= 2 {
		if t := r.heading(row, gap); t != nil {
			r.table = t
			r.noteColumns(t)
			return true
		}
	} else if t := r.narrowHeading(); t != nil {
		r.table = t
		r.noteColumns(t)
		return true
	}
	if r.table == nil {
		return false
	}
	if r.table.gap == narrowGap {
		if row = cells(r.text, narrowGap); !slices.EqualFunc(row, r.table.columns, func(c cell, col column) bool { return col.role != isValue || numberLike.MatchString(c.text) }) {
			row = row[:min(1, len(row))]
		}
	}
	if len(row) < 2 {
		if len(row) == 0 || word.MatchString(row[0].text) {
			r.table = nil
		}
		return false
	}
	node, item, isRow := r.node, r.item, len(row) == len(r.table.columns)
	for i, c := range row {
		switch col, text := r.table.of(c, i, len(row)), remark.ReplaceAllString(c.text, ""); {
		case col.role == isNode:
			node, _ = r.nodeOrPort(text)
			clear(r.block)
		case col.role == isItem:
			item, _ = r.itemOf(text[strings.LastIndexByte(text, ' ')+1:])
		case col.role == isValue && numberLike.MatchString(text):
			if col.node != "" {
				clear(r.block)
			}
			r.add(cmp.Or(col.node, node), cmp.Or(col.item, item), text, plainForm("cell", strings.ToLower(c.text)))
			isRow = true
		}
	}
	return isRow
}

// columnFiller are the words of a heading that do not change its role, as in "Server name".
var columnFiller = regexp.MustCompile(`(?i)[ _](?:name|no\.?|number|address|#)$|^(?:current|final|account|client)[ _]?(balance)`)

// narrowHeading returns a table if every word of the line names a column, as in "Client S1 S2 S3".
func (r *reading) narrowHeading() *table {
	if strings.ContainsAny(r.text, ":=") || len(r.text) > maxQuoted {
		return nil
	}
	row := cells(r.text, narrowGap)
	if len(row) < 2 {
		return nil
	}
	t := r.heading(row, narrowGap)
	if t == nil || slices.ContainsFunc(t.columns, func(c column) bool { return c.role == 0 || c.guessed }) {
		return nil
	}
	if slices.ContainsFunc(t.columns, func(c column) bool { return isNumber(c.text) }) || t.columns[0].role == isNode && len(row) == 2 && t.columns[1].item != 0 {
		return nil // "Server 1" is no heading of item 1
	}
	return t
}

// heading returns a table if the row is its heading. The columns with balances are named after
// nodes, after items, or "Balance".
func (r *reading) heading(row []cell, gap *regexp.Regexp) *table {
	t := &table{gap: gap}
	// Without a column of labels, only names tell items from balances.
	named := !slices.ContainsFunc(row, func(c cell) bool {
		_, item := r.items[c.text]
		_, node := r.nodeOf(c.text)
		return !item || node
	})
	count := map[role]int{}
	log := false // the table lists transfers
	for i, c := range row {
		col := column{cell: c}
		name := remark.ReplaceAllString(c.text, "")
		key := strings.TrimSuffix(keyword(columnFiller.ReplaceAllString(name, "$1")), "s")
		item, namesItem := r.itemOf(name)
		node, namesNode := r.nodeOf(strings.TrimSuffix(name, " Balance"))
		if at := address.FindStringIndex(name); at != nil && at[0] == 0 && at[1] == len(name) {
			node, namesNode = r.nodeOrPort(name)
			name = node
		}
		switch {
		case nodeLabels[key] || key == "port":
			col.role = isNode
		case itemLabels[key]:
			col.role = isItem
		case valueLabels[key]:
			col.role = isValue
		case namesItem && (named || i > 0 && t.columns[0].role == isNode):
			col.role, col.item = isValue, item
		case numberLike.MatchString(name) || strings.ContainsAny(name, ":="):
			return nil
		case namesNode:
			col.role, col.node = isValue, node
		}
		log = log || key == "sender" || key == "receiver" || key == "from"
		count[col.role]++
		t.columns = append(t.columns, col)
	}
	byNode := slices.ContainsFunc(t.columns, func(c column) bool { return c.node != "" })
	switch first := &t.columns[0]; {
	case log:
		return &table{make([]column, len(row)), gap}
	case count[isValue] == 0, byNode && count[isValue] == 1 && count[isItem] == 0: // n2 | down
		return nil
	case count[isItem]+count[isNode] == 0 && first.role == 0:
		first.role, first.guessed = isItem, true
	}
	return t
}

// of returns the column of a cell: the one at the same position or, if cells are missing in the
// row, the nearest one on the screen.
func (t *table) of(c cell, i, cells int) *column {
	if cells == len(t.columns) {
		return &t.columns[i]
	}
	best, least := &t.columns[0], -1
	for k := range t.columns {
		col := &t.columns[k]
		distance := max(col.begin-c.end, c.begin-col.end, 0)*1000 + abs(col.begin+col.end-c.begin-c.end)
		if least < 0 || distance < least {
			best, least = col, distance
		}
	}
	return best
}

func abs(n int) int { return max(n, -n) }
