package testenv

import (
	"runtime"
	"strings"
	"testing"
)

func TestSummaryEndsAsGoTestDid(t *testing.T) {
	if runtime.GOOS == "windows" {
		Unsupported(t, "make test needs bash")
	}
	for _, c := range []struct {
		printed, summary string
		code             int
	}{
		{"ok  \ta\ngo test ended with 0\n", "1 passed, 0 failed", 0},
		{"--- FAIL: TestB\nwhy\nFAIL\tb\ngo test ended with 1\n", "--- FAIL: TestB\nFAIL\tb\nPackages: 0 passed, 1 failed", 1},
		{"go test ended with 2\n", "0 passed", 2},
		{"ok  \ta\n", "1 passed", 1},
	} {
		out, code := Try(t, ".", "bash", "-c", `printf %s "$1" | bash summary.sh`, "bash", c.printed)
		if code != c.code || !strings.Contains(out, c.summary) {
			t.Errorf("%q: exit code %d after\n%s", c.printed, code, out)
		}
	}
}
