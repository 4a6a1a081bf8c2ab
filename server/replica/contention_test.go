package replica

import (
	"math/rand/v2"
	"testing"

	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
)

// closedLoop is a load in virtual time on three clusters: every client sends its next
// transfer when the last one is answered.
type closedLoop struct {
	clients         int
	cross           float64 // share of the transfers
	skewed          bool
	delay, duration ids.Duration // delay: of every message
}

type loadResult struct {
	committed, failed, cross, attempts int
	slowest                            ids.Duration
}

func (l closedLoop) run(t *testing.T) (res loadResult) {
	const perCluster = 3000
	w := newWorld(t, 3, 1, 3*perCluster, func(topo *topology.Topology, _ *Limits) { topo.InitialBalance = 1 << 30 })
	rng := rand.New(rand.NewPCG(1, 2))
	zipf := rand.NewZipf(rng, 1.001, 1, perCluster-1)
	item := func(cluster int64) int64 {
		if l.skewed {
			return cluster*perCluster + 1 + int64(zipf.Uint64())
		}
		return cluster*perCluster + 1 + rng.Int64N(perCluster)
	}
	started := map[uint64]ids.Time{}
	for end := w.now + ids.Time(l.duration); w.now < end || len(started) > 0; w.now += ids.Time(l.delay) {
		for w.now < end && len(started) < l.clients {
			a := rng.Int64N(3)
			b := a
			if rng.Float64() < l.cross {
				b = (a + 1 + rng.Int64N(2)) % 3
				res.cross++
			}
			if from, to := item(a), item(b); from != to {
				started[w.transfer(ids.Node(a+1), ids.Request{Client: 1 + w.calls%64, Timestamp: 1 + w.calls/64}, 1, 5*Second, from, to, 1)] = w.now
			}
		}
		var events [4][]Event
		for _, p := range w.queue {
			events[p.to] = append(events[p.to], Event{Kind: EventMessage, From: p.from, Message: p.m})
		}
		w.queue = nil
		for n := ids.Node(1); n <= 3; n++ {
			w.step(n, events[n]...)
		}
		for call, a := range w.answers {
			if a.Outcome == bank.OutcomeCommitted {
				res.committed++
			} else {
				res.failed++
			}
			res.slowest = max(res.slowest, ids.Duration(w.now-started[call]))
			delete(started, call)
		}
		clear(w.answers)
	}
	for _, n := range w.nodes[1:] {
		res.attempts += int(n.r.lead.attemptNo)
	}
	w.run(Second)
	w.clean()
	return res
}

// With a quarter of all items locked, conflicts are common. They must wait, not abort.
func TestConflictsCostFewAttempts(t *testing.T) {
	res := closedLoop{clients: 2048, cross: 1, delay: 10 * Millisecond, duration: 200 * Millisecond}.run(t)
	if res.failed > 0 || res.attempts > res.cross*105/100 {
		t.Errorf("%+v", res)
	}
}

// The hottest items serve about 1,000 transfers a second, so a fair turn comes well before the deadline.
func TestNoTransferStarves(t *testing.T) {
	res := closedLoop{clients: 512, cross: 0.8, skewed: true, delay: Millisecond, duration: 6 * Second}.run(t)
	if res.failed > 0 || res.slowest > 2*Second {
		t.Errorf("%+v", res)
	}
}

func TestCycleIsBrokenWithoutATimeout(t *testing.T) {
	w := threeByThree(t)
	first, second, third := w.submit(1, 1, 1, 3001, 1), w.submit(4, 2, 3001, 6001, 1), w.submit(7, 3, 6001, 1, 1)
	w.run(w.lim.RetryInterval / 2)
	for _, c := range []uint64{first, second, third} {
		w.expect(c, bank.OutcomeCommitted)
	}
}

// A failed cluster blocks the items that it has prepared, and not the senders to them as well.
func TestStalledHolderDoesNotSpread(t *testing.T) {
	w := threeByThree(t)
	w.drop = func(p packet) bool { return p.to <= 3 && p.from > 3 }
	w.submit(1, 1, 1, 3001, 1)
	w.run(Millisecond)
	w.submit(7, 2, 6001, 3001, 1)
	w.run(Millisecond)
	local := w.submit(7, 3, 6001, 6002, 1)
	w.run(w.lim.StarvationDelay + w.lim.RetryInterval)
	w.expect(local, bank.OutcomeCommitted)
}
