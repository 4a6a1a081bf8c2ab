package report

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/internal/judge"
)

// mismatches prints every row of the expected file that a set did not pass.
func (p *printer) mismatches(file string, sets []judge.SetVerdict) {
	p.titled("Missed rows of "+file, rowTable(sets, isMismatch))
}

func isMismatch(c judge.Check) bool {
	return c.Source == judge.SourceExpected && c.Verdict != judge.Pass
}

// furtherMismatches leaves out the rows that the causes of their sets have quoted.
func (p *printer) furtherMismatches(file string, sets []judge.SetVerdict) {
	title, rest := "Missed rows", rowTable(untold(sets), isMismatch)
	if len(rest.rows) < len(rowTable(sets, isMismatch).rows) {
		title = "Further missed rows"
	}
	p.titled(title+" of "+file, rest)
}

// untold returns the verdicts without the checks that a Screen has printed below their sets.
func untold(sets []judge.SetVerdict) []judge.SetVerdict {
	sets = slices.Clone(sets)
	for i := range sets {
		findings := Findings(&sets[i])
		printed := findings[:min(len(findings), maxCauses)]
		var inFull []*judge.Check
		for k := range printed {
			rows := rowsOfCause(&sets[i], k)
			inFull = append(inFull, rows[:min(len(rows), maxMissedRows)]...)
		}

		sets[i].Checks = slices.DeleteFunc(slices.Clone(sets[i].Checks), func(c judge.Check) bool {
			quotes := func(f Finding) bool { return c.Message != "" && strings.Contains(f.Evidence, c.Message) }
			same := func(row *judge.Check) bool { return row.ExpectedLine == c.ExpectedLine }
			return slices.ContainsFunc(printed, quotes) || slices.ContainsFunc(inFull, same)
		})
	}
	return sets
}

func isExcused(c judge.Check) bool { return c.Excused }

// excused prints the rows that earn their points although the bank did not meet them.
func (p *printer) excused(sets []judge.SetVerdict) {
	p.titled("Excused rows", rowTable(sets, isExcused))
}

// countExcused says how many they are.
func (p *printer) countExcused(sets []judge.SetVerdict) {
	n := len(rowTable(sets, isExcused).rows)
	p.footnote(n > 0, count(n, "expected row was", "expected rows were")+" excused: the bank gave another result that is also right. The report lists both")
}

// titled prints a table unless it is empty.
func (p *printer) titled(title string, t *table) {
	if len(t.rows) > 0 {
		p.title("%s", title)
		p.table(t)
	}
}

// rowTable lists some rows of the expected file with what the bank gave.
func rowTable(sets []judge.SetVerdict, listed func(judge.Check) bool) *table {
	t := newTable(">Set", ">Line", "Row", "Expected", "Got", "Result")
	for i := range sets {
		rows := slices.DeleteFunc(slices.Clone(sets[i].Checks), func(c judge.Check) bool { return !listed(c) })
		slices.SortStableFunc(rows, func(a, b judge.Check) int { return cmp.Compare(a.ExpectedLine, b.ExpectedLine) })
		bankFailed := breaksRules(&sets[i])
		for _, c := range rows {
			t.add(strconv.Itoa(sets[i].Set), strconv.Itoa(c.ExpectedLine), judge.RowSubject(c.Check, c.Target),
				c.Expected, c.Actual, resultOfRow(&c, bankFailed))
		}
	}
	return t
}
