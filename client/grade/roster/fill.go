package roster

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"paxbank/client/grade/identity"
)

// Submission is a submission of the class.
type Submission struct {
	Name     string
	Identity identity.Identity
	// Inferred: the class has stored no identity, and this one is from the name.
	Inferred bool
	Score    string // "" if it has none

	absent    []string // members without a row
	automatic []link   // what its files say, before staff have decided
}

// Attempts says which of a student's attempts counts.
type Attempts string

// The values of Attempts.
const (
	Latest Attempts = "latest"
	First  Attempts = "first"
	Best   Attempts = "best"
)

// Status is what happened to a row, or to a submission that fills none.
type Status string

// The values of Status.
const (
	Filled       Status = "filled"
	Replaced     Status = "replaced"
	Marked       Status = "left as it was"
	NoScore      Status = "no score yet"
	Proposed     Status = "to confirm"
	NotCounted   Status = "does not count"
	NoSubmission Status = "no submission"
	NoRow        Status = "not in the roster"
	Invalid      Status = "cannot be confirmed"
)

// Match is a row with a submission, or one of them alone.
type Match struct {
	Line int // of the row in the export, or 0
	// Row is a text by which staff can name the row, and Student its name.
	Row, Student string
	Submission   string
	Status       Status
	Reason       string
	Score        string
	Before       string // content of the cell
	Late         bool
	// Doubt: the row is filled, but a person should read the reason.
	Doubt bool
	// SiteStatus is the row's status in the site's words, if the download does not show it, as for a draft.
	SiteStatus string
	// Locked: the row has got a score, but the site will not change its grade.
	Locked bool

	// Account is what a file for the student is named after. Participant is their number in Moodle's worksheet, if
	// the assignment is not one for groups.
	Account, Participant string
	// Reachable: a site that gets a file with the ids of the submission gives it to this student, and to nobody for
	// whom another score counts.
	Reachable bool
}

// Scored reports whether the row has got the score of the submission.
func (m *Match) Scored() bool { return m.Status == Filled || m.Status == Replaced }

// Key names the row in every export. Row does not, since blind marking hides it at first.
func (m *Match) Key() string {
	if m.Participant != "" {
		return "Participant " + m.Participant
	}
	return m.Row
}

// reaches reports whether the ids in the download lead to the row of a link that counts, and to no other.
func (m *matcher) reaches(l *link, counted map[int]*link) bool {
	if l.automatic == nil { // only staff know whose it is
		idsAreRows := l.Identity.Site == identity.Canvas && m.has(canvasUser) || l.Identity.Site == identity.Moodle && m.individual
		return !idsAreRows
	}
	leadsHere := false
	for _, own := range l.automatic {
		getsIt := counted[own.row] != nil && counted[own.row].Submission == l.Submission
		if own.strength > proposed && !getsIt {
			return false
		}
		leadsHere = leadsHere || own.row == l.row
	}
	return leadsHere
}

// accountOf returns the account of a row, or else the next best text that names it.
func (m *matcher) accountOf(row int) string {
	for _, is := range []role{account, email, studentID} {
		if column := slices.Index(m.roles, is); column >= 0 && m.rows[row][column] != "" {
			return strings.TrimPrefix(m.rows[row][column], "#")
		}
	}
	return m.designation(row)
}

// participantOf returns the number by which Moodle takes feedback for a row, or "". For groups it takes theirs.
func (m *matcher) participantOf(row int) string {
	column := slices.Index(m.roles, participant)
	if column < 0 || !m.individual || m.has(group) {
		return ""
	}
	if parts := participantCell.FindStringSubmatch(m.rows[row][column]); parts != nil {
		return parts[2]
	}
	return ""
}

