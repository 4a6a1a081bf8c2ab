package transcript

import (
	"regexp"
	"slices"

	"paxbank/client/record"
)

// listings is what a reading knows about tables that list only changed items. An item that such a
// table lacks has its initial balance on that node.
type listings struct {
	listed      map[string]record.Printed // a line of each node's table
	headings    []record.Printed          // of tables that may have no rows
	saysChanged bool                      // the output says that its tables are of this kind
	tableLast   bool                      // the last balances came from a table, and not from the answer about an item
	tableless   string                    // the node that was present at the last line of noTable
	stray       bool                      // a row stood below the heading of another cluster's node

	tableLines map[string][]tableLine // by node
	rowNodes   []string               // that had balances in the line before
	lineNode   string                 // the present node after that line
}

var (
	changedWords = regexp.MustCompile(`(?i)\b(?:modified|changed|updated|touched) (?:data )?(?:items|keys|accounts|balances|records|entries|only)\b|\b(?:items|keys|accounts|balances)\b[\pL (]{0,16}\b(?:modified|changed)\b`)
	emptyTable   = regexp.MustCompile(`(?i)(?:\{\s*\}|\[\s*\]|\bempty\b|\bnone\b)\W*$|\bno(?:thing)?\b[\pL ]{0,20}\b(?:modifi|change)`)
	tableHeading = regexp.MustCompile(`(?i)[:=\]-]\s*$|\b(?:db|database|datastore|store|balances|holds)\b`)
	noTable      = regexp.MustCompile(`(?i)\b(?:err|error|fail\w*|down|unreachable|unavailable|inactive|disconnected|offline|timeout|refused|view|views|log|locks)\b`)
)

func (r *reading) noteChangedOnly() {
	r.saysChanged = r.saysChanged || changedWords.MatchString(r.text)
}

// noteHeading notes a line that names a node and has no balance.
func (r *reading) noteHeading() {
	if r.asked == 0 && r.node != "" && tableHeading.MatchString(r.text) && !noTable.MatchString(r.text) {
		r.headings = append(r.headings, r.here(r.node))
	}
}

// noteColumns notes the heading of a table's columns. Whatever the line with the node's name looks like, columns for
// items and balances below it are that node's table, also if no row follows.
func (r *reading) noteColumns(t *table) {
	has := func(role role) bool {
		return slices.ContainsFunc(t.columns, func(c column) bool { return c.role == role && c.node == "" && !c.guessed })
	}
	ofOneNode := has(isItem) && has(isValue) && !has(isNode)
	noted := len(r.headings) > 0 && r.headings[len(r.headings)-1].Node == r.node
	if ofOneNode && r.asked == 0 && r.node != "" && r.node != r.tableless && !noted {
		r.headings = append(r.headings, r.here(r.node))
	}
}

// noteTableless notes a line that may say why the present node's table will be empty.
func (r *reading) noteTableless() {
	if noTable.MatchString(r.text) {
		r.tableless = r.node
	}
}

// noteEmpty notes a line that says that the present node's table is empty, or could not be printed.
func (r *reading) noteEmpty() {
	switch last := len(r.headings) - 1; {
	case r.asked != 0 || r.node == "" || menuLine.MatchString(r.text) && !emptyTable.MatchString(r.text):
	case noTable.MatchString(r.text):
		if last >= 0 && r.headings[last].Node == r.node {
			r.headings = r.headings[:last]
		}
	case emptyTable.MatchString(r.text):
		r.listed[r.node] = r.here(r.node)
	}
}

// addUnchanged adds the items that tables of changed items lack. Items that an earlier set changed
// are left out, since "changed" may or may not include that.
func (r *reading) addUnchanged(items []int64, start map[int64]int64) {
	if !r.ChangedOnly && !r.saysChanged || r.unread != nil || r.moved {
		return
	}
	if !r.stray && (len(r.listed) > 0 || r.ChangedOnly) {
		for _, h := range r.headings {
			if _, known := r.listed[h.Node]; !known {
				r.listed[h.Node] = h
			}
		}
	}
	rows := map[string]int{}
	for at := range r.balances {
		rows[at.node] += points(!r.answered[at], 1)
	}
	var omitted []place
	for node := range r.listed {
		for _, item := range items {
			if before, changed := start[item]; (!changed || before == r.t.Balance(item)) && r.omits(place{node, item}, rows) {
				omitted = append(omitted, place{node, item})
			}
		}
	}
	for node, line := range r.listed {
		line.Text = "not among the changed items: " + line.Text
		named, omission := r.leftovers(node, rows[node])
		form := func() string { return omission }
		if r.Forms.refutes(form) {
			continue
		}
		r.shown.omissions = append(r.shown.omissions, omission)
		for _, item := range items {
			_, shown := r.balances[place{node, item}]
			if before, changed := start[item]; !shown && !named[item] && r.holds(node, item) && (!changed || before == r.t.Balance(item)) {
				line.Item, line.Balance = item, r.t.Balance(item)
				r.balances[place{node, item}], r.shown.forms[place{node, item}] = line, form
			}
		}
	}
	for _, at := range omitted {
		b := r.balances[at]
		b.Text += ", but the node's table of changed items lacks the item"
		r.unreadAt[at] = b
		delete(r.balances, at)
	}
}

// omits reports whether a node's table lacks an item that an earlier answer has shown as changed there. That answer may
// be the leader's. A longer table of another node must have the item, since tables may be cut to a length.
func (r *reading) omits(at place, rows map[string]int) bool {
	if !r.tableLast || !r.answered[at] || r.balances[at].Balance == r.t.Balance(at.item) {
		return false
	}
	for node := range r.listed {
		other := place{node, at.item}
		if _, shown := r.balances[other]; shown && !r.answered[other] && rows[node] > rows[at.node] {
			return true
		}
	}
	return false
}
