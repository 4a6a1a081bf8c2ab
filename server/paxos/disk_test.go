package paxos

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/server/ids"
)

// TestNewViewIsRecordedAtOnce: the entries that a leader proposes again replace those that
// it has accepted before. If a slow disk held them back, a leader that is replaced would
// promise without them.
func TestNewViewIsRecordedAtOnce(t *testing.T) {
	n, now := newFollower(Stable{})
	n.cfg.MaxInFlight, n.cfg.MaxFrameEntries = 2, 1
	var old []Entry
	for _, v := range []string{"a", "b", "c", "d", "e"} {
		old = append(old, app(v))
	}
	n.Step(now, 1, newView(b1, 1, append(old, view(b1))...))
	take(n, now)
	n.Durable(now, 1)
	n.startPreVote(now)
	own := n.ballot
	n.Step(now, 3, &PreVoteReply{Ballot: own, Granted: true, Promised: b1})
	n.Durable(now, take(n, now).Write)
	n.Step(now, 3, &Promise{Ballot: own, Accepted: AppendAccepted(nil, nil), Disk: 3})
	if !n.IsLeader() {
		t.Fatal("n2 does not lead")
	}
	take(n, now)
	higher := ids.Ballot{Counter: own.Counter + 1, Node: 3}
	n.Step(now, 3, &Prepare{Ballot: higher, FirstIndex: 1})
	out := take(n, now)
	var told []string
	for _, s := range out.Sends {
		if m, ok := s.Message.(*Promise); ok {
			list, err := DecodeAccepted(m.Accepted)
			if err != nil {
				t.Fatal(err)
			}
			for _, e := range list {
				told = append(told, string(e.Data))
			}
		}
	}
	if want := []string{"a", "b", "c", "d", "e", "", ""}; !slices.Equal(told, want) {
		t.Errorf("promised with %q, want %q", told, want)
	}
}

func TestDisksSurviveTheirEncoding(t *testing.T) {
	list := []Disk{{1, 7}, {3, 1 << 63}, {65535, 9}}
	if got, err := DecodeDisks(AppendDisks(nil, list)); err != nil || !cmp.Equal(got, list) {
		t.Errorf("%v, %v", got, err)
	}
	for _, bad := range [][]Disk{{{0, 1}}, {{1, 0}}, {{2, 1}, {1, 1}}, {{1, 1}, {1, 2}}} {
		if got, err := DecodeDisks(AppendDisks(nil, bad)); err == nil {
			t.Errorf("%v is read as %v", bad, got)
		}
	}
	j := join{Disk{4, 1 << 40}, 5}
	if got, err := decodeJoin(j.encode()); err != nil || got != j {
		t.Errorf("%+v, %v", got, err)
	}
}

// TestLogNamesDisks: the named disks follow every change of the log.
func TestLogNamesDisks(t *testing.T) {
	entry := func(index uint64, node ids.Node, disk, before uint64) Entry {
		j := join{Disk{node, disk}, before}
		return Entry{Index: index, Ballot: b1, Kind: KindJoin, Data: j.encode()}
	}
	l := entryLog{base: 1}
	l.put(Entry{Index: 1, Ballot: b1, Kind: KindNoop})
	l.put(entry(2, 2, 20, 0))
	l.put(entry(3, 2, 21, 0)) // void: the log names 20
	l.put(entry(4, 1, 10, 0))
	l.put(entry(5, 2, 22, 20))
	want := func(what string, got disks, want ...Disk) {
		t.Helper()
		if !slices.Equal(got, want) {
			t.Errorf("%s: %v, want %v", what, got, want)
		}
	}
	want("the whole log", l.named, Disk{1, 10}, Disk{2, 22})
	want("up to 1", l.disksAt(1))
	want("up to 3", l.disksAt(3), Disk{2, 20})
	l.compact(2)
	want("after a checkpoint", l.named, Disk{1, 10}, Disk{2, 22})
	want("up to the checkpoint", l.disksAt(2), Disk{2, 20})
	l.truncate(4)
	want("without the last entry", l.named, Disk{1, 10}, Disk{2, 20})
	l.put(Entry{Index: 4, Ballot: b2, Kind: KindNoop})
	want("with another entry in its place", l.named, Disk{2, 20})
	l.put(entry(6, 1, 11, 0))
	l.dropStale(4, b2)
	want("without stale entries", l.named, Disk{2, 20})
}

