package roster

import (
	"slices"
	"strings"
	"unicode"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/identity"
)

// role is what a column says about a student. Its text names it in a reason.
type role string

const (
	unknown      role = ""
	canvasUser   role = "Canvas user id"
	participant  role = "Moodle participant"
	submissionID role = "Gradescope submission id"
	studentID    role = "student id"
	account      role = "account"
	email        role = "e-mail address"
	fullName     role = "name"
	firstName    role = "first name"
	lastName     role = "last name"
	group        role = "group"
)

// titles are the headings of the sites' exports in English, without blanks. In other languages, the places and
// the content of the columns tell.
var titles = map[role][]string{
	submissionID: {"submissionid"},
	studentID:    {"sid", "studentid", "sisuserid", "orgdefinedid", "idnumber", "studentnumber"},
	account:      {"username", "login", "sisloginid", "account"},
	email:        {"email", "emailaddress"},
	fullName:     {"name", "student", "fullname", "studentname"},
	firstName:    {"firstname", "givenname"},
	lastName:     {"lastname", "surname", "familyname"},
	group:        {"group", "team", "groupname", "teamname"},
}

func roleOf(heading string) role {
	for is, all := range titles {
		if slices.Contains(all, squashed(heading)) {
			return is
		}
	}
	return unknown
}

var (
	address          = regexp.MustCompile(`^[^@\s]+@[^@\s]+\.[^@\s]+$`)
	participantCell  = regexp.MustCompile(`^(\D*?)\s*(\d+)$`)
	canvasColumn     = regexp.MustCompile(`.\(\d+\)$`)
	blackboardColumn = regexp.MustCompile(`\] ?\| ?\d+$|\[Total Pts:`)
	timestamp        = regexp.MustCompile(`^1\d{9}$`)
)

// recognise finds the site and the roles of the columns.
func (r *Roster) recognise() {
	header := r.rows[r.header]
	r.roles = make([]role, len(header))
	for i, text := range header {
		if r.roles[i] = roleOf(text); r.roles[i] == unknown && r.all(i, address.MatchString) && !r.has(email) && !r.hasTitle(email) {
			r.roles[i] = email
		}
	}
	last := len(header) - 1
	id := slices.IndexFunc(header, func(text string) bool { return heading(text) == "id" })
	places := []int{0, max(r.key, 0), max(slices.Index(header, "Identifier"), 0)}
	worksheet := slices.IndexFunc(places, r.hasParticipants)
	switch {
	case worksheet >= 0:
		at := places[worksheet]
		r.site, r.roles[at] = identity.Moodle, participant
		// The name follows, unless marking is anonymous. Then the status does, which fits no name in the download.
		if at < last && heading(header[at+1]) != "status" {
			r.assume(at+1, fullName)
		}
	case last > 0 && r.all(last, func(text string) bool { return text == "#" }):
		r.site = identity.Brightspace
		r.assumeNames(r.afterKeys(), lastName, firstName)
	case slices.ContainsFunc(header, blackboardColumn.MatchString):
		r.site = identity.Blackboard
		r.assumeNames(0, lastName, firstName)
		r.assume(2, account)
	case r.isCanvas(id):
		r.site = identity.Canvas
		if id < 0 { // translated
			id = 1
		}
		if r.roles[id] = canvasUser; id == 1 {
			r.assume(0, fullName)
		}
	case r.has(submissionID):
		r.site = identity.Gradescope
	case last > 1 && r.all(last, timestamp.MatchString): // the gradebook ends with the time of the export
		r.site = identity.Moodle
		r.assumeNames(0, firstName, lastName)
	}
	// In German and French, Name or Nom stands beside the first name.
	if at := slices.Index(r.roles, fullName); at >= 0 && r.has(firstName) && !r.has(lastName) {
		r.roles[at] = lastName
	}
}

func (r *Roster) has(is role) bool { return slices.Contains(r.roles, is) }

func (r *Roster) hasTitle(is role) bool {
	return slices.ContainsFunc(r.rows[r.header], func(text string) bool { return roleOf(text) == is })
}

// assume gives a column the role that it has in the site's layout, unless headings say otherwise.
func (r *Roster) assume(column int, is role) {
	if column < len(r.roles) && r.roles[column] == unknown && !r.has(is) && !r.looksLikeScores(column) {
		r.roles[column] = is
	}
}

