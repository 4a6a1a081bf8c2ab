package grade

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"paxbank/client/grade/feedback"
	"paxbank/client/grade/gradebook"
	"paxbank/client/grade/gradetest"
	"paxbank/client/grade/intake"
	"paxbank/client/grade/score"
	"paxbank/client/grade/suite"
	"paxbank/client/harness/harnesstest"
	"paxbank/client/judge/result"
	"paxbank/client/report"
	"paxbank/internal/testenv"
)

func suiteFrom(t *testing.T, text string) (*suite.Suite, error) {
	t.Helper()
	dir := t.TempDir()
	gradetest.Write(t, dir, gradetest.Basics)
	gradetest.Write(t, dir, gradetest.Files{"suite.yaml": text, "c.yaml": "start: x {testset}\nprompt: '> '\nnext: go\nask: [show]\n"})
	return suite.Read(filepath.Join(dir, "suite.yaml"))
}

func TestGeneratedSectionErrors(t *testing.T) {
	for text, want := range map[string]string{
		"sections: [{explore: {histories: 0}}]":                      "histories",
		"sections: [{explore: {histories: 1, like: no.csv}}]":        "no.csv",
		"sections: [{explore: {schedules: 1, like: no.csv}}]":        "do not apply with `like`",
		"sections: [{explore: 5}]":                                   "explore",
		"sections: [{explore: {seed: 5}}]":                           "needs the number of `schedules`",
		"sections: [{explore: {schedules: 0}}]":                      "schedules",
		"sections: [{explore: {schedules: 1001}}]":                   "1000",
		"sections: [{explore: {schedules: 1, seed: -1}}]":            "seed",
		"sections: [{explore: {schedules: 1}, testset: basics.csv}]": "`testset` does not apply",
		"sections: [{explore: {schedules: 1}, repeats: 3}]":          "`repeats` does not apply",
		"sections: [{explore: {schedules: 1}}]\nconsole: c.yaml":     "cannot do with a console",
		"sections: [{explore: {schedules: 1}}]\n" + oneNode:          "nothing to hold",
	} {
		if _, err := suiteFrom(t, text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v; want %s", text, err, want)
		}
	}
}

// A report cannot paste a longer set, and students have no file with the schedules.
func TestSchedulesCanBePasted(t *testing.T) {
	testenv.System(t)
	s, err := suiteFrom(t, fmt.Sprintf("sections: [{explore: {schedules: %d, restarts: true}}]", suite.MaxSchedules))
	if err != nil {
		t.Fatal(err)
	}
	for _, set := range s.Sections[0].Plan.Sets {
		if len(set.Commands) > feedback.MaxPasted {
			t.Fatalf("set %d has %d commands", set.Number, len(set.Commands))
		}
	}
}

func TestGeneratedScores(t *testing.T) {
	s, err := suiteFrom(t, "sections: [{explore: {schedules: 2}, points: 10}]")
	if err != nil {
		t.Fatal(err)
	}
	passed, missed := score.SetRun{Verdict: result.Pass, Score: 1, Reached: true}, score.SetRun{Verdict: result.Pass, Score: 1}
	failed, unknown := score.SetRun{Verdict: result.Fail, Score: 0.5, Reached: true}, score.SetRun{Verdict: result.Unknown}
	for name, c := range map[string]struct {
		run   score.SectionRun
		score float64
		note  string
	}{
		"passed":         {score.SectionRun{Sets: []score.SetRun{passed, passed}}, 10, ""},
		"one missed":     {score.SectionRun{Sets: []score.SetRun{passed, missed}}, 10, "not reached"},
		"all missed":     {score.SectionRun{Sets: []score.SetRun{missed, missed}}, -1, score.GeneratedTestsNotRun.Cause()},
		"confirmed":      {score.SectionRun{Sets: []score.SetRun{missed, failed}, Confirmations: []score.Confirmation{{Set: 2, Verdict: result.Fail, Reduced: "1,Wait(idle),"}}}, 5, ""},
		"not again":      {score.SectionRun{Sets: []score.SetRun{passed, failed}, Confirmations: []score.Confirmation{{Set: 2, Verdict: result.Pass}}}, 10, "failed once and not again"},
		"not reduced":    {score.SectionRun{Sets: []score.SetRun{passed, failed}, Confirmations: []score.Confirmation{{Set: 2, Verdict: result.Fail}}}, 5, ""},
		"void":           {score.SectionRun{Sets: []score.SetRun{passed, failed}, Confirmations: []score.Confirmation{{Set: 2, Verdict: result.Pass}}}, 10, "failed once"},
		"unknown reruns": {score.SectionRun{Sets: []score.SetRun{passed, failed}, Confirmations: []score.Confirmation{{Set: 2, Verdict: result.Unknown}}}, -1, "set 2;"},
		"not confirmed":  {score.SectionRun{Sets: []score.SetRun{passed, failed}}, -1, "set 2; 5 of 10 points are certain"},
		"unknown":        {score.SectionRun{Sets: []score.SetRun{passed, unknown}}, -1, score.GeneratedTestUndecided.Cause()},
		"cut short":      {score.SectionRun{Sets: []score.SetRun{passed}, NodesFailed: true}, -1, score.GeneratedTestUndecided.Cause()},
		"nothing ran":    {score.SectionRun{}, -1, score.GeneratedTestsNotRun.Cause()},
		"no nodes":       {score.SectionRun{NodesFailed: true}, 0, ""},
	} {
		for i := range c.run.Sets {
			c.run.Sets[i].Set, c.run.Sets[i].Max = i+1, 1
		}
		c.run.Settle()
		r := score.SectionResult{Status: score.Graded, Runs: []score.SectionRun{c.run}}
		s.Sections[0].Score(&r)
		if notes := r.Note + r.Sets[1].Note; gradetest.Points(r.Score) != c.score || (r.Review != nil) != (c.score < 0) || !strings.Contains(notes, c.note) {
			t.Errorf("%s: %v, %v, %s; want %v, %s", name, gradetest.Points(r.Score), r.Review, notes, c.score, c.note)
		}
	}
}

