package report

import (
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gocarina/gocsv"
	"github.com/mattn/go-runewidth"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

// The screen and all files have the same throughput, say what it mostly measures, and name the bank.
func TestOneThroughput(t *testing.T) {
	run, _ := sampleRun(t)
	quick := run.Sets[0]
	quick.Set.Number, quick.Calls, quick.Busy = 2, quick.Calls[:2], 97*time.Millisecond
	run.Sets[1], run.Bank = quick, "./piggy (paxbank.yaml)"
	verdicts := []result.SetVerdict{{Set: 1, Verdict: result.Pass}, {Set: 2, Verdict: result.Pass}}
	dir := t.TempDir()
	if err := NewRecorder(dir).Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	const all = `all \| +6/7 \| +\* 2.4/s` // 6 in 2.5 s
	if screen := onScreen(t, 100, run, verdicts, Options{}); !regexp.MustCompile(all).MatchString(screen) {
		t.Errorf("the screen is\n%s", screen)
	}
	for name, want := range map[string]string{
		"summary.txt":  all,
		SummaryFile:    `(?s)"throughput_tps": 2.4,.*"mostly_waiting": true.*"sets"`,
		GradescopeFile: `(?s)mostly measures.*"value": 2.4\n`,
		MarkdownFile:   `(?s)\| 2.4 \|.*The throughput mostly measures`,
		HTMLFile:       `(?s)>\* 2.4/s<.*\* Mostly waiting`,
		JUnitFile:      `classname="sample.csv: Set 1"`,
	} {
		if text := testenv.ReadFile(t, dir, name); !regexp.MustCompile(want).MatchString(text) || !strings.Contains(text, run.Bank) {
			t.Errorf("%s lacks %s, or the bank", name, want)
		}
	}
}

func TestPerformanceHasNoRowThatRepeatsAnother(t *testing.T) {
	healthy := sampleResult(t).Sets[0]
	healthy.HealthKnown = true
	second, hindered, oneKind := healthy, healthy, healthy
	second.Set.Number = 2
	hindered.Calls = slices.Clone(healthy.Calls)
	hindered.Calls[3].Hindered = true
	oneKind.Calls = healthy.Calls[:1]
	skipped := record.Set{Set: testset.Set{Number: 3}, Skipped: true}

	const kinds = ", within a cluster, across clusters, reads"
	for want, sets := range map[string][]record.Set{
		"1":                  {oneKind},
		"1" + kinds:          {healthy, skipped},
		"1, 2, all" + kinds:  {healthy, second},
		"1, healthy" + kinds: {hindered},
	} {
		var out strings.Builder
		(&printer{w: Fit(&out, 80)}).performance(&record.Run{Sets: sets}, 1)

		var names []string
		for _, row := range regexp.MustCompile(`(?m)^ *(.*?) +\| +\d+/\d+ `).FindAllStringSubmatch(out.String(), -1) {
			names = append(names, row[1])
		}
		advised := strings.Contains(out.String(), `"healthy": commands that`)
		if strings.Join(names, ", ") != want || advised != slices.Contains(names, "healthy") {
			t.Errorf("want the rows %s, got\n%s", want, &out)
		}
	}
}

func TestUnansweredLatenciesAreMarked(t *testing.T) {
	set := sampleResult(t).Sets[0]
	set.Calls[3].Outcome = outcome.Unknown
	got := Table(&set, testset.Print{Table: testset.Performance})
	if !regexp.MustCompile(`1 .* >481 ms \| +812 µs \| +>2.40 s`).MatchString(got) || !strings.Contains(got, `">" means at least`) {
		t.Errorf("got\n%s", got)
	}
}

func TestNoBalanceThatNoNodeReported(t *testing.T) {
	set := sampleResult(t).Sets[0]
	set.Calls, set.Unfinished, set.Nodes[0].Balances = nil, "node n1: Configure failed", nil
	if got := Table(&set, testset.Print{Table: testset.PrintBalance, Number: 1}); got != "n1 : ?, n2 : 7\n" {
		t.Errorf("got %q", got)
	}
}

func TestWideCharactersFit(t *testing.T) {
	wide := strings.Repeat("银行", 30)
	var out strings.Builder
	if err := PrintTable(Fit(&out, 40), []string{"Set", "Title"}, [][]string{{"1", wide}}); err != nil {
		t.Fatal(err)
	}
	text := out.String() + Wrap(wide, 40) + "\n" + Clip(wide, 40)
	for line := range strings.SplitSeq(text, "\n") {
		if runewidth.StringWidth(line) > 40 {
			t.Errorf("too wide: %s", line)
		}
	}
	if n := strings.Count(out.String(), "银"); n != 30 {
		t.Errorf("%d of 30 are left in\n%s", n, &out)
	}
}

// The side files are written field by field, and must not lag behind the types of summary.json.
func TestSideFilesHaveEveryField(t *testing.T) {
	run := sampleResult(t)
	set := &run.Sets[0]
	set.Calls = slices.Repeat(set.Calls, SideFileThreshold/len(set.Calls)+1)
	type transaction struct {
		Set int `csv:"set"`
		Transaction
	}
	type entry struct {
		Set  int    `csv:"set"`
		Node string `csv:"node"`
		LogEntry
	}
	var transactions []transaction
	for i := range set.Calls[:5] {
		transactions = append(transactions, transaction{1, transactionOf(&set.Calls[i])})
	}
	var entries []entry
	for _, e := range logOf(set.Nodes[0].Log) {
		entries = append(entries, entry{1, "n1", e})
	}
	for _, c := range []struct {
		rows  any
		write func(io.Writer, *record.Run) error
	}{{transactions, sideTransactions}, {entries, sideLog}} {
		want := printed(t, func(w io.Writer) error { return gocsv.Marshal(c.rows, w) })
		if got := printed(t, func(w io.Writer) error { return c.write(w, run) }); !strings.HasPrefix(got, want) {
			t.Errorf("got\n%.1000s\nwant\n%s", got, want)
		}
	}
}

func TestPagesLagOnlyWhileSetsPass(t *testing.T) {
	r, run := NewRecorder(""), &record.Run{}
	var verdicts []result.SetVerdict
	for _, c := range []struct {
		second  int
		verdict result.Verdict
		due     bool
	}{{1, result.Pass, true}, {2, result.Pass, false}, {3, result.Fail, true}, {12, result.Pass, false}, {13, result.Pass, true}} {
		run.Sets, verdicts = append(run.Sets, record.Set{Ended: time.Duration(c.second) * time.Second}), append(verdicts, result.SetVerdict{Verdict: c.verdict})
		if r.pagesDue(run, verdicts) != c.due {
			t.Errorf("want %+v", c)
		}
	}
}

func TestPagesOfTheLastSetAreLeftToFinish(t *testing.T) {
	r := &Recorder{planned: []Planned{{Set: 1}}}
	if r.pagesDue(&record.Run{Sets: make([]record.Set, 1)}, []result.SetVerdict{{Verdict: result.Fail}}) {
		t.Error("the pages are written twice")
	}
}

func TestOverlappedSetsAreMarkedEverywhere(t *testing.T) {
	for _, beside := range []bool{false, true} {
		run, verdicts := sampleRun(t)
		run.Sets[0].Overlapped = beside
		for _, f := range files("", run, verdicts, FromRun(run, verdicts)) {
			mark, shows := map[string]string{"summary.txt": "ran in parallel", HTMLFile: "ran in parallel", SummaryFile: `"overlapped"`, "performance.csv": ",2,true"}[f.name]
			var out strings.Builder
			if err := f.write(&out); err != nil || shows && strings.Contains(out.String(), mark) != beside {
				t.Errorf("overlapped %t: %s is wrong about %s (%v)", beside, f.name, mark, err)
			}
		}
	}
}

func TestEveryFileNamesTheSettingOfItsRun(t *testing.T) {
	run, verdicts := sampleRun(t)
	run.Course, run.Fault = "lab3", setting.Kill
	run.Sets[0].Fault = run.Fault
	dir := t.TempDir()
	if err := NewRecorder(dir).Finish(run, verdicts); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{HTMLFile, "report.md", "summary.txt", SummaryFile, "performance.csv"} {
		if text := testenv.ReadFile(t, dir, name); !strings.Contains(text, "lab3") || !strings.Contains(text, "fault kill") {
			t.Errorf("%s lacks the course or the kind of fault", name)
		}
	}
}

// An item that the bank has changed by mistake must not pass for one of the warm-up.
func TestOnlyItemsOfTheWarmUpAreCalledSo(t *testing.T) {
	set := sampleResult(t).Sets[0]
	set.Midflight = &record.Midflight{}
	set.Calls = []record.Call{{Command: testset.Command{From: 2, To: 9, WarmUp: true}}, {Command: testset.Command{From: 1, To: 3}}}
	if got := itemsOfWarmUp(&set, []int64{1, 2, 3, 7, 9}); !slices.Equal(got, []string{"2", "9"}) {
		t.Errorf("got %q", got)
	}
}
