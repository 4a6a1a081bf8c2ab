package roster

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"paxbank/internal/lazy/regexp"

	"paxbank/client/grade/identity"
)

// What sites add to the name of an assignment, in any language. Anything else, as in "Lab 3 (design)", is another
// assignment.
var (
	idOrPoints  = regexp.MustCompile(`^(?: ?[(\[]\d+(?:[.,]\d+)?(?: ?(?:pts?|points?))?[)\]])+$`) // Canvas: (8802)
	bracketed   = regexp.MustCompile(`^(?: \[[^\[\]]*[:：][^\[\]]*\d[^\[\]]*\])?(?: ?\| ?\d+)?$`)  // Blackboard: [Total Pts: 100 Score] |5501
	pointsGrade = regexp.MustCompile(`^ points grade(?: <[^<>]*>)?$`)                             // Brightspace
	translated  = regexp.MustCompile(`^((?: [\pL\pM']+){1,4}) <[^<>]*\d[^<>]*>$`)                 // Brightspace, in another language
	// Moodle's gradebook has "Assignment: Lab 3 (Real)".
	moodleItem = regexp.MustCompile(`^[^:：]+[:：] ?(.+) \(([^()\d]+)\)$`)

	statedMax = regexp.MustCompile(`(?i)\[[^\[\]]*?[:：][^\[\]\d]*(\d+(?:[.,]\d+)?)[^\[\]]*\](?: ?\| ?\d+)?$|<[^<>]*?: ?(\d+(?:[.,]\d+)?)[^<>]*>$|[(\[](\d+(?:[.,]\d+)?) ?(?:pts?|points?)[)\]]`)
)

// findColumn finds or adds the column of the scores.
func (r *Roster) findColumn(o Options) error {
	name := heading(o.Column)
	found := r.columns(func(text string) bool { return heading(text) == name })
	if found == nil {
		found = r.columns(func(text string) bool { return r.extends(heading(text), name) })
	}
	if found == nil {
		found = r.translatedPointsGrade(name)
	}
	if found == nil && o.Default && r.has(participant) {
		found = r.worksheetGrade()
	}
	switch {
	case len(found) > 1:
		return fmt.Errorf("has several columns named %q: give the whole heading, such as %q", o.Column, r.rows[r.header][found[0]])
	case len(found) == 0:
		r.addColumn(o)
	case found[0] == r.key || !slices.Contains([]role{unknown, group}, r.roles[found[0]]) && r.variety(found[0]) > 0 && roleOf(o.Column) != unknown:
		return fmt.Errorf("has its students in the column %q, which the scores would replace", r.rows[r.header][found[0]])
	default:
		r.score, r.roles[found[0]] = found[0], unknown
		r.Max = r.statedMax()
	}
	r.Column = r.rows[r.header][r.score]
	return nil
}

// worksheetGrade finds the only column from which Moodle reads the scores of its worksheet. In another language, it
// is the one that has nothing but scores and stands before the maximum.
func (r *Roster) worksheetGrade() []int {
	if found := r.columns(func(text string) bool { return heading(text) == "grade" }); found != nil {
		return found
	}
	isPoints := func(text string) bool { _, ok := points(text); return ok }
	for column := len(r.roles) - 2; column > 0; column-- {
		hasScores := r.roles[column] == unknown && (r.variety(column) == 0 || r.all(column, isPoints))
		if hasScores && r.variety(column+1) == 1 && r.all(column+1, isPoints) {
			return []int{column}
		}
	}
	return nil
}

// Unread reports that the scores are in a column that the site will not read.
func (r *Roster) Unread() bool { return r.Added && r.has(participant) }

// extends reports whether a heading is a name with what a site adds to it.
func (r *Roster) extends(text, name string) bool {
	if rest, ok := strings.CutPrefix(text, name); ok && (idOrPoints.MatchString(rest) || bracketed.MatchString(rest) || pointsGrade.MatchString(rest)) {
		return true
	}
	m := moodleItem.FindStringSubmatch(text)
	if m == nil || m[1] != name && !strings.HasPrefix(text, name+" (") || m[2] == "percentage" || m[2] == "letter" || m[2] == "feedback" {
		return false
	}
	return (r.site == identity.Moodle || m[2] == "real") && (m[1] == name || text == name+" ("+m[2]+")")
}

