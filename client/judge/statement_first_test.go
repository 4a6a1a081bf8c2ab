package judge_test

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/judge/statement"
)

// In each run, line 1 goes wrong on n3, and all else follows from that.
func TestNoStatementMarksAConsequence(t *testing.T) {
	for _, steps := range []string{
		"set: (1, 2, 4); (1, 3, 4) | ends n3: 1=2 2=18 3=10 | log n3: 1 1 2!",
		"set: (1, 2, 4); (1, 3, 3) | ends n3: 1=2 2=18 3=10 | log n3: 1 1 2!",
		"set: (4, 1, 5); (1, 2, 12); (2, 3, 20) | ends n3: 1=10 2=10 3=10 4=10 | log n3: 2! 3!",
		"set: (1, 3001, 3); (1, 2, 4) | ends n3: 1=7 2=10 | locked n3 1: 1",
	} {
		statements := judge.Run(judgetest.PlayScenario(t, strings.ReplaceAll(steps, " | ", "\n")), nil)[0].Statements
		if len(statements) < 2 {
			t.Errorf("%s: %d statements", steps, len(statements))
		}
		for _, s := range statements {
			showsMark := slices.ContainsFunc(s.Rows, func(r result.Row) bool { return r.Marked && r.Line == 1 })
			if len(s.Marks) != 1 || s.Marks[0].Line != 1 || !showsMark {
				t.Errorf("%s: %s: marks %+v, rows %+v", steps, s.Title, s.Marks, s.Rows)
			}
		}
	}
}

// hasLines reports whether rows show all of some lines of the test set.
func hasLines(rows []result.Row, lines ...int) bool {
	return !slices.ContainsFunc(lines, func(line int) bool {
		return !slices.ContainsFunc(rows, func(r result.Row) bool { return r.Line == line })
	})
}

func TestAShortStatementKeepsTheRowsThatItsNotesName(t *testing.T) {
	const steps = "set: (1, 2, 9); " + "(3, 2, 1); (3, 2, 1); (3, 2, 1); (3, 2, 1); (3, 2, 1); (3, 2, 1); (3, 2, 1)\n" +
		"ends n1 n2 n3: 1=10 2=17"
	sets := judgetest.PlayScenario(t, steps)
	calls := sets[0].Calls
	calls[4].Start, calls[5].Start = calls[0].Start, calls[0].Start

	statements := judge.Run(sets, nil)[0].Statements
	s := statements[slices.IndexFunc(statements, func(s result.Statement) bool { return s.Item == 2 })]
	if notes := strings.Join(s.Notes, "\n"); !strings.Contains(notes, "line 5") || !strings.Contains(notes, "line 6") {
		t.Fatalf("the notes are %q", notes)
	}
	for _, rows := range [][]result.Row{statement.Fold(s.Rows), statement.Excerpt(s.Rows, 5)} {
		if !hasLines(rows, 1, 5, 6) || hasLines(rows, 3) {
			t.Errorf("the rows are %+v", rows)
		}
	}
}

func TestAShortStatementKeepsTheChangeOfLeaderAfterItsMark(t *testing.T) {
	const steps = "set: (1, 2, 3); F(n3); R(n3); F(n3); R(n3); F(n3); R(n3); F(n1); (4, 5, 1)\n" + "ends n2 n3: 1=4 2=16"
	sets := judgetest.PlayScenario(t, steps)
	sets[0].Leaders = []string{"n1"}

	rows := statement.Excerpt(judge.Run(sets, nil)[0].Statements[0].Rows, 7)
	hasNewLeader := slices.ContainsFunc(rows, func(r result.Row) bool { return r.Kind == "leader" })
	if !hasLines(rows, 1, 8) || !hasNewLeader || hasLines(rows, 5) {
		t.Errorf("the rows are %+v", rows)
	}
}
