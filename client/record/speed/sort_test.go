package speed

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"paxbank/internal/testenv/seeded"
)

func TestSortTimesAgreesWithTheStandardSort(t *testing.T) {
	seeded.Check(t, func(t *rapid.T) {
		times := rapid.SliceOf(rapid.Int64()).Draw(t, "times")
		want := slices.Sorted(slices.Values(times))

		sortTimes(times)
		if !slices.Equal(times, want) {
			t.Fatalf("got %v, want %v", times, want)
		}
	})
}
