package pace

import (
	"errors"
	"slices"
	"time"
)

// Outcome is a transfer of which the program printed that it committed. Times count from the start of the set.
type Outcome struct {
	Cross bool
	// Given is when the program got it: 0 in a file, or when it was typed.
	Given time.Duration
	// Announced is when an earlier line named it, or 0.
	Announced time.Duration
	Printed   time.Duration
}

// AsTheyHappen says why the outcomes of a large set are no measure of latency, or returns nil. Those that are
// printed as they happen are spread over about the time that the transfers take. A program that prints all at
// once, before or after the work, has them within a small part of it.
func AsTheyHappen(outcomes []Outcome, committed int, t Throughput) error {
	if len(outcomes) == 0 || len(outcomes) < committed/10 {
		return errors.New("the pattern `outcome` finds few commits in the output, or none")
	}
	var times []time.Duration
	for _, o := range outcomes {
		times = append(times, o.Printed)
	}
	slices.Sort(times)
	middle := times[len(times)*9/10] - times[len(times)/10]
	if expected := 0.8 * float64(committed) / t.PerSecond; middle.Seconds() < expected/3 {
		return errors.New("the program prints its outcomes together, and not as they happen")
	}
	return nil
}
