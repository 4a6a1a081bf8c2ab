package report

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/check"
	"paxbank/client/outcome"
	"paxbank/client/record"
	"paxbank/client/testset"
)

func TestWholeRunLeavesOutTimeouts(t *testing.T) {
	quick := record.Call{Kind: "intra", End: 2 * time.Millisecond, Reply: outcome.Reply{Outcome: outcome.Committed}}
	timeout := record.Call{Kind: "cross", End: 2 * time.Second, Reply: outcome.Reply{Outcome: outcome.Aborted}}
	var out strings.Builder
	(&Screen{printer: printer{w: &out}}).wholeRun(&record.Run{Sets: []record.Set{
		{Set: testset.Set{Number: 1}, Calls: []record.Call{quick, timeout}, Busy: timeout.End},
		{Set: testset.Set{Number: 2}, Calls: []record.Call{quick, quick, quick}, Busy: 3 * quick.End}}})
	want := "whole run: 4 committed transfers, p50 2.00 ms, p99 2.00 ms\nlargest set: 500 committed transactions/s (set 2, 3 transactions)\n"
	if out.String() != want {
		t.Errorf("got\n%swant\n%s", &out, want)
	}
}

func TestPagesLagOnlyWhileSetsPass(t *testing.T) {
	r, run := NewRecorder(""), &record.Run{}
	var verdicts []check.SetVerdict
	for _, c := range []struct {
		second  int
		verdict check.Verdict
		due     bool
	}{{1, check.Pass, true}, {2, check.Pass, false}, {3, check.Fail, true}, {12, check.Pass, false}, {13, check.Pass, true}} {
		run.Sets, verdicts = append(run.Sets, record.Set{Ended: time.Duration(c.second) * time.Second}), append(verdicts, check.SetVerdict{Verdict: c.verdict})
		if r.pagesDue(run, verdicts) != c.due {
			t.Errorf("want %+v", c)
		}
	}
}

func TestPagesOfTheLastSetAreLeftToFinish(t *testing.T) {
	r := &Recorder{planned: []Planned{{Set: 1}}}
	if r.pagesDue(&record.Run{Sets: make([]record.Set, 1)}, []check.SetVerdict{{Verdict: check.Fail}}) {
		t.Error("the pages are written twice")
	}
}
