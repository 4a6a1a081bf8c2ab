package replica

import (
	"paxbank/internal/topology"
	"paxbank/server/bank"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/twopc"
)

// Config is the configuration of a replica.
type Config struct {
	Topology *topology.Topology
	Self     ids.Node
	Epoch    uint64
	// Disk is the number of this node's disk (paxos.Disk).
	Disk uint64
	// AcceptLoss: the bank goes on from this disk (paxos.Config).
	AcceptLoss bool
	// EarlyRelease: as coordinator, this node unlocks the sender and answers once C is
	// applied, without waiting for the acknowledgement. Nodes of one bank may differ.
	EarlyRelease bool
	Limits       Limits
	// Seed seeds the only source of randomness (timeouts, backoff).
	Seed uint64
	// Observer is informed from the start, also of the entries that New applies.
	Observer Observer
}

// EventKind is the kind of an event.
type EventKind uint8

// The events.
const (
	// EventMessage: Message (of package paxos or twopc) was received from node From.
	EventMessage EventKind = iota + 1
	// EventPeerReset: the connection to node From broke, or there is a new one.
	EventPeerReset
	// EventDurable: all writes up to number Write are on disk.
	EventDurable
	// EventSetLive: Control.SetLive connects or disconnects the node (Live).
	EventSetLive
	// EventSubmit: a client submits Transfer as Request, with a Deadline.
	EventSubmit
	// EventRead: a client reads the balance of Item at a Level, with a Deadline.
	EventRead
	// EventResolve: a client asks for the final outcome of Request, whose sender is
	// Item.
	EventResolve
	// EventMove: a client asks to move Item to cluster To, as Request.
	EventMove
)

// Event is one input of the core. Kind determines which fields are set.
type Event struct {
	Kind    EventKind
	From    ids.Node
	Message any
	Write   uint64
	Live    bool
	// Call identifies a client's call. The Answer repeats it.
	Call      uint64
	Request   ids.Request
	DoneBelow uint64
	Since     uint64 // bank.Entry.Since
	Transfer  ids.Transfer
	Item      int64
	Version   uint32 // of the sender or Item that the client knows; 0 means 1
	To        ids.Cluster
	Deadline  ids.Time
	Level     ReadLevel
	After     uint64 // with ReadSession: the highest Answer.Index of the cluster that the client knows
}

// Send is a message to another node. It may be sent once the write numbered After
// is durable; 0 means at once.
type Send struct {
	To      ids.Node
	Message any
	After   uint64
}

// Answer is the response to a client's call.
type Answer struct {
	Call    uint64
	Outcome bank.Outcome
	// Final: no later send of the request can have another outcome.
	Final   bool
	Balance int64 // of a read with OutcomeCommitted
	Message string
	Leader  ids.Node // with OutcomeNotLeader; 0: unknown
	// With OutcomeCommitted, Index is an index of this cluster's log by which the result
	// is included, and PeerIndex one of the receiver's; 0: not known. PeerMoved: that is
	// Place.Cluster, and not the receiver's first cluster.
	Index, PeerIndex uint64
	PeerMoved        bool
	// With OutcomeMoved: where the item is, and the version that the request named. Session
	// and eventual reads that are served have the item's version in Place.
	Place        twopc.Place
	AskedVersion uint32
}

// Effects is what the event loop has to do after a Step. The next Step reuses the
// slices.
type Effects struct {
	// Write is the number of this batch of Records, or 0 if there are none. Numbers
	// increase by one. EventDurable reports the highest one on disk.
	Write   uint64
	Records []paxos.Record
	Sends   []Send
	Answers []Answer
	// Dropped are messages with implausible ballots, to be logged.
	Dropped []paxos.Dropped
	// Hung, if not 0, is how long the disk has not finished a write when this node
	// stopped leading because of it.
	Hung ids.Duration
	// Loss, if not nil, is what came of Config.AcceptLoss.
	Loss *paxos.Loss
	// Joining: this node does not vote. Status tells why.
	Joining bool
	// Wake is the time at which Step has to be called without an event; 0: not at
	// all.
	Wake ids.Time
}

// Status is the state that a replica reports of itself.
type Status struct {
	Live, Ready, Quorum             bool
	Leader                          ids.Node
	Ballot                          ids.Ballot
	LastIndex, CommitIndex, Applied uint64
	Requests, Locks, UndoRecords    int
	Prepared, Decided               int
	// Quiet: nothing is in progress, and all known entries are applied and on disk.
	Quiet     bool
	Checksum  uint64
	Elections uint64
	// LeaderCommit is the highest index that the node has heard to be chosen.
	LeaderCommit uint64
	// Joining describes a node that does not vote; nil: it does.
	Joining *paxos.Joining
}

// ItemBalance is an item and its balance.
type ItemBalance struct{ Item, Balance int64 }

// ItemPlace is the place of an item that has moved.
type ItemPlace struct {
	Item int64
	twopc.Place
}

// LogRow is one entry of the log as PrintLog shows it. Entry is zero for entries of
// package paxos: NO-OP, VIEW and JOIN.
type LogRow struct {
	Index          uint64
	Ballot, Origin ids.Ballot
	Kind           paxos.Kind
	Entry          bank.Entry
	Status         string // A accepted, C committed, E executed; X undecodable
	Effect         bank.Effect
}

// ViewRow is one NEW-VIEW message sent or received.
type ViewRow struct {
	Ballot      ids.Ballot
	FirstIndex  uint64
	CommitIndex uint64
	Entries     []LogRow
	Sent        bool
}

// LockRow is one lock that is held.
type LockRow struct {
	Item    int64
	Txn     ids.Txn
	Since   ids.Time
	Waiters int
}

// Counters count events since the replica was created, which a reset does.
type Counters struct {
	Outcomes [bank.OutcomeCount]uint64 // answered transfers, by bank.Outcome
	Reads    uint64
	Latency  Histogram
	LockHold Histogram
}
