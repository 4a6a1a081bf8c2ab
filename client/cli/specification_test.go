package cli

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/internal/testenv"
)

// runWalkthrough runs the first set of walkthrough.csv on processes of the reference server.
func runWalkthrough(t *testing.T, flags ...string) string {
	t.Helper()
	testenv.Long(t)
	args := append([]string{"run", "../../testsets/walkthrough.csv", "--sets", "1", "--results", t.TempDir()}, flags...)
	out, err := exec.CommandContext(t.Context(), filepath.Join(testenv.Programs(t, "client", "server"), "paxbank"), args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// Rules 1 to 9 of docs/internals/transactions.md are tested in server/replica.
func TestRule10ClientRunsComparesAndPrints(t *testing.T) {
	out := runWalkthrough(t)
	for _, want := range []string{"PrintBalance(1001)  n1 : 90", "PrintDB", "PrintView", "Performance", "10 of 10 points"} {
		if !strings.Contains(out, want) {
			t.Errorf("no %q in\n%s", want, out)
		}
	}
}

func TestEarlyReleaseReachesTheServer(t *testing.T) {
	out := runWalkthrough(t, "--print", "timeline", "--early-release")
	if _, rest, _ := strings.Cut(out, "lock released"); !strings.Contains(rest, "acknowledged") {
		t.Errorf("the lock is not released first:\n%s", out)
	}
}
