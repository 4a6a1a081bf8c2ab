package regrade

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
)

// When a run is checked again, the attempts that do not count are still named, and each can be checked
// again by itself.
func TestEarlierAttempts(t *testing.T) {
	run, testset := recorded(t)
	dir := t.TempDir()
	write(t, dir, plan.TestSetInput, string(testset))
	tried := run.Sets[0]
	tried.Calls = append([]record.Call{}, tried.Calls...)
	tried.Calls[0].Outcome = outcome.Aborted
	tried.Crashes = []record.Crash{{Node: "n1", Reason: "exit status 2"}}
	first := judge.Judge(&tried, nil)
	recorder := report.NewRecorder(dir)
	if err := recorder.WriteAttempt(run, 1, &tried, &first); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(dir, report.AttemptsDir, "1", report.HTMLFile))
	if link := `href="./../../nodes/n1.log"`; err != nil || !strings.Contains(string(page), link) {
		t.Errorf("the page of the attempt lacks %s: %v", link, err)
	}
	run.Sets[0].Earlier = []record.Attempt{judge.AttemptOf(&tried, &first, 3.14)}
	var verdicts []result.SetVerdict
	for i := range run.Sets {
		verdicts = append(verdicts, judge.Set(&run.Sets[i], nil))
	}
	if err := recorder.Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	stricter := write(t, t.TempDir(), "stricter.csv", "1,outcome,line:2,committed,1\n")
	if _, err := open(t, dir, stricter).Write(); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{report.SummaryFile, "summary.txt", report.HTMLFile, report.MarkdownFile} {
		want := "Attempt 1 failed on a busy machine (3.1 times slower than when idle), and does not count: " + first.Causes[0].Title
		if name == report.SummaryFile {
			want = `"title": "` + first.Causes[0].Title
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || !strings.Contains(string(text), want) {
			t.Errorf("%s does not contain %q (%v)", name, want, err)
		}
	}
	before := open(t, filepath.Join(dir, report.AttemptsDir, "1"), stricter)
	if len(before.Verdicts) != 1 || before.Verdicts[0].Verdict != first.Verdict || first.Verdict != result.Fail || before.Incomplete != "" {
		t.Errorf("the first try, checked again: %+v", before)
	}
}

func TestPassedAttemptSaysPassOnlyAfterTheLastSet(t *testing.T) {
	run, _ := recorded(t)
	dir := t.TempDir()
	want := func(when string, verdict result.Verdict) {
		t.Helper()
		var summary struct{ Verdict result.Verdict }
		text, err := os.ReadFile(filepath.Join(dir, report.AttemptsDir, "1", report.SummaryFile))
		if err != nil || json.Unmarshal(text, &summary) != nil || summary.Verdict != verdict {
			t.Errorf("%s, the summary of the tries says %q (%v), want %s", when, summary.Verdict, err, verdict)
		}
	}

	run.Sets = run.Sets[:1]
	verdicts := []result.SetVerdict{judge.Set(&run.Sets[0], nil)}
	recorder := report.NewRecorder(dir)
	if err := recorder.WriteAttempt(run, 1, &run.Sets[0], &verdicts[0]); err != nil {
		t.Fatal(err)
	}
	want("during the run", result.Unknown)

	run.NotRun = []record.NotRun{{Set: 2}}
	if err := recorder.Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	want("after an early end", result.Unknown)

	run.NotRun = nil
	if err := recorder.Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	want("after the last set", result.Pass)
}
