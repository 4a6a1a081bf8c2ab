package bench

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"
	"github.com/gocarina/gocsv"

	"paxbank/client/bench/workload"
	"paxbank/client/support/textfmt"
	"paxbank/internal/atomicfile"
)

const (
	resultFile = "bench.json"
	// seriesFile contains the samples of all runs.
	seriesFile    = "series.csv"
	histogramFile = "latency.hlog"
)

// files returns those of a result. The text and the two reports compare it with before, if that is not nil.
func (r *Result) files(before *Result) []file {
	all := []file{
		{"performance.csv", r.csv}, {seriesFile, r.seriesCSV}, {benchPlotFile, r.plot},
		{"bench.txt", func(w io.Writer) error { return r.print(w, before) }},
		{PageFile, func(w io.Writer) error { return r.page(w, before) }}, {resultFile, r.json},
		{MarkdownFile, func(w io.Writer) error { return r.markdown(w, before) }}, {junitFile, r.junit},
	}
	if r.wasRead { // these two would claim this machine, and times that the result does not keep
		return all
	}
	return append([]file{{"gobench.txt", r.goBench}, {histogramFile, r.histograms}}, all...)
}

type file struct {
	name  string
	write func(io.Writer) error
}

// writeFiles writes nothing without a directory.
func writeFiles(dir string, files []file) error {
	if dir == "" {
		return nil
	}
	for _, f := range files {
		if err := atomicfile.Write(filepath.Join(dir, f.name), 0o644, f.write); err != nil {
			return fmt.Errorf("cannot write %s: %w", f.name, err)
		}
	}
	return nil
}

func (r *Result) json(w io.Writer) error { return writeJSON(w, r) }

func writeJSON(w io.Writer, v any) error {
	out := json.NewEncoder(w)
	out.SetIndent("", "  ")
	out.SetEscapeHTML(false)
	return out.Encode(v)
}

// csvRow is a run and a kind: "all", "intra", "cross", "read" or "lock hold". Values that
// are missing in the result are empty. Latencies are in microseconds.
type csvRow struct {
	Run               int    `csv:"run"`
	Verdict           string `csv:"verdict"`
	Kind              string `csv:"kind"`
	CommittedPerS     string `csv:"committed_per_s"`
	ThroughputPerS    string `csv:"throughput_per_s"`
	AbortedPerS       string `csv:"aborted_per_s"`
	Committed         string `csv:"committed"`
	Aborted           string `csv:"aborted"`
	InsufficientFunds string `csv:"insufficient_funds"`
	Unavailable       string `csv:"unavailable"`
	Invalid           string `csv:"invalid"`
	Unknown           string `csv:"unknown"`
	Count             string `csv:"count"`
	P50               string `csv:"p50_us"`
	P90               string `csv:"p90_us"`
	P95               string `csv:"p95_us"`
	P99               string `csv:"p99_us"`
	P99_9             string `csv:"p99_9_us"`
	Max               string `csv:"max_us"`
	FsyncsPerS        string `csv:"fsyncs_per_s"`
	CPUPerCommit      string `csv:"cpu_us_per_commit"`
	DriverPerCommit   string `csv:"driver_cpu_us_per_commit"`
	BaselineShare     string `csv:"floor_share"`
	Mix               string `csv:"mix"`
	CrossPercent      string `csv:"cross_percent"`
	Skew              string `csv:"skew"`
	Seed              uint64 `csv:"seed"`
	Clients           int    `csv:"clients"`
	Inflight          int    `csv:"inflight"`
	Loop              string `csv:"loop"`
	TargetPerS        string `csv:"target_per_s"`
	WarmupSeconds     string `csv:"warmup_s"`
	Commit            string `csv:"commit"`
	Host              string `csv:"host"`
	Fsync             string `csv:"fsync"`
	Clusters          int    `csv:"clusters"`
	Nodes             int    `csv:"nodes"`
	ReadPercent       string `csv:"read_percent"`
	Submission        string `csv:"submission"`
	Reads             string `csv:"reads"`
	DurationSeconds   string `csv:"duration_s"`
	NotStarted        string `csv:"not_started"`
	Due               string `csv:"due"`
	Delay             string `csv:"delay"`
	Setting           string `csv:"setting"`
	Mean              string `csv:"mean_us"`
	LightMean         string `csv:"light_mean_us"`
	LightP50          string `csv:"light_p50_us"`
	LightP99          string `csv:"light_p99_us"`
}

