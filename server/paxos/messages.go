package paxos

import "paxbank/server/ids"

// Message is one of the types below. Each carries the ballot of the leader or
// candidate that sends or receives it.
type Message interface{ paxosMessage() }

// PreVote asks whether a PREPARE at Ballot would be promised. The receiver changes
// no state for it.
type PreVote struct{ Ballot ids.Ballot }

// PreVoteReply answers a PreVote. Promised lets the candidate choose a higher
// ballot. Leader is the live leader because of which the sender refuses.
type PreVoteReply struct {
	Ballot   ids.Ballot
	Granted  bool
	Promised ids.Ballot
	Leader   ids.Node
}

// Prepare is phase 1a: a candidate asks for a promise, and for the accepted entries
// from FirstIndex on.
type Prepare struct {
	Ballot     ids.Ballot
	FirstIndex uint64
}

// Promise is phase 1b: the sender will accept nothing below Ballot. Accepted
// contains its accepted entries from max(FirstIndex, CommitIndex+1) on, encoded by
// AppendAccepted. Chosen entries below are requested with Fetch. It is sent only
// once the promise is durable.
type Promise struct {
	Ballot      ids.Ballot
	Accepted    []byte
	CommitIndex uint64
	Disk        uint64 // of the sender
}

// Reject answers a Prepare, Accept or Heartbeat whose ballot is below Promised.
type Reject struct {
	Ballot   ids.Ballot
	Promised ids.Ballot
}

// Accept is phase 2a. With NewView set it is the NEW-VIEW message: the merged tail
// that ends with VIEW(Ballot). ViewFirst is the first index of the leader's view,
// where the range that Accepted acknowledges begins.
type Accept struct {
	Ballot      ids.Ballot
	NewView     bool
	FirstIndex  uint64
	ViewFirst   uint64
	CommitIndex uint64
	Round       uint64
	// Entries is AppendEntries of the entries from FirstIndex on. The leader encodes
	// them once, and followers write the same bytes to disk.
	Entries []byte
}

// Accepted is phase 2b: all entries from ViewFirst to UpTo are durable at the
// sender, accepted at this ballot. Gap asks for the entries above UpTo again.
type Accepted struct {
	Ballot      ids.Ballot
	UpTo        uint64
	CommitIndex uint64
	Round       uint64
	Gap         bool
	Voter
}

// Voter identifies the disk that answers a leader. Joining: it has no vote, and is not
// counted. Before is the disk that its own chosen log names for its node, or 0; it is set
// only if the node is joining.
type Voter struct {
	Disk    uint64
	Joining bool
	Before  uint64
	Format  uint64 // Config.Format
}

// Commit notifies a follower that all entries up to CommitIndex are chosen.
type Commit struct {
	Ballot      ids.Ballot
	CommitIndex uint64
	// Phase is that of the entry at CommitIndex in two-phase commit. Entries are opaque here,
	// so the caller fills it in.
	Phase uint8
}

// Heartbeat shows that the leader of Ballot is alive. Round is its leadership
// round, and Sent the last index that it has sent to the receiver.
type Heartbeat struct {
	Ballot      ids.Ballot
	CommitIndex uint64
	Round       uint64
	Sent        uint64
	ViewFirst   uint64
}

// HeartbeatReply answers a Heartbeat. Its fields have the same meaning as in
// Accepted.
type HeartbeatReply struct {
	Ballot      ids.Ballot
	Round       uint64
	UpTo        uint64
	CommitIndex uint64
	Gap         bool
	Voter
}

// Meet asks whether there is a bank. A joining node sends it to all nodes of its
// cluster. Bank: its own disk has something.
type Meet struct {
	Round uint64
	Bank  bool
}

// MeetReply answers a Meet. Blank: nothing was ever promised, accepted or chosen on the
// sender's Disk. Founders is AppendDisks of the disks that founded the bank, as far as the
// sender knows; only a node that votes sends it. Begin is the last entry that they need
// before they accept others: not 0 after a loss was accepted. Ballot is the sender's promise.
type MeetReply struct {
	Round    uint64
	Disk     uint64
	Blank    bool
	Founders []byte
	Ballot   ids.Ballot
	Begin    uint64
}

// Fetch asks for the chosen entries from FromIndex on. A candidate sends it to a
// node whose promise names a higher commit index than its own.
type Fetch struct {
	Ballot    ids.Ballot
	FromIndex uint64
}

// CatchUp contains chosen entries: from the leader to a follower that is behind, or
// from any node to a candidate that sent a Fetch. None is above CommitIndex. Ballot
// is that of the leader or candidate.
type CatchUp struct {
	Ballot      ids.Ballot
	FirstIndex  uint64
	CommitIndex uint64
	Entries     []byte
}

// CheckpointChunk contains Data at Offset of a checkpoint of Total bytes. Index is
// the last log index that the checkpoint includes.
type CheckpointChunk struct {
	Ballot ids.Ballot
	Index  uint64
	Offset uint64
	Total  uint64
	Data   []byte
}

func (*PreVote) paxosMessage()         {}
func (*PreVoteReply) paxosMessage()    {}
func (*Prepare) paxosMessage()         {}
func (*Promise) paxosMessage()         {}
func (*Reject) paxosMessage()          {}
func (*Accept) paxosMessage()          {}
func (*Accepted) paxosMessage()        {}
func (*Commit) paxosMessage()          {}
func (*Heartbeat) paxosMessage()       {}
func (*HeartbeatReply) paxosMessage()  {}
func (*Meet) paxosMessage()            {}
func (*MeetReply) paxosMessage()       {}
func (*Fetch) paxosMessage()           {}
func (*CatchUp) paxosMessage()         {}
func (*CheckpointChunk) paxosMessage() {}
