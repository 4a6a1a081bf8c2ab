package replica

import (
	"testing"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
)

// TestClientsWithoutSince: new
// clients are served beyond the bounds, and forgotten ones are not, also after a restart.
func TestClientsWithoutSince(t *testing.T) {
	w := newWorld(t, 1, 3, 400, func(_ *topology.Topology, l *Limits) {
		l.Sessions, l.CheckpointEvery = bank.Bounds{Sessions: 32, Outcomes: 64, PerClient: 8}, 50
	})
	send := func(client int64, want bank.Outcome) {
		t.Helper()
		c := w.transfer(w.leader(0), ids.Request{Client: uint64(client), Timestamp: 1}, 0, Second, client, 400, 1)
		w.run(10 * Millisecond)
		w.expect(c, want)
	}
	for client := int64(1); client <= 200; client++ {
		send(client, bank.OutcomeCommitted)
	}
	for n := ids.Node(1); n <= 3; n++ {
		w.crash(n)
		w.live(n, true)
	}
	w.run(3 * Second)
	for client := int64(1); client <= 200-32; client++ {
		send(client, bank.OutcomeUnknown)
	}
	send(201, bank.OutcomeCommitted)
	w.balance(400, 10+201)
}
