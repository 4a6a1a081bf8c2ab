package bench

import (
	"slices"

	"golang.org/x/perf/benchmath"

	"paxbank/client/support/lists"
)

// The statistics come from benchstat, and assume nothing about the distribution of the runs.

const (
	// minRepetitions is the number of runs from which on a median has an interval, and a change can be told from noise.
	minRepetitions = 6
	confidence     = 0.95
)

func sampleOf(values []float64) *benchmath.Sample {
	return benchmath.NewSample(slices.Clone(values), &benchmath.DefaultThresholds) // it sorts them
}

// repetition returns the median of some values and, if they are enough, its confidence interval.
func repetition(values []float64) Repetition {
	summary := benchmath.AssumeNothing.Summary(sampleOf(values), confidence)
	r := Repetition{Runs: len(values), Median: summary.Center}
	if len(values) >= minRepetitions {
		r.Low, r.High = &summary.Lo, &summary.Hi
	}
	return r
}

// maxExactRuns is the number of runs of both samples up to which the test is exact. Its work grows with the fourth power.
const maxExactRuns = 100

// differBeyondNoise applies the Mann-Whitney U test, at a level of 5 %.
func differBeyondNoise(a, b []float64) bool {
	if len(a)+len(b) > maxExactRuns {
		return benchmath.AssumeNothing.Compare(sampleOf(a), sampleOf(b)).P <= 1-confidence
	}
	return exactP(a, b) <= 1-confidence
}

// exactP returns the share of all ways to split the values of two samples whose sum of ranks lies at least as far from its
// mean as that of the first sample. The test of benchmath is wrong for samples of unequal size with many ties.
func exactP(a, b []float64) float64 {
	all := slices.Sorted(slices.Values(slices.Concat(a, b)))
	doubledRank := func(value float64) int { // tied values share their mean rank, which may end with a half
		below, _ := slices.BinarySearch(all, value)
		return 2*below + lists.Count(all, func(other float64) bool { return other == value }) + 1
	}

	// ways[k][sum] is the number of ways to choose k of the values so far with that sum.
	ways := make([][]float64, len(a)+1)
	for k := range ways {
		ways[k] = make([]float64, len(all)*(len(all)+1)+1)
	}
	ways[0][0] = 1
	for _, value := range all {
		rank := doubledRank(value)
		for k := len(a); k > 0; k-- {
			for sum := rank; sum < len(ways[k]); sum++ {
				ways[k][sum] += ways[k-1][sum-rank]
			}
		}
	}

	mean, observed := len(a)*(len(all)+1), 0
	for _, value := range a {
		observed += doubledRank(value)
	}
	var asFar, total float64
	for sum, count := range ways[len(a)] {
		total += count
		if max(sum-mean, mean-sum) >= max(observed-mean, mean-observed) {
			asFar += count
		}
	}
	return asFar / total
}
