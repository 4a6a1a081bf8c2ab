package grade

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/record/recordtest"
	"paxbank/client/report"
	"paxbank/internal/topology"
)

// studentFiles are the files that students may read.
var studentFiles = []string{report.HTMLFile, report.MarkdownFile, report.JUnitFile}

// shows returns those of the words that are in the file.
func shows(t *testing.T, path string, words []string) (found []string) {
	t.Helper()
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range words {
		if strings.Contains(string(data), w) {
			found = append(found, w)
		}
	}
	return found
}

// secretSuite has a visible section and sections with restricted visibility, each with
// its own test set.
func secretSuite(t *testing.T) *suite.Suite {
	t.Helper()
	dir := t.TempDir()
	files := map[string]string{"bank.yaml": "clusters: [{id: c1, nodes: [n1], first_item: 1, last_item: 90000}]\n"}
	suiteText := "node: ./server {id} {listen} {data}\nsections:\n"
	for _, s := range []struct{ name, visibility string }{{"Open", "visible"}, {"Hush", "hidden"}, {"Afterwards", "after_due_date"}, {"Posted", "after_published"}, {"Sealed", "visible, commands: hidden"}} {
		suiteText += "  - {name: " + s.name + ", testset: " + strings.ToLower(s.name) + ".csv, topology: bank.yaml, points: 7, visibility: " + s.visibility + "}\n"
		files[strings.ToLower(s.name)+".csv"] = "1,\"(1, 2, 3)\",\n"
	}
	files["suite.yaml"] = suiteText
	gradetest.Write(t, dir, files)
	s, err := suite.Read(filepath.Join(dir, "suite.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// Sections with restricted visibility appear only in the files for staff.
func TestStudentFilesKeepSecrets(t *testing.T) {
	s := secretSuite(t)
	g := &score.Grade{Schema: score.Schema, Submission: "alice", Suite: "suite", Containment: "none"}
	for i := range s.Sections {
		name := s.Sections[i].Name
		item := []string{"501", "71002", "71003", "71004", "71005"}[i]
		r := score.SectionResult{
			Name: name, Status: score.Graded, Verdict: result.Fail, Visibility: s.Sections[i].Visibility, Max: 7,
			Runs: []score.SectionRun{{Dir: "run-1", Note: "run of " + name + "; the end of its log: (" + item + ")", Sets: []score.SetRun{{
				Set: 1, Verdict: result.Fail, Max: 1, Note: "note of " + name,
				Earlier: []record.Attempt{{Contention: 3, Verdict: "fail", Found: []record.Found{{Title: "transfers are aborted", Command: "(" + item + ", 1, 1)", Evidence: "aborted " + item}}}},
				Checks: []result.Check{{
					Source: result.SourceExpected, Check: "balance", Target: item, Expected: "want-" + item, Actual: "got-" + item,
					Verdict: result.Fail, Message: "message about " + item + " of " + name, FirstDifference: "difference-" + item,
				}},
			}}}},
		}
		s.Sections[i].Score(&r)
		g.Sections = append(g.Sections, r)
	}
	g.Total()
	dir := t.TempDir()
	if _, err := feedback.Write(g, s, dir); err != nil {
		t.Fatal(err)
	}
	if want := "repeated because the machine was busy: Open, set 1 (transfers are aborted), and 4 other sets"; !strings.HasSuffix(gradebook.Note(g), want) {
		t.Errorf("the gradebook has the note %q, want %q in it", gradebook.Note(g), want)
	}
	secrets := []string{"Hush", "hush.csv", "Afterwards", "afterwards.csv", "Posted", "posted.csv", "71002", "71003", "71004", "71005", "after_due_date", "after due date", "hidden", "of 35"}
	for _, name := range studentFiles {
		if found := shows(t, filepath.Join(dir, name), secrets); len(found) > 0 {
			t.Errorf("%s, which students read, shows %q", name, found)
		}
		if open := []string{"Open", "want-501", "Sealed", "The commands of this section are not shown."}; len(shows(t, filepath.Join(dir, name), open)) != len(open) {
			t.Errorf("%s shows nothing of the visible section", name)
		}
		if tried := shows(t, filepath.Join(dir, name), []string{"aborted 501"}); name != report.JUnitFile && len(tried) == 0 {
			t.Errorf("%s does not show what the try before found", name)
		}
	}
	for _, name := range []string{feedback.StaffFile, report.GradescopeFile} {
		if found := shows(t, filepath.Join(dir, name), []string{"Hush", "71002", "Afterwards", "71003", "Posted", "71004"}); len(found) != 6 {
			t.Errorf("%s, which staff read, shows only %q", name, found)
		}
	}
	marks := []string{"For staff only", "hidden sets", `href="../../` + gradebook.ClassPageFile + `"`}
	if found := shows(t, filepath.Join(dir, feedback.StaffFile), marks); len(found) != len(marks) {
		t.Errorf("%s has only %q of %q", feedback.StaffFile, found, marks)
	}
	// Gradescope shows the text of a visible section to students.
	if found := shows(t, filepath.Join(dir, report.GradescopeFile), []string{"71005"}); len(found) > 0 {
		t.Errorf("%s shows commands that the suite hides", report.GradescopeFile)
	}
	if len(shows(t, filepath.Join(dir, feedback.StaffFile), []string{"71005"})) == 0 {
		t.Errorf("%s does not show staff the commands that students must not see", feedback.StaffFile)
	}
}

// If the grader fails in a hidden section, students only learn that it failed.
func TestStudentFilesKeepTheGradersTroubles(t *testing.T) {
	s := secretSuite(t)
	g := &score.Grade{Schema: score.Schema, Submission: "alice", Suite: "suite"}
	for i := range s.Sections {
		g.Sections = append(g.Sections, score.SectionResult{Name: s.Sections[i].Name, Status: score.Open, Visibility: s.Sections[i].Visibility, Max: 7})
	}
	class := newGrader(Options{Suite: s})
	sub := &submission{class: class, file: &gradeFile{class: class, grade: g}}
	for i := range g.Sections {
		sub.open = append(sub.open, class.newAttempt(i))
	}
	sub.failAll(errors.New("hush.csv was changed"), built{})
	g.Total()
	dir := t.TempDir()
	if _, err := feedback.Write(g, s, dir); err != nil {
		t.Fatal(err)
	}
	for _, name := range append(slices.Clip(studentFiles), report.GradescopeFile) {
		path := filepath.Join(dir, name)
		if found := shows(t, path, []string{"hush.csv was changed"}); len(found) > 0 {
			t.Errorf("%s shows %q", name, found)
		}
		if len(shows(t, path, []string{"the grader failed"})) == 0 {
			t.Errorf("%s does not say that the grader failed", name)
		}
	}
	if len(shows(t, filepath.Join(dir, feedback.StaffFile), []string{"hush.csv was changed"})) == 0 {
		t.Errorf("%s does not say why the grader failed", feedback.StaffFile)
	}
}

// The diagrams of visible sections are in the student's report, those of all in the staff's.
func TestDiagramsOfVisibleSections(t *testing.T) {
	s := secretSuite(t)
	g := &score.Grade{Schema: score.Schema, Submission: "alice", Suite: "suite"}
	dir := t.TempDir()
	for i := range s.Sections {
		run := score.SectionRun{Dir: fmt.Sprintf("%d/run-1", i), Sets: []score.SetRun{{Set: 1, Verdict: result.Pass, Max: 1}}}
		r := score.SectionResult{Name: s.Sections[i].Name, Status: score.Graded, Verdict: result.Pass, Visibility: s.Sections[i].Visibility, Max: 7, Runs: []score.SectionRun{run}}
		s.Sections[i].Score(&r)
		g.Sections = append(g.Sections, r)
		if err := os.MkdirAll(filepath.Join(dir, run.Dir), 0o755); err != nil {
			t.Fatal(err)
		}
		f, err := os.Create(filepath.Join(dir, run.Dir, record.HistoryFile))
		if err != nil {
			t.Fatal(err)
		}
		command := testset.Command{Line: 2, Kind: testset.Read, Item: int64(500 + i), Text: fmt.Sprintf("(%d)", 500+i)}
		err = recordtest.Write(f, &record.Run{Topology: topology.Default(), Sets: []record.Set{{
			Set: testset.Set{Number: 1, Commands: []testset.Command{command}}, Topology: topology.Default(), Calls: []record.Call{{Command: command, Kind: "read"}},
		}}})
		if err := errors.Join(err, f.Close()); err != nil {
			t.Fatal(err)
		}
	}
	g.Total()
	if _, err := feedback.Write(g, s, dir); err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]int{report.HTMLFile: 1, feedback.StaffFile: len(s.Sections)} {
		page, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Count(string(page), `id="trace-`); got != want {
			t.Errorf("%s has %d diagrams, want %d", name, got, want)
		}
	}
}
