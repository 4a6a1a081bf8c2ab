package report

import (
	"slices"

	"paxbank/client/input/rowkind"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/support/textfmt"
)

// maxMissedRows is the number of rows that are printed in full for a set. A table has the others.
const maxMissedRows = 3

// isWrongRow reports whether a check is a row of the expected file that no correct bank meets.
func isWrongRow(c *result.Check) bool { return c.Missed != nil && c.Missed.Wrong != "" }

// onlyRowsAreWrong reports whether a set has failed through the fault of its expected file alone.
func onlyRowsAreWrong(v *result.SetVerdict) bool {
	againstBank := func(c *result.Check) bool { return !isWrongRow(c) }
	missed := notPassed(v.Checks)
	return len(missed) > 0 && !slices.ContainsFunc(missed, againstBank)
}

// breaksRules reports whether the bank has failed a check that does not come from the expected file.
func breaksRules(v *result.SetVerdict) bool {
	return slices.ContainsFunc(v.Checks, func(c result.Check) bool {
		return c.Verdict == result.Fail && c.Source != result.SourceExpected
	})
}

// resultOfRow returns the verdict of a row for a table, with whose mistake it is if that is known.
func resultOfRow(c *result.Check, bankFailed bool) string {
	switch {
	case c.Excused:
		return "pass: both results are right"
	case c.Verdict != result.Fail:
		return string(c.Verdict)
	case isWrongRow(c):
		return "fail: the row is wrong"
	case testset.Measured(c.Check):
		return "fail: the bank misses this limit"
	case bankFailed && rowkind.IsPredicted(c.Check): // a right bank may have other views than a row says
		return "fail: the bank is wrong"
	}
	return "fail"
}

// rowsOfCause returns the failed rows of the i-th cause of a set, if that cause is about rows.
func rowsOfCause(v *result.SetVerdict, i int) (rows []*result.Check) {
	if i >= len(v.Causes) {
		return nil
	}
	for _, at := range v.Causes[i].Checks {
		switch c := &v.Checks[at]; {
		case c.Missed == nil:
			return nil
		case c.Verdict == result.Fail:
			rows = append(rows, c)
		}
	}
	return rows
}

// missedRows prints the i-th cause of a set like failed tests. It returns false, and prints nothing, if the cause is
// not about rows of the expected file.
func (p *printer) missedRows(v *result.SetVerdict, i int) bool {
	rows := rowsOfCause(v, i)
	for _, c := range rows[:min(len(rows), maxMissedRows)] {
		p.missedRow(c)
	}
	if more := len(rows) - maxMissedRows; more > 0 {
		p.printf("  %s not match.\n", textfmt.Count(more, "more row does", "more rows do"))
	}
	return len(rows) > 0
}

// missedRow prints one failed row:
//
//	pay.expected.csv:4: balance of item 3001
//	  expected 65
//	  got      15 on n4, n5 and n6
//	  This row is wrong: item 3001 ends with 15, because ...
func (p *printer) missedRow(c *result.Check) {
	const got = "    got      "
	p.text("  ", 2, 6, c.PlaceOfRow()+": "+c.Missed.Subject)
	p.text("    expected ", len(got), len(got), c.Expected)
	p.text(got, len(got), len(got), c.Missed.Got)

	switch {
	case isWrongRow(c):
		p.text("    ", 4, 4, "This row is wrong: "+c.Missed.Wrong+".")
	case testset.Measured(c.Check):
		p.text("    ", 4, 4, "The bank misses this limit. A busy machine can be the reason.")
	default:
		p.text("    ", 4, 4, "Either the bank or this row is wrong: the commands of this set alone do not settle the result.")
	}
}

// correctRows ends a run whose first set to look at has only wrong rows. Running that set again would not help.
func (s *Screen) correctRows(v *result.SetVerdict) {
	s.cause(v, 0)
	if s.Remedy != nil {
		s.printf("%s\n", safe(lines(s.Remedy(), maxMessage)))
	}
}
