package bench

import (
	"cmp"
	"fmt"
	"slices"

	"paxbank/client/input/condition"
	"paxbank/client/support/textfmt"
)

// This file has one row for each figure of a benchmark. Tables, sweeps, limits, comparisons and the page read them.

// statistic is one number about some latencies.
type statistic struct {
	name       string  // as in thresholds
	percentile float64 // 0 for the mean and the maximum
	field      func(*Percentiles) **float64
}

var (
	statMean  = statistic{"mean", 0, func(p *Percentiles) **float64 { return &p.Mean }}
	statP50   = statistic{"p50", 50, func(p *Percentiles) **float64 { return &p.P50 }}
	statP90   = statistic{"p90", 90, func(p *Percentiles) **float64 { return &p.P90 }}
	statP95   = statistic{"p95", 95, func(p *Percentiles) **float64 { return &p.P95 }}
	statP99   = statistic{"p99", 99, func(p *Percentiles) **float64 { return &p.P99 }}
	statP99_9 = statistic{"p99.9", 99.9, func(p *Percentiles) **float64 { return &p.P99_9 }}
	statMax   = statistic{"max", 0, func(p *Percentiles) **float64 { return new(&p.Max) }}

	allPercentiles = []statistic{statP50, statP90, statP95, statP99, statP99_9}

	// The columns of a latency table: in the files, on a terminal of 80 columns, and for the periods of a long run.
	allStatistics    = slices.Concat([]statistic{statMean}, allPercentiles, []statistic{statMax})
	screenStatistics = []statistic{statMean, statP50, statP95, statP99, statMax}
	periodStatistics = []statistic{statP50, statP99, statP99_9, statMax}
)

// of returns the statistic of some latencies, or nil if there are none or too few.
func (s statistic) of(p *Percentiles) *float64 {
	if p == nil {
		return nil
	}
	return *s.field(p)
}

// heading returns the statistic as the name of a column.
func (s statistic) heading() string {
	return ">" + cmp.Or(textfmt.If(s.percentile > 0, "%s", s.name), textfmt.Capitalized(s.name))
}

// quantity is a figure of a run.
type quantity struct {
	name  string // in bench.json and sweep.csv
	title string // for people
	unit  string // in gobench.txt
	show  func(float64) string
	of    func(*Run) *float64
	// under returns the load on which the figure depends, and so says whether two benchmarks can be compared in it.
	under func(*Result) loadName
	// statistic is set for a latency.
	statistic statistic
}

var (
	throughputFigure = quantity{
		name: "committed_per_s", title: "committed/s", unit: "committed/s", show: textfmt.Rate, under: (*Result).peakLoad,
		of: func(r *Run) *float64 { return r.CommittedPerS },
	}
	cpuFigure = quantity{
		name: "cpu_us_per_commit", title: "CPU time per commit", unit: "cpu-µs/op", show: textfmt.Latency,
		under: (*Result).fullLoad, of: func(r *Run) *float64 { return r.CPUMicrosPerCommit },
	}
	syncsFigure = quantity{
		name: "fsyncs_per_s", title: "disk syncs/s", unit: "fsyncs/s", show: textfmt.Rate, under: (*Result).fullLoad,
		of: func(r *Run) *float64 { return r.FsyncsPerS },
	}
	baselineFigure = quantity{
		title: "baseline (--floor), transfers/s", show: textfmt.Rate, under: (*Result).fullLoad, of: baselineRate,
	}
	// throughputFigures are by the target of a threshold.
	throughputFigures = map[string]quantity{
		"":                throughputFigure,
		condition.Healthy: {under: (*Result).fullLoad, of: func(r *Run) *float64 { return r.HealthyPerS }},
	}

	fullMean, lightMean = fullLatency(statMean), lightLatency(statMean)

	// The latencies to report. The mean comes first, since it is known whenever one operation has committed.
	fullFigures  = []quantity{fullMean, fullLatency(statP50), fullLatency(statP99)}
	lightFigures = []quantity{lightMean, lightLatency(statP50), lightLatency(statP99)}
	usageFigures = []quantity{cpuFigure, syncsFigure}

	// repeated are the figures that are reported over all runs, and compared those of --compare.
	repeated = slices.Concat([]quantity{throughputFigure}, fullFigures, lightFigures, usageFigures)
	compared = slices.Concat(repeated, []quantity{baselineFigure})

	// The figures of gobench.txt, for a known load and for a search.
	fullLoadMetrics = []quantity{
		throughputFigure, fullLatency(statP50), fullLatency(statP90), fullLatency(statP95), fullLatency(statP99),
		fullLatency(statP99_9), cpuFigure, syncsFigure,
	}
	peakMetrics = slices.Concat([]quantity{throughputFigure}, lightFigures)
)

