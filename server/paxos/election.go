package paxos

import "paxbank/server/ids"

// fetch is a candidate's request for chosen entries that it lacks.
type fetch struct {
	from   ids.Node // 0: none in progress
	target uint64   // commit index of from
	at     ids.Time // last request
	// every is the delay before a request is repeated. It doubles each time, and stays so for
	// the candidacy.
	every ids.Time
}

// vote is what a candidate knows of another node.
type vote struct {
	answered bool   // the PREVOTE or the PREPARE
	granted  bool   // it would promise
	promised bool   // it has promised
	disk     uint64 // the disk that has promised
	commit   uint64 // commit index named in its promise
	tail     []Entry
}

func (n *Node) tickFollower(now ids.Time) {
	if now < n.electionDeadline {
		return
	}
	if !n.votes {
		n.leader, n.heardQuorum = 0, false
		n.resetElectionTimer(now)
		return
	}
	if n.leader == 0 && n.promiseWrite > n.durable {
		n.resetElectionTimer(now) // the candidate is still waiting for this node
		return
	}
	if now > n.electionDeadline+ids.Time(n.cfg.ElectionMin/2) && !n.extended {
		// This node was not scheduled in time. Messages of the leader may be waiting
		// to be processed, so it extends the deadline once.
		n.extended = true
		n.electionDeadline = now + ids.Time(n.cfg.HeartbeatEvery)
		return
	}
	n.startPreVote(now)
}

func (n *Node) tickCandidate(now ids.Time) {
	if n.role == roleCandidate && now < n.electionDeadline {
		if n.fetch.from != 0 && now >= n.fetch.at+n.fetch.every {
			n.fetch.every *= 2
			n.continueFetch(now)
		}
		if n.promiseWrite <= n.durable && now >= n.prepareAt+n.backedOff(prepareRetry) {
			n.sendPrepare(now)
		}
		return
	}
	if now < n.electionDeadline {
		return
	}
	if n.role == roleCandidate && n.promiseWrite > n.durable {
		// Nobody was asked yet, and another ballot would wait for the same disk.
		n.electionDeadline = now + n.backedOff(n.cfg.ElectionMin)
		return
	}
	n.heardQuorum = n.count(func(p *peer) bool { return p.vote.answered }) >= n.quorum
	if n.role == roleCandidate {
		n.becomeFollower(now)
		return
	}
	n.startPreVote(now)
}

// startPreVote asks the other nodes whether they would promise, at a ballot above
// all known ones. Repeating it soon is harmless, because no node changes its state
// for a PREVOTE.
func (n *Node) startPreVote(now ids.Time) {
	if n.diskHangs(now) || !n.Votes() {
		n.becomeFollower(now)
		return
	}
	n.role = rolePreCandidate
	n.leader, n.leaderReset, n.extended = 0, false, false
	n.ballot = ids.Ballot{Counter: max(n.promised.Counter, n.highestSeen.Counter) + 1, Node: n.self}
	for _, p := range n.peers {
		p.vote.answered, p.vote.granted = false, false
		n.send(p.id, &PreVote{Ballot: n.ballot}, 0)
	}
	if n.firstElection {
		n.electionDeadline = now + ids.Time(n.cfg.FirstElection/3)*ids.Time(n.rank+1)
	} else {
		n.electionDeadline = now + ids.Time(n.cfg.ElectionMin/2+n.random(n.cfg.ElectionMin/4))
	}
	if n.quorum == 1 {
		n.startPrepare(now)
	}
}

// highestCounter is the highest plausible counter of a ballot.
func (n *Node) highestCounter() uint64 {
	top := max(n.promised.Counter, n.highestSeen.Counter)
	left := ^top & (1<<generationBits - 1) // in its generation
	if left > highBallots {
		return top + maxBallotJump
	}
	return top + min(left, maxHighBallotJump)
}

// implausible reports whether a ballot is so far above all known ones that it must
// be forged or damaged. The message that carries it is dropped and reported in
// Output.Dropped.
func (n *Node) implausible(from ids.Node, b ids.Ballot) bool {
	if b.Counter <= n.highestCounter() {
		return false
	}
	n.malformed++
	n.dropped(from, b)
	return true
}

func (n *Node) dropped(from ids.Node, b ids.Ballot) {
	if (n.votes || !n.empty()) && len(n.out.Dropped) < len(n.peers) {
		n.out.Dropped = append(n.out.Dropped, Dropped{From: from, Ballot: b, Highest: n.highestCounter()})
	}
}

