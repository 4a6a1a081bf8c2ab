package expectfile

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/client/support/lists"
)

// A row such as `1,value,(1)#2,7` names its command by counting. If the user inserts another (1) above it, the row
// stands for (1)#3. This file moves such rows, so that their points and notes stay with their commands.

// maxRepeatShift is how many equal commands one edit may have inserted or deleted.
const maxRepeatShift = 20

// repeatOf splits the target (1)#2 into (1) and 2. The count is 0 for a target without one.
func repeatOf(row *fileRow) (command string, count int) {
	command, digits, _ := strings.Cut(row.written.Target, "#")
	count, _ = strconv.Atoi(digits)
	return command, count
}

func countOf(row *fileRow) int {
	_, count := repeatOf(row)
	return count
}

// followShiftedRepeats mends the rows of each repeated command.
func (s *predictedSet) followShiftedRepeats(rows []*fileRow) {
	byCommand := map[resultKey][]*fileRow{}
	for _, row := range rows {
		if command, count := repeatOf(row); count > 0 && row.written.Expected != "" {
			key := resultKey{row.written.Check, command}
			byCommand[key] = append(byCommand[key], row)
		}
	}
	for _, repeats := range byCommand { // in any order, since they share no result
		slices.SortStableFunc(repeats, func(a, b *fileRow) int { return cmp.Compare(countOf(a), countOf(b)) })
		s.shiftRepeats(repeats)
	}
}

// shiftRepeats moves the rows of one command, from the first that misfits, by the smallest count with which all are
// right. A single wrong row may fit another count by chance, so it only gets a remark.
func (s *predictedSet) shiftRepeats(rows []*fileRow) {
	first := slices.IndexFunc(rows, func(row *fileRow) bool { return row.whyStale != "" || s.isWrong(&row.written) })
	if first < 0 {
		return
	}
	shifting := rows[first:]

	for distance := 1; distance <= maxRepeatShift; distance++ {
		for _, shift := range []int{distance, -distance} {
			overtakes := first > 0 && countOf(rows[first])+shift <= countOf(rows[first-1])
			if overtakes || !lists.All(shifting, func(row *fileRow) bool { return s.repeatAfterShift(row, shift) != nil }) {
				continue
			}

			if row := shifting[0]; len(shifting) == 1 && row.whyStale == "" {
				row.doubt = fmt.Sprintf(". Please check: %s has the old result", s.repeatAfterShift(row, shift).target)
				return
			}
			for _, row := range shifting {
				row.adopt(s.repeatAfterShift(row, shift))
				row.newExpected = row.written.Expected // it holds, and may be a range
			}
			return
		}
	}
}

// repeatAfterShift returns the predicted result of a row's command with another count, or nil unless it meets the row.
func (s *predictedSet) repeatAfterShift(row *fileRow, shift int) *predictedResult {
	command, count := repeatOf(row)
	result := s.byKey[resultKey{row.written.Check, fmt.Sprintf("%s#%d", command, count+shift)}]
	if result == nil || !result.mayMeet(&row.written) {
		return nil
	}
	return result
}
