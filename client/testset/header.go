package testset

import (
	"regexp"
	"slices"
	"strings"

	"paxbank/internal/topology"
)

// role is the purpose of a column after the commands.
type role int

const (
	byContent role = iota // not specified by the header
	liveColumn
	contactColumn
	noteColumn
	refusedColumn // reported at its header
	setColumn
	commandColumn
	senderColumn // of a transfer in three columns
	receiverColumn
	amountColumn
)

var (
	setNumber      = regexp.MustCompile(`^(?i:(?:test\s*)?(?:set|case|test|scenario)?\s*(?:number|num|no\.?)?\s*(?:[#:-]\s*)?)([0-9]+)(\.0*)?[.:)]?$`)
	minusNumber    = regexp.MustCompile(`^-`)
	looksCommand   = regexp.MustCompile(`^\(|^(?i:F|R|LF|M|fail|recover|move)\s*\(|^(?i:LF|PrintReshard)$|^-[0-9]+(?:\.0*)?$|` + stepStart + "|" + spacedTriple.String())
	spacedTriple   = regexp.MustCompile(`^(?:[0-9]+|[A-Z][0-9]*)\s+(?:[0-9]+|[A-Z][0-9]*)\s+[0-9]+$`)
	holdsData      = regexp.MustCompile(`^["']?[(\[{].*[0-9]|^(?i:F|R|LF|M|fail|recover|move)\s*\(|^(?i:LF|PrintReshard)$|^-?[0-9]+$|` + stepStart + "|" + spacedTriple.String())
	byzantine      = regexp.MustCompile(`(?i)byzant|malicious|attack|adversar|traitor|equivocat`)
	attack         = regexp.MustCompile(`(?i)byzant|malicious|attack|equivocat|^\W*(?:crash|dark|sign|time)\b`)
	contactHeader  = regexp.MustCompile(`(?i)contact`)
	liveHeader     = regexp.MustCompile(`(?i)live|active|available`)
	leaderHeader   = regexp.MustCompile(`(?i)leader|coordinator`)
	commandHeader  = regexp.MustCompile(`(?i)transaction|txn|command|operation|transfer`)
	setHeader      = regexp.MustCompile(`(?i)\bsets?\b|\btest|\bcase|scenario`)
	senderHeader   = regexp.MustCompile(`(?i)^(?:sender|from|source|payer|x)$`)
	receiverHeader = regexp.MustCompile(`(?i)^(?:receiver|recipient|to|dest(?:ination)?|payee|y)$`)
	amountHeader   = regexp.MustCompile(`(?i)^(?:amount|amt|value|money)$`)
	noteHeader     = regexp.MustCompile(`(?i)note|comment|remark|descri|expla|expect|result|purpose|point|status`)
)

// setNumberOf returns the digits of a set number such as 1, Set 1, #1 or 1.0.
func setNumberOf(s string) (digits string, ok bool) {
	m := setNumber.FindStringSubmatch(s)
	if m == nil || minusNumber.MatchString(s) {
		return "", false
	}
	return m[1], true
}

// looksLikeTestSet reports whether a row looks like one of a test set. chooseDelimiter uses
// it.
func looksLikeTestSet(r []cell) bool {
	_, numbered := setNumberOf(r[0].Text)
	return (numbered || r[0].Text == "") && slices.ContainsFunc(r[1:], func(c cell) bool { return holdsData.MatchString(c.Text) })
}

