package roster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/identity"
)

// strength is the kind of evidence for a match.
type strength int

const (
	proposed strength = iota // a person has to confirm it
	byName
	byID
	confirmed // by staff
	chosen    // by staff, among a student's attempts
)

// link says that a submission belongs, or may belong, to a row.
type link struct {
	*Submission
	row int
	strength
	reason string
}

func links(s *Submission, rows []int, how strength, reason string) (all []link) {
	for _, row := range rows {
		all = append(all, link{s, row, how, reason})
	}
	return all
}

func certain(all []link) bool {
	return slices.ContainsFunc(all, func(l link) bool { return l.strength > proposed })
}

// matcher finds the rows of submissions. What one name cannot show, it takes from the class as a whole.
type matcher struct {
	*people
	class []*Submission
	// teams has the rows by the name of their group, if the submissions are those of groups.
	teams      index
	teamColumn int
	// individual: Moodle's numbers are those of participants. sharesKey: the open key has a site's ids.
	individual bool
	sharesKey  map[identity.Site]bool
	plain      plainNames
	// assignment is the start of Blackboard's names, where no receipt has shown it.
	assignment affixes
}

func newMatcher(r *Roster, class []*Submission) *matcher {
	var labels []string
	accounts := map[string]bool{}
	for _, s := range class {
		s.inferSite(r)
		accounts[idOf(s.Identity.Account)] = s.Identity.Account != ""
		labels = append(labels, s.label())
		for _, member := range s.Identity.Members {
			labels = append(labels, member.Name)
		}
	}
	labels = slices.Compact(slices.Sorted(slices.Values(labels)))
	r.trustKey(accounts)
	m := &matcher{people: newPeople(r, labels), class: class, sharesKey: map[identity.Site]bool{}}
	m.findTeams(labels)
	var unsplit []string
	agree, differ, moodleLabels := 0, 0, map[string]int{}
	for _, s := range class {
		id := &s.Identity
		fits := func(row int) bool { return m.agrees(id.Name, row) }
		if slices.ContainsFunc(m.withID(m.openKey(), cmp.Or(id.Account, id.ID.Value)), fits) {
			m.sharesKey[id.Site] = true
		}
		if unsplit = append(unsplit, id.Unsplit); id.Site != identity.Moodle {
			continue
		}
		moodleLabels[id.Name]++
		if rows := m.withID(slices.Index(m.roles, participant), id.ID.Value); slices.ContainsFunc(rows, fits) {
			agree++
		} else if rows != nil {
			differ++
		}
	}
	anonymous := len(moodleLabels) == 1 && agree+differ > 1
	m.individual = m.teams == nil && (agree > differ || anonymous)
	m.assignment = findAffixes(unsplit, func(text string) bool { rows, _ := m.withAccount(m.accountColumns(), text); return rows != nil })
	m.readPlainNames()
	return m
}

var nameAndNumber = regexp.MustCompile(`^([^_]+)_(\d+)$`)

// inferSite reads NAME_NUMBER as a site's name: in a class without identities, and beside Moodle's worksheet.
func (s *Submission) inferSite(r *Roster) {
	m := nameAndNumber.FindStringSubmatch(s.Name)
	if m == nil || s.Identity.Site != "" || !s.Inferred && !r.has(participant) {
		return
	}
	s.Inferred, s.Identity.Name = true, m[1]
	if r.has(participant) || m[1] != strings.ToLower(m[1]) || strings.Contains(m[1], " ") {
		s.Identity.Site, s.Identity.ID = identity.Moodle, identity.ID{Of: identity.MoodleEntry, Value: m[2]}
	} else {
		s.Identity.Site, s.Identity.ID = identity.Canvas, identity.ID{Of: identity.CanvasUser, Value: m[2]}
	}
}

// mayBePlain reports whether the name has only the form NAME_NUMBER to show that it is a site's.
func (s *Submission) mayBePlain() bool {
	return s.Identity.Site == "" || s.Identity.Unconfirmed || s.Inferred && nameAndNumber.MatchString(s.Name) && s.Identity.Site != identity.Gradescope
}

