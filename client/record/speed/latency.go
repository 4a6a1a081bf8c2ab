package speed

import (
	"math"
	"slices"
	"sort"
	"time"

	"paxbank/client/input/condition"
	"paxbank/client/input/outcome"
	"paxbank/client/record"
)

// Latency summarises the latencies of some calls, in microseconds.
type Latency struct {
	Count                    int
	Mean, P50, P95, P99, Max float64
	// Unanswered is how many of the calls had no answer. They count as the slowest, with the longest time that any call
	// was waited for.
	Unanswered int `json:",omitempty"`
	// P90 and P999 are 0 if the figures come from a histogram, or from a grade of an earlier release.
	P90, P999 float64 `json:",omitempty"`
}

// Statistic returns the field with a name such as "mean" or "p99". atLeast is true if the value depends on a call
// without an answer, so that the true value is higher and not known.
func (l Latency) Statistic(name string) (microseconds float64, atLeast bool) {
	fields := map[string]float64{
		"mean": l.Mean, "p50": l.P50, "p90": l.P90, "p95": l.P95, "p99": l.P99, "p99.9": l.P999, "max": l.Max,
	}
	answered := l.Count - l.Unanswered
	return fields[name], condition.Rank(name, l.Count) > answered
}

// Tally collects the outcomes and latencies of some calls.
type Tally struct {
	// Calls counts all of them, Committed the committed transfers and moves, and Read the reads that returned a
	// balance.
	Calls, Committed, Read int

	// latencies has the latency of each answered call, in microseconds. A tally of one kind of call has one list. The
	// tally of all kinds shares these lists, so that each is sorted only once.
	latencies  [][]int64
	unanswered int
	longest    int64 // in microseconds, including the unanswered calls
}

func newTally() *Tally { return &Tally{latencies: make([][]int64, 1)} }

// add counts a call. Its latency runs from when it was due until its outcome was known, or until the client gave up.
func (t *Tally) add(call *record.Call) {
	switch call.Outcome {
	case outcome.Committed:
		t.Committed++
	case outcome.Value:
		t.Read++
	}

	latency := call.Held + max(call.End, call.ResolvedAt) - call.Start
	t.addLatency(latency, !isUnanswered(call))
}

// addLatency counts one wait of some length. answered is false if the wait was given up.
func (t *Tally) addLatency(latency time.Duration, answered bool) {
	t.Calls++
	t.longest = max(t.longest, latency.Microseconds())
	if answered {
		t.latencies[0] = append(t.latencies[0], latency.Microseconds())
	} else {
		t.unanswered++
	}
}

// merge adds the calls of another tally. The two share their lists of latencies afterwards.
func (t *Tally) merge(other *Tally) {
	t.Calls += other.Calls
	t.Committed += other.Committed
	t.Read += other.Read
	t.unanswered += other.unanswered
	t.longest = max(t.longest, other.longest)
	t.latencies = append(t.latencies, other.latencies...)
}

// isUnanswered reports whether the client gave up on a call. A read then has the outcome unavailable, although no node
// said so.
func isUnanswered(call *record.Call) bool {
	gaveUp := call.Unanswered != "" && !call.Resolved
	return gaveUp || call.Withheld() || !call.Outcome.Definite()
}

// Latency summarises the latencies of the calls.
func (t *Tally) Latency() Latency {
	if t.Calls == 0 {
		return Latency{}
	}

	sum := t.longest * int64(t.unanswered)
	for _, list := range t.latencies {
		sortTimes(list)
		for _, latency := range list {
			sum += latency
		}
	}

	return Latency{
		Count:      t.Calls,
		Unanswered: t.unanswered,
		Mean:       float64(sum) / float64(t.Calls),
		P50:        t.percentile("p50"),
		P90:        t.percentile("p90"),
		P95:        t.percentile("p95"),
		P99:        t.percentile("p99"),
		P999:       t.percentile("p99.9"),
		Max:        float64(t.longest),
	}
}

// percentile returns a percentile such as "p99", by the nearest rank. The lists of latencies must be sorted.
func (t *Tally) percentile(name string) float64 {
	// Search for the lowest latency that enough calls have met. That avoids merging the lists.
	rank := condition.Rank(name, t.Calls)
	return float64(sort.Search(int(t.longest), func(latency int) bool {
		return t.answeredWithin(int64(latency)) >= rank
	}))
}

// answeredWithin counts the calls that were answered within some microseconds. The lists of latencies must be sorted.
func (t *Tally) answeredWithin(microseconds int64) (count int) {
	for _, list := range t.latencies {
		within, _ := slices.BinarySearch(list, microseconds+1)
		count += within
	}
	return count
}

// HistogramLatency summarises a histogram that a node has reported. A percentile is the upper bound of its bucket.
func HistogramLatency(histogram *record.Histogram) Latency {
	if histogram.Count == 0 {
		return Latency{}
	}

	return Latency{
		Count: int(histogram.Count),
		Mean:  float64(histogram.SumMicros) / float64(histogram.Count),
		P50:   histogramPercentile(histogram, 50),
		P95:   histogramPercentile(histogram, 95),
		P99:   histogramPercentile(histogram, 99),
		Max:   float64(histogram.MaxMicros),
	}
}

// histogramPercentile returns the upper bound of the bucket that has a percentile, in microseconds, but at most the
// maximum.
func histogramPercentile(histogram *record.Histogram, percent float64) float64 {
	rank := uint64(math.Ceil(percent / 100 * float64(histogram.Count)))

	var counted uint64
	for bucket, count := range histogram.Counts {
		counted += count
		if counted >= rank && bucket < len(histogram.Upper) {
			return float64(min(histogram.Upper[bucket], histogram.MaxMicros))
		}
	}
	return float64(histogram.MaxMicros)
}