// Fill writes the scores, and returns a match for every row and every submission. confirmations are the rows that
// staff have named, by submission. Cells without a certain match keep their content.
func (r *Roster) Fill(submissions []Submission, attempts Attempts, confirmations map[string][]string) (matches []Match) {
	m := newMatcher(r, sortedCopies(submissions))
	byRow, rest := m.linkAll(confirmations)
	counted := map[int]*link{}
	for _, row := range r.students {
		if at := choose(byRow[row], attempts); at >= 0 {
			counted[row] = &byRow[row][at]
		}
	}
	comma, status := r.decimalComma(), r.statusText(counted)
	submittedState := r.submittedState(counted)
	r.unscored = map[int]bool{}
	for _, row := range r.students {
		about := Match{Line: r.lines[row], Row: m.designation(row), Student: m.shownName(row), Status: NoSubmission, Before: r.rows[row][r.score]}
		about.Participant = m.participantOf(row)
		of := func(l *link, is Status) Match {
			match := about
			match.Submission, match.Status, match.Reason, match.Score, match.Late = l.Name, is, l.reason, l.Score, l.Identity.Late
			return match
		}
		r.unscored[row] = true
		if l := counted[row]; l != nil {
			replaceable := slices.Concat(r.Replaceable[about.Row], r.Replaceable[about.Key()])
			match := of(l, r.write(row, l.Score, comma, status, replaceable))
			match.Account, match.Reachable = m.accountOf(row), m.reaches(l, counted)
			match.Doubt = strings.HasSuffix(l.reason, otherName)
			r.addStatus(&match, row, submittedState)
			r.unscored[row] = !match.Scored()
			matches = append(matches, match)
		} else if byRow[row] == nil {
			r.addStatus(&about, row, submittedState)
			matches = append(matches, about)
		}
		for i := range byRow[row] {
			switch l := &byRow[row][i]; {
			case l == counted[row]:
			case l.strength == proposed:
				matches = append(matches, of(l, Proposed))
			default:
				matches = append(matches, of(l, NotCounted))
			}
		}
	}
	return append(matches, rest...)
}

func sortedCopies(submissions []Submission) []*Submission {
	class := make([]*Submission, len(submissions))
	for i, s := range submissions {
		class[i] = &s
	}
	slices.SortFunc(class, func(a, b *Submission) int { return cmp.Compare(a.Name, b.Name) })
	return class
}

// Finder returns a function that finds the submissions of a student by an id, account, address or name. It finds
// none for a member of a team, since a decision about one student must not reach the others.
func (r *Roster) Finder(submissions []Submission, confirmations map[string][]string) func(student string) []string {
	m := newMatcher(r, sortedCopies(submissions))
	byRow, _ := m.linkAll(confirmations)
	rowsOf := map[string][]int{}
	for _, row := range r.students {
		for _, l := range where(byRow[row], func(l link) bool { return l.strength > proposed }) {
			rowsOf[l.Name] = append(rowsOf[l.Name], row)
		}
	}
	return func(student string) []string {
		rows := m.named(student)
		if rows == nil || !m.oneStudent(rows) {
			return nil
		}
		return where(slices.Sorted(maps.Keys(rowsOf)), func(name string) bool {
			return slices.Contains(rowsOf[name], rows[0]) && m.oneStudent(rowsOf[name])
		})
	}
}

