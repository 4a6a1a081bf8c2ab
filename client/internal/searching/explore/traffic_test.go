package explore

import (
	"fmt"
	"slices"
	"testing"

	"paxbank/internal/topology"
)

func TestTrafficComesEarlyAndDisplacesNoStory(t *testing.T) {
	x := &exploration{bank: topology.Default()}
	var places []int
	for nth := range 30 {
		s := x.draw(nth)
		want := fmt.Sprintf("history %d", nth-len(places)+1)
		if isTraffic(s) {
			places = append(places, nth)
			want = fmt.Sprintf("traffic %d", len(places))
		}
		if s.Situation != want {
			t.Errorf("set %d is %s, want %s", nth, s.Situation, want)
		}
	}
	if !slices.Equal(places, []int{2, 3, 22, 23}) {
		t.Errorf("traffic is at %v", places)
	}
}
