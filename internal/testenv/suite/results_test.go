package main

import (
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
	if r.missesPrograms() {
		t.Error("a long test counts as a missing program")
	}
	read(`{"Action":"output","Package":"paxbank/a","Test":"TestNeeds","Output":"    a_test.go:2: not installed: x (get x)\n"}
{"Action":"output","Package":"paxbank/a","Test":"TestNeeds","Output":"    a_test.go:3: cleaning up\n"}
{"Action":"skip","Package":"paxbank/a","Test":"TestNeeds"}
{"Action":"output","Package":"paxbank/a","Test":"TestHangs","Output":"panic: test timed out\n"}
{"Action":"fail","Package":"paxbank/a"}`)
	if !r.missesPrograms() {
		t.Error("the missing program was not noticed")
	}
	r.race = true
	r.summarize(0)
	want := "panic: test timed out\n\n1 tests passed.\nSkipped 1, long (make test-all runs them)\n" +
		"Skipped 1, not installed: x (get x)\n    a TestNeeds\nFAILED a \n"
	if out.String() != want {
		t.Errorf("got:\n%s\nwant:\n%s", &out, want)
	}
}
