package wire

import (
	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/internal/wirefield"
	pb "paxbank/proto/paxbank/v1"
)

// Maximum sizes in a ReadRequestBatch: of a read with its tag and length, and of the fields
// before the reads.
const (
	maxReadBytes   = 2 + 11 + 11 + 6 + 11
	readBatchBytes = 11 + 9 + 2
)

// Compile-time check that a batch of reads fits into a buffer of sendPool.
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

// AppendRead adds a read to a ReadRequestBatch. Only after may be zero.
func AppendRead(b []byte, number uint64, item int64, deadlineMillis uint32, after uint64) []byte {
	b = append(b, tagRead, 0)
	at := len(b)
	b = protowire.AppendVarint(append(b, tagReadNumber), number)
	b = protowire.AppendVarint(append(b, tagReadItem), uint64(item))
	b = protowire.AppendVarint(append(b, tagReadDeadline), uint64(deadlineMillis))
	if after != 0 {
		b = protowire.AppendVarint(append(b, tagReadAfter), after)
	}
	b[at-1] = byte(len(b) - at)
	return b
}

// ReadReply has the fields of an element of a ReadReplyBatch that the load generator needs.
// leader points into the message.
type ReadReply struct {
	Number  uint64
	Result  pb.Result
	Balance int64
	Leader  []byte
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
	var f wirefield.Field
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

// parseBalance decodes a ReadReply.
func parseBalance(b []byte, r *ReadReply) (err error) {
	var f wirefield.Field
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
