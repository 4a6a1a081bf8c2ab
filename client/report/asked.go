package report

import (
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/record"
)

// maxTable limits a table that a row of the test set asks for, since it is stored with the set.
const maxTable = 16 << 10

// Table returns the table that a row of the test set asks for.
func Table(set *record.Set, ask testset.Print) string {
	var text strings.Builder // which cannot fail
	switch w := Fit(&text, 80); ask.Table {
	case testset.PrintBalance:
		_ = PrintBalance(w, set, ask.Number)
	case testset.PrintDB:
		_ = PrintDB(w, set)
	case testset.PrintView:
		_ = PrintViews(w, set)
	case testset.PrintLog:
		_ = PrintLog(w, set, ask.Of)
	case testset.PrintStatus:
		_ = PrintStatus(w, set, uint64(ask.Number))
	case testset.Performance:
		_ = PrintPerformance(w, set)
	}
	table := strings.TrimPrefix(strings.TrimLeft(text.String(), "\n"), ask.Table+"\n")
	if len(table) > maxTable {
		return table[:strings.LastIndexByte(table[:maxTable], '\n')+1] + "… the table is cut here\n"
	}
	return table
}

// asked prints the tables that rows of the set ask for.
func (p *printer) asked(set *record.Set) {
	for i, ask := range set.Set.Prints {
		when, table := "", ""
		if i < len(set.Tables) {
			table = set.Tables[i]
		} else if table = Table(set, ask); ask.After < len(set.Set.Commands) {
			when = " (shown at the end of the set)"
		}
		p.printf("\nline %d: %s%s\n", ask.Line, ask.String(), when)
		for line := range strings.Lines(table) {
			p.printf("%s\n", strings.TrimSuffix(line, "\n"))
		}
	}
}
