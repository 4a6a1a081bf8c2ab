package bench

import (
	"math"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"paxbank/client/bench/workload"
	"paxbank/client/input/condition"
	named "paxbank/client/input/outcome"
	"paxbank/client/nodes/replies"
)

// outcome is the outcome of an operation. A read that returned a balance is committed.
type outcome uint8

// The outcomes.
const (
	committed outcome = iota
	aborted
	insufficientFunds
	unavailable
	invalid
	unknown // until it is resolved
	outcomes
)

// countedAs returns the count for a reply that has decided its operation.
func countedAs(m replies.Meaning) outcome {
	switch m.Outcome {
	case named.Committed, named.Value:
		return committed
	case named.Aborted, named.Failed:
		return aborted
	case named.InsufficientFunds:
		return insufficientFunds
	case named.Invalid:
		return invalid
	}
	return unavailable
}

// The range of the latency histograms, in microseconds. Longer latencies count as
// maxLatency. Three digits keep every percentile within 0.1 %.
const (
	maxLatency    = int64(10 * time.Minute / time.Microsecond)
	latencyDigits = 3
)

// recorder counts the operations of one worker. Every worker has its own, so that workers
// share no memory while the load runs; merge combines them at the end.
//
// It counts two sets of operations. The "measured" ones were due after the warm-up, whenever they ended: they give
// the latencies and the counts by outcome. Those "in the window" ended in the measured time, whenever they were
// due: they give the throughput.
type recorder struct {
	// The measured operations, by kind: how many had each outcome, and their latencies in microseconds.
	counts  [workload.Kinds][outcomes]int64
	latency [workload.Kinds]*hdrhistogram.Histogram // of those that committed
	failed  [workload.Kinds]*waits                  // of the others, some of which never got an answer
	healthy *waits                                  // of those that met no outage, with any kind and outcome

	// The operations in the window: those with a known outcome, the commits, and the commits that met no outage.
	definiteInWindow, committedInWindow, healthyInWindow int64

	// trend is that of all commits, including the warm-up, in which a queue may have built up.
	trend trend

	// outages keeps the operations that may have met one. It is nil outside of an engine.
	outages *outages
	// commits is the number of committed transfers that each cluster took part in,
	// including the warm-up and transfers that were resolved later.
	commits []int64
	// served says by kind whether the bank has executed an operation, also in the warm-up.
	served [workload.Kinds]bool
	// reasons are the bank's own for the operations that did not commit.
	reasons reasons
	// recent is what ended since the last sample.
	recent *interval
}

func newRecorder(clusters int) *recorder {
	r := &recorder{commits: make([]int64, clusters), recent: newInterval(clusters), healthy: newWaits()}
	for k := range r.latency {
		r.latency[k] = hdrhistogram.New(1, maxLatency, latencyDigits)
		r.failed[k] = newWaits()
	}
	return r
}

// latencyOf returns the latency of an operation that ends now, in microseconds.
func latencyOf(start, now int64) int64 {
	return min(max((now-start)/int64(time.Microsecond), 1), maxLatency)
}

// end records the end of an operation. inWindow reports whether now is in the measured
// window.
func (r *recorder) end(o *workload.Op, out outcome, now int64, inWindow bool) {
	r.recent.counts[out]++
	r.served[o.Kind] = r.served[o.Kind] || out == committed || out == insufficientFunds
	if out == committed {
		_ = r.recent.latency.RecordValue(latencyOf(o.Start, now)) // in range
		r.trend.add(float64(o.Start), float64(now-o.Start))
		if o.Kind == workload.Cross {
			r.recent.cross++
		}
	}
	if inWindow && out != unknown {
		r.definiteInWindow++
		if out == committed {
			r.committedInWindow++
		}
	}
	if o.Measured {
		r.counts[o.Kind][out]++
		if out == committed {
			_ = r.latency[o.Kind].RecordValue(latencyOf(o.Start, now)) // in range
		} else {
			r.failed[o.Kind].add(out, latencyOf(o.Start, now))
		}
	}
	if out == committed {
		r.commit(o)
	}
	if r.outages.mayHaveMet(o) {
		r.outages.keep(endedOp{*o, out, now, inWindow})
	} else {
		r.endHealthy(o, out, now, inWindow)
	}
}

func (r *recorder) endHealthy(o *workload.Op, out outcome, now int64, inWindow bool) {
	if o.Measured {
		r.healthy.add(out, latencyOf(o.Start, now))
	}
	if inWindow && out == committed {
		r.healthyInWindow++
	}
}

// ledBy records which node of a cluster committed operations.
func (r *recorder) ledBy(cluster, position int) { r.recent.leaders[cluster] = position }

// commit counts a committed transfer for each cluster that is known to have taken part.
func (r *recorder) commit(o *workload.Op) {
	if o.Kind == workload.Read {
		return
	}
	r.commits[o.Cluster]++
	// An item that can move may have come to the sender's cluster in the meantime.
	if o.Peer != o.Cluster && !o.ItemsMayMove() {
		r.commits[o.Peer]++
	}
}

// joint returns the latencies of all kinds together.
func (r *recorder) joint() *hdrhistogram.Histogram {
	all := hdrhistogram.New(1, maxLatency, latencyDigits)
	for _, h := range r.latency {
		all.Merge(h)
	}
	return all
}

// latencyByKind returns the latencies of the kinds of which an operation has committed.
func (r *recorder) latencyByKind() map[string]*Percentiles {
	byKind := map[string]*Percentiles{}
	for k, h := range r.latency {
		if p := percentiles(h); p != nil {
			byKind[workload.KindNames[k]] = p
		}
	}
	return byKind
}

func (r *recorder) merge(other *recorder) {
	for k := range r.latency {
		r.latency[k].Merge(other.latency[k])
		r.failed[k].merge(other.failed[k])
		r.served[k] = r.served[k] || other.served[k]
		for o := range r.counts[k] {
			r.counts[k][o] += other.counts[k][o]
		}
	}
	for c := range r.commits {
		r.commits[c] += other.commits[c]
	}
	r.trend.merge(other.trend)
	r.reasons.merge(&other.reasons)
	r.healthy.merge(other.healthy)
	r.healthyInWindow += other.healthyInWindow
	r.definiteInWindow += other.definiteInWindow
	r.committedInWindow += other.committedInWindow
}

// minSamplesBeyond is the number of samples beyond a percentile that it needs to be
// reported: the p99.9 of 500 samples would just be their maximum.
const minSamplesBeyond = 10

// supported reports whether n samples are enough for a percentile.
func supported(n int64, percentile float64) bool {
	// Percentiles are decimal fractions: 0.1 % of 10,000 is 10, not 9.99….
	return math.Round(float64(n)*(100-percentile)*1e6)/1e6 >= 100*minSamplesBeyond
}

// percentiles returns the percentiles for which a histogram has enough samples; nil when it
// is empty.
func percentiles(h *hdrhistogram.Histogram) *Percentiles {
	n := h.TotalCount()
	if n == 0 {
		return nil
	}
	p := &Percentiles{Count: n, Max: float64(h.Max()), Mean: new(min(math.Round(10*h.Mean())/10, float64(h.Max())))}
	for _, s := range allPercentiles {
		if supported(n, s.percentile) {
			rank := condition.Rank(s.name, int(n)) // as for a threshold; the histogram would round it
			*s.field(p) = new(float64(h.ValueAtPercentile(100 * float64(rank) / float64(n))))
		}
	}
	return p
}
