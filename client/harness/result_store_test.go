package harness

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/client/support/load"
	"paxbank/internal/testenv"
)

// The bank loses a credit twice: before a calibration finds that it needs a pause, and while others hold it up.
// No delay explains the second time, so its later pass does not count.
func TestAttemptsOfAllLayersAreStored(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	// Its third start is the first that can execute a calibration. It counts starts, so that no time matters.
	const bank = `echo >>%s; start=$(($(wc -l <%[1]s)))
pay() { case $start in 1|4) move $1 99 $3;; 2) ;; *) move $*;; esac; }`
	r := newShellRun(t, fmt.Sprintf(bank, filepath.Join(t.TempDir(), "count")), "deadline: 2s\n", "(1, 2, 7)")
	r.Console.Settle = 500 * time.Millisecond // so that no wait is given up before the deadline
	r.Machine, r.Host.(*testHost).delay = &roomyMachine{shared: true}, func(*load.Watch, time.Time) load.Delay { return load.ShortDelay }
	r.expect("unknown")
	earlier := history(t, r.Dir).Sets[0].Earlier
	if len(earlier) != 2 || earlier[0].Reason != discardedBeforeCalibration || earlier[1].Reason != discardedUnderLoad {
		t.Fatalf("earlier tries: %+v", earlier)
	}
	text := testenv.ReadFile(t, r.Dir, report.MarkdownFile)
	for i, attempt := range earlier {
		stored := judge.Set(&history(t, filepath.Join(r.Dir, report.AttemptsDir, strconv.Itoa(i+1))).Sets[0], nil)
		if string(stored.Verdict) != attempt.Verdict || stored.Verdict == result.Pass || !strings.Contains(text, fmt.Sprint("Attempt ", i+1)) {
			t.Errorf("try %d is %+v, and its history gives %s:\n%s", i+1, attempt, stored.Verdict, text)
		}
	}
}

// Set 3 has failed ahead of its turn when the run ends after set 2.
func TestAttemptsAheadOfAnEarlyEndAreStored(t *testing.T) {
	for _, answer := range []Answer{Quit, Go} {
		r := newOverlapRun(t)
		r.spoil = func(set *record.Set, _ int) {
			if set.Set.Number == 3 {
				setBalance(set, 31, 12)
			}
		}
		ctx, interrupt := context.WithCancel(t.Context())
		r.After = func(_ context.Context, _ *runner.Runner, set *record.Set, _ *result.SetVerdict) (Answer, error) {
			if set.Set.Number != 2 {
				return Go, nil
			}
			if answer == Go {
				interrupt()
			}
			return answer, nil
		}
		res := r.want(ctx, "", 1, 1, 1, 1)
		interrupt()
		run := history(t, r.Dir)
		attempts := run.Ahead[3]
		if answer == Quit {
			attempts = run.Sets[2].Earlier
		}
		stored := judge.Set(&history(t, filepath.Join(r.Dir, report.AttemptsDir, "1")).Sets[0], nil)
		if len(attempts) != 1 || stored.Verdict != result.Fail || res.Verdict().Verdict != result.Unknown {
			t.Errorf("tries %+v, stored as %s, in a run that is %s", attempts, stored.Verdict, res.Verdict().Verdict)
		}
		for _, file := range []string{report.MarkdownFile, report.HTMLFile, report.GradescopeFile} {
			if !strings.Contains(testenv.ReadFile(t, r.Dir, file), "Attempt 1 failed "+discardedAtEarlyEnd) {
				t.Errorf("answer %v: %s lacks the attempt", answer, file)
			}
		}
	}
}

// history reads the history of a run that has ended.
func history(t *testing.T, dir string) *record.Run {
	t.Helper()
	f, err := os.Open(filepath.Join(dir, record.HistoryFile))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	run, err := record.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	return run
}
