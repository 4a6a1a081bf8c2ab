package finding

import (
	"slices"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/record"
)

// With the line, `diff` counts a refused transfer and the wait for it as one bug.
func TestAProblemWithACommandNamesItsLine(t *testing.T) {
	refused := checkProblem(&record.Problem{Kind: record.NoAnswer, Answer: outcome.Aborted, Line: 3})
	leaderless := checkProblem(&record.Problem{Kind: record.NoLeader})

	if !slices.Equal(refused.Lines, []int{3}) || leaderless.Lines != nil {
		t.Errorf("lines %v and %v", refused.Lines, leaderless.Lines)
	}
}
