package repeat

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/harness"
	"paxbank/client/harness/harnesstest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// Set 1 always passes, and set 2 fails the first time only.
func TestSeries(t *testing.T) {
	for name, c := range map[string]struct {
		budget     string
		onlyFailed bool
		exitCode   int
		firstRuns  int // of set 1
	}{
		"no failure is tolerated": {"0", false, result.ExitFail, 3},
		"one is tolerated":        {"1", false, result.ExitPass, 3},
		"only failed sets":        {"0", true, result.ExitFail, 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			bank, p, _ := harnesstest.OnFakeBank(t, "1,\"(3, 4, 1)\"\n2,\"(1, 2, 3)\"\n")
			harnesstest.Steal(bank, 2, func(epoch uint64) bool { return epoch == 2 })
			budget, err := ParseBudget(c.budget)
			if err != nil {
				t.Fatal(err)
			}
			k, err := Run(t.Context(), p, Options{
				Harness: harnesstest.Attached(t), Runs: 3, Budget: budget, OnlyFailed: c.onlyFailed, Note: t.Logf,
				Command: func(*result.SetVerdict) []string { return []string{"run"} },
			})
			if err != nil {
				t.Fatal(err)
			}
			first, second := k.Sets[0].Tally, k.Sets[1].Tally
			if k.Result().ExitCode() != c.exitCode || first != (Tally{Pass: c.firstRuns}) || second != (Tally{Pass: 2, Fail: 1}) {
				t.Errorf("exit code %d, set 1 %+v, set 2 %+v", k.Result().ExitCode(), first, second)
			}
		})
	}
}

func TestPassesWithoutTheirFaultAreCounted(t *testing.T) {
	k := &Campaign{Sets: []repeatedSet{{Set: 1}}}
	for _, missed := range []string{"", "nothing was sent", ""} {
		set := record.Set{Midflight: &record.Midflight{Missed: missed, MissedLine: 4}}
		k.add(&harness.Result{Run: record.Run{Sets: []record.Set{set}}, Verdicts: []result.SetVerdict{{Set: 1, Verdict: result.Pass}}}, nil)
	}
	k.updateVerdicts(result.Pass)
	var screen strings.Builder
	err := k.Print(&screen)
	for _, want := range []string{"without its fault in 1 of 3 passes", "line 4: nothing was sent", "1 of 1 sets pass, 1 without the fault"} {
		if err != nil || !strings.Contains(screen.String(), want) {
			t.Errorf("want %q (%v):\n%s", want, err, &screen)
		}
	}
}

func TestNothingPassesBeforeTheLastRunIsStored(t *testing.T) {
	for name, interruptAfter := range map[string]int{"finished": 0, "interrupted between runs": 1} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			_, p, _ := harnesstest.OnFakeBank(t, "1,\"(3, 4, 1)\"\n")
			o := Options{Harness: harnesstest.Attached(t), Runs: 2}
			saysPass := func() bool {
				stored, _ := os.ReadFile(filepath.Join(o.Harness.Dir, "repeat.json")) // there is none during the first run
				return strings.Contains(string(stored), `"verdict": "pass"`)
			}

			ctx, interrupt := context.WithCancel(t.Context())
			defer interrupt()
			runs := 0
			o.Note = func(string, ...any) {
				if runs++; runs == interruptAfter {
					interrupt()
				}
				if saysPass() {
					t.Errorf("repeat.json says pass during run %d", runs)
				}
			}

			k, err := Run(ctx, p, o)
			if err != nil {
				t.Fatal(err)
			}
			finished := interruptAfter == 0
			if saysPass() != finished || (k.Result().ExitCode() == result.ExitPass) != finished {
				t.Errorf("repeat.json says pass: %t, exit code %d", saysPass(), k.Result().ExitCode())
			}
		})
	}
}

func TestASeriesThatEndsEarlySaysWhyItsPassesGiveNoVerdict(t *testing.T) {
	run := &harness.Result{Run: record.Run{Sets: []record.Set{{}}}, Verdicts: []result.SetVerdict{{Set: 1, Verdict: result.Pass}}}
	k := &Campaign{Requested: 50, Sets: []repeatedSet{{Set: 1}}, first: run}
	k.add(run, nil)
	k.updateVerdicts(result.Unknown)
	if note := k.Result().Notes[1]; !strings.HasPrefix(note, "no verdict, since the series of 50 runs ended early") {
		t.Error(note)
	}
}
