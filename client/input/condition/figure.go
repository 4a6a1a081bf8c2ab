package condition

import (
	"math"
	"slices"
	"strconv"
	"strings"
)

// Figure is what is known of a measure. The zero value says that nothing was measured.
type Figure struct {
	Measured bool
	// Value is what was seen. The true value lies between low and high.
	Value     float64
	low, high float64
}

// Between returns a figure of which only a range is known.
func Between(low, high float64) Figure {
	return Figure{Measured: true, Value: low, low: low, high: high}
}

// Exactly returns a figure that was measured to its end.
func Exactly(value float64) Figure { return Between(value, value) }

// Waited returns a time. If the wait was cut short, the time is a lower bound.
func Waited(micros float64, cutShort bool) Figure {
	if cutShort {
		return Between(micros, math.Inf(1))
	}
	return Exactly(micros)
}

// OrWorse is for a measurement that was easier than ordered, such as one without its fault.
func (f Figure) OrWorse(measure string) Figure {
	if measure == Throughput {
		f.low = 0
	} else {
		f.high = math.Inf(1)
	}
	return f
}

// Mark returns what stands before the value: ">" for a lower bound, "<" for an upper bound, or "".
func (f Figure) Mark() string {
	switch {
	case f.high > f.Value:
		return ">"
	case f.low < f.Value:
		return "<"
	}
	return ""
}

// Answer says whether a limit is met. A better answer is lower.
type Answer int

// The answers.
const (
	Met Answer = iota
	NotKnown
	Missed
)

// Decide compares a figure with a limit. It is met if all values that the figure allows meet it, and missed if none does.
func (s Set) Decide(f Figure) Answer {
	met := s.Has(f.low)
	differs := func(value float64) bool { return f.low <= value && value <= f.high && s.Has(value) != met }
	switch {
	case !f.Measured || slices.ContainsFunc(slices.Concat(s.Samples()), differs):
		return NotKnown
	case met:
		return Met
	}
	return Missed
}

// Show formats a figure that is compared with the set. If the usual format rounds it to the same text as a limit, the
// reader could not tell on which side it lies, so it gets more digits.
func (s Set) Show(f Figure, kind Kind, usual func(float64) string) string {
	text := usual(f.Value)
	looksTheSame := func(limit Condition) bool { return usual(limit.Number) == text }
	if slices.ContainsFunc(s.Alternatives, looksTheSame) {
		text = precisely(f.Value, kind, text)
	}
	return f.Mark() + text
}

// precisely formats a value with six decimals. A rate has a unit only if its rounded text has one.
func precisely(value float64, kind Kind, rounded string) string {
	return map[Kind]string{
		Rate:    sixDecimals(value) + strings.TrimLeft(rounded, "0123456789.,"),
		Percent: sixDecimals(value) + " %",
		Latency: sixDecimals(value/1000) + "ms",
	}[kind]
}

func sixDecimals(v float64) string { return strconv.FormatFloat(math.Round(v*1e6)/1e6, 'f', -1, 64) }
