package paxos

import (
	"math"

	"paxbank/server/ids"
)

// Propose appends an entry to the log and returns its index. A Flush sends it together
// with all other new proposals, see Config.BatchDelay. It copies data.
// REQUIRES: IsLeader.
func (n *Node) Propose(data []byte) uint64 {
	if n.role != roleLeader {
		panic(ids.Violated("only a leader proposes", n.LastIndex()+1, "n%d does not lead", n.self))
	}
	if cap(n.staged)-len(n.staged) < len(data) {
		n.staged = make([]byte, 0, len(data)+min(2*cap(n.staged), n.cfg.MaxFrameBytes))
	}
	n.staged = append(n.staged, data...)
	data = n.staged[len(n.staged)-len(data):]
	index := n.log.end() + 1
	n.log.put(Entry{Index: index, Ballot: n.ballot, Origin: n.ballot, Kind: KindApp, Data: data})
	return index
}

// RequestRound returns the number of a leadership round that starts after this
// call: with the next Flush, or once the current round is confirmed. Numbers are
// valid within one leadership. On a node that does not lead, the number returned is
// never confirmed.
func (n *Node) RequestRound() uint64 {
	if n.role != roleLeader {
		return math.MaxUint64
	}
	if n.quorum == 1 {
		n.round++
		n.confirmedRound, n.requestedRound = n.round, n.round
		return n.round
	}
	n.requestedRound = n.round + 1
	return n.requestedRound
}

// ConfirmedRound is the highest round that a quorum has confirmed.
func (n *Node) ConfirmedRound() uint64 { return n.confirmedRound }

func (n *Node) flushLeader(now ids.Time) {
	batching := n.batching(now)
	if !batching && n.requestedRound > n.round && (n.confirmedRound >= n.round || n.mayFrame()) {
		n.round = n.requestedRound
	}
	n.replaceUnresponsive(now)
	if !batching {
		n.frame(now)
	}
	// The next ACCEPT carries the commit index if there is one soon. No caller waits
	// for it, and a COMMIT of its own wakes two processes.
	due, pending := n.cfg.CommitNotifyDelay == 0 || n.notifyAt != 0 && now >= n.notifyAt, false
	for _, p := range n.peers {
		switch {
		case n.silent(now, p): // it gets heartbeats from tickLeader
			p.sendAt = 0
		case p.deferred && n.postpone(now, p):
		case p.sentRound < n.round && n.confirmedRound < n.round:
			n.sendHeartbeat(now, p)
		case p.notified < n.commit && due:
			p.notified = n.commit
			n.send(p.id, &Commit{Ballot: n.ballot, CommitIndex: n.commit}, 0)
		case p.notified < n.commit:
			pending = true
		}
	}
	switch {
	case !pending:
		n.notifyAt = 0
	case n.notifyAt == 0:
		n.notifyAt = now + ids.Time(n.cfg.CommitNotifyDelay)
	}
}

// batching reports whether new proposals and leadership rounds wait for the entries in
// flight. A round costs about the same however much it carries, and a second one would
// mostly queue behind the first at the disks.
func (n *Node) batching(now ids.Time) bool {
	waiting := n.mayFrame() || n.requestedRound > n.round
	if waiting && n.viewLast <= n.commit && n.commit < n.framed {
		if n.batchUntil == 0 {
			n.batchUntil = now + ids.Time(n.cfg.BatchDelay)
		}
		if now < n.batchUntil {
			return true
		}
	}
	n.batchUntil = 0
	return false
}

// mayFrame reports whether there are proposals that can be recorded now. The leader
// treats its own disk like a follower: at most MaxInFlight entries wait for it, so
// that a slow disk does not fill the memory. The NEW-VIEW is recorded at once, because
// it replaces entries that this node accepted before: if the leadership ended with a
// part of it unrecorded, they would be gone from memory and missing in a PROMISE.
func (n *Node) mayFrame() bool {
	return n.framed < n.log.end() && (n.framed < n.viewLast || n.framed < n.accepted.durable+n.cfg.MaxInFlight)
}

