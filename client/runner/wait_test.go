package runner

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"paxbank/client/testset"
	"paxbank/internal/testenv"
)

// A bank that never becomes idle gets the full wait once, and again at the end.
func TestTheSameWaitIsNotRepeated(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	b, r := bank(t, Options{})
	b.Applied = func(node string, index uint64) uint64 {
		if node == "n2" {
			return 0
		}
		return index
	}
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1), failed(2, "n6"), recovered(3, "n6"), transfer(4, 1, 2, 1)}})
	var got []string
	for _, p := range res.Problems {
		how, _, _ := strings.Cut(p.Text, " after")
		got = append(got, string(p.Kind)+": "+how)
	}
	if want := []string{"idle: timed out", "idle: gave up", "idle_at_end: timed out"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestLongWaitsPollLessAndLoseNoTime(t *testing.T) {
	const timeout = 10 * time.Second
	for _, c := range []struct {
		ready, noticedBy time.Duration
		maxPolls         int
	}{
		{20 * time.Millisecond, 20 * time.Millisecond, 5},
		{300 * time.Millisecond, 330 * time.Millisecond, 35},
		{2 * time.Second, 2*time.Second + pollSlowest, 70},
		{timeout - 2*pollEvery, timeout - pollEvery, 250},
	} {
		synctest.Test(t, func(t *testing.T) {
			began, polls := time.Now(), 0
			timedOut := (&Runner{}).await(t.Context(), timeout, func(context.Context) (bool, string) {
				polls++
				return time.Since(began) >= c.ready, "a leader"
			})
			if took := time.Since(began); timedOut != "" || took > c.noticedBy || polls > c.maxPolls {
				t.Errorf("ready after %s: noticed after %s and %d polls; %s", c.ready, took, polls, timedOut)
			}
		})
	}
}

func TestSlowNodesArePolledLessOften(t *testing.T) {
	const ms = time.Millisecond
	for _, tc := range []struct{ waited, lastPoll, want time.Duration }{
		{100 * ms, ms, 10 * ms}, {2000 * ms, ms, 50 * ms},
		{100 * ms, 10 * ms, 25 * ms}, {2000 * ms, 10 * ms, 80 * ms}, {2000 * ms, 3000 * ms, 200 * ms},
	} {
		if got := pollInterval(tc.waited, tc.lastPoll); got != tc.want {
			t.Errorf("after %s and a poll of %s: %s, want %s", tc.waited, tc.lastPoll, got, tc.want)
		}
	}
}