// reportedLatencies are the latencies that stand beside the throughput in a summary, a sweep and its plot.
type reportedLatencies struct {
	figures, plotted []quantity
	under            string // continues "latency"
	lead             string // begins the title of a table
	note             string
}

var (
	underFullLoad  = reportedLatencies{figures: fullFigures, plotted: fullFigures[1:]}
	underLightLoad = reportedLatencies{
		figures: lightFigures, plotted: lightFigures[:2], under: " under a light load",
		lead: "Figures to report: ",
		note: "The throughput is that under the full load. Under the light load, one operation runs at a time, so none queues.",
	}
)

// toReport returns the latencies to report for some benchmarks. If there was a light load, paxbank has chosen the full
// one, and the latencies under that would differ by its choice.
func toReport(results ...*Result) *reportedLatencies {
	if slices.ContainsFunc(results, func(r *Result) bool { return r.LightLoad != nil }) {
		return &underLightLoad
	}
	return &underFullLoad
}

func fullLatency(s statistic) quantity {
	return quantity{
		name: "latency_" + s.name + "_us", title: "latency, " + s.name, unit: s.name + "-µs", show: textfmt.Latency,
		under: (*Result).fullLoad, statistic: s,
		of: func(r *Run) *float64 { return s.of(r.LatencyMicros) },
	}
}

func lightLatency(s statistic) quantity {
	return quantity{
		name: "light_latency_" + s.name + "_us", title: "light-load latency, " + s.name, unit: "light-" + s.name + "-µs",
		show: textfmt.Latency, under: (*Result).lightLoad, statistic: s,
		of: func(r *Run) *float64 { return s.of(r.light().LatencyMicros) },
	}
}

// limit is a figure of all runs that a threshold can limit.
type limit struct {
	of        func(r *Result, target string) condition.Figure
	show      func(float64) string
	statistic statistic // of a latency
}

// limitable has a row for each of condition.Measures, after condition.Expand.
var limitable = withLatencyLimits(map[string]limit{
	condition.Throughput: {of: (*Result).throughput, show: func(v float64) string { return textfmt.Rate(v) + "/s" }},
	condition.Failover:   {of: (*Result).longestFailover, show: textfmt.Latency},
	condition.Failed: {
		of:   func(r *Result, _ string) condition.Figure { return condition.Exactly(r.failedPercent()) },
		show: func(v float64) string { return fmt.Sprintf("%.3g %%", v) },
	},
})

func withLatencyLimits(limits map[string]limit) map[string]limit {
	for _, s := range allStatistics {
		of := func(r *Result, target string) condition.Figure { return r.waits(target).figure(s.name) }
		limits[s.name] = limit{of, textfmt.Latency, s}
	}
	return limits
}

func baselineRate(r *Run) *float64 {
	if r.Baseline == nil {
		return nil
	}
	return &r.Baseline.StreamTransfersPerS
}

// loadName identifies the load under which a figure was measured.
type loadName struct {
	text   string
	chosen bool // by paxbank, and not by the user
	peak   bool
}

// comparable reports whether a difference between figures under two loads is not paxbank's own doing.
func (l loadName) comparable(other loadName) bool {
	namedByUser := !l.chosen && !other.chosen
	bothPeaks := l.peak && other.peak
	return namedByUser || bothPeaks || l.text == other.text
}

func (r *Result) fullLoad() loadName {
	s := &r.Settings
	return loadName{text: s.pressure(), chosen: s.Searched || s.LoweredFrom > 0}
}

// peakLoad is fullLoad, but two peaks can be compared whichever loads have reached them.
func (r *Result) peakLoad() loadName {
	load := r.fullLoad()
	load.peak = r.Settings.Searched
	return load
}

// lightLoad differs only for release 0.12.0, which sent several operations at a time on a slow network.
func (r *Result) lightLoad() loadName {
	return loadName{text: fmt.Sprintf("%d at a time", max(r.light().Clients, 1)), chosen: true}
}
