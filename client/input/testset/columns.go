package testset

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
)

// columnsFound is where a file has what.
type columnsFound struct {
	header []cell
	bound  boundColumns
	// rest are the columns beside the set number and the commands, from 0; roles are theirs, from position 2.
	rest  []int
	roles []role
	width int // the number of columns with a role; 0: they are recognised by their content
	// titles is the column with the titles of the sets, or 0.
	titles table.Column
	// unnumbered: there is no column for set numbers.
	unnumbered bool
}

// open returns the rows of a file behind its header, and binds its columns.
func (p *parser) open(data []byte) *table.Scanner {
	s := table.Open(data, &p.diag, looksLikeTestSet)
	p.diag.scanner, p.cellDiag.scanner = s, s
	commented := s.CommentedHeader(plainlyHeader)
	s.Comment = p.comment
	header, titles := s.Header(headerScore)
	isRow := header != nil
	if !isRow && commented != nil {
		header = commented
		if !slices.IsSortedFunc(rolesOf(header), byUsualPlace) || slices.Contains(rolesOf(header), failedColumn) {
			p.diag.Warn(header[0].Place(), "this comment is read as the header")
		}
	}
	var roles []role
	if header != nil {
		p.header, p.file.HeaderLine = header, header[0].Line
		roles = rolesOf(p.header)
	} else {
		for _, c := range p.layout.Columns {
			roles = append(roles, columnRoles[c])
		}
	}
	p.bind(roles, header, s)
	if isRow && p.width > 0 {
		p.bindTitles(roles)
		s.FreeText(p.titles)
		s.IsRow = p.file.IsRow
	}
	for _, title := range titles {
		p.skipTitle(title)
	}
	p.unnumbered = p.layout.One || p.width == 0 && onlyTriples(s)
	return s
}

// looksLikeTestSet reports whether a row looks like one of a test set, by which the delimiter is chosen.
func looksLikeTestSet(r []cell) bool {
	_, numbered := setNumberOf(r[0].Text)
	return (numbered || r[0].Text == "") && slices.ContainsFunc(r[1:], func(c cell) bool { return holdsData.MatchString(c.Text) }) ||
		isTriple(r) || isWords(r) && headerScore(r) > 1
}

// maxTitled is how many cells of a row are looked at to recognise a header.
const maxTitled = 64

// headerScore rates a row for table.Scanner.Header.
func headerScore(r []cell) int {
	known := map[role]bool{}
	if !isWords(r) {
		numbers := len(slices.DeleteFunc(slices.Clone(r), func(c cell) bool { return !isNumber(c.Text) }))
		if _, numbered := setNumberOf(r[0].Text); numbers > 1 || numbered && filled(r) > 1 || isTriple(r) ||
			slices.ContainsFunc(r, func(c cell) bool { return c.IsUnreadable() || isCommand(c.Text) }) {
			return -1
		}
		return 0 // a title such as "Exported,2025"
	}
	if filled(r) < 2 {
		return 0
	}
	for _, role := range rolesOf(r[:min(len(r), maxTitled)]) {
		known[role] = true
	}
	delete(known, byContent)
	return max(1, len(known)) // one known word may be in any title
}

// plainlyHeader reports whether a comment is a header and no prose: short, known titles for the set number and the
// commands, or for the parts of a transfer.
func plainlyHeader(cells []table.Cell) bool {
	r := withoutEmpty(cells[:min(len(cells), maxTitled)])
	roles := rolesOf(r)
	for i, c := range r {
		words := table.Words(c.Text)
		if roles[i] == byContent || strings.Count(words, " ") > 1 || strings.ContainsAny(words, "0123456789") ||
			roles[i] == failedColumn && !nodeWord.MatchString(words) && words != "failed" && words != "down" {
			return false
		}
	}
	has := func(r role) bool { return slices.Contains(roles, r) }
	return len(r) > 2 && has(setColumn) && has(commandColumn) || has(senderColumn) && has(receiverColumn) && has(amountColumn)
}

func byUsualPlace(a, b role) int {
	usual := []role{setColumn, commandColumn, senderColumn, receiverColumn, amountColumn, liveColumn, contactColumn, noteColumn}
	return slices.Index(usual, a) - slices.Index(usual, b)
}

