package paxos

import "paxbank/server/ids"

// An election needs two syncs in sequence and two round trips, which no fixed timeout allows
// for on every machine. So its timeouts double with every ballot that comes to nothing, and
// are short again once a leader has something chosen. A working leader needs no more time on
// slow disks, because the answers to its heartbeats wait for no write.

// backoff is the state of an election that takes long.
type backoff struct {
	doublings  uint
	undecided  bool     // nothing is known to be chosen at the promised ballot
	promisedAt ids.Time // if undecided
}

// backedOff returns a timeout of elections as it is now.
func (n *Node) backedOff(timeout ids.Duration) ids.Time {
	return ids.Time(timeout << n.backoff.doublings)
}

// backOff doubles the timeouts, and reports whether they were still below their bound.
func (n *Node) backOff() bool {
	if n.backedOff(2*n.cfg.ElectionMin) > ids.Time(maxBackoff) {
		return false
	}
	n.backoff.doublings++
	return true
}

// beginBallot is called when this node promises a new ballot.
func (n *Node) beginBallot(now ids.Time) {
	b := &n.backoff
	// Two candidates that start together are no sign of a slow machine.
	timedOut := now-b.promisedAt >= n.backedOff(n.cfg.ElectionMin/2)
	if b.undecided && timedOut {
		n.backOff()
	}
	b.undecided, b.promisedAt = true, now
}

// promiseWritten is called when this node's promise is on disk. If that was slow, the other
// disks probably are too, and no ballots have to fail to find it out.
func (n *Node) promiseWritten(now ids.Time) {
	took := now - n.backoff.promisedAt
	slow := slowWriteFactor*took > ids.Time(n.cfg.ElectionMin)
	if !n.backoff.undecided || !slow {
		return
	}
	for n.backedOff(n.cfg.ElectionMin) < slowWriteFactor*took {
		if !n.backOff() {
			break
		}
	}
	n.electionDeadline = now + n.backedOff(n.electionTimeout)
}

// endBackoff makes the timeouts short again if the election has succeeded.
func (n *Node) endBackoff(now ids.Time) {
	decided := n.accepted.known && n.commit >= n.accepted.first
	if n.role == roleLeader {
		decided = n.commit >= n.viewLast
	}
	if !decided {
		return
	}
	if n.backoff.doublings > 0 {
		n.electionDeadline = min(n.electionDeadline, now+ids.Time(n.electionTimeout))
	}
	n.backoff = backoff{}
}

// writeTimeout returns after how long a write counts as hung: when it takes much longer than
// the recent ones, and than an election.
func (n *Node) writeTimeout() ids.Time {
	return max(n.backedOff(2*n.cfg.ElectionMin), slowWriteFactor*n.slowWrite)
}

// timeWrite is called when a write is on disk. A slow one is forgotten only over several
// quick ones, since not every write is synced.
func (n *Node) timeWrite(now ids.Time) {
	if n.writeSince == 0 {
		return
	}
	took := min(now-n.writeSince, n.writeTimeout(), ids.Time(maxBackoff))
	n.slowWrite = max(took, n.slowWrite-n.slowWrite/8)
}
