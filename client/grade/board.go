package grade

import (
	"cmp"
	"math"
	"slices"

	"paxbank/client/check"
	"paxbank/client/internal/pace"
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
	// machine: their intervals are better and do not overlap. Submissions that cannot be
	// distinguished share a rank.
	Rank      int
	Machine   string
	Pseudonym string
	// Mean is the geometric mean of the runs, Low and High are its 95 % interval, in the
	// unit of the measure.
	Mean, Low, High float64
	Runs            int
}

// board returns the leaderboard, or nil if the suite has none.
func (s *Suite) board(grades []*Grade) *Board {
	if s.Leaderboard == nil {
		return nil
	}
	b := &Board{Section: s.Leaderboard.Section, Measure: s.Leaderboard.Measure, Kind: s.Leaderboard.Kind}
	for _, g := range grades {
		if !g.Status.final() || len(g.outdated) > 0 {
			continue
		}
		values := []float64(nil)
		if g.correct() {
			values = measured(g.section(b.Section).Runs, b.Measure, b.Kind)
		}
		if len(values) < minRepeats {
			b.Incorrect++
			continue
		}
		row := BoardRow{Pseudonym: g.Pseudonym, Runs: len(values), Machine: g.section(b.Section).Machine}
		row.Mean, row.Low, row.High = meanInterval(values)
		b.Rows = append(b.Rows, row)
	}
	b.rank()
	return b
}

// correct reports whether every section passed.
func (g *Grade) correct() bool {
	return !slices.ContainsFunc(g.Sections, func(r SectionResult) bool { return r.Status != Graded || r.Verdict != check.Pass })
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
	if higherIsBetter(measure) {
		return x.Low > y.High
	}
	return x.High < y.Low
}

func geometricMean(values []float64) float64 {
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