// linkAll returns the links of each row, and a match for each submission or confirmation that has no row.
func (m *matcher) linkAll(confirmations map[string][]string) (byRow map[int][]link, rest []Match) {
	found, byOwner := map[string][]link{}, map[string][]link{}
	for _, s := range m.class {
		found[s.Name] = m.match(s)
		s.automatic = found[s.Name]
		texts, decided := confirmations[s.Name]
		if !decided {
			continue
		}
		found[s.Name], s.absent = nil, nil
		for _, text := range texts {
			rows := m.named(text)
			if rows == nil || !m.oneStudent(rows) {
				rest = append(rest, Match{Submission: s.Name, Status: Invalid, Reason: fmt.Sprintf("%d rows have %q", len(rows), text), Score: s.Score})
				continue
			}
			how := confirmed
			if slices.ContainsFunc(s.automatic, func(l link) bool { return l.row == rows[0] && l.strength > proposed }) {
				how = chosen
			}
			found[s.Name] = append(found[s.Name], links(s, rows, how, "confirmed by staff")...)
		}
		if owner := s.Identity.Owner(); owner != "" && !s.Inferred {
			byOwner[owner] = append(byOwner[owner], where(found[s.Name], func(l link) bool { return l.strength == confirmed })...)
		}
	}
	byRow = map[int][]link{}
	for _, s := range m.class {
		texts, decided := confirmations[s.Name]
		all := found[s.Name]
		if others := byOwner[s.Identity.Owner()]; !decided && others != nil {
			var rows []int
			for _, l := range others {
				rows = union(rows, []int{l.row})
			}
			all = links(s, rows, confirmed, "confirmed by staff for another attempt")
		}
		for _, l := range all {
			byRow[l.row] = append(byRow[l.row], l)
		}
		none := Match{Submission: s.Name, Status: NoRow, Score: s.Score, Late: s.Identity.Late}
		switch {
		case decided && len(texts) == 0:
			none.Status, none.Reason = NotCounted, "left out by staff"
			rest = append(rest, none)
		case !decided && all == nil:
			rest = append(rest, none)
		default:
			for _, none.Reason = range s.absent {
				rest = append(rest, none)
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(confirmations)) {
		if _, exists := found[name]; !exists {
			rest = append(rest, Match{Submission: name, Status: Invalid, Reason: "the class has no such submission"})
		}
	}
	return byRow, rest
}

// choose returns the place of the link that counts for a row, or -1. It gives the others their reasons, and turns
// those into proposals among which it cannot choose.
func choose(all []link, attempts Attempts) int {
	strongest := proposed
	for _, l := range all {
		strongest = max(strongest, l.strength)
	}
	var rivals []int
	for i := range all {
		if all[i].strength == strongest && strongest > proposed {
			rivals = append(rivals, i)
		}
	}
	if rivals == nil {
		return -1
	}
	winner, why := rivals[0], ""
	if len(rivals) > 1 {
		winner, why = chooseAttempt(all, rivals, attempts)
	}
	for i := range all {
		switch l := &all[i]; {
		case i == winner && why != "":
			l.reason += "; " + why
		case i == winner:
		case winner < 0 && l.strength == strongest:
			l.strength, l.reason = proposed, why
		case l.strength == strongest:
			l.reason = "another attempt is " + why
		case l.strength > proposed && strongest >= confirmed:
			l.reason = "staff have confirmed " + all[rivals[0]].Name
		default:
			l.strength, l.reason = proposed, l.reason+", but the row has "+all[rivals[0]].Name
		}
	}
	return winner
}

// chooseAttempt chooses among several submissions of a row, or returns -1 and why it cannot.
func chooseAttempt(all []link, rivals []int, attempts Attempts) (winner int, why string) {
	owner := all[rivals[0]].Identity.Owner()
	for _, i := range rivals {
		// Two files of no site with one name are more likely two students than two attempts.
		hasID := all[i].strength > byID || all[i].strength == byID && all[i].Identity.Site != ""
		if !hasID && (owner == "" || all[i].Identity.Owner() != owner) {
			return -1, "several submissions fit this row"
		}
	}
	better := func(a, b *link) int { return identity.Order(&a.Identity, &b.Identity) }
	switch attempts {
	case First:
		better = func(a, b *link) int { return identity.Order(&b.Identity, &a.Identity) }
	case Best: // one without a score may turn out best
		better = func(a, b *link) int {
			x, hasX := points(a.Score)
			y, hasY := points(b.Score)
			switch {
			case !hasX && hasY:
				return 1
			case hasX && !hasY:
				return -1
			}
			return cmp.Or(cmp.Compare(x, y), identity.Order(&a.Identity, &b.Identity), cmp.Compare(a.Name, b.Name))
		}
	}
	for _, i := range rivals {
		if !slices.ContainsFunc(rivals, func(j int) bool { return j != i && better(&all[i], &all[j]) <= 0 }) {
			return i, fmt.Sprintf("the %s of %d", cmp.Or(attempts, Latest), len(rivals))
		}
	}
	return -1, "the student has several attempts, and their order is not known"
}
