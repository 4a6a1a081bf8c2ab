package grade

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/check"
	"paxbank/client/report"
	"paxbank/client/testset"
)

// A corrected expected value is checked in the stored runs, also those of submissions that the
// command does not name. Nothing is run, and the gradebook keeps all rows.
func TestCorrectedExpectedFile(t *testing.T) {
	t.Parallel()
	k := newClass(t, "  - {name: Basics, testset: basics.csv, points: 8, randomise: true}\n")
	wrong := strings.Replace(basics["basics.expected.csv"], "13,3", "14,3", 1)
	write(t, k.dir, map[string]string{"basics.expected.csv": wrong})
	for _, name := range []string{"a", "b", "c"} {
		k.add(name, map[string]string{ManifestFile: good})
	}
	all := k.submissions
	c := k.grade(t.Context(), k.options())
	for _, g := range c.Grades {
		if points(g.Score) != 2 {
			t.Fatalf("%s has %v points by the wrong file: %s", g.Submission, points(g.Score), g.note())
		}
	}
	var printed strings.Builder
	if err := c.Print(&printed); err != nil {
		t.Fatal(err)
	}
	if want := "Basics, set 1: no submission has the expected balance 2 = 14; 3 of 3 have 13."; !strings.Contains(printed.String(), want) {
		t.Errorf("%q is missing in\n%s", want, printed.String())
	}
	k.studentReport("a", "paxbank run basics-1.csv")

	// regrade grades the named submissions with a worker that cannot run anything.
	regrade := func(submissions []string, again bool) *Class {
		t.Helper()
		o := k.options()
		o.Submissions, o.Worker, o.Again = submissions, []string{"false"}, again
		return k.grade(t.Context(), o)
	}
	write(t, k.dir, basics)
	for _, step := range []struct {
		name        string
		submissions []string
	}{{"one submission", all[:1]}, {"all submissions", all}, {"no submission", nil}} {
		c := regrade(step.submissions, false)
		if len(c.Grades) != len(step.submissions) || len(c.All()) != 3 || c.ExitCode() != check.ExitPass {
			t.Errorf("%s: %d grades of %d, exit code %d", step.name, len(c.Grades), len(c.All()), c.ExitCode())
		}
		for _, name := range []string{"a", "b", "c"} {
			if row := k.row(name); row[3] != "8" || row[5] != "8" {
				t.Errorf("%s: the gradebook has %q", step.name, row)
			}
		}
	}
	stored, err := os.ReadFile(filepath.Join(k.dir, "class", "submissions", "b", "01-Basics", "run-1", "expected.csv"))
	if err != nil || string(stored) != basics["basics.expected.csv"] {
		t.Errorf("the run keeps the expected file %q, %v", stored, err)
	}

	// Without its history a run has to be repeated. Here that fails, which is no score of 0.
	write(t, k.dir, map[string]string{"basics.expected.csv": wrong})
	if err := os.Remove(filepath.Join(k.dir, "class", "submissions", "a", "01-Basics", "run-1", "history.jsonl")); err != nil {
		t.Fatal(err)
	}
	if c := regrade(all[:1], false); c.Grades[0].Status != Broken || k.row("a")[3] != "" || k.row("b")[3] != "2" {
		t.Errorf("without a history: %s, rows %q and %q", c.Grades[0].Status, k.row("a"), k.row("b"))
	}

	// Runs of another test set say nothing about this one: the old score stays, with a note.
	write(t, k.dir, map[string]string{"basics.csv": basics["basics.csv"] + "3,(1),\n"})
	regrade(nil, true)
	if row := k.row("b"); row[3] != "2" || !strings.Contains(row[len(row)-1], "graded by an earlier version of Basics") {
		t.Errorf("after a change of the test set: %q", row)
	}
}

// studentReport checks that the report of a submission has the commands and tables of the
// set that failed, and how to repeat it.
func (k *class) studentReport(name, command string) {
	k.t.Helper()
	for _, file := range []string{report.HTMLFile, report.MarkdownFile, report.GradescopeFile} {
		words := []string{"(1, 2, 3)", "committed", "PrintDB", "PrintBalance", "PrintView", "Performance", command, "balance 2: want 14, got 13"}
		path := filepath.Join(k.dir, "class", "submissions", name, file)
		if found := shows(k.t, path, words); len(found) != len(words) {
			k.t.Errorf("%s shows only %q", path, found)
		}
	}
}

