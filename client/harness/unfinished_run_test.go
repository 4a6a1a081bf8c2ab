package harness

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/input/plan"
	"paxbank/client/judge/result"
	"paxbank/client/nodes/runner"
	"paxbank/client/record"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// runWith runs a script in virtual time, with options that change has changed.
func runWith(t *testing.T, text string, change func(*plan.Plan, *Options)) (res *Result, took time.Duration, err error) {
	r := &scriptedRun{script: parseScript(text), dir: t.TempDir(), counts: map[string]int{}}
	r.plan = r.script.plan(t)

	synctest.Test(t, func(t *testing.T) {
		r.began = time.Now()
		o := r.options(t, func() {})
		change(r.plan, &o)
		res, err = Run(t.Context(), r.plan, o)
		took = time.Since(r.began)
	})
	return res, took, err
}

// A run may be killed at any moment, and then leaves the files as they are.
func TestNoFileSaysPassBeforeTheLastSet(t *testing.T) {
	for _, appended := range []bool{false, true} {
		res, _, err := runWith(t, "sets: 2", func(p *plan.Plan, o *Options) {
			all := p.Sets
			if appended {
				p.Sets = all[:1]
			}
			o.After = func(_ context.Context, _ *runner.Runner, set *record.Set, _ *result.SetVerdict) (Answer, error) {
				p.Sets = all
				if set.Set.Number == 2 {
					wantOneOfTwoSets(t, o.Dir)
				}
				return Go, nil
			}
		})
		if err != nil {
			t.Fatal(err)
		}
		if summary := testenv.ReadFile(t, res.Dir, "summary.txt"); !strings.Contains(summary, "pass, 2 of 2 points") {
			t.Errorf("at the end:\n%s", summary)
		}
	}
}

func wantOneOfTwoSets(t *testing.T, dir string) {
	t.Helper()
	var summary report.Summary
	err := json.Unmarshal([]byte(testenv.ReadFile(t, dir, report.SummaryFile)), &summary)
	if err != nil || summary.Verdict != result.Unknown || summary.MaxScore != 2 {
		t.Errorf("the summary says %s with at most %g points (%v)", summary.Verdict, summary.MaxScore, err)
	}

	for file, want := range map[string]string{
		"summary.txt": "unknown, 1 of 2 points", report.JUnitFile: report.NotRun, report.GradescopeFile: report.NotRun,
		report.MarkdownFile: report.NotRun, report.HTMLFile: report.NotRun, record.HistoryFile: `"not_run":[{"set":2,`,
	} {
		if text := testenv.ReadFile(t, dir, file); !strings.Contains(text, want) {
			t.Errorf("%s lacks %q:\n%.2000s", file, want, text)
		}
	}
}

func TestAFullDiskIsNotHeldAgainstTheBank(t *testing.T) {
	for _, c := range []struct {
		name, behavior string
		diskErr        error
		want           result.Verdict
	}{
		{"the bank hangs", "gives no answer after 90s", syscall.EDQUOT, result.Unknown},
		{"the bank breaks at once", "creates money after 300ms", syscall.EDQUOT, result.Unknown},
		{"there is room", "creates money after 300ms", nil, result.Fail},
		{"another error", "creates money after 300ms", os.ErrPermission, result.Fail},
	} {
		res, took, err := runWith(t, "sets: 3\nset 2: "+c.behavior, func(_ *plan.Plan, o *Options) {
			var filled atomic.Bool // soon after set 2 has begun
			o.After = func(context.Context, *runner.Runner, *record.Set, *result.SetVerdict) (Answer, error) {
				time.AfterFunc(100*time.Millisecond, func() { filled.Store(true) })
				return Go, nil
			}
			o.Host.(*scriptedHost).probe = func(string) error {
				if !filled.Load() {
					return nil
				}
				return c.diskErr
			}
		})

		isFull := c.want == result.Unknown
		if got := res.Verdicts[1].Verdict; got != c.want || errors.Is(err, syscall.ENOSPC) != isFull || res.Run.Interrupted {
			t.Errorf("%s: set 2 is %s, want %s; error %v, interrupted %t", c.name, got, c.want, err, res.Run.Interrupted)
		}
		if isFull && took > 10*time.Second {
			t.Errorf("%s: the run took %s", c.name, took)
		}
		if causes := res.Verdicts[1].Causes; (causes == nil) != isFull {
			t.Errorf("%s: the bank is blamed for %+v", c.name, causes)
		}
	}
}
