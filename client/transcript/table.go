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
}

// column is a column of a table by its heading.
type column struct {
	cell
	node string
	item int64
	role role // what its cells are; 0 for a column that is skipped
}

type cell struct {
	text       string
	begin, end int // in characters
}

// gap separates the cells of a row.
var gap = regexp.MustCompile(`\s*[|│┃║]\s*|\t+|\s{2,}`)

func cells(line string) []cell {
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

var remark = regexp.MustCompile(`\s*\([^()]*\)$`) // n5 (down)

// byTable reads the heading or a row of a table. It reports false for other lines.
func (r *reading) byTable() bool {
	row := cells(r.text)
	if len(row) < 2 {
		if len(row) == 0 || word.MatchString(row[0].text) {
			r.table = nil
		}
		return false
	}
	if t := r.heading(row); t != nil {
		r.table = t
		return true
	}
	if r.table == nil {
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
			r.add(cmp.Or(col.node, node), cmp.Or(col.item, item), text)
			isRow = true
		}
	}
	return isRow
}

// heading returns a table if the row is its heading. The columns with balances are named after
// nodes, after items, or "Balance".
func (r *reading) heading(row []cell) *table {
	t := &table{}
	count := map[role]int{}
	log := false // the table lists transfers
	for i, c := range row {
		col := column{cell: c}
		name := remark.ReplaceAllString(c.text, "")
		key := strings.TrimSuffix(keyword(name), "s")
		item, namesItem := r.itemOf(name)
		node, namesNode := r.nodeOf(strings.TrimSuffix(name, " Balance"))
		switch {
		case nodeLabels[key] || key == "port":
			col.role = isNode
		case itemLabels[key]:
			col.role = isItem
		case valueLabels[key] || key == "currentbalance" || key == "finalbalance":
			col.role = isValue
		case namesItem && i > 0 && t.columns[0].role == isNode:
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
		return &table{columns: make([]column, len(row))}
	case count[isValue] == 0, byNode && count[isValue] == 1 && count[isItem] == 0: // n2 | down
		return nil
	case count[isItem]+count[isNode] == 0 && first.role == 0:
		first.role = isItem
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
