package explore

import (
	"path/filepath"
	"testing"
	"time"

	"paxbank/client/check"
	"paxbank/client/internal/judge"
	"paxbank/client/internal/plantest"
	"paxbank/client/internal/reduce"
	"paxbank/client/plan"
	"paxbank/client/record"
)

// The first failure is one that a delay explains. The bank then fails in at most one rerun, so nothing is reduced.
func TestRerunDecidesWithoutTheReduction(t *testing.T) {
	late := &check.SetVerdict{Verdict: check.Fail, Checks: []check.Check{{Check: judge.CheckProgress, Verdict: check.Fail}}}
	for wrongEpoch, want := range map[uint64]check.Verdict{0: check.Pass, 2: check.Fail} {
		bank, p, flags := plantest.OnFakeBank(t, "1,\"(1, 2, 3)\"\n")
		plantest.Steal(bank, 2, func(epoch uint64) bool { return epoch == wrongEpoch })
		got, reduced, err := Rerun(t.Context(), p, Failure{p.Sets[0], &record.Set{}, late}, reduce.Options{
			Harness: plantest.Attached(t), Bank: flags, Attempts: 2, Budget: time.Minute, Output: filepath.Join(t.TempDir(), "r.csv"),
			Command: func(path string, _ *plan.Options) []string { return []string{"run", path} },
		})
		if got != want || reduced != (Reduced{}) || err != nil {
			t.Errorf("wrong in run %d: %s, %q, %v; want %s", wrongEpoch, got, reduced, err, want)
		}
	}
}
