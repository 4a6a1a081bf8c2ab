package handout

import (
	"slices"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/input/table"
)

var titleCommand = regexp.MustCompile(`(?is)^title\s*\([^;\n]*\)$`)

// withoutTitleRows drops the rows whose command is Title(…). If such a row begins a set, the next one gets its set number
// and its nodes.
func withoutTitleRows(rows [][]table.Cell) (kept [][]table.Cell) {
	isTitle := func(c table.Cell) bool { return titleCommand.MatchString(c.Text) }
	for i, row := range rows {
		at := slices.IndexFunc(row, isTitle)
		if at < 0 {
			kept = append(kept, row)
			continue
		}

		row[at].Text, row[at].Quoted = "", false
		hasMore := slices.ContainsFunc(row, func(c table.Cell) bool { return c.Text != "" })
		isContinued := i+1 < len(rows) && slices.Contains([]string{"", row[0].Text}, rows[i+1][0].Text)
		switch {
		case hasMore && isContinued:
			rows[i+1] = filledFrom(rows[i+1], row)
		case hasMore: // a set without commands
			kept = append(kept, row)
		}
	}
	return kept
}

// filledFrom returns a row whose empty cells have the texts of another one.
func filledFrom(row, other []table.Cell) []table.Cell {
	row = append(row, other[min(len(row), len(other)):]...)
	for i, c := range other {
		if row[i].Text == "" {
			row[i].Text, row[i].Quoted = c.Text, c.Quoted
		}
	}
	return row
}
