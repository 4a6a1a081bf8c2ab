package paxos

import "paxbank/server/ids"

// repair sends a follower the chosen entries that it lacks below the leader's view,
// or the checkpoint, if its last answer showed that it needs them. It is called on
// every answer, so the same request is repeated only after a delay.
func (n *Node) repair(now ids.Time, p *peer) {
	if !p.known {
		return
	}
	if n.needsCheckpoint(p) {
		n.repairByCheckpoint(now, p)
		return
	}
	p.transfer = transfer{}
	if p.commit+1 < n.accepted.first {
		n.repairByCatchUp(now, p)
	}
}

// catchUp is the state of sending a follower chosen entries.
type catchUp struct {
	from  uint64   // what it lacked at its last progress
	next  uint64   // next index to send
	at    ids.Time // last progress, or when it began again
	retry retry
}

// repairByCatchUp sends a follower the entries up to the leader's view, at most a window
// ahead of its answers.
func (n *Node) repairByCatchUp(now ids.Time, p *peer) {
	c, from := &p.catchUp, p.commit+1
	if c.from == 0 && n.accepted.first-from > burstEntries {
		p.window.startSlowly()
	}
	switch {
	case from > c.from:
		c.from, c.next, c.at = from, max(c.next, from), now
		c.retry.acknowledged(now, p.commit, &p.window)
	case now >= c.at+c.retry.delay(catchUpRetry, &p.window):
		c.from, c.next, c.at = from, from, now
		c.retry.repeat()
	}
	for c.next < n.accepted.first && c.next < from+n.entriesInFlight(p) {
		end := min(n.accepted.first, c.next+n.frameEntries(p))
		last := n.sendCatchUp(p.id, n.ballot, c.next, end-1)
		c.retry.sent(now, last)
		c.next = last + 1
	}
}

// sendCatchUp sends one frame of chosen entries and returns the index of its last one.
func (n *Node) sendCatchUp(to ids.Node, b ids.Ballot, from, last uint64) uint64 {
	m := &CatchUp{Ballot: b, FirstIndex: from, CommitIndex: n.commit}
	m.Entries, last = n.encode(from, last)
	n.send(to, m, 0)
	return last
}

// onFetch answers a candidate that this node has promised to follow and that lacks
// chosen entries.
func (n *Node) onFetch(now ids.Time, p *peer, m *Fetch) {
	switch {
	case m.Ballot.Node != p.id || m.Ballot != n.promised || m.FromIndex == 0 || m.FromIndex > n.commit:
	case m.FromIndex < n.log.base:
		n.sendFetchedChunk(now, p, m.Ballot, 0)
	default:
		entries := p.fetched.next(now) / entryBytes
		n.sendCatchUp(p.id, m.Ballot, m.FromIndex, min(n.commit, m.FromIndex+entries-1))
	}
}

// onCatchUp stores chosen entries. They come from the leader or, if this node is a
// candidate, from the node that it asked.
func (n *Node) onCatchUp(now ids.Time, p *peer, m *CatchUp) {
	own := n.fetching(m.Ballot)
	if !own && (m.Ballot.Node != p.id || m.Ballot.Less(n.promised)) {
		return
	}
	list, err := DecodeEntries(m.FirstIndex, m.Ballot, m.Entries)
	if err != nil || len(list) > 0 && list[len(list)-1].Index > m.CommitIndex {
		n.malformed++
		return
	}
	if !own && !n.heardLeader(now, p.id, m.Ballot) {
		return
	}
	progressed := n.storeChosen(now, list, m)
	if own {
		n.fetchAnswered(now, progressed)
		return
	}
	n.leaderCommit = max(n.leaderCommit, m.CommitIndex)
	n.followCommit(now)
	n.acknowledge(p.id, 0, false)
}

func (n *Node) storeChosen(now ids.Time, list []Entry, m *CatchUp) bool {
	if len(list) == 0 || m.FirstIndex > n.commit+1 {
		return false
	}
	last := list[len(list)-1].Index
	if last <= n.commit {
		return false
	}
	for i := range list {
		e := &list[i]
		stored := n.log.at(e.Index)
		if e.Index <= n.commit || stored != nil && stored.Ballot == e.Ballot {
			n.checkSameValue(e)
		}
		if e.Index > n.commit {
			n.log.put(*e)
		}
	}
	n.record(Record{Kind: RecordFrame, Ballot: m.Ballot, First: m.FirstIndex, Last: last, Data: m.Entries})
	n.advanceCommit(now, last)
	n.extendAccepted()
	return true
}
