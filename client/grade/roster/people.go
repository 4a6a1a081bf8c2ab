package roster

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"
)

// index has rows by a text.
type index map[string][]int

func (x index) add(text string, row int) {
	if text != "" && !slices.Contains(x[text][max(0, len(x[text])-1):], row) {
		x[text] = append(x[text], row)
	}
}

// people finds the rows of a roster.
type people struct {
	*Roster
	ids map[int]index // by column
	// name has each row's name as "first last", and reversed as "last first".
	name, reversed map[int]string
	// byName is in the order of the download's names. byCanvasName has "lastfirst", byLetters both orders without
	// blanks and accents, and byWord each word.
	byName, byCanvasName, byLetters, byWord index
}

// newPeople indexes a roster. labels are the names in the download.
func newPeople(r *Roster, labels []string) *people {
	p := &people{Roster: r, ids: map[int]index{}, byCanvasName: index{}, byLetters: index{}, byWord: index{}}
	first, last := slices.Index(r.roles, firstName), slices.Index(r.roles, lastName)
	switch full := slices.Index(r.roles, fullName); {
	case first >= 0 && last >= 0:
		p.readNames(first, last)
	case full >= 0:
		p.readNames(full, -1)
	case r.has(participant): // anonymous
		p.readNames(-1, -1)
	default:
		p.readNames(p.findNames(labels))
	}
	// A site writes all names in one order. One name does not show it, since Kim Lee and Lee Kim are two students.
	p.byName = p.indexOf(p.name)
	if other := p.indexOf(p.reversed); other.count(labels) > max(p.byName.count(labels), 1) {
		p.byName = other
	}
	for _, row := range r.students {
		p.byCanvasName.add(squashed(p.reversed[row]), row)
		p.byLetters.add(letters(p.name[row]), row)
		p.byLetters.add(letters(p.reversed[row]), row)
		for _, word := range plainWords(p.name[row]) {
			p.byWord.add(word, row)
		}
	}
	return p
}

func letters(name string) string { return strings.Join(plainWords(name), "") }

// readNames reads the names from two columns, or from the first alone if the other is -1.
func (p *people) readNames(first, last int) {
	p.name, p.reversed = map[int]string{}, map[int]string{}
	if first < 0 {
		return
	}
	for _, row := range p.students {
		given, family := p.rows[row][first], ""
		if last >= 0 {
			family = p.rows[row][last]
		} else if before, after, ok := strings.Cut(given, ","); ok {
			given, family = after, before
		} else if at := strings.LastIndexByte(given, ' '); at >= 0 {
			given, family = given[:at], given[at:]
		}
		p.name[row], p.reversed[row] = wordsOf(given+" "+family), wordsOf(family+" "+given)
	}
}

// nameColumns is how far to the right names are looked for. Every site has them among its first columns.
const nameColumns = 8

// findNames returns the column, or the two, that have most of the download's names. Headings in other languages
// do not say.
func (p *people) findNames(labels []string) (first, last int) {
	first, last = -1, -1
	most := 0
	isFree := func(column int) bool {
		return column < len(p.roles) && column != p.score && slices.Contains([]role{unknown, firstName, lastName}, p.roles[column])
	}
	for i := range nameColumns {
		for _, columns := range [][2]int{{i, -1}, {i, i + 1}, {i + 1, i}} {
			if !isFree(columns[0]) || columns[1] >= 0 && !isFree(columns[1]) {
				continue
			}
			p.readNames(columns[0], columns[1])
			names, canvas, n := p.indexOf(p.name), map[string]bool{}, 0
			for _, name := range p.reversed {
				canvas[squashed(name)] = strings.Contains(name, " ")
			}
			for _, label := range labels {
				if name := nameOf(label); strings.Contains(name, " ") && names[name] != nil || canvas[name] {
					n++
				}
			}
			if n > most {
				first, last, most = columns[0], columns[1], n
			}
		}
	}
	return first, last
}

func (p *people) indexOf(names map[int]string) index {
	x := index{}
	for _, row := range p.students {
		x.add(names[row], row)
	}
	return x
}

// count returns how many of the names the index has.
func (x index) count(labels []string) int {
	return len(where(labels, func(label string) bool { return x[nameOf(label)] != nil }))
}

// withID returns the rows that have an id in a column. 007 is 7, unless a row has it exactly.
func (p *people) withID(column int, id string) []int {
	if column < 0 {
		return nil
	}
	if p.ids[column] == nil {
		x := index{}
		for _, row := range p.students {
			text := p.rows[row][column]
			x.add(idOf(text), row)
			if m := participantCell.FindStringSubmatch(text); m != nil && p.roles[column] == participant {
				x.add(idOf(m[2]), row)
			}
			if local, _, ok := strings.Cut(idOf(text), "@"); ok {
				x.add(local+"@", row)
			}
		}
		p.ids[column] = x
	}
	rows := p.ids[column][idOf(id)]
	if exact := where(rows, func(row int) bool { return exactID(p.rows[row][column]) == exactID(id) }); exact != nil {
		return exact
	}
	return rows
}

// where returns the elements that pass a test, or nil.
func where[T any](all []T, is func(T) bool) (found []T) {
	for _, x := range all {
		if is(x) {
			found = append(found, x)
		}
	}
	return found
}

func union(lists ...[]int) []int {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(lists...))))
}

// columnsOf returns the columns with one of the roles.
func (p *people) columnsOf(roles ...role) (columns []int) {
	for i, is := range p.roles {
		if slices.Contains(roles, is) {
			columns = append(columns, i)
		}
	}
	return columns
}

