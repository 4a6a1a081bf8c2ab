package shrink

import (
	"testing"
	"time"
)

func TestTheSearchLeavesTimeForTheResult(t *testing.T) {
	b := budget{80 * time.Second, time.Now()}
	for found, want := range map[time.Duration]time.Duration{2: 68, 10: 50, 70: 20} {
		if got := b.forSearch(b.began.Add(found * time.Second)); got != want*time.Second {
			t.Errorf("after %d s: %s, want %d s", found, got, want)
		}
	}
}
