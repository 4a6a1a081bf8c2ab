package transcript

import (
	"strings"

	"paxbank/internal/lazy/regexp"
)

// partReader goes through the rows of one part. It reads each by the pattern `balance` if the description has one, and
// else as a row of a table or as a usual line. It remembers what a row says about those below it.
type partReader struct {
	console  *Console
	names    *names
	part     *Part
	asked    int64 // the item that the part answers, or 0
	zeros    omittedZeros
	listings *listings
	views    *viewReader
	found    *findings

	row       row
	subject   place  // of the next balances, as far as it is known
	table     *table // whose rows are being read, or nil
	belowNode bool   // the row before named a node, and had no balance
	heading   string // the node that such a row has named last, unless a row with balances has named another since
}

func newPartReader(c *Console, n *names, p *Part, zeros omittedZeros, l *listings, views *viewReader) *partReader {
	node, _ := n.nodeIn(p.node(), fromOne)
	asked, _ := n.ownItem(p.Item)
	return &partReader{
		console: c, names: n, part: p, asked: asked, zeros: zeros, listings: l, views: views,
		found:   &findings{console: c, names: n, part: p, asked: asked, sinceHeading: map[place]int64{}},
		subject: place{node, asked},
	}
}

// read returns the balances of the part. A part whose balances do not count is read for its views.
func (r *partReader) read(counts bool) []foundBalance {
	rows := rowsOf(r.part)
	if counts {
		rows = unwrapped(rows)
	}
	r.listings.beginPart(r.part, r.asked, r.subject.node)

	var bareNumbers []row // the rows that are just a number
	for i := range rows {
		r.row = rows[i]
		r.views.read(r.row.text, r.part, r.subject.node)

		before, nodeBefore := len(r.found.all), r.subject.node
		if r.console.balance != nil {
			r.byPattern(rows[i:])
		} else if !r.byTable() {
			r.byLine()
		}
		r.followHeadings(nodeBefore, r.found.all[before:])
		if counts {
			r.listings.noteRow(r.row, r.subject.node, r.found.all[before:])
		}
		if number, ok := r.bareNumber(); ok {
			bareNumbers = append(bareNumbers, row{number, r.row.line})
		}
	}

	// The whole answer may be a number, if it need not say which node has it.
	needsNoNode := r.console.OneReplica || r.part.Node != ""
	if len(r.found.all) == 0 && r.console.balance == nil && needsNoNode {
		for _, number := range bareNumbers {
			r.found.beginHeading() // so the last one counts, unless they are replicas
			r.found.add(number, place{r.subject.node, r.asked}, number.text, plainLinePattern("line", number.text))
		}
	}
	r.found.dropServerNumbers()
	r.found.unmixTables()
	r.found.nameReplicas()
	return r.found.all
}

// followHeadings takes the node of the rows above the current one, and the balances of the current one.
func (r *partReader) followHeadings(nodeBefore string, found []foundBalance) {
	if r.subject.node != nodeBefore {
		r.heading = ""
		if len(found) == 0 && r.subject.node != "" && !noTable.MatchString(r.row.text) {
			r.heading = r.subject.node
			r.found.noteNodeHeading(r.row, r.heading)
		}
	}
	if r.heading == "" {
		return
	}
	for i := range found {
		found[i].heading = len(r.found.headings)
	}
}

// bareNumber returns the row if it is just a number, in the answer about an item.
func (r *partReader) bareNumber() (string, bool) {
	text := strings.TrimSpace(r.row.text)
	return text, r.asked != 0 && wholeNumber.MatchString(text)
}

// byHeadings applies the patterns `item` and `node`.
func (r *partReader) byHeadings() {
	if name, found := headingIn(r.row.text, r.console.itemPart); found {
		r.subject.item, _ = r.names.item(name)
		r.found.beginHeading()
	}
	if name, found := headingIn(r.row.text, r.console.nodePart); found {
		r.subject.node, _ = r.names.nodeOrPort(name)
		r.found.beginHeading()
		r.listings.noteHeading(r.row, r.subject.node)
	}
}

