package bank

import (
	"encoding/binary"
	"fmt"
	"slices"

	"paxbank/server/ids"
)

// Kind is the kind of a log entry.
type Kind uint8

// The kinds of entry that the bank applies. NO-OP and VIEW belong to package paxos.
const (
	// KindTransfer is an intra-shard transfer, or one phase of a cross-shard one.
	KindTransfer Kind = iota + 1
	// KindTombstone ensures that a request can never execute.
	KindTombstone
	// KindEnd removes decisions that their participants have acknowledged.
	KindEnd
	// KindBounds sets the bounds of sessions.
	KindBounds
	// KindMove moves an item to another cluster by two-phase commit. Without a phase, the
	// item is where it is to go.
	KindMove
)

// Format is the newest format of entries that this version reads. It adds the short encoding of a transfer. Whatever
// older servers cannot read gets a higher one, and a leader must not propose it before all followers report it.
const Format = 5

// Phase is the step of two-phase commit that an entry records.
type Phase uint8

// The phases. An intra-shard transfer has PhaseNone.
const (
	PhaseNone Phase = iota
	PhasePrepare
	PhaseCommit
	PhaseAbort
)

func (p Phase) String() string { return [...]string{"", "P", "C", "A"}[p] }

// PhaseOf returns the phase of an encoded entry, or PhaseNone for no data.
func PhaseOf(data []byte) Phase {
	if len(data) < 2 {
		return PhaseNone
	}
	return Phase(data[1])
}

// Role is the role of a cluster in a cross-shard transfer.
type Role uint8

// The roles. An intra-shard transfer has RoleNone.
const (
	RoleNone Role = iota
	RoleCoordinator
	RoleParticipant
)

func (r Role) String() string { return [...]string{"", "coordinator", "participant"}[r] }

// Entry is one entry of a cluster's log.
// Index and Origin are assigned by the log and are not part of the encoding.
type Entry struct {
	Index  uint64
	Origin ids.Ballot

	Kind  Kind
	Phase Phase
	Role  Role
	Peer  ids.Cluster
	// Seq is the transaction's sequence number: the index of its first entry. The
	// encoding of a first entry contains 0, and decoding fills in Index.
	Seq uint64
	// Txn is the attempt. An intra-shard transfer has only its Request set.
	Txn ids.Txn
	// PeerSeq of a C is the participant's sequence number. The first entry of a transfer
	// and a tombstone contain the version of the sender's item here. A stored 0 means 1.
	PeerSeq   uint64
	DoneBelow uint64
	// Transfer of a KindMove entry is the item, its version at the new cluster, and its
	// balance; the source's entries have no balance. Of a tombstone it is the sender.
	Transfer ids.Transfer
	Age      ids.Age
	// Since is the commit index that the client knew before its first request. It is 0
	// as long as sessions have no bounds.
	Since uint64
	// Ended are the transactions of a KindEnd entry.
	Ended []ids.Txn
	// Bounds of a KindBounds entry.
	Bounds Bounds
	// FilterPages of a KindBounds entry, unless 0, creates the filter of forgotten clients.
	FilterPages uint32
}

func (e *Entry) String() string {
	switch e.Kind {
	case KindTombstone:
		return fmt.Sprintf("TOMBSTONE %s", e.Txn.Request)
	case KindMove:
		t, way := e.Transfer, fmt.Sprintf("to c%d", e.Peer+1)
		if e.Role == RoleParticipant {
			way = fmt.Sprintf("with %d from c%d", t.Amount, e.Peer+1)
		}
		return fmt.Sprintf("MOVE (%d, %s) item %d %s, version %d, %s", e.Seq, e.Phase, t.From, way, t.To, e.Txn)
	case KindEnd:
		return fmt.Sprintf("END %v", e.Ended)
	case KindBounds:
		return fmt.Sprintf("BOUNDS %+v", e.Bounds)
	}
	if e.Phase == PhaseNone {
		return fmt.Sprintf("%s %s", e.Transfer, e.Txn.Request)
	}
	return fmt.Sprintf("(%d, %s) %s %s %s", e.Seq, e.Phase, e.Role, e.Transfer, e.Txn)
}

// Item returns the item that P changes in the cluster with e's role.
func (e *Entry) Item() int64 {
	if e.Role == RoleParticipant && e.Kind != KindMove {
		return e.Transfer.To
	}
	return e.Transfer.From
}

// ItemVersion returns the version at which a first entry takes effect: that of the
// sender's item, or of the item that is to move.
func (e *Entry) ItemVersion() uint32 {
	if e.Kind != KindMove {
		return max(uint32(e.PeerSeq), 1)
	}
	if e.Phase == PhaseNone {
		return uint32(e.Transfer.To)
	}
	return uint32(e.Transfer.To) - 1
}

