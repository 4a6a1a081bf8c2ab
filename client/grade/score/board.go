package score

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/bench/pace"
	"paxbank/client/judge/result"
)

// Board is the leaderboard of a class. It has the submissions that passed every section,
// under pseudonyms, so that it can be published.
type Board struct {
	Section, Measure, Kind string
	Rows                   []BoardRow // best first
	Incorrect              int        // number of graded submissions that are not on it
	// Machines are the kinds of machines, if there are several. Each has ranks of its own.
	Machines []string
}

// BoardRow is a submission on the leaderboard.
type BoardRow struct {
	// Rank is 1 plus the number of submissions that are significantly better on such a
	// machine: their intervals are better and do not overlap. Two submissions whose intervals overlap
	// can still differ in rank, if a third is significantly better than only one of them.
	Rank      int
	Machine   string
	Pseudonym string
	// Mean is the geometric mean of the runs, Low and High are its 95 % interval, in the
	// unit of the measure.
	Mean, Low, High float64
	Runs            int
}

// Rank ranks a class. It returns nil if the suite has no leaderboard.
func (l *Leaderboard) Rank(grades []*Grade) *Board {
	if l == nil {
		return nil
	}
	b := &Board{Section: l.Section, Measure: l.Measure, Kind: l.Kind}
	for _, g := range grades {
		if !g.Status.Final() || g.Changes() != nil {
			continue
		}
		values := []float64(nil)
		if g.Correct() {
			values = Values(g.Section(b.Section).Runs, b.Measure, b.Kind)
		}
		if len(values) < MinRepeats {
			b.Incorrect++
			continue
		}
		row := BoardRow{Pseudonym: g.Pseudonym, Runs: len(values), Machine: g.Section(b.Section).Machine}
		row.Mean, row.Low, row.High = meanInterval(values)
		b.Rows = append(b.Rows, row)
	}
	b.rank()
	return b
}

// Correct reports whether every section passed.
func (g *Grade) Correct() bool {
	return !slices.ContainsFunc(g.Sections, func(r SectionResult) bool { return r.Status != Graded || r.Verdict != result.Pass })
}

// rank assigns the ranks and sorts the rows.
func (b *Board) rank() {
	for i := range b.Rows {
		r := &b.Rows[i]
		r.Rank = 1
		for _, other := range b.Rows {
			if other.Machine == r.Machine && better(b.Measure, &other, r) {
				r.Rank++
			}
		}
	}
	var machines []string
	for i := range b.Rows {
		machines = append(machines, b.Rows[i].Machine)
	}
	slices.Sort(machines)
	if machines = slices.Compact(machines); len(machines) > 1 {
		b.Machines = machines
	}
	slices.SortStableFunc(b.Rows, func(x, y BoardRow) int {
		return cmp.Or(cmp.Compare(x.Machine, y.Machine), cmp.Compare(x.Rank, y.Rank), compareMeasure(b.Measure, x.Mean, y.Mean), cmp.Compare(x.Pseudonym, y.Pseudonym))
	})
}

// better reports whether the whole interval of x is better than that of y.
func better(measure string, x, y *BoardRow) bool {
	if HigherIsBetter(measure) {
		return x.Low > y.High
	}
	return x.High < y.Low
}

// GeometricMean returns that of positive values.
func GeometricMean(values []float64) float64 {
	mean, _, _ := meanInterval(values)
	return mean
}

// meanInterval returns the geometric mean of positive values and, from two on, its 95 % confidence interval.
// The mean is geometric because the deviations of times and rates are factors.
func meanInterval(values []float64) (mean, low, high float64) {
	var logarithms []float64
	for _, v := range values {
		logarithms = append(logarithms, math.Log(v))
	}
	middle, half := pace.MeanInterval(logarithms)
	return math.Exp(middle), math.Exp(middle - half), math.Exp(middle + half)
}

// Leaderboard selects the measure by which submissions are compared.
type Leaderboard struct {
	Section string
	Measure string
	Kind    string
}

// MinRepeats is the minimum for the section of a leaderboard: an interval needs several runs.
const MinRepeats = 3