// frame records new proposals and sends them to the followers at the same time: the
// leader's disk is one acceptor's among others.
func (n *Node) frame(now ids.Time) {
	for n.mayFrame() {
		first := n.framed + 1
		m, last := n.makeAccept(first, n.log.end())
		n.record(Record{
			Kind: RecordFrame, Ballot: n.ballot, First: first, Last: last,
			ViewFirst: n.accepted.first, NewView: m.NewView, Data: m.Entries,
		})
		aliasData(n.log.slice(first, last), m.Entries)
		if m.NewView {
			n.addView(n.ballot, n.accepted.first, n.log.slice(first, last))
		}
		n.framed = last
		n.keepFrame(first, last, m.Entries)
		n.extendAcceptedTo(last)
		for _, p := range n.peers {
			due := p.next == first && n.maySend(now, p) && (!p.deferred || m.NewView)
			if due && last-first < n.frameEntries(p) {
				n.sendAccept(now, p, m, last)
			} else if due {
				n.sendEntries(now, p) // in smaller frames
			}
		}
	}
	if n.framed == n.log.end() {
		n.staged = n.staged[:0]
	}
}

// makeAccept returns one Accept with the entries from first on, up to last or to
// the limits of a frame. A NEW-VIEW that is sent again keeps its flag.
func (n *Node) makeAccept(first, last uint64) (*Accept, uint64) {
	m := &Accept{
		Ballot: n.ballot, FirstIndex: first, ViewFirst: n.accepted.first,
		CommitIndex: n.commit, Round: n.round,
	}
	if m.NewView = first <= n.viewLast; m.NewView {
		last = min(last, n.viewLast)
	}
	m.Entries, last = n.encode(first, last)
	return m, last
}

// encode encodes the entries from first to last, or as many as a frame may have.
// REQUIRES: all of them are stored.
func (n *Node) encode(first, last uint64) ([]byte, uint64) {
	for _, f := range n.recent {
		if f.first == first && f.last <= last {
			return f.entries, f.last
		}
	}
	last = min(last, first+n.cfg.MaxFrameEntries-1)
	list := n.log.slice(first, last)
	size := 10
	for i := range list {
		size += entrySize(&list[i])
		if size > n.cfg.MaxFrameBytes && i > 0 {
			list, last = list[:i], first+uint64(i)-1
			break
		}
	}
	return AppendEntries(make([]byte, 0, encodedSize(list)), list), last
}

func (n *Node) sendAccept(now ids.Time, p *peer, m *Accept, last uint64) {
	n.send(p.id, m, 0)
	if p.timedIndex == 0 {
		p.timedIndex, p.timedAt = last, now
	}
	p.next, p.sentAt = last+1, now
	p.notified, p.sentRound = m.CommitIndex, m.Round
}

func (n *Node) sendHeartbeat(now ids.Time, p *peer) {
	n.send(p.id, &Heartbeat{
		Ballot: n.ballot, CommitIndex: n.commit, Round: n.round, Sent: p.next - 1, ViewFirst: n.accepted.first,
	}, 0)
	p.sentAt, p.beatAt, p.notified, p.sentRound = now, now, n.commit, n.round
}

// reply contains the common fields of Accepted and HeartbeatReply.
type reply struct {
	ballot ids.Ballot
	upTo   uint64
	commit uint64
	round  uint64
	gap    bool
	voter  Voter
}

