package paxos

import "paxbank/server/ids"

// heardLeader processes the sender of a message that only the leader of ballot b
// sends. It reports whether this node follows that leader.
func (n *Node) heardLeader(now ids.Time, from ids.Node, b ids.Ballot) bool {
	if b.Node != from || b.Less(n.promised) {
		return false
	}
	if n.promised.Less(b) && n.implausible(from, b) {
		return false
	}
	if n.role != roleFollower || n.promised.Less(b) {
		n.becomeFollower(now)
	}
	if n.promised.Less(b) {
		n.persistPromise(b)
	}
	n.leader, n.heardAt = from, now
	n.leaderReset, n.extended, n.firstElection = false, false, false
	n.heardQuorum = true
	n.electionDeadline = now + n.backedOff(n.electionTimeout)
	return true
}

// beginAccepted initialises the accepted range at the promised ballot, whose view
// starts at first, from what the log already contains. It returns false if first
// contradicts an earlier message of the same leader.
func (n *Node) beginAccepted(first uint64) bool {
	if n.accepted.known {
		return n.accepted.first == first
	}
	n.accepted = acceptedRange{ballot: n.promised, known: true, first: first, end: first - 1, durable: first - 1, marks: n.accepted.marks[:0]}
	n.extendAccepted()
	return true
}

// extendAccepted extends the range over entries that the log has at its ballot, and
// over chosen entries: the leader cannot have proposed anything else there.
func (n *Node) extendAccepted() {
	if !n.accepted.known {
		return
	}
	end := n.accepted.end
	if n.commit+1 >= n.accepted.first {
		end = max(end, n.commit)
	}
	for {
		e := n.log.at(end + 1)
		if e == nil || e.Ballot != n.accepted.ballot {
			break
		}
		end++
	}
	n.extendAcceptedTo(end)
}

// extendAcceptedTo extends the range. The new part is durable with the latest write.
func (n *Node) extendAcceptedTo(end uint64) {
	r := &n.accepted
	if end <= r.end {
		return
	}
	r.end = end
	w := n.lastWrite()
	if k := len(r.marks) - 1; w <= n.durable {
		r.durable, r.marks = end, r.marks[:0]
	} else if k >= 0 && r.marks[k].write == w {
		r.marks[k].end = end
	} else {
		r.marks = append(r.marks, mark{w, end})
	}
}

// followCommit advances to the leader's commit index, but not beyond the accepted
// range.
func (n *Node) followCommit(now ids.Time) {
	if n.accepted.known && n.commit+1 >= n.accepted.first {
		n.advanceCommit(now, min(n.leaderCommit, n.accepted.end))
	}
}

func (n *Node) onAccept(now ids.Time, p *peer, m *Accept) {
	if m.Ballot.Less(n.promised) {
		n.sendReject(p.id, m.Ballot)
		return
	}
	if m.ViewFirst == 0 || m.FirstIndex < m.ViewFirst {
		n.malformed++
		return
	}
	list, err := decodeEntries(n.scratch[:0], m.FirstIndex, m.Ballot, m.Entries)
	if err != nil || len(list) == 0 {
		n.malformed++
		return
	}
	defer func() { clear(list); n.scratch = list[:0] }()
	if !n.heardLeader(now, p.id, m.Ballot) {
		return
	}
	if !n.beginAccepted(m.ViewFirst) {
		n.malformed++
		return
	}
	n.leaderCommit = max(n.leaderCommit, m.CommitIndex)
	last := m.FirstIndex + uint64(len(list)) - 1
	gap := m.FirstIndex > n.accepted.end+1 || last > n.log.end()+n.cfg.MaxGap || n.commit < n.begin
	if !gap {
		n.accept(list, last, m)
	}
	n.followCommit(now)
	n.acknowledge(p.id, m.Round, gap)
}

