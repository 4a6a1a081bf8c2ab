package grade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/store"
	"paxbank/client/grade/suite"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

// A corrected expected value is checked in the stored runs, also those of submissions that the
// command does not name. Nothing is run, and the gradebook keeps all rows.
func TestCorrectedExpectedFile(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	k := newClass(t, "  - {name: Basics, testset: basics.csv, points: 8, randomise: true}\n")
	wrong := strings.Replace(gradetest.Basics["basics.expected.csv"], "13,3", "14,3", 1)
	gradetest.Write(t, k.dir, map[string]string{"basics.expected.csv": wrong})
	for _, name := range []string{"a", "b", "c"} {
		k.add(name, map[string]string{intake.ManifestFile: good})
	}
	all := k.submissions
	c := k.grade(t.Context(), k.options())
	for _, g := range c.Grades {
		if gradetest.Points(g.Score) != 2 {
			t.Fatalf("%s has %v points by the wrong file: %s", g.Submission, gradetest.Points(g.Score), gradebook.Note(g))
		}
	}
	var printed strings.Builder
	if err := c.Print(&printed); err != nil {
		t.Fatal(err)
	}
	if want := "Basics, set 1: no submission has the expected balance 2 = 14; 3 of 3 have 13."; !strings.Contains(printed.String(), want) {
		t.Errorf("%q is missing in\n%s", want, printed.String())
	}
	if !strings.Contains(printed.String(), "rows that no right bank can meet") || c.ExitCode() != result.ExitUnknown {
		t.Errorf("staff are not asked to look: exit code %d\n%s", c.ExitCode(), printed.String())
	}
	k.studentReport("a", "paxbank run basics-1.csv")

	// regrade grades the named submissions with a worker that cannot run anything.
	regrade := func(submissions []string, again bool) *gradebook.Class {
		t.Helper()
		o := k.options()
		o.Submissions, o.Worker, o.Again = submissions, []string{"false"}, again
		return k.grade(t.Context(), o)
	}
	gradetest.Write(t, k.dir, gradetest.Basics)
	for _, step := range []struct {
		name        string
		submissions []string
	}{{"one submission", all[:1]}, {"all submissions", all}, {"no submission", nil}} {
		c := regrade(step.submissions, false)
		if len(c.Grades) != len(step.submissions) || len(c.All()) != 3 || c.ExitCode() != result.ExitPass {
			t.Errorf("%s: %d grades of %d, exit code %d", step.name, len(c.Grades), len(c.All()), c.ExitCode())
		}
		for _, name := range []string{"a", "b", "c"} {
			if row := k.row(name); row[3] != "8" || row[5] != "8" {
				t.Errorf("%s: the gradebook has %q", step.name, row)
			}
		}
	}
	stored, err := os.ReadFile(filepath.Join(k.dir, "class", "submissions", "b", "01-Basics", "run-1", "expected.csv"))
	if err != nil || string(stored) != gradetest.Basics["basics.expected.csv"] {
		t.Errorf("the run keeps the expected file %q, %v", stored, err)
	}

	// Without its history a run has to be repeated. Here that fails, so the old score stays, as outdated.
	gradetest.Write(t, k.dir, map[string]string{"basics.expected.csv": wrong})
	if err := os.Remove(filepath.Join(k.dir, "class", "submissions", "a", "01-Basics", "run-1", "history.jsonl")); err != nil {
		t.Fatal(err)
	}
	c = regrade(all[:1], false)
	if c.ExitCode() != result.ExitInternal || c.Grades[0].Stale() == "" || k.row("a")[3] != "8" || k.row("b")[3] != "2" {
		t.Errorf("without a history: %s, rows %q and %q", c.Grades[0].Status, k.row("a"), k.row("b"))
	}

	// Runs of another test set say nothing about this one: the old score stays, with a note.
	gradetest.Write(t, k.dir, map[string]string{"basics.csv": gradetest.Basics["basics.csv"] + "3,(1),\n"})
	regrade(nil, true)
	if row := k.row("b"); row[3] != "2" || !strings.Contains(row[len(row)-1], "graded before a change of the test set") {
		t.Errorf("after a change of the test set: %q", row)
	}
}

// studentReport checks that the report of a submission has the commands and tables of the
// set that failed, and how to repeat it.
func (k *class) studentReport(name, command string) {
	k.t.Helper()
	for _, file := range []string{report.HTMLFile, report.MarkdownFile, report.GradescopeFile} {
		words := []string{"(1, 2, 3)", "committed", "PrintDB", "PrintBalance", "PrintView", "Performance", command, "balance of item 2: expected 14, got 13"}
		path := filepath.Join(k.dir, "class", "submissions", name, file)
		if found := shows(k.t, path, words); len(found) != len(words) {
			k.t.Errorf("%s shows only %q", path, found)
		}
	}
}

// Two suites with the same file name do not share a gradebook.
func TestForeignSuite(t *testing.T) {
	dir := t.TempDir()
	gradetest.Write(t, dir, map[string]string{"one/suite.yaml": "", "two/suite.yaml": "", "class/x": ""})
	class, one, two := filepath.Join(dir, "class"), filepath.Join(dir, "one", "suite.yaml"), filepath.Join(dir, "two", "suite.yaml")
	for range 2 {
		if err := store.Claim(class, one); err != nil {
			t.Fatal(err)
		}
	}
	if err := store.Claim(class, two); err == nil || !strings.Contains(err.Error(), "has the grades of another suite, "+one) {
		t.Errorf("another suite: %v", err)
	}
	if err := os.Rename(one, filepath.Join(dir, "moved.yaml")); err != nil {
		t.Fatal(err)
	}
	if err := store.Claim(class, filepath.Join(dir, "moved.yaml")); err != nil {
		t.Errorf("a suite that was moved: %v", err)
	}
}

// Submissions without a score have no influence on the mean, and their note gives the reason.
func TestPrintNotGraded(t *testing.T) {
	grade := func(name string, r score.SectionResult, note string) *score.Grade {
		g := &score.Grade{Submission: name, Note: note, Sections: []score.SectionResult{r}}
		g.Total()
		return g
	}
	c := &gradebook.Class{Suite: &suite.Suite{Sections: []suite.Section{{Name: "A", Points: 10}}}, Grades: []*score.Grade{
		grade("alice", score.SectionResult{Status: score.Graded, Score: score.Points(10), Max: 10}, ""), grade("bob", score.SectionResult{Status: score.Failed, Score: score.Points(0), Max: 10}, "it did not build"),
		grade("carol", score.SectionResult{Status: score.Broken, Max: 10}, "the grader failed: "+strings.Repeat("no space is left on the disk ", 6)),
	}}
	var b strings.Builder
	if err := c.Print(&b); err != nil {
		t.Fatal(err)
	}
	const want = ` Submission | Status       | Score of 10 | A of 10 | Time
------------+--------------+-------------+---------+------
 alice      | graded       |          10 |      10 |  0 s
 bob        | failed       |           0 |       0 |  0 s
 carol      | grader error |           - |       - |  0 s
 mean       | 2 scores     |           5 |       5 |
 median     |              |           5 |       5 |

 bob    it did not build
 carol  the grader failed: no space is left on the disk no space is left on the
        disk no space is left on the disk no space is left on the disk no space
        is left on the disk no space is left on the disk

1 without a score, because the grader failed.
Remove the cause and grade again.
`
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