// TestReplacedDiskDoesNotLead: a candidate learns from the promises that its disk was
// replaced. It must not lead, even with the votes of all others: the lost disk that comes
// back could use a ballot a second time.
func TestReplacedDiskDoesNotLead(t *testing.T) {
	for _, disk := range []uint64{9, 2} {
		n, now := newFollower(Stable{})
		n.startPreVote(now)
		b := n.ballot
		n.Step(now, 3, &PreVoteReply{Ballot: b, Granted: true})
		n.Durable(now, take(n, now).Write)
		j := join{Disk: Disk{2, disk}}
		accepted := AppendAccepted(nil, []Entry{{Index: 1, Ballot: b1, Origin: b1, Kind: KindJoin, Data: j.encode()}})
		if b.Counter <= b1.Counter {
			accepted = AppendAccepted(nil, []Entry{{Index: 1, Ballot: ids.Ballot{Counter: b.Counter, Node: 1}, Origin: b1, Kind: KindJoin, Data: j.encode()}})
		}
		n.Step(now, 1, &Promise{Ballot: b, Accepted: accepted, Disk: 1})
		n.Step(now, 3, &Promise{Ballot: b, Disk: 3, Accepted: AppendAccepted(nil, nil)})
		if want := disk == 2; n.IsLeader() != want {
			t.Errorf("the log names disk %d for n2, which has disk 2: it leads: %v, want %v", disk, n.IsLeader(), want)
		}
	}
}

// TestJoiningFollowerDoesNotCount: the answers of a node without a vote commit nothing,
// confirm no leadership and do not keep a leader in office.
func TestJoiningFollowerDoesNotCount(t *testing.T) {
	for _, joining := range []bool{true, false} {
		n, now := newFollower(Stable{})
		n.startPreVote(now)
		b := n.ballot
		n.Step(now, 3, &PreVoteReply{Ballot: b, Granted: true})
		n.Durable(now, take(n, now).Write)
		n.Step(now, 3, &Promise{Ballot: b, Accepted: AppendAccepted(nil, nil), Disk: 3})
		n.Durable(now, take(n, now).Write)
		round := n.RequestRound()
		take(n, now)
		now += ids.Time(usual.ElectionMin)
		v := Voter{Disk: 11, Joining: joining}
		n.Step(now, 1, &HeartbeatReply{Ballot: b, Round: round, Voter: v})
		n.Step(now, 1, &Accepted{Ballot: b, UpTo: 1, Voter: v})
		if confirmed := n.ConfirmedRound() >= round; confirmed == joining {
			t.Errorf("joining %v: the round is confirmed: %v", joining, confirmed)
		}
		if committed := n.CommitIndex() == 1; committed == joining {
			t.Errorf("joining %v: the entry is committed: %v", joining, committed)
		}
		take(n, now)
		if n.IsLeader() == joining {
			t.Errorf("joining %v: it still leads: %v", joining, n.IsLeader())
		}
	}
}

func TestLeaderKnowsWhetherAllFollowersReadItsFormat(t *testing.T) {
	n, now := newFollower(Stable{})
	n.cfg.Format = 5
	n.startPreVote(now)
	b := n.ballot
	n.Step(now, 3, &PreVoteReply{Ballot: b, Granted: true})
	n.Durable(now, take(n, now).Write)
	n.Step(now, 3, &Promise{Ballot: b, Accepted: AppendAccepted(nil, nil), Disk: 3})

	for _, answer := range []struct {
		from   ids.Node
		format uint64
		want   bool
	}{{3, 5, false}, {1, 4, false}, {1, 5, true}, {1, 6, true}, {3, 4, false}} {
		n.Step(now, answer.from, &HeartbeatReply{Ballot: b, Voter: Voter{Disk: uint64(answer.from), Format: answer.format}})
		if n.AllKnowFormat() != answer.want {
			t.Errorf("after %+v", answer)
		}
	}
}

// TestNewDiskInheritsNothing: what the lost disk of a follower has acknowledged is not on
// the new one.
func TestNewDiskInheritsNothing(t *testing.T) {
	for _, disk := range []uint64{3, 33} {
		n, now := newFollower(Stable{})
		n.startPreVote(now)
		b := n.ballot
		n.Step(now, 3, &PreVoteReply{Ballot: b, Granted: true})
		n.Durable(now, take(n, now).Write)
		n.Step(now, 3, &Promise{Ballot: b, Accepted: AppendAccepted(nil, nil), Disk: 3})
		n.Propose([]byte("a"))
		write := take(n, now).Write
		n.Step(now, 3, &Accepted{Ballot: b, UpTo: 2, Voter: Voter{Disk: 3}})
		n.Step(now, 3, &HeartbeatReply{Ballot: b, Voter: Voter{Disk: disk}})
		n.Durable(now, write) // only now the leader's own disk has the entry
		if committed := n.CommitIndex() == 2; committed != (disk == 3) {
			t.Errorf("disk 3 has acknowledged it, and n3 has disk %d now: it is committed: %v", disk, committed)
		}
	}
}

