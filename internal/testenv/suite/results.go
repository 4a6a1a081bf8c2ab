package main

import (
	"bufio"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"paxbank/internal/testenv"
)

// event is a line of go test -json (see go doc test2json).
type event struct {
	Action, Package, Test, Output string
	Elapsed                       float64
}

func (e event) name() string { return shortName(e.Package) + " " + e.Test }

// results prints what go test would print without -v, and collects the summary.
type results struct {
	out     io.Writer
	noRace  string              // why the race detector was not used
	output  map[string][]string // of running tests and packages
	skipped map[string][]string // tests by reason
	skips   []skip
	failed  []string
	passed  []event // top-level tests
}

func newResults(out io.Writer) *results {
	return &results{out: out, output: map[string][]string{}, skipped: map[string][]string{}}
}

func (r *results) read(events io.Reader) error {
	for in := bufio.NewReader(events); ; {
		line, err := in.ReadBytes('\n')
		var e event
		if json.Unmarshal(line, &e) == nil {
			r.add(e)
		} else {
			fmt.Fprintf(r.out, "%s", line)
		}
		if errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
	}
}

func (r *results) add(e event) {
	name := e.name()
	lines := r.output[name]
	switch e.Action {
	case "build-output":
		fmt.Fprint(r.out, e.Output)
	case "output":
		if !strings.HasPrefix(e.Output, "=== ") {
			r.output[name] = append(lines, e.Output)
		}
	case "skip":
		reason := skipReason(lines)
		r.skipped[reason] = append(r.skipped[reason], name)
		test, _, _ := strings.Cut(e.Test, "/")
		r.skips = append(r.skips, skip{Package: shortName(e.Package), Test: test, Long: reason == testenv.LongPrefix})
		delete(r.output, name)
	case "pass":
		if e.Test == "" && len(lines) > 0 {
			fmt.Fprint(r.out, lines[len(lines)-1])
		} else if !strings.Contains(e.Test, "/") {
			r.passed = append(r.passed, e)
		}
		delete(r.output, name)
	case "fail":
		r.failed = append(r.failed, name)
		delete(r.output, name)
		// After a panic or timeout, the explanation is in the output of tests that never ended.
		for _, running := range slices.Sorted(maps.Keys(r.output)) {
			if e.Test == "" && strings.HasPrefix(running, name) {
				fmt.Fprint(r.out, strings.Join(r.output[running], ""))
			}
		}
		fmt.Fprint(r.out, strings.Join(lines, ""))
	}
}

var logLine = regexp.MustCompile(`^\s+\S+\.go:\d+: (.+)`)

// skipReason returns the message of t.Skip. That is the last one logged, unless a cleanup logs too.
func skipReason(output []string) string {
	reason := "no reason given"
	for _, line := range output {
		if _, why, found := strings.Cut(line, " skip '"); found { // a line of a test script
			return strings.TrimRight(why, "'\n")
		}
		if m := logLine.FindStringSubmatch(line); m != nil {
			if reason = m[1]; isPlanned(reason) || strings.HasPrefix(reason, testenv.MissingPrefix) {
				break
			}
		}
	}
	return reason
}

// isPlanned reports whether a test has declared that it may be skipped for this reason, also in CI.
func isPlanned(reason string) bool {
	return reason == testenv.LongPrefix || reason == testenv.PassedPrefix ||
		strings.HasPrefix(reason, testenv.UnsupportedPrefix) || strings.HasPrefix(reason, testenv.OptionalPrefix)
}

// unplannedSkips returns the tests that were skipped for any other reason.
func (r *results) unplannedSkips() (tests []string) {
	for reason, skipped := range r.skipped {
		if !isPlanned(reason) {
			tests = append(tests, skipped...)
		}
	}
	slices.Sort(tests)
	return tests
}

// namesShown limits the tests that are named for one reason.
const namesShown = 3

func (r *results) summarize(slowest int) {
	slices.SortStableFunc(r.passed, func(a, b event) int { return cmp.Compare(b.Elapsed, a.Elapsed) })
	for _, e := range r.passed[:min(slowest, len(r.passed))] {
		fmt.Fprintf(r.out, "%6.1f s  %s\n", e.Elapsed, e.name())
	}
	fmt.Fprintf(r.out, "\n%d tests passed.\n", len(r.passed))
	if r.noRace != "" {
		fmt.Fprintf(r.out, "The race detector was not used: %s.\n", r.noRace)
	}
	for _, reason := range slices.Sorted(maps.Keys(r.skipped)) {
		tests := r.skipped[reason]
		if reason == testenv.LongPrefix {
			fmt.Fprintf(r.out, "Skipped %d, long (make test-all runs them)\n", len(tests))
			continue
		}
		fmt.Fprintf(r.out, "Skipped %d, %s\n", len(tests), reason)
		for _, test := range tests[:min(namesShown, len(tests))] {
			fmt.Fprintf(r.out, "    %s\n", test)
		}
		if len(tests) > namesShown {
			fmt.Fprintf(r.out, "    and %d more\n", len(tests)-namesShown)
		}
	}
	for _, name := range r.failed {
		fmt.Fprintf(r.out, "FAILED %s\n", name)
	}
}