// label returns the name of the student or group.
func (s *Submission) label() string {
	if s.Identity.Site == "" {
		return s.whole()
	}
	return cmp.Or(s.Identity.Name, s.Identity.Account)
}

// teamNames returns what the submission's group may be called. Brightspace may add who has uploaded it.
func (s *Submission) teamNames() []string {
	before, _, _ := strings.Cut(s.label(), " - ")
	return []string{s.label(), moodleEscapes.Replace(s.label()), s.Identity.Account, before}
}

// moodleEscapes undoes what Moodle does to a group's name in a download: it escapes it for HTML, and then drops the &.
var moodleEscapes = strings.NewReplacer("amp;", "&", "lt;", "<", "gt;", ">", "quot;", `"`, "#039;", "'", "#39;", "'")

// findTeams finds a column of groups that has more of the download's names than the students' names have. In another
// language than English, only a site's download is trusted to show which column that is.
func (m *matcher) findTeams(labels []string) {
	most := len(where(labels, func(label string) bool { return m.byLetters[letters(label)] != nil }))
	if m.has(participant) && m.has(group) { // Moodle's worksheet has the column only if teams hand in
		most = 0
	}
	fromSite := slices.ContainsFunc(m.class, func(s *Submission) bool { return s.Identity.Name != "" })
	hasNames := len(m.byName) > 0 || m.has(participant)
	labelOf := map[string]string{}
	for _, s := range m.class {
		for _, name := range s.teamNames() {
			labelOf[squashed(name)] = s.label()
		}
	}
	for column, is := range m.roles {
		mayBeGroups := is == unknown && fromSite && hasNames && column != m.score && !m.all(column, isPoints)
		if is != group && !mayBeGroups {
			continue
		}
		teams, found := index{}, map[string]bool{}
		for _, row := range m.students {
			teams.add(squashed(m.rows[row][column]), row)
		}
		for name := range teams {
			if label, ok := labelOf[name]; ok {
				found[label] = true
			}
		}
		// An account's column in another language has each value once.
		if len(found) > most && (is == group || m.has(participant) || len(teams) < len(m.students)) {
			m.teams, m.teamColumn, most = teams, column, len(found)
		}
	}
}

func isPoints(text string) bool { _, ok := points(text); return ok && strings.ContainsAny(text, ".,") }

// match returns the rows of a submission: the certain ones or, if there are none, those to propose.
func (m *matcher) match(s *Submission) []link {
	id := &s.Identity
	if team := m.team(s); team != nil {
		return team
	}
	var found []link
	switch {
	case id.Site == "":
		return m.byPlainName(s)
	case id.Site == identity.Gradescope:
		found = m.bySubmitters(s)
	case id.Site == identity.Blackboard:
		found = m.byAccount(s)
	default:
		found = m.byNumber(s)
	}
	if certain(found) {
		return found
	}
	if rows := m.withID(m.key, s.Name); len(rows) == 1 {
		return links(s, rows, byID, "the key is the name of the submission")
	}
	if s.mayBePlain() && m.siteColumn(id.ID.Of) < 0 {
		if plain := m.byPlainName(s); certain(plain) {
			return plain
		}
	}
	if found == nil {
		found = links(s, m.similar(id.Name), proposed, "the names are alike, but no id is the same")
	}
	return found
}

func (m *matcher) team(s *Submission) []link {
	for _, name := range s.teamNames() {
		rows := m.teams[squashed(name)]
		if rows == nil {
			continue
		}
		groupOf := func(row int) string { return normalize(m.rows[row][m.teamColumn]) }
		if exact := where(rows, func(row int) bool { return groupOf(row) == normalize(name) }); exact != nil {
			rows = exact
		}
		if slices.ContainsFunc(rows, func(row int) bool { return groupOf(row) != groupOf(rows[0]) }) {
			return links(s, rows, proposed, "several groups have a name like that")
		}
		return links(s, rows, byName, "member of the group "+m.rows[rows[0]][m.teamColumn])
	}
	return nil
}

