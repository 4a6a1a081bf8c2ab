package chaos

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/session"
	"paxbank/internal/topology"
)

// The number of transfers, how many of them are in flight at a time, and after how many
// acknowledgements TestKillInBatch kills the nodes.
const (
	batch    = 30_000
	inFlight = 3_000
	killAt   = batch / 3
	// batchDeadline of a transfer, enough for a slow machine.
	batchDeadline = 30 * time.Second
)

// runBatch executes the transfers and returns their results; nil for those that were not
// started before stop. It calls acknowledged with the number of committed transfers.
func (b *bank) runBatch(s *session.Session, stop context.Context, acknowledged func(n int64)) []*session.Result {
	topo := b.topo // b.topo changes when a node gets another address
	results := make([]*session.Result, batch)
	var next, committed atomic.Int64
	var wg sync.WaitGroup
	for range inFlight {
		wg.Go(func() {
			for stop.Err() == nil {
				i := next.Add(1) - 1
				if i >= batch {
					return
				}
				from, to := pair(topo, i)
				r := s.Transfer(b.ctx, from, to, 1, batchDeadline)
				results[i] = &r
				if r.Outcome == outcome.Committed {
					acknowledged(committed.Add(1))
				}
			}
		})
	}
	wg.Wait()
	return results
}

// pair returns the items of the i-th transfer: neighbours in one cluster, of which the
// lower one is the sender. Every balance suffices.
func pair(topo *topology.Topology, i int64) (from, to int64) {
	ranges := topo.Items.Ranges
	r := ranges[i%int64(len(ranges))]
	i /= int64(len(ranges))
	pairs := (r.Last - r.First + 1) / 2
	from = r.First + 2*(i%pairs)
	return from, from + 1
}

// checkBatch checks every balance against the results of the transfers.
func (b *bank) checkBatch(results []*session.Result) {
	b.t.Helper()
	balance := map[int64]int64{}
	for i, r := range results {
		if r != nil && r.Outcome == outcome.Committed {
			from, to := pair(b.topo, int64(i))
			balance[from]--
			balance[to]++
		}
	}
	if len(balance) == 0 {
		b.t.Error("no transfer committed: the test is not conclusive")
	}
	b.awaitIdle()
	b.checkBalances("after kill -9 of all nodes", func(item int64) int64 { return b.topo.Balance(item) + balance[item] })
}

// TestKillAfterBatch kills all nodes right after the last of many transfers was
// acknowledged. All of them must be there after the restart.
func TestKillAfterBatch(t *testing.T) {
	b := start(t, topology.Default(), nil)
	s := b.session(b.connect())
	start := time.Now()
	var last atomic.Int64 // time of the latest acknowledgement
	results := b.runBatch(s, b.ctx, func(int64) { last.Store(int64(time.Since(start))) })
	b.kill(b.all()...)
	killed := time.Since(start)
	for i, r := range results {
		if r == nil || r.Outcome != outcome.Committed {
			t.Fatalf("transfer %d: %+v", i, r)
		}
	}
	took := time.Duration(last.Load())
	t.Logf("%d transfers acknowledged in %v; all nodes killed %v later", batch, took.Round(time.Millisecond), (killed - took).Round(time.Millisecond))
	b.restart(b.all()...)
	b.checkBatch(results)
}

// TestKillInBatch kills all nodes while thousands of transfers are in flight: some were
// just acknowledged, some are on one disk only, some are resent after the restart.
// Acknowledged transfers must be there, and every other one must have a definite outcome
// and at most one effect.
func TestKillInBatch(t *testing.T) {
	b := start(t, topology.Default(), nil)
	s := b.session(b.connect())
	stop, cancel := context.WithCancel(b.ctx)
	defer cancel()
	reached := make(chan struct{})
	done := make(chan []*session.Result, 1)
	go func() {
		done <- b.runBatch(s, stop, func(n int64) {
			if n == killAt {
				close(reached)
			}
		})
	}()
	select {
	case <-reached:
	case <-time.After(idleTimeout):
		t.Errorf("%d transfers were not acknowledged within %v", killAt, idleTimeout)
	}
	b.kill(b.all()...)
	cancel()
	b.restart(b.all()...)
	results := <-done
	count := map[outcome.Outcome]int{}
	again, resolved := 0, 0
	for i, r := range results {
		if r == nil {
			continue
		}
		if r.Attempts > 1 {
			again++
		}
		if r.Outcome == outcome.Unknown {
			resolved++
			from, _ := pair(b.topo, int64(i))
			*r = s.Resolve(b.ctx, session.Request{Client: r.Client, Timestamp: r.Timestamp, Epoch: r.Epoch, From: from}, batchDeadline)
		}
		count[r.Outcome]++
		switch r.Outcome {
		case outcome.Committed, outcome.Aborted, outcome.Unavailable:
		default:
			t.Errorf("transfer %d: %+v", i, r)
		}
	}
	t.Logf("outcomes %v, %d sent more than once, %d resolved", count, again, resolved)
	if again == 0 {
		t.Error("no transfer was in flight when the nodes were killed: the test is not conclusive")
	}
	b.checkBatch(results)
}
