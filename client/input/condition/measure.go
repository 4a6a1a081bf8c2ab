package condition

import (
	"cmp"
	"slices"
)

// The measures other than Latencies.
const (
	Throughput = "throughput"
	Failover   = "failover" // the longest one
	Failed     = "failed"   // the share of commands that the bank did not execute
	// Healthy is the longest latency of the healthy commands. As a target, it selects them for another measure.
	Healthy = "healthy"
)

var (
	// Latencies are the statistics of latency that can be limited: every one that a table shows.
	Latencies = []string{"mean", "p50", "p90", "p95", "p99", "p99.9", "max"}
	// Measures are all that an expected row, a threshold of a benchmark or a goal of a suite can limit.
	Measures = slices.Concat([]string{Throughput}, Latencies, []string{Healthy, Failover, Failed})
	// Commands are the kinds of commands.
	Commands = []string{"intra", "cross", "read"}
	// Targets select the commands that a latency is about.
	Targets = slices.Concat(Commands, []string{Healthy})
)

// KindOf returns the kind of number that a measure has.
func KindOf(measure string) Kind {
	return cmp.Or(map[string]Kind{Throughput: Rate, Failed: Percent}[measure], Latency)
}

// TargetsOf returns the selections of commands that a measure can be about.
func TargetsOf(measure string) []string {
	if slices.Contains(Latencies, measure) {
		return Targets
	}
	return map[string][]string{Throughput: {Healthy}}[measure]
}

// Expand spells the measure Healthy out, and returns others as they are.
func Expand(measure, target string) (string, string) {
	if measure == Healthy {
		return "max", Healthy
	}
	return measure, target
}

var permille = map[string]int{"p50": 500, "p90": 900, "p95": 950, "p99": 990, "p99.9": 999, "max": 1000, "mean": 1000}

// Rank returns the position, from 1, of the slowest of n sorted latencies that a statistic depends on: the nearest
// rank of a percentile, and n for the mean.
func Rank(statistic string, n int) int { return (n*permille[statistic] + 999) / 1000 }

// MostlyRefused reports whether a bank has executed less than one in every full ten transfers of a load. Such a load has
// tested next to nothing.
func MostlyRefused(executed, sent int64) bool { return executed < sent/10 }
