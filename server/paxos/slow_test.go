package paxos

import (
	"fmt"
	"testing"

	"paxbank/server/ids"
)

// narrowLink is the link into node 3.
type narrowLink struct {
	rate    int // bytes a second
	bytes   int
	freeAt  ids.Time
	longest ids.Time // wait of a message
}

func (c *cluster) narrow(rate int) *narrowLink {
	l := &narrowLink{rate: rate}
	c.link = func(to ids.Node, m Message) ids.Time {
		if to != 3 {
			return 0
		}
		size := 30
		switch m := m.(type) {
		case *Accept:
			size += len(m.Entries)
		case *CatchUp:
			size += len(m.Entries)
		case *CheckpointChunk:
			size += len(m.Data)
		}
		l.bytes += size
		l.freeAt = max(l.freeAt, c.now) + ids.Time(size)*ids.Time(1000*ms)/ids.Time(l.rate)
		l.longest = max(l.longest, l.freeAt-c.now)
		return l.freeAt - c.now
	}
	return l
}

func (c *cluster) awaitView(limit ids.Duration) {
	c.t.Helper()
	c.until("a leader whose VIEW is chosen", limit, func() bool {
		l := c.leader()
		return l != 0 && c.px(l).commit >= c.px(l).viewLast
	})
}

// TestElectionBacksOff: slow machines get a leader and keep it, and are quick again afterwards.
func TestElectionBacksOff(t *testing.T) {
	for _, slow := range []struct{ sync, delay ids.Duration }{{300 * ms, ms}, {900 * ms, ms}, {3000 * ms, ms}, {ms, 700 * ms}} {
		for seed := range uint64(6) {
			c := newCluster(t, 3+2*int(seed%2), seed)
			quickDisk, quickDelay := c.disk, c.delay
			c.disk, c.delay = [2]ids.Duration{slow.sync, slow.sync + ms}, [2]ids.Duration{slow.delay, slow.delay + ms}
			c.live(true, c.all()...)
			c.awaitView(10*slow.sync + 40*slow.delay)
			leader := c.leader()
			ballot := c.px(leader).Ballot()
			c.propose(leader, 1)
			c.awaitAgreement(c.all()...)
			if got := c.px(leader).Ballot(); got != ballot {
				c.fatalf("%+v: ballot %s has replaced %s", slow, got, ballot)
			}
			c.disk, c.delay = quickDisk, quickDelay
			c.run(1000 * ms)
			c.live(false, leader)
			c.awaitView(2 * usual.ElectionMin)
		}
	}
}

// behindBy returns a cluster whose disconnected node 3 lacks some bytes of entries or of a checkpoint.
func behindBy(t *testing.T, size int, checkpoint bool) *cluster {
	c := newCluster(t, 3, 1)
	c.live(true, c.all()...)
	c.awaitAgreement(c.all()...)
	c.live(false, 3)
	c.run(1000 * ms)
	if checkpoint {
		c.checkpoint, c.pad = 10, size
		c.propose(1, 10)
	} else {
		for range size / 100 {
			c.px(1).Propose(make([]byte, 100))
		}
		c.after(c.node(1))
	}
	c.awaitAgreement(1, 2)
	return c
}

// TestNarrowLink: what a node lacks is sent about once, at the link's rate, in every way of catching up.
func TestNarrowLink(t *testing.T) {
	situations := map[string]func(c *cluster){
		"same leader":           func(*cluster) {},
		"needed for a majority": func(c *cluster) { c.live(false, 2) },
		"in an election":        func(c *cluster) { c.live(false, 1) },
		"new leader": func(c *cluster) {
			c.live(false, 1)
			c.live(true, 1)
			c.awaitView(2000 * ms)
		},
	}
	const size = 1_000_000
	for name, prepare := range situations {
		for _, checkpoint := range []bool{false, true} {
			for _, rate := range []int{16_000, 125_000} {
				t.Run(fmt.Sprintf("%s, checkpoint %t, %d", name, checkpoint, rate), func(t *testing.T) {
					c := behindBy(t, size, checkpoint)
					prepare(c)
					goal, link := c.node(2).applied, c.narrow(rate)
					c.live(true, 3)
					c.until("n3 to catch up", ids.Duration(2*size/rate)*1000*ms, func() bool { return c.node(3).applied >= goal })
					if link.bytes > size*3/2 {
						t.Errorf("%d bytes were sent for %d", link.bytes, size)
					}
					if queued := int(link.longest/ids.Time(ms)) * rate / 1000; queued > size/2 {
						t.Errorf("a heartbeat waits behind %d bytes", queued)
					}
				})
			}
		}
	}
}

// TestDistantCandidate: a candidate fetches slowly over a long distance, so a node that has the entries takes over.
func TestDistantCandidate(t *testing.T) {
	for _, checkpoint := range []bool{false, true} {
		for _, delay := range []ids.Duration{45 * ms, 100 * ms} {
			c := behindBy(t, 2_000_000, checkpoint)
			c.live(false, 1)
			c.run(1000 * ms)
			c.delay = [2]ids.Duration{delay, delay + ms}
			c.live(true, 3)
			c.px(3).ballot = ids.Ballot{Counter: 2, Node: 3}
			c.px(3).startPrepare(c.now)
			c.after(c.node(3))
			c.awaitView(50 * delay)
			if c.count["Fetch"] == 0 {
				c.fatalf("n3 has not asked for what it lacks")
			}
		}
	}
}

func TestWindow(t *testing.T) {
	var w window
	answer := func(times int, took ids.Duration, want uint64) {
		t.Helper()
		for range times {
			w.answered(took)
		}
		if got := w.bound(maxWindow, 1); got != want {
			t.Fatalf("after %d answers in %d ms the window has %d bytes, want %d", times, took/ms, got, want)
		}
	}
	w.startSlowly()
	answer(1, ms, 2*minWindow)
	answer(6, ms, maxWindow)
	answer(7, 900*ms, minWindow) // it could be a queue
	answer(8, 900*ms, maxWindow) // it is the disk
}

func TestRetry(t *testing.T) {
	var r retry
	var w window
	want := func(when string, delay ids.Duration) {
		t.Helper()
		if got := ids.Duration(r.delay(100*ms, &w)); got != delay {
			t.Fatalf("%s the delay is %d ms, want %d", when, got/ms, delay/ms)
		}
	}
	r.sent(0, 1)
	r.repeat()
	r.repeat()
	want("after two repeats", 400*ms)
	r.acknowledged(ids.Time(600*ms), 1, &w)
	want("after a late answer", 1200*ms)
	r.sent(ids.Time(600*ms), 2)
	r.acknowledged(ids.Time(601*ms), 2, &w)
	want("after a quick answer", 100*ms)
	for range 100 {
		r.repeat()
	}
	want("at most", maxBackoff)
}

// TestCheckpointsAreNotMixed: a long transfer can be overtaken by that of a newer checkpoint.
func TestCheckpointsAreNotMixed(t *testing.T) {
	c := newCluster(t, 3, 1)
	c.live(true, 3)
	n, ballot := c.px(3), ids.Ballot{Counter: 1, Node: 1}
	n.Step(c.now, 1, &CheckpointChunk{Ballot: ballot, Index: 5, Total: 9, Data: []byte("old")})
	n.Step(c.now, 1, &CheckpointChunk{Ballot: ballot, Index: 8, Offset: 3, Total: 9, Data: []byte("new")})
	if got := n.incoming.total(); got != 0 {
		t.Errorf("it has %d bytes of a checkpoint whose beginning has not arrived", got)
	}
}