func (n *Node) onReply(now ids.Time, p *peer, r reply) {
	if n.role != roleLeader || r.ballot != n.ballot {
		return
	}
	if r.upTo > n.framed || r.round > n.round {
		n.malformed++
		return
	}
	if p.disk != 0 && p.disk != r.voter.Disk {
		// The node has started with another disk, which has nothing of what the old one
		// has acknowledged.
		p.progress = progress{
			sentAt: p.sentAt, next: n.accepted.first, match: n.accepted.first - 1, sentRound: p.sentRound,
			deferred: p.deferred, reset: true,
		}
	}
	p.disk, p.joining, p.before = r.voter.Disk, r.voter.Joining, r.voter.Before
	p.format = r.voter.Format
	// Below the view no range is acknowledged.
	upTo := max(r.upTo, n.accepted.first-1)
	wasAway := p.reset || n.silent(now, p)
	p.heardAt = now
	// The commit index may decrease: after a crash of the machine its last record
	// can be missing.
	p.known, p.commit = true, r.commit
	if r.round > p.round && !p.joining {
		p.round = r.round
		n.confirmedRound = max(n.confirmedRound, n.quorumOf(n.round, func(p *peer) uint64 { return p.round }))
	}
	if upTo > p.match {
		p.match = upTo
		n.maybeCommit(now)
	}
	p.next = max(p.next, upTo+1)
	// A report of an earlier gap has been overtaken. Repairing that again would cause more such reports.
	newGap := p.gapAt == 0 || upTo > p.gapEnd
	due := newGap || now >= p.gapAt+p.gap.delay(gapRetry, &p.window)
	rewound := p.reset || r.gap && due
	if p.timedIndex != 0 && upTo >= p.timedIndex {
		p.window.answered(ids.Duration(now - p.timedAt))
		p.recordLatency(now)
	}
	if wasAway && n.framed-upTo > burstEntries {
		p.window.startSlowly()
	}
	if newGap {
		p.gap = retry{}
	} else if rewound {
		p.gap.repeat()
	}
	if rewound {
		p.next, p.reset, p.timedIndex = upTo+1, false, 0
		p.gapEnd, p.gapAt = upTo, now
	}
	n.repair(now, p)
	if p.joining {
		n.admit(now, p)
	}
	n.promoteIfFaster(now, p)
	// A deferred follower that only lacks new entries gets them after ThriftyDelay.
	if !p.deferred || rewound || p.backlog || p.next <= n.viewLast {
		n.sendEntries(now, p)
	}
}

// AllKnowFormat reports whether every follower has told this leader that it reads Config.Format. During an upgrade node
// by node, some do not.
func (n *Node) AllKnowFormat() bool {
	for _, p := range n.peers {
		if p.format < n.cfg.Format {
			return false
		}
	}
	return true
}

// leadsUntil returns when this leader has to step down, unless it hears from a quorum
// and its disk finishes a write before. Without its disk it could lead only as long as
// the others keep up, while entries that it has not written itself pile up.
func (n *Node) leadsUntil() ids.Time {
	limit := ids.Time(math.MaxInt64)
	if len(n.peers) > 0 {
		limit = n.quorumHeard() + n.backedOff(n.cfg.ElectionMin)
	}
	if n.writeSince != 0 {
		limit = min(limit, n.writeSince+n.writeTimeout())
	}
	return limit
}

// diskHangs reports whether the disk has not finished a write for so long that a leader
// would step down. Such a node starts no election, because it could not write its own
// promise.
func (n *Node) diskHangs(now ids.Time) bool {
	return n.writeSince != 0 && now-n.writeSince >= n.writeTimeout()
}

// heartbeatAt returns when a follower is sent the next heartbeat: when it was sent nothing
// else for the interval, or has not answered for so long. Its answers to ACCEPT wait for its
// disk, and a slow disk must not look like a lost connection.
func (n *Node) heartbeatAt(p *peer) ids.Time {
	return min(p.sentAt, max(p.heardAt, p.beatAt)) + ids.Time(n.cfg.HeartbeatEvery)
}

func (n *Node) tickLeader(now ids.Time) {
	limit := n.leadsUntil()
	switch {
	case now < limit:
		n.graceEnd = 0
	case n.graceEnd == 0 && now > limit+ids.Time(n.cfg.ElectionMin/2):
		// This node was not scheduled in time. Answers may be waiting to be
		// processed.
		n.graceEnd = now + ids.Time(n.cfg.HeartbeatEvery)
	case now >= n.graceEnd:
		if n.diskHangs(now) {
			n.diskHung, n.out.Hung = true, ids.Duration(now-n.writeSince)
		}
		n.becomeFollower(now)
		n.heardQuorum = false
		return
	}
	for _, p := range n.peers {
		if now >= n.heartbeatAt(p) {
			n.sendHeartbeat(now, p)
		}
	}
}
