package report

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
	"paxbank/client/support/textfmt"
)

// rowWidth limits the text of a row.
const rowWidth = 160

// statement prints a statement with at most so many rows and notes. The rows that it blames stay in any case, and
// so does the note on the logs of two clusters.
func (p *printer) statement(s *result.Statement, rows, notes int) {
	p.text("", 0, 2, textfmt.Capitalized(s.Title)+". Its history:")
	shown := statement.Excerpt(s.Rows, rows)
	for kept := rows - 1; len(shown) > rows && kept >= 0; kept-- { // gaps take rows too
		shown = statement.Excerpt(s.Rows, kept)
	}
	columns := statementColumns(shown)
	p.printf("%s\n", safe(strings.TrimRight(columns[0], " ")))
	for i, r := range shown {
		head := columns[i+1]
		p.text(safe(head), widthOf(head), widthOf(head)+2, oneLine(r.Text, rowWidth))
	}
	for i, note := range s.Notes {
		if i < notes || note == s.BothLogs {
			p.text("  ", 2, 4, textfmt.Capitalized(note)+".")
		}
	}
}

// statementColumns returns the header, and what stands before the text of each row. Empty columns are left out.
func statementColumns(rows []result.Row) []string {
	table := [][]string{{"", "time (s)", "line", "", "expected"}}
	for _, r := range rows {
		table = append(table, statementCells(r))
	}
	heads := slices.Repeat([]string{" "}, len(table))
	for column, title := range table[0] {
		width := 0
		for _, cells := range table[1:] {
			width = max(width, len(cells[column]))
		}
		for i := 0; i < len(table) && width > 0; i++ {
			heads[i] += fmt.Sprintf(" %*s", max(width, len(title)), table[i][column])
		}
	}
	for i := range heads {
		heads[i] += "  "
	}
	return heads
}

func statementCells(r result.Row) []string {
	var sign, at, line, change, balance string
	if r.Marked {
		sign = ">"
	} else if r.Wrong {
		sign = "!"
	}
	if r.At > 0 {
		at = fmt.Sprintf("%.3f", time.Duration(r.At).Seconds())
	}
	if r.Line > 0 {
		line = strconv.Itoa(r.Line)
	}
	if r.Change != 0 {
		change = fmt.Sprintf("%+d", r.Change)
	}
	if r.Balance != nil {
		balance = strconv.FormatInt(*r.Balance, 10)
	}
	return []string{sign, at, line, change, balance}
}

// statementLegend explains the columns of a statement in a report.
const statementLegend = "Times are seconds since the start of the set. The column \"expected\" is the balance that\n" +
	"follows from the bank's answers so far. > marks the command to look at, and ! marks a wrong balance."

// statements prints all statements of a set in full.
func (p *printer) statements(list []result.Statement) {
	p.printf("%s\n", safe(statementLegend))
	for i := range list {
		p.printf("\n")
		p.statement(&list[i], len(list[i].Rows), len(list[i].Notes))
	}
}
