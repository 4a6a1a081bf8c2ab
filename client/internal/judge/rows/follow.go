package rows

import (
	"slices"
	"strings"

	"paxbank/client/internal/judge/lists"
	"paxbank/client/testset"
)

// An expected file is a CSV file whose rows say which results a test set must give. A row has a set number, a check
// such as outcome or balance, a target such as the command (1, 2, 5), and the expected result.
//
// An edit of the test set may leave a row without its command, which makes the row stale. This file finds the command
// that the row now stands for, so that the row keeps its points and its notes. For example, a row about (1, 2, 5)
// follows the edit to (1, 2, 6), and a row about line:12 becomes one about the command on line 14 if two lines were
// added above it.
//
// A predicted result is the row that the oracle would write for a command. feasibility.Impossible says why no correct
// bank meets a row, or returns "".

// maxShift is by how many lines a set is searched for above and below its old place.
const maxShift = 1000

// namesLine reports whether a row names its command by its line, as in line:12.
func namesLine(row *fileRow) bool { return strings.HasPrefix(row.written.Target, "line:") }

// become gives a row of the expected file the target and the value of a predicted result. The row is then no longer
// stale, and the result is marked as having a row.
func (row *fileRow) become(result *predictedResult) {
	row.whyStale = ""
	row.newTarget = result.target
	row.newExpected = result.expected
	result.listed = true
}

// followShiftedLines mends rows such as line:12 after lines were added or removed above their set. All such rows of a
// set move by the same number of lines: the smallest with which each row names a command again, and is right about it.
func (s *predictedSet) followShiftedLines(allRows []*fileRow) {
	rows := lists.Filtered(allRows, namesLine)
	someRowIsStale := slices.ContainsFunc(rows, func(row *fileRow) bool { return row.whyStale != "" })

	// A single wrong row proves no shift, because it would also fit some other line by chance.
	isWrong := func(row *fileRow) bool { return s.feasibility.Impossible(&row.written) != "" }
	wrongAmongSeveral := len(rows) > 1 && slices.ContainsFunc(rows, isWrong)
	if !someRowIsStale && !wrongAmongSeveral {
		return
	}

	for distance := 1; distance <= maxShift; distance++ {
		for _, shift := range []int{distance, -distance} {
			if !lists.All(rows, func(row *fileRow) bool { return s.resultAfterShift(row, shift) != nil }) {
				continue
			}
			for _, row := range rows {
				row.become(s.resultAfterShift(row, shift))
			}
			return
		}
	}
}

// resultAfterShift returns the predicted result of the command that is some lines away from the one that a row names.
// It returns nil if there is no such command, or if the row would be wrong about it.
func (s *predictedSet) resultAfterShift(row *fileRow, shift int) *predictedResult {
	shifted := row.written
	shifted.TargetLine += shift

	if results := s.resultsFor(&shifted); len(results) == 1 && s.feasibility.Impossible(&shifted) == "" {
		return results[0]
	}
	return nil
}

// The positions of the two items in a transfer such as (1, 2, 5).
const (
	senderPosition   = 0
	receiverPosition = 1
)

// followEditedCommands gives each row whose command is gone to an edited form of that command which has no row. It
// prefers a transfer between the same items, then a command with the same sender, then one with the same receiver.
//
// A row such as line:12 does not say what its command was. Such rows take the remaining commands in order, but only if
// there are exactly as many.
func (s *predictedSet) followEditedCommands(rows []*fileRow) {
	for _, check := range []string{testset.CheckOutcome, testset.CheckValue} {
		isFree := func(result *predictedResult) bool { return result.check == check && !result.listed }
		lacksCommand := func(row *fileRow) bool { return row.written.Check == check && row.whyStale != "" }

		for _, samePositions := range [][]int{{senderPosition, receiverPosition}, {senderPosition},
			{receiverPosition}} {
			for _, row := range lists.Filtered(rows, lacksCommand) {
				isEditedForm := func(result *predictedResult) bool {
					return isFree(result) && agreeAt(samePositions, row.written.Target, result.target)
				}
				if found := slices.IndexFunc(s.results, isEditedForm); found >= 0 {
					row.become(s.results[found])
				}
			}
		}

		rowsByLine := lists.Filtered(lists.Filtered(rows, lacksCommand), namesLine)
		if free := lists.Filtered(s.results, isFree); len(free) == len(rowsByLine) {
			for i, row := range rowsByLine {
				row.become(free[i])
			}
		}
	}
}

// agreeAt reports whether two targets such as (1, 2, 3)#2 have equally many numbers in their brackets, and the same
// numbers at some positions.
func agreeAt(positions []int, target, other string) bool {
	numbersOf := func(target string) []string {
		command, _, _ := strings.Cut(target, "#")
		return strings.Split(strings.Trim(command, "()"), ", ")
	}

	a, b := numbersOf(target), numbersOf(other)
	return len(a) == len(b) && lists.All(positions, func(i int) bool { return i < len(a) && a[i] == b[i] })
}
