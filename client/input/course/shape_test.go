package course

import (
	"math"
	"slices"
	"testing"
)

func TestLiveMajoritiesSuggestTheShape(t *testing.T) {
	for _, c := range []struct {
		live []int
		want shape
	}{
		{[]int{1, 2, 3, 6, 7, 8, 11, 12, 13}, shape{3, 5}},
		{[]int{1, 2, 3, 4, 8, 9, 10, 11, 15, 16, 17, 18}, shape{3, 7}},
		{[]int{1, 2, 4, 5, 7, 8, 10, 11}, shape{4, 3}},
		{[]int{1, 2, 3, 4, 5, 6, 7, 8, 9, 10}, shape{2, 5}},
	} {
		if got := shapes([]setEvidence{{live: c.live}}, slices.Max(c.live)); got[0] != c.want {
			t.Errorf("live nodes %v: %v, want %v first", c.live, got, c.want)
		}
	}
}

func TestAbsurdNodeNumberTakesNoMemory(t *testing.T) {
	if got := shapes([]setEvidence{{live: []int{1, math.MaxInt}}}, math.MaxInt); len(got) == 0 {
		t.Error("there is no shape")
	}
}