func (r *Roster) assumeNames(column int, a, b role) {
	isText := func(text string) bool { return !isNumber(text) && !address.MatchString(text) }
	if column+1 < len(r.roles) && r.all(column, isText) && r.all(column+1, isText) && r.roles[column+1] == unknown {
		if r.roles[column] == fullName {
			r.roles[column] = unknown
		}
		r.assume(column, a)
		r.assume(column+1, b)
	}
}

// looksLikeScores reports whether a column is empty or has a site's heading for scores.
func (r *Roster) looksLikeScores(column int) bool {
	text := r.rows[r.header][column]
	return r.variety(column) == 0 || blackboardColumn.MatchString(text) || strings.HasSuffix(text, ">")
}

// afterKeys returns the first column of Brightspace's export whose values do not begin with #.
func (r *Roster) afterKeys() (column int) {
	for column < len(r.roles) && (r.roles[column] == studentID || r.roles[column] == account || r.all(column, func(text string) bool { return text[0] == '#' })) {
		column++
	}
	return column
}

// variety returns the number of different values in a column.
func (r *Roster) variety(column int) int {
	values := map[string]bool{"": true}
	for _, row := range r.body() {
		values[row[column]] = true
	}
	return len(values) - 1
}

// hasParticipants reports whether a column has Moodle's "Participant 12", in any language. Accounts such as s12
// and numbers such as UB0012 have no such word.
func (r *Roster) hasParticipants(column int) bool {
	word := ""
	hasForm := r.all(column, func(text string) bool {
		m := participantCell.FindStringSubmatch(text)
		if m == nil || word != "" && word != m[1] {
			return false
		}
		word = m[1]
		isForeign := strings.ContainsFunc(word, func(c rune) bool { return c > unicode.MaxASCII })
		isCapitalised := len(word) > 3 && word != strings.ToLower(word) && word != strings.ToUpper(word)
		return isForeign || isCapitalised || strings.EqualFold(word, "participant")
	})
	isDistinct := r.variety(column) == len(where(r.body(), func(row []string) bool { return row[column] != "" })) // unlike Team 1
	return hasForm && isDistinct && r.roles[column] == unknown && !strings.EqualFold(word, "student")
}

// isCanvas recognises Canvas's export by its own columns, or by the row of possible points below the header.
func (r *Roster) isCanvas(id int) bool {
	header := r.rows[r.header]
	hasSIS := slices.ContainsFunc(header, func(text string) bool { return strings.HasPrefix(heading(text), "sis ") })
	hasAssignment := slices.ContainsFunc(header, canvasColumn.MatchString)
	if id >= 0 {
		return hasSIS || hasAssignment && (r.variety(id) == 0 || r.all(id, isNumber))
	}
	return hasAssignment && len(header) > 2 && len(r.body()) > 0 && r.body()[0][1] == "" && r.all(1, isNumber)
}

// trustKey takes back the roles that were assumed for Blackboard's layout, if the download's accounts are in the key
// column and not where the layout has them.
func (r *Roster) trustKey(accounts map[string]bool) {
	at := slices.Index(r.roles, account)
	count := func(column int) int {
		return len(where(r.body(), func(row []string) bool { return accounts[idOf(row[column])] }))
	}
	if !r.keyNamed || at < 0 || roleOf(r.rows[r.header][at]) == account || 2*count(at) >= count(r.key) {
		return
	}
	for i, text := range r.rows[r.header] {
		if r.roles[i] != email {
			r.roles[i] = roleOf(text)
		}
	}
}

// findStudents leaves out rows such as Canvas's possible points, and reads the column's maximum from there.
func (r *Roster) findStudents() {
	id := slices.Index(r.roles, canvasUser)
	for i := r.header + 1; i < len(r.rows); i++ {
		row := r.rows[i]
		isPoints := normalize(row[0]) == "points possible" || id >= 0 && row[id] == "" && len(r.students) == 0
		if !isPoints {
			r.students = append(r.students, i)
		} else if _, ok := points(row[r.score]); ok {
			r.Max = row[r.score]
		}
	}
}
