package report

import (
	"fmt"
	"paxbank/client/record"
	"slices"
	"strings"
)

// A legend explains only what its table shows.

// sign is an abbreviation in a table, with its meaning.
type sign struct{ text, meaning string }

var (
	phaseTerms  = []sign{{"P", "prepare"}, {"C", "commit"}, {"A", "abort"}}
	statusTerms = []sign{
		{"A", "accepted"}, {"C", "committed"}, {"E", "executed"}, {"X", "not known to the node"}, {"?", "not reported"},
	}
)

// explain prints the terms that are among the cells of a column, as in "Phase: P prepare, C commit."
func (p *printer) explain(column string, terms []sign, cells map[string]bool) {
	var shown []string
	for _, t := range terms {
		if cells[t.text] {
			shown = append(shown, t.text+" "+t.meaning)
		}
	}
	p.footnote(shown != nil, column+": "+strings.Join(shown, ", "))
}

// viewLegend explains the rows of PrintView, by the ballot of one of them. wide says that all columns are shown.
func (p *printer) viewLegend(views []record.View, wide bool) {
	text := "A row is an election"
	if round, leader, _ := strings.Cut(views[0].Ballot, "."); leader != "" && leader == views[0].Leader {
		text += fmt.Sprintf(": ballot %s is round %s, won by %s", views[0].Ballot, round, leader)
	}
	p.footnote(true, text)

	hasIndexes := slices.ContainsFunc(views, func(v record.View) bool { return v.FirstIndex > 0 || v.CommitIndex > 0 })
	p.footnote(wide && hasIndexes,
		`The new leader proposes its entries from "First index" on, and knows that those up to "Commit index" are committed`)

	hasBallots := func(v record.View) bool {
		return slices.ContainsFunc(v.Entries, func(e record.LogRow) bool { return e.Ballot != "" || e.Origin != "" })
	}
	p.footnote(wide && slices.ContainsFunc(views, hasBallots),
		`"Accepted" is the ballot in which an entry was last accepted, and "Origin" the one in which it was first proposed`)
}
