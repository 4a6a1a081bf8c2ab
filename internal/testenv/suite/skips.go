package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"regexp"
	"slices"
	"strings"

	"paxbank/internal/testenv"
)

// skips has the skipped tests by their reason.
type skips map[string][]string

// readSkips reads the output of go test -json (see go doc test2json).
func readSkips(events []byte) skips {
	skipped, output := skips{}, map[string][]string{}
	for line := range bytes.Lines(events) {
		var e struct{ Action, Package, Test, Output string }
		if json.Unmarshal(line, &e) != nil || e.Test == "" {
			continue
		}
		name := shortName(e.Package) + " " + e.Test
		output[name] = append(output[name], e.Output)
		if e.Action == "skip" {
			reason := skipReason(output[name])
			skipped[reason] = append(skipped[reason], name)
		}
	}
	return skipped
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
	return strings.HasPrefix(reason, testenv.UnsupportedPrefix) || strings.HasPrefix(reason, testenv.OptionalPrefix)
}

// unplanned returns the tests that were skipped for any other reason.
func (s skips) unplanned() (tests []string) {
	for reason, skipped := range s {
		if !isPlanned(reason) {
			tests = append(tests, skipped...)
		}
	}
	slices.Sort(tests)
	return tests
}

func (s skips) print(w io.Writer) {
	for _, reason := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintf(w, "Skipped %d, %s\n    such as %s\n", len(s[reason]), reason, s[reason][0])
	}
}