// bind decides which column is which. Only the set number and the commands may have titles that are not known,
// at their usual places, since their content cannot be mistaken.
func (p *parser) bind(roles []role, header []table.Cell, s *table.Scanner) {
	for _, c := range p.header {
		p.checkOrder(c)
	}
	if !slices.ContainsFunc(roles, func(r role) bool { return r != byContent }) {
		if header != nil {
			p.diag.Warn(header[0].Place(), "no title of the header is known, so columns are read by position (write Set Number, Transactions, Live Nodes)")
		}
		return
	}
	p.complete(roles, s)
	names := make([]string, len(roles))
	for i, r := range roles {
		names[i] = boundNames[r]
	}
	p.bound, p.width = table.Bind[boundColumns](names, header, &p.diag), len(roles)
	p.roles = []role{byContent, byContent}
	for i, r := range roles {
		if r == byContent && header != nil && header[i].Text != "" {
			r = unknownColumn
		}
		if r < setColumn {
			p.rest, p.roles = append(p.rest, i), append(p.roles, r)
		}
		switch {
		case r != refusedColumn || header == nil:
		case byzantine.MatchString(header[i].Text):
			p.otherProtocol(p.header[i])
		default:
			p.diag.Error(header[i].Place(), "the header is ambiguous: %q may mean the live or the failed nodes (write Live Nodes or Failed Nodes)", header[i].Text)
		}
	}
}

// complete adds the roles that follow from the others.
func (p *parser) complete(roles []role, s *table.Scanner) {
	has := func(r role) bool { return slices.Contains(roles, r) }
	triple := has(senderColumn) && has(receiverColumn) && has(amountColumn)
	for i, r := range roles {
		if r < senderColumn || triple {
			continue
		}
		if roles[i] = byContent; len(p.header[i].Text) > 1 && !has(commandColumn) && len(p.diag.errors) == 0 {
			p.diag.Error(p.header[i].Place(), "the header has %q, but not all of Sender, Receiver and Amount", p.header[i].Text)
		}
	}
	first := slices.IndexFunc(p.header, func(c cell) bool { return c.Text != "" })
	if first < 2 {
		first = 0 // the column of the set numbers may have no title
	}
	if !has(setColumn) && p.header != nil {
		roles[first] = p.firstColumn(s, first, roles, triple)
	}
	at := slices.Index(roles, byContent)
	if has(commandColumn) || triple || at < 0 {
		return
	}
	roles[at] = commandColumn
	if end := at + len(transferParts); end <= len(p.header) && roles[at+1] == byContent && roles[at+2] == byContent && filled(p.header[at:end]) == len(transferParts) {
		if r := firstRow(s); end <= len(r) && isTriple(r[at:end]) {
			copy(roles[at:], []role{senderColumn, receiverColumn, amountColumn})
			p.diag.Warn(p.header[at].Place(), "%q, %q and %q are read as Sender, Receiver and Amount, in this order", p.header[at].Text, p.header[at+1].Text, p.header[at+2].Text)
		}
	}
}

// Titles of a first column whose content decides whether it numbers sets or rows, and titles that mean sets.
var (
	countingTitle = regexp.MustCompile(`^(?:id|index|idx|(?:s|serial) ?(?:no|nr|num|number))$`)
	groupTitle    = regexp.MustCompile(`round|batch|group|phase|stage|part|run`)
)

// firstColumn returns the role of the first column of a header that has no title for the sets.
func (p *parser) firstColumn(s *table.Scanner, column int, roles []role, triple bool) role {
	title := table.Words(p.header[column].Text)
	nodes := slices.Contains(roles, liveColumn) || slices.Contains(roles, failedColumn)
	unknown := triple && !numberTitle.MatchString(title) && !groupTitle.MatchString(title)
	// Beside a column of nodes, "No." is the usual title of the sets.
	mayCount := countingTitle.MatchString(title) || numberTitle.MatchString(title) && !nodes || unknown
	switch {
	case roles[column] != byContent && !countingTitle.MatchString(title):
		return roles[column]
	case mayCount && numbersRows(s, column, roles):
		return idColumn
	case !unknown:
		return setColumn
	}
	if r := firstRow(s); column < len(r) {
		if _, numbered := setNumberOf(r[column].Text); !numbered {
			return byContent
		}
	}
	p.diag.Warn(p.header[column].Place(), "the column %q is read as the set numbers (write Set Number, or Notes)", p.header[column].Text)
	return setColumn
}

func firstRow(s *table.Scanner) []cell {
	for _, r := range s.Again(&diagnostics{}).Rows() {
		return r
	}
	return nil
}

// numbersRows reports whether a column with a title such as "id" numbers rows and not sets: every row has a
// number of its own, and only the first has nodes.
func numbersRows(s *table.Scanner, column int, roles []role) bool {
	nodes := table.Column(1 + slices.IndexFunc(roles, func(r role) bool { return r == liveColumn || r == failedColumn }))
	rows, last := 0, ""
	for _, r := range s.Again(&diagnostics{}).Rows() {
		id := table.Column(column + 1).Of(r).Text
		if id == "" || id == last || rows > 0 && nodes.Of(r).Text != "" {
			return false
		}
		rows, last = rows+1, id
	}
	return rows > 1 || nodes == 0
}