// openKey returns the key column if nothing says what its values are, or else -1. It is taken to have what the
// download has.
func (p *people) openKey() int {
	if p.key >= 0 && p.roles[p.key] == unknown {
		return p.key
	}
	return -1
}

func (p *people) accountColumns() []int {
	columns := p.columnsOf(account, email)
	if key := p.openKey(); key >= 0 && !p.has(account) {
		columns = append(columns, key)
	}
	return columns
}

// withAccount returns the rows that have an account or address in one of the columns. If only one side has a
// domain, the rest is compared, and whole is false. Two domains that differ are two people.
func (p *people) withAccount(columns []int, text string) (rows []int, whole bool) {
	local, _, hasDomain := strings.Cut(text, "@")
	var partly []int
	for _, column := range columns {
		rows = union(rows, p.withID(column, text))
		if hasDomain {
			partly = union(partly, where(p.withID(column, local), func(row int) bool { return !p.hasAddress(row) }))
		} else {
			partly = union(partly, where(p.withID(column, local+"@"), func(row int) bool { return !p.hasOtherAccount(row, columns) }))
		}
	}
	if rows != nil {
		return rows, true
	}
	return partly, false
}

func (p *people) hasAddress(row int) bool {
	return slices.ContainsFunc(p.rows[row], address.MatchString)
}

// hasOtherAccount reports whether one of the columns states the row's account, so that its address need not.
func (p *people) hasOtherAccount(row int, columns []int) bool {
	return slices.ContainsFunc(columns, func(i int) bool {
		return p.roles[i] == account && p.rows[row][i] != "" && !strings.Contains(p.rows[row][i], "@")
	})
}

// oneStudent reports whether rows with the same id are one student, who is listed in several sections.
func (p *people) oneStudent(rows []int) bool {
	columns := p.columnsOf(canvasUser, participant, studentID, account, email)
	return len(rows) == 1 || columns != nil && !slices.ContainsFunc(rows, func(row int) bool {
		differs := func(i int) bool { return p.rows[row][i] != p.rows[rows[0]][i] }
		return p.name[row] != p.name[rows[0]] || slices.ContainsFunc(columns, differs)
	})
}

// agrees reports whether a name in the download fits a row, or one of them has no name.
func (p *people) agrees(label string, row int) bool {
	return label == "" || p.name[row] == "" || hasName(label, p.name[row]) || hasName(p.name[row], label)
}

// namesAnother reports whether a name in the download is that of another row, and not of this one.
func (p *people) namesAnother(label string, row int) bool {
	rows := p.byLetters[letters(label)]
	return rows != nil && !slices.Contains(rows, row)
}

// similar returns the rows whose names are like a text: equal but for accents and order, or with two of its words.
func (p *people) similar(text string) []int {
	if rows := p.byLetters[letters(text)]; rows != nil {
		return rows
	}
	shared := map[int]int{}
	var rows []int
	for _, word := range slices.Compact(slices.Sorted(slices.Values(plainWords(text)))) {
		for _, row := range p.byWord[word] {
			if shared[row]++; shared[row] == 2 {
				rows = append(rows, row)
			}
		}
	}
	return union(rows)
}

// identifying returns the columns by which staff may name a row.
func (p *people) identifying() []int {
	columns := slices.Concat(p.columnsOf(account), p.columnsOf(email), p.columnsOf(canvasUser, participant, studentID))
	if p.key >= 0 && !slices.Contains(columns, p.key) {
		columns = append(columns, p.key)
	}
	for i := range min(len(p.roles), 2) {
		if p.site != "" && p.roles[i] == unknown && i != p.score && !slices.Contains(columns, i) {
			columns = append(columns, i)
		}
	}
	return columns
}

var withLine = regexp.MustCompile(`^(.*) \(line (\d+)\)$`)

// named returns the rows that staff mean by a text: an id, account, address or name, maybe with " (line 5)".
func (p *people) named(text string) (rows []int) {
	if m := withLine.FindStringSubmatch(text); m != nil {
		return where(p.named(m[1]), func(row int) bool { return strconv.Itoa(p.lines[row]) == m[2] })
	}
	for _, column := range p.identifying() {
		rows = union(rows, p.withID(column, text))
	}
	if rows == nil {
		rows = where(p.byLetters[letters(text)], func(row int) bool { return p.name[row] == nameOf(text) || p.reversed[row] == nameOf(text) })
	}
	if rows == nil {
		rows, _ = p.withAccount(p.accountColumns(), text)
	}
	return rows
}

// designation returns a text that means this row alone.
func (p *people) designation(row int) string {
	var texts []string
	for _, column := range p.identifying() {
		texts = append(texts, strings.TrimPrefix(p.rows[row][column], "#"))
	}
	texts = where(append(texts, p.shownName(row)), func(text string) bool { return text != "" })
	for _, text := range texts {
		if rows := p.named(text); slices.Contains(rows, row) && p.oneStudent(rows) {
			return text
		}
	}
	if texts == nil {
		return fmt.Sprintf("line %d", p.lines[row])
	}
	return fmt.Sprintf("%s (line %d)", texts[0], p.lines[row])
}

// shownName returns a row's name as the export has it.
func (p *people) shownName(row int) string {
	var parts []string
	for _, column := range slices.Concat(p.columnsOf(firstName), p.columnsOf(lastName)) {
		parts = append(parts, p.rows[row][column])
	}
	if full := slices.Index(p.roles, fullName); full >= 0 && len(parts) < 2 {
		return p.rows[row][full]
	} else if len(parts) < 2 {
		return p.name[row]
	}
	return strings.TrimSpace(strings.Join(parts, " "))
}
