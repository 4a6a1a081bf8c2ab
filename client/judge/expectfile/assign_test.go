package expectfile

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// bestSum tries every assignment.
func bestSum(weights [][]int64, taken []int) (best int64) {
	if len(weights) == 0 {
		return 0
	}
	for column, weight := range weights[0] {
		if !slices.Contains(taken, column) {
			best = max(best, weight+bestSum(weights[1:], append(taken, column)))
		}
	}
	return best
}

func TestAssignFindsTheGreatestSum(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 0))
	for range 300 {
		weights := make([][]int64, random.IntN(5))
		columns := len(weights) + random.IntN(3)
		for row := range weights {
			for range columns {
				weights[row] = append(weights[row], random.Int64N(5))
			}
		}

		got := assign(len(weights), columns, func(row, column int) int64 { return weights[row][column] })
		sum := int64(0)
		for row, column := range got {
			sum += weights[row][column]
		}
		if distinct := slices.Compact(slices.Sorted(slices.Values(got))); len(distinct) != len(got) || sum != bestSum(weights, nil) {
			t.Fatalf("%v: got %v", weights, got)
		}
	}
}