// TestFoundingTakesTwoRounds: the answers of one round can be from different times, one
// from before the bank began and one from after a disk was lost. A second round with the
// same disks shows that there was a moment without a bank.
func TestFoundingTakesTwoRounds(t *testing.T) {
	for name, second := range map[string]struct {
		disk  uint64 // of n3, which has disk 3 in the first round
		blank bool
		votes bool
	}{
		"the same disks":    {3, true, true},
		"another disk":      {33, true, false},
		"a bank has begun":  {3, false, false},
		"both have changed": {33, false, false},
	} {
		cfg := usual
		cfg.Self, cfg.Nodes, cfg.Disk = 2, []ids.Node{1, 2, 3}, 2
		now := ids.Time(1_000_000_000)
		n := New(cfg, Stable{}, now)
		n.SetLive(now, true)
		answer := func(from ids.Node, disk uint64, blank bool) {
			n.Step(now, from, &MeetReply{Round: n.meeting.round, Disk: disk, Blank: blank})
			n.Durable(now, max(take(n, now).Write, n.durable))
		}
		take(n, now)
		answer(1, 1, true)
		answer(1, 1, true) // twice in one round
		answer(3, 3, true)
		if n.Votes() {
			t.Fatalf("%s: votes after one round", name)
		}
		answer(1, 1, true)
		answer(3, second.disk, second.blank)
		if n.Votes() != second.votes {
			t.Errorf("%s in the second round: it votes: %v, want %v", name, n.Votes(), second.votes)
		}
	}
}

// TestVoteWaitsForItsReason: a node that was let in votes once its own disk knows that it
// was. If all nodes were killed earlier, nobody could let it in again.
func TestVoteWaitsForItsReason(t *testing.T) {
	cfg := usual
	cfg.Self, cfg.Nodes, cfg.Disk = 2, []ids.Node{1, 2, 3}, 22
	now := ids.Time(1_000_000_000)
	n := New(cfg, Stable{}, now)
	n.SetLive(now, true)
	j := join{Disk: Disk{2, 22}}
	n.Step(now, 1, newView(b1, 1, view(b1), Entry{Kind: KindJoin, Origin: b1, Data: j.encode()}))
	first := take(n, now)
	n.Step(now, 1, &Commit{Ballot: b1, CommitIndex: 2})
	out := take(n, now)
	if !slices.ContainsFunc(out.Records, func(r Record) bool { return r.Kind == RecordCommit && r.Commit == 2 && r.Sync }) {
		t.Errorf("recorded %+v, want the commit index, synced", out.Records)
	}
	n.Durable(now, first.Write)
	if n.Votes() {
		t.Error("n2 votes before the commit index is on its disk")
	}
	if n.Durable(now, out.Write); !n.Votes() {
		t.Error("n2 does not vote although it was let in")
	}
}

// TestSlowTransferIsNotOutdated: a leader takes checkpoints faster than a follower can
// receive one. It keeps the one that it is sending, and the log after it.
func TestSlowTransferIsNotOutdated(t *testing.T) {
	c := newCluster(t, 3, 1)
	c.checkpoint, c.pad = 50, 2000
	c.resize(func(b *Config) { b.ChunkBytes = 20 })
	c.live(true, 1, 2)
	c.until("a leader", 5000*ms, func() bool { return c.leader() != 0 })
	for range 5 {
		c.propose(c.leader(), 100)
		c.run(50 * ms)
	}
	c.delay = [2]ids.Duration{80 * ms, 80 * ms} // a transfer takes several checkpoints
	c.live(true, 3)
	taken, before := c.px(1).Checkpointed(), uint64(0)
	for range 400 {
		before = c.px(1).CommitIndex()
		c.propose(1, 10)
		c.run(10 * ms)
	}
	if later := c.px(1).Checkpointed(); later < taken+1000 {
		t.Fatalf("the leader's checkpoint went from %d to %d: the test is not conclusive", taken, later)
	}
	if has := c.px(3).CommitIndex(); has+1000 < before {
		t.Errorf("n3 has %d of %d entries after 4 s under load", has, before)
	}
	c.awaitAgreement(c.all()...)

	// Afterwards the log is compacted again.
	caughtUp := c.px(1).CommitIndex()
	for range 3 {
		c.propose(1, 100)
		c.awaitAgreement(c.all()...)
	}
	if base := c.px(1).log.base; base <= caughtUp {
		t.Errorf("the leader keeps its log from %d, although all had %d three checkpoints ago", base, caughtUp)
	}
}