// siteColumn returns the column with ids of a kind, or -1.
func (m *matcher) siteColumn(kind identity.Kind) int {
	is, ok := map[identity.Kind]role{identity.CanvasUser: canvasUser, identity.MoodleEntry: participant, identity.GradescopeSubmission: submissionID}[kind]
	if !ok {
		return -1
	}
	return slices.Index(m.roles, is)
}

// byNumber matches the id in a name of Canvas, Moodle or Brightspace, or the name if the export has no such ids.
func (m *matcher) byNumber(s *Submission) []link {
	id := &s.Identity
	column := m.siteColumn(id.ID.Of)
	stated := column >= 0
	if !stated && m.sharesKey[id.Site] && (m.site == "" || m.site == id.Site) {
		column = m.openKey()
	}
	if column < 0 {
		if found := m.byWholeName(s, id.Name); found != nil {
			return found
		}
		// Canvas's leeann is made from the name, and may be the account of another student.
		if rows, whole := m.withAccount(m.accountColumns(), id.Name); len(rows) == 1 && whole && id.Site != identity.Canvas {
			return links(s, rows, byName, "account "+id.Name)
		} else if rows != nil {
			return links(s, rows, proposed, "the name is like the account")
		}
		return links(s, m.withID(m.key, id.ID.Value), proposed, "the numbers are equal, but may be ids of different things")
	}
	rows, what := m.withID(column, id.ID.Value), fmt.Sprintf("%s %s", cmp.Or(string(m.roles[column]), m.rows[m.header][column]), id.ID.Value)
	switch {
	case rows == nil:
		return nil
	case !m.oneStudent(rows):
		return links(s, rows, proposed, "several rows have "+what)
	case m.teams != nil && id.Site != identity.Canvas && (m.name[rows[0]] == "" || !m.agrees(id.Name, rows[0])):
		return nil // the number is that of a group
	case m.agrees(id.Name, rows[0]), stated && squashed(id.Name+id.ID.Value) == squashed(m.rows[rows[0]][column]):
		return links(s, rows, byID, what)
	case m.namesAnother(id.Name, rows[0]):
		return links(s, union(rows, m.similar(id.Name)), proposed, what+" and the name are those of different rows")
	case stated && (id.Site == identity.Canvas && !id.Unconfirmed || id.Site == identity.Moodle && m.individual):
		return links(s, rows, byID, what+otherName)
	}
	return links(s, rows, proposed, what+" is in the name, but "+id.Name+" may be a group or another student")
}

// otherName ends the reason of a match that staff should look at: Canvas names a team's files after the group,
// with the id of one member.
const otherName = ", under another name; if that is a team's, name its members"

// byWholeName matches a name, where the download and the export share no id.
func (m *matcher) byWholeName(s *Submission, name string) []link {
	rows := m.byName[nameOf(name)]
	if s.Identity.Site == identity.Canvas {
		rows = m.byCanvasName[squashed(name)]
	}
	if len(rows) > 1 && !m.oneStudent(rows) {
		return links(s, rows, proposed, "several rows have this name")
	}
	return links(s, rows, byName, "the name, which is unique on both sides")
}

// byAccount matches Blackboard's account.
func (m *matcher) byAccount(s *Submission) []link {
	id, columns := &s.Identity, m.accountColumns()
	name := id.Account
	if name == "" {
		var possible []int
		if name, possible = m.split(s, columns); name == "" {
			return links(s, possible, proposed, "the name does not show where the account begins")
		}
	}
	rows, whole := m.withAccount(columns, name)
	switch {
	case rows == nil && !m.has(account) && !m.sharesKey[id.Site]:
		return m.byWholeName(s, id.Name)
	case rows == nil:
		return nil
	case !m.oneStudent(rows):
		return links(s, rows, proposed, "several rows have the account "+name)
	case !whole && !m.agrees(id.Name, rows[0]):
		return links(s, rows, proposed, "the address begins with the account, but the names differ")
	}
	return links(s, rows, byID, "account "+name)
}

