package expectfile

import (
	"slices"
	"strings"

	"paxbank/client/input/testset"
	"paxbank/client/support/lists"
)

// An edit of a test set may leave a row of its expected file without its command, which makes the row stale. This file
// finds the command that the row now stands for, so that the row keeps its points and its notes.
//
// For example, the row `1,outcome,"(1, 2, 5)",committed` has the target (1, 2, 5), and follows an edit of that transfer
// to (1, 2, 6). A row with the target line:12 follows its command to line 14 if two lines were added above it.

// maxShift is by how many lines a set is searched for above and below its old place.
const maxShift = 1000

// namesLine reports whether a row names its command by its line, as in line:12.
func namesLine(row *fileRow) bool { return strings.HasPrefix(row.written.Target, "line:") }

// adopt gives a row the target and the value of a predicted result, which is the row that `paxbank expect` would write
// for a command. The row is then no longer stale, and the result is marked as having a row.
func (row *fileRow) adopt(result *predictedResult) {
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

	// A row is wrong if no correct bank meets it. A single wrong row proves no shift, because it would also fit some
	// other line by chance.
	isWrong := func(row *fileRow) bool { return s.isWrong(&row.written) }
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
				row.adopt(s.resultAfterShift(row, shift))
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

	if results := s.resultsFor(&shifted); len(results) == 1 && !s.isWrong(&shifted) {
		return results[0]
	}
	return nil
}

// The positions of the two items in a transfer such as (1, 2, 5).
const (
	senderPosition   = 0
	receiverPosition = 1
)

// likenesses lists which numbers of an edited command may have stayed the same, the closest likeness first.
var likenesses = [][]int{
	{senderPosition, receiverPosition},
	{senderPosition},
	{receiverPosition},
}

// followEditedCommands gives each row whose command is gone to an edited form of that command which has no row.
func (s *predictedSet) followEditedCommands(rows []*fileRow) {
	for _, check := range []string{testset.CheckOutcome, testset.CheckValue} {
		for _, samePositions := range likenesses {
			followSimilarCommands(staleRows(rows, check), s.unlistedOf(check), samePositions)
		}

		// A row such as line:12 does not say what its command was. Such rows take the remaining commands in order, but
		// only if there are exactly as many.
		rowsByLine := lists.Filtered(staleRows(rows, check), namesLine)
		if remaining := s.unlistedOf(check); len(remaining) == len(rowsByLine) {
			for i, row := range rowsByLine {
				row.adopt(remaining[i])
			}
		}
	}
}

// followSimilarCommands gives each row to the first result that has no row yet, and whose command has the same numbers
// at some positions as the row's command had.
func followSimilarCommands(rows []*fileRow, results []*predictedResult, samePositions []int) {
	for _, row := range rows {
		isEditedForm := func(result *predictedResult) bool {
			return !result.listed && agreeAt(samePositions, row.written.Target, result.target)
		}
		if found := slices.IndexFunc(results, isEditedForm); found >= 0 {
			row.adopt(results[found])
		}
	}
}

// staleRows returns the rows of one check that are still without a command.
func staleRows(rows []*fileRow, check string) []*fileRow {
	return lists.Filtered(rows, func(row *fileRow) bool { return row.written.Check == check && row.whyStale != "" })
}

// unlistedOf returns the predicted results of one check that have no row.
func (s *predictedSet) unlistedOf(check string) []*predictedResult {
	return lists.Filtered(s.unlisted(), func(result *predictedResult) bool { return result.check == check })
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
