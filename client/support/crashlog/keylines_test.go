package crashlog

import (
	"slices"
	"testing"
)

func TestKeyLinesAreTheFirstErrorAndTheLastLine(t *testing.T) {
	for output, want := range map[string][]string{
		"compiling\nerror: one\nerror: two\nstopped\n": {"error: one", "stopped"},
		"compiling\nerror: one\n":                      {"error: one"},
		"error in a.c:\n  no type\nnote\nstopped\n":    {"error in a.c:", "no type", "stopped"},
		"error in a.c:\n  no type\n":                   {"error in a.c:", "no type"},
		"compiling\nstopped\n":                         {"stopped"},
	} {
		if got := KeyLines(output); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}
