package transcript

import (
	"paxbank/internal/lazy/regexp"

	"paxbank/client/record"
)

// listings finds out which nodes have printed a listing. An item that a node's listing lacks has its initial balance
// there. In this output n2 has the initial balances of 21 and 22, and nothing is known of n3:
//
//	Modified items
//	n1: {21: 8, 22: 12}
//	n2: {}
//	n3: unreachable
type listings struct {
	console *Console
	names   *names
	lines   *listingLines

	part  *Part // that is being read
	asked int64 // the item that it answers, or 0. Such a part has no listing

	listed      map[string]record.Printed // a line of each node's table
	headings    []record.Printed          // of tables that may have no rows
	saysChanged bool                      // the output says that its tables are listings
	tableLast   bool                      // the last balances came from a table, and not from the answer about an item
	failedNode  string                    // the subject of the last line that noTable matched
}

var (
	// changedWords announce listings: "Modified items", "accounts that were changed".
	changedWords = regexp.MustCompile(`(?i)\b(?:modified|changed|updated|touched) (?:data )?(?:items|keys|accounts|balances|records|entries|only)\b|\b(?:items|keys|accounts|balances)\b[\pL (]{0,16}\b(?:modified|changed)\b`)
	// emptyTable stands in place of rows: "{}", "(empty)", "nothing was changed".
	emptyTable = regexp.MustCompile(`(?i)(?:\{\s*\}|\[\s*\]|\bempty\b|\bnone\b)\W*$|\bno(?:thing)?\b[\pL ]{0,20}\b(?:modifi|change)`)
	// tableHeading tells "Server 1:" and "Database of S1" from other lines that name a node.
	tableHeading = regexp.MustCompile(`(?i)[:=\]-]\s*$|\b(?:db|database|datastore|store|balances|holds)\b`)
	// noTable says that a node has not answered, or that something other than balances follows.
	noTable = regexp.MustCompile(`(?i)\b(?:err|error|fail\w*|down|unreachable|unavailable|inactive|disconnected|offline|timeout|refused|view|views|log|locks)\b`)
)

func newListings(c *Console, n *names) *listings {
	return &listings{console: c, names: n, lines: newListingLines(c, n), listed: map[string]record.Printed{}}
}

// beginPart takes the item and the node that a part was asked about, if any.
func (l *listings) beginPart(p *Part, asked int64, node string) {
	l.part, l.asked = p, asked
	l.lines.beginPart(p, node)
}

func (l *listings) noteWords(text string) {
	l.saysChanged = l.saysChanged || changedWords.MatchString(text)
}

// noteHeading takes a row that names a node and has no balance.
func (l *listings) noteHeading(r row, node string) {
	if l.asked == 0 && node != "" && tableHeading.MatchString(r.text) && !noTable.MatchString(r.text) {
		l.headings = append(l.headings, l.part.quote(r, node))
	}
}

// noteColumns takes the heading of a table's columns. Whatever the line with the node's name looks like, columns for
// items and balances below it are that node's table, also if no row follows.
func (l *listings) noteColumns(r row, node string, t *table) {
	hasAnswered := node != "" && node != l.failedNode
	if t.isOfOneNode() && l.asked == 0 && hasAnswered && !l.headedLast(node) {
		l.headings = append(l.headings, l.part.quote(r, node))
	}
}

func (l *listings) headedLast(node string) bool {
	return len(l.headings) > 0 && l.headings[len(l.headings)-1].Node == node
}

// noteEmpty takes a row without items. It may say that a node's table is empty, or could not be printed.
func (l *listings) noteEmpty(r row, node string) {
	if l.asked != 0 || node == "" {
		return
	}
	saysEmpty := emptyTable.MatchString(r.text)
	if menuLine.MatchString(r.text) && !saysEmpty {
		return
	}

	switch failed := noTable.MatchString(r.text); {
	case failed && l.headedLast(node):
		l.headings = l.headings[:len(l.headings)-1]
	case !failed && saysEmpty:
		l.listed[node] = l.part.quote(r, node)
	}
}

// noteRow takes every row after it has been read, with its balances.
func (l *listings) noteRow(r row, node string, found []foundBalance) {
	if l.asked != 0 {
		return
	}
	l.lines.add(r.text, node, found)
	if noTable.MatchString(r.text) {
		l.failedNode = node
	}
}

// noteKept takes the balances of a part that have entered the sheet.
func (l *listings) noteKept(kept []foundBalance) {
	for _, b := range kept {
		l.tableLast = b.asked == 0
		if l.tableLast {
			l.listed[b.printed.Node] = b.printed
		}
	}
}

// complete gives those of some items that a listing lacks their initial balances. It returns the line patterns of that conclusion.
func (l *listings) complete(s *sheet, items []int64) (linePatterns []string) {
	areListings := l.console.ChangedOnly || l.saysChanged
	if !areListings || s.unreadLines != nil || l.names.moved {
		return nil
	}

	// A row below the heading of another cluster's node shows that headings are misread.
	if s.foreign == nil && (len(l.listed) > 0 || l.console.ChangedOnly) {
		l.listBareHeadings()
	}
	rows := map[string]int{}
	for at := range s.balances {
		rows[at.node] += points(!s.answered[at], 1)
	}
	contradicted := l.contradicted(s, items, rows)

	for node, line := range l.listed {
		named, omission := l.lines.leftovers(node, rows[node])
		linePattern := func() string { return omission }
		if l.console.LinePatterns.refutes(linePattern) {
			continue
		}
		linePatterns = append(linePatterns, omission)

		line.Text = "not among the changed items: " + line.Text
		for _, item := range items {
			if _, shown := s.balances[place{node, item}]; !shown && !named[item] && l.names.holds(node, item) {
				line.Item, line.Balance = item, l.names.bank.Balance(item)
				s.put(line, linePattern)
			}
		}
	}

	for _, b := range contradicted {
		b.Text += ", but the node's table of changed items lacks the item"
		s.withdraw(b)
	}
	return linePatterns
}

// listBareHeadings takes a heading without rows for an empty listing.
func (l *listings) listBareHeadings() {
	for _, h := range l.headings {
		if _, known := l.listed[h.Node]; !known {
			l.listed[h.Node] = h
		}
	}
}

// contradicted returns the answers that show an item as changed on a node whose later listing lacks it. Such an answer
// may be the leader's. rows has the length of each node's listing.
func (l *listings) contradicted(s *sheet, items []int64, rows map[string]int) (answers []record.Printed) {
	for node := range l.listed {
		for _, item := range items {
			at := place{node, item}
			saidChanged := s.answered[at] && s.balances[at].Balance != l.names.bank.Balance(item)
			if l.tableLast && saidChanged && l.inLongerListing(s, at, rows) {
				answers = append(answers, s.balances[at])
			}
		}
	}
	return answers
}

// inLongerListing reports whether a longer listing of another node has the item. Otherwise all may be cut to a length.
func (l *listings) inLongerListing(s *sheet, at place, rows map[string]int) bool {
	for node := range l.listed {
		other := place{node, at.item}
		if _, shown := s.balances[other]; shown && !s.answered[other] && rows[node] > rows[at.node] {
			return true
		}
	}
	return false
}
