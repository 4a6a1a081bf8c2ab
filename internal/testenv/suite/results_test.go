package main

import (
	"io"
	"strings"
	"testing"
)

func TestSummary(t *testing.T) {
	var out strings.Builder
	r := newResults(&out)
	read := func(events string) {
		t.Helper()
		if err := r.read(strings.NewReader(events)); err != nil {
			t.Fatal(err)
		}
	}
	read(`{"Action":"output","Package":"paxbank/a","Test":"TestPasses","Output":"noise\n"}
{"Action":"pass","Package":"paxbank/a","Test":"TestPasses"}
{"Action":"output","Package":"paxbank/a","Test":"TestLong","Output":"    a_test.go:1: long test\n"}
{"Action":"skip","Package":"paxbank/a","Test":"TestLong"}`)
	read(`{"Action":"output","Package":"paxbank/a","Test":"TestNeeds","Output":"    a_test.go:2: not installed: x (get x)\n"}
{"Action":"output","Package":"paxbank/a","Test":"TestNeeds","Output":"    a_test.go:3: cleaning up\n"}
{"Action":"skip","Package":"paxbank/a","Test":"TestNeeds"}
{"Action":"output","Package":"paxbank/a","Test":"TestHangs","Output":"panic: test timed out\n"}
{"Action":"fail","Package":"paxbank/a"}`)
	r.summarize(0)
	want := "panic: test timed out\n\n1 tests passed.\nSkipped 1, long (make test-all runs them)\n" +
		"Skipped 1, not installed: x (get x)\n    a TestNeeds\nFAILED a \n"
	if out.String() != want {
		t.Errorf("got:\n%s\nwant:\n%s", &out, want)
	}
}

func TestWhichSkipsAreUnplanned(t *testing.T) {
	for line, unplanned := range map[string]bool{
		"    a_test.go:1: long test":                      false,
		"    a_test.go:1: not on this system: needs root": false,
		"    a_test.go:1: passed in an earlier run":       false,
		"    a_test.go:1: optional: set HOSTS":            false,
		"        > [!x] skip 'not on this system: no x'":  false,
		"    a_test.go:1: not installed: x (get x)":       true,
		"    a_test.go:1: there is no bubblewrap":         true,
		"        > [!x] skip 'no x'":                      true,
		"--- SKIP: TestA":                                 true,
	} {
		r := newResults(io.Discard)
		r.add(event{Action: "output", Package: "paxbank/a", Test: "TestA", Output: line + "\n"})
		r.add(event{Action: "skip", Package: "paxbank/a", Test: "TestA"})
		if got := r.unplannedSkips(); len(got) > 0 != unplanned {
			t.Errorf("%q: unplanned are %q", line, got)
		}
	}
}
