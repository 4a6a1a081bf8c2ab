package wire

import (
	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/internal/grpcopts"
	pb "paxbank/proto/paxbank/v1"
)

// The largest size of a field of each type, with its tag of one byte.
const (
	varint64Bytes = 1 + 10
	varint32Bytes = 1 + 5
	fixed64Bytes  = 1 + 8
	enumBytes     = 1 + 1
	headerBytes   = 1 + 1 // the tag and the length of a message below 128 bytes
)

// The largest sizes in a ReadRequestBatch.
const (
	maxReadBytes   = headerBytes + 3*varint64Bytes + varint32Bytes // number, item and after; deadline
	readBatchBytes = varint64Bytes + fixed64Bytes + enumBytes      // epoch, topology and level, before the reads
)

// Compile-time check that a batch of reads fits where a batch of transfers does: a negative constant is no uint.
const _ = uint(MaxBatch*(MaxRequestBytes-maxReadBytes) - readBatchBytes)

// The tags of ReadRequestBatch and NumberedRead.
var (
	tagBatchEpoch    = tag(1, protowire.VarintType)
	tagBatchTopology = tag(2, protowire.Fixed64Type)
	tagRead          = tag(3, protowire.BytesType)
	tagBatchLevel    = tag(4, protowire.VarintType)
	tagReadNumber    = tag(1, protowire.VarintType)
	tagReadItem      = tag(2, protowire.VarintType)
	tagReadDeadline  = tag(3, protowire.VarintType)
	tagReadAfter     = tag(4, protowire.VarintType)
)

// AppendReadBatch begins a ReadRequestBatch.
func AppendReadBatch(b []byte, epoch, topology uint64, level pb.ReadLevel) []byte {
	b = protowire.AppendVarint(append(b, tagBatchEpoch), epoch)
	b = protowire.AppendFixed64(append(b, tagBatchTopology), topology)
	if level != 0 {
		b = protowire.AppendVarint(append(b, tagBatchLevel), uint64(level))
	}
	return b
}

// AppendRead adds a read to a ReadRequestBatch. after is the index that the node must have applied, or 0.
func AppendRead(b []byte, number uint64, item int64, deadlineMillis uint32, after uint64) []byte {
	b, start := beginMessage(b, tagRead)
	b = protowire.AppendVarint(append(b, tagReadNumber), number)
	b = protowire.AppendVarint(append(b, tagReadItem), uint64(item))
	b = protowire.AppendVarint(append(b, tagReadDeadline), uint64(deadlineMillis))
	if after != 0 {
		b = protowire.AppendVarint(append(b, tagReadAfter), after)
	}
	return endMessage(b, start)
}

// ReadReply has the fields of an element of a ReadReplyBatch that the load generator needs.
type ReadReply struct {
	Number  uint64
	Result  pb.Result
	Balance int64
	Leader  []byte // not a copy: it is valid only as long as the bytes of the batch
	Index   uint64
}

// NextReadReply decodes the first reply of a ReadReplyBatch and returns the rest; ok is
// false at the end.
func NextReadReply(batch []byte, r *ReadReply) (rest []byte, ok bool, err error) {
	body, rest, ok, err := nextElement(batch)
	if err != nil || !ok {
		return nil, false, err
	}
	*r = ReadReply{}
	var f grpcopts.Field
	for len(body) > 0 {
		if body, err = f.Read(body); err != nil {
			return nil, false, malformed(err)
		}
		switch {
		case f.Is(1, protowire.VarintType):
			r.Number = f.Value
		case f.Is(2, protowire.BytesType):
			if err := parseBalance(f.Bytes, r); err != nil {
				return nil, false, err
			}
		}
	}
	return rest, true, nil
}

// parseBalance decodes the node's answer to one read, a pb.ReadReply, into r.
func parseBalance(b []byte, r *ReadReply) (err error) {
	var f grpcopts.Field
	for len(b) > 0 {
		if b, err = f.Read(b); err != nil {
			return malformed(err)
		}
		switch {
		case f.Is(1, protowire.VarintType):
			r.Result = pb.Result(f.Value)
		case f.Is(2, protowire.VarintType):
			r.Balance = int64(f.Value)
		case f.Is(4, protowire.BytesType):
			r.Leader = f.Bytes
		case f.Is(8, protowire.VarintType):
			r.Index = f.Value
		}
	}
	return nil
}
