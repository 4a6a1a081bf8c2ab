package roster

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// Unmatched lists what Fill has left for a person.
type Unmatched struct {
	NoSubmission []string // keys of rows
	NoRow        []string // names of submissions
	NoScore      []string // names of submissions
	Ambiguous    []string // keys, each with its candidates
}

// Fill writes scores, given by the name of the submission, and returns how many. "" is no score. Only a row
// and a submission that match each other and nothing else are filled in; other cells keep their content.
func (r *Roster) Fill(scores map[string]string) (filled int, left Unmatched) {
	names := slices.Sorted(maps.Keys(scores))
	rows := r.rows[r.header+1:]
	candidates, rowsOf := r.match(rows, names)
	for i, row := range rows {
		switch found := candidates[i]; {
		case row[r.key] == "": // such as Canvas's row of possible points
		case len(found) == 0:
			left.NoSubmission = append(left.NoSubmission, row[r.key])
		case len(found) > 1 || rowsOf[found[0]] > 1:
			left.Ambiguous = append(left.Ambiguous, fmt.Sprintf("%s (%s)", row[r.key], strings.Join(found, " or ")))
		case scores[found[0]] == "":
			left.NoScore = append(left.NoScore, found[0])
		default:
			if row[r.score] = scores[found[0]]; r.delimiter == ';' { // used where the comma is the decimal sign
				row[r.score] = strings.Replace(row[r.score], ".", ",", 1)
			}
			filled++
		}
	}
	left.NoRow = slices.DeleteFunc(names, func(name string) bool { return rowsOf[name] > 0 })
	return filled, left
}

var (
	// fieldSeparator divides the names that course sites give to submissions, and the number of a duplicate.
	fieldSeparator = regexp.MustCompile(`_| - | \(\d+\)$`)
	// keyDecoration is what Moodle and Brightspace put before an id, and the domain of an address.
	keyDecoration = regexp.MustCompile(`^participant |^#|@.*`)
	leadingZeros  = regexp.MustCompile(`^0*(\d+)(?:\.0)?$`)
)

// match returns the submissions that each row may mean, and for each submission the number of such rows.
func (r *Roster) match(rows [][]string, names []string) (candidates [][]string, rowsOf map[string]int) {
	byKey := map[string][]int{}
	for i, row := range rows {
		if key := keyOf(row[r.key]); key != "" {
			byKey[key] = append(byKey[key], i)
			for _, name := range otherSpellings(key) {
				byKey[name] = append(byKey[name], i)
			}
		}
	}
	candidates, rowsOf = make([][]string, len(rows)), map[string]int{}
	prefix := assignmentPrefix(names)
	for _, name := range names {
		found := byKey[keyOf(name)]
		if found == nil {
			for _, field := range append(fieldSeparator.Split(name, -1), name[len(prefix):]) {
				found = append(found, byKey[keyOf(field)]...)
			}
			slices.Sort(found)
			found = slices.Compact(found)
		}
		rowsOf[name] = len(found)
		for _, i := range found {
			candidates[i] = append(candidates[i], name)
		}
	}
	return candidates, rowsOf
}

var nonLetters = regexp.MustCompile(`\PL`)

// otherSpellings returns how downloads name the student "lee, ann": Canvas leeann, and Moodle ann lee.
func otherSpellings(key string) []string {
	last, first, found := strings.Cut(key, ", ")
	if !found {
		return nil
	}
	return []string{nonLetters.ReplaceAllString(key, ""), first + " " + last}
}

// assignmentPrefix returns what all sorted names start with, up to a hyphen, as in repositories named lab3-USER.
func assignmentPrefix(names []string) string {
	if len(names) < 2 {
		return ""
	}
	prefix := names[0]
	for prefix != "" && (!strings.HasSuffix(prefix, "-") || !strings.HasPrefix(names[len(names)-1], prefix)) {
		prefix = prefix[:len(prefix)-1]
	}
	return prefix
}

// keyOf also ignores what spreadsheets do to a number: they drop leading zeros, or add .0.
func keyOf(text string) string {
	return leadingZeros.ReplaceAllString(keyDecoration.ReplaceAllString(normalize(text), ""), "$1")
}

// normalize ignores case, blanks, and that macOS stores accents as separate characters.
func normalize(text string) string {
	return strings.ToLower(strings.Join(strings.Fields(norm.NFKC.String(text)), " "))
}
