package paxos

import "paxbank/server/ids"

// progress is what a leader knows of a follower. It is reset when a leadership
// begins. The follower's state is derived from it.
type progress struct {
	disk      uint64 // its disk; 0: not known
	format    uint64 // its Config.Format; 0: not known
	joining   bool   // it has no vote
	before    uint64 // of a joining one: the disk that its own chosen log names
	goal      uint64 // of a joining one: the commit index that it has to reach, and since when
	goalAt    ids.Time
	known     bool     // commit was reported during this leadership
	commit    uint64   // the follower's commit index, as last reported
	heardAt   ids.Time // last answer
	sentAt    ids.Time // last message that requires an answer
	beatAt    ids.Time // last heartbeat
	next      uint64   // next index to send
	match     uint64   // highest index that it has accepted and has on disk
	notified  uint64   // last commit index sent to it
	round     uint64   // highest round that it has confirmed
	sentRound uint64   // highest round that it was asked to confirm
	backlog   bool     // not all recorded entries could be sent
	reset     bool     // its connection broke: resume from its next answer
	window    window

	// Thrifty sending (thrifty.go).
	deferred   bool     // a quorum exists without it, so it is sent entries later
	sendAt     ids.Time // when it is sent what it lacks; 0: it lacks nothing
	timedIndex uint64   // last index of the ACCEPT whose answer is timed; 0: none
	timedAt    ids.Time
	latency    ids.Duration // smoothed time that it takes to answer; 0: unknown

	// Repairs in progress (catchup.go, checkpoint.go), so that none is repeated too
	// soon.
	gapEnd   uint64 // the last gap repaired, and when
	gapAt    ids.Time
	gap      retry
	catchUp  catchUp
	transfer transfer
}

// followerState is how a leader treats a follower.
type followerState uint8

const (
	// stateProbing: the follower has been silent for an election timeout, or its
	// connection broke. Its next answer, to a heartbeat, determines where to resume.
	stateProbing followerState = iota
	// stateReplicating: the follower answers, and is sent new entries as they are
	// proposed, up to MaxInFlight ahead of its acknowledgements.
	stateReplicating
	// stateCheckpoint: the follower lacks entries that the log no longer has. It is
	// sent the checkpoint first.
	stateCheckpoint
)

func (s followerState) String() string {
	return [...]string{"probing", "replicating", "checkpoint"}[s]
}

// state derives a follower's state from its progress. It is not stored, because it
// could then contradict next and match.
func (n *Node) state(now ids.Time, p *peer) followerState {
	switch {
	case n.needsCheckpoint(p):
		return stateCheckpoint
	case n.silent(now, p) || p.reset:
		return stateProbing
	}
	return stateReplicating
}

// silent reports whether a follower has not answered for an election timeout. It is
// sent heartbeats only.
func (n *Node) silent(now ids.Time, p *peer) bool {
	return now-p.heardAt >= ids.Time(n.cfg.ElectionMin)
}

// needsCheckpoint reports whether a follower lacks entries that the log no longer
// has.
func (n *Node) needsCheckpoint(p *peer) bool {
	base := n.log.base - 1
	return p.next <= base || p.known && p.commit < base && p.commit+1 < n.accepted.first
}

// maySend reports whether a follower can be sent entries from p.next on. After a
// broken connection it can: it reports a gap if it is missing earlier ones.
func (n *Node) maySend(now ids.Time, p *peer) bool {
	return !n.silent(now, p) && !n.needsCheckpoint(p) && p.next < p.match+1+n.entriesInFlight(p)
}

// sendEntries sends a follower all recorded entries that it was not sent yet, as
// far as maySend permits.
func (n *Node) sendEntries(now ids.Time, p *peer) {
	for p.next <= n.framed && n.maySend(now, p) {
		m, last := n.makeAccept(p.next, min(n.framed, p.next+n.frameEntries(p)-1))
		n.sendAccept(now, p, m, last)
	}
	p.backlog = p.next <= n.framed
}