// observeBallot records a ballot that another node has promised, and reports
// whether it is plausible. If it is not, this node raises its own highest ballot as
// far as plausible: a sequence of forged messages may have moved the other node out
// of range step by step, and the two need a ballot that both accept.
func (n *Node) observeBallot(from ids.Node, b ids.Ballot) bool {
	if n.implausible(from, b) {
		n.approach(from, b)
		return false
	}
	if n.highestSeen.Less(b) {
		n.highestSeen = b
	}
	return true
}

// approach raises the highest known ballot towards an implausible one. The next ballot of this
// node is still plausible to the others.
func (n *Node) approach(from ids.Node, b ids.Ballot) {
	if generation(b) == generation(n.Ballot()) {
		n.highestSeen = ids.Ballot{Counter: n.highestCounter() - 1, Node: from}
	}
}

// hasOtherLeader reports whether this node follows a live leader other than the
// candidate.
func (n *Node) hasOtherLeader(now ids.Time, candidate ids.Node) bool {
	return n.leader != 0 && n.leader != candidate && !n.leaderReset &&
		now-n.heardAt < ids.Time(n.cfg.ElectionMin)
}

func (n *Node) onPreVote(now ids.Time, p *peer, m *PreVote) {
	if !n.votes {
		return
	}
	if m.Ballot.Node != p.id {
		n.malformed++
		return
	}
	if n.implausible(p.id, m.Ballot) {
		if !n.Votes() { // it cannot campaign yet, so no answer will bring it closer
			n.approach(p.id, m.Ballot)
		}
		return
	}
	r := &PreVoteReply{Ballot: m.Ballot, Promised: n.promised}
	switch {
	case generation(m.Ballot) < generation(n.promised):
		n.dropped(p.id, m.Ballot) // its disk was given up as lost
	case n.role == roleLeader:
		// The sender has restarted or lost contact with this leader. A heartbeat
		// corrects it at once.
		r.Leader = n.self
		n.sendHeartbeat(now, p)
	case n.hasOtherLeader(now, p.id):
		r.Leader = n.leader
	case !n.promised.Less(m.Ballot):
	case n.firstElection && n.self < p.id && !n.preempted && n.role != roleCandidate:
		// The lowest live node becomes the first leader, and this one is lower. It
		// preempts the sender only once, because it may be unreachable for the
		// others.
		n.preempted = true
		n.startPreVote(now)
	default:
		r.Granted = true
		if n.firstElection && p.id < n.self && n.yields(now) {
			n.electionDeadline = max(n.electionDeadline, now+ids.Time(n.cfg.FirstElection)*ids.Time(n.rank+1))
		}
	}
	n.send(p.id, r, 0)
}

// yields reports whether this node still waits for a lower one to become the first leader.
// It does so for a while only, because the lower one may reach fewer nodes.
func (n *Node) yields(now ids.Time) bool {
	if n.yieldUntil == 0 {
		n.yieldUntil = now + ids.Time(yieldRounds*n.cfg.FirstElection)
	}
	return now < n.yieldUntil
}

func (n *Node) onPreVoteReply(now ids.Time, p *peer, m *PreVoteReply) {
	if n.role != rolePreCandidate || m.Ballot != n.ballot {
		return
	}
	if !n.observeBallot(p.id, m.Promised) {
		if n.ballot.Counter <= n.highestSeen.Counter {
			n.startPreVote(now) // raises highestSeen further
		}
		return
	}
	p.vote.answered = true
	p.vote.granted = p.vote.granted || m.Granted
	if n.count(func(p *peer) bool { return p.vote.answered }) >= n.quorum {
		n.heardQuorum = true
	}
	if n.count(func(p *peer) bool { return p.vote.granted }) >= n.quorum {
		n.startPrepare(now)
	} else if !m.Granted && !m.Promised.Less(m.Ballot) {
		n.startPreVote(now) // at a ballot above the promised one
	}
}

// startPrepare begins phase 1. PREPARE is sent only once this node's own promise is
// on disk, so that a restarted process never reuses a ballot.
func (n *Node) startPrepare(now ids.Time) {
	if !n.votes {
		n.becomeFollower(now)
		return
	}
	n.role = roleCandidate
	n.beginBallot(now)
	n.persistPromise(n.ballot)
	n.fetch, n.incoming = fetch{}, incomingCheckpoint{}
	n.electionDeadline = now + n.backedOff(n.cfg.ElectionMin)
	for _, p := range n.peers {
		p.vote.promised, p.vote.tail = false, nil
	}
	n.sendPrepare(now)
}

// sendPrepare asks all nodes that have not promised yet.
func (n *Node) sendPrepare(now ids.Time) {
	n.prepareAt = now
	for _, p := range n.peers {
		if !p.vote.promised {
			n.send(p.id, &Prepare{Ballot: n.ballot, FirstIndex: n.commit + 1}, n.pendingWrite(n.promiseWrite))
		}
	}
}

