package judge

import (
	"strings"
	"testing"
)

// A cluster that aborted a transfer because the other one was unavailable must have
// released its lock. No log is needed to check that.
func TestAbortedHoldsNothing(t *testing.T) {
	set := scene(t, "1,\"(1, 11, 4)\"\n", "aborted")
	losing(set, "c2")
	for _, id := range []string{"n1", "n2", "n3"} {
		node(set, id).Locks = 1
	}
	v := byInvariants(set)
	if got := strings.Join(bad(v), "\n"); v.Verdict != Fail || !strings.Contains(got, "locks on n1: 1 left, want 0") {
		t.Errorf("got %s %s", v.Verdict, got)
	}
	// Nothing is known about the records that an earlier set left.
	set.StartBalances = map[int64]int64{}
	if v := byInvariants(set); v.Verdict != Unknown {
		t.Errorf("in a kept bank: %s, want unknown", v.Verdict)
	}
	// As a participant, c1 waits for the coordinator.
	set = scene(t, "1,\"(11, 1, 4)\"\n", "aborted")
	losing(set, "c2")
	node(set, "n1").Locks = 1
	if v := byInvariants(set); v.Verdict != Pass {
		t.Errorf("a participant without word of its coordinator: %q", bad(v))
	}
}
