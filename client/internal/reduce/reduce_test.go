package reduce

import (
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/check"
	"paxbank/client/internal/plantest"
	"paxbank/client/plan"
	"paxbank/internal/testenv"
)

func TestReduce(t *testing.T) {
	pass, fail := check.Pass, check.Fail
	for name, c := range map[string]struct {
		wrong    func(epoch uint64) bool
		exitCode int
		original []check.Verdict
	}{
		"always wrong": {plantest.Always, check.ExitPass, []check.Verdict{fail}},
		"wrong once":   {func(epoch uint64) bool { return epoch == 2 }, check.ExitUnknown, []check.Verdict{pass, fail}},
		"right":        {func(uint64) bool { return false }, check.ExitUnknown, []check.Verdict{pass, pass}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bank, p, flags := plantest.OnFakeBank(t, "1,\"(3, 4, 1)\"\n,\"(1, 2, 3)\"\n,\"(5, 6, 1)\"\n")
			plantest.Steal(bank, 2, c.wrong)
			output := filepath.Join(t.TempDir(), "small.csv")
			res, err := Run(t.Context(), p, Options{
				Harness: plantest.Attached(t), Bank: flags, Attempts: 2, Budget: time.Minute, Output: output,
				Stdout: io.Discard, Stderr: io.Discard, Note: t.Logf,
				Command: func(path string, _ *plan.Options) []string { return []string{"run", path} },
			})
			if err != nil || res.ExitCode != c.exitCode || !slices.Equal(res.Original, c.original) {
				t.Fatalf("%+v, %v; want exit code %d after %v", res, err, c.exitCode, c.original)
			}
			if c.exitCode != check.ExitPass {
				return
			}
			small, err := flags.Read(output)
			if err != nil {
				t.Fatal(err)
			}
			commands, text := small.Sets[0].Commands, testenv.ReadFile(t, output)
			if len(commands) != 1 || commands[0].To != 2 || !strings.Contains(text, "fails in 5 of 5 runs") {
				t.Errorf("reduced to\n%s", text)
			}
		})
	}
}