// accept stores the entries of a frame that continues the accepted range, and
// records the frame as it was received.
func (n *Node) accept(list []Entry, last uint64, m *Accept) {
	for i := range list {
		if e := &list[i]; e.Index > n.accepted.end {
			n.log.put(*e)
		} else {
			n.checkSameValue(e)
		}
	}
	if last <= n.accepted.end {
		return // a duplicate
	}
	n.record(Record{
		Kind: RecordFrame, Ballot: m.Ballot, First: m.FirstIndex, Last: last,
		ViewFirst: m.ViewFirst, NewView: m.NewView, Data: m.Entries,
	})
	n.extendAcceptedTo(last)
	if m.NewView {
		n.addView(m.Ballot, m.ViewFirst, list)
		if endsView(m.Ballot, list) {
			// When the quorum promised, it had accepted nothing above the VIEW at a
			// lower ballot. So what is stored above it was not chosen and never will
			// be.
			n.log.dropStale(last, m.Ballot)
		}
	}
	n.extendAccepted()
}

// checkSameValue checks an entry received for an index that is already chosen, or
// was accepted at the same ballot.
func (n *Node) checkSameValue(e *Entry) {
	stored := n.log.at(e.Index)
	if stored == nil || sameValue(stored, e) {
		return
	}
	what := "a ballot has one value an index"
	if e.Index <= n.commit {
		what = "agreement"
	}
	panic(ids.Violated(what, e.Index, "stored is kind %d of %s, accepted at %s (%d bytes); ballot %s has kind %d of %s (%d bytes)",
		stored.Kind, stored.Origin, stored.Ballot, len(stored.Data), e.Ballot, e.Kind, e.Origin, len(e.Data)))
}

// acknowledge answers an ACCEPT, a CATCH-UP or a complete checkpoint. It replaces
// an earlier answer of the same batch, because the later one includes it.
func (n *Node) acknowledge(to ids.Node, round uint64, gap bool) {
	after := n.pendingWrite(max(n.promiseWrite, n.lastWrite()))
	if n.lastAccepted >= 0 {
		s := &n.out.Sends[n.lastAccepted]
		if a := s.Message.(*Accepted); s.To == to && a.Ballot == n.promised {
			a.UpTo, a.CommitIndex, a.Gap = n.accepted.end, n.commit, gap
			a.Round, a.Voter = max(a.Round, round), n.voter()
			s.After = after
			return
		}
	}
	n.lastAccepted = len(n.out.Sends)
	n.send(to, &Accepted{Ballot: n.promised, UpTo: n.accepted.end, CommitIndex: n.commit, Round: round, Gap: gap, Voter: n.voter()}, after)
}

// voter identifies this node's disk to a leader.
func (n *Node) voter() Voter {
	if n.votes {
		return Voter{Disk: n.cfg.Disk, Format: n.cfg.Format}
	}
	return Voter{Disk: n.cfg.Disk, Format: n.cfg.Format, Joining: true, Before: n.log.disksAt(n.commit).of(n.self)}
}

func (n *Node) onHeartbeat(now ids.Time, p *peer, m *Heartbeat) {
	if m.Ballot.Less(n.promised) {
		n.sendReject(p.id, m.Ballot)
		return
	}
	if m.ViewFirst == 0 || !n.heardLeader(now, p.id, m.Ballot) || !n.beginAccepted(m.ViewFirst) {
		n.malformed++
		return
	}
	n.leaderCommit = max(n.leaderCommit, m.CommitIndex)
	n.followCommit(now)
	r := &HeartbeatReply{Ballot: m.Ballot, Round: m.Round, UpTo: n.accepted.durable, CommitIndex: n.commit, Voter: n.voter()}
	after := n.promiseWrite
	if m.Sent > n.accepted.end {
		// Entries that are stored but not yet on disk need not be sent again, so this
		// answer waits for the disk. Other answers do not wait, because reads depend
		// on them.
		r.Gap, r.UpTo, after = true, n.accepted.end, max(after, n.lastWrite())
	}
	n.send(p.id, r, n.pendingWrite(after))
}

func (n *Node) onCommit(now ids.Time, p *peer, m *Commit) {
	if n.heardLeader(now, p.id, m.Ballot) {
		n.leaderCommit = max(n.leaderCommit, m.CommitIndex)
		n.followCommit(now)
	}
}
