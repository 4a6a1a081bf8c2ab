package pace

import "time"

const (
	// usable is the share of the remaining time that a run is planned to take.
	usable = 0.9
	// leastFactor is by how much two sizes must differ for an estimate.
	leastFactor = 2
	// shrinkage is how much smaller than the first set the second is, if a larger one does not fit.
	shrinkage = 4
)

// fitted returns the size of the next trial. Until two sizes have a time there is only a lower bound, so the second
// size must end within the budget, even if all the time of the first has gone into its transfers.
func (p Plan) fitted(size int, runs []Run) int {
	timed := counted(runs, 0)
	if p.Budget == 0 || len(timed) != 1 {
		return size
	}
	left := p.Budget
	for _, r := range runs {
		left -= r.Spent
	}
	first := timed[0]
	growing := max(first.Took+first.Asking, time.Millisecond)
	startAndStop := first.Spent - growing
	available := time.Duration(usable*float64(left)) - startAndStop
	fits := int(float64(first.Size) * available.Seconds() / growing.Seconds())
	if fits >= min(size, leastFactor*first.Size) {
		return min(size, fits)
	}
	return max(first.Size/shrinkage, 1)
}
