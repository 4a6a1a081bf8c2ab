package transport

import (
	"fmt"
	"math"

	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/twopc"
	"paxbank/server/wire"
)

// Messages are converted field by field to and from the PeerMessage of replica.proto.
// Cross-shard transfers need a dozen small ones each, and allocating generated messages
// for them would cost more than all other processing. Tests compare the bytes with
// those of package protobuf.

// coder writes, reads or checks the fields of one message. Its methods are called for
// each field in ascending order of field numbers.
type coder struct {
	mode mode
	b    []byte     // writing: the message so far
	f    wire.Field // reading: the current field
	rest []byte     // reading: the fields after it
	err  error      // the first error
}

type mode uint8

const (
	writing  mode = iota
	reading       // the method with the current field's number stores it and moves on
	checking      // validates the message, including absent fields
)

func (c *coder) fail(format string, args ...any) {
	if c.err == nil {
		c.err = fmt.Errorf(format, args...)
	}
}

func (c *coder) found(n protowire.Number, kind protowire.Type) bool {
	return c.mode == reading && c.f.Is(n, kind)
}

func (c *coder) varint(n protowire.Number, v uint64) {
	if v != 0 {
		c.b = protowire.AppendVarint(protowire.AppendTag(c.b, n, protowire.VarintType), v)
	}
}

// number is a varint field with a largest valid value.
func number[T ~uint8 | ~uint16 | ~uint32 | ~uint64 | ~int64](c *coder, n protowire.Number, p *T, limit uint64) {
	switch {
	case c.mode == writing:
		c.varint(n, uint64(*p))
	case c.found(n, protowire.VarintType):
		if c.f.Value > limit {
			c.fail("field %d is %d, more than %d", n, c.f.Value, limit)
			return
		}
		*p = T(c.f.Value)
		c.next()
	}
}

func (c *coder) uint(n protowire.Number, p *uint64)         { number(c, n, p, math.MaxUint64) }
func (c *coder) int(n protowire.Number, p *int64)           { number(c, n, p, math.MaxUint64) }
func (c *coder) node(n protowire.Number, p *ids.Node)       { number(c, n, p, math.MaxUint16) }
func (c *coder) cluster(n protowire.Number, p *ids.Cluster) { number(c, n, p, math.MaxUint16) }

func (c *coder) reason(n protowire.Number, p *twopc.Reason) {
	number(c, n, p, uint64(twopc.ReasonMoved))
}

func (c *coder) answer(n protowire.Number, p *twopc.Answer) {
	number(c, n, p, uint64(twopc.AnswerNotLeader))
}

func (c *coder) bool(n protowire.Number, p *bool) {
	switch {
	case c.mode == writing && *p:
		c.varint(n, 1)
	case c.found(n, protowire.VarintType):
		*p = c.f.Value != 0
		c.next()
	}
}

func (c *coder) fixed(n protowire.Number, p *uint64) {
	switch {
	case c.mode == writing && *p != 0:
		c.b = protowire.AppendFixed64(protowire.AppendTag(c.b, n, protowire.Fixed64Type), *p)
	case c.found(n, protowire.Fixed64Type):
		*p = c.f.Value
		c.next()
	}
}

// bytes is a length-delimited field. The slice is shared with the message, not copied.
func (c *coder) bytes(n protowire.Number, p *[]byte) {
	switch {
	case c.mode == writing && len(*p) > 0:
		c.b = protowire.AppendBytes(protowire.AppendTag(c.b, n, protowire.BytesType), *p)
	case c.found(n, protowire.BytesType) && len(c.f.Bytes) > 0:
		*p = c.f.Bytes
		c.next()
	}
}

// nested is a message field with less than 128 bytes.
func (c *coder) nested(n protowire.Number, fields func()) {
	switch {
	case c.mode == writing:
		c.b = append(protowire.AppendTag(c.b, n, protowire.BytesType), 0)
		at := len(c.b)
		fields()
		c.b[at-1] = byte(len(c.b) - at)
	case c.mode == checking:
		fields()
	case c.found(n, protowire.BytesType):
		rest := c.rest
		c.read(c.f.Bytes, fields)
		c.rest = rest
		c.next()
	}
}

// next moves to the next field. At the end and after an error its number is 0.
func (c *coder) next() {
	if len(c.rest) == 0 || c.err != nil {
		c.f.Number = 0
	} else if c.rest, c.err = c.f.Read(c.rest); c.err != nil {
		c.f.Number = 0
	}
}

