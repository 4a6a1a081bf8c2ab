// Package wire encodes and decodes the messages of SubmitStream and ReadStream field by field (grpcopts.Codec).
//
// The load generator shares the machine with the nodes, and a protobuf message for every operation would cost more
// than all its other work. The encoding is that of proto.Marshal; a test compares them.
package wire

import (
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/internal/grpcopts"
	pb "paxbank/proto/paxbank/v1"
)

// MaxBatch is the maximum number of transfers in a message. Larger messages would only
// delay their first transfers.
const MaxBatch = 1024

// SendPool contains the buffers of requests. gRPC returns them.
var SendPool grpcopts.Pool

// MaxRequestBytes is the size of the largest request in a batch, its own tag and
// length included. It stays below 128, so that the length is one byte.
const MaxRequestBytes = 2*headerBytes + 6*varint64Bytes + 2*fixed64Bytes + 2*varint32Bytes

// The tags of TransactionRequestBatch, TransactionRequest and Transfer.
var (
	tagRequest   = tag(1, protowire.BytesType)
	tagEpoch     = tag(1, protowire.VarintType)
	tagTopology  = tag(2, protowire.Fixed64Type)
	tagClient    = tag(3, protowire.Fixed64Type)
	tagTimestamp = tag(4, protowire.VarintType)
	tagDoneBelow = tag(5, protowire.VarintType)
	tagTransfer  = tag(6, protowire.BytesType)
	tagFrom      = tag(1, protowire.VarintType)
	tagTo        = tag(2, protowire.VarintType)
	tagAmount    = tag(3, protowire.VarintType)
	tagDeadline  = tag(7, protowire.VarintType)
	tagVersion   = tag(9, protowire.VarintType)
)

// tag REQUIRES: the field's number is below 16, so that its tag is one byte.
func tag(n protowire.Number, t protowire.Type) byte { return byte(protowire.EncodeTag(n, t)) }

// beginMessage appends the tag of a nested message, and a byte for its length. start is where its fields begin.
func beginMessage(b []byte, tag byte) (_ []byte, start int) {
	b = append(b, tag, 0)
	return b, len(b)
}

// endMessage fills in the length of the message that began at start. REQUIRES: that is below 128.
func endMessage(b []byte, start int) []byte {
	b[start-1] = byte(len(b) - start)
	return b
}

// Request is an element of a TransactionRequestBatch. No field but version is zero.
type Request struct {
	Epoch, Topology, Client, Timestamp, DoneBelow uint64
	From, To, Amount                              int64
	DeadlineMillis, Version                       uint32
}

// AppendRequest adds a request to a TransactionRequestBatch.
func AppendRequest(b []byte, r *Request) []byte {
	b, request := beginMessage(b, tagRequest)
	b = protowire.AppendVarint(append(b, tagEpoch), r.Epoch)
	b = protowire.AppendFixed64(append(b, tagTopology), r.Topology)
	b = protowire.AppendFixed64(append(b, tagClient), r.Client)
	b = protowire.AppendVarint(append(b, tagTimestamp), r.Timestamp)
	b = protowire.AppendVarint(append(b, tagDoneBelow), r.DoneBelow)
	b, transfer := beginMessage(b, tagTransfer)
	b = protowire.AppendVarint(append(b, tagFrom), uint64(r.From))
	b = protowire.AppendVarint(append(b, tagTo), uint64(r.To))
	b = protowire.AppendVarint(append(b, tagAmount), uint64(r.Amount))
	b = endMessage(b, transfer)
	b = protowire.AppendVarint(append(b, tagDeadline), uint64(r.DeadlineMillis))
	if r.Version > 0 {
		b = protowire.AppendVarint(append(b, tagVersion), uint64(r.Version))
	}
	return endMessage(b, request)
}

// Reply has the fields of an element of a TransactionReplyBatch that the load generator
// needs. Leader, Message and Cluster point into the message.
type Reply struct {
	Client, Timestamp uint64
	Result            pb.Result
	Final             bool
	Leader            []byte
	Message           []byte
	// With RESULT_MOVED: the cluster that has the sender's item, its version there, and the
	// version that was asked.
	Cluster          []byte
	Version, Asked   uint32
	Index, PeerIndex uint64
}

// nextElement returns the first element of a batch, whose elements are field 1, and the
// rest; ok is false at the end.
func nextElement(batch []byte) (body, rest []byte, ok bool, err error) {
	var f grpcopts.Field
	for len(batch) > 0 {
		if batch, err = f.Read(batch); err != nil {
			return nil, nil, false, malformed(err)
		}
		if f.Is(1, protowire.BytesType) {
			return f.Bytes, batch, true, nil
		}
	}
	return nil, nil, false, nil
}

// NextReply decodes the first reply of a TransactionReplyBatch and returns the rest; ok is
// false at the end.
func NextReply(batch []byte, r *Reply) (rest []byte, ok bool, err error) {
	b, rest, ok, err := nextElement(batch)
	if err != nil || !ok {
		return nil, false, err
	}
	*r = Reply{}
	var f grpcopts.Field
	for len(b) > 0 {
		if b, err = f.Read(b); err != nil {
			return nil, false, malformed(err)
		}
		switch {
		case f.Is(1, protowire.Fixed64Type):
			r.Client = f.Value
		case f.Is(2, protowire.VarintType):
			r.Timestamp = f.Value
		case f.Is(4, protowire.VarintType):
			r.Result = pb.Result(f.Value)
		case f.Is(5, protowire.VarintType):
			r.Final = f.Value != 0
		case f.Is(6, protowire.BytesType):
			r.Message = f.Bytes
		case f.Is(7, protowire.BytesType):
			r.Leader = f.Bytes
		case f.Is(9, protowire.BytesType):
			r.Cluster = f.Bytes
		case f.Is(10, protowire.VarintType):
			r.Version = uint32(f.Value)
		case f.Is(11, protowire.VarintType):
			r.Asked = uint32(f.Value)
		case f.Is(12, protowire.VarintType):
			r.Index = f.Value
		case f.Is(13, protowire.VarintType):
			r.PeerIndex = f.Value
		}
	}
	return rest, true, nil
}

func malformed(err error) error {
	return fmt.Errorf("a node sent a malformed message on a stream: %w", err)
}
