package machine

import (
	"testing"
	"time"
)

func TestPulse(t *testing.T) {
	var p Pulse
	now := time.Unix(1000, 0)
	for _, gap := range []time.Duration{0, pulseInterval, standstill - time.Millisecond} {
		if now = now.Add(gap); !p.beat(now).IsZero() {
			t.Errorf("a gap of %s counts as a standstill", gap)
		}
	}
	now = now.Add(standstill)
	if p.beat(now); !p.beat(now.Add(pulseInterval)).Equal(now) {
		t.Error("the end of a standstill is not kept")
	}
}
