package handout

import (
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"slices"

	"paxbank/internal/lazy/regexp"
)

var header = regexp.MustCompile(`\A\s*[^\d\n]*\pL[^\d\n]*\n`)

// traits are what a program may rely on in the file with which it was written.
var traits = []struct {
	name    string
	pattern *regexp.Regexp
}{
	{"a header", header},
	{"set numbers in front", regexp.MustCompile(`(?m)^\W*\d+"?[,;\t][ "]*(\pL*\(|LF)`)},
	{"semicolons or tabs between cells", regexp.MustCompile(`(?m)^[\d"]*[;\t]`)},
	{"transfers in parentheses", regexp.MustCompile(`\(\s*\w+\s*,`)},
	{"quotes around transfers", regexp.MustCompile(`"\(\s*\w+\s*,`)},
	{"blanks in transfers", regexp.MustCompile(`\w, \w+, \d+(\)|"|\r?\n)`)},
	{"lists of nodes", regexp.MustCompile(`\[\s*\w`)},
	{"two lists of nodes in a row", regexp.MustCompile(`\].*\[`)},
	{"nodes such as n1", regexp.MustCompile(`\[\s*n\d`)},
	{"nodes such as S1", regexp.MustCompile(`\[\s*S\d`)},
	{"the line ends of Windows", regexp.MustCompile(`\r\n`)},
}

// Differences says how a project's own test file and the test set that replaces it differ in form.
func Differences(own, given []byte) (found []string) {
	holder := map[bool]string{true: "its own", false: "the test set"}
	for _, trait := range traits {
		if inOwn := trait.pattern.Match(own); inOwn != trait.pattern.Match(given) {
			found = append(found, fmt.Sprintf("only %s has %s", holder[inOwn], trait.name))
		}
	}
	if HasSetInEveryRow(own) && !bytes.Equal(given, WithSetInEveryRow(given)) {
		found = append(found, "only its own has the number of the set in every row, as `set_numbers: every_row` would give it")
	}
	return found
}

// WithHeaderOf returns the test set that replaces a project's own file. If only that file has a header, the program
// may skip the first row unseen. So the header stays, if it has the columns of the test set.
func WithHeaderOf(own, given []byte) []byte {
	row := bytes.TrimSpace(header.Find(own))
	if !bytes.ContainsRune(row, ',') || header.Match(given) {
		return given
	}
	headed := slices.Concat(row, []byte(cmp.Or(string(lineEnd.Find(given)), "\n")), given)
	if _, err := csv.NewReader(bytes.NewReader(headed)).ReadAll(); err != nil {
		return given
	}
	return headed
}
