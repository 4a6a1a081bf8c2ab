package pace

import (
	"slices"

	"paxbank/client/bench/workload"
	"paxbank/client/input/setting"
	"paxbank/client/judge/result"
	"paxbank/client/record/speed"
)

// Result is a measurement.
type Result struct {
	Setting setting.Description `json:"setting,omitzero"`
	Shares  workload.Shares     `json:"workload"`
	Runs    []Run               `json:"runs"`
	// Throughput is nil if there is none, and NoThroughput says why.
	Throughput   *Throughput `json:"throughput,omitempty"`
	NoThroughput string      `json:"no_throughput,omitempty"`
	// Estimate is the best that the runs say if there is no Throughput. Only BestEffort gives one.
	Estimate *Rough `json:"estimate,omitempty"`
	// Stopped says what has ended the measurement before its plan did.
	Stopped string `json:"stopped,omitempty"`
	// Latency is in microseconds, by kind of transfer; "" is both kinds. It is that of the first set, from when the
	// program got a transfer until it printed the commit. NoLatency says why there is none.
	Latency   map[string]speed.Latency `json:"latency_us,omitempty"`
	NoLatency string                   `json:"no_latency,omitempty"`
	// Announced is the latency in a large set from the line that first names a transfer, if the program prints one.
	Announced *speed.Latency `json:"announced_latency_us,omitempty"`
	// Typed: the transfers were typed, each after the prompt.
	Typed bool `json:"typed,omitzero"`
	// SelfReported is what the program said of its speed after its largest set.
	SelfReported string `json:"self_reported,omitempty"`
}

// Failed reports whether the judge found a mistake in a run.
func (r *Result) Failed() bool {
	return slices.ContainsFunc(r.Runs, func(run Run) bool { return run.Verdict == result.Fail })
}

// Busy reports whether other programs have held up a run.
func (r *Result) Busy() bool {
	return slices.ContainsFunc(r.Runs, func(run Run) bool { return run.HeldUp })
}

// Trials returns the runs that a later measurement need not repeat.
func (r *Result) Trials() []Run {
	return slices.DeleteFunc(slices.Clone(r.Runs), func(run Run) bool { return run.Step != Trial || run.Verdict != result.Pass })
}