// read calls fields until all of b is read: once, if its fields are in ascending order.
func (c *coder) read(b []byte, fields func()) {
	c.rest = b
	for c.next(); c.f.Number != 0; {
		before := len(c.rest)
		if fields(); len(c.rest) == before {
			c.next() // no method took it
		}
	}
}

func (c *coder) optionalBallot(n protowire.Number, p *ids.Ballot) {
	if c.mode == writing && p.IsZero() {
		return
	}
	c.nested(n, func() {
		c.uint(1, &p.Counter)
		c.node(2, &p.Node)
	})
}

// ballot is a ballot that must not be zero.
func (c *coder) ballot(n protowire.Number, p *ids.Ballot) {
	if c.mode == checking && (p.Node == 0 || p.Counter == 0) {
		c.fail("ballot %d.n%d is incomplete", p.Counter, p.Node)
		return
	}
	c.optionalBallot(n, p)
}

func (c *coder) txn(n protowire.Number, p *ids.Txn) {
	c.nested(n, func() {
		c.fixed(1, &p.Client)
		c.uint(2, &p.Timestamp)
		c.ballot(3, &p.Ballot)
		number(c, 4, &p.Number, math.MaxUint32)
	})
}

func (c *coder) age(n protowire.Number, p *ids.Age) {
	c.nested(n, func() {
		number(c, 1, &p.Clock, math.MaxUint64)
		c.cluster(2, &p.Cluster)
		c.uint(3, &p.Number)
	})
}

// voter are the fields that Accepted and HeartbeatReply share.
func (c *coder) voter(v *paxos.Voter) {
	c.fixed(6, &v.Disk)
	c.bool(7, &v.Joining)
	c.fixed(8, &v.Before)
	c.uint(9, &v.Format)
}

