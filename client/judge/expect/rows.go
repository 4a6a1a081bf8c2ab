package expect

import (
	"slices"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/judge/finding"
	"paxbank/client/judge/oracle"
	"paxbank/client/judge/result"
	"paxbank/client/judge/witness"
	"paxbank/client/record"
)

// This file has what the checks of all rows of an expected file share. A row asks for one result of a test set, such
// as "item 3 ends with 11", and is worth some points.
//
// Each row gets one finding. The bank meets the row or misses it. A missed row is excused, and earns its points after
// all, if the bank's result is right too and a correct bank can meet the row.

// kindRow is the kind of all findings about rows. It has no name, because each row names its own check.
var kindRow = &finding.Kind{Source: result.SourceExpected, Delay: finding.AfterDelay}

// RowsFor returns the rows of an expected file that apply to a set and can be checked against its record. A role in a
// row, such as c1.leader, is replaced by the node that had the role.
func RowsFor(set *record.Set, expected []testset.Expectation) (rows []testset.Expectation) {
	for i := range expected {
		if row := &expected[i]; row.Applies(set.Set.Number) && CanBeChecked(set, row) {
			rows = append(rows, row.Under(&set.Set, set.Topology, set.Leaders))
		}
	}
	return rows
}

// CanBeChecked reports whether the record of a set can show what a row asks for. Nodes show everything. A console,
// which is a student's own program, prints only balances, and perhaps its views (reports of elections).
func CanBeChecked(set *record.Set, row *testset.Expectation) bool {
	if set.Console == nil {
		return true
	}
	viewsAreHidden := row.Check == testset.CheckViews && set.NoViews
	return judgings[row.Check].onConsole != nil && !viewsAreHidden
}

// newFinding returns the finding of a row, as one that has passed.
func newFinding(row *testset.Expectation) finding.Finding {
	f := finding.Pass(kindRow)
	f.Row = row
	f.About = func() string { return Subject(row.Check, row.Target) }
	return f
}

// miss makes the finding of a row fail, and says what the bank has instead. The message then reads
// "balance of item 3: expected 11, got 9 on n1, n2 and n3".
func miss(f *finding.Finding, format string, args ...any) {
	f.Verdict = result.Fail
	f.Instead = finding.Say(format, args...)
	f.Explain("%s: expected %s, got %s", f.About, f.Row.Expected, f.Instead)
}

// excuse lets a row that the bank has missed earn its points, and appends the reason to the message.
func excuse(f *finding.Finding, format string, args ...any) {
	f.MakeRemark()
	f.Excused = true
	f.Add(format, args...)
}

// excuseIfMeetable decides a row that the bank has missed with another right result. search is the outcome of the
// search for a correct execution that meets the row. If there is one, the row is excused. If the search gave up, the
// row is unknown. If there is none, the finding stays as it is, and the result is false.
func excuseIfMeetable(f *finding.Finding, search witness.Verdict) (decided bool) {
	switch search {
	case witness.Found:
		excuse(f, "; both are right, since the set leaves it open")
	case witness.OutOfSteps:
		f.Verdict = result.Unknown
		f.Add("; the search for an execution that meets the row reached its limit of steps")
	}
	return search != witness.Refuted
}

// mayMeet reports whether one of the predicted results of a command meets a row about outcomes or values.
func mayMeet(row *testset.Expectation, predicted *oracle.Expected) bool {
	if row.Check == testset.CheckValue {
		return slices.Contains(predicted.Outcomes, outcome.Value) && someValueMeets(row, predicted.Values)
	}
	return slices.ContainsFunc(predicted.Outcomes, row.HoldsOutcome)
}

// someValueMeets reports whether one of some numbers meets a row.
func someValueMeets(row *testset.Expectation, values oracle.Values) bool {
	// values may be a wide range. It is enough to try its ends, and the neighbours of the numbers in the row.
	candidates := append(slices.Clone(values.List), values.Lo, values.Hi)
	for _, condition := range row.Conditions {
		number := int64(condition.Number)
		candidates = append(candidates, number-1, number, number+1)
	}
	return slices.ContainsFunc(candidates, func(n int64) bool { return values.Contains(n) && row.Holds(float64(n)) })
}
