package regrade

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/plan"
	"paxbank/client/judge"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/report"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (run the test with -update, then read the file)", err)
	}
	if diff := cmp.Diff(string(want), got); diff != "" {
		t.Errorf("%s differs (-want +got; -update rewrites it):\n%s", path, diff)
	}
}

// recorded returns a recorded run of two sets, and its test set.
func recorded(t *testing.T) (*record.Run, []byte) {
	t.Helper()
	f, err := os.Open(filepath.Join("..", "..", "record", "testdata", "recorded.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	run, err := record.Read(f)
	if err != nil {
		t.Fatal(err)
	}
	data, err := os.ReadFile(filepath.Join("testdata", "recorded.csv"))
	if err != nil {
		t.Fatal(err)
	}
	return run, data
}

// directory creates a run directory of the recorded run. change may modify the run and
// its verdicts first.
func directory(t *testing.T, change func(*record.Run, []result.SetVerdict)) string {
	t.Helper()
	run, testset := recorded(t)
	var verdicts []result.SetVerdict
	for i := range run.Sets {
		verdicts = append(verdicts, judge.Set(&run.Sets[i], nil))
	}
	change(run, verdicts)
	dir := t.TempDir()
	if err := report.NewRecorder(dir).Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	write(t, dir, plan.TestSetInput, string(testset))
	return dir
}

func unchanged(*record.Run, []result.SetVerdict) {}

func write(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	return path
}

func open(t *testing.T, dir, expected string) *Regrade {
	t.Helper()
	r, err := Open(dir, expected)
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func TestNothingChanged(t *testing.T) {
	r := open(t, directory(t, unchanged), "")
	for _, c := range r.Sets() {
		if c.Changed() {
			t.Errorf("changed: %+v", c)
		}
	}
	if code := r.ExitCode(); code != result.ExitPass {
		t.Errorf("exit code %d", code)
	}
	if kept, err := r.Write(); err != nil || len(kept) != 0 {
		t.Errorf("kept %v (%v)", kept, err)
	}
	var b bytes.Buffer
	if err := Print(&b, []*Regrade{r}); err != nil {
		t.Fatal(err)
	}
	if want := r.Dir + ": nothing changed: pass, 2 of 2 points\n"; b.String() != want {
		t.Errorf("printed %q, want %q", b.String(), want)
	}
}

// The old verdict was wrong. The new one replaces it and determines the exit code, and
// the old one is kept.
func TestVerdictIsTodays(t *testing.T) {
	dir := directory(t, func(_ *record.Run, v []result.SetVerdict) {
		v[1].Verdict, v[1].Score = result.Fail, 0
		v[1].Checks = slices.Clone(v[1].Checks)
		v[1].Checks[0].Verdict = result.Fail
	})
	r := open(t, dir, "")
	if was, is := r.OldScore(), r.NewScore(); *was != (Score{result.Fail, 1, 2}) || *is != (Score{result.Pass, 2, 2}) {
		t.Errorf("was %s, is %s", was, is)
	}
	sets := r.Sets()
	if sets[0].Changed() || len(sets[1].Changes) != 1 || sets[1].Changes[0].Old != result.Fail || sets[1].Changes[0].New != result.Pass {
		t.Errorf("changes %+v", sets)
	}
	kept, err := r.Write()
	if err != nil || !slices.Contains(kept, "summary.1.json") {
		t.Fatalf("kept %v (%v)", kept, err)
	}
	if again := open(t, dir, ""); again.OldScore().Verdict != result.Pass || again.Sets()[1].Changed() {
		t.Errorf("after writing, the old verdict is %s", again.OldScore())
	}
}

func TestExpectedFile(t *testing.T) {
	dir := directory(t, unchanged)
	const header = "Set Number,Check,Target,Expected,Points\n"
	another := write(t, t.TempDir(), "another.csv", header+"2,value,(2),23,5\n")
	r := open(t, dir, another)
	if is := r.NewScore(); *is != (Score{result.Fail, 1, 6}) || r.ExitCode() != result.ExitFail {
		t.Errorf("by another file: %s, exit code %d", is, r.ExitCode())
	}
	if _, err := r.Write(); err != nil {
		t.Fatal(err)
	}
	// The new expected file has replaced that of the run.
	if is := open(t, dir, "").NewScore(); *is != (Score{result.Fail, 1, 6}) {
		t.Errorf("by the run's own file: %s", is)
	}
	for _, c := range []struct{ rows, want string }{
		{"3,balance,1,1,1\n", "the test set has no set 3"},
		{"1,value,(4),1,1\n", "set 1 has no command (4)"},
		{"1,balance,1,x,1\n", "bad.csv:2:"},
	} {
		if _, err := Open(dir, write(t, t.TempDir(), "bad.csv", header+c.rows)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("rows %q: %v, want %s", c.rows, err, c.want)
		}
	}
	if _, err := Open(dir, filepath.Join(dir, "no.csv")); err == nil || !strings.Contains(err.Error(), "no.csv cannot be read: no such file") {
		t.Errorf("no file: %v", err)
	}
}

// A run that may lack sets does not pass, whatever the verdict of the others.
func TestRunsThatWereCutShort(t *testing.T) {
	for _, c := range []struct {
		name, want string
		change     func(*record.Run, []result.SetVerdict)
	}{
		{"interrupted", "interrupted", func(r *record.Run, _ []result.SetVerdict) { r.Interrupted = true }},
		{"nodes", "the nodes failed: n1 is gone", func(r *record.Run, _ []result.SetVerdict) { r.NodesFailed = "n1 is gone" }},
	} {
		r := open(t, directory(t, c.change), "")
		if !strings.Contains(r.Incomplete, c.want) || r.ExitCode() != result.ExitUnknown {
			t.Errorf("%s: %q, exit code %d", c.name, r.Incomplete, r.ExitCode())
		}
	}

	dir := directory(t, unchanged)
	path := filepath.Join(dir, record.HistoryFile)
	data, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir, record.HistoryFile, string(data[:len(data)-40]))
	r := open(t, dir, "")
	if len(r.Verdicts) != 1 || !strings.Contains(r.Incomplete, "stops before the end of its run, in set 2") || r.ExitCode() != result.ExitUnknown {
		t.Errorf("torn: %d sets, %q, exit code %d", len(r.Verdicts), r.Incomplete, r.ExitCode())
	}
	if sets := r.Sets(); len(sets) != 2 || sets[1].New != nil || sets[1].Old == nil {
		t.Errorf("torn: sets %+v", sets)
	}
}

// The history of a run that was killed lacks its last lines. Releases up to 0.12.0 did not say which sets were to come.
func TestHistoryThatIsCutOffDoesNotPass(t *testing.T) {
	for wantMax, toCome := range map[float64][]record.NotRun{2: {{Set: 2, MaxScore: 1}}, 1: nil} {
		run := open(t, directory(t, unchanged), "").Run
		run.NotRun = toCome

		var history strings.Builder
		w := record.NewWriter(&history)
		w.Begin(run)
		w.Set(&run.Sets[0])
		dir := t.TempDir()
		write(t, dir, record.HistoryFile, history.String())

		r := open(t, dir, "")
		if total := r.Verdict(); r.Verdicts[0].Verdict != result.Pass || total.Verdict != result.Unknown || total.MaxScore != wantMax {
			t.Errorf("set 1 is %s, in a run that is %s with at most %g points", r.Verdicts[0].Verdict, total.Verdict, total.MaxScore)
		}
		if grade := report.FromRun(r.Run, r.Verdicts); grade.Verdict != result.Unknown || grade.Max != wantMax {
			t.Errorf("the reports say %s, with at most %g points", grade.Verdict, grade.Max)
		}
	}
}

// A set that did not run to its end stays unknown.
func TestUnfinishedSetStaysUnknown(t *testing.T) {
	r := open(t, directory(t, func(run *record.Run, v []result.SetVerdict) {
		run.Sets[1].Unfinished, run.Sets[1].Calls = "the user interrupted it", nil
		v[1] = judge.Set(&run.Sets[1], nil)
	}), "")
	if v := r.Verdicts[1]; v.Verdict != result.Unknown || len(v.Checks) != 1 || r.Sets()[1].Changed() {
		t.Errorf("verdict %+v", v)
	}
}

func TestUnusableDirectories(t *testing.T) {
	edit := func(name string, f func(string) string) string {
		dir := directory(t, unchanged)
		data, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		write(t, dir, name, f(string(data)))
		return dir
	}
	without := func(name string) string {
		dir := directory(t, unchanged)
		if err := os.Remove(filepath.Join(dir, name)); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	parent := t.TempDir()
	if err := os.Symlink(directory(t, unchanged), filepath.Join(parent, "latest")); err != nil {
		t.Fatal(err)
	}
	open(t, filepath.Join(parent, "latest"), "")
	for _, c := range []struct{ name, dir, want string }{
		{"nowhere", filepath.Join(parent, "nowhere"), "no such directory"},
		{"empty", t.TempDir(), "not a run directory"},
		{"its parent", parent, "the newest run is " + filepath.Join(parent, "latest")},
		{"a file", filepath.Join(parent, "latest", "summary.json"), "not a directory"},
		{"no history", without("history.jsonl"), "has no history.jsonl"},
		{"older", edit("history.jsonl", func(s string) string { return strings.Replace(s, `"schema":"paxbank.history/1",`, "", 1) }), "older program"},
		{"newer", edit("history.jsonl", func(s string) string { return strings.Replace(s, "history/1", "history/2", 1) }), "newer than this program"},
		{"torn in its first set", edit("history.jsonl", func(s string) string { return s[:len(s)/4] }), "no complete set to check"},
		{"another summary", edit("summary.json", func(s string) string { return strings.Replace(s, "summary/1", "summary/2", 1) }), `schema "paxbank.summary/2" is not supported`},
		{"no summary", edit("summary.json", func(string) string { return "no" }), "not a summary"},
	} {
		if _, err := Open(c.dir, ""); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %s", c.name, err, c.want)
		}
	}
	if r := open(t, without("summary.json"), ""); r.Old != nil || len(r.Notes) != 1 || r.OldScore() != nil {
		t.Errorf("without a summary: %+v", r.Notes)
	}
}

// The output for all kinds of changes.
func TestPrint(t *testing.T) {
	one := func(name string, v result.Verdict, points float64, message string) result.Check {
		return result.Check{Source: result.SourceExpected, Check: name, Target: "3", Verdict: v, Points: points, Message: message}
	}
	verdict := func(set int, v result.Verdict, score float64, checks ...result.Check) result.SetVerdict {
		return result.SetVerdict{Set: set, Verdict: v, Score: score, MaxScore: 5, Checks: checks}
	}
	regrade := func(dir string, before, now []result.SetVerdict) *Regrade {
		run := &record.Run{TestSet: "course.csv"}
		old := report.Summarize(run, before)
		for _, v := range before {
			old.Sets = append(old.Sets, report.Set{Set: v.Set, Verdict: v.Verdict, Score: v.Score, MaxScore: v.MaxScore, Checks: v.Checks})
		}
		return &Regrade{Dir: dir, Run: run, Old: old, Verdicts: now}
	}
	pass := one("balance", result.Pass, 5, "")
	cut := regrade("results/course/third", []result.SetVerdict{verdict(1, result.Pass, 5, pass), verdict(2, result.Pass, 5, pass)}, []result.SetVerdict{verdict(1, result.Pass, 5, pass)})
	cut.Incomplete = "the history stops before the end of its run, in set 2 (line 60)"
	dead := regrade("results/course/fourth", nil, []result.SetVerdict{verdict(1, result.Pass, 5, pass)})
	dead.Old = nil
	runs := []*Regrade{
		regrade("results/course/first",
			[]result.SetVerdict{
				verdict(1, result.Fail, 0, one("balance", result.Fail, 5, "item 3 on n1: 7, want 8")),
				verdict(2, result.Pass, 5, pass, pass, one("views", result.Pass, 0, ""), one("p99", result.Unknown, 0, "no calls")),
				verdict(3, result.Pass, 5, pass),
				verdict(4, result.Pass, 5, pass),
			},
			[]result.SetVerdict{
				verdict(1, result.Pass, 5, pass),
				verdict(2, result.Fail, 3, pass, one("balance", result.Pass, 3, ""), one("outcome", result.Fail, 1, "line 4: aborted, want committed\nand more"), one("value", result.Pass, 0, "")),
				verdict(3, result.Pass, 5, pass),
				verdict(4, result.Pass, 5, pass, one("value", result.Pass, 0, "")),
			}),
		regrade("results/course/second", []result.SetVerdict{verdict(1, result.Pass, 5, pass)}, []result.SetVerdict{verdict(1, result.Pass, 5, pass)}),
		cut, dead,
	}
	var b bytes.Buffer
	if err := Print(&b, runs); err != nil {
		t.Fatal(err)
	}
	golden(t, "changes.txt", b.String())
	b.Reset()
	if err := PrintJSON(&b, runs); err != nil {
		t.Fatal(err)
	}
	golden(t, "changes.json", b.String())
	if !json.Valid(b.Bytes()) {
		t.Error("not JSON")
	}
}

// The sample run in this repository can be checked again.
func TestSample(t *testing.T) {
	r := open(t, filepath.Join("..", "..", "..", "results", "sample"), "")
	if v := r.Verdict(); v.Verdict != result.Pass || v.Score != v.MaxScore || len(v.Sets) != 3 {
		t.Errorf("the verdict of the sample is %s, %v of %v points, in %d sets", v.Verdict, v.Score, v.MaxScore, len(v.Sets))
	}
}
