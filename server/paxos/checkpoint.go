package paxos

import (
	"sort"

	"paxbank/server/ids"
)

// checkpoint is a checkpoint in memory, in the pieces in which it was taken or received.
// Pieces are never changed.
type checkpoint struct {
	index  uint64 // last index that it includes; 0: there is none
	pieces [][]byte
	ends   []uint64 // of the pieces
}

func newCheckpoint(index uint64, pieces ...[]byte) *checkpoint {
	c := &checkpoint{index: index}
	for _, p := range pieces {
		if len(p) > 0 {
			c.add(p)
		}
	}
	return c
}

func (c *checkpoint) total() uint64 {
	if k := len(c.ends); k > 0 {
		return c.ends[k-1]
	}
	return 0
}

func (c *checkpoint) add(piece []byte) {
	c.ends = append(c.ends, c.total()+uint64(len(piece)))
	c.pieces = append(c.pieces, piece)
}

// slice returns the bytes from an offset on, at most size. It shares the memory of a piece
// if they are in one.
func (c *checkpoint) slice(from, size uint64) []byte {
	i := sort.Search(len(c.ends), func(i int) bool { return c.ends[i] > from })
	if i == len(c.ends) {
		return nil
	}
	part := c.pieces[i][from-(c.ends[i]-uint64(len(c.pieces[i]))):]
	if uint64(len(part)) >= size {
		return part[:size:size]
	}
	size = min(size, c.total()-from)
	joined := append(make([]byte, 0, size), part...)
	for i++; uint64(len(joined)) < size; i++ {
		joined = append(joined, c.pieces[i][:min(size-uint64(len(joined)), uint64(len(c.pieces[i])))]...)
	}
	return joined
}

// transfer is a checkpoint that a leader is sending to a follower. As long as the follower
// answers, the leader keeps this checkpoint and the log after it, although it takes newer
// ones: otherwise a large state would be outdated before it has arrived, again and again.
type transfer struct {
	of        *checkpoint // nil: none
	sent      uint64      // offset up to which it was sent
	requested uint64      // offset up to which it was received
	at        ids.Time    // last answer to a chunk, or when one was repeated
	repeated  bool        // without progress since
	retry     retry
}

// repairByCheckpoint starts the transfer of the checkpoint, or continues it where it has
// made no progress.
func (n *Node) repairByCheckpoint(now ids.Time, p *peer) {
	t := &p.transfer
	switch {
	case t.of == nil || t.of.index+1 < n.log.base:
		*t = transfer{of: n.checkpoint, at: now}
		p.window.startSlowly()
		n.sendChunks(now, p)
	case now >= t.at+t.retry.delay(chunkRetry, &p.window):
		// One chunk is enough: the follower answers with what it has. It can also be late,
		// because its disk is slow.
		t.sent, t.repeated, t.at = t.requested, true, now
		t.retry.repeat()
		n.sendNextChunk(now, p)
	}
}

// sendChunks sends a follower the next chunks, as many as may be under way.
func (n *Node) sendChunks(now ids.Time, p *peer) {
	n.sendNextChunk(now, p)
	for n.maySendChunk(p) {
		n.sendNextChunk(now, p)
	}
}

func (n *Node) maySendChunk(p *peer) bool {
	t := &p.transfer
	return t.sent < t.of.total() && t.sent < t.requested+chunksAhead*n.chunkBytes(p)
}

func (n *Node) sendNextChunk(now ids.Time, p *peer) {
	t, size := &p.transfer, n.chunkBytes(p)
	n.sendChunk(p.id, n.ballot, t.of, t.sent, size)
	t.sent = min(t.sent+size, t.of.total())
	t.retry.sent(now, t.sent)
}

// sendFetchedChunk sends a candidate the chunk that it has asked for.
func (n *Node) sendFetchedChunk(now ids.Time, p *peer, b ids.Ballot, offset uint64) {
	n.sendChunk(p.id, b, n.checkpoint, offset, min(n.cfg.ChunkBytes, p.fetched.next(now)))
}

