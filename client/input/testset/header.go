package testset

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
	"paxbank/internal/topology"
)

var (
	setNumber    = regexp.MustCompile(`^(?i:(?:test\s*)?(?:set|case|test|scenario)?\s*(?:number|num|no\.?)?\s*(?:[#:-]\s*)?)([0-9]+)(\.0*)?[.:)]?$`)
	looksCommand = regexp.MustCompile(`^\(|^(?i:LF|PrintReshard)$|^-[0-9]+(?:\.0*)?$|` + commandStart + "|" + spacedTriple.String())
	spacedTriple = regexp.MustCompile(`^(?:[0-9]+|[A-Z][0-9]*)\s+(?:[0-9]+|[A-Z][0-9]*)\s+[0-9]+$`)
	holdsData    = regexp.MustCompile(`^["']?[(\[{].*[0-9]|^(?i:LF|PrintReshard)$|^-?[0-9]+$|` + commandStart + "|" + spacedTriple.String())
	byzantine    = regexp.MustCompile(`(?i)byzant|malicious|attack|adversar|traitor|equivocat`)
	attack       = regexp.MustCompile(`(?i)byzant|malicious|attack|equivocat|^\W*(?:crash|dark|sign|time)\b`)
)

// setNumberOf returns the digits of a set number such as 1, Set 1, #1 or 1.0.
func setNumberOf(s string) (digits string, ok bool) {
	if allDigits(s) {
		return s, true
	}
	m := setNumber.FindStringSubmatch(s)
	if m == nil || strings.HasPrefix(s, "-") {
		return "", false
	}
	return m[1], true
}

func allDigits(s string) bool {
	return s != "" && !strings.ContainsFunc(s, func(r rune) bool { return r < '0' || r > '9' })
}

func isNumber(s string) bool {
	return allDigits(s) || s != "" && s[0] != '(' && numberPattern.MatchString(table.DecimalPoint(s))
}

// isCommand reports whether a cell begins like a command. The usual cells need no pattern.
func isCommand(s string) bool {
	if s == "" || s[0] == '(' || s[0] == '[' || allDigits(s) {
		return strings.HasPrefix(s, "(")
	}
	return looksCommand.MatchString(s) || printPattern.MatchString(s)
}

// holdsCommand reports whether a text begins with a valid command. A negative number does not count.
func holdsCommand(text string) bool {
	// Notes may fill a column of a large file, and most need no pattern.
	words := strings.ContainsAny(text, " (") && !strings.ContainsAny(text, "0123456789,") && !strings.HasSuffix(text, "()")
	if words || !isCommand(text) || text[0] == '-' {
		return false
	}
	reader := commandReader{&diagnostics{}, newCursor(text, place{Line: 1, Column: 1})}
	for part := range (piece{text, 0}).parts(";\n") {
		all := reader.command(part)
		return printPattern.MatchString(part.text) || len(all) > 0 && (all[0].Kind != Read || all[0].part(0).name == "") // "(optional)"
	}
	return false
}

// isWords reports whether a row can be a title or a header: it contains nothing that looks
// like a set number, a command or a list.
func isWords(r []cell) bool {
	if _, ok := setNumberOf(r[0].Text); ok || r[0].Text == "" && filled(r) < 2 {
		return false
	}
	return !slices.ContainsFunc(r, func(c cell) bool {
		return c.IsUnreadable() || holdsData.MatchString(c.Text) || isCommand(c.Text) && !strings.HasPrefix(c.Text, "(")
	})
}

// filled counts the cells with text.
func filled(r []cell) (n int) {
	for _, c := range r {
		if c.Text != "" {
			n++
		}
	}
	return n
}

// plainItem reports whether a cell is a number or the name of an item.
func plainItem(c cell) bool {
	return !c.IsUnreadable() && (isNumber(c.Text) || topology.ValidItemName(c.Text) && faultWords[strings.ToLower(c.Text)] == 0)
}

// isHeader reports whether a row repeats the header.
func (p *parser) isHeader(r []cell) bool {
	return p.header != nil && strings.EqualFold(first(p.header), first(r)) && slices.EqualFunc(withoutEmpty(p.header), withoutEmpty(r), func(a, b cell) bool { return strings.EqualFold(a.Text, b.Text) })
}

// first returns the first text of a row.
func first(r []cell) string {
	for _, c := range r {
		if c.Text != "" {
			return c.Text
		}
	}
	return ""
}

func withoutEmpty(r []cell) []cell {
	return slices.DeleteFunc(slices.Clone(r), func(c cell) bool { return c.Text == "" })
}

// arrange assigns the cells of a row, and reports text in further columns. It returns false for a repeated
// header, and for a row that contradicts the header.
func (p *parser) arrange(r []cell) (row, bool) {
	if p.isHeader(r) {
		p.diag.Warn(r[0].Place(), "the header is repeated here")
		return row{}, false
	}
	title := p.takeTitle(r)
	if p.contradicts(r) {
		return row{}, false
	}
	r = p.inOrder(r)
	// A row that begins with a command lacks the empty cell of the set number. But -2
	// followed by another cell is an invalid set number.
	numbered := len(r) > 1 && isCommand(r[1].Text)
	if p.unnumbered && r[0].Text != "" && !numbered || isCommand(r[0].Text) && !(damagedRead.MatchString(r[0].Text) && len(r) > 1 && r[1].Text != "") {
		r = slices.Insert(slices.Clone(r), 0, cell{Line: r[0].Line, Column: r[0].Column})
	}
	for len(r) < 2 {
		r = append(r, r[len(r)-1].Following())
	}
	if p.header == nil && len(r) > 2 && isCommand(r[2].Text) && (r[1].Text == "" || strings.HasPrefix(r[1].Text, "[") && isNodeList(r[1])) {
		r = slices.Clone(r) // live nodes before the commands
		r[1], r[2] = r[2], r[1]
	}
	return p.columns(p.splitTransfer(r), title), true
}

