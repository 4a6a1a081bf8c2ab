package pace

import (
	"cmp"
	"math"
	"slices"
	"time"

	"paxbank/client/judge/result"
)

// Rough is the best that any runs say of a throughput, where they do not give the usual figure.
type Rough struct {
	PerSecond float64 `json:"per_second"`
	// AtLeast: the times do not grow with the sets, so this is only the best rate of a whole set.
	AtLeast bool `json:"at_least,omitzero"`
	// Low and High are its 95 % interval. High is 0 if the runs give no upper end.
	Low  float64 `json:"low"`
	High float64 `json:"high,omitzero"`
	// Runs is the number of runs that it rests on, and Mistakes that of those among them that did not pass.
	Runs     int `json:"runs"`
	Mistakes int `json:"mistakes,omitzero"`
}

// timed reports whether a run has a time and commits, also if it has made mistakes.
func (r *Run) timed() bool { return r.Took > 0 && r.Committed > 0 }

// Forgiven returns the runs as if all had passed that have a time. A plan then measures a bank despite its mistakes.
func Forgiven(runs []Run) []Run {
	runs = slices.Clone(runs)
	for i := range runs {
		if runs[i].timed() {
			runs[i].Verdict = result.Pass
		}
	}
	return runs
}

// Roughly returns the best estimate from all runs that have a time, or nil if there is none.
func (p Plan) Roughly(runs []Run) *Rough {
	r, timed := &Rough{}, slices.DeleteFunc(slices.Clone(runs), func(run Run) bool { return !run.timed() })
	for _, run := range timed {
		r.Runs++
		if !run.counts() {
			r.Mistakes++
		}
		r.Low = max(r.Low, float64(run.Committed)/run.Took.Seconds())
	}
	if r.Runs == 0 {
		return nil
	}
	if t, err := p.Estimate(Forgiven(runs)); err == nil && t.High > 0 {
		r.PerSecond, r.Low, r.High = t.PerSecond, t.Low, t.High
		return r
	}
	cost, half := fit(timed)
	slowest := slices.MaxFunc(timed, func(a, b Run) int { return a.Committed - b.Committed })
	// Work that is a small part of a set's time may be noise, or run beside a sleep.
	work := time.Duration(cost * float64(slowest.Committed) * float64(time.Second))
	if work < max(leastRise, slowest.Took/10) {
		r.PerSecond, r.AtLeast = r.Low, true
		return r
	}
	r.PerSecond = max(1/cost, r.Low)
	if len(timed) > 2 {
		r.Low = max(r.Low, 1/(cost+half))
	}
	if len(timed) > 2 && cost > half {
		r.High = max(1/(cost-half), r.PerSecond)
	}
	return r
}

// fit returns the time of one commit and half the width of its interval. The time is the median of the slopes between
// runs of different sizes (H. Theil 1950, P. K. Sen 1968), weighted by their distance, so one slow run does not move
// it. The width is that of least squares, from the distances of all runs to that line.
func fit(runs []Run) (cost, half float64) {
	type slope struct{ cost, weight float64 }
	var slopes []slope
	var total, mean float64
	for _, a := range runs {
		mean += float64(a.Committed) / float64(len(runs))
		for _, b := range runs {
			if more := float64(b.Committed - a.Committed); a.Size < b.Size && more > 0 {
				slopes, total = append(slopes, slope{(b.Took - a.Took).Seconds() / more, more}), total+more
			}
		}
	}
	slices.SortFunc(slopes, func(a, b slope) int { return cmp.Compare(a.cost, b.cost) })
	for below := 0.0; below < total/2; slopes = slopes[1:] {
		cost, below = slopes[0].cost, below+slopes[0].weight
	}
	if len(runs) < 3 || total == 0 {
		return cost, 0
	}
	var fixed, squares, spread float64
	for _, r := range runs {
		fixed += (r.Took.Seconds() - cost*float64(r.Committed)) / float64(len(runs))
	}
	for _, r := range runs {
		squares += math.Pow(r.Took.Seconds()-fixed-cost*float64(r.Committed), 2)
		spread += math.Pow(float64(r.Committed)-mean, 2)
	}
	return cost, t975(len(runs)-2) * math.Sqrt(squares/float64(len(runs)-2)/spread)
}
