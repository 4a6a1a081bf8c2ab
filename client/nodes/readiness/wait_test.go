package readiness

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/nodes/progress"
)

func TestLongWaitsPollLessAndLoseNoTime(t *testing.T) {
	const timeout = 10 * time.Second
	for _, c := range []struct {
		ready, noticedBy time.Duration
		maxPolls         int
	}{
		{20 * time.Millisecond, 20 * time.Millisecond, 5},
		{300 * time.Millisecond, 330 * time.Millisecond, 35},
		{2 * time.Second, 2*time.Second + usualLongestPause, 70},
		{timeout - 2*shortestPause, timeout - shortestPause, 250},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, polls := time.Now(), 0
			w := Until(t.Context(), progress.Limits{WithoutProgress: timeout, Total: timeout}, func(ctx context.Context) (bool, string) {
				polls++
				observe(ctx, func(seen *observation) { seen.look.Nodes = make([]progress.Node, 1) })
				return time.Since(began) >= c.ready, "a leader"
			})
			if w.Answer != progress.Done || w.Elapsed > c.noticedBy || polls > c.maxPolls {
				t.Errorf("ready after %s: noticed after %s and %d polls; %s", c.ready, w.Elapsed, polls, w.Timeout())
			}
		})
	}
}

func TestSlowNodesArePolledLessOften(t *testing.T) {
	const ms = time.Millisecond
	for _, tc := range []struct{ waited, lastPoll, want time.Duration }{
		{ms, ms, 4 * ms}, {5 * ms, 5 * ms, 20 * ms},
		{100 * ms, ms, 10 * ms}, {2000 * ms, ms, 50 * ms},
		{100 * ms, 10 * ms, 25 * ms}, {2000 * ms, 10 * ms, 80 * ms}, {2000 * ms, 3000 * ms, 200 * ms},
	} {
		w := &progress.Wait{Limits: progress.Limits{WithoutProgress: time.Hour, Total: time.Hour}, Elapsed: tc.waited}
		if got := pauseAfter(w, progress.Look{Nodes: make([]progress.Node, 1)}, tc.lastPoll); got != tc.want {
			t.Errorf("after %s and a poll of %s: %s, want %s", tc.waited, tc.lastPoll, got, tc.want)
		}
	}
}
