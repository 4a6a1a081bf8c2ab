package report

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/testset"
	"paxbank/client/judge/result"
	"paxbank/client/record"
	"paxbank/client/record/recordtest"
	"paxbank/internal/trace"
	"paxbank/internal/viewer"
)

var (
	program   = regexp.MustCompile(`(?s)<script>.*?</script>`)
	packed    = regexp.MustCompile(`<script type="text/plain" id="trace-(\d+)">([^<]*)</script>`)
	pageData  = regexp.MustCompile(`<script type="application/json" id="viewer-data">(.*)</script>`)
	permitted = regexp.MustCompile(`script-src [^"]*`)
)

// withoutViewer removes what a change of the viewer changes, for golden files.
func withoutViewer(page string) string {
	page = strings.ReplaceAll(page, "<style>"+viewer.Style+"</style>", "<style>viewer</style>")
	page = program.ReplaceAllString(page, "<script>viewer</script>")
	page = permitted.ReplaceAllString(page, "script-src viewer")
	return packed.ReplaceAllString(page, `<script type="text/plain" id="trace-$1">packed</script>`)
}

// viewed returns the data of the viewer in a page, and the traces by set.
func viewed(t *testing.T, page string) (p viewer.Page, traces map[string]*trace.Trace) {
	t.Helper()
	found := pageData.FindStringSubmatch(page)
	if found == nil {
		t.Fatal("the page has no data for the viewer")
	}
	if err := json.Unmarshal([]byte(found[1]), &p); err != nil {
		t.Fatal(err)
	}
	traces = map[string]*trace.Trace{}
	for _, m := range packed.FindAllStringSubmatch(page, -1) {
		bytes, err := base64.StdEncoding.DecodeString(m[2])
		if err != nil {
			t.Fatal(err)
		}
		if traces[m[1]], err = trace.Unpack(bytes); err != nil {
			t.Fatal(err)
		}
	}
	return p, traces
}

// The page has the traces that were recorded, and makes those of older runs from the record.
// What is too large loses the events of the nodes first.
func TestTracesOfThePage(t *testing.T) {
	run, verdicts := sampleRun(t)
	own := record.TraceOf(run.Started, &run.Sets[0])
	render := func(limit int) (viewer.Page, map[string]*trace.Trace) {
		t.Helper()
		v, err := interactiveOf(FromRun(run, verdicts), limit)
		if err != nil {
			t.Fatal(err)
		}
		page := `<script type="application/json" id="viewer-data">` + string(v.Data) + "</script>\n"
		for i, packed := range v.Traces {
			if packed != "" {
				page += fmt.Sprintf(`<script type="text/plain" id="trace-%d">%s</script>`, i, packed)
			}
		}
		return viewed(t, page)
	}
	page, traces := render(maxPage)
	if diff := cmp.Diff(map[string]*trace.Trace{"0": own}, traces); diff != "" {
		t.Errorf("without a recorded trace (-want +got):\n%s", diff)
	}
	if len(page.Sets) != 1 || page.Sets[0].Verdict != "fail" || page.Sets[0].Failed == 0 || len(page.Sets[0].Checks) == 0 || !page.Sets[0].Traced {
		t.Errorf("the page has %+v; the skipped set has nothing to show", page.Sets)
	}

	more := *own
	more.Recorded = []string{"n1"}
	for i := range 3000 { // not compressible to nothing
		more.Events = append(more.Events, trace.Event{Time: int64(i * i), Kind: trace.Lead, Node: "n1", Number: uint64(i)})
	}
	var err error
	if run.Sets[0].Trace, err = trace.Pack(&more); err != nil {
		t.Fatal(err)
	}
	if _, traces := render(maxPage); len(traces["0"].Events) != 3000 {
		t.Error("the recorded events are missing")
	}
	if page, traces := render(len(run.Sets[0].Trace)); len(traces["0"].Events) != 0 || !strings.Contains(page.Sets[0].Note, "paxbank view shows them") {
		t.Errorf("%d events in a page without room, note %q", len(traces["0"].Events), page.Sets[0].Note)
	}
	if page, traces := render(10); traces["0"] != nil || page.Sets[0].Traced || page.Sets[0].Note == "" {
		t.Errorf("a trace in a page without any room: %+v", page.Sets[0])
	}
}