// contents returns what a session remembers of a request, to recognise another one
// under the same name.
func (e *Entry) contents() ids.Transfer {
	switch e.Kind {
	case KindTransfer:
		return e.Transfer
	case KindMove:
		return MoveContents(e.Transfer.From, e.Peer)
	}
	return ids.Transfer{}
}

// MoveContents returns the contents of a request to move an item. No transfer has an
// amount of 0.
func MoveContents(item int64, to ids.Cluster) ids.Transfer {
	return ids.Transfer{From: item, To: int64(to)}
}

const (
	entrySize = 3 + 8 + txnSize + 8 + 2 + 8 + 24 + ageSize
	txnSize   = 8 + 8 + 8 + 2 + 4
	ageSize   = 8 + 2 + 8
)

var order = binary.LittleEndian

func appendTxn(b []byte, t ids.Txn) []byte {
	b = order.AppendUint64(b, t.Client)
	b = order.AppendUint64(b, t.Timestamp)
	b = order.AppendUint64(b, t.Ballot.Counter)
	b = order.AppendUint16(b, uint16(t.Ballot.Node))
	return order.AppendUint32(b, t.Number)
}

func decodeTxn(t *ids.Txn, b []byte) {
	f := (*[txnSize]byte)(b)
	t.Client, t.Timestamp = order.Uint64(f[:]), order.Uint64(f[8:])
	t.Ballot.Counter, t.Ballot.Node = order.Uint64(f[16:]), ids.Node(order.Uint16(f[24:]))
	t.Number = order.Uint32(f[26:])
}

// Size is the highest length of the encoding of an entry other than END: that of a first
// entry with Since.
const Size = entrySize + 8

// Append appends the fixed-width encoding of e to b.
func (e *Entry) Append(b []byte) []byte {
	b = append(b, byte(e.Kind), byte(e.Phase), byte(e.Role))
	if e.Kind == KindEnd {
		b = order.AppendUint32(slices.Grow(b, 4+len(e.Ended)*txnSize), uint32(len(e.Ended)))
		for _, t := range e.Ended {
			b = appendTxn(b, t)
		}
		return b
	}
	if e.Kind == KindBounds {
		b = order.AppendUint32(b, e.Bounds.Sessions)
		b = order.AppendUint32(b, e.Bounds.Outcomes)
		if b = order.AppendUint32(b, e.Bounds.PerClient); e.FilterPages != 0 {
			b = order.AppendUint32(b, e.FilterPages)
		}
		return b
	}
	b = order.AppendUint64(b, e.Seq)
	b = appendTxn(b, e.Txn)
	b = order.AppendUint64(b, e.PeerSeq)
	b = order.AppendUint16(b, uint16(e.Peer))
	b = order.AppendUint64(b, e.DoneBelow)
	b = order.AppendUint64(b, uint64(e.Transfer.From))
	b = order.AppendUint64(b, uint64(e.Transfer.To))
	b = order.AppendUint64(b, uint64(e.Transfer.Amount))
	b = order.AppendUint64(b, uint64(e.Age.Clock))
	b = order.AppendUint16(b, uint16(e.Age.Cluster))
	b = order.AppendUint64(b, e.Age.Number)
	if e.Since != 0 {
		b = order.AppendUint64(b, e.Since)
	}
	return b
}

// Decode decodes into e what Append or AppendShort has written. Index and origin come from the
// log.
func (e *Entry) Decode(index uint64, origin ids.Ballot, b []byte) error {
	if len(b) < 3 {
		return fmt.Errorf("entry %d: %d bytes are too short", index, len(b))
	}
	if b[0] == shortTransfer {
		return e.decodeShort(index, origin, b)
	}
	e.Index, e.Origin, e.Kind, e.Phase, e.Role, e.Ended = index, origin, Kind(b[0]), Phase(b[1]), Role(b[2]), e.Ended[:0]
	if e.Kind < KindTransfer || e.Kind > KindMove || e.Phase > PhaseAbort || e.Role > RoleParticipant {
		return fmt.Errorf("entry %d: unknown kind %d, phase %d or role %d", index, b[0], b[1], b[2])
	}
	if e.Kind == KindEnd || e.Kind == KindBounds {
		return e.decodeHousekeeping(b[3:])
	}
	if len(b) != entrySize && len(b) != Size {
		return fmt.Errorf("entry %d: %d bytes, want %d", index, len(b), entrySize)
	}
	// Every replica decodes every entry, so each field is written once and in place.
	f := (*[entrySize - 3]byte)(b[3:])
	if e.Seq = order.Uint64(f[:]); e.Seq == 0 {
		e.Seq = index
	}
	decodeTxn(&e.Txn, f[8:])
	e.PeerSeq = order.Uint64(f[38:])
	e.Peer = ids.Cluster(order.Uint16(f[46:]))
	e.DoneBelow = order.Uint64(f[48:])
	e.Transfer.From = int64(order.Uint64(f[56:]))
	e.Transfer.To = int64(order.Uint64(f[64:]))
	e.Transfer.Amount = int64(order.Uint64(f[72:]))
	e.Age.Clock = ids.Time(order.Uint64(f[80:]))
	e.Age.Cluster = ids.Cluster(order.Uint16(f[88:]))
	e.Age.Number = order.Uint64(f[90:])
	e.Since, e.Bounds, e.FilterPages = 0, Bounds{}, 0
	if len(b) == Size {
		e.Since = order.Uint64(b[entrySize:])
	}
	return nil
}

