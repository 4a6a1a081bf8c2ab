package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/judge/expect"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// mismatches prints every row of the expected file that a set did not pass.
func (p *printer) mismatches(file string, sets []result.SetVerdict) {
	p.titled("Missed rows of "+file, rowTable(sets, isMismatch))
}

func isMismatch(c result.Check) bool {
	return c.Source == result.SourceExpected && c.Verdict != result.Pass
}

// untold returns the verdicts without the checks that some mistakes quote.
func untold(sets []result.SetVerdict, mistakes []*told) []result.SetVerdict {
	rest := slices.Clone(sets)
	for _, m := range mistakes {
		v := &sets[m.set]
		evidence := result.Findings(v)[m.cause].Evidence
		rows := rowsOfCause(v, m.cause)
		inFull := rows[:min(len(rows), maxMissedRows)]

		rest[m.set].Checks = slices.DeleteFunc(slices.Clone(rest[m.set].Checks), func(c result.Check) bool {
			isQuoted := c.Message != "" && strings.Contains(evidence, c.Message)
			same := func(row *result.Check) bool { return row.ExpectedLine == c.ExpectedLine }
			return isQuoted || slices.ContainsFunc(inFull, same)
		})
	}
	return rest
}

func isExcused(c result.Check) bool { return c.Excused }

// excused prints the rows that earn their points although the bank did not meet them.
func (p *printer) excused(sets []result.SetVerdict) {
	p.titled("Excused rows", rowTable(sets, isExcused))
}

// countExcused says how many they are.
func (p *printer) countExcused(sets []result.SetVerdict) {
	n := len(rowTable(sets, isExcused).rows)
	p.footnote(n > 0, textfmt.Count(n, "expected row was", "expected rows were")+" excused: the bank gave another result that is also right. The report lists both")
}

// titled prints a table unless it is empty.
func (p *printer) titled(title string, t *table) {
	if len(t.rows) > 0 {
		p.title("%s", title)
		p.table(t)
	}
}

// rowTable lists some rows of the expected file with what the bank gave.
func rowTable(sets []result.SetVerdict, listed func(result.Check) bool) *table {
	t := newTable(">Set", ">Line", "Row", "Expected", "Got", "Result")
	for i := range sets {
		rows := slices.DeleteFunc(slices.Clone(sets[i].Checks), func(c result.Check) bool { return !listed(c) })
		slices.SortStableFunc(rows, func(a, b result.Check) int { return cmp.Compare(a.ExpectedLine, b.ExpectedLine) })
		bankFailed := breaksRules(&sets[i])
		for _, c := range rows {
			t.add(strconv.Itoa(sets[i].Set), strconv.Itoa(c.ExpectedLine), expect.Subject(c.Check, c.Target),
				c.Expected, c.Actual, resultOfRow(&c, bankFailed))
		}
	}
	return t
}
