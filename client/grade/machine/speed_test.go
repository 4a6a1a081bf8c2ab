package machine

import (
	"context"
	"math"
	"testing"
	"time"

	"paxbank/internal/testenv"
)

func TestFactor(t *testing.T) {
	r := Reference
	for _, c := range []struct {
		speed Speed
		want  float64
	}{
		{r, 1},
		{Speed{r.CPU / 2, r.Sync / 2, r.Call / 2}, 1}, // a faster machine has no effect
		{Speed{2 * r.CPU, 2 * r.Sync, 2 * r.Call}, 2},
		{Speed{3 * r.CPU, r.Sync, r.Call}, 2},
		{Speed{r.CPU, 21 * r.Sync, r.Call}, 6},
	} {
		if got := c.speed.Factor(); math.Abs(got-c.want) > 1e-9 {
			t.Errorf("%s: factor %v, want %v", c.speed, got, c.want)
		}
	}
}

func TestMeasureSpeed(t *testing.T) {
	testenv.Long(t)
	s, err := MeasureSpeed(t.Context(), t.TempDir())
	if err != nil || s.CPU <= 0 || s.Sync <= 0 || s.Call <= 0 {
		t.Errorf("%s, %v", s, err)
	}
	// Once the time is up, a slow operation is not repeated.
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	samples := 0
	if _, err := median(ended, 1, func() error { samples++; return nil }); err != nil || samples != 1 {
		t.Errorf("%d samples after the limit, %v", samples, err)
	}
	if _, err := measureCall(lateContext{t.Context()}, 1); err != nil {
		t.Errorf("a call at the limit: %v", err)
	}
}

// lateContext is past its deadline, and its timer has not fired yet.
type lateContext struct{ context.Context }

func (lateContext) Deadline() (time.Time, bool) { return time.Unix(1, 0), true }
