package explore

import (
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/explore/shrink"
	"paxbank/client/harness/harnesstest"
	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

// rerunLast reruns the last set of a plan, which has failed in a way that a delay explains. The others have passed.
func rerunLast(t *testing.T, p *plan.Plan, flags plan.Options) (result.Verdict, Reduced, error) {
	late := result.SetVerdict{Verdict: result.Fail, Checks: []result.Check{{Check: result.CheckProgress, Verdict: result.Fail}}}
	late.DelayExplains = true
	verdicts := append(slices.Repeat([]result.SetVerdict{{Verdict: result.Pass}}, len(p.Sets)-1), late)
	failure := Failures(p, make([]record.Set, len(p.Sets)), verdicts)[0]
	return Rerun(t.Context(), p, failure, shrink.Options{
		Harness: harnesstest.Attached(t), Bank: flags, Attempts: 2, Budget: time.Minute, Output: filepath.Join(t.TempDir(), "r.csv"),
		Command: func(path string, _ *plan.Options) []string { return []string{"run", path} },
	})
}

// The bank fails in at most one rerun, so nothing is reduced.
func TestRerunDecidesWithoutTheReduction(t *testing.T) {
	testenv.Long(t)
	for wrongEpoch, want := range map[uint64]result.Verdict{0: result.Pass, 3: result.Fail} { // each run ends with a reset
		bank, p, flags := harnesstest.OnFakeBank(t, "1,\"(1, 2, 3)\"\n")
		harnesstest.Steal(bank, 2, func(epoch uint64) bool { return epoch == wrongEpoch })
		got, reduced, err := rerunLast(t, p, flags)
		if got != want || reduced != (Reduced{}) || err != nil {
			t.Errorf("wrong in epoch %d: %s, %q, %v; want %s", wrongEpoch, got, reduced, err, want)
		}
	}
}

const threeSets = `1,"(3, 4, 1)"
2,"(7, 8, 1); (3, 4, 1)"
3,"(5, 6, 1); (1, 2, 3)"
`

func TestRerunKeepsTheSetThatAFailureNeeds(t *testing.T) {
	testenv.Long(t)
	bank, p, flags := harnesstest.OnFakeBank(t, threeSets)
	var spoiled atomic.Uint64 // the epoch after a transfer to item 8
	bank.Credit = func(q *pb.TransactionRequest, epoch uint64, _ int) int64 {
		switch to := q.GetTransfer().GetTo(); {
		case to == 8:
			spoiled.Store(epoch + 1)
		case to == 2 && epoch == spoiled.Load():
			return 0
		}
		return q.GetTransfer().GetAmount()
	}
	got, reduced, err := rerunLast(t, p, flags)
	const want = "Nodes\n1,\"(7, 8, 1)\",\n2,\"(1, 2, 1)\","
	if got != result.Fail || !strings.Contains(reduced.Text, want) || err != nil {
		t.Errorf("%s, %v:\n%s", got, err, reduced.Text)
	}
}

func TestAnotherSetsFailureConfirmsNothing(t *testing.T) {
	testenv.Long(t)
	bank, p, flags := harnesstest.OnFakeBank(t, threeSets)
	harnesstest.Steal(bank, 8, harnesstest.Always)
	if got, reduced, err := rerunLast(t, p, flags); got != result.Unknown || reduced != (Reduced{}) || err != nil {
		t.Errorf("%s, %q, %v", got, reduced, err)
	}
}

func TestAFailureRunsAgainAfterThePassesBeforeIt(t *testing.T) {
	kinds := map[rune]result.Verdict{'p': result.Pass, 'F': result.Fail, '?': result.Unknown}
	for _, c := range []struct {
		verdicts string
		kept     bool
		want     []int // sets before each failure
	}{
		{"pp?p", false, nil},
		{"FppFFp?pF", false, []int{0, 2, 0, 1}},
		{"FppFF", true, []int{0, 3, 4}},
		{strings.Repeat("p", 2*batchSize) + "F", false, []int{batchSize - 1}},
	} {
		p := &plan.Plan{KeepState: c.kept, Sets: make([]plan.Set, len(c.verdicts))}
		var verdicts []result.SetVerdict
		for i, kind := range c.verdicts {
			p.Sets[i].Number = i + 1
			verdicts = append(verdicts, result.SetVerdict{Verdict: kinds[kind]})
		}
		var got []int
		for _, f := range Failures(p, make([]record.Set, len(verdicts)), verdicts) {
			got = append(got, len(f.Before))
			if len(f.Before) > 0 && f.Before[0].Number != f.Set.Number-len(f.Before) {
				t.Errorf("%s: the sets before %d begin with %d", c.verdicts, f.Set.Number, f.Before[0].Number)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", c.verdicts, got, c.want)
		}
	}
}

func TestAFailureThatCountsSurvivesALaterError(t *testing.T) {
	for certain, want := range map[bool]int{true: result.ExitFail, false: result.ExitUnknown} {
		var out strings.Builder
		x := &exploration{}
		x.Reduce = shrink.Options{Stdout: &out, Columns: 80, Note: t.Logf}
		x.Reduce.Harness.Dir = filepath.Join(t.TempDir(), "gone")
		stale := &result.SetVerdict{Set: 3, Verdict: result.Fail, Checks: []result.Check{{Verdict: result.Fail}},
			Causes: []result.Cause{{Title: "a read is stale", Evidence: strings.Repeat("long ", 50), Checks: []int{0}}}}
		err := x.confirm(t.Context(), &finding{verdict: stale, certain: certain})
		if (err == nil) != certain || x.exitCode() != want || strings.Count(out.String(), "Set 3: a read is stale\n") != 1 {
			t.Errorf("certain %t: %v, exit code %d:\n%s", certain, err, x.exitCode(), &out)
		}
		for line := range strings.Lines(out.String()) {
			if strings.Contains(line, "long") && len(line) > 81 {
				t.Errorf("too wide: %s", line)
			}
		}
	}
}