func TestGeneratedSection(t *testing.T) {
	testenv.Long(t)
	testenv.NeedNodeModules(t, "examples/node-bank")
	t.Parallel()
	k := newClass(t, "")
	root := testenv.ModuleRoot(t)
	bank := filepath.Join(root, "examples", "node-bank")
	node, err := exec.LookPath("node")
	if err != nil {
		t.Fatal(err)
	}
	modules, err := filepath.EvalSymlinks(filepath.Join(bank, "node_modules"))
	if err != nil {
		t.Fatal(err)
	}
	file := func(more string) {
		gradetest.Write(t, k.dir, gradetest.Files{"suite.yaml": fmt.Sprintf("provide: {server: %q}\ntools: [%q, %q, %q, %q]\ncourse: {bank: {clusters: 2, nodes_per_cluster: 1}}\n"+
			"sections: [{name: Generated, explore: {schedules: 1, seed: 3, shrink_budget: 1s}, points: 10%s}]\n", k.server, node, bank, modules, filepath.Join(root, "proto"), more)})
	}
	buggy := fmt.Sprintf("node '%s' --id {id} --listen {listen} --data {data} --bug forgets-receiver", filepath.Join(bank, "node.js"))
	file("")
	k.add("right", gradetest.Files{intake.ManifestFile: good})
	k.add("wrong", gradetest.Files{intake.ManifestFile: "node: " + buggy + "\n"})
	k.add("console", gradetest.Files{intake.ManifestFile: "console: own.yaml\n", "own.yaml": "start: sh bank.sh {testset}\nprompt: '> '\nnext: go\nask: [show]\n", "bank.sh": ""})
	expect := func(c *gradebook.Class) {
		t.Helper()
		expectGrade(t, c, "right", 10, "")
		expectGrade(t, c, "wrong", 0, "")
		expectGrade(t, c, "console", -1, score.GeneratedTestsNotRun.Cause())
	}
	c := k.grade(t.Context(), k.options())
	expect(c)

	// The student's report has a set that fails on this bank, and passes on a correct one.
	results, client, student := filepath.Join(c.Dir, "submissions", "wrong"), testenv.Program(t, "client"), t.TempDir()
	shown := feedback.Model(find(t, c, "wrong"), c.Suite, results).Sections[0].Sets[0]
	again := shown.Again
	files, _, _ := strings.Cut(again, suite.StudentsProgram+" run explore-1.csv")
	testenv.Run(t, student, "sh", "-c", files)
	reduced := testenv.ReadFile(t, student, "explore-1.csv")
	if !strings.HasPrefix(testenv.ReadFile(t, results, "01-Generated", "run-1", "explore-1.csv"), reduced) {
		t.Errorf("the report does not have the reduced set:\n%s", again)
	}
	// The diagram is that of the reduced set, with the lines that the student has.
	lines := strings.Split(reduced, "\n")
	for _, command := range shown.Result.Set.Commands {
		if command.WarmUp { // it has no row
			continue
		}
		if command.Line > len(lines) || !strings.Contains(lines[command.Line-1], command.Text) {
			t.Errorf("the report shows line %d, %s, for:\n%s", command.Line, command.Text, reduced)
		}
	}
	if shown.Result.Trace == nil {
		t.Error("the report has no trace")
	}
	if out, code := testenv.Try(t, student, client, "run", "explore-1.csv", "--node-cmd", buggy); code != result.ExitFail {
		t.Errorf("exit code %d:\n%s", code, out)
	}
	testenv.Run(t, student, client, "run", "explore-1.csv", "--node-cmd", "'"+k.server+"' --id {id} --listen {listen} --data {data}")
	if !strings.Contains(testenv.ReadFile(t, results, report.MarkdownFile), reduced) {
		t.Error("the student does not get the set")
	}
	if out, code := testenv.Try(t, student, client, "regrade", filepath.Join(results, "01-Generated", "run-1")); code != result.ExitFail {
		t.Errorf("regrade: exit code %d:\n%s", code, out)
	}

	// The rerun that has confirmed the failure is stored and reported.
	const rerun = "run-1/explore-1-rerun-1"
	if out, code := testenv.Try(t, student, client, "regrade", filepath.Join(results, "01-Generated", rerun)); code != result.ExitFail {
		t.Errorf("regrade of the rerun: exit code %d:\n%s", code, out)
	}
	section := feedback.Model(find(t, c, "wrong"), c.Suite, results).Sections[0]
	if !strings.Contains(section.Output, rerun+"), to confirm a failure: set 1 fail") {
		t.Errorf("the report lacks the rerun:\n%s", section.Output)
	}
	if !strings.HasPrefix(section.Setting, "2 nodes in 2 clusters") {
		t.Errorf("setting %q", section.Setting)
	}

	// Checking the stored runs again keeps the scores, and a hidden section shows no command.
	for _, hidden := range []string{", commands: hidden", ", visibility: hidden"} {
		file(hidden)
		o := k.options()
		o.Submissions, o.Again = nil, true
		expect(k.grade(t.Context(), o))
		for _, file := range []string{report.HTMLFile, report.MarkdownFile, report.JUnitFile} {
			if text := testenv.ReadFile(t, results, file); strings.Contains(text, "explore-1.csv") || strings.Contains(text, "Hold(") || strings.Contains(text, "(1, ") {
				t.Errorf("with%s, %s shows commands", hidden, file)
			}
		}
	}
}

