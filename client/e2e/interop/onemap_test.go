package interop

import (
	"context"
	"encoding/json"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// A bank whose nodes share one map gets every balance and outcome right. It fails, because its
// transfers reach no other node before they are answered. When it sends what banks send that
// replicate, in whatever way, it passes until the node with the map fails, whatever it does then.
func TestOneMap(t *testing.T) {
	testenv.Long(t)
	root, err := filepath.Abs("../../..")
	if err != nil {
		t.Fatal(err)
	}
	client, node := testenv.Program(t, "client"), testenv.Program(t, "client/e2e/interop/testdata/onemap")
	run := func(t *testing.T, style string, args ...string) (report.Summary, string) {
		ctx, cancel := context.WithTimeout(t.Context(), runTimeout)
		defer cancel()
		cmd := exec.CommandContext(ctx, client, append([]string{"run", "--json", "--results", t.TempDir(),
			"--node-cmd", node + " " + style + " {id} {listen} {data}"}, args...)...)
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
		return s, stderr.String()
	}
	failure := t.TempDir()
	testenv.WriteFiles(t, failure, map[string]string{"f.csv": "1,\"(1, 2, 1)\",\n,F(n1),\n,\"(1, 2, 1)\",\n2,\"(1, 2, 1)\",\n"})
	t.Run("the node with the map fails", func(t *testing.T) {
		t.Parallel()
		s, stderr := run(t, "batch", filepath.Join(failure, "f.csv"), "--clusters", "1", "--deadline", "1s", "--no-overlap")
		if e := s.Sets[0].Enforcement; s.Sets[0].Score != 0 || e == nil || !e.Enforced || s.Sets[1].Verdict != result.Pass {
			t.Errorf("%s, %g points, %+v\n%s", s.Verdict, s.Score, e, stderr)
		}
	})
	t.Run("tricks against failures", func(t *testing.T) {
		t.Parallel()
		var wg sync.WaitGroup // the runs mostly wait
		for _, style := range []string{"views", "silent", "heir"} {
			wg.Go(func() {
				t.Run(style, func(t *testing.T) {
					s, stderr := run(t, style, "testsets/course.csv", "--sets", "14", "--deadline", "1s")
					if e := s.Sets[0].Enforcement; s.Score == s.MaxScore || e == nil || !e.Enforced {
						t.Errorf("%s, %g of %g points, %+v\n%s", s.Verdict, s.Score, s.MaxScore, e, stderr)
					}
				})
			})
		}
		wg.Wait()
	})
	// Connections of the nodes' own cannot be cut. The run has to say so, and a kill still ends them.
	t.Run("the nodes bypass the links", func(t *testing.T) {
		t.Parallel()
		args := []string{filepath.Join(failure, "f.csv"), "--sets", "1", "--clusters", "1"}
		s, stderr := run(t, "backdoor", args...)
		if e := s.Sets[0].Enforcement; s.Verdict != result.Pass || e == nil || e.Enforced && runtime.GOOS == "linux" {
			t.Errorf("%s, %+v\n%s", s.Verdict, e, stderr)
		}
		if s, stderr = run(t, "backdoor", append(args, "--fault", "kill", "--deadline", "1s")...); s.Score != 0 {
			t.Errorf("with --fault kill: %s, %g points\n%s", s.Verdict, s.Score, stderr)
		}
	})
	t.Run("no node fails", func(t *testing.T) {
		t.Parallel()
		for _, style := range []string{"alone", "pull", "batch"} {
			s, stderr := run(t, style, "testsets/course.csv", "--sets", "1-3")
			_, messages := messagesOf(&s)
			if style != "alone" {
				if s.Verdict != result.Pass || s.Score != s.MaxScore {
					t.Errorf("%s: %s, %g of %g points\n%s\n%s", style, s.Verdict, s.Score, s.MaxScore, strings.Join(messages, "\n"), stderr)
				}
				continue
			}
			if s.Verdict != result.Fail || s.Score != 0 {
				t.Errorf("%s: %s, %g points\n%s", style, s.Verdict, s.Score, stderr)
			}
			for i := range s.Sets {
				if c := s.Sets[i].Causes; len(c) != 1 || c[0].Name != "not-replicated" {
					t.Errorf("%s: set %d has the causes %+v", style, s.Sets[i].Set, c)
				}
			}
		}
	})
}
