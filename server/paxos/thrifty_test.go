package paxos

import (
	"slices"
	"testing"

	"paxbank/server/ids"
)

const thriftyDelay = 20 * ms

// newThriftyCluster starts a cluster that sends to deferred followers 20 ms later,
// and records when each follower receives an ACCEPT.
func newThriftyCluster(t *testing.T, nodes int) (c *cluster, accepted func(id ids.Node) []ids.Time) {
	c = newCluster(t, nodes, 1)
	c.resize(func(b *Config) { b.ThriftyDelay, b.CommitNotifyDelay = thriftyDelay, 2*ms })
	c.live(true, c.all()...)
	c.awaitAgreement(c.all()...)
	at := map[ids.Node][]ids.Time{}
	c.trace = func(_, to ids.Node, m Message) {
		if _, ok := m.(*Accept); ok {
			at[to] = append(at[to], c.now)
		}
	}
	return c, func(id ids.Node) []ids.Time { return at[id] }
}

// choose proposes one value and returns how long it takes until it is chosen.
func (c *cluster) choose() ids.Duration {
	c.propose(c.leader(), 1)
	l := c.px(c.leader())
	return c.until("the value chosen", 1000*ms, func() bool { return l.CommitIndex() == l.LastIndex() })
}

// followers returns the leader's active and deferred followers.
func (c *cluster) followers() (active, deferred []ids.Node) {
	for _, p := range c.px(c.leader()).peers {
		if p.deferred {
			deferred = append(deferred, p.id)
		} else {
			active = append(active, p.id)
		}
	}
	return active, deferred
}

// The active followers get every proposal at once. The deferred ones get several
// together, and all of them in time.
func TestDeferredFollowersGetProposalsTogether(t *testing.T) {
	for _, nodes := range []int{1, 2, 3, 4, 5, 7} {
		c, accepted := newThriftyCluster(t, nodes)
		const times = 40
		for range times {
			if took := c.choose(); took > 4*ms {
				t.Errorf("%d nodes: %d µs until a value was chosen, want no wait for a deferred follower", nodes, took/1000)
			}
			c.run(3 * ms)
		}
		c.run(thriftyDelay + 5*ms)
		active, deferred := c.followers()
		if len(active) != nodes/2 || len(active)+len(deferred) != nodes-1 {
			t.Fatalf("%d nodes: %v are active, %v deferred", nodes, active, deferred)
		}
		for _, id := range active {
			if n := len(accepted(id)); n != times {
				t.Errorf("%d nodes: active n%d got %d ACCEPTs for %d proposals", nodes, id, n, times)
			}
		}
		for _, id := range deferred {
			if n := len(accepted(id)); n < 3 || n > times/3 {
				t.Errorf("%d nodes: deferred n%d got %d ACCEPTs for %d proposals", nodes, id, n, times)
			}
		}
		for _, id := range c.all() {
			if got, want := c.px(id).CommitIndex(), c.px(c.leader()).LastIndex(); got != want {
				t.Errorf("%d nodes: n%d knows of %d chosen entries, want %d", nodes, id, got, want)
			}
		}
	}
}

// An active follower that does not answer delays proposals once, for ThriftyDelay.
// Then another follower is active.
func TestSilentActiveFollowerIsReplaced(t *testing.T) {
	c, _ := newThriftyCluster(t, 3)
	c.choose()
	c.run(50 * ms)
	active, deferred := c.followers()
	c.drop = func(from, to ids.Node, _ Message) bool { return to == active[0] || from == active[0] }
	if took := c.choose(); took < thriftyDelay || took > thriftyDelay+5*ms {
		t.Errorf("%d ms until a value was chosen without the active follower, want about %d", took/ms, thriftyDelay/ms)
	}
	if took := c.choose(); took > 4*ms {
		t.Errorf("%d ms until the next one was chosen, want no wait", took/ms)
	}
	if now, _ := c.followers(); !slices.Equal(now, deferred) {
		t.Errorf("%v are active, want %v", now, deferred)
	}
	// The roles change back when the second one fails and the first one has
	// returned.
	c.drop = nil
	c.awaitAgreement(c.all()...)
	c.drop = func(from, to ids.Node, _ Message) bool { return to == deferred[0] || from == deferred[0] }
	c.choose()
	if took := c.choose(); took > 4*ms {
		t.Errorf("%d ms until a value was chosen after the change back, want no wait", took/ms)
	}
	c.drop = nil
	c.awaitAgreement(c.all()...)
}

// A broken connection is noticed at once.
func TestDisconnectedActiveFollowerIsReplaced(t *testing.T) {
	c, _ := newThriftyCluster(t, 5)
	c.choose()
	active, _ := c.followers()
	c.crash(active[0])
	c.run(3 * ms) // the connection breaks
	for range 3 {
		if took := c.choose(); took > 4*ms {
			t.Errorf("%d ms until a value was chosen, want no wait for the node that crashed", took/ms)
		}
	}
	c.start(active[0])
	c.live(true, active[0])
	c.awaitAgreement(c.all()...)
}

