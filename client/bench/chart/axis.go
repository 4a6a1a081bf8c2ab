package chart

import "math"

// axis maps values to pixels.
type axis struct {
	ticks []float64
	at    func(float64) int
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

// throughputAxis is linear from 0.
func throughputAxis(highest float64) axis {
	const maxSteps = 7
	step := roundAbove(max(highest, 1) / maxSteps)
	ticks := []float64{0}
	for last := 0.0; last <= highest; ticks = append(ticks, last) {
		last = round(last + step)
	}
	return axis{ticks, func(v float64) int { return plotLeft + int((plotRight-plotLeft)*v/ticks[len(ticks)-1]) }}
}

// latencyAxis is logarithmic, because the latency of a saturated bank is a hundred times its usual one.
func latencyAxis(lowest, highest float64) axis {
	ticks := []float64{roundAbove(lowest / 3)} // leaves room for labels below the lowest point
	for last := ticks[0]; last <= highest; ticks = append(ticks, last) {
		last = roundAbove(1.5 * last)
	}
	span := math.Log(ticks[len(ticks)-1] / ticks[0])
	return axis{ticks, func(v float64) int { return plotBottom - int((plotBottom-plotTop)*math.Log(v/ticks[0])/span) }}
}

// round removes the rounding error of binary fractions.
func round(v float64) float64 { return math.Round(v*1e9) / 1e9 }
