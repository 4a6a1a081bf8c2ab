package runner

import (
	"strings"
	"testing"

	"paxbank/client/internal/nodes/timeouts"
	"paxbank/client/record"
	"paxbank/client/testset"
	"paxbank/internal/testenv"
)

// Also on a bank that stays stuck, a set gets one full wait. A short one names the same problem.
func TestALostSetGetsOneFullWait(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	b, r := bank(t, Options{StaysStuck: func() bool { return true }})
	b.Applied = func(node string, index uint64) uint64 {
		if node == "n2" {
			return 0
		}
		return index
	}
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	s := r.newSetRun(&res)
	s.limits.note(timeouts.IdleTimedOut)
	s.finishOpenWork(t.Context())
	if len(res.Problems) != 2 {
		t.Fatalf("problems: %+v", res.Problems)
	}
	for i, how := range []string{"timed out", "gave up"} {
		if p := res.Problems[i]; p.Kind != record.NotIdleAtEnd || !strings.HasPrefix(p.Text, how) {
			t.Errorf("%+v, want a wait at the end that %s", p, how)
		}
	}
}

// An earlier wait has timed out with the same words. The judge still has to know that the set ended so.
func TestMidflightSetThatEndsWithoutALeader(t *testing.T) {
	testenv.Long(t)
	t.Parallel()
	_, r := bank(t, Options{})
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{transfer(1, 1, 2, 1)}})
	for _, id := range r.nodes.liveIn(0) { // the runner takes them for live
		if err := r.control.callSetLive(t.Context(), id, false); err != nil {
			t.Fatal(err)
		}
	}
	res.Midflight = &record.Midflight{}
	res.Problems = []record.Problem{{Kind: record.NoLeader, Text: "timed out after 10s waiting for a leader in c1"}}
	r.newSetRun(&res).finishOpenWork(t.Context())
	if last := res.Problems[len(res.Problems)-1]; last.Kind != record.NotIdleAtEnd || !last.Inconclusive {
		t.Errorf("problems: %+v", res.Problems)
	}
}