func headingIn(text string, pattern *regexp.Regexp) (name string, found bool) {
	if pattern == nil {
		return "", false
	}
	m := pattern.FindStringSubmatch(text)
	if m == nil {
		return "", false
	}
	return group(m), true
}

// maxRecord is the number of lines that a pattern `balance` with a line break is given. It is enough for an indented
// object with one field on each line.
const maxRecord = 12

// byPattern reads the matches of `balance` that begin in the first of some rows.
func (r *partReader) byPattern(rows []row) {
	r.byHeadings()

	pattern, text := r.console.balance, r.row.text
	if strings.Contains(pattern.String(), `\n`) {
		for _, next := range rows[1:min(len(rows), maxRecord)] {
			text += "\n" + next.text
		}
	}

	balanceGroup, firstBalance := pattern.SubexpIndex("balance"), -1
	for _, match := range pattern.FindAllStringSubmatchIndex(text, -1) {
		if match[0] > len(rows[0].text) {
			break
		}
		groups := submatches(text, match)
		at, known := r.placeIn(groups)
		if !known || !strings.ContainsAny(groups[balanceGroup], "0123456789") {
			continue
		}

		begin, end := match[2*balanceGroup], match[2*balanceGroup+1]
		if firstBalance < 0 {
			firstBalance = begin
		}
		r.row = rows[strings.Count(text[:begin], "\n")] // the one with the number is quoted
		number := numberAround(text, begin, end)
		r.found.beginHeading()
		r.found.add(r.row, at, number, linePatternAt(r.names, text, firstBalance, begin, end, number))
	}
}

// placeIn returns the subject with the node and the item that a match of `balance` names, if the bank has these.
func (r *partReader) placeIn(groups []string) (at place, known bool) {
	at, known = r.subject, true
	if i := r.console.balance.SubexpIndex("node"); i > 0 && groups[i] != "" {
		at.node, known = r.names.nodeOrPort(groups[i])
	}
	if i := r.console.balance.SubexpIndex("item"); i > 0 && groups[i] != "" && known {
		at.item, known = r.names.item(groups[i])
	}
	return at, known
}

// byTable reads the heading or a row of a table. It reports false for other lines.
func (r *partReader) byTable() bool {
	if t := tableHeadedBy(r.row.text, r.names); t != nil {
		r.table = t
		r.listings.noteColumns(r.row, r.subject.node, t)
		return true
	}
	if r.table == nil {
		return false
	}

	cells := r.table.cellsOf(r.row.text)
	if len(cells) >= 2 {
		return r.table.readRow(r.row, cells, r.subject, r.found)
	}
	if isRule := len(cells) == 1 && !word.MatchString(cells[0].text); !isRule {
		r.table = nil
	}
	return false
}

// byLine reads a line such as "n1: 8, n2: 8", or a heading such as "Server 1:".
func (r *partReader) byLine() {
	r.byHeadings()
	r.listings.noteWords(r.row.text)

	belowNode := r.belowNode
	r.belowNode = false
	if number, ok := r.bareNumber(); ok {
		if belowNode {
			r.found.add(r.row, r.subject, number, plainLinePattern("line", number))
		}
		return
	}

	text := r.row.text
	if r.asked != 0 {
		text = r.zeros.restoredIn(text)
	}
	line := &lineParser{
		names: r.names, part: r.part, asked: r.asked, subject: r.subject, row: r.row,
		tokens: withPairSigns(tokens(text), r.names),
	}
	if line.readList(r.found) || !line.parse() {
		return
	}
	r.subject = line.readBalances(r.found)

	nodes, items, values := line.count[isNode], line.count[isItem], line.count[isValue]
	if values == 0 && items == 0 && nodes == 1 {
		r.listings.noteHeading(r.row, r.subject.node)
	}
	if values == 0 && items == 0 && nodes <= 1 {
		r.listings.noteEmpty(r.row, r.subject.node)
	}
	r.belowNode = values == 0 && nodes == 1 && !noTable.MatchString(r.row.text)
}