func (n *Node) sendChunk(to ids.Node, b ids.Ballot, c *checkpoint, offset, size uint64) {
	total := c.total()
	if offset > total || offset == total && total > 0 {
		return
	}
	n.send(to, &CheckpointChunk{Ballot: b, Index: c.index, Offset: offset, Total: total, Data: c.slice(offset, size)}, 0)
}

// onChunkRequest sends the next chunks: to a follower of this leader, or to the
// candidate that this node has promised to follow.
func (n *Node) onChunkRequest(now ids.Time, p *peer, m *CheckpointChunk) {
	switch {
	case n.role == roleLeader && m.Ballot == n.ballot:
		p.heardAt = now
		t := &p.transfer
		switch {
		case t.of == nil || m.Index != t.of.index || m.Offset >= t.of.total():
			return // an older transfer
		case m.Offset < t.requested && t.repeated:
			t.sent = m.Offset // the follower has restarted, and begins again
		case m.Offset <= t.requested:
			t.at = now // no progress, but chunks still arrive; then repair repeats what was lost
			return
		}
		t.requested, t.sent, t.at, t.repeated = m.Offset, max(t.sent, m.Offset), now, false
		t.retry.acknowledged(now, m.Offset, &p.window)
		if n.maySendChunk(p) {
			n.sendChunks(now, p)
		}
	case m.Ballot.Node == p.id && m.Ballot == n.promised && n.Checkpointed() > 0:
		if m.Index == n.Checkpointed() {
			n.sendFetchedChunk(now, p, m.Ballot, m.Offset)
		} else {
			n.sendFetchedChunk(now, p, m.Ballot, 0)
		}
	}
}

// from returns the pieces from an offset on.
func (c *checkpoint) from(offset uint64) [][]byte {
	i := sort.Search(len(c.ends), func(i int) bool { return c.ends[i] > offset })
	if i == len(c.ends) {
		return nil
	}
	return append([][]byte{c.pieces[i][offset-(c.ends[i]-uint64(len(c.pieces[i]))):]}, c.pieces[i+1:]...)
}

// incomingCheckpoint is a checkpoint that is being received. Its chunks are the pieces in
// which it is recorded.
type incomingCheckpoint struct {
	sender ids.Node
	size   uint64
	checkpoint
}

// onChunk stores a part of a checkpoint. A chunk without data is a request: its
// offset is the number of bytes that the sender has received.
func (n *Node) onChunk(now ids.Time, p *peer, m *CheckpointChunk) {
	if len(m.Data) == 0 && m.Total > 0 {
		n.onChunkRequest(now, p, m)
		return
	}
	own := n.fetching(m.Ballot)
	if !own && !n.heardLeader(now, p.id, m.Ballot) {
		return
	}
	if m.Total > maxCheckpointBytes || m.Offset > m.Total || uint64(len(m.Data)) > m.Total-m.Offset {
		n.malformed++
		return
	}
	if m.Index <= n.commit { // already known; acknowledge it
		if own {
			n.fetchAnswered(now, false)
		} else {
			n.acknowledge(p.id, 0, false)
		}
		return
	}
	in := &n.incoming
	if in.sender != p.id || in.index != m.Index || in.size != m.Total {
		*in = incomingCheckpoint{sender: p.id, size: m.Total, checkpoint: checkpoint{index: m.Index}}
	}
	progressed := m.Offset == in.total()
	if progressed && len(m.Data) > 0 {
		n.record(Record{Kind: RecordPiece, Commit: in.index, First: uint64(len(in.pieces)), Data: m.Data})
		in.add(m.Data)
	}
	if in.total() < in.size {
		// A candidate paces its own transfer and requests only what follows. A leader
		// paces the transfer to a follower, and needs an answer to every chunk.
		if progressed && own {
			n.fetch.at, n.electionDeadline = now, now+n.backedOff(n.cfg.ElectionMin)
		}
		if progressed || !own {
			n.requestChunk(p.id, m.Ballot)
		}
		return
	}
	if !n.installCheckpoint(now) {
		return
	}
	if own {
		n.fetchAnswered(now, true)
		return
	}
	n.followCommit(now)
	n.acknowledge(p.id, 0, false)
}