// decodeHousekeeping decodes the rest of an END or BOUNDS entry.
func (e *Entry) decodeHousekeeping(b []byte) error {
	index := e.Index
	*e = Entry{Index: index, Origin: e.Origin, Kind: e.Kind, Phase: e.Phase, Role: e.Role, Seq: index, Ended: e.Ended}
	if e.Kind == KindEnd {
		if len(b) < 4 || len(b)-4 != int(order.Uint32(b))*txnSize {
			return fmt.Errorf("entry %d: END has %d bytes", index, len(b))
		}
		for b = b[4:]; len(b) > 0; b = b[txnSize:] {
			e.Ended = append(e.Ended, ids.Txn{})
			decodeTxn(&e.Ended[len(e.Ended)-1], b)
		}
		return nil
	}
	if len(b) == 16 {
		if e.FilterPages = order.Uint32(b[12:]); e.FilterPages == 0 || e.FilterPages > MaxFilterPages {
			return fmt.Errorf("entry %d: a filter of %d pages", index, e.FilterPages)
		}
	} else if len(b) != 12 {
		return fmt.Errorf("entry %d: BOUNDS has %d bytes", index, len(b))
	}
	e.Bounds = Bounds{Sessions: order.Uint32(b), Outcomes: order.Uint32(b[4:]), PerClient: order.Uint32(b[8:])}
	if e.Bounds.Sessions == 0 || e.Bounds.Outcomes == 0 || e.Bounds.PerClient == 0 {
		return fmt.Errorf("entry %d: bounds of 0: %+v", index, e.Bounds)
	}
	return nil
}

// Effect is the result of applying an entry.
type Effect uint8

// The effects.
const (
	EffectNone              Effect = iota
	EffectApplied                  // the transfer, C, A, END or tombstone took effect
	EffectPrepared                 // P took effect: the undo record is written
	EffectInsufficientFunds        // the sender's balance was too low; the outcome is cached (intra-shard or coordinator's P)
	EffectInvalid                  // an intra-shard credit would overflow; the outcome is cached
	EffectOverflow                 // void: a participant's P would overflow, so it votes no
	EffectFenced                   // void: first proposed below the highest VIEW applied
	EffectDuplicate                // void: the request has an outcome, or another coordinator's P is prepared
	EffectTooOld                   // void: the request is below its client's low-water mark
	EffectUnmatched                // void: a C or A without a matching prepared transaction
	EffectForgotten                // void: the client may have been forgotten, so the request may have been executed
	EffectSinceAhead               // void: the client claims to know an index that did not exist yet
	EffectMoved                    // void: an item is not here, or not at the version that the request names
)

func (e Effect) String() string {
	return [...]string{"none", "applied", "prepared", "insufficient_funds", "invalid", "overflow",
		"fenced", "duplicate", "too_old", "unmatched", "forgotten", "since_ahead", "moved"}[e]
}

// Void reports whether the entry changed nothing and produced no outcome.
func (e Effect) Void() bool { return e >= EffectOverflow }

// Outcome is the outcome of a request as reported to its client. The numbers are
// those of paxbank.v1.Result.
type Outcome uint8

// The outcomes.
const (
	OutcomeNone              Outcome = 0
	OutcomeCommitted         Outcome = 1
	OutcomeInsufficientFunds Outcome = 2
	OutcomeAborted           Outcome = 3
	OutcomeUnavailable       Outcome = 4
	OutcomeUnknown           Outcome = 5
	OutcomeInvalid           Outcome = 6
	// OutcomeNotLeader is not an outcome of the request: the node cannot answer.
	OutcomeNotLeader Outcome = 7
	// OutcomeMoved is not an outcome either: another cluster has the item.
	OutcomeMoved Outcome = 10
)

// OutcomeCount is the length of an array that is indexed by Outcome.
const OutcomeCount = int(OutcomeMoved) + 1

func (o Outcome) String() string {
	return [OutcomeCount]string{"none", "committed", "insufficient_funds", "aborted", "unavailable", "unknown", "invalid", "not_leader",
		OutcomeMoved: "moved"}[o]
}
