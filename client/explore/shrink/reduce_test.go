package shrink

import (
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/harness/harnesstest"
	"paxbank/client/input/plan"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

func TestReduce(t *testing.T) {
	testenv.Long(t)
	pass, fail := result.Pass, result.Fail
	for name, c := range map[string]struct {
		wrong    func(epoch uint64) bool
		exitCode int
		original []result.Verdict
	}{
		"always wrong": {harnesstest.Always, result.ExitPass, []result.Verdict{fail}},
		"wrong once":   {func(epoch uint64) bool { return epoch == 3 }, result.ExitUnknown, []result.Verdict{pass, fail}}, // each run ends with a reset
		"right":        {func(uint64) bool { return false }, result.ExitUnknown, []result.Verdict{pass, pass}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bank, p, flags := harnesstest.OnFakeBank(t, "1,\"(3, 4, 1)\"\n,\"(1, 2, 3)\"\n,\"(5, 6, 1)\"\n")
			harnesstest.Steal(bank, 2, c.wrong)
			output := filepath.Join(t.TempDir(), "small.csv")
			res, err := Run(t.Context(), p, Options{
				Harness: harnesstest.Attached(t), Bank: flags, Attempts: 2, Budget: time.Minute, Output: output,
				Stdout: io.Discard, Stderr: io.Discard, Note: t.Logf,
				Command: func(path string, _ *plan.Options) []string { return []string{"run", path} },
			})
			if err != nil || res.ExitCode != c.exitCode || !slices.Equal(res.Original, c.original) {
				t.Fatalf("%+v, %v; want exit code %d after %v", res, err, c.exitCode, c.original)
			}
			if c.exitCode != result.ExitPass {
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

func TestEarlierSetIsKept(t *testing.T) {
	testenv.Long(t)
	bank, p, flags := harnesstest.OnFakeBank(t, `1,"(3, 4, 1)"
2,"(7, 8, 1); (3, 4, 1)"
3,"(5, 6, 1); (1, 2, 3)"
`)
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
	var out strings.Builder
	res, err := Run(t.Context(), p, Options{
		Harness: harnesstest.Attached(t), Bank: flags, Attempts: 1, Budget: time.Minute, Output: "-", LastFailed: true,
		Stdout: &out, Stderr: io.Discard, Note: t.Logf, Command: func(string, *plan.Options) []string { return nil },
	})
	const want = "Nodes\n1,\"(7, 8, 1)\",\n2,\"(1, 2, 1)\","
	if err != nil || res.ExitCode != result.ExitPass || !strings.Contains(out.String(), want) {
		t.Errorf("%+v, %v:\n%s", res, err, &out)
	}
}

func TestOnlyMidflightSetsMayBreakAnotherInvariant(t *testing.T) {
	for _, c := range []struct {
		step   *testset.Step
		failed string
		want   bool
	}{{nil, "balance", false}, {&testset.Step{}, "balance", true}, {&testset.Step{}, result.CheckProgress, false}} {
		s := shrinking{failure: Failure{Source: result.SourceInvariant, Check: "contract"}}
		s.set.Commands = []testset.Command{{Step: c.step}}
		v := result.SetVerdict{Checks: []result.Check{{Source: result.SourceInvariant, Check: c.failed, Verdict: result.Fail}}}
		if _, got := s.failureIn(&v); got != c.want {
			t.Errorf("%+v: %v", c, got)
		}
	}
}

func TestHistoryIsReducedOnABankThatStays(t *testing.T) {
	testenv.Long(t)
	others := strings.Repeat(",\"Start(3, 4, 1)\"\n,Start(5)\n", longSet/2)
	bank, p, flags := harnesstest.OnFakeBank(t, "1"+others+",\"Start(1, 2, 3) by B\"\n"+others)
	harnesstest.Steal(bank, 2, harnesstest.Always)
	var out strings.Builder
	res, err := Run(t.Context(), p, Options{
		Harness: harnesstest.Attached(t), Bank: flags, Attempts: 1, Budget: time.Hour, Output: "-",
		Stdout: &out, Stderr: io.Discard, Note: t.Logf, Command: func(string, *plan.Options) []string { return nil },
	})
	const want = "Nodes\n1,\"Start(1, 2, 3) by B\",\n"
	if err != nil || res.ExitCode != result.ExitPass || !strings.HasSuffix(out.String(), want) {
		t.Errorf("%+v, %v:\n%s", res, err, &out)
	}
}

func TestTheSetBeforeAHistoryIsShortened(t *testing.T) {
	testenv.Long(t)
	others := strings.Repeat(",Start(5)\n", longSet)
	bank, p, flags := harnesstest.OnFakeBank(t, "1,\"(7, 8, 1); (3, 4, 1)\"\n2,\"Start(1, 2, 3)\"\n"+others)
	var spoiled atomic.Bool // by a transfer to item 8
	bank.Credit = func(q *pb.TransactionRequest, _ uint64, _ int) int64 {
		to := q.GetTransfer().GetTo()
		if to == 8 {
			spoiled.Store(true)
		}
		if to == 2 && spoiled.Load() {
			return 0
		}
		return q.GetTransfer().GetAmount()
	}
	var out strings.Builder
	res, err := Run(t.Context(), p, Options{
		Harness: harnesstest.Attached(t), Bank: flags, Attempts: 1, Budget: time.Hour, Output: "-", LastFailed: true,
		Stdout: &out, Stderr: io.Discard, Note: t.Logf, Command: func(string, *plan.Options) []string { return nil },
	})
	const want = "Nodes\n1,\"(7, 8, 1)\",\n2,\"Start(1, 2, 3)\",\n"
	if err != nil || res.ExitCode != result.ExitPass || !strings.Contains(out.String(), want) {
		t.Errorf("%+v, %v:\n%s", res, err, &out)
	}
}

func TestWhichFailuresAreReducedInHaste(t *testing.T) {
	stuck := result.Check{Source: result.SourceOracle, Check: result.CheckProgress, Verdict: result.Fail}
	wrong := result.Check{Source: result.SourceInvariant, Check: "agreement", Verdict: result.Fail}
	behind := wrong
	behind.Rule = result.RuleCatchUp
	for name, c := range map[string]struct {
		checks       []result.Check
		hasty, brief bool
	}{
		"stuck":             {[]result.Check{stuck}, true, false},
		"a lock is left":    {[]result.Check{{Source: result.SourceInvariant, Check: result.CheckCleanEnd, Verdict: result.Fail}}, true, false},
		"watched to lag":    {[]result.Check{behind, stuck}, true, false},
		"wrong, and stuck":  {[]result.Check{wrong, stuck}, false, true},
		"lags, not watched": {[]result.Check{behind}, false, false},
	} {
		s := shrinking{plan: &plan.Plan{Sets: []plan.Set{{Set: drawn(t, 1)}}}}
		if s.choose(&result.SetVerdict{Checks: c.checks}); s.Harness.Hasty != c.hasty || s.Harness.BriefStuckCheck != c.brief {
			t.Errorf("%s: haste %v, brief watches %v", name, s.Harness.Hasty, s.Harness.BriefStuckCheck)
		}
	}
}

func TestAShortMidflightSetIsNotShrunkByChance(t *testing.T) {
	testenv.Long(t)
	bank, p, flags := harnesstest.OnFakeBank(t, "1,\"(7, 8, 1)\"\n,\"Start(1, 2, 1)\"\n")
	var spoiled atomic.Uint64 // the epoch of a transfer to item 8
	var byChance atomic.Bool  // has happened
	bank.Credit = func(q *pb.TransactionRequest, epoch uint64, _ int) int64 {
		switch to := q.GetTransfer().GetTo(); {
		case to == 8:
			spoiled.Store(epoch)
		case to == 2 && (epoch == spoiled.Load() || !byChance.Swap(true)):
			return 0
		}
		return q.GetTransfer().GetAmount()
	}
	var out strings.Builder
	res, err := Run(t.Context(), p, Options{
		Harness: harnesstest.Attached(t), Bank: flags, Attempts: 1, Budget: time.Hour, Output: "-",
		Stdout: &out, Stderr: io.Discard, Note: t.Logf, Command: func(string, *plan.Options) []string { return nil },
	})
	if err != nil || !byChance.Load() || !strings.Contains(out.String(), "fails in 5 of 5 runs") {
		t.Errorf("%+v, %v:\n%s", res, err, &out)
	}
}
