package chart

import (
	"math"
	"slices"
)

// logarithmicFrom is the ratio of the highest value to the lowest from which on an axis is logarithmic. The latency of
// a saturated bank is a hundred times its usual one, which a linear axis would show as 0.
const logarithmicFrom = 30

// axis maps values to pixels.
type axis struct {
	ticks       []float64 // the first and the last are its ends
	logarithmic bool
	from, to    int // the pixels of these ends
}

func (a axis) at(v float64) int {
	low, high := a.ticks[0], a.ticks[len(a.ticks)-1]
	share := (v - low) / (high - low)
	switch {
	case low == high:
		share = 0.5
	case a.logarithmic:
		share = math.Log(v/low) / math.Log(high/low)
	}
	return a.from + int(math.Round(float64(a.to-a.from)*share))
}

// title returns what an axis is called.
func (a axis) title(name string) string {
	if a.logarithmic {
		return name + ", log scale"
	}
	return name
}

func spansMagnitudes(values []float64) bool {
	lowest := slices.Min(values)
	return lowest > 0 && slices.Max(values) >= logarithmicFrom*lowest
}

// axisFor returns an axis with round ticks, on which some values have a place.
func axisFor(values []float64) axis {
	if !spansMagnitudes(values) {
		return linearAxis(slices.Max(values))
	}

	// Ticks at 1, 2 and 5 would crowd an axis of many powers of ten.
	lowest, highest := slices.Min(values), slices.Max(values)
	first, step := roundAbove(lowest/3), 1.5
	if highest > 100*lowest {
		first, step = math.Pow(10, math.Floor(math.Log10(lowest))), 9
	}
	ticks := []float64{first}
	for last := first; last <= highest; ticks = append(ticks, last) {
		last = roundAbove(step * last)
	}
	return axis{ticks: ticks, logarithmic: true}
}

// linearAxis begins at 0, so that a small difference looks small.
func linearAxis(highest float64) axis {
	const maxSteps = 5
	step := roundAbove(max(highest, 0.001) / maxSteps)
	ticks := []float64{0}
	for last := 0.0; last <= highest; ticks = append(ticks, last) {
		last = round(last + step)
	}
	return axis{ticks: ticks}
}

// roundAbove returns the first of 1, 2, 5, 10, 20, … and their fractions that is not below v.
func roundAbove(v float64) float64 {
	unit := math.Pow(10, math.Floor(math.Log10(v)))
	for _, factor := range []float64{1, 2, 5} {
		if factor*unit >= v {
			return factor * unit
		}
	}
	return 10 * unit
}

// round removes the rounding error of binary fractions.
func round(v float64) float64 { return math.Round(v*1e9) / 1e9 }
