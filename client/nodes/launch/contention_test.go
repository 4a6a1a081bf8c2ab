package launch

import (
	"testing"
	"time"
)

func TestSlowdown(t *testing.T) {
	const passed = 250 * time.Millisecond
	for used, want := range map[time.Duration]float64{passed: 1, 5 * time.Millisecond: 50, 0: 16} {
		if got := slowdown(passed, used); got != want {
			t.Errorf("with %s of processor time: %g, want %g", used, got, want)
		}
	}
}