// TestNewDiskUnderLoad: a node with an empty disk gets a large state and votes, although the
// leader takes several checkpoints meanwhile and its answers are always more than a frame
// behind. It causes no election.
func TestNewDiskUnderLoad(t *testing.T) {
	c := newCluster(t, 3, 1)
	c.checkpoint, c.pad = 1000, 400_000
	c.resize(func(b *Config) { b.ChunkBytes, b.MaxFrameEntries = 10_000, 100 })
	c.live(true, c.all()...)
	c.until("a leader", 5000*ms, func() bool { return c.leader() != 0 })
	leader := c.leader()
	busy := func(d ids.Duration) {
		for range d / (5 * ms) {
			if !c.px(leader).IsLeader() {
				c.fatalf("n%d has lost its leadership", leader)
			}
			c.propose(leader, 50)
			c.run(5 * ms)
		}
	}
	busy(500 * ms)
	c.delay = [2]ids.Duration{25 * ms, 30 * ms}
	lost := c.all()[2]
	c.crash(lost)
	busy(500 * ms)
	c.wipe(lost)
	c.start(lost)
	c.live(true, lost)
	before := c.px(leader).Checkpointed()
	for took := ids.Duration(0); !c.px(lost).Votes(); took += 100 * ms {
		if took > 5000*ms {
			c.fatalf("n%d does not vote after %d ms under load", lost, took/ms)
		}
		busy(100 * ms)
	}
	if taken := c.px(leader).Checkpointed(); taken < before+2000 {
		t.Errorf("the leader's checkpoint went from %d to %d: the test is not conclusive", before, taken)
	}
	c.awaitAgreement(c.all()...)
}

// TestVotesOfReplacedDisksDoNotCount: a candidate whose log has replaced the disk of n1
// does not count a promise of the old one, which can be from long ago.
func TestVotesOfReplacedDisksDoNotCount(t *testing.T) {
	for _, disk := range []uint64{1, 11} {
		n, now := newFollower(Stable{})
		j := join{Disk: Disk{1, 11}}
		n.Step(now, 3, newView(b2, 1, view(b2), Entry{Kind: KindJoin, Origin: b2, Data: j.encode()}))
		n.Durable(now, take(n, now).Write)
		n.startPreVote(now)
		b := n.ballot
		n.Step(now, 1, &PreVoteReply{Ballot: b, Granted: true})
		n.Durable(now, take(n, now).Write)
		n.Step(now, 1, &Promise{Ballot: b, Accepted: AppendAccepted(nil, nil), Disk: disk})
		if want := disk == 11; n.IsLeader() != want {
			t.Errorf("with the promise of disk %d, replaced by 11, n2 leads: %v, want %v", disk, n.IsLeader(), want)
		}
	}
}

// TestAllNodesRestart: when all nodes were killed, the first commit does not wait for an
// election timeout.
func TestAllNodesRestart(t *testing.T) {
	c := newCluster(t, 3, 1)
	c.live(true, c.all()...)
	c.until("a leader", 5000*ms, func() bool { return c.leader() != 0 })
	c.propose(c.leader(), 10)
	c.awaitAgreement(c.all()...)
	for _, id := range c.all() {
		c.crash(id)
	}
	for _, id := range c.all() {
		c.start(id)
	}
	c.live(true, c.all()...)
	took := c.until("a commit", 5000*ms, func() bool {
		l := c.leader()
		return l != 0 && c.px(l).CommitIndex() >= c.px(l).viewLast
	})
	if took >= usual.ElectionMin {
		t.Errorf("after %d ms, want less than an election timeout", took/ms)
	}
}

