package gradebook

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/gap"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestWhatStandsOutOnTheClassPage(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Files{"t.csv": "1,(1),\n2,(1),\n3,(1),\n4,(1),\n5,(1),\n", "suite.yaml": "sections: [{testset: t.csv}]"})
	s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	r := score.SectionResult{Name: "t", Status: score.Graded, Console: "start: x", Runs: []score.SectionRun{{NodesFailed: true, Sets: []score.SetRun{
		{Set: 1, Verdict: result.Pass, MissedDeadline: time.Second},
		{Set: 2, Verdict: result.Pass, Earlier: []record.Attempt{{Verdict: "fail"}}},
		{Set: 3, Verdict: result.Pass, NotJudged: []gap.Gap{{Kind: "leader-stop-not-shown", Count: 1}}},
		{Set: 4, Verdict: result.Unknown},
	}}}}
	s.Sections[0].Score(&r)
	g := &score.Grade{Submission: "ann", Sections: []score.SectionResult{r}, Fetched: true, Adjustments: []score.Adjustment{{Points: -2, Reason: "late"}}}
	g.Total()
	var page strings.Builder
	if err := (&Class{Suite: s, Grades: []*score.Grade{g}}).Overview().WritePage(&page); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"passed only at a later attempt (1)", "stopped a leader (1)", "t, set 2<", "t, set 3<",
		"set 1 outlasted <code>deadline</code> (1s): raise it", "2 points taken by staff: late", "--fetch ann",
	} {
		if !strings.Contains(page.String(), want) {
			t.Errorf("the page lacks %q", want)
		}
	}
	_, table, _ := strings.Cut(page.String(), "<table>")
	if strings.Count(table, "✓!") != 2 || strings.Count(table, "✓") != 3 || strings.Contains(table, "✗") {
		t.Errorf("want three passes, two of them marked, and no failure:\n%s", table)
	}
}

func TestASubmissionThatNeverRanGetsNoRemarkOnItsRun(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Files{"t.csv": "1,(1),\n", "suite.yaml": "sections: [{testset: t.csv, visibility: hidden}]"})
	s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	for ran, runs := range map[bool][]score.SectionRun{false: nil, true: {{Sets: []score.SetRun{{Set: 1, Verdict: result.Pass}}}}} {
		g := &score.Grade{
			Submission: "ann", Status: score.Graded, Score: score.Points(1), Override: &score.Override{Reason: "shown in person"},
			Sections: []score.SectionResult{{Name: "t", Console: "start: x", OwnConsole: true, Runs: runs}},
		}
		var page strings.Builder
		if err := (&Class{Suite: s, Grades: []*score.Grade{g}}).Overview().WritePage(&page); err != nil {
			t.Fatal(err)
		}
		if remarked := strings.Contains(page.String(), ReadsHiddenSets.Cause); remarked != ran {
			t.Errorf("it ran: %t; the page speaks of its console: %t", ran, remarked)
		}
	}
}
