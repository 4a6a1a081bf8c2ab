package paxos

import "paxbank/server/ids"

// Kind is the kind of an entry. The data of an entry is opaque to this package.
type Kind uint8

// The kinds of entry. The zero Kind marks an index at which nothing was accepted.
const (
	// KindApp: Data belongs to the layer above.
	KindApp Kind = iota + 1
	// KindNoop fills an index at which no promise had a value.
	KindNoop
	// KindView is the first entry that a leader proposes itself. Its Origin is the
	// leader's ballot.
	KindView
	// KindJoin replaces the disk that votes for a node (lostdisk.go). The layer above
	// passes over it like a NO-OP.
	KindJoin
)

// Entry is one position of the log.
type Entry struct {
	Index uint64
	// Ballot is the ballot at which this node accepted the entry.
	Ballot ids.Ballot
	// Origin is the ballot that first proposed it. Re-proposals preserve it.
	Origin ids.Ballot
	Kind   Kind
	Data   []byte
}

// View is one NEW-VIEW message that this node has sent or received.
type View struct {
	Ballot      ids.Ballot
	FirstIndex  uint64
	CommitIndex uint64
	Entries     []Entry
	Sent        bool
}
