package report

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/record/recordtest"
)

func contents(t *testing.T, dir, name string) string {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

// written returns the history of a finished run.
func written(t *testing.T, run *record.Run) string {
	t.Helper()
	var b bytes.Buffer
	if err := recordtest.Write(&b, run); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

// After every set the files are those of a run with only these sets, except for the last line
// of the history, which Finish adds.
func TestRecorderWritesAfterEverySet(t *testing.T) {
	run, verdicts := sampleRun(t)
	sets := run.Sets
	dir := t.TempDir()
	r := NewRecorder(dir)
	for n := range sets {
		run.Sets = sets[:n+1]
		if err := r.Write(run, verdicts[:n+1]); err != nil {
			t.Fatal(err)
		}
		whole := written(t, run)
		want := whole[:strings.LastIndex(strings.TrimSuffix(whole, "\n"), "\n")+1]
		if diff := cmp.Diff(want, contents(t, dir, record.HistoryFile)); diff != "" {
			t.Fatalf("after %d sets (-want +got):\n%s", n+1, diff)
		}
		var s Summary
		if err := json.Unmarshal([]byte(contents(t, dir, SummaryFile)), &s); err != nil || len(s.Sets) != n+1 {
			t.Fatalf("after %d sets the summary has %d (%v)", n+1, len(s.Sets), err)
		}
	}
	run.Interrupted = true
	for range 2 { // a second call of Finish changes nothing
		if err := r.Finish(run, verdicts); err != nil {
			t.Fatal(err)
		}
	}
	if diff := cmp.Diff(written(t, run), contents(t, dir, record.HistoryFile)); diff != "" {
		t.Errorf("at the end (-want +got):\n%s", diff)
	}
}

// An incomplete line of a failed attempt is removed from the history.
func TestRecorderRemovesIncompleteLine(t *testing.T) {
	run, verdicts := sampleRun(t)
	dir := t.TempDir()
	r := NewRecorder(dir)
	sets := run.Sets
	run.Sets = sets[:1]
	if err := r.Write(run, verdicts[:1]); err != nil {
		t.Fatal(err)
	}
	f, err := os.OpenFile(filepath.Join(dir, record.HistoryFile), os.O_APPEND|os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := f.WriteString(`{"type":"set","set":7,"star`); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	run.Sets = sets
	if err := r.Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(written(t, run), contents(t, dir, record.HistoryFile)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// Rewrite keeps every previous summary, and does not replace files whose content is the same.
func TestRewriteKeepsPreviousFiles(t *testing.T) {
	run, verdicts := sampleRun(t)
	dir := t.TempDir()
	if err := NewRecorder(dir).Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	history := contents(t, dir, record.HistoryFile)
	first := contents(t, dir, SummaryFile)
	kept, err := Rewrite(dir, run, verdicts, nil)
	if err != nil || len(kept) != 0 {
		t.Fatalf("with the same verdicts, kept %v (%v)", kept, err)
	}

	better := slices.Clone(verdicts)
	better[0] = result.SetVerdict{Set: 1, Verdict: result.Pass, Score: 3, MaxScore: 3}
	for _, c := range []struct {
		verdicts []result.SetVerdict
		expected string
		kept     []string
	}{
		{better, "x", []string{"summary.1.txt", "summary.1.json"}}, // there was no previous expected file
		{verdicts, "xx", []string{"expected.1.csv", "summary.2.txt", "summary.2.json"}},
	} {
		kept, err := Rewrite(dir, run, c.verdicts, map[string][]byte{"expected.csv": []byte(c.expected)})
		if got, want := contents(t, dir, GradescopeFile), fmt.Sprintf(`"score": %v,`, c.verdicts[0].Score); !strings.Contains(got, want) {
			t.Errorf("results.json does not follow the verdict, want %s in\n%s", want, got)
		}
		if diff := cmp.Diff(c.kept, kept); err != nil || diff != "" {
			t.Fatalf("kept (-want +got, error %v):\n%s", err, diff)
		}
	}
	if contents(t, dir, "summary.1.json") != first || contents(t, dir, SummaryFile) != first || contents(t, dir, "summary.2.json") == first {
		t.Error("the summaries have the wrong names")
	}
	if contents(t, dir, "expected.1.csv") != "x" || contents(t, dir, "expected.csv") != "xx" {
		t.Error("the expected files have the wrong names")
	}
	if contents(t, dir, record.HistoryFile) != history {
		t.Error("the history changed")
	}
}

// BenchmarkRecorder writes a run of 16 sets after each of its sets.
func BenchmarkRecorder(b *testing.B) {
	set := sampleResult(b).Sets[0]
	dir := b.TempDir()
	for b.Loop() {
		run := &record.Run{TestSet: "b.csv", Topology: set.Topology}
		r := Recorder{dir: dir}
		for range 16 {
			run.Sets = append(run.Sets, set)
			if err := r.history(run, false); err != nil {
				b.Fatal(err)
			}
		}
	}
}

func TestSideFilesAreWrittenOnceForEachLargeSet(t *testing.T) {
	run, verdicts := sampleRun(t)
	small, big := run.Sets[0], run.Sets[0]
	big.Calls = slices.Repeat(small.Calls[:1], SideFileThreshold+1)
	dir := t.TempDir()
	r, path := NewRecorder(dir), filepath.Join(dir, TransactionsFile)
	run.Sets = nil
	for i, c := range []struct {
		set  record.Set
		rows int // 0: not written
	}{{big, len(big.Calls)}, {small, 0}, {big, 2 * len(big.Calls)}} {
		run.Sets = append(run.Sets, c.set)
		if err := r.Write(run, slices.Repeat(verdicts[:1], i+1)); err != nil {
			t.Fatal(err)
		}
		data, _ := os.ReadFile(path)
		if rows := max(bytes.Count(data, []byte("\n"))-1, 0); rows != c.rows {
			t.Errorf("after set %d: %d rows were written, want %d", i+1, rows, c.rows)
		}
		os.Remove(path)
	}
}

// A run that ends while its history is written must not leave scores that nothing backs.
func TestScoresWaitForTheHistory(t *testing.T) {
	run, verdicts := sampleRun(t)
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, record.HistoryFile), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := NewRecorder(dir).Finish(run, verdicts); err == nil {
		t.Fatal("the history was written over a directory")
	}
	if entries, err := os.ReadDir(dir); err != nil || slices.ContainsFunc(entries, func(e os.DirEntry) bool { return e.Name() == GradescopeFile }) {
		t.Errorf("without a history, the directory has %v (%v)", entries, err)
	}
}

func TestRewritingIsLinearInTheSets(t *testing.T) {
	var r Recorder
	var run record.Run
	var verdicts []result.SetVerdict
	rendered := 0
	for n := 1; n <= 2000; n++ {
		run.Sets = append(run.Sets, record.Set{Ended: time.Duration(n) * 300 * time.Millisecond})
		verdicts = append(verdicts, result.SetVerdict{Verdict: result.Fail})
		if r.scoresDue(&run) {
			r.scored, rendered = n, rendered+n
			r.pagesDue(&run, verdicts)
		}
		if n >= 2*r.scored || rendered > 2*n+fewSets*fewSets {
			t.Fatalf("after %d sets the scores have %d, and %d were rendered", n, r.scored, rendered)
		}
	}
}
