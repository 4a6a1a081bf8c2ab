package handout

import (
	"fmt"
	"regexp"
)

// traits are what a program may rely on in the file with which it was written.
var traits = []struct {
	name    string
	pattern *regexp.Regexp
}{
	{"a header", regexp.MustCompile(`\A\s*[^\d\n]*\pL[^\d\n]*\n`)},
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
	return found
}