// requestChunk asks for the next chunks. The request waits for the disk, so that no more
// than chunksAhead of them are in memory and not written.
func (n *Node) requestChunk(to ids.Node, b ids.Ballot) {
	in := &n.incoming
	n.send(to, &CheckpointChunk{Ballot: b, Index: in.index, Offset: in.total(), Total: in.size}, n.pendingWrite(n.lastWrite()))
}

// installCheckpoint replaces the log up to the received checkpoint. It returns false if
// that is malformed.
func (n *Node) installCheckpoint(now ids.Time) bool {
	in := n.incoming.checkpoint
	n.incoming = incomingCheckpoint{}
	named, _, err := in.split()
	if err != nil {
		n.malformed++
		return false
	}
	n.record(Record{Kind: RecordCheckpoint, Commit: in.index, Last: uint64(len(in.pieces))})
	n.commitRecorded = max(n.commitRecorded, in.index)
	n.log.compact(in.index)
	n.log.setBefore(named)
	n.checkpoint, n.taking = &in, nil
	n.advanceCommit(now, in.index)
	n.applied, n.checkpointReceived = in.index, true
	n.extendAccepted()
	n.reviewVote()
	return true
}

// TakeCheckpoint returns a checkpoint that was received, in parts. The caller has to install
// it before the next call of NextCommitted, and must not change the state.
func (n *Node) TakeCheckpoint() (index uint64, state [][]byte, ok bool) {
	if !n.checkpointReceived {
		return 0, nil, false
	}
	n.checkpointReceived = false
	_, state, _ = n.checkpoint.split() // installCheckpoint has checked it
	return n.Checkpointed(), state, true
}

// AddPiece records the next piece of a checkpoint of the caller's state after index. It
// takes ownership of the piece. The first one begins with AppendDisksAt(index). A
// checkpoint for another index replaces an incomplete one.
func (n *Node) AddPiece(index uint64, piece []byte) {
	if index > n.applied {
		panic(ids.Violated("a checkpoint holds applied entries only", index, "applied index %d", n.applied))
	}
	if n.taking == nil || n.taking.index != index {
		n.taking = newCheckpoint(index, nil)
	}
	n.record(Record{Kind: RecordPiece, Commit: index, First: uint64(len(n.taking.pieces)), Data: piece})
	n.taking.add(piece)
}

// Compact makes the checkpoint complete whose pieces were added, and drops the log up to
// there, except for what a follower still needs. REQUIRES: AddPiece was called.
func (n *Node) Compact(now ids.Time) {
	c := n.taking
	n.taking = nil
	if c.index <= n.Checkpointed() {
		return
	}
	if n.role == roleLeader {
		n.sendToDeferred(now, c.index)
	}
	n.record(Record{Kind: RecordCheckpoint, Commit: c.index, Last: uint64(len(c.pieces))})
	n.commitRecorded = max(n.commitRecorded, c.index)
	n.log.compact(n.neededAfter(now, c))
	n.checkpoint = c
}

// installs reports whether a follower has been sent a whole checkpoint lately. It does not
// answer while it installs a large one.
func (n *Node) installs(now ids.Time, p *peer) bool {
	t := &p.transfer
	return t.of != nil && t.sent == t.of.total() && now-p.heardAt < ids.Time(installTimeout)
}

// neededAfter returns the index up to which followers no longer need the log, given a new
// checkpoint. A follower that answers needs what follows the checkpoint that it is being
// sent, or what it has, if that is less to send than the new checkpoint.
func (n *Node) neededAfter(now ids.Time, c *checkpoint) uint64 {
	if n.role != roleLeader {
		return c.index
	}
	worth := min(max(c.index-n.Checkpointed(), c.total()/entryBytes), maxKept)
	keep := c.index
	for _, p := range n.peers {
		overdue := now-p.heardAt >= p.transfer.retry.delay(0, &p.window)
		switch {
		case n.silent(now, p) && overdue && !n.installs(now, p):
			p.transfer = transfer{}
		case p.transfer.of != nil && c.index-p.transfer.of.index <= maxKept:
			keep = min(keep, p.transfer.of.index)
		case p.transfer.of != nil:
			p.transfer = transfer{} // it is too slow: start over with the new one
		case p.known:
			keep = min(keep, max(p.commit, p.match, c.index-min(c.index, worth)))
		}
	}
	return keep
}
