// Package cost derives what one transfer costs a protocol, whatever the machine: the message delays until its
// answer, and the messages and bytes between the nodes. It is pure; package bench makes the observations.
package cost

import (
	"maps"
	"math"
	"slices"
	"time"
)

// Range is a figure that lies between two values, which are equal if it is certain.
type Range struct {
	Low  float64 `json:"low"`
	High float64 `json:"high"`
}

// Certain reports whether the range is one number.
func (r Range) Certain() bool { return r.Low == r.High }

// Width returns the distance between the two values.
func (r Range) Width() float64 { return r.High - r.Low }

// Latencies are those of single transfers, by the delay that each message had.
type Latencies map[time.Duration][]time.Duration

const (
	// MinSamples is how many latencies a delay needs before it counts. Fewer do not show their noise.
	MinSamples = 4
	// slack is how far a measured growth may be from a whole number, and still be taken for it.
	slack = 0.3
	// safety widens the noise, which is estimated from few samples.
	safety = 3
)

// Round returns the delays at which to time one transfer each, in round 1, 2 and so on.
//
// Three are always the same. One differs each time: the latency of a bank that polls grows in stairs, and three points
// on those may lie on a wrong line. Where MinSamples rounds leave a doubt, as many at twice the delay may decide it,
// and so on in turns.
func Round(number int, delay time.Duration) []time.Duration {
	shortest := delay / 20
	if turn := (number - 1) / MinSamples; turn%2 == 1 {
		return []time.Duration{shortest, 2 * delay}
	}
	_, spread := math.Modf(float64(number) * math.Phi)
	return []time.Duration{shortest, delay / 2, delay, time.Duration(float64(delay) * (1 + 3*spread) / 4)}
}

// level is what was measured at one delay. The machine only ever adds time, so the fastest transfer is nearest to the truth.
type level struct{ delay, fastest float64 }

// levels also returns by how much the fastest transfers may be off, to judge by the next fastest ones.
func (l Latencies) levels() (all []level, noise float64) {
	var gaps time.Duration
	for _, delay := range slices.Sorted(maps.Keys(l)) {
		if sorted := slices.Sorted(slices.Values(l[delay])); len(sorted) >= MinSamples {
			all = append(all, level{float64(delay), float64(sorted[0])})
			gaps += sorted[2] - sorted[0]
		}
	}
	return all, safety * float64(gaps) / float64(len(all))
}

// bend returns how far the latencies are from a straight line through the outer levels. The same cause may have moved its ends.
func (l Latencies) bend(levels []level, noise float64) (most float64) {
	first, last := levels[0], levels[len(levels)-1]
	slope := (last.fastest - first.fastest) / (last.delay - first.delay)
	var above []float64
	for delay, latencies := range l {
		off := float64(slices.Min(latencies)) - first.fastest - slope*(float64(delay)-first.delay)
		above = append(above, off)
		if off < 0 || len(latencies) >= MinSamples {
			most = max(most, math.Abs(off))
		}
	}
	// The machine may have held up a single transfer for any time, but hardly a quarter of all.
	slices.Sort(above)
	return max(most, above[len(above)*3/4]-noise)
}

// atMost returns the most delays that fit into every latency.
func (l Latencies) atMost() float64 {
	most := math.Inf(1)
	for delay, latencies := range l {
		most = min(most, float64(slices.Min(latencies)/delay))
	}
	return most
}

// growth returns the whole numbers of delays that can explain how the latency grows from one level to a higher one:
// those next to the slope, and all others within the noise.
func growth(from, to level, noise float64) Range {
	step := to.delay - from.delay
	slope := (to.fastest - from.fastest) / step
	least := min(math.Floor(slope+slack), math.Ceil(slope-noise/step))
	most := max(math.Ceil(slope-slack), math.Floor(slope+noise/step))
	return Range{max(least, 0), max(most, 0)}
}

// Delays returns how many messages a transfer waits for, one after the other, or nil with fewer than three delays.
//
// A latency is that number times the delay, plus the time of machine and bank. So the number is at most the latency
// divided by the delay, and at least what the growth of the latency shows. It is certain if these bounds meet, or if
// the latency grows evenly over four delays. Timers of the bank bend that line, which gives a range.
func (l Latencies) Delays() *Range {
	levels, noise := l.levels()
	if len(levels) < 3 {
		return nil
	}
	overall := growth(levels[0], levels[len(levels)-1], noise+safety*l.bend(levels, noise))
	even := len(levels) > 3 && overall.Certain() && overall.Low > 0
	atLeast, atMost, steepest := overall.Low, l.atMost(), 0.0
	for i, next := range levels[1:] {
		step := growth(levels[i], next, noise)
		even = even && step == overall
		steepest = max(steepest, step.Low)
		atLeast = min(atLeast, step.High)
	}
	if even {
		return &overall
	}
	// Growth beyond the upper bound means that the bank does not wait for everything when the delay is long.
	return &Range{min(atLeast, atMost), max(atMost, steepest)}
}
