package testset

import "slices"

// ExpectsSpeed reports whether the rows of an expected file ask for a speed in a set, so that it has to run alone.
func ExpectsSpeed(rows []Expectation, set int) bool {
	return slices.ContainsFunc(rows, func(e Expectation) bool {
		return e.Applies(set) && Measured(e.Check)
	})
}
