package bench

import "math"

// minGrowth is the factor by which latency has to grow during a run for a queue to be blamed.
const minGrowth = 1.5

// trend has the sums for a straight line through the latencies of operations, by the time at which these were due.
type trend struct{ n, due, dueSquared, latency, product float64 }

func (t *trend) add(due, latency float64) { t.merge(trend{1, due, due * due, latency, due * latency}) }

func (t *trend) merge(other trend) {
	t.n += other.n
	t.due += other.due
	t.dueSquared += other.dueSquared
	t.latency += other.latency
	t.product += other.product
}

// grows reports whether the line of least squares ends at minGrowth times its beginning, or higher.
func (t *trend) grows() bool {
	n := max(t.n, 1)
	meanDue, meanLatency := t.due/n, t.latency/n
	variance := t.dueSquared/n - meanDue*meanDue
	if variance <= 0 {
		return false
	}

	slope := (t.product/n - meanDue*meanLatency) / variance
	halfOfRun := math.Sqrt(3 * variance) // of evenly spread times
	first, last := meanLatency-slope*halfOfRun, meanLatency+slope*halfOfRun
	return last >= minGrowth*first
}