// csv writes performance.csv.
func (r *Result) csv(w io.Writer) error {
	s := &r.Settings
	number := func(v *float64) string { return optional(v, textfmt.Exact) }
	rows := []csvRow{}
	for i, run := range r.Runs {
		add := func(kind string, c *Counts, p, light *Percentiles) *csvRow {
			row := csvRow{Run: i + 1, Verdict: run.Verdict, Kind: kind, Mix: s.Mix, CrossPercent: fmt.Sprint(s.CrossPercent), Skew: fmt.Sprint(s.Skew),
				Seed: s.Seed, Clients: s.Clients, Inflight: s.Inflight, Loop: s.Loop, TargetPerS: fmt.Sprint(s.TargetPerS),
				WarmupSeconds: fmt.Sprint(s.WarmupSeconds), Commit: s.Commit, Host: s.Host, Fsync: s.Fsync,
				Clusters: s.Clusters, Nodes: s.Nodes, ReadPercent: fmt.Sprint(s.ReadPercent), Submission: s.Submission, Reads: s.Reads,
				DurationSeconds: fmt.Sprint(s.DurationSeconds), Delay: s.Delay, Setting: s.setting().String()}
			if c != nil {
				row.Committed, row.Aborted, row.InsufficientFunds = fmt.Sprint(c.Committed), fmt.Sprint(c.Aborted), fmt.Sprint(c.InsufficientFunds)
				row.Unavailable, row.Invalid, row.Unknown = fmt.Sprint(c.Unavailable), fmt.Sprint(c.Invalid), fmt.Sprint(c.Unknown)
			}
			if p != nil {
				row.Count, row.Mean, row.Max = fmt.Sprint(p.Count), number(p.Mean), number(&p.Max)
				row.P50, row.P90, row.P95, row.P99, row.P99_9 = number(p.P50), number(p.P90), number(p.P95), number(p.P99), number(p.P99_9)
			}
			row.LightMean, row.LightP50, row.LightP99 = number(statMean.of(light)), number(statP50.of(light)), number(statP99.of(light))
			rows = append(rows, row)
			return &rows[len(rows)-1]
		}
		all := add("all", &run.Counts, run.LatencyMicros, run.light().LatencyMicros)
		all.CommittedPerS, all.ThroughputPerS, all.AbortedPerS = number(run.CommittedPerS), number(run.ThroughputPerS), number(run.AbortedPerS)
		all.FsyncsPerS, all.CPUPerCommit, all.DriverPerCommit = number(run.FsyncsPerS), number(run.CPUMicrosPerCommit), number(run.DriverCPUMicrosPerCommit)
		all.NotStarted, all.Due = fmt.Sprint(run.NotStarted), fmt.Sprint(run.Due)
		if run.Baseline != nil {
			all.BaselineShare = number(run.Baseline.Share)
		}
		for _, kind := range workload.KindNames {
			if c, ok := run.CountsByKind[kind]; ok {
				add(kind, &c, run.LatencyMicrosByKind[kind], run.light().LatencyMicrosByKind[kind])
			}
		}
		if run.LockHoldMicros != nil {
			add("lock hold", nil, run.LockHoldMicros, nil)
		}
	}
	return gocsv.Marshal(rows, w)
}

// seriesCSV writes series.csv.
func (r *Result) seriesCSV(w io.Writer) error {
	all := []Sample{}
	for i, run := range r.Runs {
		for _, s := range run.series {
			s.Run = i + 1
			all = append(all, s)
		}
	}
	return gocsv.Marshal(all, w)
}

// goBench writes a line for every run with a rate in the format of `go test -bench`, for
// benchstat.
func (r *Result) goBench(w io.Writer) error {
	s := &r.Settings
	p := &printer{w: w}
	p.line("goos: %s\ngoarch: %s\npkg: paxbank/client/bench", runtime.GOOS, runtime.GOARCH)
	// benchstat keeps results apart whose configuration lines differ.
	p.line("mix: %s\nhot: %s\nread-level: %s\nfaults: %s", s.Mix, cmp.Or(s.Hot, "none"), cmp.Or(s.ReadLevel, "linearizable"), cmp.Or(s.FaultsBy, "none"))
	clients, inflight := strconv.Itoa(s.Clients), strconv.Itoa(s.Inflight)
	metrics := fullLoadMetrics
	if s.Searched { // two peaks compare, whichever load has reached them, but no other figure under that load does
		clients, inflight, metrics = "searched", "searched", peakMetrics
	}
	p.line("rate: %s\nclients: %s\ninflight: %s", textfmt.Exact(s.TargetPerS), clients, inflight)
	p.line("clusters: %d\nnodes: %d\nitems: %d\ninitial-balance: %d", s.Clusters, s.Nodes, s.Items, s.InitialBalance)
	if s.Delay != "" { // so that results without one still compare with those of earlier releases
		p.line("delay: %s", s.Delay)
	}
	name := cmp.Or(s.Preset, "transfers")
	word := strings.NewReplacer(" ", "_", "/", "_", "(", "", ")", "")
	name = fmt.Sprintf("Benchmark%s%s/cross=%g/skew=%g/loop=%s/%s", strings.ToUpper(name[:1]), name[1:], s.CrossPercent, s.Skew,
		word.Replace(s.Loop), word.Replace(s.Submission))
	for _, run := range r.Runs {
		if run.CommittedPerS != nil {
			p.line("%s", goBenchLine(name, run, metrics))
		}
	}
	return p.err
}

func goBenchLine(name string, run *Run, metrics []quantity) string {
	line := fmt.Sprintf("%s\t%d\t%.1f ns/op", name, run.Counts.Committed, 1e9 / *run.CommittedPerS)
	for _, q := range metrics {
		line += optional(q.of(run), func(v float64) string { return fmt.Sprintf("\t%.1f %s", v, q.unit) })
	}
	return line
}

func histogramTag(run int, kind string) string { return fmt.Sprintf("%d-%s", run+1, kind) }

// histograms writes the latencies of every run and kind as an HdrHistogram log,
// in microseconds, tagged RUN-KIND.
func (r *Result) histograms(w io.Writer) error {
	log := hdrhistogram.NewHistogramLogWriter(w)
	const units = "Values are in microseconds, Interval_Max in seconds. HistogramLogProcessor shows milliseconds with -outputValueUnitRatio 1000."
	if err := cmp.Or(log.OutputLogFormatVersion(), log.OutputComment(units), log.OutputStartTime(r.Started.UnixMilli()), log.OutputLegend()); err != nil {
		return err
	}
	for i, run := range r.Runs {
		for k, h := range run.record.latency {
			if h.TotalCount() == 0 {
				continue
			}
			tagged := h.Clone()
			tagged.SetTag(histogramTag(i, workload.KindNames[k]))
			tagged.SetStartTimeMs(run.begun.UnixMilli())
			tagged.SetEndTimeMs(run.begun.Add(time.Duration(run.Seconds * float64(time.Second))).UnixMilli())
			if err := log.OutputIntervalHistogram(tagged); err != nil {
				return err
			}
		}
	}
	return nil
}