// fields describes every message once, for all modes, and returns its field number in
// PeerMessage, or 0 for an unknown type.
func (c *coder) fields(m any) protowire.Number {
	switch m := m.(type) {
	case *paxos.PreVote:
		c.ballot(1, &m.Ballot)
		return 1
	case *paxos.PreVoteReply:
		c.ballot(1, &m.Ballot)
		c.bool(2, &m.Granted)
		c.optionalBallot(3, &m.Promised)
		c.node(4, &m.Leader)
		return 2
	case *paxos.Prepare:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.FirstIndex)
		return 3
	case *paxos.Promise:
		c.ballot(1, &m.Ballot)
		c.bytes(2, &m.Accepted)
		c.uint(3, &m.CommitIndex)
		c.fixed(4, &m.Disk)
		return 4
	case *paxos.Reject:
		c.ballot(1, &m.Ballot)
		c.ballot(2, &m.Promised)
		return 5
	case *paxos.Accept:
		c.ballot(1, &m.Ballot)
		c.bool(2, &m.NewView)
		c.uint(3, &m.FirstIndex)
		c.uint(4, &m.ViewFirst)
		c.uint(5, &m.CommitIndex)
		c.uint(6, &m.Round)
		c.bytes(7, &m.Entries)
		return 6
	case *paxos.Accepted:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.UpTo)
		c.uint(3, &m.CommitIndex)
		c.uint(4, &m.Round)
		c.bool(5, &m.Gap)
		c.voter(&m.Voter)
		return 7
	case *paxos.Commit:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.CommitIndex)
		number(c, 3, &m.Phase, math.MaxUint8)
		return 8
	case *paxos.Heartbeat:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.CommitIndex)
		c.uint(3, &m.Round)
		c.uint(4, &m.Sent)
		c.uint(5, &m.ViewFirst)
		return 9
	case *paxos.HeartbeatReply:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.Round)
		c.uint(3, &m.UpTo)
		c.uint(4, &m.CommitIndex)
		c.bool(5, &m.Gap)
		c.voter(&m.Voter)
		return 10
	case *paxos.Fetch:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.FromIndex)
		return 11
	case *paxos.CatchUp:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.FirstIndex)
		c.uint(3, &m.CommitIndex)
		c.bytes(4, &m.Entries)
		return 12
	case *paxos.CheckpointChunk:
		c.ballot(1, &m.Ballot)
		c.uint(2, &m.Index)
		c.uint(3, &m.Offset)
		c.uint(4, &m.Total)
		c.bytes(5, &m.Data)
		return 13
	case *twopc.TwoPCPrepareRequest:
		c.txn(1, &m.Txn)
		c.int(2, &m.Transfer.From)
		c.int(3, &m.Transfer.To)
		c.int(4, &m.Transfer.Amount)
		c.age(5, &m.Age)
		number(c, 6, &m.Remaining, math.MaxUint64)
		c.cluster(7, &m.Cluster)
		return 14
	case *twopc.TwoPCPrepareReply:
		c.txn(1, &m.Txn)
		c.bool(2, &m.Success)
		c.uint(3, &m.Seq)
		c.reason(4, &m.Reason)
		c.node(5, &m.Leader)
		c.cluster(6, &m.Place.Cluster)
		number(c, 7, &m.Place.Version, math.MaxUint32)
		return 15
	case *twopc.TwoPCCommitRequest:
		c.txn(1, &m.Txn)
		c.uint(2, &m.Seq)
		return 16
	case *twopc.TwoPCCommitReply:
		c.txn(1, &m.Txn)
		c.bool(2, &m.Success)
		c.uint(3, &m.Seq)
		c.node(4, &m.Leader)
		return 17
	case *twopc.TwoPCAbortRequest:
		c.txn(1, &m.Txn)
		c.reason(2, &m.Reason)
		return 18
	case *twopc.TwoPCAbortReply:
		c.txn(1, &m.Txn)
		c.bool(2, &m.Success)
		c.node(3, &m.Leader)
		return 19
	case *twopc.TwoPCInquiryRequest:
		c.txn(1, &m.Txn)
		c.uint(2, &m.Seq)
		return 20
	case *twopc.TwoPCInquiryReply:
		c.txn(1, &m.Txn)
		c.uint(2, &m.Seq)
		c.answer(3, &m.Answer)
		c.node(4, &m.Leader)
		return 21
	case *twopc.LeaderAnnouncement:
		c.cluster(1, &m.Cluster)
		c.ballot(2, &m.Ballot)
		return 22
	case *paxos.Meet:
		c.uint(1, &m.Round)
		c.bool(2, &m.Bank)
		return 23
	case *paxos.MeetReply:
		c.uint(1, &m.Round)
		c.fixed(2, &m.Disk)
		c.bool(3, &m.Blank)
		c.bytes(4, &m.Founders)
		c.optionalBallot(5, &m.Ballot)
		c.uint(6, &m.Begin)
		return 24
	case *twopc.TwoPCMoveRequest:
		c.txn(1, &m.Txn)
		c.int(2, &m.Item)
		number(c, 3, &m.Version, math.MaxUint32)
		c.int(4, &m.Balance)
		c.age(5, &m.Age)
		number(c, 6, &m.Remaining, math.MaxUint64)
		c.cluster(7, &m.Cluster)
		return 25
	}
	return 0
}

// newMessage returns an empty message for a field number of PeerMessage, or nil if the
// number is unknown.
func newMessage(n protowire.Number) any {
	switch n {
	case 1:
		return &paxos.PreVote{}
	case 2:
		return &paxos.PreVoteReply{}
	case 3:
		return &paxos.Prepare{}
	case 4:
		return &paxos.Promise{}
	case 5:
		return &paxos.Reject{}
	case 6:
		return &paxos.Accept{}
	case 7:
		return &paxos.Accepted{}
	case 8:
		return &paxos.Commit{}
	case 9:
		return &paxos.Heartbeat{}
	case 10:
		return &paxos.HeartbeatReply{}
	case 11:
		return &paxos.Fetch{}
	case 12:
		return &paxos.CatchUp{}
	case 13:
		return &paxos.CheckpointChunk{}
	case 14:
		return &twopc.TwoPCPrepareRequest{}
	case 15:
		return &twopc.TwoPCPrepareReply{}
	case 16:
		return &twopc.TwoPCCommitRequest{}
	case 17:
		return &twopc.TwoPCCommitReply{}
	case 18:
		return &twopc.TwoPCAbortRequest{}
	case 19:
		return &twopc.TwoPCAbortReply{}
	case 20:
		return &twopc.TwoPCInquiryRequest{}
	case 21:
		return &twopc.TwoPCInquiryReply{}
	case 22:
		return &twopc.LeaderAnnouncement{}
	case 23:
		return &paxos.Meet{}
	case 24:
		return &paxos.MeetReply{}
	case 25:
		return &twopc.TwoPCMoveRequest{}
	}
	return nil
}