// TestNewConnectionIsAskedForItsVote: a PREVOTE can be lost because its receiver has not
// started yet. A new connection shows that it has, so it is asked again at once, unless it has
// answered.
func TestNewConnectionIsAskedForItsVote(t *testing.T) {
	n, now := newFollower(Stable{})
	n.startPreVote(now)
	take(n, now)
	n.Step(now, 3, &PreVoteReply{Ballot: n.ballot})
	for from, again := range map[ids.Node]bool{1: true, 3: false} {
		n.PeerReset(now, from)
		asked := slices.ContainsFunc(take(n, now).Sends, func(s Send) bool {
			m, ok := s.Message.(*PreVote)
			return ok && s.To == from && m.Ballot == n.ballot
		})
		if asked != again {
			t.Errorf("n%d is asked again: %v, want %v", from, asked, again)
		}
	}
}

// TestVoterDoesNotAskBack: a node that began to vote with its question still open answers a MEET,
// but asks nothing. Two of them would answer each other without end.
func TestVoterDoesNotAskBack(t *testing.T) {
	n, now := newFollower(Stable{})
	n.meeting.round = 1
	take(n, now)
	n.Step(now, 3, &Meet{Round: 5, Bank: true})
	if sends := take(n, now).Sends; !n.Votes() || len(sends) != 1 {
		t.Errorf("votes: %v; sends %+v, want an answer only", n.Votes(), sends)
	}
}

// TestAfterLoss: a disk that has lost writes keeps its promise, unless it knows nothing to
// be chosen. Then it begins empty: with a promise it would be neither blank nor have a vote,
// and a cluster of such disks could never begin.
func TestAfterLoss(t *testing.T) {
	records := []Record{{Kind: RecordPromise, Ballot: b2}, {Kind: RecordFrame, Ballot: b2, First: 1, Last: 2, ViewFirst: 1, Data: frameOf(view(b2), app("a"))}}
	st, err := Replay(records)
	if err != nil {
		t.Fatal(err)
	}
	if r, ok := AfterLoss(&st); ok {
		t.Errorf("nothing was chosen, and it continues with %+v", r)
	}
	records = append(records, Record{Kind: RecordCommit, Commit: 1})
	if st, err = Replay(records); err != nil {
		t.Fatal(err)
	}
	r, ok := AfterLoss(&st)
	if !ok {
		t.Fatal("one entry is known to be chosen, and the disk begins empty")
	}
	if st, err = Replay(append(records, r)); err != nil || st.Promised != b2 || len(st.Entries) != 1 {
		t.Errorf("%v, promised %s with %d entries, want %s with 1", err, st.Promised, len(st.Entries), b2)
	}
}

// TestSlowDisksKeepTheirLeader: under load followers answer only when their disks have
// finished. If that takes longer than the election timeout, the leader still hears them.
func TestSlowDisksKeepTheirLeader(t *testing.T) {
	c := newCluster(t, 3, 1)
	c.live(true, c.all()...)
	c.until("a leader", 5000*ms, func() bool { return c.leader() != 0 })
	leader := c.leader()
	c.awaitAgreement(c.all()...)
	c.disk = [2]ids.Duration{600 * ms, 700 * ms}
	for range 500 {
		if !c.px(leader).IsLeader() {
			t.Fatalf("n%d has lost its leadership", leader)
		}
		c.propose(leader, 1)
		c.run(10 * ms)
	}
	if c.px(leader).CommitIndex() < 5 { // these disks write one batch at a time
		t.Errorf("only %d entries are committed", c.px(leader).CommitIndex())
	}
	// However long the disk has been busy, a few of its writes are the measure for one that hangs.
	c.node(leader).hung = true
	c.until("the leader to step down", (slowWriteFactor+1)*c.disk[1], func() bool { return !c.px(leader).IsLeader() })
}

// A node ignores answers while the reason for its vote is being written. Two such nodes must not
// answer each MEET with another one (simulator seed 217887).
func TestJoiningNodeAsksBackOnce(t *testing.T) {
	now, cfg := ids.Time(1_000_000_000), usual
	cfg.Self, cfg.Nodes, cfg.Disk, cfg.Rand = 2, []ids.Node{1, 2, 3}, 2, rand.New(rand.NewPCG(1, 2))
	n := New(cfg, Stable{}, now)
	n.SetLive(now, true)
	take(n, now)
	for range 2 {
		for i, want := range []int{2, 1, 1} {
			n.Step(now, 3, &Meet{Round: 5})
			if sends := take(n, now).Sends; len(sends) != want {
				t.Errorf("MEET %d of a connection causes %d messages, want %d", i+1, len(sends), want)
			}
		}
		n.PeerReset(now, 3)
	}
}