// isWords reports whether a row can be a title or a header: it contains nothing that looks
// like a set number, a command or a list.
func isWords(r []cell) bool {
	if _, ok := setNumberOf(r[0].Text); ok || r[0].Text == "" && filled(r) < 2 {
		return false
	}
	return !slices.ContainsFunc(r, func(c cell) bool { return c.unreadable() || holdsData.MatchString(c.Text) })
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

// title processes a row before the first set, and reports whether it is a title or the
// header. The header is the last of these rows with more than one cell.
func (p *parser) title(r []cell) bool {
	if p.begun || !isWords(r) {
		return false
	}
	if filled(r) > 1 {
		r, p.header = p.header, r
	}
	if r != nil {
		p.diag.warn(r[0].place(), "row taken for a title (put # in front of what is not part of the test set)")
	}
	return true
}

// begin ends the titles and evaluates the header, or the columns of the layout if there is no
// header.
func (p *parser) begin(s *scanner) {
	p.begun = true
	for _, c := range p.header {
		p.roles = append(p.roles, p.roleFromHeader(c))
	}
	if p.header == nil {
		for _, c := range p.layout.Columns {
			p.roles = append(p.roles, columnRoles[c])
		}
	}
	p.unnumbered = p.layout.One || p.header == nil && p.layout.Columns == nil && s.onlyTriples()
	p.findOrder()
}

// findOrder determines where the set number and the commands are, if they are not in the first
// two columns.
func (p *parser) findOrder() {
	sender := slices.Index(p.roles, senderColumn)
	if sender >= 0 && sender+2 < len(p.roles) && p.roles[sender+1] == receiverColumn && p.roles[sender+2] == amountColumn {
		p.triple = true
		p.roles = slices.Delete(p.roles, sender+1, sender+len(transferParts))
		p.roles[sender] = commandColumn
	}
	set, command := slices.Index(p.roles, setColumn), slices.Index(p.roles, commandColumn)
	if command < 0 || command == 1 && set <= 0 {
		return // as usual
	}
	if set < 0 && command > 0 && p.roles[0] == byContent {
		set = 0
	}
	if set < 0 && command == 0 && !p.triple && p.layout.Columns == nil {
		p.roles = slices.Insert(p.roles, 0, byContent) // arrange adds the cell of the set number
		return
	}
	p.order = []int{set, command}
	roles := []role{byContent, byContent}
	for i, r := range p.roles {
		if i != set && i != command {
			p.order, roles = append(p.order, i), append(roles, r)
		}
	}
	p.roles = roles
}

// inOrder returns a row with the set number and the command in its first two cells.
func (p *parser) inOrder(r []cell) []cell {
	if p.triple {
		// The commands are in one or in three columns, which are the first ones that are not
		// the set number.
		at := 1
		if p.order != nil {
			at = p.order[1]
		}
		if len(r) >= at+len(transferParts) {
			r = slices.Concat(r[:at], []cell{joined(r[at : at+len(transferParts)])}, r[at+len(transferParts):])
		}
	}
	if p.order == nil {
		return r
	}
	empty := cell{Line: r[0].Line, Column: r[0].Column}
	ordered := make([]cell, 0, len(r)+1)
	for _, i := range p.order {
		if i >= 0 && i < len(r) {
			ordered = append(ordered, r[i])
		} else {
			ordered = append(ordered, empty)
		}
	}
	if len(r) > len(p.order) {
		ordered = append(ordered, r[len(p.order):]...)
	}
	return ordered
}

// joined joins cells to one with commas. Every part keeps its position.
func joined(cells []cell) cell {
	all := cells[0]
	for _, c := range cells[1:] {
		if c.Text != "" {
			all.Text += "," + strings.Repeat(" ", max(c.Column-all.following().Column-1, 0)) + c.Text
		}
	}
	return all
}

// onlyTriples reports whether all rows of the file are three numbers, or two names and a
// number: transfers without set numbers.
func (s *scanner) onlyTriples() bool {
	if s == nil {
		return false
	}
	trial := newScanner(s.text, s.delimiter, &diagnostics{})
	found := false
	for _, r := range trial.rows() {
		r = withoutEmpty(r)
		switch {
		case len(r) == 0 || !found && isWords(r):
		case len(r) != len(transferParts) || !numberPattern.MatchString(r[2].Text) || !plainItem(r[0]) || !plainItem(r[1]):
			return false
		default:
			found = true
		}
	}
	return found
}

// plainItem reports whether a cell is a number or the name of an item.
func plainItem(c cell) bool {
	return !c.unreadable() && (numberPattern.MatchString(c.Text) || topology.ValidItemName(c.Text) && faultWords[strings.ToLower(c.Text)] == 0)
}

// roleFromHeader returns the role of a column from its cell in the header.
func (p *parser) roleFromHeader(c cell) role {
	switch {
	case byzantine.MatchString(c.Text):
		p.otherProtocol(c)
		return refusedColumn
	case c.Text == "":
		return byContent
	case contactHeader.MatchString(c.Text):
		return contactColumn
	case liveHeader.MatchString(c.Text):
		return liveColumn
	case leaderHeader.MatchString(c.Text):
		return contactColumn
	case senderHeader.MatchString(c.Text):
		return senderColumn
	case receiverHeader.MatchString(c.Text):
		return receiverColumn
	case amountHeader.MatchString(c.Text):
		return amountColumn
	case commandHeader.MatchString(c.Text):
		return commandColumn
	case setHeader.MatchString(c.Text):
		return setColumn
	case noteHeader.MatchString(c.Text):
		return noteColumn
	}
	return byContent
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

// arrange returns the four cells set, command, live nodes and contact nodes of a row, and
// reports text in further columns. It returns nil for a repeated header.
func (p *parser) arrange(r []cell) []cell {
	if p.isHeader(r) {
		p.diag.warn(r[0].place(), "the header is repeated here")
		return nil
	}
	r = p.inOrder(r)
	// A row that begins with a command lacks the empty cell of the set number. But -2
	// followed by another cell is an invalid set number.
	numbered := len(r) > 1 && looksCommand.MatchString(r[1].Text)
	if p.unnumbered && r[0].Text != "" && !numbered || looksCommand.MatchString(r[0].Text) && !(damagedRead.MatchString(r[0].Text) && len(r) > 1 && r[1].Text != "") {
		r = slices.Insert(slices.Clone(r), 0, cell{Line: r[0].Line, Column: r[0].Column})
	}
	for len(r) < 2 {
		r = append(r, r[len(r)-1].following())
	}
	if p.header == nil && len(r) > 2 && looksCommand.MatchString(r[2].Text) && (r[1].Text == "" || strings.HasPrefix(r[1].Text, "[") && isNodeList(r[1])) {
		r = slices.Clone(r) // live nodes before the commands
		r[1], r[2] = r[2], r[1]
	}
	return p.columns(p.splitTransfer(r))
}

// splitTransfer joins a transfer without parentheses in three columns. If there is a
// number in place of the command, which is reported later, it removes the cells after it.
func (p *parser) splitTransfer(r []cell) []cell {
	number := func(i int) bool { return !r[i].Quoted && numberPattern.MatchString(r[i].Text) }
	last := len(transferParts) // position of the amount if the sender is at 1
	if len(r) <= last {
		return r
	}
	for i, c := range r[1 : last+1] {
		name := i+1 < last && topology.ValidItemName(c.Text) && faultWords[strings.ToLower(c.Text)] == 0
		if c.Quoted || !name && !numberPattern.MatchString(c.Text) {
			if number(1) && number(2) && !damagedRead.MatchString(r[1].Text) {
				return r[:2]
			}
			return r
		}
	}
	r = slices.Clone(r)
	r[1] = joined(r[1 : last+1])
	r = slices.Delete(r, 2, last+1)
	return r
}

// columns assigns the cells after the command by the roles of their columns.
func (p *parser) columns(r []cell) []cell {
	following := r[len(r)-1].following()
	live, contacts := following, following
	for i := 2; i < len(r); i++ {
		c := r[i]
		if c.Text == "" || c.unreadable() {
			continue
		}
		switch p.roleAt(i, c) {
		case liveColumn:
			if live.Text != "" {
				p.diag.add(c.place(), "%q is a second live list in its row (a row is: set number, command, live nodes)", c.Text)
				continue
			}
			live, i = p.joinUnquoted(r, i)
		case contactColumn:
			if contacts.Text != "" {
				p.diag.warn(c.place(), "%s is a second list of contact nodes in its row and is ignored", c.Text)
				continue
			}
			contacts = c
			if p.roleFor(i) == byContent && !p.notedContacts {
				p.notedContacts = true
				p.diag.warn(c.place(), "%s is taken for contact nodes, as no header names this column", c.Text)
			}
		case noteColumn:
			p.note(i, c, filled(r) == 1)
		}
	}
	return []cell{r[0], r[1], live, contacts}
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
	case has == noteColumn && i == 2 && isNodeList(c): // a list of nodes in the column of the live nodes
		return liveColumn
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
		gap := r[last].Column - live.following().Column - 1
		live.Text += "," + strings.Repeat(" ", max(gap, 0)) + r[last].Text
	}
	next := last + 1
	if next == len(r) || !bare(r[next]) {
		return live, last
	}
	if list := last > i; list && p.roleFor(next) == contactColumn || !list && p.header != nil && len(r) > len(p.header) {
		p.diag.add(r[next].place(), "%s may be a live node or belong to the next column (write the live nodes as \"[n1, n2, n3]\")", r[next].Text)
	}
	return live, last
}

// note handles a cell in a further column. It reports commands and Byzantine nodes as
// errors, and warns about other text: once for each column, and for rows without other
// cells.
func (p *parser) note(i int, c cell, only bool) {
	named := p.roleFor(i) == noteColumn
	switch {
	case !named && (attack.MatchString(c.Text) || strings.HasPrefix(c.Text, "[") && isNodeList(c)): // a third list of nodes
		p.otherProtocol(c)
	case !named && looksCommand.MatchString(c.Text):
		p.diag.add(c.place(), "command %q in a further column (one command a row, or several in one quoted cell with ; between)", c.Text)
	case only || !p.notedColumns[i]:
		p.notedColumns[i] = true
		p.diag.warn(c.place(), "text %q in a further column is ignored (a row is: set number, command, live nodes, contact nodes)", c.Text)
	}
}

// otherProtocol reports a test set with Byzantine nodes, once for the whole file.
func (p *parser) otherProtocol(c cell) {
	if p.byzantine || len(p.diag.errors) >= MaxErrors {
		return
	}
	p.byzantineError = len(p.diag.errors)
	p.diag.add(c.place(), "%q: this test set is for another protocol, in which nodes may lie (Byzantine faults, as in PBFT); here nodes only fail and recover, so it cannot be run", c.Text)
	p.byzantine = true
}
