// Package condition reads what a result must be, such as "committed|aborted", "!=failed" or "<=20ms". The rows
// of expected files, the thresholds of benchmarks and the goals of suites are all read here, and
// [Set.Decide] says for each of them whether a limit on speed is met.
//
// A text denotes a [Set] of results. "|" separates alternatives, and "!=" in front is the complement of all that
// follows it. A text with two meanings is refused. The package is pure.
package condition

import (
	"math"
	"slices"

	"paxbank/client/input/outcome"
)

// Condition is one alternative: a comparison with a number, or an outcome.
type Condition struct {
	Op      string          // "=", "!=", "<", "<=", ">" or ">="
	Outcome outcome.Outcome // "" if the condition is about Number
	Number  float64
}

// Set is the results that meet one of its alternatives or, if it is negated, none of them.
type Set struct {
	Alternatives []Condition
	Negated      bool
}

// Has reports whether a number is in the set. Latencies are in microseconds.
func (s Set) Has(number float64) bool {
	met := slices.ContainsFunc(s.Alternatives, func(c Condition) bool { return c.Outcome == "" && c.holds(number) })
	return met != s.Negated
}

// HasOutcome reports whether an outcome is in the set. The word failed denotes every outcome without effect.
func (s Set) HasOutcome(o outcome.Outcome) bool {
	met := slices.ContainsFunc(s.Alternatives, func(c Condition) bool {
		named := c.Outcome == o || c.Outcome == outcome.Failed && o.WithoutEffect()
		return c.Outcome != "" && named != (c.Op == "!=")
	})
	return met != s.Negated
}

func (c Condition) holds(number float64) bool {
	switch c.Op {
	case "<":
		return number < c.Number
	case "<=":
		return number <= c.Number
	case ">":
		return number > c.Number
	case ">=":
		return number >= c.Number
	case "!=":
		return number != c.Number
	}
	return number == c.Number
}

// Samples returns the numbers that the set names, and their nearest neighbours on both sides. Membership changes
// only at the named numbers, so these stand for all others.
func (s Set) Samples() (named, neighbours []float64) {
	for _, c := range s.Alternatives {
		named = append(named, c.Number)
		neighbours = append(neighbours, math.Nextafter(c.Number, math.Inf(-1)), math.Nextafter(c.Number, math.Inf(1)))
	}
	return named, neighbours
}

// hasEveryNumber reports whether the set leaves no number out.
func (s Set) hasEveryNumber() bool {
	samples := slices.Concat(s.Samples())
	return !slices.ContainsFunc(samples, func(number float64) bool { return !s.Has(number) })
}
