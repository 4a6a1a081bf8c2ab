package paxos

import (
	"slices"

	"paxbank/server/ids"
)

// A node that is not sure of its disk does not vote until the others have let it in.
//
// A majority that has accepted an entry shares a node with every later majority. This
// is worth nothing once that node has lost its disk and votes again: what n1 and n2
// knew, n2 and n3 have never heard of. Copying the log to the new disk first does not
// help, because promises of the lost disk can still be on their way to a candidate.
//
// So every disk has a number, and the log names the disk that votes for a node. A node
// votes if the chosen log on its own disk names its disk, or names none for it and the
// disk is a founder: it was there when the bank began. Otherwise the node is joining. It
// stores what leaders send, but it promises nothing, never campaigns, and no leader
// counts its answers. Once it has caught up, the leader proposes JOIN, which replaces the
// node's disk. A majority of the others has to accept it, and with it everything before.
// Leaders and candidates leave out the votes of disks that their log has replaced. So a later
// majority with either disk of the node shares another node with those that have
// accepted the JOIN, and that one invalidates the votes of the old disk.

// met is what a joining node knows of another one.
type met struct {
	round  uint64 // the last round that it has answered
	disk   uint64
	blank  bool
	ballot uint64 // counter of its promise
	at     ids.Time
	// askedBack: its MEET was answered with one of this node.
	askedBack bool
}

// meeting is the state of a joining node that asks the others whether there is a bank.
type meeting struct {
	round uint64 // 0: not begun
	at    ids.Time
	every ids.Duration
	blank disks // the other nodes' disks in the last complete round, if all were blank
}

// Joining describes a node that does not vote.
type Joining struct {
	// Blank: nothing was ever promised, accepted or chosen on its disk.
	Blank bool
	// Bank: another node of the cluster has a disk that is not blank.
	Bank bool
	// AcceptsLoss: the bank is to go on from this disk (Config.AcceptLoss).
	AcceptsLoss bool
	// Silent are the nodes that have not answered lately.
	Silent []ids.Node
}

// Joining reports whether this node does not vote, and what it knows of the others.
func (n *Node) Joining() (j Joining, joining bool) {
	if n.Votes() {
		return Joining{}, false
	}
	j.Blank, j.AcceptsLoss = n.blank() || n.commit < n.begin, n.acceptsLoss
	for _, p := range n.peers {
		if p.met.at == 0 || n.meeting.at-p.met.at > ids.Time(3*maxMeetInterval) {
			j.Silent = append(j.Silent, p.id)
		} else if !p.met.blank {
			j.Bank = true
		}
	}
	return j, true
}

// Votes reports whether this node votes, and not only for others (acceptloss.go).
func (n *Node) Votes() bool { return n.votes && n.commit >= n.begin && n.beginWrite <= n.durable }

// blank reports whether nothing would be lost with this disk: it has accepted and learned
// nothing, and nobody relies on its promise. That of a disk without a vote is only the
// ballot of a leader that it has heard. A disk from which the bank is to go on is never blank:
// the others must not begin without it.
func (n *Node) blank() bool {
	return !n.acceptsLoss && n.empty() && (n.promised.IsZero() || n.founders.of(n.self) != n.cfg.Disk)
}

// mayVote reports whether this disk has a vote by the chosen log.
func (n *Node) mayVote() bool {
	switch {
	case n.acceptsLoss:
		return false
	case n.commit < n.begin: // the log up to here names disks that were lost later
		return n.founders.of(n.self) == n.cfg.Disk
	}
	switch n.log.disksAt(n.commit).of(n.self) {
	case 0:
		return n.founders.of(n.self) == n.cfg.Disk
	case n.cfg.Disk:
		return true
	}
	return false
}

// reviewVote is called when mayVote can have changed. A node begins to vote when the
// reason for it is on disk: if all nodes were killed after its first vote and it had
// forgotten why it votes, nobody could let it in.
func (n *Node) reviewVote() {
	switch may := n.mayVote(); {
	case !may:
		n.votes, n.voteWrite = false, 0
	case !n.votes && n.voteWrite == 0:
		n.voteWrite = n.recordReason()
	}
}

