package main

import (
	"regexp"
	"slices"
	"strings"

	"paxbank/internal/testenv"
)

// done has, by package, the tests that a quick run has passed whole.
type done map[string][]string

// The lines of go test -v. A subtest counts for its test.
var (
	testPassed    = regexp.MustCompile(`^--- PASS: (\w+) `)
	testSkipped   = regexp.MustCompile(`^\s*--- SKIP: (\w+)`)
	testShortened = regexp.MustCompile(`^=== ATTR +(\w+)\S* ` + testenv.ShortenedAttr + ` `)
	packageEnded  = regexp.MustCompile(`^(ok  |FAIL)\t(\S+)`)
)

// readQuickRun reads the output of `make test TESTFLAGS=-v`.
func readQuickRun(output string) done {
	all := done{}
	var passed, partial []string
	for line := range strings.Lines(output) {
		if m := testPassed.FindStringSubmatch(line); m != nil {
			passed = append(passed, m[1])
		}
		for _, sign := range []*regexp.Regexp{testSkipped, testShortened} {
			if m := sign.FindStringSubmatch(line); m != nil {
				partial = append(partial, m[1])
			}
		}
		if m := packageEnded.FindStringSubmatch(line); m != nil {
			all[shortName(m[2])] = slices.DeleteFunc(passed, func(test string) bool { return slices.Contains(partial, test) })
			passed, partial = nil, nil
		}
	}
	return all
}

// leftOf returns the tests of a package that still have to run.
func (d done) leftOf(p pkg) []string {
	if slices.Contains(sandboxed, p.name) {
		return p.tests
	}
	return slices.DeleteFunc(slices.Clone(p.tests), func(test string) bool { return slices.Contains(d[p.name], test) })
}
