package bench

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"paxbank/client/support/textfmt"
)

// The full load finds the peak throughput, but its operations queue behind each other, so their latency says
// little about the bank. Each such run is therefore followed by a light load: one operation at a time.

// The light load lasts a fifth as long as the run before it, within these limits.
const (
	lightFraction = 5
	shortestLight = 500 * time.Millisecond
	longestLight  = 10 * time.Second
)

// On a slow network the light load goes on until it has enough operations.
const (
	leastLight    = 2 * minSamplesBeyond // what a p50 needs
	toppedUpLight = 24                   // has some to spare, for operations that do not commit
)

// lightFlags ask for a whole benchmark under the light load.
const lightFlags = "--clients 1 --inflight 1"

// longerLightAdvice says how to get a p99 under a light load, and how long that takes for all runs of some results.
func longerLightAdvice(results ...*Result) string {
	const operations = 2000
	sumOfMeans := 0.0
	for _, r := range results {
		for _, mean := range r.values(lightMean) {
			sumOfMeans += mean
		}
	}

	takes := max(time.Duration(operations*sumOfMeans)*time.Microsecond, time.Second).Round(time.Second)
	return fmt.Sprintf("For more operations, run bench without --duration, and with\n%s --transactions %d. That takes about %s.",
		lightFlags, operations, takes)
}

// queueFactor is the ratio to the latency under a light load above which a latency is mostly queueing.
const queueFactor = 2

// lightLoad is what was measured without a queue. The latencies are those of committed operations.
type lightLoad struct {
	Seconds             float64                 `json:"seconds"`
	Clients             int                     `json:"clients,omitempty"` // each with one operation at a time
	LatencyMicros       *Percentiles            `json:"latency_us,omitempty"`
	LatencyMicrosByKind map[string]*Percentiles `json:"latency_us_by_kind,omitempty"`
	// Problems say why there are no latencies.
	Problems []string `json:"problems,omitempty"`

	record *recorder // nil without latencies
}

// measuresLightLoad reports whether runs are followed by a light load. Moving items changes the workload during the
// run, and a profile should show one load only.
func (c *Command) measuresLightLoad() bool {
	return c.choosesLoad() && c.Reshard == 0 && c.Profile == "" && c.CPUProfile == ""
}

// lightened returns the same workload with one operation at a time, to follow a run that took so many seconds.
func (l load) lightened(seconds float64) load {
	l.clients, l.inflight, l.transactions, l.warmup = 1, 1, 0, 0
	share := time.Duration(seconds * float64(time.Second) / lightFraction).Round(100 * time.Millisecond)
	l.duration = min(max(share, shortestLight), longestLight)
	return l
}

// measureLightLoad runs a light load on the bank that a run has left idle, and checks the bank again. If the light
// load cannot be measured, the run before it still stands.
func (s *setup) measureLightLoad(ctx context.Context, l load, title string) (*lightLoad, *audit) {
	light, checks := s.measureLight(ctx, l, title)
	if light.LatencyMicros == nil || light.LatencyMicros.Count >= leastLight {
		return light, checks
	}

	l.transactions, l.duration = toppedUpLight, 0
	return s.measureLight(ctx, l, title)
}

// measureLight measures one light load.
func (s *setup) measureLight(ctx context.Context, l load, title string) (*lightLoad, *audit) {
	light := &lightLoad{Seconds: l.duration.Seconds(), Clients: l.clients}
	m := s.newMeasurement(l)
	if err := m.take(ctx, title); err != nil {
		light.Problems = []string{cmp.Or(textfmt.If(ctx.Err() != nil, "interrupted"), err.Error())}
		return light, &audit{}
	}

	light.Seconds = cmp.Or(light.Seconds, time.Duration(m.engine.ended).Round(100*time.Millisecond).Seconds())

	pause := m.engine.pauses.problem(m.machineWasIdle())
	switch latency := percentiles(m.record.joint()); {
	case pause != "":
		light.Problems = []string{pause}
	case !m.checks.passed():
		light.Problems = m.checks.problems
	case latency == nil:
		light.Problems = []string{"no operation committed"}
	default:
		light.LatencyMicros, light.LatencyMicrosByKind = latency, m.record.latencyByKind()
		light.record = m.record
	}
	return light, m.checks
}

// light returns the light load of a run, which is empty if there was none.
func (r *Run) light() *lightLoad { return cmp.Or(r.LightLoad, &lightLoad{}) }

// mostlyQueueing reports whether a latency is known to be far above the latency under a light load.
func mostlyQueueing(loaded, light *float64) bool {
	return loaded != nil && light != nil && *loaded > queueFactor**light
}

// queueRemark says how much of the latency under the full load is queueing, or how to find that out.
func (r *Result) queueRemark() remark {
	loaded, light := fullMean.of(r.Run), lightMean.of(r.Run)
	if mostlyQueueing(loaded, light) {
		return remark{fact: fmt.Sprintf("This is mostly time in a queue: the mean is %.0f times the mean under a light load.", *loaded / *light)}
	}
	return r.Settings.queueRemark(light == nil)
}

// queueRemark says, if that applies, that latencies include a queue of unknown length.
func (s *Settings) queueRemark(applies bool) remark {
	return remarkIf(applies && s.queues(), "These latencies include the time that operations queue behind each other.",
		"For the latency without a queue, use "+lightFlags+".")
}

// queues reports whether the load keeps several operations in flight, however slow the bank is.
func (s *Settings) queues() bool { return s.TargetPerS == 0 && s.Clients*s.Inflight > 1 }
