package runner

import (
	"context"
	"testing"
	"time"

	"paxbank/client/input/testset"
	"paxbank/client/nodes/progress"
)

// The first cluster has found no leader in a whole wait.
func TestWhenWaitsForAClusterAreShort(t *testing.T) {
	for name, c := range map[string]struct {
		electing bool
		change   func(*setParts)
		want     bool
	}{
		"still no leader":         {true, func(*setParts) {}, true},
		"it has one now":          {false, func(*setParts) {}, false},
		"it works without one":    {true, func(s *setParts) { s.limits.addToHistory(progress.RequestExecuted, 0) }, false},
		"no wait has timed out":   {true, func(s *setParts) { s.limits.addToHistory(progress.LeaderElected, 0) }, false},
		"the bank may be right":   {true, func(s *setParts) { s.limits.wrongInOtherSet = func() bool { return false } }, false},
		"all waits are asked for": {true, func(s *setParts) { s.limits.wrongInOtherSet = nil }, false},
		"later sets depend on it": {true, func(s *setParts) { s.limits.settings.KeepState = true }, false},
	} {
		t.Run(name, func(t *testing.T) {
			b, r := bank(t, Options{KnownWrong: func() bool { return true }})
			res := run(t, r, testset.Set{Number: 1})
			b.SetElecting(c.electing, "n1", "n2", "n3")
			s := r.newParts(&res)
			s.limits.addToHistory(progress.ElectionTimedOut, 0)
			c.change(s)
			if s.leaderless.anyIsStillLeaderless(t.Context()) != c.want {
				t.Fatalf("want stalled to be %t", c.want)
			}
			never := func(context.Context) (bool, string) { return false, "nothing" }
			if c.want && s.poller.pollUntil(t.Context(), time.Hour, never).timeoutText == "" {
				t.Error("a short wait does not say that it timed out")
			}
		})
	}
}