// A page allows exactly its own program.
func TestOnlyTheViewerRuns(t *testing.T) {
	run, verdicts := sampleRun(t)
	page := rendered(t, HTML, FromRun(run, verdicts))
	if n := strings.Count(page, "<script>"); n != 1 || !strings.Contains(page, "<script>"+viewer.Script+"</script>") {
		t.Errorf("%d scripts, want the viewer as it is", n)
	}
	if !strings.Contains(strings.NewReplacer("&#43;", "+", "&#39;", "'").Replace(page), "script-src "+viewer.ScriptSource()+`"`) {
		t.Error("the policy does not allow the viewer")
	}
	if page := rendered(t, HTML, &Grade{Suite: "empty"}); strings.Contains(page, "<script") {
		t.Error("a page without sets has scripts")
	}
}

func TestAgain(t *testing.T) {
	sets := []record.Set{{Set: testset.Set{Number: 2}}, {Set: testset.Set{Number: 5}}}
	kept := []record.Set{sets[0], {Set: testset.Set{Number: 5}, StartBalances: map[int64]int64{1: 7}}}
	for args, want := range map[string]string{
		"":                             "",
		"diff|a.csv":                   "",
		"run|a.csv":                    "paxbank run a.csv --sets 5",
		"run|b.csv|a.csv|--fault|kill": "paxbank run a.csv --fault kill --sets 5",
		"run|--sets|2-9|a.csv|--json":  "paxbank run a.csv --sets 5",
		"run|--results=x|--sets=5|--expected|e.csv|a.csv|--step": "paxbank run --expected e.csv a.csv --sets 5",
		"run|a.csv|--repeat|9|--flake-budget|5%|--repeat-failed": "paxbank run a.csv --sets 5",
		"run|--watch|a.csv":                  "paxbank run a.csv --sets 5",
		"run|--fault|kill":                   "paxbank run a.csv --fault kill --sets 5",
		"run|a.csv|--keep-state":             "paxbank run a.csv --keep-state --sets 2,5",
		"run|a.csv|--node-cmd|./n --id {id}": "paxbank run a.csv --node-cmd './n --id {id}' --sets 5",
		"run|a.csv|earlier.csv":              "paxbank run a.csv --sets 2,5",
	} {
		run := &record.Run{TestSet: "a.csv", Sets: sets}
		if strings.Contains(args, "--keep-state") {
			run.Sets = kept
		}
		if args != "" {
			run.Args = strings.Split(args, "|")
		}
		run.Again = readBack(t, run).Again
		if got := again(run, 1, strings.Contains(args, "|earlier.csv")); got != want {
			t.Errorf("%s\ngot  %s\nwant %s", args, got, want)
		}
	}

	// The command line counts only if the run has stored nothing else.
	run := &record.Run{TestSet: "a.csv", Sets: sets, Args: []string{"run", "a.csv", "b.xlsx"}, Again: []string{"run", "a.csv", "--deadline", "9s"}}
	run.Again = readBack(t, run).Again
	if got := again(run, 1, false); got != "paxbank run a.csv --deadline 9s --sets 5" {
		t.Errorf("got %s", got)
	}
}

// A page that would be too large keeps the events of sets that failed.
func TestFailedSetsKeepTheirEvents(t *testing.T) {
	run := long(t)
	run.Sets = append(run.Sets, run.Sets[0], run.Sets[0])
	verdicts := []result.SetVerdict{{Set: 1, Verdict: result.Pass}, {Set: 2, Verdict: result.Fail}, {Set: 3, Verdict: result.Pass}}
	var b strings.Builder
	full := len(run.Sets[0].Trace) / 3 * 4
	v, err := interactiveOf(FromRun(run, verdicts), full*2)
	if err != nil {
		t.Fatal(err)
	}
	for _, packed := range v.Traces {
		fmt.Fprintf(&b, "%t ", len(packed) >= full)
	}
	if b.String() != "false true false " {
		t.Errorf("sets with events: %s; only the second one failed", &b)
	}
}

// readBack stores the first line of a run, and reads it again.
func readBack(t *testing.T, run *record.Run) *record.Run {
	t.Helper()
	var b bytes.Buffer
	if err := recordtest.Write(&b, &record.Run{TestSet: run.TestSet, Args: run.Args, Again: run.Again}); err != nil {
		t.Fatal(err)
	}
	read, err := record.Read(&b)
	if err != nil {
		t.Fatal(err)
	}
	return read
}
