package internal_test

import (
	"testing"

	"paxbank/internal/disjoint"
)

func TestOnlyJoinedItemsShareARoot(t *testing.T) {
	s := disjoint.Sets{}
	for _, pair := range [][2]int64{{1, 2}, {3, 4}, {1, 3}, {4, 1}, {5, 5}} {
		s.Union(pair[0], pair[1])
	}
	for item, want := range map[int64]int64{1: 4, 2: 4, 3: 4, 4: 4, 5: 5, 6: 6} {
		if got := s.Find(item); got != want {
			t.Errorf("the root of %d is %d, want %d", item, got, want)
		}
	}
}
