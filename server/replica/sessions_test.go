package replica

import (
	"testing"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
)

// TestClientsWithoutSince: the filter waits for the last node of a rolling upgrade. Then new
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
	w.drop = func(p packet) bool { // n3 runs the older version
		if m, ok := p.m.(*paxos.Accepted); ok && p.from == 3 {
			m.Voter.Format = bank.Format
		} else if m, ok := p.m.(*paxos.HeartbeatReply); ok && p.from == 3 {
			m.Voter.Format = bank.Format
		}
		return false
	}
	for client := int64(1); client <= 200; client++ {
		if client == 20 {
			if b := w.nodes[3].r.bank; !b.CanFilter() || b.Bounds() != w.lim.Sessions {
				t.Fatal("want bounds and no filter while a node cannot read one")
			}
			w.drop = nil
		}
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
