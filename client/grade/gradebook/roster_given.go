package gradebook

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"paxbank/internal/lazy/regexp"

	"github.com/gocarina/gocsv"

	"paxbank/client/grade/roster"
)

// A number in the export may be a teacher's decision. So paxbank replaces it only if it has given that number to the
// student itself, or if staff have confirmed the change.

// replacePrefix begins the key of such a confirmation, as in `"replace alee": 40`.
const replacePrefix = "replace "

// replaceable returns the numbers that a score may replace, by row.
func (r *Roster) replaceable() map[string][]string {
	numbers := map[string][]string{}
	for _, byRow := range []map[string][]string{r.Given, r.replacements} {
		for row, more := range byRow {
			numbers[row] = append(numbers[row], more...)
		}
	}
	return numbers
}

// takeReplacements moves the confirmed changes of numbers out of the confirmed matches.
func (r *Roster) takeReplacements() {
	r.replacements = map[string][]string{}
	for key, numbers := range r.confirmations {
		if row, found := strings.CutPrefix(key, replacePrefix); found {
			r.replacements[row] = numbers
			delete(r.confirmations, key)
		}
	}
}

// noteGiven remembers the scores of an upload. Once the site has one of them, the earlier ones are forgotten: if such
// a number comes back, a teacher has entered it.
func (r *Roster) noteGiven() {
	for _, m := range r.matches {
		given := r.Given[m.Key()]
		if given == nil { // an earlier release knew only the row
			given = r.Given[m.Row]
		}
		delete(r.Given, m.Row)

		if onSite := slices.IndexFunc(given, func(score string) bool { return r.filled.Shows(m.Before, score) }); onSite > 0 {
			given = given[onSite:]
		}
		if m.Scored() {
			given = append(slices.DeleteFunc(given, func(score string) bool { return score == m.Score }), m.Score)
		}
		if given != nil {
			r.Given[m.Key()] = given
		}
	}
}

// givenByEarlierRelease returns the last scores of a class of a release up to 0.13.0, which has them only in MatchesFile.
func givenByEarlierRelease(dir string) map[string][]string {
	var rows []matchRow
	data, _ := os.ReadFile(filepath.Join(dir, MatchesFile))
	_ = gocsv.UnmarshalBytes(data, &rows) // without them, staff are asked to confirm

	given := map[string][]string{}
	for _, row := range rows {
		if m := (roster.Match{Status: roster.Status(row.Status)}); m.Scored() {
			given[row.Row] = []string{row.Score}
		}
	}
	return given
}

// keepsNumber reports whether a row has not got its score because its cell has another number.
func (r *Roster) keepsNumber(m roster.Match) bool {
	return m.Status == roster.Marked && r.filled.NumberIn(m.Before) != ""
}

// withoutSpentReplacements comments out each confirmed change of a number that has reached the site. If that number
// comes back, a teacher has entered it again.
func (r *Roster) withoutSpentReplacements(confirmed string) string {
	for _, m := range r.matches {
		if r.replacements[m.Row] != nil && m.Scored() && r.filled.Shows(m.Before, m.Score) {
			line := regexp.MustCompile(`(?m)^["']?` + regexp.QuoteMeta(replacePrefix+m.Row) + `["']?:[ \t]*[^\s#]`)
			confirmed = line.ReplaceAllString(confirmed, "# $0")
		}
	}
	return confirmed
}