// A leadership round asks the active followers. Without their answers it also asks
// the deferred ones.
func TestRoundsAskActiveFollowers(t *testing.T) {
	c, _ := newThriftyCluster(t, 3)
	c.run(50 * ms)
	active, _ := c.followers()
	asked := map[ids.Node]int{}
	c.trace = func(_, to ids.Node, m Message) {
		if _, ok := m.(*Heartbeat); ok {
			asked[to]++
		}
	}
	leader := c.node(c.leader())
	round := func() ids.Duration {
		served := c.served
		c.ask(leader)
		return c.until("the round confirmed", 200*ms, func() bool { return c.served > served })
	}
	for range 10 {
		if took := round(); took > 2*ms {
			t.Errorf("%d µs for a round, want no wait", took/1000)
		}
	}
	if asked[active[0]] != 10 || len(asked) != 1 {
		t.Errorf("10 rounds asked %v, want n%d only", asked, active[0])
	}
	c.drop = func(from, to ids.Node, _ Message) bool { return to == active[0] || from == active[0] }
	if took := round(); took < thriftyDelay || took > thriftyDelay+5*ms {
		t.Errorf("%d ms for a round without the active follower, want about %d", took/ms, thriftyDelay/ms)
	}
	if took := round(); took > 2*ms {
		t.Errorf("%d µs for the next round, want no wait", took/1000)
	}
}

// A NEW-VIEW is sent to all followers at once, because a new leader does not know
// who answers.
func TestNewViewGoesToAllFollowers(t *testing.T) {
	c, _ := newThriftyCluster(t, 5)
	c.choose()
	got := map[ids.Node]ids.Time{}
	c.trace = func(_, to ids.Node, m Message) {
		if a, ok := m.(*Accept); ok && a.NewView {
			got[to] = c.now
		}
	}
	old := c.leader()
	c.crash(old)
	c.until("another leader", 2000*ms, func() bool { return c.leader() != 0 })
	elected := c.now
	c.run(2 * ms)
	if len(got) != 3 {
		t.Errorf("within 2 ms of the election at %d NEW-VIEW reached %v, want three nodes", elected, got)
	}
	c.start(old)
	c.live(true, old)
	c.awaitAgreement(c.all()...)
}

// A leader does nothing for a silent deferred follower. Seed 60 of the simulator
// found that it asked to be woken for it endlessly.
func TestSilentDeferredFollowerNeedsNoTimer(t *testing.T) {
	c, _ := newThriftyCluster(t, 3)
	c.choose()
	_, deferred := c.followers()
	c.isolate(deferred[0], true)
	// The follower always lacks something, before and after it counts as silent.
	for range 100 {
		c.propose(c.leader(), 1)
		c.run(10 * ms)
	}
	c.isolate(deferred[0], false)
	c.awaitAgreement(c.all()...)
}

// Before a leader compacts its log, deferred followers get the entries that they
// lack. Otherwise they would need the checkpoint, and could not become active
// meanwhile.
func TestDeferredFollowersGetEntriesBeforeCompaction(t *testing.T) {
	for _, nodes := range []int{3, 5} {
		c, _ := newThriftyCluster(t, nodes)
		c.checkpoint = 50
		for range 500 {
			c.propose(c.leader(), 1)
			c.run(ms)
		}
		c.awaitAgreement(c.all()...)
		if c.px(c.leader()).Checkpointed() < 400 {
			t.Fatalf("%d nodes: the last checkpoint is of %d", nodes, c.px(c.leader()).Checkpointed())
		}
		if n := c.count["CheckpointChunk"] + c.count["CatchUp"]; n > 0 {
			t.Errorf("%d nodes: %d messages to repair healthy followers", nodes, n)
		}
	}
}

// Of two followers the faster one becomes active, even if the slower one answers
// before the other is asked.
func TestSlowActiveFollowerIsReplaced(t *testing.T) {
	c, _ := newThriftyCluster(t, 3)
	c.choose()
	c.run(50 * ms)
	active, deferred := c.followers()
	slow := c.node(active[0])
	late := func(_, to ids.Node, m Message) bool {
		if _, ok := m.(*Accept); !ok || to != slow.id {
			return false
		}
		c.later(8*ids.Time(ms), slow, func() { slow.px.Step(c.now, c.leader(), m) })
		return true
	}
	c.drop = late
	for n := range 6 {
		took := c.choose()
		if n == 0 && took < 8*ms {
			t.Fatalf("%d ms until a value was chosen, the active follower is not slow", took/ms)
		}
		if n == 5 && took > 4*ms {
			t.Errorf("%d ms until a value was chosen, want no wait for the slow follower", took/ms)
		}
		c.run(40 * ms)
	}
	if now, _ := c.followers(); !slices.Equal(now, deferred) {
		t.Errorf("%v are active, want %v", now, deferred)
	}
}