// in returns the cell of a row in a column, or an empty one.
func in(r []cell, column table.Column) cell {
	if column > 0 && int(column) <= len(r) {
		return r[column-1]
	}
	return cell{Line: r[0].Line, Column: r[0].Column}
}

// contradicts reports a row whose cells are not what the header says.
func (p *parser) contradicts(r []cell) bool {
	if p.header == nil || p.width == 0 {
		return false
	}
	wrong := func(column table.Column, format string) bool {
		p.diag.Error(in(r, column).Place(), format, in(r, column).Text, in(p.header, column).Text)
		return true
	}
	for _, nodes := range [...]table.Column{p.bound.Live, p.bound.Failed, p.bound.Set} {
		if command := in(r, p.bound.Command).Text; isCommand(in(r, nodes).Text) && (strings.HasPrefix(command, "[") && nodes != p.bound.Set || allDigits(command)) {
			return wrong(nodes, "command %q contradicts the header, which calls its column %q")
		}
	}
	if p.bound.Sender != 0 && len(r) > p.width && int(p.bound.Amount) == p.width && allDigits(r[p.width].Text) {
		p.diag.Error(r[p.width].Place(), "%s stands after the last column of the header (write whole numbers, without a decimal comma or separators of thousands)", r[p.width].Text)
		return true
	}
	for k, i := range p.rest {
		c := in(r, table.Column(i+1))
		if p.roles[k+2] == unknownColumn && holdsCommand(c.Text) {
			return wrong(table.Column(i+1), "command %q is in the column %q, which is not run (move it to the commands, or call the column Notes)")
		}
		if p.bound.Live == 0 && p.bound.Failed == 0 && (p.roles[k+2] == noteColumn || p.roles[k+2] == unknownColumn) && strings.ContainsAny(c.Text, "0123456789") && !isNumber(c.Text) && isNodeList(c) {
			p.roles[k+2] = refusedColumn // once is enough
			wrong(table.Column(i+1), "%s is a list of nodes, but the header %q does not say which (write Live Nodes, Failed Nodes or Contact Nodes)")
		}
	}
	return false
}

// inOrder returns a row with the set number and the command in its first two cells.
func (p *parser) inOrder(r []cell) []cell {
	b := &p.bound
	if p.width == 0 || b.Set == 1 && b.Command == 2 && b.Sender == 0 {
		return r
	}
	command := in(r, b.Command)
	if b.Sender != 0 {
		p.cellDiag.bare = true // the titles say what the numbers are, so no warning asks for parentheses
		switch transfer := p.joined([]cell{in(r, b.Sender), in(r, b.Receiver), in(r, b.Amount)}); {
		case transfer.Text == "":
		case isCommand(command.Text):
			p.diag.Error(transfer.Place(), "the row has both a transfer and the command %q (one command per row)", command.Text)
		default: // the other column has a number or a word for the transfer
			command = transfer
		}
	}
	ordered := append(make([]cell, 0, len(r)+2), in(r, b.Set), command)
	for _, i := range p.rest {
		ordered = append(ordered, in(r, table.Column(i+1)))
	}
	return append(ordered, r[min(p.width, len(r)):]...)
}

// joined joins sender, receiver and amount with commas; every part keeps its position. A single cell is a
// command by itself.
func (p *parser) joined(cells []cell) cell {
	if at := slices.IndexFunc(cells, func(c cell) bool { return c.Text != "" }); filled(cells) < 2 && !strings.Contains(cells[max(at, 0)].Text, ",") || filled(cells) == 1 && isCommand(cells[at].Text) {
		return cells[max(at, 0)]
	}
	all := cell{Line: cells[0].Line, Column: cells[0].Column, Parts: new([3]cell(cells))}
	for i := range all.Parts {
		c := &all.Parts[i]
		if c.Text = table.DecimalPoint(c.Text); strings.ContainsAny(c.Text, ",;\n") {
			p.diag.Error(c.Place(), "%s %q is not one whole number (write it without separators)", transferParts[i], c.Text)
			c.Text = table.Unreadable
		}
		if c.IsUnreadable() {
			return *c
		}
	}
	all.Text = all.Parts[0].Text + "," + all.Parts[1].Text + "," + all.Parts[2].Text
	return all
}

func isTriple(r []cell) bool {
	r = withoutEmpty(r)
	return len(r) == len(transferParts) && isNumber(r[2].Text) && plainItem(r[0]) && plainItem(r[1])
}

// onlyTriples reports whether the remaining rows are transfers in three columns without set numbers, perhaps
// with other commands between them.
func onlyTriples(s *table.Scanner) (found bool) {
	for _, r := range s.Again(&diagnostics{}).Rows() {
		switch {
		case isTriple(r):
			found = true
		case !found && isWords(r), filled(r) == 1 && isCommand(r[0].Text):
		default:
			return false
		}
	}
	return found
}