// split returns the account in Blackboard's ASSIGNMENT_ACCOUNT if the class shows it, or else the possible rows.
func (m *matcher) split(s *Submission, columns []int) (account string, possible []int) {
	text := s.Identity.Unsplit
	if !strings.Contains(text, "_") { // only the end of the account was stored
		possible = where(m.students, func(row int) bool {
			return slices.ContainsFunc(columns, func(i int) bool {
				local, _, _ := strings.Cut(strings.ToLower(m.rows[row][i]), "@")
				return strings.HasSuffix(local, "_"+strings.ToLower(text))
			})
		})
		if possible == nil {
			return text, nil
		}
		rows, _ := m.withAccount(columns, text)
		return "", union(possible, rows)
	}
	for i, c := range text {
		if c != '_' {
			continue
		}
		if m.extends(heading(m.Column), heading(text[:i])) {
			return text[i+1:], nil
		}
		rows, _ := m.withAccount(columns, text[i+1:])
		possible = union(possible, rows)
	}
	return m.assignment.strip(text), possible
}

// bySubmitters matches each member that Gradescope lists, and the rows that have the id of the submission.
func (m *matcher) bySubmitters(s *Submission) (found []link) {
	id := &s.Identity
	column := m.siteColumn(id.ID.Of)
	if column < 0 && len(id.Members) == 0 && m.site == "" {
		column = m.openKey()
	}
	found = links(s, m.withID(column, id.ID.Value), byID, "Gradescope submission "+id.ID.Value)
	for _, member := range id.Members {
		all := m.byMember(s, member)
		isFound := func(l link) bool {
			return slices.ContainsFunc(found, func(other link) bool { return other.row == l.row && other.strength > proposed })
		}
		if !certain(all) && slices.ContainsFunc(all, isFound) {
			continue
		}
		if found = append(found, where(all, func(l link) bool { return !isFound(l) })...); all == nil {
			s.absent = append(s.absent, member.String())
		}
	}
	if len(found) >= len(id.Members) {
		s.absent = nil
	}
	return found
}

func (m *matcher) byMember(s *Submission, member identity.Person) []link {
	numbers := m.columnsOf(studentID)
	if numbers == nil && m.openKey() >= 0 {
		numbers = []int{m.key}
	}
	var bySID []int
	for _, column := range numbers {
		bySID = union(bySID, where(m.withID(column, member.ID.Value), func(row int) bool { return m.roles[column] == studentID || m.agrees(member.Name, row) }))
	}
	byAddress, whole := m.withAccount(m.accountColumns(), member.Email)
	if !whole {
		byAddress = where(byAddress, func(row int) bool { return bySID == nil && m.agrees(member.Name, row) })
	}
	rows, what := where(bySID, func(row int) bool { return slices.Contains(byAddress, row) }), "student id and address of a submitter"
	switch {
	case rows != nil:
	case bySID != nil && byAddress != nil:
		return links(s, union(bySID, byAddress), proposed, "the student id and the address of a submitter are in different rows")
	case byAddress != nil:
		rows, what = byAddress, "submitter "+member.Email
	case bySID != nil && m.namesAnother(member.Name, bySID[0]) && len(bySID) == 1:
		return links(s, union(bySID, m.similar(member.Name)), proposed, "the student id and the name of a submitter are in different rows")
	case bySID != nil:
		rows, what = bySID, "student id "+member.ID.Value
	case member.ID.Value != "" && m.has(studentID), member.Email != "" && m.has(email), m.has(submissionID):
		return links(s, m.similar(member.Name), proposed, "the names are alike, but no id is the same")
	default:
		return m.byWholeName(s, member.Name)
	}
	if !m.oneStudent(rows) {
		return links(s, rows, proposed, "several rows have the "+what)
	}
	return links(s, rows, byID, what)
}
