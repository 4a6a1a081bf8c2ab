package main

import (
	"fmt"
	"strings"
	"testing"
)

func TestSummary(t *testing.T) {
	var out strings.Builder
	readSkips([]byte(`{"Action":"pass","Package":"paxbank/a","Test":"TestPasses"}
{"Action":"output","Package":"paxbank/a","Test":"TestNeeds","Output":"    a_test.go:2: not installed: x (get x)\n"}
{"Action":"output","Package":"paxbank/a","Test":"TestNeeds","Output":"    a_test.go:3: cleaning up\n"}
{"Action":"skip","Package":"paxbank/a","Test":"TestNeeds"}
{"Action":"skip","Package":"paxbank/untested"}`)).print(&out)
	if want := "Skipped 1, not installed: x (get x)\n    such as a TestNeeds\n"; out.String() != want {
		t.Errorf("got:\n%s\nwant:\n%s", &out, want)
	}
}

func TestWhichSkipsAreUnplanned(t *testing.T) {
	const events = `{"Action":"output","Test":"TestA","Output":%q}
{"Action":"skip","Test":"TestA"}`
	for line, unplanned := range map[string]bool{
		"    a_test.go:1: not on this system: needs root": false,
		"    a_test.go:1: optional: set HOSTS":            false,
		"        > [!x] skip 'not on this system: no x'":  false,
		"    a_test.go:1: long test":                      true,
		"    a_test.go:1: not installed: x (get x)":       true,
		"    a_test.go:1: there is no bubblewrap":         true,
		"        > [!x] skip 'no x'":                      true,
		"--- SKIP: TestA":                                 true,
	} {
		if got := readSkips(fmt.Appendf(nil, events, line+"\n")).unplanned(); len(got) > 0 != unplanned {
			t.Errorf("%q: unplanned are %q", line, got)
		}
	}
}
