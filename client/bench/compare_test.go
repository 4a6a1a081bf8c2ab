package bench

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/bench/peak"
)

// measured returns a benchmark with the given rates.
func measured(rates ...float64) *Result {
	r := &Result{Schema: Schema, Started: time.Unix(1_800_000_000, 0).UTC(), Settings: Settings{Mix: "transfers", Clients: 16, Inflight: 256, Nodes: 9}}
	for _, v := range rates {
		r.Runs = append(r.Runs, &Run{Verdict: Pass, Seconds: 10, CommittedPerS: &v, record: newRecorder(3)})
	}
	r.summarise()
	return r
}

// TestComparisonIsHonest: a difference is beyond noise only if the runs can show it.
func TestComparisonIsHonest(t *testing.T) {
	six := []float64{100, 101, 102, 103, 104, 105}
	higher := []float64{200, 201, 202, 203, 204, 205}
	failed := measured(100)
	failed.Runs[0] = &Run{Verdict: Fail, record: newRecorder(3)}
	failed.summarise()
	loaded := measured(six...)
	loaded.Settings.Clients = 32
	for _, c := range []struct {
		name        string
		before, now *Result
		noise       string // of the rate
		remark      string
	}{
		{"one run of each", measured(100), measured(200), "not known", "one run of each cannot show by how much"},
		{"too few runs on one side", measured(six...), measured(200, 201), "not known", "6 and 2 runs cannot"},
		{"far apart", measured(six...), measured(higher...), "yes", "Mann-Whitney"},
		{"the same", measured(six...), measured(six...), "no", "may be too few"},
		{"another load", loaded, measured(higher...), "yes", "clients: 32, each with 256 operations in flight → 16, each"},
		{"a failed run", failed, measured(100), "", "before fail, now pass"},
	} {
		s := (&comparison{c.before, c.now}).section()
		if c.noise == "" {
			if len(s.Rows) != 0 {
				t.Errorf("%s: %v, want no rows", c.name, s.Rows)
			}
		} else if got := s.Rows[0]; got[0] != "committed/s" || got[4] != c.noise {
			t.Errorf("%s: %v, want beyond noise: %s", c.name, got, c.noise)
		}
		if !strings.Contains(s.Below(), c.remark) {
			t.Errorf("%s: %q, want %q in it", c.name, s.Below(), c.remark)
		}
	}
	if got := (&comparison{measured(100), measured(150)}).section().Rows[0][3]; got != "+50.0 %" {
		t.Errorf("from 100 to 150: %s", got)
	}
}

// A bank is unchanged, but its latency and its disk syncs grow with the load.
func TestNoFigureIsComparedUnderLoadsThatPaxbankChose(t *testing.T) {
	under := func(inflight int, change func(*Settings)) *Result {
		r := withLightLoad(time.Duration(inflight)*time.Millisecond, time.Millisecond)
		r.FsyncsPerS, r.Settings.Inflight = new(float64(inflight)), inflight
		change(&r.Settings)
		return r
	}
	searched := func(*Settings) {}
	named := func(s *Settings) { s.Searched = false }
	lowered := func(s *Settings) { s.Searched, s.LoweredFrom = false, 65_536 }

	const light = "light-load latency, mean|light-load latency, p50"
	const all = "committed/s|latency, mean|latency, p50|latency, p99|" + light + "|disk syncs/s"
	for name, c := range map[string]struct {
		before, now *Result
		rows        string
		differ      bool // the settings
	}{
		"two searches":              {under(256, searched), under(1024, searched), "committed/s|" + light, false},
		"two searches, one load":    {under(256, searched), under(256, searched), all, false},
		"a search, then its load":   {under(256, searched), under(256, named), all, false},
		"a search and another load": {under(256, searched), under(1024, named), light, true},
		"lowered to two loads":      {under(256, lowered), under(64, lowered), light, false},
		"two loads of the user":     {under(256, named), under(1024, named), all, true},
	} {
		s := (&comparison{c.before, c.now}).section()
		var rows []string
		for _, row := range s.Rows {
			rows = append(rows, row[0])
		}
		if got := strings.Join(rows, "|"); got != c.rows {
			t.Errorf("%s: the rows are %s, want %s", name, got, c.rows)
		}

		leftOut := !strings.Contains(c.rows, "disk syncs")
		if strings.Contains(s.Below(), "--clients 16 --inflight 256") != leftOut || strings.Contains(s.Below(), "settings differ") != c.differ {
			t.Errorf("%s: %s", name, s.Below())
		}
		page := written(t, func(w io.Writer) error { return c.now.page(w, c.before) })
		if strings.Contains(page, `"percentiles":[]`) != leftOut {
			t.Errorf("%s: the page draws the earlier latencies: %t", name, leftOut)
		}
	}
}

