package roster

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// plainNames is what the names that fit no site have in common.
type plainNames struct {
	affixes affixes
	// haveIDs: some are ids or accounts. numbered: most have an id among their numbers.
	haveIDs, numbered bool
}

var (
	duplicateNumber = regexp.MustCompile(` \(\d+\)$`)
	separator       = regexp.MustCompile(`[-_ ]+`)
	digits          = regexp.MustCompile(`\d+`)
	leadingAddress  = regexp.MustCompile(`^[^@\s]+@[A-Za-z0-9.-]*[A-Za-z0-9]`)
	title           = regexp.MustCompile(`\pL[-_ ]?\d+[-_ ]`) // as in lab3-
)

// whole returns the name without the number that sets it apart from an equal one.
func (s *Submission) whole() string { return duplicateNumber.ReplaceAllString(s.Name, "") }

// affixes are what most names of a class have around the student, as in lab3-ann or ann_2_handin. Any number
// stands for any other.
type affixes struct{ prefix, suffix string }

func shape(text string) string { return digits.ReplaceAllString(strings.ToLower(text), "0") }

// maxFields bounds the ways in which a name is split.
const maxFields = 12

// splits returns every way to take whole fields from both ends of a name, with what is left.
func splits(name string) map[affixes]string {
	starts, ends := []int{0}, []int{len(name)}
	for _, at := range separator.FindAllStringIndex(name, maxFields) {
		starts, ends = append(starts, at[1]), append(ends, at[0])
	}
	all := map[affixes]string{}
	for _, start := range starts {
		for _, end := range ends {
			if start < end {
				all[affixes{shape(name[:start]), shape(name[end:])}] = name[start:end]
			}
		}
	}
	return all
}

// strip returns the student in a name, or "" if the name does not have the affixes.
func (a affixes) strip(name string) string {
	if a == (affixes{}) {
		return ""
	}
	return splits(name)[a]
}

// findAffixes returns the affixes that more than half of the names have, and that leave known students. If less
// than them leaves a student of any name that has them, they are a part of the students' accounts.
func findAffixes(names []string, known func(string) bool) affixes {
	names = where(slices.Compact(slices.Sorted(slices.Values(names))), func(name string) bool { return name != "" })
	having := map[affixes][]string{}
	for _, name := range names {
		for a, rest := range splits(name) {
			having[a] = append(having[a], rest)
		}
	}
	bySize := func(a, b affixes) int {
		return cmp.Or(len(a.prefix+a.suffix)-len(b.prefix+b.suffix), cmp.Compare(a.prefix, b.prefix), cmp.Compare(a.suffix, b.suffix))
	}
	for _, a := range slices.SortedFunc(maps.Keys(having), bySize) {
		rests := having[a]
		if a == (affixes{}) || len(rests) < 2 || 2*len(rests) <= len(names) {
			continue
		}
		matches := len(where(rests, known))
		if matches == 0 {
			continue
		}
		isWholeAccount := func(name string) bool { return a.strip(name) != "" && known(name) }
		if slices.ContainsFunc(names, isWholeAccount) || matches == 1 && !title.MatchString(a.prefix) {
			break
		}
		return a
	}
	return affixes{}
}

func (m *matcher) readPlainNames() {
	var names []string
	numbered := 0
	for _, s := range m.class {
		if !s.mayBePlain() {
			continue
		}
		names = append(names, s.whole())
		if rows, _ := m.withAccount(m.plainColumns(), s.whole()); rows != nil {
			m.plain.haveIDs = true
		} else if rows, _ := m.withNumber(s.whole()); len(rows) == 1 {
			numbered++
		}
	}
	m.plain.numbered = numbered > 1 && 2*numbered > len(names)
	m.plain.affixes = findAffixes(names, func(text string) bool {
		rows, _ := m.withAccount(m.plainColumns(), text)
		return rows != nil || strings.Contains(nameOf(text), " ") && m.byName[nameOf(text)] != nil
	})
}

// plainColumns returns the columns in which a name of no site is looked up: the one that the user has named, or
// else all with ids and accounts.
func (m *matcher) plainColumns() []int {
	if m.keyNamed {
		return []int{m.key}
	}
	return union(m.columnsOf(account, email, studentID, canvasUser), where([]int{m.key}, func(key int) bool { return key >= 0 }))
}

// longNumber is the number of digits from which an id does not occur in a name by chance.
const longNumber = 5

// withNumber returns the rows whose id is a field of a name, and the last such field.
func (m *matcher) withNumber(name string) (rows []int, number string) {
	for _, field := range separator.Split(name, maxFields) {
		for _, column := range m.plainColumns() {
			if found := m.withID(column, field); found != nil && isNumber(field) && len(field) > 1 && m.roles[column] != participant {
				rows, number = union(rows, found), field
			}
		}
	}
	return rows, number
}

// byPlainName matches a submission whose name fits no site.
func (m *matcher) byPlainName(s *Submission) []link {
	name := s.whole()
	for _, text := range []string{s.Name, name, m.plain.affixes.strip(name), leadingAddress.FindString(name)} {
		if found := m.byText(s, text); found != nil {
			return found
		}
	}
	words := digits.ReplaceAllString(name, " ")
	if rows, number := m.withNumber(name); len(rows) == 1 && !m.namesAnother(words, rows[0]) {
		hasItsName := hasName(name, m.name[rows[0]])
		if hasItsName || len(number) >= longNumber || m.plain.numbered {
			return links(s, rows, byID, "the name has the id "+number)
		}
	}
	var rows []int
	for _, part := range splits(name) {
		found, _ := m.withAccount(m.plainColumns(), part)
		rows = union(rows, found)
	}
	return links(s, union(rows, m.similar(words)), proposed, "only a part of the name fits")
}

// byText matches a text that is an id, an account or a name, and nothing else.
func (m *matcher) byText(s *Submission, text string) []link {
	if text == "" {
		return nil
	}
	rows, _ := m.withAccount(m.plainColumns(), text)
	switch isKey := m.key >= 0 && m.withID(m.key, text) != nil; {
	case len(rows) > 1 && (!m.oneStudent(rows) || isKey && m.roles[m.key] == unknown):
		return links(s, rows, proposed, "several rows have "+text)
	case rows != nil && isKey && m.roles[m.key] == fullName:
		return m.byWholeName(s, text)
	case rows != nil:
		return links(s, rows, byID, "the row has "+text)
	case text != s.whole() && text == s.Name, m.plain.haveIDs && !strings.Contains(text, " "): // it may be the account of another
		return nil
	}
	if found := m.byWholeName(s, text); found != nil {
		return found
	}
	if rows = m.byCanvasName[normalize(text)]; len(rows) == 1 && len(m.byLetters[letters(text)]) == 1 {
		return links(s, rows, byName, "the name, which is unique on both sides")
	}
	return nil
}
