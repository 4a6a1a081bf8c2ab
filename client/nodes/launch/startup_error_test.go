package launch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The excerpt from a log has the error, not the end of the stack trace below it.
func TestTail(t *testing.T) {
	trace := strings.Repeat("    at ModuleLoader.import (node:internal/modules/esm/loader:606:24)\n", 12)
	for log, want := range map[string]string{
		"ready\nError: ENOENT: no such file, open 'bank.proto'\n" + trace + "\nNode.js v20\n": "Error: ENOENT: no such file, open 'bank.proto'",
		"panic: index out of range [3]\n\ngoroutine 1 [running]:\n" + trace:                   "panic: index out of range [3]",
		"Exception in thread \"main\" java.lang.IllegalStateException: no port\n" + trace:     "Exception in thread \"main\" java.lang.IllegalStateException: no port",
		"IOError: try again\n" + trace + "Traceback:\n  line 7\nValueError: no port\n":        "    at ModuleLoader.import (node:internal/modules/esm/loader:606:24)",
		"one\n" + strings.Repeat("more\n", 20):                                                "more",
	} {
		path := filepath.Join(t.TempDir(), "n1.log")
		if err := os.WriteFile(path, []byte(log), 0o644); err != nil {
			t.Fatal(err)
		}
		got := strings.Split(tail(path, 0), "\n    ")
		if len(got) != 1+tailLines || got[1] != want {
			t.Errorf("excerpt of %q:\n%s", log, strings.Join(got, "\n"))
		}
	}
}

// The reason of an exit stands before the stack in some languages, and behind it in others.
func TestLastWords(t *testing.T) {
	goroutines := strings.Repeat("goroutine 7 [chan receive]:\nmain.wait()\n\t/bank/main.go:7 +0x2a\n\n", 2000)
	for _, tc := range []struct{ name, log, want string }{
		{"nothing printed", "\n", ""},
		{"go", "ready\npanic: assignment to entry in nil map\n\ngoroutine 7 [running]:\nmain.main()\nexit status 2\n", "panic: assignment to entry in nil map"},
		{"go, all goroutines", "fatal error: concurrent map writes\n\n" + goroutines, "fatal error: concurrent map writes"},
		{"go, recovered", "server: n2: panic: nil pointer\n" + goroutines, "server: n2: panic: nil pointer"},
		{"go, log.Fatal", "ready\n2026/12/17 12:00:00 disk full\n", "2026/12/17 12:00:00 disk full"},
		{"python", "Traceback (most recent call last):\n  File \"bank.py\", line 3, in <module>\nKeyError: 1001\n", "KeyError: 1001"},
		{"java", "Exception in thread \"main\" java.lang.IllegalStateException: log\n\tat Bank.main(Bank.java:3)\nCaused by: java.io.IOException: disk\n\t... 1 more\n",
			"Caused by: java.io.IOException: disk"},
		{"node", "/bank/node.js:3\n  x.y.z\n    ^\n\nTypeError: Cannot read properties of undefined\n    at /bank/node.js:3:5\n\nNode.js v22.1.0\n",
			"TypeError: Cannot read properties of undefined"},
		{"coloured", "\x1b[1;35mKeyError\x1b[0m: \x1b[35m1001\x1b[0m\nbye\n", "KeyError: 1001"},
		{"escaped", "panic: \a\x1b]0;title\n", `panic: \x07\x1b]0;title`},
	} {
		path := filepath.Join(t.TempDir(), "n1.log")
		const earlier = "panic: of an earlier start\n"
		if err := os.WriteFile(path, []byte(earlier+tc.log), 0o600); err != nil {
			t.Fatal(err)
		}
		if got := lastWords(path, int64(len(earlier))); got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}
