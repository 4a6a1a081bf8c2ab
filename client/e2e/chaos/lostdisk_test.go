package chaos

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/internal/topology"
)

// joinTimeout limits the time until a node with an empty directory votes.
const joinTimeout = 30 * time.Second

// emptyDisk deletes the data directories of killed nodes and starts them again.
func (b *bank) emptyDisk(ids ...string) {
	b.t.Helper()
	for _, id := range ids {
		if err := os.RemoveAll(filepath.Join(b.data, id)); err != nil {
			b.t.Fatal(err)
		}
	}
	b.reopen(ids...)
	b.configure(ids...)
	b.live(true, ids...)
}

// awaitVotes waits until these nodes vote.
func (b *bank) awaitVotes(timeout time.Duration, ids ...string) {
	b.t.Helper()
	for _, id := range ids {
		b.until(id+" to vote", timeout, func() (bool, string) {
			st := b.status(id)
			return st != nil && st.GetJoining() == "" && st.GetAppliedIndex() > 0, st.String()
		})
	}
}

// TestMajorityForgets: n1 and n2 acknowledge a transfer while n3 is down. Then n1 is down,
// and n2 starts with an empty directory. n2 and n3 are a majority, but no money may be
// lost: the bank is not available until n1 is back.
func TestMajorityForgets(t *testing.T) {
	b := start(t, topology.Default(), nil)
	s := b.session(b.connect())
	b.kill("n3")
	if r := s.Transfer(b.ctx, 1, 2, 7, commitDeadline); r.Outcome != outcome.Committed {
		t.Fatalf("with two of three nodes: %+v", r)
	}
	b.each([]string{"n1", "n2"}, func(_ context.Context, id string) error { return b.processes.Kill(id) })
	b.emptyDisk("n2")
	b.restart("n3")
	b.until("n2 to say why it does not vote", joinTimeout, func() (bool, string) {
		st := b.status("n2")
		return st.GetJoining() == "n2 does not vote yet: its disk is empty, but c1 has a bank; n1 and n3 have to let it in; n1 does not answer", st.String()
	})
	if r := s.Read(b.ctx, 1, callDeadline); r.Outcome != outcome.Unavailable {
		t.Errorf("n2 and n3 answer a read: %+v", r)
	}
	b.restart("n1")
	b.awaitVotes(joinTimeout, "n2")
	b.awaitIdle()
	b.checkBalances("after n1 came back", func(item int64) int64 {
		return b.topo.Balance(item) + map[int64]int64{1: -7, 2: 7}[item]
	})
}

// TestLostDisks empties one directory of each cluster again and again, under load.
func TestLostDisks(t *testing.T) {
	bound, seed := runTime(t), seedOf(t)
	b := start(t, topology.Default(), fewEntries)
	l := newLoad(b, seed)
	start := time.Now()
	rounds := 0
	for ; rounds < 3 || time.Since(start) < bound; rounds++ {
		stop := make(chan struct{})
		calls := l.run(stop)
		var lost []string
		for c := range b.topo.Clusters {
			lost = append(lost, b.of(c)[rounds%len(b.of(c))])
		}
		b.kill(lost...)
		b.emptyDisk(lost...)
		b.awaitVotes(joinTimeout, lost...)
		close(stop)
		calls.Wait()
		b.checkRunning()
	}
	t.Logf("%d rounds: %s", rounds, l.summary())
	l.check(t)
}
