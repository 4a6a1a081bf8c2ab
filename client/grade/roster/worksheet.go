package roster

import (
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// worksheet has the columns that only Moodle's grading worksheet has. One that is missing is -1. In another language
// than English, their order and content tell which they are.
type worksheet struct {
	status, changeable    int
	submittedAt, gradedAt int
}

const (
	never = "-" // in a column of times
	// submitted is the usual state. The others are no submission, a draft and a reopened attempt.
	submitted = "Submitted for grading"
	states    = 4
)

var (
	dateAndTime = regexp.MustCompile(`^\PN{0,30}(\pN+\PN{1,20}){2,}\pN+\PN{0,10}$`)
	duration    = regexp.MustCompile(`^\PN*\pN{1,3}\PN+(\pN{1,3}\PN+)?$`) // such as "2 days 3 hours late"
	no          = regexp.MustCompile(`(?i)^[nн]\pL{1,3}$`)                // in most European languages
)

func hasBrackets(text string) bool { return strings.ContainsAny(text, "(（") }

// findWorksheet finds the columns of Moodle's worksheet. Another table has none.
func (r *Roster) findWorksheet() worksheet {
	w := worksheet{-1, -1, -1, -1}
	if !r.has(participant) {
		return w
	}
	titled := func(title string) int {
		return slices.IndexFunc(r.rows[r.header], func(text string) bool { return heading(text) == title })
	}
	w.status, w.changeable = titled("status"), titled("grade can be changed")
	w.submittedAt, w.gradedAt = titled("last modified (submission)"), titled("last modified (grade)")
	isTranslated := w.gradedAt < 0 && w.submittedAt < 0
	if times := r.timeColumns(); isTranslated && times != nil {
		w.changeable, w.gradedAt = times[0]-1, times[0]
		if len(times) > 1 {
			w.submittedAt, w.gradedAt = times[0], times[1]
		}
	}
	for column := 0; w.status < 0 && w.submittedAt >= 0 && column < r.score; column++ {
		if r.hasStates(column, w.submittedAt) {
			w.status = column
		}
	}
	return w
}

// timeColumns returns the columns after the scores that have a time in every row. Comments and online texts may look
// like that too, so headings of the form "Last modified (grade)" are preferred.
func (r *Roster) timeColumns() (found []int) {
	for column := r.score + 1; column < len(r.roles); column++ {
		hasNoTime := func(row []string) bool { return row[column] != never && !dateAndTime.MatchString(row[column]) }
		if !slices.ContainsFunc(r.body(), hasNoTime) {
			found = append(found, column)
		}
	}
	if preferred := where(found, func(i int) bool { return hasBrackets(r.rows[r.header][i]) }); len(preferred) > 1 {
		return preferred
	}
	return found
}

// splitStatus returns the state with which a status begins, and the detail after it. Lateness comes first.
func splitStatus(status string) (state, detail string) {
	state, rest, _ := strings.Cut(status, " - ")
	detail, _, _ = strings.Cut(rest, " - ")
	return state, detail
}

// hasStates reports whether a column has a few texts, each of which tells whether a student has handed in.
func (r *Roster) hasStates(column, submittedAt int) bool {
	handedIn := map[string]bool{}
	for _, row := range r.body() {
		state, _ := splitStatus(row[column])
		has := row[submittedAt] != never
		if other, seen := handedIn[state]; state == "" || seen && other != has {
			return false
		}
		handedIn[state] = has
	}
	mayNameStudents := len(handedIn) == len(r.body()) && r.roles[column] != unknown
	return len(handedIn) <= states && !mayNameStudents
}

// cell returns "" for a column that is missing.
func (r *Roster) cell(row, column int) string {
	if column < 0 {
		return ""
	}
	return r.rows[row][column]
}

// submittedState returns "Submitted for grading" in the worksheet's language: the state that most of the graded
// submissions have, apart from "Draft (not submitted)".
func (r *Roster) submittedState(counted map[int]*link) string {
	if heading(r.Column) == "grade" {
		return submitted
	}
	usual, counts := "", map[string]int{}
	for _, row := range r.students {
		state, _ := splitStatus(r.cell(row, r.worksheet.status))
		if counted[row] == nil || hasBrackets(state) || r.cell(row, r.worksheet.submittedAt) == never {
			continue
		}
		counts[state]++
		if counts[state] > counts[usual] {
			usual = state
		}
	}
	return usual
}

// addStatus adds what the worksheet says of a row. The download shows none of it: it has drafts like any other
// submission, and lacks the students whose attempt was reopened.
func (r *Roster) addStatus(m *Match, row int, submittedState string) {
	status := r.cell(row, r.worksheet.status)
	state, detail := splitStatus(status)
	if m.Status == NoSubmission {
		if at := r.cell(row, r.worksheet.submittedAt); at != "" && at != never {
			m.SiteStatus = status
		}
		return
	}
	if state != submittedState {
		m.SiteStatus = status
	}
	// A reopened attempt is called late if the teacher has reopened it after the deadline.
	timeIsStudents := state == submittedState || hasBrackets(state)
	m.Late = m.Late || timeIsStudents && duration.MatchString(detail)
	m.Locked = m.Scored() && no.MatchString(r.cell(row, r.worksheet.changeable))
}

// LacksGradingTime reports that Moodle will refuse the upload, since the worksheet has lost a column.
func (r *Roster) LacksGradingTime() bool {
	return r.has(participant) && !r.Added && r.worksheet.gradedAt < 0
}
