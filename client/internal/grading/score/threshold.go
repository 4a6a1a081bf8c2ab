package score

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"
	"time"

	"paxbank/client/internal/grading/wording"
	"paxbank/client/internal/judge/speed"
	"paxbank/client/internal/measuring/stopwatch"
	"paxbank/client/record"
	"paxbank/client/testset"
)

// Measures are listed in this order in messages.
var Measures = []string{testset.CheckThroughput, testset.CheckMean, testset.CheckP50, testset.CheckP95, testset.CheckP99, testset.CheckMax}

// Kinds are the kinds of calls that a latency can be about.
var Kinds = []string{"intra", "cross", "read"}

// Column returns the heading of the leaderboard on Gradescope. Its values come from
// shown.
func (b *Leaderboard) Column() string {
	if HigherIsBetter(b.Measure) {
		return b.Measure + " (transactions/s)"
	}
	return MeasureName(b.Measure, b.Kind) + " (ms)"
}

// Shown converts a measurement to the unit of Column.
func (b *Leaderboard) Shown(v float64) float64 {
	if HigherIsBetter(b.Measure) {
		return Tenth(v)
	}
	return Tidy(v / 1000)
}

// Tenth rounds a measurement to one decimal.
func Tenth(v float64) float64 { return math.Round(v*10) / 10 }

// HigherIsBetter reports whether a higher value of the measure is better.
func HigherIsBetter(measure string) bool { return measure == testset.CheckThroughput }

// adjusted returns the threshold for a machine that is slower than the reference by
// factor.
func (t *Threshold) adjusted(factor float64) float64 {
	if HigherIsBetter(t.Measure) {
		return t.Want / factor
	}
	return t.Want * factor
}

// String returns a text such as "p99 cross <= 20ms".
func (t *Threshold) String() string {
	op := " <= "
	if HigherIsBetter(t.Measure) {
		op = " >= "
	}
	return MeasureName(t.Measure, t.Kind) + op + Quantity(t.Measure, t.Want)
}

// MeasureName returns a text such as "p99 cross".
func MeasureName(measure, kind string) string { return strings.TrimSpace(measure + " " + kind) }

// Quantity formats a value with its unit.
func Quantity(measure string, v float64) string {
	if HigherIsBetter(measure) {
		return strconv.FormatFloat(v, 'f', -1, 64) + "/s"
	}
	return (time.Duration(v*1000) * time.Nanosecond).Round(time.Microsecond).String()
}

// Measured has the measurements of one run of a section.
type Measured struct {
	// Throughput is the number of committed transactions per second, over the time in which
	// commands were in flight. Latency is in microseconds, by kind; "" is all kinds.
	Throughput float64                  `json:"throughput_tps"`
	Latency    map[string]speed.Latency `json:"latency_us"`
	// Console is the measurement that these come from, if the submission ran by its console.
	Console *stopwatch.Result `json:"console,omitempty"`
	// Undelayed says why there are no figures, if a set lacked the delay that its course asks for.
	Undelayed string `json:"undelayed,omitzero"`
}

// MeasureRun combines all sets of a run. Goals that were written for a delay are easy to meet without it, so a run
// has figures only if every set had its delay.
func MeasureRun(sets []record.Set) Measured {
	m := Measured{Latency: map[string]speed.Latency{}}
	var all record.Set
	for i := range sets {
		if sets[i].Undelayed != "" {
			m.Undelayed = wording.OneLine(fmt.Sprintf("the delay of %s could not be applied, since %s", sets[i].Delay, sets[i].Undelayed))
			return m
		}
		all.Calls = append(all.Calls, sets[i].Calls...)
		all.Busy += sets[i].Busy
	}
	m.Throughput, _ = speed.Throughput(&all)
	for _, kind := range append([]string{""}, Kinds...) {
		if l := speed.Latencies(&all, kind); l.Count > 0 {
			m.Latency[kind] = l
		}
	}
	return m
}

// of returns the value of a measure, or false if nothing was measured.
func (m *Measured) of(measure, kind string) (float64, bool) {
	if HigherIsBetter(measure) {
		return m.Throughput, m.Throughput > 0
	}
	l, ok := m.Latency[kind]
	v, _ := l.Statistic(measure)
	return v, ok && v > 0
}

// compareMeasure orders values, best first.
func compareMeasure(measure string, a, b float64) int {
	if HigherIsBetter(measure) {
		return cmp.Compare(b, a)
	}
	return cmp.Compare(a, b)
}

// missed describes a threshold and the value that missed it.
func (t *Threshold) missed(value float64, known bool, factor float64) string {
	got := "nothing was measured"
	if known {
		got = "got " + Quantity(t.Measure, value)
	}
	wanted := t.String()
	if factor > 1 {
		wanted += fmt.Sprintf(" (%s on this machine)", Quantity(t.Measure, t.adjusted(factor)))
	}
	return wanted + ": " + got
}

// Threshold is a performance goal with points. It counts only if the section is correct.
type Threshold struct {
	Measure string // throughput, mean, p50, p95, p99 or max
	Kind    string // of calls: intra, cross or read; "" means all
	// Want is the minimum of committed transactions per second, or the maximum in microseconds.
	Want   float64
	Points float64
}
