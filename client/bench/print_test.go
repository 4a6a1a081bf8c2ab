package bench

import (
	"bytes"
	"encoding/json"
	"flag"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/google/go-cmp/cmp"

	"paxbank/client/bench/workload"
	"paxbank/client/support/textfmt"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func golden(t *testing.T, name string, write func(io.Writer) error) {
	t.Helper()
	var b bytes.Buffer
	if err := write(&b); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.WriteFile(path, b.Bytes(), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), b.String()); diff != "" {
		t.Errorf("%s (-want +got; go test ./client/bench -update rewrites it):\n%s", name, diff)
	}
}

// sample returns a result with all fields: a run with faults and a baseline, and one that
// failed.
func sample() *Result {
	record := newRecorder(3)
	for i := range int64(1000) {
		_ = record.latency[workload.Intra].RecordValue(500 + i) // in range
	}
	latency := percentiles(record.latency[workload.Intra])
	good := &Run{
		Verdict: Pass, Seconds: 10, CommittedPerS: new(123456.7), GoodputPerS: new(123456.7), ThroughputPerS: new(123460.0), AbortedPerS: new(3.3),
		OfferedPerS: new(123461.0), Counts: Counts{Committed: 1_234_567, Aborted: 33, InsufficientFunds: 2, Unavailable: 1, Unknown: 4}, Unknown: 4,
		CountsByKind: map[string]Counts{"intra": {Committed: 1_234_567, Aborted: 33, InsufficientFunds: 2, Unavailable: 1, Unknown: 4}},
		Due:          1_234_619, NotStarted: 12, SettledCommitted: 3, SettledAborted: 1, LatencyMicros: latency, LatencyMicrosByKind: map[string]*Percentiles{"intra": latency},
		LockHoldMicros:     &Percentiles{Count: 30, P50: new(2500.0), Max: 1_500_000},
		CPUMicrosPerCommit: new(9.87), DriverCPUMicrosPerCommit: new(0.61), FsyncsPerS: new(1200.0), Elections: new(uint64(1)),
		MoneyOK: new(true), ReplicasEqual: new(true), BalancesOK: new(true), CommitsOK: new(true),
		OverTime: []Period{{0, 1234.5, &Percentiles{Count: 74070, P50: new(812.0), P99: new(2345.0), Max: 9876}}, {60, 0, nil}},
		Faults:   []FaultResult{{What: "fail", Node: "n1", AtSeconds: 5.001, FirstCommitMillis: new(612.5)}, {What: "recover", Node: "n1", AtSeconds: 8, FirstCommitMillis: nil}},
		Baseline: &Baseline{FsyncMicros: &Percentiles{Count: 4000, P50: new(210.0), Max: 900}, FsyncsPerS: 4000, Files: 9, FilesFsyncsPerS: 6000,
			UnaryPerS: 15_000, StreamMessagesPerS: 900, StreamTransfersPerS: 450_000, Share: new(0.274), FsyncShare: new(0.2)},
		record: record, begun: time.Unix(1_800_000_000, 0),
	}
	bad := &Run{Verdict: Fail, Seconds: 10, Problems: []string{"item 7 on node n1 has the balance 12, expected 11 after the committed transfers"},
		Due: 10, Counts: Counts{Committed: 10}, CountsByKind: map[string]Counts{"intra": {Committed: 10}}, MoneyOK: new(true), ReplicasEqual: new(true), BalancesOK: new(false), record: newRecorder(3)}
	return &Result{
		Schema: Schema, Started: time.Unix(1_800_000_000, 0).UTC(), Run: good, Runs: []*Run{good, bad},
		Settings: Settings{Preset: "ycsb-b", Mix: "95 % reads, 5 % transfers", Mapping: ycsbMapping, ReadPercent: 95, CrossPercent: 0, Skew: 0.99, Seed: 1, Clients: 16, Inflight: 256,
			Loop: "open (poisson)", TargetPerS: 125_000, Submission: "stream", Reads: "stream", DurationSeconds: 10, WarmupSeconds: 2, DeadlineSeconds: 5,
			Clusters: 3, Nodes: 9, Items: 9000, InitialBalance: 1_000_000, Repeat: 2, FaultsBy: "pause", Commit: "c0ffee", Host: "linux/amd64, 2 CPUs", Fsync: "synced writes, as the nodes count them"},
		Repeated: map[string]Repetition{"committed_per_s": {2, 123456.7, nil, nil}, "latency_p50_us": {6, 999.5, new(990.0), new(1010.0)}},
	}
}

