package pace

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/aclements/go-moremath/stats"
)

// Throughput is the number of transfers that a program commits in a second, without its fixed time.
type Throughput struct {
	PerSecond float64 `json:"per_second"`
	// Low and High are its 95 % interval. Both are 0 after a single pair.
	Low  float64 `json:"low,omitzero"`
	High float64 `json:"high,omitzero"`
	// Pairs is the number of runs of each size that it rests on.
	Pairs int `json:"pairs"`
	Small int `json:"small"`
	Large int `json:"large"`
	// Fixed is the time of a set that does not depend on its size.
	Fixed time.Duration `json:"fixed_ns"`
}

// Estimate returns the throughput that the runs show. The error says why they show none.
func (p Plan) Estimate(runs []Run) (Throughput, error) {
	var s choice
	var err error
	if len(counted(runs, 0, First)) > 0 {
		s, err = p.sizes(runs)
	}
	if err != nil {
		return Throughput{}, err
	}
	smalls, larges := counted(runs, s.small, Small), counted(runs, s.large, Large)
	if s.large > 0 && len(smalls) > 0 && len(larges) > 0 {
		return estimate(smalls, larges)
	}
	for _, r := range slices.Backward(runs) {
		if !r.counts() {
			return Throughput{}, fmt.Errorf("too few runs passed; with %d transfers: %s", r.Size, r.Note)
		}
	}
	return Throughput{}, errors.New("the times of the runs are too uneven to choose two sizes")
}

// estimate pairs the runs in their order, so that a machine that gets slower affects both sizes. Each pair gives
// the time of one further commit. The noise is in these times, so it is their mean that has an interval.
func estimate(smalls, larges []Run) (Throughput, error) {
	n := min(len(smalls), len(larges))
	var costs []float64
	var smallTime, smallCommits float64
	for i := range n {
		small, large := &smalls[i], &larges[i]
		if large.Committed <= small.Committed {
			return Throughput{}, fmt.Errorf("%d of %d transfers committed, which is no more than the %d of %d", large.Committed, large.Size, small.Committed, small.Size)
		}
		costs = append(costs, (large.Took-small.Took).Seconds()/float64(large.Committed-small.Committed))
		smallTime, smallCommits = smallTime+small.Took.Seconds(), smallCommits+float64(small.Committed)
	}
	cost, half := MeanInterval(withoutOutlier(costs))
	if n == 0 || cost-half <= 0 {
		return Throughput{}, errors.New("the times vary more from run to run than between the two sizes")
	}
	t := Throughput{PerSecond: 1 / cost, Pairs: n, Small: smalls[0].Size, Large: larges[0].Size}
	t.Fixed = time.Duration(max(smallTime-cost*smallCommits, 0) / float64(n) * float64(time.Second))
	if n > 1 {
		t.Low, t.High = 1/(cost+half), 1/(cost-half)
	}
	return t, nil
}

// withoutOutlier drops the one value of four or more that is far from all others, as when a run has waited for an election.
func withoutOutlier(values []float64) []float64 {
	const least, far = 4, 10 // times the range of the others
	n := len(values)
	if n < least {
		return values
	}
	v := slices.Sorted(slices.Values(values))
	switch {
	case v[n-1]-v[n-2] > far*(v[n-2]-v[0]):
		return v[:n-1]
	case v[1]-v[0] > far*(v[n-1]-v[1]):
		return v[1:]
	}
	return values
}

// MeanInterval returns the mean of some values and half the width of its 95 % confidence interval, by Student's t
// distribution (W. S. Gosset, The probable error of a mean, 1908). The width is 0 for fewer than two values.
func MeanInterval(values []float64) (mean, half float64) {
	n, squares := float64(len(values)), 0.0
	for _, v := range values {
		mean += v / n
	}
	if n < 2 {
		return mean, 0
	}
	for _, v := range values {
		squares += (v - mean) * (v - mean)
	}
	return mean, t975(len(values)-1) * math.Sqrt(squares/(n-1)/n)
}

// t975 returns the 0.975 quantile of Student's t distribution.
func t975(freedom int) float64 { return stats.InvCDF(stats.TDist{V: float64(freedom)})(0.975) }