// recordReason records the commit index because of which this node votes.
func (n *Node) recordReason() (write uint64) {
	n.record(Record{Kind: RecordCommit, Commit: n.commit, Sync: true})
	n.commitRecorded, n.commitDue = n.commit, 0
	return n.lastWrite()
}

// beginVoting is called when the reason for this node's vote is on disk.
func (n *Node) beginVoting(now ids.Time) {
	n.votes, n.voteWrite, n.meeting = true, 0, meeting{}
	if n.live && n.role == roleFollower && n.leader == 0 {
		n.startFirstTimer(now)
	}
}

// found makes this disk a founder.
func (n *Node) found(founders disks) {
	n.founders = founders
	n.record(Record{Kind: RecordFounders, Commit: n.begin, Data: AppendDisks(nil, founders)})
	n.reviewVote()
}

// tickJoining asks the other nodes whether there is a bank, and whether they are there.
func (n *Node) tickJoining(now ids.Time) {
	m := &n.meeting
	switch {
	case n.Votes() || n.voteWrite != 0:
	case len(n.peers) == 0:
		n.found(disks{{n.self, n.cfg.Disk}})
	case m.round == 0:
		// An answer to an earlier process must not count as one to this one.
		m.round = n.cfg.Rand.Uint64()>>1 + 1
		n.sendMeet(now, minMeetInterval)
	case now >= m.at+ids.Time(m.every):
		n.sendMeet(now, min(2*m.every, maxMeetInterval))
	}
}

func (n *Node) sendMeet(now ids.Time, every ids.Duration) {
	n.meeting.at, n.meeting.every = now, every
	for _, p := range n.peers {
		n.send(p.id, n.meet(), 0)
	}
}

func (n *Node) meet() *Meet { return &Meet{Round: n.meeting.round, Bank: !n.empty()} }

func (n *Node) onMeet(p *peer, m *Meet) {
	r := &MeetReply{Round: m.Round, Disk: n.cfg.Disk, Blank: n.blank(), Ballot: n.promised}
	// A disk that is about to vote answers once it does. If it passed for a lost one meanwhile,
	// another node could accept the loss and begin a generation without it.
	if n.votes || n.voteWrite != 0 {
		r.Founders, r.Begin = AppendDisks(nil, n.founders), n.begin
	}
	n.send(p.id, r, n.voteWrite)
	// Once for a connection: otherwise two nodes could answer each other without end.
	if !n.Votes() && n.meeting.round != 0 && p.met.at == 0 && !p.met.askedBack {
		p.met.askedBack = true
		n.send(p.id, n.meet(), 0) // it has just started, so it can answer now
	}
}

func (n *Node) onMeetReply(now ids.Time, p *peer, m *MeetReply) {
	if n.Votes() || n.voteWrite != 0 || m.Round != n.meeting.round {
		return
	}
	founders, err := DecodeDisks(m.Founders)
	if len(m.Founders) > 0 && err != nil || m.Disk == 0 {
		n.malformed++
		return
	}
	p.met = met{round: m.Round, disk: m.Disk, blank: m.Blank, ballot: m.Ballot.Counter, at: now}
	if n.acceptsLoss && (!m.Blank || len(founders) > 0) { // it votes, so its disk is not lost
		n.refuseLoss(p.id)
		return
	}
	n.followBallots(m.Ballot.Node)
	if disks(founders).of(n.self) == n.cfg.Disk {
		n.foundLate(founders, m)
		return
	}
	n.endRound(now)
}

