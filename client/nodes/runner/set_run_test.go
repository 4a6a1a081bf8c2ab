package runner

import (
	"testing"

	"paxbank/client/input/testset"
	"paxbank/client/record"
	"paxbank/internal/testenv"
)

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