func TestGeneratedSectionOnConsoles(t *testing.T) {
	testenv.Long(t)
	testenv.NeedLinux(t)
	t.Parallel()
	k := newClass(t, "")
	file := func(more string) {
		gradetest.Write(t, k.dir, gradetest.Files{
			"suite.yaml": "course: {bank: {clusters: 1, items: 9}}\nconsole: c.yaml\n" +
				"sections: [{name: Generated, explore: {like: a.csv, histories: 1, shrink_budget: 5s}" + more + "}]\n",
			"a.csv": "1,\"(5,6,2)\",\"[n1,n2,n3]\"\n", "c.yaml": harnesstest.ShellConsole,
		})
	}
	file("")
	k.add("right", gradetest.Files{"bank.sh": harnesstest.ShellBank("$3")})
	k.add("wrong", gradetest.Files{"bank.sh": harnesstest.ShellBank("$3 == 2 ? 5 : $3")})
	c := k.grade(t.Context(), k.options())
	expectGrade(t, c, "right", 1, "")
	expectGrade(t, c, "wrong", 0, "")
	results := filepath.Join(c.Dir, "submissions", "wrong")
	reduced := testenv.ReadFile(t, results, "01-Generated", "run-1", "explore-1.csv")
	if !strings.Contains(reduced, `,2)","[n1,n2,n3]"`) {
		t.Errorf("not in the form of the course:\n%s", reduced)
	}
	if text := testenv.ReadFile(t, results, report.MarkdownFile); !strings.Contains(text, reduced+"END") {
		t.Errorf("the student does not get the set:\n%s", text)
	}
	file(", commands: hidden")
	expectGrade(t, k.grade(t.Context(), k.options()), "wrong", 0, "")
	if text := testenv.ReadFile(t, results, report.MarkdownFile); strings.Contains(text, "2)") {
		t.Errorf("hidden commands are shown:\n%s", text)
	}
}

func TestOwnConsoleInHiddenSections(t *testing.T) {
	for text, want := range map[string]bool{
		"sections: [{testset: basics.csv, visibility: hidden}]":                    true,
		"sections: [{testset: basics.csv, visibility: after_due_date}]":            true,
		"sections: [{testset: basics.csv, commands: hidden}]":                      true,
		"sections: [{testset: basics.csv, visibility: hidden}]\nown_console: true": false,
		"sections: [{testset: basics.csv}]":                                        false,
	} {
		s, err := suiteFrom(t, text)
		if err != nil {
			t.Fatal(err)
		}
		dir := filepath.Dir(s.Path)
		gradetest.Write(t, dir, gradetest.Files{intake.ManifestFile: "console: c.yaml"})
		how, _, err := intake.CommandsOf(s, dir, "")
		if err != nil {
			t.Fatal(err)
		}
		c := &gradebook.Class{Suite: s, Grades: []*score.Grade{
			{Submission: "console", Status: score.Graded, Score: score.Points(1), Sections: []score.SectionResult{{Score: score.Points(1), OwnConsole: how.OwnConsole, Runs: []score.SectionRun{{Sets: []score.SetRun{{Set: 1}}}}}}}, {Submission: "contract", Status: score.Graded, Score: score.Points(1)},
		}}
		rows := c.Overview().Submissions
		if (rows[0].Attention == gradebook.ReadsHiddenSets.Cause) != want || rows[1].Attention != "" || gradetest.Points(rows[0].Score) != 1 || c.ExitCode() != result.ExitPass {
			t.Errorf("%s: %+v", text, rows)
		}
	}
}
