package paxos

import (
	"bytes"

	"paxbank/server/ids"
)

// IsLeader reports whether the node has won phase 1. Its VIEW may not be chosen
// yet.
func (n *Node) IsLeader() bool { return n.role == roleLeader }

// Ballot returns the leader's own ballot, or the highest that a follower has
// promised or seen.
func (n *Node) Ballot() ids.Ballot {
	if n.role != roleLeader && n.promised.Less(n.highestSeen) {
		return n.highestSeen
	}
	return n.promised
}

// Leader returns the current leader: this node, or the one heard from within the
// election timeout; 0 if there is none.
func (n *Node) Leader() ids.Node {
	if n.role == roleLeader {
		return n.self
	}
	return n.leader
}

// Quorum reports whether a majority is reachable. A leader without one steps down;
// a follower has one if it has a live leader or received enough answers to its last
// pre-vote.
func (n *Node) Quorum() bool {
	return n.live && (n.role == roleLeader || n.heardQuorum || n.quorum == 1 && !n.diskHung)
}

// LastIndex returns the last stored index. Entries that an earlier leader left
// above the accepted range of the current one do not count.
func (n *Node) LastIndex() uint64 {
	if n.role != roleLeader && n.accepted.known && n.accepted.ballot == n.promised {
		return max(n.accepted.end, n.commit)
	}
	return max(n.log.end(), n.commit)
}

// CommitIndex returns the index up to which entries are known to be chosen.
func (n *Node) CommitIndex() uint64 { return n.commit }

// LeaderCommit returns the highest index that this node has heard to be chosen. It may lack
// the entries.
func (n *Node) LeaderCommit() uint64 { return max(n.commit, n.leaderCommit, n.incoming.index) }

// FirstIndex returns the first index that the log can contain: checkpoint + 1, or less
// while a leader keeps earlier entries for a follower.
func (n *Node) FirstIndex() uint64 { return n.log.base }

// Checkpointed returns the index of the last checkpoint, or 0.
func (n *Node) Checkpointed() (index uint64) { return n.checkpoint.index }

// Entries returns copies of the stored entries from an index on, ascending. Gaps
// are left out.
func (n *Node) Entries(from uint64) []Entry {
	list := n.log.stored(from)
	for i := range list {
		list[i].Data = n.lastingData(&list[i])
	}
	return list
}

// lastingData returns the data of an entry in memory that is not reused.
func (n *Node) lastingData(e *Entry) []byte {
	if n.role == roleLeader && e.Index > n.framed {
		return bytes.Clone(e.Data)
	}
	return e.Data
}

// Views returns the NEW-VIEW messages sent or received, oldest first. The caller
// must not change them.
func (n *Node) Views() []View { return n.views }

// Elections returns how often this node has won phase 1, also before a restart.
func (n *Node) Elections() uint64 { return n.elections }

// CheckpointBytes returns the size of the last checkpoint.
func (n *Node) CheckpointBytes() uint64 { return n.checkpoint.total() }

// Data returns the data of the caller's entry at an index, or nil if the log has none there.
func (n *Node) Data(index uint64) []byte {
	if e := n.log.at(index); e != nil && e.Kind == KindApp {
		return n.lastingData(e)
	}
	return nil
}

// QueuedWrites returns how many batches are not on disk yet.
func (n *Node) QueuedWrites() uint64 { return n.lastWrite() - n.durable }

// Idle reports whether nothing is in progress: all writes are on disk, every entry
// is chosen, and the commit index is recorded.
func (n *Node) Idle() bool {
	return len(n.out.Records) == 0 && n.durable == n.write &&
		n.commit == n.LastIndex() && n.commitRecorded == n.commit && n.incoming.total() == 0
}
