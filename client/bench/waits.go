package bench

import (
	"cmp"

	"github.com/HdrHistogram/hdrhistogram-go"

	"paxbank/client/bench/workload"
	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
)

// waits has the latencies of operations with any outcome, in microseconds.
type waits struct {
	answers    *hdrhistogram.Histogram
	unanswered int64
	longest    int64 // of the unanswered ones
}

func newWaits() *waits { return &waits{answers: hdrhistogram.New(1, maxLatency, latencyDigits)} }

func (w *waits) add(out outcome, latency int64) {
	if out == unavailable || out == unknown {
		w.unanswered++
		w.longest = max(w.longest, latency)
		return
	}
	_ = w.answers.RecordValue(latency) // in range
}

func (w *waits) count() int64 { return w.answers.TotalCount() + w.unanswered }

func (w *waits) merge(other *waits) {
	w.answers.Merge(other.answers)
	w.unanswered += other.unanswered
	w.longest = max(w.longest, other.longest)
}

// addRecorded adds the operations of a recorder that a target selects.
func (w *waits) addRecorded(r *recorder, target string) {
	if target == condition.Healthy {
		w.merge(r.healthy)
	}
	for k, name := range workload.KindNames {
		if cmp.Or(target, name) == name {
			w.answers.Merge(r.latency[k])
			w.merge(r.failed[k])
		}
	}
}

// figure returns one of condition.Latencies. As in a test set, operations without an answer are the slowest, and count with
// the longest time that any was waited for.
func (w *waits) figure(statistic string) condition.Figure {
	answered := float64(w.answers.TotalCount())
	all := answered + float64(w.unanswered)
	rank := float64(condition.Rank(statistic, int(all)))
	value := float64(max(w.longest, w.answers.Max()))
	switch {
	case all == 0:
		return condition.Figure{}
	case statistic == testset.CheckMean:
		value = (w.answers.Mean()*answered + value*float64(w.unanswered)) / all
	case rank <= answered:
		value = float64(w.answers.ValueAtPercentile(100 * rank / answered))
	}
	return condition.Waited(value, rank > answered)
}
