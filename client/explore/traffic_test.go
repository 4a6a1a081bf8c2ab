package explore

import (
	"fmt"
	"slices"
	"testing"

	"paxbank/client/judge/result"
	"paxbank/internal/topology"
)

func TestTrafficComesEarlyAndDisplacesNoStory(t *testing.T) {
	x := &exploration{bank: topology.Default()}
	var places []int
	for nth := range 70 {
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
	if !slices.Equal(places, []int{2, 3, 62, 63}) {
		t.Errorf("traffic is at %v", places)
	}
}

func TestOnlyBatchesOfTrafficHaveADelay(t *testing.T) {
	x := searchOf(t.TempDir(), 7)
	var got []string
	for b := begin(t, x); b != nil; b = begin(t, x) {
		for b.done < len(b.plan.Sets) {
			if err := end(b, result.Pass); err != nil {
				t.Fatal(err)
			}
		}
		x.giveBack(b.sets[b.done:])
		got = append(got, fmt.Sprintf("%d %t %s", b.done, b.plan.Sets[b.done-1].Traffic, b.plan.Rules.Delay))
	}
	if want := []string{"2 false ", "2 true 10ms", "3 false "}; !slices.Equal(got, want) {
		t.Errorf("the batches are %q, want %q", got, want)
	}
}