func (n *Node) onPrepare(now ids.Time, p *peer, m *Prepare) {
	if !n.votes {
		return
	}
	if m.Ballot.Node != p.id {
		n.malformed++
		return
	}
	if n.implausible(p.id, m.Ballot) {
		return
	}
	if m.Ballot.Less(n.promised) {
		n.sendReject(p.id, m.Ballot)
		return
	}
	if n.promised.Less(m.Ballot) {
		n.becomeFollower(now)
		n.beginBallot(now)
		n.persistPromise(m.Ballot)
		n.electionDeadline = now + n.backedOff(n.electionTimeout)
		n.firstElection, n.leaderReset, n.extended = false, false, false
	}
	accepted := n.log.stored(max(m.FirstIndex, n.commit+1))
	n.send(p.id, &Promise{
		Ballot: m.Ballot, Accepted: AppendAccepted(nil, accepted), CommitIndex: n.commit, Disk: n.cfg.Disk,
	}, n.pendingWrite(n.lastWrite()))
}

func (n *Node) onPromise(now ids.Time, p *peer, m *Promise) {
	if n.role != roleCandidate || m.Ballot != n.ballot {
		return
	}
	list, err := DecodeAccepted(m.Accepted)
	if err != nil || len(list) > 0 && list[len(list)-1].Index > max(n.commit, m.CommitIndex)+maxTail {
		n.malformed++
		return
	}
	p.vote.promised, p.vote.answered = true, true
	p.vote.disk, p.vote.commit, p.vote.tail = m.Disk, m.CommitIndex, list
	n.tryBecomeLeader(now)
}

// onReject yields to a higher promise. A former leader starts a pre-vote at once:
// if the higher ballot has a live leader, the others refuse; if not, they grant it,
// because the candidate is the leader they know.
func (n *Node) onReject(now ids.Time, p *peer, m *Reject) {
	if n.role != roleCandidate && n.role != roleLeader || m.Ballot != n.ballot || !n.ballot.Less(m.Promised) {
		return
	}
	if !n.observeBallot(p.id, m.Promised) {
		return
	}
	wasLeader := n.role == roleLeader
	n.becomeFollower(now)
	if wasLeader {
		n.startPreVote(now)
	} else {
		n.electionDeadline = now + n.backedOff(resetDelayMin+n.random(resetDelaySpread))
	}
}

// tryBecomeLeader ends phase 1 when a quorum has promised, this node's disk
// included, and this node has all entries that any of them knows to be chosen.
func (n *Node) tryBecomeLeader(now ids.Time) {
	if !n.votes || n.promiseWrite > n.durable || n.count(func(p *peer) bool { return p.vote.promised }) < n.quorum {
		return
	}
	var ahead *peer
	for _, p := range n.peers {
		if p.vote.promised && p.vote.commit > n.commit && (ahead == nil || p.vote.commit > ahead.vote.commit) {
			ahead = p
		}
	}
	switch {
	case ahead == nil:
		// Votes are counted here and not when they arrive: which ones count depends on the
		// log that is merged from all of them.
		if tail := n.mergeTail(n.commit + 1); n.electedBy(tail) {
			n.becomeLeader(now, tail)
		}
	case n.fetch.from == 0:
		n.fetch = fetch{from: ahead.id, target: ahead.vote.commit, every: n.backedOff(catchUpRetry)}
		n.incoming = incomingCheckpoint{}
		n.continueFetch(now)
	}
}

func (n *Node) fetching(b ids.Ballot) bool {
	return n.role == roleCandidate && b == n.ballot && n.fetch.from != 0
}

func (n *Node) continueFetch(now ids.Time) {
	n.fetch.at = now
	if n.incoming.sender == n.fetch.from && n.incoming.total() > 0 {
		n.requestChunk(n.fetch.from, n.ballot)
		return
	}
	n.send(n.fetch.from, &Fetch{Ballot: n.ballot, FromIndex: n.commit + 1}, 0)
}

// fetchAnswered continues after an answer to a Fetch. progressed reports whether it
// contained anything new.
func (n *Node) fetchAnswered(now ids.Time, progressed bool) {
	if progressed {
		n.electionDeadline = now + n.backedOff(n.cfg.ElectionMin)
	}
	switch {
	case n.commit >= n.fetch.target:
		n.fetch = fetch{}
		n.tryBecomeLeader(now)
	case progressed:
		n.continueFetch(now)
	}
}

