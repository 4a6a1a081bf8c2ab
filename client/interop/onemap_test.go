package interop

import (
	"context"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"paxbank/client/check"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// A bank whose nodes share one map gets every balance and outcome right. It fails, because its
// transfers reach no other node before they are answered. The same bank passes when it sends what
// banks send that replicate, in whatever way.
func TestOneMap(t *testing.T) {
	testenv.Long(t)
	root, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	client, node := testenv.Program(t, "client"), testenv.Program(t, "client/interop/testdata/onemap")
	for _, style := range []string{"alone", "pull", "batch"} {
		ctx, cancel := context.WithTimeout(t.Context(), runTimeout)
		defer cancel()
		cmd := exec.CommandContext(ctx, client, "run", "testsets/course.csv", "--sets", "1-3", "--json", "--results", t.TempDir(),
			"--node-cmd", node+" "+style+" {id} {listen} {data}")
		cmd.Dir = root
		cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
		cmd.WaitDelay = 20 * time.Second
		var stderr strings.Builder
		cmd.Stderr = &stderr
		out, _ := cmd.Output() // the exit code is that of the verdict
		var s report.Summary
		if err := json.Unmarshal(out, &s); err != nil {
			t.Fatalf("%s: %v\n%s", style, err, stderr.String())
		}
		_, messages := messagesOf(&s)
		if style != "alone" {
			if s.Verdict != check.Pass || s.Score != s.MaxScore {
				t.Errorf("%s: %s, %g of %g points\n%s\n%s", style, s.Verdict, s.Score, s.MaxScore, strings.Join(messages, "\n"), stderr.String())
			}
			continue
		}
		if s.Verdict != check.Fail || s.Score != 0 {
			t.Errorf("%s: %s, %g points\n%s", style, s.Verdict, s.Score, stderr.String())
		}
		for i := range s.Sets {
			if c := s.Sets[i].Causes; len(c) != 1 || c[0].Name != "not-replicated" {
				t.Errorf("%s: set %d has the causes %+v", style, s.Sets[i].Set, c)
			}
		}
	}
}