func TestGolden(t *testing.T) {
	r := sample()
	golden(t, "bench.txt", func(w io.Writer) error { return r.print(w, nil) })
	golden(t, "performance.csv", r.csv)
	golden(t, "bench.json", r.json)
	// Without the lines that depend on the machine.
	golden(t, "gobench.txt", func(w io.Writer) error {
		_, err := io.WriteString(w, goBenchLine("BenchmarkSample/cross=0", r.Run, fullLoadMetrics)+"\n")
		return err
	})
}

// TestJSONSchema: the keys that other programs read exist.
func TestJSONSchema(t *testing.T) {
	var b bytes.Buffer
	if err := sample().json(&b); err != nil {
		t.Fatal(err)
	}
	var got map[string]any
	if err := json.Unmarshal(b.Bytes(), &got); err != nil {
		t.Fatal(err)
	}
	for _, key := range []string{"schema", "settings", "verdict", "committed_per_s", "aborted_per_s", "goodput_per_s", "throughput_per_s", "unknown", "latency_us",
		"latency_us_by_kind", "lock_hold_us", "cpu_us_per_commit", "fsyncs_per_s", "money_ok", "replicas_equal", "floor", "faults", "runs"} {
		if _, ok := got[key]; !ok {
			t.Errorf("there is no %s", key)
		}
	}
	for _, path := range []string{"latency_us.p50", "latency_us.p90", "latency_us.p95", "latency_us.p99", "latency_us.max", "latency_us_by_kind.intra.p50", "floor.share"} {
		if _, ok := at(t, got, path).(float64); !ok {
			t.Errorf("%s is %v", path, at(t, got, path))
		}
	}
	if v, ok := at(t, got, "latency_us").(map[string]any)["p99_9"]; ok {
		t.Errorf("p99_9 of 1,000 samples is %v, want it left out", v)
	}
	bad, ok := got["runs"].([]any)[1].(map[string]any)
	if _, has := bad["committed_per_s"]; !ok || has {
		t.Error("a run that failed a check has a rate")
	}
}

func TestHistogramLogIsReadable(t *testing.T) {
	var b bytes.Buffer
	if err := sample().histograms(&b); err != nil {
		t.Fatal(err)
	}
	h, err := hdrhistogram.NewHistogramLogReader(&b).NextIntervalHistogram()
	if err != nil {
		t.Fatal(err)
	}
	if h.TotalCount() != 1000 || h.Tag() != "1-intra" || h.Min() != 500 {
		t.Errorf("%d values from %d on, tag %q; want 1000 from 500 on, tag 1-intra", h.TotalCount(), h.Min(), h.Tag())
	}
}

func TestConcludeChoosesTheMedian(t *testing.T) {
	r := &Result{}
	for _, rate := range []float64{50, 10, 40, 20, 30} {
		r.Runs = append(r.Runs, &Run{Verdict: Pass, CommittedPerS: new(rate)})
	}
	r.summarise()
	if *r.CommittedPerS != 30 || r.Repeated["committed_per_s"].Median != 30 || exitCodes[r.verdict()] != exitPass {
		t.Errorf("shows %g, median %g, exit code %d; want 30, 30, %d", *r.CommittedPerS, r.Repeated["committed_per_s"].Median, exitCodes[r.verdict()], exitPass)
	}
	for verdict, code := range map[string]int{Fail: exitFail, Unknown: exitUnknown, Void: exitUnknown} {
		r.Runs[3] = &Run{Verdict: verdict}
		if r.summarise(); r.Run != r.Runs[3] || exitCodes[r.verdict()] != code {
			t.Errorf("%s: shows a run that is %s, exit code %d, want %d", verdict, r.Verdict, exitCodes[r.verdict()], code)
		}
	}
	if !slices.Equal([]string{textfmt.Thousands(-1234567), textfmt.Thousands(999), textfmt.Rate(9.94), textfmt.Latency(1500)}, []string{"-1,234,567", "999", "9.9", "1.50 ms"}) {
		t.Error("numbers are shown otherwise")
	}
}