// translatedPointsGrade finds the column if Brightspace has translated "Points Grade". Those words cannot be told
// from the end of a longer name, unless another column has them too, or there is no score to lose.
func (r *Roster) translatedPointsGrade(name string) []int {
	var found []int
	for i, text := range r.rows[r.header] {
		rest, ok := strings.CutPrefix(heading(text), name)
		m := translated.FindStringSubmatch(rest)
		if !ok || m == nil || strings.HasSuffix(m[1], " grade") || strings.HasSuffix(m[1], " symbol") {
			continue
		}
		others := r.columns(func(other string) bool { return other != text && strings.HasSuffix(other, ">") })
		isShared := slices.ContainsFunc(others, func(j int) bool { return strings.Contains(heading(r.rows[r.header][j]), m[1]+" <") })
		if isShared || len(others) == 0 && r.variety(i) == 0 {
			found = append(found, i)
		}
	}
	return found
}

// addColumn adds the column at the end. Brightspace imports only a heading of its own form, before its last column.
func (r *Roster) addColumn(o Options) {
	header, text := r.rows[r.header], o.Column
	for _, i := range r.columns(func(text string) bool { return strings.Contains(heading(text), heading(o.Column)) }) {
		r.Similar = append(r.Similar, header[i])
	}
	r.Added, r.score = true, len(header)
	if r.site == identity.Brightspace {
		if r.score--; !strings.Contains(heading(text), "points grade") {
			text += " Points Grade <Numeric MaxPoints:" + o.Max + ">"
		}
	}
	for i := r.header; i < len(r.rows); i++ {
		r.rows[i] = slices.Insert(r.rows[i], r.score, "")
	}
	r.rows[r.header][r.score], r.roles = text, slices.Insert(r.roles, r.score, unknown)
}

// statedMax returns the maximum in the heading, or in the next column, where Moodle and Gradescope have it.
func (r *Roster) statedMax() string {
	header := r.rows[r.header]
	if m := statedMax.FindStringSubmatch(header[r.score]); m != nil {
		return m[1] + m[2] + m[3]
	}
	next := r.score + 1
	if next == len(header) || r.variety(next) != 1 {
		return ""
	}
	if !r.has(participant) && !strings.HasSuffix(heading(header[next]), "max points") && heading(header[next]) != "maximum grade" {
		return ""
	}
	for _, row := range r.body() {
		if _, ok := points(row[next]); ok {
			return row[next]
		}
	}
	return ""
}

var decimal = regexp.MustCompile(`^-?(\d+([.,]\d*)?|[.,]\d+)$`)

// points reads a number with a decimal point or comma.
func points(text string) (float64, bool) {
	v, err := strconv.ParseFloat(strings.Replace(text, ",", ".", 1), 64)
	return v, err == nil && decimal.MatchString(text)
}

// Maximum returns Max as a number, if the export states it.
func (r *Roster) Maximum() (float64, bool) { return points(r.Max) }

// thousands matches a number whose separator may as well group its digits.
var thousands = regexp.MustCompile(`[.,]\d{3}$`)

// decimalComma reports whether the export writes 7,5: in the column of the scores, or else in those of other
// assignments. Without such numbers, a semicolon as delimiter says so.
func (r *Roster) decimalComma() bool {
	own, others := []string{r.Max}, []string(nil)
	for _, row := range r.body() {
		own = append(own, r.scoreIn(row[r.score]))
		for column, text := range row {
			if r.roles[column] == unknown && column != r.key && !thousands.MatchString(text) {
				others = append(others, text)
			}
		}
	}
	for _, cells := range [][]string{own, others} {
		commas, dots := 0, 0
		for _, text := range cells {
			if _, ok := points(text); ok {
				commas, dots = commas+strings.Count(text, ","), dots+strings.Count(text, ".")
			}
		}
		if commas != dots {
			return commas > dots
		}
	}
	return r.delimiter == ';'
}