// splitTransfer joins a transfer without parentheses in three columns. If there is a
// number in place of the command, which is reported later, it removes the cells after it.
func (p *parser) splitTransfer(r []cell) []cell {
	number := func(i int) bool { return isNumber(r[i].Text) }
	last := len(transferParts) // position of the amount if the sender is at 1
	if len(r) <= last {
		return r
	}
	for i, c := range r[1 : last+1] {
		name := i+1 < last && topology.ValidItemName(c.Text) && faultWords[strings.ToLower(c.Text)] == 0
		if !name && !isNumber(c.Text) {
			if number(1) && number(2) && !damagedRead.MatchString(r[1].Text) {
				return r[:2]
			}
			return r
		}
	}
	r = slices.Clone(r)
	r[1] = p.joined(r[1 : last+1])
	return slices.Delete(r, 2, last+1)
}

// columns assigns the cells after the command by the roles of their columns.
func (p *parser) columns(r []cell, title cell) row {
	following := r[len(r)-1].Following()
	live, failed, contacts := following, following, following
	for i := 2; i < len(r); i++ {
		c := r[i]
		if c.Text == "" || c.IsUnreadable() {
			continue
		}
		if i == 3 && p.roleFor(i) == byContent && (c.Text == "[]" || isNodeList(c)) && len(p.unnamedLists) < MaxSets {
			p.unnamedLists = append(p.unnamedLists, c)
		}
		switch p.roleAt(i, c) {
		case failedColumn:
			failed, i = p.joinUnquoted(r, i)
		case liveColumn:
			if live.Text != "" {
				p.diag.Error(c.Place(), "%q is a second list of live nodes in its row (a row is: set number, command, live nodes)", c.Text)
				continue
			}
			live, i = p.joinUnquoted(r, i)
		case contactColumn:
			if contacts.Text != "" {
				p.diag.Warn(c.Place(), "%s is a second list of contact nodes in its row and is ignored", c.Text)
				continue
			}
			contacts = c
			if p.roleFor(i) == byContent && !p.notedContacts {
				p.notedContacts = true
				p.diag.Warn(c.Place(), "%s is read as contact nodes, as no header names this column", c.Text)
			}
		case noteColumn, unknownColumn:
			p.note(i, c, filled(r) == 1 || r[1].Text == "" && isCommand(c.Text))
		}
	}
	return row{r[0], r[1], live, failed, contacts, title}
}

// roleFor returns the role of a column in the header.
func (p *parser) roleFor(i int) role {
	if i < len(p.roles) && p.roles[i] < setColumn {
		return p.roles[i]
	}
	return byContent
}

// roleAt returns the role of column i in a row with the cell c in it.
func (p *parser) roleAt(i int, c cell) role {
	switch has := p.roleFor(i); {
	case has != byContent:
		return has
	case i == 2:
		return liveColumn
	case i == 3 && isNodeList(c):
		return contactColumn
	}
	return noteColumn
}

// isNodeList reports whether a cell is a list of numbered nodes. In brackets a digit is
// enough, so that lists with a misspelt node are recognised.
func isNodeList(c cell) bool {
	list, ok := nodeList(c, contactList, &diagnostics{})
	if strings.HasPrefix(c.Text, "[") && ok {
		return strings.ContainsAny(c.Text, "0123456789")
	}
	return ok && list.nodes != nil && !slices.ContainsFunc(list.nodes, func(n string) bool { return NodeNumber(n) == 0 })
}

// joinUnquoted joins the cells of a live list without brackets and quotes, and returns the
// position of its last cell.
func (p *parser) joinUnquoted(r []cell, i int) (live cell, last int) {
	live, last = r[i], i
	bare := func(c cell) bool {
		return !c.Quoted && nodePattern.MatchString(c.Text) && !allNodes.MatchString(c.Text)
	}
	if !bare(live) {
		return live, last
	}
	numbered := NodeNumber(live.Text) > 0
	for last+1 < len(r) && bare(r[last+1]) && (strings.ContainsAny(r[last+1].Text, "0123456789") || !numbered) && p.roleFor(last+1) == byContent {
		last++
		// Insert blanks, so that the position of every node stays correct.
		gap := r[last].Column - live.Following().Column - 1
		live.Text += "," + strings.Repeat(" ", max(gap, 0)) + r[last].Text
	}
	next := last + 1
	if next == len(r) || !bare(r[next]) {
		return live, last
	}
	if list := last > i; list && p.roleFor(next) == contactColumn || !list && p.header != nil && len(r) > len(p.header) {
		p.diag.Error(r[next].Place(), "%s may be a live node or belong to the next column (write the live nodes as \"[n1, n2, n3]\")", r[next].Text)
	}
	return live, last
}

// note handles a cell in a further column. It reports commands and Byzantine nodes as
// errors, and warns about other text: once for each column, and for rows without other
// cells.
func (p *parser) note(i int, c cell, only bool) {
	named := p.roleFor(i) != byContent
	switch {
	case !named && (attack.MatchString(c.Text) || strings.HasPrefix(c.Text, "[") && isNodeList(c)): // a third list of nodes
		p.otherProtocol(c)
	case !named && isCommand(c.Text):
		p.diag.Error(c.Place(), "command %q in a further column (one command per row, or several in one quoted cell with ; between)", c.Text)
	case only || !p.notedColumns[i]:
		p.notedColumns[i] = true
		p.diag.Warn(c.Place(), "text %q in a further column is ignored (a row is: set number, command, live nodes, contact nodes)", c.Text)
	}
}
