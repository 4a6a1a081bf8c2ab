package chaos

import (
	"context"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"paxbank/internal/serial"
	pb "paxbank/proto/paxbank/v1"
)

// historyBudget limits the search for a serial order of the history.
const historyBudget = 20 * time.Second

// awaitIdle waits until every node is idle, the replicas of every cluster have the same
// applied index and checksum, and no lock, prepared transfer, decision or undo record is
// left. It returns the status of every node.
func (b *bank) awaitIdle() map[string]*pb.StatusReply {
	b.t.Helper()
	all := map[string]*pb.StatusReply{}
	b.until("all nodes to be idle with equal replicas", idleTimeout, func() (bool, string) {
		for c := range b.topo.Clusters {
			ready := false
			for _, id := range b.of(c) {
				st := b.status(id)
				if st == nil {
					return false, id + " does not answer"
				}
				all[id] = st
				first := all[b.of(c)[0]]
				ready = ready || st.GetReady()
				if !st.GetQuiet() || !st.GetLive() || st.GetLocks()+st.GetUndoRecords()+st.GetPrepared()+st.GetDecided()+st.GetRequests() > 0 ||
					st.GetAppliedIndex() != first.GetAppliedIndex() || st.GetChecksum() != first.GetChecksum() {
					return false, fmt.Sprintf("%s: %v", id, st)
				}
			}
			if !ready {
				return false, fmt.Sprintf("cluster %d has no leader", c+1)
			}
		}
		return true, ""
	})
	return all
}

// database returns all balances that a replica stores.
func (b *bank) database(id string) map[int64]int64 {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, callTimeout)
	defer cancel()
	s, err := b.nodes.Inspect(id).Database(ctx, &pb.DatabaseRequest{All: true}, waitForReady)
	if err != nil {
		b.t.Fatal(err)
	}
	balances := map[int64]int64{}
	for {
		reply, err := s.Recv()
		if errors.Is(err, io.EOF) {
			return balances
		}
		if err != nil {
			b.t.Fatalf("the database of %s: %v", id, err)
		}
		for _, it := range reply.GetItems() {
			balances[it.GetItem()] = it.GetBalance()
		}
	}
}

// checkBalances checks the balance of every item on every replica, and their sum.
func (b *bank) checkBalances(when string, want func(item int64) int64) {
	b.t.Helper()
	var total int64
	for c := range b.topo.Clusters {
		for i, id := range b.of(c) {
			balances := b.database(id)
			items := 0
			for _, r := range b.topo.Items.Ranges {
				if r.Cluster != c {
					continue
				}
				for item := r.First; item <= r.Last; item++ {
					balance, ok := balances[item]
					items++
					if !ok || balance != want(item) {
						b.t.Errorf("%s: item %d holds %d on %s (there: %v), want %d", when, item, balance, id, ok, want(item))
					}
					if i == 0 {
						total += balance
					}
				}
			}
			if len(balances) != items {
				b.t.Errorf("%s: %s holds %d items, want %d", when, id, len(balances), items)
			}
		}
	}
	if total != b.topo.Total() {
		b.t.Errorf("%s: all balances together are %d, want %d", when, total, b.topo.Total())
	}
}

// checkRestart kills all nodes and checks their state after the restart, before they are
// connected: the disk of an idle node contains its complete state.
func (b *bank) checkRestart(before map[string]*pb.StatusReply) {
	b.t.Helper()
	b.kill(b.all()...)
	b.reopen(b.all()...)
	for _, id := range b.all() {
		st := b.status(id)
		if st == nil || st.GetLive() || st.GetAppliedIndex() != before[id].GetAppliedIndex() || st.GetChecksum() != before[id].GetChecksum() {
			b.t.Errorf("%s restarted with %v, want the state before it was killed: %v", id, st, before[id])
		}
	}
}

// check checks the balances and the history of the clients.
func (l *load) check(t *testing.T) {
	t.Helper()
	b := l.b
	before := b.awaitIdle()
	balance := map[int64]int64{}
	effects := 0
	for _, op := range l.ops {
		if op.Outcome == serial.Indeterminate {
			t.Errorf("the outcome of %v stayed unknown although every cluster has a quorum", op)
		}
		if !op.Read && op.Outcome == serial.Committed {
			balance[op.From] -= op.Amount
			balance[op.To] += op.Amount
			effects++
		}
	}
	want := func(item int64) int64 { return b.topo.Balance(item) + balance[item] }
	b.checkBalances("at the end", want)
	b.checkRestart(before)
	b.checkBalances("after kill -9 of all nodes", want)
	b.live(true, b.all()...)
	b.awaitIdle()
	b.checkBalances("and with all nodes back", want)

	// Add the final balances to the history as reads after all other operations.
	ops := l.ops
	end := time.Since(l.start)
	for _, item := range l.items {
		ops = append(ops, serial.Op{ID: len(ops), Read: true, Item: item, Call: end, Return: end, Outcome: serial.Value, Value: want(item)})
	}
	started := time.Now()
	result := serial.Check(b.topo.Balance, ops, serial.Limit{Time: historyBudget})
	t.Logf("history of %d operations, %d of them committed transfers: strictly serialisable: %v (%v) %s",
		len(ops), effects, result.Verdict, time.Since(started).Round(time.Millisecond), result.Reason)
	if result.Verdict == serial.No {
		t.Errorf("no serial order explains the history: %s", result.Reason)
		for _, id := range result.Ops {
			t.Logf("  %v to %v: %v", ops[id].Call, ops[id].Return, &ops[id])
		}
	}
	if effects == 0 {
		t.Error("no transfer committed: the run is not conclusive")
	}
}
