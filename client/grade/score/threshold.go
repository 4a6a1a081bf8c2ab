package score

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"paxbank/client/bench/pace"
	"paxbank/client/input/condition"
	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/client/record/speed"
	"paxbank/client/support/textfmt"
)

// Column returns the heading of the leaderboard on Gradescope. Its values come from
// shown.
func (b *Leaderboard) Column() string {
	if HigherIsBetter(b.Measure) {
		return MeasureName(b.Measure, b.Kind) + " (transactions/s)"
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
	switch condition.KindOf(t.Measure) {
	case condition.Rate:
		return t.Want / factor
	case condition.Latency:
		return t.Want * factor
	}
	return t.Want
}

// Comparison returns how a goal limits a measure.
func Comparison(measure string) string {
	if HigherIsBetter(measure) {
		return ">="
	}
	return "<="
}

// String returns a text such as "p99 cross <= 20ms".
func (t *Threshold) String() string {
	return MeasureName(t.Measure, t.Kind) + " " + Comparison(t.Measure) + " " + Quantity(t.Measure, t.Want)
}

// MeasureName returns a text such as "p99 cross".
func MeasureName(measure, kind string) string { return speed.Name(measure, kind) }

// Quantity formats a value with its unit.
func Quantity(measure string, v float64) string {
	units := map[condition.Kind]string{condition.Rate: "/s", condition.Percent: "%"}
	if unit, isRate := units[condition.KindOf(measure)]; isRate {
		return strconv.FormatFloat(v, 'f', -1, 64) + unit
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
	Console *pace.Result `json:"console,omitempty"`
	// Undelayed says why there are no figures, if a set lacked the delay that its course asks for.
	Undelayed string `json:"undelayed,omitzero"`
	// Rates and WithoutFault are those of speed.Figures.
	Rates        map[string]float64 `json:"rates,omitempty"`
	WithoutFault bool               `json:"without_fault,omitzero"`
}

// MeasureRun combines all sets of a run. Goals that were written for a delay are easy to meet without it, so a run
// has figures only if every set had its delay.
func MeasureRun(sets []record.Set) Measured {
	m := Measured{Latency: map[string]speed.Latency{}}
	for i := range sets {
		if sets[i].Undelayed != "" {
			m.Undelayed = textfmt.OneLine(fmt.Sprintf("the delay of %s could not be applied, since %s", sets[i].Delay, sets[i].Undelayed))
			return m
		}
	}
	f := speed.FiguresOf(sets...)
	return Measured{Throughput: f.Rates[condition.Throughput], Latency: f.Latency, Rates: f.Rates, WithoutFault: f.WithoutFault}
}

// of returns the figure of a measure.
func (m *Measured) of(measure, kind string) condition.Figure {
	f := speed.Figures{Latency: m.Latency, Rates: m.Rates, WithoutFault: m.WithoutFault}
	if f.Rates == nil && m.Throughput > 0 { // of a console, or of an earlier release
		f.Rates = map[string]float64{condition.Throughput: m.Throughput}
	}
	return f.Of(measure, kind)
}

// decide returns the median of the runs that have the measure, and whether it meets the threshold. Of an even number, it
// is the worse of the middle two.
func (t *Threshold) decide(runs []SectionRun, factor float64) (condition.Figure, condition.Answer) {
	limit := condition.Set{Alternatives: []condition.Condition{{Op: Comparison(t.Measure), Number: t.adjusted(factor)}}}
	var figures []condition.Figure
	for i := range runs {
		if f := runs[i].Measured.of(t.Measure, t.Kind); f.Measured {
			figures = append(figures, f)
		}
	}
	if figures == nil {
		return condition.Figure{}, condition.NotKnown
	}
	slices.SortStableFunc(figures, func(a, b condition.Figure) int {
		return cmp.Or(cmp.Compare(limit.Decide(a), limit.Decide(b)), compareMeasure(t.Measure, a.Value, b.Value))
	})
	median := figures[len(figures)/2]
	return median, limit.Decide(median)
}

// compareMeasure orders values, best first.
func compareMeasure(measure string, a, b float64) int {
	if HigherIsBetter(measure) {
		return cmp.Compare(b, a)
	}
	return cmp.Compare(a, b)
}

// missed describes a threshold and the value that missed it.
func (t *Threshold) missed(f condition.Figure, factor float64) string {
	got := "nothing was measured"
	if f.Measured {
		got = "got " + f.Mark() + Quantity(t.Measure, Tidy(f.Value))
	}
	wanted := t.String()
	if factor > 1 {
		wanted += fmt.Sprintf(" (%s on this machine)", Quantity(t.Measure, t.adjusted(factor)))
	}
	return wanted + ": " + got
}

// Threshold is a performance goal with points. It counts only if the section is correct.
type Threshold struct {
	Measure string // one of condition.Measures
	Kind    string // of calls: intra, cross, read or healthy; "" means all
	// Want is the minimum of committed transactions per second, or the maximum in microseconds or percent.
	Want   float64
	Points float64
}
