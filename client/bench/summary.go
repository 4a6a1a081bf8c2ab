package bench

import (
	"cmp"
	"slices"

	"paxbank/client/internal/support/figure"
)

// quantity is a property of a run.
type quantity struct {
	name, title string // in JSON, and for people
	show        func(float64) string
	of          func(*Run) *float64
}

var (
	throughputQuantity = quantity{"committed_per_s", "committed/s", figure.Rate, (*Run).committedPerS}
	meanQuantity       = quantity{"latency_mean_us", "latency, mean", figure.Latency, (*Run).mean}
	percentileFigures  = []quantity{
		{"latency_p50_us", "latency, p50", figure.Latency, (*Run).p50},
		{"latency_p99_us", "latency, p99", figure.Latency, (*Run).p99},
	}
	lightFigures = []quantity{
		{"light_latency_mean_us", "light-load latency, mean", figure.Latency, (*Run).lightMean},
		{"light_latency_p50_us", "light-load latency, p50", figure.Latency, (*Run).lightP50},
		{"light_latency_p99_us", "light-load latency, p99", figure.Latency, (*Run).lightP99},
	}
	usageFigures = []quantity{
		{"cpu_us_per_commit", "CPU time per commit", figure.Latency, func(r *Run) *float64 { return r.CPUMicrosPerCommit }},
		{"fsyncs_per_s", "disk syncs/s", figure.Rate, func(r *Run) *float64 { return r.FsyncsPerS }},
	}
)

// repeated are the quantities that are reported over all runs.
var repeated = slices.Concat([]quantity{throughputQuantity, meanQuantity}, percentileFigures, lightFigures, usageFigures)

func (r *Run) committedPerS() *float64 { return r.CommittedPerS }
func (r *Run) healthyPerS() *float64   { return r.HealthyPerS }
func (r *Run) mean() *float64          { return cmp.Or(r.LatencyMicros, &Percentiles{}).Mean }
func (r *Run) p50() *float64           { return cmp.Or(r.LatencyMicros, &Percentiles{}).P50 }
func (r *Run) p99() *float64           { return cmp.Or(r.LatencyMicros, &Percentiles{}).P99 }

// summarise chooses the run at the top level of the result, and computes medians over all
// runs. REQUIRES: there is a run.
func (r *Result) summarise() {
	failed := slices.IndexFunc(r.Runs, func(run *Run) bool { return run.Verdict != Pass })
	if failed >= 0 {
		r.Run = r.Runs[failed]
		return
	}
	byRate := slices.Clone(r.Runs)
	slices.SortStableFunc(byRate, func(a, b *Run) int { return cmp.Compare(*a.CommittedPerS, *b.CommittedPerS) })
	r.Run = byRate[(len(byRate)-1)/2]
	if len(r.Runs) < 2 {
		return
	}
	r.Repeated = map[string]Repetition{}
	for _, q := range repeated {
		if values := r.values(q.of); len(values) == len(r.Runs) {
			r.Repeated[q.name] = repetition(values)
		}
	}
}

// median returns the median of a quantity over all runs, or nil unless all have passed and have it.
func (r *Result) median(of func(*Run) *float64) *float64 {
	values := r.values(of)
	if r.Verdict != Pass || len(values) < len(r.Runs) {
		return nil
	}
	return new(repetition(values).Median)
}
