package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"paxbank/client/judge/result"
	"paxbank/client/record"
)

// formats are all renderings of a grade.
var formats = []struct {
	name   string
	render func(io.Writer, *Grade) error
	// valid checks the output against the definition of its format.
	valid func(tester, *Grade, string)
}{
	{"results.json", Gradescope, validGradescope},
	{"junit.xml", JUnit, validJUnit},
	{"annotations.txt", Annotations, validAnnotations},
	{"step-summary.md", writeStepSummary, validMarkdown},
	{"report.md", Markdown, validMarkdown},
	{"report.html", HTML, validHTML},
}

func rendered(t *testing.T, render func(io.Writer, *Grade) error, g *Grade) string {
	t.Helper()
	var b bytes.Buffer
	if err := render(&b, g); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// suiteGrade returns the grade of a submission, with sections of all kinds. The messages of
// its checks are examples and differ from those of package judge.
func suiteGrade(t *testing.T) *Grade {
	t.Helper()
	run := sampleResult(t)
	good := result.Check{Source: result.SourceInvariant, Check: "money", Target: "c1", Expected: "170", Actual: "170", Verdict: result.Pass}
	bad := result.Check{Source: result.SourceExpected, Check: "balance", Target: "3", Item: 3, Expected: "80", Actual: "79", Verdict: result.Fail, Points: 2,
		Message: "item 3 on n1: 79, n2: 79, want 80", Lines: []int{3, 5}, FirstDifference: "n1: want 80, got 79"}
	open := result.Check{Source: result.SourceInvariant, Check: "reachable", Target: "n4", Expected: "answers", Verdict: result.Unknown, Message: "n4 could not be reached"}
	set := func(v result.Verdict, checks ...result.Check) GradedSet {
		return GradedSet{SetVerdict: result.SetVerdict{Set: 1, Verdict: v, MaxScore: 3, Checks: checks}, Line: 1}
	}
	failed := set(result.Fail, good, bad)
	failed.Result = &run.Sets[0]
	failed.Causes = []result.Cause{
		{Name: "not-paid-back", Title: "after an abort the sender does not get its money back", Line: 5, Command: "(3, 13, 1)",
			Evidence: "aborted, but item 3 stayed 1 lower on n1 n2", Rule: "an aborted transfer changes nothing", Checks: []int{1, 0}},
		{Name: "stale-read", Title: "a read returns an old balance", Evidence: "item 1", Checks: []int{0}},
	}
	failed.Again = "paxbank run transfers-1.csv --fault kill"
	first, second := set(result.Pass, good), set(result.Fail, good, bad)
	first.Repeat, second.Repeat = 1, 2
	g := &Grade{
		Submission: "alice", Suite: "lab-3", Started: run.Started, Duration: 95 * time.Second, Containment: "own pid, mount and network namespaces", MachineFactor: 1.25,
		Sections: []Section{
			{Name: "Build", Verdict: result.Pass, Score: 1, Max: 1, Duration: 4 * time.Second, Output: "built in 4.0 s"},
			{Name: "Transfers", Number: "2.1", TestSet: "tests/transfers.csv", Verdict: result.Fail, Score: 2.5, Max: 10, Sets: []GradedSet{failed}, Duration: 60 * time.Second},
			{Name: "Repeated, one of two", TestSet: "tests/flaky.csv", Verdict: result.Pass, Score: 5, Max: 5, Sets: []GradedSet{first, second}},
			{Name: "Secret", TestSet: "tests/secret.csv", Visibility: Hidden, Verdict: result.Fail, Max: 20, Output: "the secret output", Sets: []GradedSet{set(result.Fail, bad)}},
			{Name: "Later", TestSet: "tests/later.csv", Visibility: AfterPublished, Verdict: result.Pass, Score: 3, Max: 3},
			{Name: "Unclear", TestSet: "tests/unclear.csv", Line: 7, Verdict: result.Unknown, Max: 4, Sets: []GradedSet{set(result.Unknown, good, open)}},
			{Name: "Throughput", TestSet: "tests/bulk.csv", Line: 2, Verdict: result.Unknown, Max: 4, Note: NotRun, NotReached: true},
			{Name: "Speed", TestSet: "tests/speed.csv", Verdict: result.Unknown, Max: 6, NotGraded: true, Note: "the disk was full"},
		},
		Leaderboard: []Metric{{Name: "throughput", Value: 1234.56789}, {Name: "p99 (ms)", Value: 20, Ascending: true}, {Name: "none", Value: math.NaN()}},
	}
	g.Total()
	return g
}

func TestFormats(t *testing.T) {
	g := suiteGrade(t)
	for _, f := range formats {
		t.Run(f.name, func(t *testing.T) {
			got := rendered(t, f.render, g)
			golden(t, "grade/"+f.name, got)
			f.valid(t, g, got)
		})
	}
}

// Every format is valid for incomplete runs too, and rendering does not change the grade.
func TestFormatsOfRuns(t *testing.T) {
	run, verdicts := sampleRun(t)
	planned := []Planned{{Set: 1, Line: 1, Max: 3}, {Set: 7, Line: 7, Max: 1}}
	partial := *run
	partial.Sets = run.Sets[:1]
	ended := partial
	ended.NodesFailed = "n1 ended\nits log:\n::error::x"
	for name, g := range map[string]*Grade{
		"nothing": FromRun(&record.Run{TestSet: "x.csv", Started: run.Started}, nil), "before": FromRun(&record.Run{TestSet: "x.csv"}, nil, planned...),
		"partial": FromRun(&partial, verdicts[:1], planned...), "whole": FromRun(run, verdicts, planned...), "ended": FromRun(&ended, verdicts[:1], planned...),
		"empty": {},
	} {
		for _, f := range formats {
			before, err := json.Marshal(g)
			if err != nil {
				t.Fatal(err)
			}
			got := rendered(t, f.render, g)
			f.valid(t, g, got)
			if again := rendered(t, f.render, g); again != got {
				t.Errorf("%s of %s differs when it is rendered again", f.name, name)
			}
			if after, err := json.Marshal(g); err != nil || !bytes.Equal(before, after) {
				t.Errorf("%s changed the grade of %s (%v)", f.name, name, err)
			}
		}
	}
}

// The grade has a section for each set with its verdict and points. Planned sets that were not
// run have no points.
func TestFromRun(t *testing.T) {
	run, verdicts := sampleRun(t)
	run.Sets = run.Sets[:1]
	planned := []Planned{{Set: 1, Line: 1, Max: 3}, {Set: 7, Line: 7, Max: 1}}
	g := FromRun(run, verdicts[:1], planned...)
	want := &Grade{Setting: "4 nodes in 2 clusters, 20 items with a balance of 10; strict rules; order conflict, fault pause",
		Suite: "sample.csv", Started: run.Started, Containment: run.Containment, Duration: us(2_500_000), Verdict: result.Fail, Max: 4, Sections: []Section{
			{Name: "Set 1", Number: "1", TestSet: "sample.csv", Line: 1, Verdict: result.Fail, Max: 3, Duration: us(2_499_990),
				Sets: []GradedSet{{SetVerdict: verdicts[0], Line: 1, Result: &run.Sets[0]}}},
			{Name: "Set 7", Number: "7", TestSet: "sample.csv", Line: 7, Verdict: result.Unknown, Max: 1, Note: NotRun, NotReached: true},
		}}
	if diff := cmp.Diff(want, g, cmpopts.IgnoreFields(GradedSet{}, "Result", "Before")); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if g.Leaderboard != nil {
		t.Error("a failed run has a leaderboard")
	}

	pass := []result.SetVerdict{{Set: 1, Verdict: result.Pass, Score: 3, MaxScore: 3}}
	if g := FromRun(run, pass, planned...); g.Leaderboard != nil || g.Verdict != result.Unknown || g.Score != 3 || g.Max != 4 {
		t.Errorf("with a planned set: %v, %v of %v, leaderboard %v", g.Verdict, g.Score, g.Max, g.Leaderboard)
	}
	if g := FromRun(run, pass, planned[:1]...); g.Verdict != result.Pass || len(g.Leaderboard) != 3 || !g.Leaderboard[1].Ascending {
		t.Errorf("a run that passed: %v, leaderboard %v", g.Verdict, g.Leaderboard)
	}
	run.Interrupted = true
	if g := FromRun(run, pass, planned...); g.Note != "interrupted" || g.Sections[1].Note != "not run: interrupted" {
		t.Errorf("interrupted: note %q, note of the set that was not run %q", g.Note, g.Sections[1].Note)
	}
}

// The files of the grade exist before the first set, without points, and are updated after
// each set. They are therefore valid whenever the process is killed.
func TestRecorderWritesGradeFromTheStart(t *testing.T) {
	run, verdicts := sampleRun(t)
	verdicts[0] = result.SetVerdict{Set: 1, Verdict: result.Pass, Score: 3, MaxScore: 3}
	sets := run.Sets
	dir := t.TempDir()
	r := NewRecorder(dir)
	run.Sets = nil
	if err := r.Begin(run, []Planned{{Set: 1, Line: 1, Max: 3}, {Set: 7, Line: 7, Max: 1}}); err != nil {
		t.Fatal(err)
	}
	type test struct {
		Score, Max     float64
		Status, Output string
	}
	read := func() (out []test) {
		var file gradescope
		if err := json.Unmarshal([]byte(contents(t, dir, GradescopeFile)), &file); err != nil {
			t.Fatal(err)
		}
		for _, x := range file.Tests {
			line, _, _ := strings.Cut(x.Output, "\n")
			out = append(out, test{x.Score, x.MaxScore, x.Status, line})
		}
		return out
	}
	want := []test{{0, 3, "failed", NotRun}, {0, 1, "failed", NotRun}}
	if diff := cmp.Diff(want, read()); diff != "" {
		t.Errorf("at the beginning (-want +got):\n%s", diff)
	}
	run.Sets = sets[:1]
	if err := r.Write(run, verdicts[:1]); err != nil {
		t.Fatal(err)
	}
	want[0] = test{3, 3, "passed", "Set 1: pass, 3 of 3 points"}
	if diff := cmp.Diff(want, read()); diff != "" {
		t.Errorf("after a set (-want +got):\n%s", diff)
	}
	if err := r.Begin(run, []Planned{{Set: 1, Line: 1, Max: 3}, {Set: 7, Line: 7, Max: 1}, {Set: 8, Line: 8, Max: 2}}); err != nil {
		t.Fatal(err)
	}
	want = append(want, test{0, 2, "failed", NotRun})
	if diff := cmp.Diff(want, read()); diff != "" {
		t.Errorf("after the plan has grown (-want +got):\n%s", diff)
	}
	run.Sets = sets
	if err := r.Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	want[1] = test{0, 1, "failed", "Set 7: unknown, 0 of 1 points"}
	if diff := cmp.Diff(want, read()); diff != "" {
		t.Errorf("at the end (-want +got):\n%s", diff)
	}
	for _, name := range []string{JUnitFile, MarkdownFile, HTMLFile} {
		if !strings.Contains(contents(t, dir, name), "Set 7") {
			t.Errorf("%s does not have set 7", name)
		}
	}
}

func TestJoin(t *testing.T) {
	run, verdicts := sampleRun(t)
	one := FromRun(run, verdicts)
	if Join([]*Grade{one}) != one {
		t.Error("a single grade was changed")
	}
	run.TestSet, run.Interrupted = "other.csv", true
	all := Join([]*Grade{one, FromRun(run, verdicts)})
	var names []string
	for _, s := range all.Sections {
		names = append(names, s.Number+" "+s.Name)
	}
	if diff := cmp.Diff([]string{"1.1 sample.csv: Set 1", "1.7 sample.csv: Set 7", "2.1 other.csv: Set 1", "2.7 other.csv: Set 7"}, names); diff != "" {
		t.Errorf("sections (-want +got):\n%s", diff)
	}
	if all.Suite != "2 test sets" || all.Max != 2*one.Max || all.Verdict != result.Fail || all.Note != "other.csv: interrupted" || one.Sections[0].Name != "Set 1" {
		t.Errorf("%s: %s, %v points, note %q", all.Suite, all.Verdict, all.Max, all.Note)
	}
	for _, f := range formats {
		f.valid(t, all, rendered(t, f.render, all))
	}
}

// Formats that students can read contain nothing about sections that are not visible. The
// totals do not include them either.
func TestPublicFormatsHideSections(t *testing.T) {
	g := suiteGrade(t)
	g.Sections[3].Name, g.Sections[3].TestSet, g.Sections[4].Name = "Sesame", "tests/sesame.csv", "Opensoon"
	for _, f := range []func(io.Writer, *Grade) error{Annotations, writeStepSummary, StepOutputs} {
		got := strings.ToLower(rendered(t, f, g))
		for _, word := range []string{"sesame", "opensoon", "secret", "1234"} {
			if strings.Contains(got, word) {
				t.Errorf("%q is in\n%s", word, got)
			}
		}
	}
	p := g.Public()
	if p.Score != 8.5 || p.Max != 24 || len(p.Sections) != 6 || p.Sections[3].Number != "6" {
		t.Errorf("public: %v of %v, %d sections", p.Score, p.Max, len(p.Sections))
	}
	if !strings.Contains(p.Note, "2 sections are not shown here") {
		t.Errorf("public: note %q", p.Note)
	}
	if len(g.Sections) != 8 || g.Max != 47 || g.Leaderboard == nil {
		t.Error("the grade itself changed")
	}
}

// A failed check of a section that passed, because some runs of a set may fail, is neither a
// failure nor an annotation. A section that failed without a failed check has a failure.
func TestChecksAreNotMoreSevereThanTheSection(t *testing.T) {
	bad := GradedSet{SetVerdict: result.SetVerdict{Set: 1, Verdict: result.Fail, Checks: []result.Check{{Source: result.SourceInvariant, Check: "money", Verdict: result.Fail, Message: "gone"}}}}
	for _, tc := range []struct {
		section                 Section
		tests, failures, errors int
		annotation              string
	}{
		{Section{Name: "s", Verdict: result.Pass, Sets: []GradedSet{bad}}, 1, 0, 0, ""},
		{Section{Name: "s", Verdict: result.Unknown, Sets: []GradedSet{bad}}, 1, 0, 1, "::warning title=s%3A the money of the bank should add up::gone\n"},
		{Section{Name: "s", Verdict: result.Fail, Sets: []GradedSet{bad}}, 1, 1, 0, "::error title=s%3A the money of the bank should add up::gone\n"},
		{Section{Name: "s", Verdict: result.Fail, Output: "does not build\nx"}, 1, 1, 0, "::error title=s::does not build\n"},
		{Section{Name: "s", Verdict: result.Unknown, Note: NotRun, NotReached: true, TestSet: "t.csv", Line: 3}, 1, 0, 1, "::warning file=t.csv,line=3,title=s::not run yet\n"},
	} {
		g := &Grade{Suite: "x", Sections: []Section{tc.section}}
		g.Total()
		s := g.junitSuite(0)
		if s.Tests != tc.tests || s.Failures != tc.failures || s.Errors != tc.errors {
			t.Errorf("%s: %d tests, %d failures, %d errors", tc.section.Verdict, s.Tests, s.Failures, s.Errors)
		}
		if got := rendered(t, Annotations, g); got != tc.annotation {
			t.Errorf("%s: annotations %q, want %q", tc.section.Verdict, got, tc.annotation)
		}
	}
}

func TestGitHub(t *testing.T) {
	dir := t.TempDir()
	env := map[string]string{"GITHUB_ACTIONS": "true", "GITHUB_STEP_SUMMARY": filepath.Join(dir, "summary"), "GITHUB_OUTPUT": filepath.Join(dir, "output")}
	if h := GitHubFrom(func(string) string { return "" }); h != nil {
		t.Errorf("outside of GitHub Actions: %v", h)
	}
	h := GitHubFrom(func(name string) string { return env[name] })
	if h == nil || h.Summary != env["GITHUB_STEP_SUMMARY"] || h.Output != env["GITHUB_OUTPUT"] {
		t.Fatalf("step %v", h)
	}
	if err := os.WriteFile(h.Summary, []byte("of an earlier command\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	g := suiteGrade(t)
	var log bytes.Buffer
	if err := h.Begin(&log); err != nil {
		t.Fatal(err)
	}
	token, ok := strings.CutPrefix(strings.TrimSpace(log.String()), "::stop-commands::")
	if !ok || len(token) < 16 {
		t.Fatalf("commands are not stopped: %q", log.String())
	}
	log.Reset()
	if err := h.Finish(&log, g); err != nil {
		t.Fatal(err)
	}
	if want := "\n::" + token + "::\n" + rendered(t, Annotations, g); log.String() != want {
		t.Errorf("log %q, want %q", log.String(), want)
	}
	if got, want := contents(t, dir, "summary"), "of an earlier command\n"+rendered(t, writeStepSummary, g); got != want {
		t.Errorf("summary -want +got:\n%s", cmp.Diff(want, got))
	}
	if got, want := contents(t, dir, "output"), "verdict=fail\npoints=8.5\nmax-points=24\n"; got != want {
		t.Errorf("outputs %q, want %q", got, want)
	}
	if again := GitHubFrom(func(name string) string { return env[name] }); again.Finish(io.Discard, g) != nil {
		t.Error("Finish fails without Begin")
	}
}

// GitHub does not display a summary above 1 MiB. Whole sections are omitted to stay below it,
// and the existing content of the file is taken into account.
func TestStepSummaryIsBounded(t *testing.T) {
	g := &Grade{Suite: "big"}
	for i := range 200 {
		g.Sections = append(g.Sections, Section{Name: fmt.Sprintf("Section %d", i), Verdict: result.Fail, Max: 1, Output: strings.Repeat("xy ", 4000)})
	}
	g.Total()
	got := rendered(t, writeStepSummary, g)
	if len(got) > maxStepSummary || len(got) < maxStepSummary/2 || !strings.HasSuffix(got, "\n```\n\nThe rest is in the files of the run.\n") {
		t.Errorf("%d bytes, ending in %q", len(got), got[max(0, len(got)-80):])
	}
	validMarkdown(t, g, got)
	path := filepath.Join(t.TempDir(), "summary")
	for range 3 {
		if err := appendSummary(path, g); err != nil {
			t.Fatal(err)
		}
	}
	if info, err := os.Stat(path); err != nil || info.Size() > maxStepSummary || info.Size() < int64(len(got)) {
		t.Errorf("the file has %v bytes (%v)", info.Size(), err)
	}
}

// Gradescope needs a number for every test. The name and the text say that it is no result.
func TestNotGradedIsNoScore(t *testing.T) {
	g := &Grade{Suite: "x", Sections: []Section{{Name: "One", Verdict: result.Pass, Score: 3, Max: 3}, {Name: "Two", Verdict: result.Unknown, Max: 5, NotGraded: true, Note: "the disk was full"}}}
	g.Total()
	if g.Score != 3 || g.Max != 3 || g.Verdict != result.Unknown {
		t.Errorf("%v of %v points, %s", g.Score, g.Max, g.Verdict)
	}
	var file gradescope
	if err := json.Unmarshal([]byte(rendered(t, Gradescope, g)), &file); err != nil {
		t.Fatal(err)
	}
	if x := file.Tests[1]; x.Name != "Two (not graded)" || x.Output != "Not graded. This is not a result of 0 points.\n\nthe disk was full" {
		t.Errorf("%+v", x)
	}
	if text := rendered(t, Markdown, g); !strings.Contains(text, "**3 of 3 points**: 1 of 2 sets passed; another 5 points have no score yet") || strings.Contains(text, "0 of 5") {
		t.Errorf("the report has\n%s", text)
	}
}

// Without a known cause the first check that did not pass takes its place.
func TestFindings(t *testing.T) {
	v := result.SetVerdict{Verdict: result.Fail, Checks: []result.Check{
		{Check: "views", Verdict: result.Unknown}, {Source: result.SourceOracle, Check: "balance", Target: "3", Expected: "80", Actual: "79", Verdict: result.Fail, Message: "item 3 on n1: 79\nmore"},
		{Check: "money", Verdict: result.Fail}, {Check: "locks", Verdict: result.Pass},
	}}
	want := []result.Finding{{Title: "the balance of item 3 should be right", Evidence: "item 3 on n1: 79", More: 2}}
	if diff := cmp.Diff(want, result.Findings(&v)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if got := want[0].Rest(); got != "2 more checks did not pass" {
		t.Errorf("the rest: %q", got)
	}
	v.Causes = []result.Cause{{Name: "applied-twice", Title: "a transfer is applied twice", Line: 4, Command: "(1, 3, 1)", Evidence: "item 3 has 79", Checks: []int{2, 1, 0}, Consequences: 3}}
	f := result.Findings(&v)
	if len(f) != 1 || f[0].Where() != "line 4 (1, 3, 1): item 3 has 79" || f[0].Rest() != "2 more checks failed because of this" {
		t.Errorf("%+v", f)
	}
	if v.Verdict, v.Causes = result.Pass, nil; result.Findings(&v) != nil {
		t.Error("a set that passed has mistakes")
	}
}

func TestAnnotationsAreBounded(t *testing.T) {
	g := &Grade{Suite: "x", Sections: []Section{{Name: "s", Verdict: result.Fail, Sets: []GradedSet{{SetVerdict: result.SetVerdict{Verdict: result.Fail}}}}}}
	for range maxAnnotations + 7 {
		g.Sections[0].Sets[0].Checks = append(g.Sections[0].Sets[0].Checks, result.Check{Check: "balance", Verdict: result.Fail})
	}
	list := strings.Split(strings.TrimSuffix(rendered(t, Annotations, g), "\n"), "\n")
	if len(list) != maxAnnotations+1 || list[maxAnnotations] != "::notice title=paxbank::7 more checks did not pass" {
		t.Errorf("%d lines, the last %q", len(list), list[len(list)-1])
	}
}

func TestFormatsReturnTheErrorOfWriting(t *testing.T) {
	g := suiteGrade(t)
	for _, f := range formats {
		size := len(rendered(t, f.render, g))
		for _, left := range []int{0, size / 2, size - 1} {
			if err := f.render(&brokenWriter{left}, g); err == nil {
				t.Errorf("%s: no error after %d bytes", f.name, left)
			}
		}
	}
	if err := writeFiles(filepath.Join(t.TempDir(), "missing"), gradeFiles(g)); err == nil || !strings.Contains(err.Error(), "cannot write results.json") {
		t.Errorf("got %v", err)
	}
	g.Sections[0].Score = math.NaN()
	if err := Gradescope(io.Discard, g); err == nil {
		t.Error("no error for the score NaN")
	}
}

// Many readers merge tests with the same name.
func TestJUnitNamesAreUnique(t *testing.T) {
	c := result.Check{Source: result.SourceExpected, Check: "outcome", Target: "(1, 2, 3)", Verdict: result.Pass}
	g := &Grade{Sections: []Section{{Name: "s", Verdict: result.Pass, Sets: []GradedSet{{SetVerdict: result.SetVerdict{Verdict: result.Pass, Checks: []result.Check{c, c, c}}}}}}}
	var names []string
	for _, c := range g.junitSuite(0).Cases {
		names = append(names, c.Name)
	}
	const name = "the outcome of (1, 2, 3) should be as in the expected file"
	if want := []string{name, name + " #2", name + " #3"}; !slices.Equal(names, want) {
		t.Errorf("names %q", names)
	}
}

// writeStepSummary renders the summary of a step as its own file would have it.
func writeStepSummary(w io.Writer, g *Grade) error {
	_, err := w.Write(stepSummary(g, maxStepSummary))
	return err
}
