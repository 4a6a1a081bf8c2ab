package roster

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/identity"
)

// noGrade matches what sites write into a cell that waits for its score.
var noGrade = regexp.MustCompile(`(?i)^(-?|needs (grading|marking)|in progress|ready to post)$`)

// statusText returns Blackboard's "Needs Grading" in another language: a text that it has for most students who have
// handed in. Otherwise it returns "".
func (r *Roster) statusText(counted map[int]*link) string {
	if r.site != identity.Blackboard || strings.Contains(r.Column, "[Total Pts") {
		return ""
	}
	counts := map[string]int{}
	for _, row := range r.students {
		if text := r.rows[row][r.score]; counted[row] != nil {
			counts[text]++
		}
	}
	for text, n := range counts {
		_, isScore := points(text)
		isCommon := n > 1 && 2*n > len(counted)
		if isCommon && !isScore && len(text) > len("N/A") {
			return text
		}
	}
	return ""
}

// unposted matches Blackboard's status with a score that students do not see yet, as in "Ready to Post(40.00)".
var unposted = regexp.MustCompile(`^([^()]+?) ?\(([^()]+)\)$`)

// exempt matches a status that takes a student out of the assignment, whatever score it has.
var exempt = regexp.MustCompile(`(?i)^ex`)

// scoreIn returns the score that a cell has, posted or not, or else the whole cell.
func (r *Roster) scoreIn(cell string) string {
	m := unposted.FindStringSubmatch(cell)
	if m == nil {
		return cell
	}
	_, isScore := points(m[2])
	isStatus := noGrade.MatchString(m[1]) || r.site == identity.Blackboard && !exempt.MatchString(m[1])
	if isScore && isStatus {
		return m[2]
	}
	return cell
}

// Shows reports whether a cell has a score, in whatever form the site writes it.
func (r *Roster) Shows(cell, score string) bool {
	have, isNumber := points(r.scoreIn(cell))
	want, isScore := points(score)
	return isNumber && isScore && have == want
}

// write fills a cell, unless it has a mark such as EX, or another number than those that may be replaced.
func (r *Roster) write(row int, score string, comma bool, status string, replaceable []string) Status {
	before := r.rows[row][r.score]
	_, hasNumber := points(r.scoreIn(before))
	isEmpty := noGrade.MatchString(before)
	isSame := r.Shows(before, score)
	mayBeReplaced := slices.ContainsFunc(replaceable, func(number string) bool { return r.Shows(before, number) })
	switch {
	case !hasNumber && !isEmpty && before != status:
		return Marked
	case score == "":
		return NoScore
	case hasNumber && !isSame && !mayBeReplaced:
		return Marked
	}

	r.rows[row][r.score] = score
	if comma {
		r.rows[row][r.score] = strings.Replace(score, ".", ",", 1)
	}
	if isSame || isEmpty {
		return Filled
	}
	return Replaced
}

// NumberIn returns the number that a cell has, or "".
func (r *Roster) NumberIn(cell string) string {
	number := r.scoreIn(cell)
	if _, isNumber := points(number); !isNumber {
		return ""
	}
	return number
}
