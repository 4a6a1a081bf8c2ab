package replica

import (
	"testing"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/twopc"
)

// The latest timelines are kept although their records are reused. One in progress shows
// too, and outlasts its leadership.
func TestTimelinesOutlastTheirRecords(t *testing.T) {
	w := newWorld(t, 2, 3, 200, func(_ *topology.Topology, lim *Limits) { lim.MaxTimelines = 3 })
	for ts := uint64(1); ts <= 5; ts++ {
		call := w.submit(1, ts, int64(ts), 100+int64(ts), 1)
		w.run(10 * Millisecond)
		w.expect(call, bank.OutcomeCommitted)
	}
	w.drop = is[*twopc.TwoPCPrepareReply]
	w.submit(1, 6, 6, 106, 1)
	w.deliverAll()
	check := func(n ids.Node, oldest uint64) {
		t.Helper()
		for ts := uint64(1); ts <= 6; ts++ {
			got := w.nodes[n].r.Timelines(ids.Request{Client: 7, Timestamp: ts})
			if ts < oldest && len(got) == 0 {
				continue
			}
			if ts < oldest || len(got) != 1 || got[0].Transfer.From != int64(ts) || (got[0].Released == 0) != (ts == 6) {
				t.Errorf("n%d, request %d, the oldest kept should be %d: %+v", n, ts, oldest, got)
			}
		}
	}
	for _, leader := range []ids.Node{1, 4} {
		check(leader, 3)
		w.live(leader, false)
		check(leader, 4)
	}
}
