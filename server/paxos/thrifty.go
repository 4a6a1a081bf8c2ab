package paxos

import "paxbank/server/ids"

// A leader needs the answers of a quorum, not of all followers. It sends new entries,
// and requests to confirm its leadership, only to as many active followers as make a
// quorum with it. The other followers are deferred: they are sent the same a little
// later, many entries in one message, which saves a third of the work in a cluster of
// three. An active follower that fails or is slow is replaced by a deferred one.

// encodedFrame is the AppendEntries of the entries from first to last.
type encodedFrame struct {
	first, last uint64
	entries     []byte
}

// keepFrame keeps a new frame for the deferred followers, so that it is encoded once. Small
// frames are better joined.
func (n *Node) keepFrame(first, last uint64, entries []byte) {
	if len(entries) >= minKeptFrame {
		copy(n.recent[1:], n.recent[:])
		n.recent[0] = encodedFrame{first, last, entries}
	}
}

// postpone reports whether a deferred follower is sent nothing yet. Once it has
// lacked something for ThriftyDelay, postpone sends it all of that in one message.
// So an active follower that does not answer delays a round by at most
// ThriftyDelay.
func (n *Node) postpone(now ids.Time, p *peer) bool {
	lacks := p.next <= n.framed && n.maySend(now, p) || n.confirmedRound < n.round && p.sentRound < n.round
	switch {
	case !lacks:
		p.sendAt = 0
		return false
	case p.sendAt == 0:
		p.sendAt = now + ids.Time(n.cfg.ThriftyDelay)
		return true
	case now < p.sendAt:
		return true
	}
	p.sendAt = 0
	n.sendEntries(now, p)
	return false
}

// useful reports whether a follower can be one of those that a quorum needs.
func (n *Node) useful(now ids.Time, p *peer) bool {
	return n.state(now, p) == stateReplicating && n.counts(p)
}

// replaceUnresponsive replaces active followers that are not useful by deferred ones
// that are.
func (n *Node) replaceUnresponsive(now ids.Time) {
	for _, p := range n.peers {
		if p.deferred || n.useful(now, p) {
			continue
		}
		for _, q := range n.peers {
			if q.deferred && n.useful(now, q) {
				n.replaceActive(now, p, q)
				break
			}
		}
	}
}

// recordLatency updates how long a follower takes to answer an ACCEPT.
func (p *peer) recordLatency(now ids.Time) {
	took := ids.Duration(now - p.timedAt)
	if p.latency != 0 {
		took = (3*p.latency + took) / 4
	}
	p.timedIndex, p.latency = 0, took
}

// promoteIfFaster makes a deferred follower active in place of one that has
// acknowledged less although it was asked earlier, or that takes clearly longer to
// answer.
func (n *Node) promoteIfFaster(now ids.Time, p *peer) {
	if !p.deferred || !n.counts(p) {
		return
	}
	for _, q := range n.peers {
		if !q.deferred && (q.match < p.match || q.match == p.match && q.round < p.round ||
			p.latency != 0 && q.latency > 2*p.latency+latencyTolerance) {
			n.replaceActive(now, q, p)
			return
		}
	}
}

// replaceActive makes a deferred follower active in place of another.
func (n *Node) replaceActive(now ids.Time, active, deferred *peer) {
	active.deferred, deferred.deferred, deferred.sendAt = true, false, 0
	n.sendEntries(now, deferred)
}

// sendToDeferred sends deferred followers the entries up to an index before the log
// drops them. Otherwise they would need the checkpoint.
func (n *Node) sendToDeferred(now ids.Time, index uint64) {
	for _, p := range n.peers {
		if p.deferred && p.next <= index {
			n.sendEntries(now, p)
		}
	}
}
