package support_test

import (
	"slices"
	"testing"

	"paxbank/client/support/crashlog"
)

func TestKeyLinesAreTheFirstErrorAndTheLastLine(t *testing.T) {
	for output, want := range map[string][]string{
		"compiling\nerror: one\nerror: two\nstopped\n": {"error: one", "stopped"},
		"compiling\nerror: one\n":                      {"error: one"},
		"error in a.c:\n  no type\nnote\nstopped\n":    {"error in a.c:", "no type", "stopped"},
		"error in a.c:\n  no type\n":                   {"error in a.c:", "no type"},
		"compiling\nstopped\n":                         {"stopped"},
	} {
		if got := crashlog.KeyLines(output); !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}

func TestLastIsTheMessageWithoutItsTime(t *testing.T) {
	const retry = "2027/01/05 13:38:05 failed to dial n2\n"
	for output, want := range map[string]string{
		"2027/01/05 13:38:06 open config.json: no such file or directory\n": "open config.json: no such file or directory",
		retry + "2027/01/05 13:38:06.123456 address in use\n":               "address in use",
		retry + "2027/01/05 13:38:06 bad flag\nexit status 1\n":             "bad flag",
		retry + "[n1] 2027/01/05 13:38:06 main.go:7: bad flag":              "[n1] main.go:7: bad flag",
		retry + "panic: no leader\n\ngoroutine 1 [running]:\n":              "panic: no leader",
		"2027-01-05 13:38:06,120 - ERROR - no leader\nbye\n":                "ERROR - no leader",
		"time=2027-01-05T13:38:06.120+01:00 level=ERROR msg=bye\n":          "level=ERROR msg=bye",
		"[13:38:06] cannot bind 127.0.0.1:9001\n":                           "cannot bind 127.0.0.1:9001",
		"\n": "no output",
	} {
		if got := crashlog.Last(output); got != want {
			t.Errorf("%q: got %q, want %q", output, got, want)
		}
	}
}

func TestALaterErrorSupersedesAComplaintThatWasSurvived(t *testing.T) {
	for _, c := range []struct {
		last, complaint string
		want            bool
	}{
		{"2027/01/05 14:00:00 bad flag", "TimeoutError: n2", true},
		{"cannot open config.json", "TimeoutError: n2", true},
		{"KeyError: 7", "KeyError: 7", false},
		{"shutting down", "KeyError: 7", false},
		{"\tat bank.Node.fail(Node.java:42)", "java.lang.IllegalStateException: x", false},
		{"created by main.failNode", "panic: no leader", false},
		{"make: *** [run] Error 1", "KeyError: 7", false},
	} {
		if crashlog.Supersedes(c.last, c.complaint) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
