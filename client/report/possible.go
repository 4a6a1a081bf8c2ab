package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/judge/onconsole"
	"paxbank/client/judge/result"
)

// possibleBalances prints, for the person who has to decide a console's set, the values that can be right beside each
// printed balance.
func (p *printer) possibleBalances(s *GradedSet) {
	if s.Verdict != result.Unknown || s.Result.Console == nil {
		return
	}
	rows := possibleRows(s)
	if len(rows) == 0 {
		return
	}

	p.title("Balances that can be right")
	t := newTable(">Item", "Nodes", ">Printed", "Can be right", "Fits")
	for _, row := range rows[:min(len(rows), maxRows)] {
		t.add(row.item, orDash(strings.Join(row.nodes, " ")), row.printed, row.possible, row.fits)
	}
	p.table(t)
	p.footnote(len(rows) > maxRows, "Further rows are left out. Those that do not fit come first")
	p.footnote(true, "Each balance is taken by itself, so values that fit may still not add up")
}

// possibleRow has the nodes that show one balance of an item, and for which the same values can be right.
type possibleRow struct {
	item, printed, possible, fits string
	nodes                         []string
}

// possibleRows returns the rows that do not fit first.
func possibleRows(s *GradedSet) (rows []possibleRow) {
	for _, b := range onconsole.PossibleBalances(s.Result, s.Before) {
		row := possibleRow{
			item: s.Result.Topology.ItemName(b.Item), printed: strconv.FormatInt(b.Balance, 10),
			possible: b.Values.String(), fits: "NO", nodes: []string{b.Node},
		}
		if b.Unread {
			row.printed = "no whole number"
		} else if b.Values.Contains(b.Balance) {
			row.fits = "yes"
		}

		last := len(rows) - 1
		if last >= 0 && rows[last].item == row.item && rows[last].printed == row.printed && rows[last].possible == row.possible {
			rows[last].nodes = append(rows[last].nodes, b.Node)
		} else {
			rows = append(rows, row)
		}
	}

	slices.SortStableFunc(rows, func(a, b possibleRow) int { return cmp.Compare(a.fits, b.fits) })
	return rows
}