// A deferred follower that has lost a message, or has reached MaxInFlight, gets the
// rest as soon as its answers allow, not a part every 20 ms.
func TestDeferredFollowerIsRepairedAtOnce(t *testing.T) {
	c, _ := newThriftyCluster(t, 3)
	c.bounds.MaxInFlight, c.bounds.MaxFrameEntries = 4, 2
	c.resize(func(*Config) {})
	c.live(true, c.all()...)
	c.awaitAgreement(c.all()...)
	c.choose()
	c.run(50 * ms)
	_, deferred := c.followers()
	lost := 0
	c.drop = func(_, to ids.Node, m Message) bool {
		_, ok := m.(*Accept)
		if ok && to == deferred[0] && lost < 1 {
			lost++
			return true
		}
		return false
	}
	for range 200 {
		c.propose(c.leader(), 1)
		c.run(ms / 4)
	}
	// 200 entries, four at a time, with a round trip of about 2 ms.
	behind := func() bool { return c.px(deferred[0]).CommitIndex() < c.px(c.leader()).LastIndex() }
	if took := c.until("the deferred follower up to date", 1000*ms, func() bool { return !behind() }); took > 250*ms {
		t.Errorf("%d ms until a deferred follower had what it lacked", took/ms)
	}
	if lost != 1 {
		t.Fatalf("%d ACCEPTs were lost", lost)
	}
}

// A NEW-VIEW that does not fit in one frame is continued for each follower when it
// answers.
func TestNewViewInPartsGoesToAllFollowers(t *testing.T) {
	c, _ := newThriftyCluster(t, 5)
	old := c.leader()
	// All nodes have entries that are not known to be chosen.
	c.drop = func(_, _ ids.Node, m Message) bool {
		_, ok := m.(*Accepted)
		return ok
	}
	c.propose(old, 60)
	c.run(thriftyDelay + 5*ms)
	for _, id := range c.all() {
		if id != old {
			c.px(id).cfg.MaxFrameEntries, c.px(id).cfg.MaxInFlight = 4, 8
		}
	}
	c.drop = nil
	c.crash(old)
	c.until("another leader", 2000*ms, func() bool { return c.leader() != 0 })
	at := c.now
	var rest []ids.Node
	for _, id := range c.all() {
		if id != old {
			rest = append(rest, id)
		}
	}
	l := c.px(c.leader())
	c.until("the NEW-VIEW everywhere", 1000*ms, func() bool {
		for _, id := range rest {
			if c.px(id).LastIndex() < l.viewLast {
				return false
			}
		}
		return true
	})
	// 61 entries, four in a frame and two frames at a time, without waiting for a
	// deferred follower.
	if took := ids.Duration(c.now - at); took > 8*2*ms+5*ms {
		t.Errorf("%d ms until all nodes had the NEW-VIEW", took/ms)
	}
	c.awaitAgreement(rest...)
}

// Nodes that have promised become the active followers of a new leader.
func TestNodesThatPromisedBecomeActive(t *testing.T) {
	c := newCluster(t, 5, 1)
	c.resize(func(b *Config) { b.ThriftyDelay = thriftyDelay })
	c.isolate(2, true)
	c.isolate(3, true)
	c.live(true, c.all()...)
	c.until("a leader", 2000*ms, func() bool { return c.leader() != 0 })
	if active, deferred := c.followers(); !slices.Equal(active, []ids.Node{4, 5}) || !slices.Equal(deferred, []ids.Node{2, 3}) {
		t.Errorf("%v are active and %v deferred at n%d, which only n4 and n5 have promised", active, deferred, c.leader())
	}
}

// A large frame is encoded once, and not used again by a later leadership.
func TestDeferredFollowerGetsTheSameLargeFrame(t *testing.T) {
	c, _ := newThriftyCluster(t, 3)
	var frames [][]byte
	c.trace = func(_, _ ids.Node, m Message) {
		if a, ok := m.(*Accept); ok {
			frames = append(frames, a.Entries)
		}
	}
	l := c.px(c.leader())
	l.Propose(make([]byte, minKeptFrame))
	c.choose()
	c.run(thriftyDelay + 5*ms)
	large := slices.DeleteFunc(frames, func(f []byte) bool { return len(f) < minKeptFrame })
	if len(large) != 2 || &large[0][0] != &large[1][0] {
		t.Errorf("%d large frames, want the same bytes for both followers", len(large))
	} else if len(large[0]) != cap(large[0]) {
		t.Errorf("a frame of %d bytes has room for %d", len(large[0]), cap(large[0]))
	}
	l.becomeFollower(c.now)
	if l.recent[0].entries != nil {
		t.Error("a follower keeps a frame of its leadership")
	}
}