// followBallots: a new disk knows no ballot that others could be compared with, so it begins
// with what a majority names. See implausible. One that has something stays in its generation.
func (n *Node) followBallots(from ids.Node) {
	n.ranks = append(n.ranks[:0], 0)
	for _, p := range n.peers {
		n.ranks = append(n.ranks, p.met.ballot)
	}
	base := ids.Ballot{Counter: n.highestOfQuorum(), Node: from}
	if base.Counter <= n.highestSeen.Counter || generation(base) != generation(n.Ballot()) && !n.empty() {
		return
	}
	n.highestSeen = base
	if n.votes && generation(base) > generation(n.promised) {
		// The bank that it has helped to found was given up before it had anything.
		n.founders, n.begin, n.votes = nil, 0, false
		n.record(Record{Kind: RecordFounders, Data: AppendDisks(nil, nil)})
	}
}

// foundLate makes this disk a founder, because it was there when the others began.
func (n *Node) foundLate(founders disks, m *MeetReply) {
	if generation(m.Ballot) > generation(n.promised) {
		if !n.empty() {
			return // it has something of an earlier generation
		}
		n.persistPromise(m.Ballot)
	} else if n.votes {
		return
	}
	n.begin = m.Begin
	n.found(founders)
}

// endRound ends a round once all other nodes have answered. If all disks are blank in
// two rounds, the second begun after the first was complete, and are the same disks in
// both, then there was a moment at which no bank existed, and this disk is a founder. One
// round is not enough: one node can have answered before the bank began, and another after
// it has lost its disk. And so can two of three nodes, hence all have to answer.
func (n *Node) endRound(now ids.Time) {
	var others disks
	for _, p := range n.peers {
		if p.met.round != n.meeting.round {
			return
		}
		if p.met.blank {
			others = append(others, Disk{p.id, p.met.disk})
		}
	}
	n.meeting.round++
	if len(others) < len(n.peers) || !n.blank() && !n.acceptsLoss {
		n.meeting.blank = nil
		return
	}
	if slices.Equal(others, n.meeting.blank) {
		founders := others.with(Disk{n.self, n.cfg.Disk})
		if n.acceptsLoss {
			n.goOn(now, founders)
		} else {
			n.found(founders)
		}
		return
	}
	n.meeting.blank = others
	n.sendMeet(now, minMeetInterval)
}

// admit proposes to let a joining node in, once it keeps up. before is the disk that the
// node's own chosen log names, not that of this log: otherwise a JOIN could follow another
// one that is not chosen yet.
func (n *Node) admit(now ids.Time, p *peer) {
	named := n.log.named.of(p.id)
	if !n.keepsUp(now, p) || named != p.before || named == p.disk {
		return
	}
	j := join{Disk: Disk{p.id, p.disk}, before: p.before}
	n.log.put(Entry{Index: n.log.end() + 1, Ballot: n.ballot, Origin: n.ballot, Kind: KindJoin, Data: j.encode()})
}

// keepsUp reports whether a joining node lacks less than a frame, or has reached within an
// election timeout what was chosen at its beginning. Under load its answers are always more
// than a frame behind.
func (n *Node) keepsUp(now ids.Time, p *peer) bool {
	reached, took := p.commit >= p.goal, now-p.goalAt
	if reached {
		p.goal, p.goalAt = n.commit, now
	}
	return reached && took < ids.Time(n.cfg.ElectionMin) || p.commit+n.cfg.MaxFrameEntries >= n.commit
}

// counts reports whether a leader counts the answers of a follower.
func (n *Node) counts(p *peer) bool { return !p.joining && n.log.named.counts(p.id, p.disk) }

// electedBy reports whether those that have promised are a quorum by the merged log, of
// which tail is the part above the commit index. This node itself needs a vote, too:
// otherwise it could use a ballot again that its lost disk has used.
func (n *Node) electedBy(tail []Entry) bool {
	named := n.log.disksAt(n.commit)
	for i := range tail {
		if tail[i].Kind == KindJoin {
			named = named.after(&tail[i])
		}
	}
	return named.counts(n.self, n.cfg.Disk) &&
		n.count(func(p *peer) bool { return p.vote.promised && named.counts(p.id, p.vote.disk) }) >= n.quorum
}
