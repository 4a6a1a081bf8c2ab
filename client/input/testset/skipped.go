package testset

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
)

// title reports whether a row is a title between the header and the first set.
func (p *parser) title(r []cell) bool {
	if p.begun || !isWords(r) || p.isHeader(r) {
		return false
	}
	p.skipTitle(r)
	return true
}

var someTuple = regexp.MustCompile(`[0-9]\s*,\s*[0-9]+\s*,\s*[0-9]|\([0-9]+\)`)

// skipTitle warns of a title, and reports one that changes what the columns mean.
func (p *parser) skipTitle(r []cell) {
	p.diag.Warn(r[0].Place(), "this row is skipped as a title (put # in front of what is not part of the test set)")
	// In a code page, a no-break space or a typographic quote hides a command.
	hidesCommand := func(c cell) bool { return isCommand(strings.ReplaceAll(c.Text, "\ufffd", "")) }
	if at, message := p.diag.scanner.NotUTF8(r[0].Line); message != "" && slices.ContainsFunc(r, hidesCommand) {
		p.diag.Error(at, "%s", message)
	}
	if filled(r) == 1 && p.unsplit.Text == "" && someTuple.MatchString(r[0].Text) {
		p.unsplit = r[0]
	}
	if filled(r) == 1 && p.bound.Sender == 0 {
		p.checkOrder(r[0])
	}
	// The second line of a header, as in "Failed" above "Nodes".
	if c, title := in(r, p.bound.Live), p.header; title != nil && nodesTitle.MatchString(table.Words(in(title, p.bound.Live).Text)) && roleOf(c.Text) == failedColumn {
		p.diag.Error(c.Place(), "the header is ambiguous: %q is in another row than %q (write Live Nodes or Failed Nodes in one cell)", c.Text, in(title, p.bound.Live).Text)
	}
}

// checkOrder reports a title that gives the parts of a transfer in another order than they are read in.
func (p *parser) checkOrder(c cell) {
	if otherOrder(c.Text) {
		p.diag.Error(c.Place(), "%q gives another order than (sender, receiver, amount) (change the transfers, or give each part a column with its title)", c.Text)
	}
}

// comment reports a row that may not be meant as a comment, or whose loss changes other rows.
func (p *parser) comment(at table.Place, marker string, r []cell) {
	if filled(r) < 2 {
		return
	}
	attached := r[0].Text != "" && r[0].Column == at.Column+len(marker)
	command := slices.ContainsFunc(r[1:], func(c cell) bool { return holdsCommand(c.Text) })
	switch {
	case p.width > 0 && p.bound.Set != 1 && p.bound.Command != 1 && p.bound.Sender != 1 && p.bound.Receiver != 1 && p.bound.Amount != 1:
		if r[0].Text != "" && (command || p.bound.Sender != 0 && isNumber(in(r, p.bound.Amount).Text)) {
			p.diag.commentedSet = cmp.Or(p.diag.commentedSet, at)
			p.diag.Warn(at, "this row is skipped as a comment, since its %q begins with %s", p.header[0].Text, marker)
		}
	case allDigits(r[0].Text) && (attached || command):
		if marker == "#" && attached {
			p.diag.commentedSet = cmp.Or(p.diag.commentedSet, at)
		}
		p.diag.Warn(at, "this row is skipped as a comment, since it begins with %s (write %s if it is a set)", marker, r[0].Text)
		if number, _ := strconv.Atoi(r[0].Text); p.numbered && command && p.current() != nil && p.current().Number != number {
			p.lostStart = at
		}
	case attached && command && !isCommand(r[0].Text) && !strings.Contains(r[0].Text, " "):
		p.diag.Warn(at, "this row is skipped as a comment, since it begins with %s (is %s%s an error value of a spreadsheet?)", marker, marker, r[0].Text)
	}
}