func TestBenchstatGetsNoLatencyUnderASearchedLoad(t *testing.T) {
	text := written(t, withLightLoad(50*time.Millisecond, time.Millisecond).goBench)
	if !strings.HasSuffix(text, "2000.0 committed/s\t1000.0 light-mean-µs\t1000.0 light-p50-µs\n") {
		t.Error(text)
	}
}

func TestCompareStoredBenchmarks(t *testing.T) {
	before, now := t.TempDir(), t.TempDir()
	for dir, r := range map[string]*Result{before: measured(100), now: measured(200)} {
		if err := writeFiles(dir, r.files(nil)); err != nil {
			t.Fatal(err)
		}
	}
	earlier, err := Open(before)
	later, laterErr := Open(now)
	if err != nil || laterErr != nil {
		t.Fatal(err, laterErr)
	}
	var out bytes.Buffer
	if _, err := new(Command).CompareStored(Env{Stdout: &out, Dir: now, Before: earlier}, later); err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile(filepath.Join(now, PageFile))
	if err != nil {
		t.Fatal(err)
	}
	for _, text := range []string{out.String(), string(page)} {
		if !strings.Contains(text, "100.0 %") || !strings.Contains(text, "Compared with 2027-01-15") {
			t.Errorf("the comparison is missing in %.2000s", text)
		}
	}
}

func TestCompareRefusesWhatIsNoBenchmark(t *testing.T) {
	empty, old, strange := t.TempDir(), t.TempDir(), t.TempDir()
	write := func(dir, name, text string) {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	write(old, "bench.json", `{"schema":"paxbank.bench/0","runs":[{}]}`)
	if err := writeFiles(strange, measured(100).files(nil)); err != nil {
		t.Fatal(err)
	}
	write(strange, seriesFile, "run,from_s,to_s\n7,0,1\n")
	damaged, damagedSweep := t.TempDir(), t.TempDir()
	write(damaged, resultFile, `{"schema":"paxbank.bench/1","runs":[{"verdict":"pass"}]}`)
	write(damagedSweep, sweepFile, `{"schema":"paxbank.sweep/1","flag":"rate","points":[{}]}`)
	for dir, want := range map[string]string{
		empty: "there is no bench.json", old: "paxbank.bench/0", strange: "series.csv: line 2: there is no run 7",
		damaged: "run 1 lacks figures", damagedSweep: "no complete sweep",
	} {
		if _, err := Open(dir); !strings.Contains(errorText(err), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
	if err := (&Command{Compare: []string{empty, old, strange}}).CheckCompare(nil); !strings.Contains(errorText(err), "takes one baseline") {
		t.Errorf("three benchmarks: %v", err)
	}
}

func TestComparisonKeepsALowerBound(t *testing.T) {
	open := func(rate float64) *Result {
		r := measured(slices.Repeat([]float64{rate}, minRepetitions)...)
		r.Settings.PeakLimit = string(peak.Time)
		return r
	}
	exact := func(rate float64) *Result { return measured(slices.Repeat([]float64{rate}, minRepetitions)...) }
	for want, c := range map[string]comparison{
		"100|at least 150|at least +50.0 %|not known":   {exact(100), open(150)},
		"at least 100|150|at most +50.0 %|not known":    {open(100), exact(150)},
		"at least 100|at least 150|not known|not known": {open(100), open(150)},
	} {
		s := c.section()
		if got := strings.Join(s.Rows[0][1:], "|"); got != want || !strings.Contains(s.Below(), "The peak may be higher") {
			t.Errorf("%s, want %s, with the remark %q", got, want, s.Below())
		}
	}
}

func TestComparisonSaysHowADelayOfZeroDiffersFromNone(t *testing.T) {
	proxied := measured(100)
	proxied.Settings.Delay = "0s"
	if got := (&comparison{measured(100), proxied}).settings(); !strings.HasSuffix(got, "paxbank's proxy") {
		t.Error(got)
	}
}

func TestSyncsThatAVoidRunHasNotCountedAreNoOtherSetting(t *testing.T) {
	before, now := measured(100), measured(100)
	before.Settings.Fsync, now.Settings.Fsync = "counted", "not reported"
	if got := (&comparison{before, now}).settings(); !strings.Contains(got, "not reported") {
		t.Errorf("two runs that pass differ in %q", got)
	}

	now.Verdict = Void
	if got := (&comparison{before, now}).settings(); got != "" {
		t.Errorf("with a void run, the settings differ in %s", got)
	}
}

func TestTheSettingsThatDifferHaveNoLoadThatPaxbankChose(t *testing.T) {
	before, now := withLightLoad(time.Second, time.Millisecond), withLightLoad(time.Second, time.Millisecond)
	before.Settings.Inflight, now.Settings.Inflight = 512, 32
	now.Settings.CrossPercent = 50

	got := (&comparison{before, now}).settings()
	if !strings.HasSuffix(got, "50 % of the transfers across clusters") || strings.Contains(got, "in flight") {
		t.Errorf("the settings differ in %s", got)
	}
}