// becomeLeader proposes again what a quorum has accepted, followed by the leader's own
// VIEW entry: tail, from mergeTail.
func (n *Node) becomeLeader(now ids.Time, tail []Entry) {
	first := n.commit + 1
	n.role = roleLeader
	n.elections++
	n.record(Record{Kind: RecordPromise, Ballot: n.promised, First: n.elections})
	n.leader, n.firstElection, n.extended, n.graceEnd = 0, false, false, 0
	n.heardQuorum = true
	n.accepted = acceptedRange{ballot: n.ballot, known: true, first: first, end: first - 1, durable: first - 1, marks: n.accepted.marks[:0]}
	for i := range tail {
		n.log.put(tail[i])
	}
	n.framed, n.viewLast = first-1, n.log.end()
	n.confirmedRound, n.requestedRound = n.round, n.round
	// Nodes that have promised are known to answer. As many of them as a quorum
	// needs become active followers, the others are deferred.
	active := n.quorum - 1
	for _, p := range n.peers {
		promised, commit, disk := p.vote.promised, p.vote.commit, p.vote.disk
		p.vote = vote{}
		p.progress = progress{
			disk:  disk,
			known: promised, commit: commit, heardAt: now, sentAt: now,
			next: first, match: first - 1, round: n.round, sentRound: n.round,
			deferred: n.cfg.ThriftyDelay > 0 && (!promised || active == 0),
		}
		if !p.deferred {
			active--
		}
	}
	n.frame(now)
	for _, p := range n.peers {
		n.repair(now, p)
	}
}

// mergeTail returns the entries of the NEW-VIEW message, from index first on: at
// each index the value accepted at the highest ballot, a NO-OP where no promise has
// one, and VIEW at the end. Origins are preserved.
func (n *Node) mergeTail(first uint64) []Entry {
	last := max(n.log.end(), first-1)
	for _, p := range n.peers {
		if p.vote.promised && len(p.vote.tail) > 0 {
			last = max(last, p.vote.tail[len(p.vote.tail)-1].Index)
		}
	}
	tail := make([]Entry, last-first+2)
	for i := first; i <= n.log.end(); i++ {
		if e := n.log.at(i); e != nil {
			tail[i-first] = *e
		}
	}
	for _, p := range n.peers {
		if !p.vote.promised {
			continue
		}
		for i := range p.vote.tail {
			e := &p.vote.tail[i]
			if e.Index < first {
				continue // chosen, and fetched since
			}
			t := &tail[e.Index-first]
			if t.Kind != 0 && t.Ballot == e.Ballot && !sameValue(t, e) {
				panic(ids.Violated("a ballot has one value an index", e.Index,
					"n%d promises another value accepted at %s", p.id, e.Ballot))
			}
			if t.Kind == 0 || t.Ballot.Less(e.Ballot) {
				*t = *e
			}
		}
	}
	for i := range tail {
		t := &tail[i]
		if t.Kind == 0 {
			*t = Entry{Kind: KindNoop, Origin: n.ballot}
		}
		t.Index, t.Ballot = first+uint64(i), n.ballot
	}
	view := &tail[len(tail)-1]
	view.Kind = KindView
	return tail
}

// becomeFollower resets the node to a follower without a known leader. Proposals of
// a former leader that were not framed yet were never sent, and are dropped.
func (n *Node) becomeFollower(now ids.Time) {
	if n.role == roleLeader {
		n.log.truncate(max(n.framed, n.commit))
		n.requestedRound, n.notifyAt = n.round, 0
		clear(n.recent[:])
	}
	n.role = roleFollower
	n.leader = 0
	wasBehind := n.fetch.from != 0
	n.fetch = fetch{}
	for _, p := range n.peers {
		p.vote.tail = nil
	}
	n.resetElectionTimer(now)
	if wasBehind {
		// A node that has the entries can lead sooner, so it gets the next turn.
		n.backOff()
		n.electionDeadline = now + n.backedOff(n.electionTimeout)
	}
}

// resetElectionTimer draws a new random election timeout and starts it.
func (n *Node) resetElectionTimer(now ids.Time) {
	n.electionTimeout = n.cfg.ElectionMin + n.random(n.cfg.ElectionMin/2)
	n.electionDeadline = now + ids.Time(n.electionTimeout)
}

// persistPromise promises a higher ballot. Messages that depend on the promise wait
// for promiseWrite.
func (n *Node) persistPromise(b ids.Ballot) {
	n.promised = b
	n.record(Record{Kind: RecordPromise, Ballot: b, First: n.elections})
	n.promiseWrite = n.lastWrite()
	n.accepted = acceptedRange{marks: n.accepted.marks[:0]}
	n.leaderCommit = 0
}

func (n *Node) sendReject(to ids.Node, b ids.Ballot) {
	if generation(b) != generation(n.promised) {
		n.dropped(to, b) // its disk was given up as lost
	}
	n.send(to, &Reject{Ballot: b, Promised: n.promised}, n.pendingWrite(n.promiseWrite))
}