// The text that repeats a set contains it with its topology.
func TestAgain(t *testing.T) {
	k := newClass(t, "  - {name: Basics, testset: basics.csv, fault: kill, repeats: 3}\n")
	s := k.options().Suite
	sec := &s.Sections[0]
	sec.Order = "free"
	failed := []check.Check{{Source: check.SourceExpected, Verdict: check.Fail}}
	text := s.again(sec, sec.set(1), &SetScore{Set: 1, Passed: 2}, 3, failed, "./bank", false)
	files := strings.Split(text, "\nEND\n")
	if len(files) != 4 || files[3] != "paxbank run basics-1.csv --order free --fault kill --repeat 10" {
		t.Fatalf("got\n%s", text)
	}
	csv, ok := strings.CutPrefix(files[0], "cat >basics-1.csv <<'END'\n")
	file, err := testset.Parse("basics-1.csv", []byte(csv))
	if !ok || err != nil || len(file.Sets) != 1 || len(file.Sets[0].Commands) != 2 || file.Sets[0].Commands[0].Text != "(1, 2, 3)" {
		t.Errorf("the test set is %q, %v", files[0], err)
	}
	if !strings.HasPrefix(files[1], "cat >basics-1.expected.csv <<'END'\n") || files[2] != "cat >basics-1.yaml <<'END'\n"+strings.TrimSpace(basics["basics.yaml"]) {
		t.Errorf("the other files are %q", files[1:3])
	}
	// The oracle finds other failures without the expected file. The suite's commands have to
	// be named, since the submission has none.
	s.Node, s.Build = "./bank {id} {listen} {data}", "make"
	failed[0].Source = check.SourceInvariant
	text = s.again(sec, sec.set(1), &SetScore{Set: 1}, 3, failed, s.Node, false)
	if strings.Contains(text, "expected") || !strings.HasSuffix(text, "\nmake &&\npaxbank run basics-1.csv --order free --fault kill --node-cmd './bank {id} {listen} {data}'") {
		t.Errorf("got\n%s", text)
	}
	// A set that fails because of an earlier one is run after it.
	text = s.again(sec, sec.set(2), &SetScore{Set: 2}, 1, failed, "./bank", true)
	if text != "paxbank run basics.csv --sets 1,2 --order free --fault kill" {
		t.Errorf("got\n%s", text)
	}
}

// Two suites with the same file name do not share a gradebook.
func TestForeignSuite(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, map[string]string{"one/suite.yaml": "", "two/suite.yaml": "", "class/x": ""})
	class, one, two := filepath.Join(dir, "class"), filepath.Join(dir, "one", "suite.yaml"), filepath.Join(dir, "two", "suite.yaml")
	for range 2 {
		if err := claim(class, one); err != nil {
			t.Fatal(err)
		}
	}
	if err := claim(class, two); err == nil || !strings.Contains(err.Error(), "has the grades of another suite, "+one) {
		t.Errorf("another suite: %v", err)
	}
	if err := os.Rename(one, filepath.Join(dir, "moved.yaml")); err != nil {
		t.Fatal(err)
	}
	if err := claim(class, filepath.Join(dir, "moved.yaml")); err != nil {
		t.Errorf("a suite that was moved: %v", err)
	}
}

// Waiting for other submissions does not use up the time of a submission.
func TestAllowance(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begin, spent := time.Now(), make(chan time.Duration, 1)
		a := newAllowance(time.Minute, func() { spent <- time.Since(begin) })
		time.Sleep(20 * time.Second)
		a.stop()
		time.Sleep(time.Hour)
		a.start()
		if got, want := <-spent, time.Hour+time.Minute; got != want {
			t.Errorf("the time was used up after %s, want %s", got, want)
		}
		a.stop()
		a.start()
		time.Sleep(time.Hour)
		if len(spent) > 0 {
			t.Error("the time was used up twice")
		}
	})
}

// Submissions without a score have no influence on the mean, and their note gives the reason.
func TestPrintNotGraded(t *testing.T) {
	grade := func(name string, r SectionResult, note string) *Grade {
		g := &Grade{Submission: name, Note: note, Sections: []SectionResult{r}}
		g.score()
		return g
	}
	c := &Class{Suite: &Suite{Sections: []Section{{Name: "A", Points: 10}}}, Grades: []*Grade{
		grade("alice", SectionResult{Status: Graded, Score: scored(10), Max: 10}, ""), grade("bob", SectionResult{Status: Failed, Score: scored(0), Max: 10}, "it did not build"),
		grade("carol", SectionResult{Status: Broken, Max: 10}, "the grader failed: "+strings.Repeat("no space is left on the disk ", 6)),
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
        disk no space is left on the disk no space is left on the disk no space…
`
	if diff := cmp.Diff(want, b.String()); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}
