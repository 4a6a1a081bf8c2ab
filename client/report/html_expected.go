package report

import (
	"cmp"
	_ "embed" // of the template
	"slices"

	"paxbank/client/judge/expect"
	"paxbank/client/judge/result"
)

//go:embed expected_rows.html.tmpl
var expectedRowsSource string

const (
	// maxExpectedRows keeps the page small. Rows that did not pass come first, and summary.json has all.
	maxExpectedRows = 2000
	// openExpectedRows is the length up to which a table without a missed row is shown unfolded.
	openExpectedRows = 40
)

// htmlExpectedRows is the table of every row of the expected file beside its result.
type htmlExpectedRows struct {
	Verdict       result.Verdict
	Passed, Total int
	Open          bool
	Rows          []htmlExpectedRow
	// WrongRows: some rows are the mistakes of their author.
	WrongRows bool
}

type htmlExpectedRow struct {
	Set, Line                           int
	Subject, Expected, Got, Result, Why string
	Verdict                             result.Verdict
	// MarkExpected and MarkGot highlight the value that is wrong.
	MarkExpected, MarkGot bool
}

// expectedRows returns the table for a run that has an expected file. The grade of a suite has none, since students
// are not meant to read the whole file.
func (g *Grade) expectedRows() *htmlExpectedRows {
	t := &htmlExpectedRows{Verdict: result.Pass}
	for i := range g.Sections {
		if s := &g.Sections[i]; len(s.Sets) == 1 && s.isSet(&s.Sets[0]) {
			t.add(&s.Sets[0].SetVerdict)
		}
	}
	if t.Total = len(t.Rows); t.Total == 0 {
		return nil
	}

	slices.SortStableFunc(t.Rows, func(a, b htmlExpectedRow) int {
		return cmp.Or(result.Compare(a.Verdict, b.Verdict), cmp.Compare(a.Set, b.Set), cmp.Compare(a.Line, b.Line))
	})
	t.Rows = t.Rows[:min(t.Total, maxExpectedRows)]
	t.Open = t.Verdict != result.Pass || t.Total <= openExpectedRows
	return t
}

// add adds the rows of one set.
func (t *htmlExpectedRows) add(v *result.SetVerdict) {
	bankFailed := breaksRules(v)
	for i := range v.Checks {
		c := &v.Checks[i]
		if c.Source != result.SourceExpected {
			continue
		}

		row := htmlExpectedRow{
			Set: v.Set, Line: c.ExpectedLine, Verdict: c.Verdict, Result: resultOfRow(c, bankFailed),
			Subject:  oneLine(expect.Subject(c.Check, c.Target), maxMessage),
			Expected: oneLine(c.Expected, maxCell), Got: oneLine(orDash(c.Actual), maxCell),
		}
		switch {
		case isWrongRow(c):
			t.WrongRows = true
			row.MarkExpected, row.Why = true, oneLine(c.Missed.Wrong, maxMessage)
		case c.Verdict == result.Fail:
			row.MarkGot = true
		default: // the reason why the row is unknown or excused, if it is
			row.Why = oneLine(c.Message, maxMessage)
		}

		if c.Verdict == result.Pass {
			t.Passed++
		}
		t.Verdict, t.Rows = result.MoreSevere(t.Verdict, c.Verdict), append(t.Rows, row)
	}
}
