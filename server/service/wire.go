package service

import (
	"google.golang.org/protobuf/encoding/protowire"

	"paxbank/internal/grpcopts"
	pb "paxbank/proto/paxbank/v1"
	"paxbank/server/ids"
	"paxbank/server/wire"
)

// The messages of the streams are converted field by field to and from the types that
// the replica uses, because generated code would allocate each of them. Tests compare
// the bytes with those of package protobuf.

// submitRequest is a TransactionRequest.
type submitRequest struct {
	epoch, topology uint64
	request         ids.Request
	doneBelow       uint64
	hasTransfer     bool
	transfer        ids.Transfer
	deadlineMillis  uint32
	since           uint64
	version         uint32
}

func submitRequestOf(p *pb.TransactionRequest) submitRequest {
	t := p.GetTransfer()
	return submitRequest{
		epoch: p.GetEpoch(), topology: p.GetTopology(),
		request:   ids.Request{Client: p.GetClientId(), Timestamp: p.GetTimestamp()},
		doneBelow: p.GetDoneBelow(), hasTransfer: t != nil,
		transfer:       ids.Transfer{From: t.GetFrom(), To: t.GetTo(), Amount: t.GetAmount()},
		deadlineMillis: p.GetDeadlineMs(), since: p.GetSince(), version: p.GetItemVersion(),
	}
}

// nextRequest reads the next element of a TransactionRequestBatch. ok is false at its
// end.
func nextRequest(batch []byte, q *submitRequest) (rest []byte, ok bool, err error) {
	var f wire.Field
	for len(batch) > 0 {
		if batch, err = f.Read(batch); err != nil {
			return nil, false, err
		}
		if f.Is(1, protowire.BytesType) {
			*q = submitRequest{}
			return batch, true, q.parse(f.Bytes)
		}
	}
	return nil, false, nil
}

func (q *submitRequest) parse(b []byte) (err error) {
	var f wire.Field
	for len(b) > 0 {
		if b, err = f.Read(b); err != nil {
			return err
		}
		switch {
		case f.Is(1, protowire.VarintType):
			q.epoch = f.Value
		case f.Is(2, protowire.Fixed64Type):
			q.topology = f.Value
		case f.Is(3, protowire.Fixed64Type):
			q.request.Client = f.Value
		case f.Is(4, protowire.VarintType):
			q.request.Timestamp = f.Value
		case f.Is(5, protowire.VarintType):
			q.doneBelow = f.Value
		case f.Is(6, protowire.BytesType):
			q.hasTransfer = true
			if err := q.parseTransfer(f.Bytes); err != nil {
				return err
			}
		case f.Is(7, protowire.VarintType):
			q.deadlineMillis = uint32(f.Value)
		case f.Is(8, protowire.VarintType):
			q.since = f.Value
		case f.Is(9, protowire.VarintType):
			q.version = uint32(f.Value)
		}
	}
	return nil
}

func (q *submitRequest) parseTransfer(b []byte) (err error) {
	var f wire.Field
	for len(b) > 0 {
		if b, err = f.Read(b); err != nil {
			return err
		}
		switch {
		case f.Is(1, protowire.VarintType):
			q.transfer.From = int64(f.Value)
		case f.Is(2, protowire.VarintType):
			q.transfer.To = int64(f.Value)
		case f.Is(3, protowire.VarintType):
			q.transfer.Amount = int64(f.Value)
		}
	}
	return nil
}

// submitReply is a TransactionReply.
type submitReply struct {
	request         ids.Request
	result          pb.Result
	final           bool
	message, leader string
	epoch           uint64
	// Places of a committed transfer in the logs of both clusters.
	index, peerIndex uint64
	moved
}

// moved is what replies with RESULT_MOVED contain.
type moved struct {
	cluster        string
	version, asked uint32
}

func (r *submitReply) proto() *pb.TransactionReply {
	return &pb.TransactionReply{
		ClientId: r.request.Client, Timestamp: r.request.Timestamp,
		Success: r.result == pb.Result_RESULT_COMMITTED, Result: r.result, Final: r.final,
		Message: r.message, Leader: r.leader, Epoch: r.epoch,
		Cluster: r.cluster, ItemVersion: r.version, AskedVersion: r.asked,
		Index: r.index, PeerIndex: r.peerIndex,
	}
}

// Tags of TransactionReply, one byte each.
const (
	replyElement   = 1<<3 | byte(protowire.BytesType)
	replyClient    = 1<<3 | byte(protowire.Fixed64Type)
	replyTimestamp = 2<<3 | byte(protowire.VarintType)
	replySuccess   = 3<<3 | byte(protowire.VarintType)
	replyResult    = 4<<3 | byte(protowire.VarintType)
	replyFinal     = 5<<3 | byte(protowire.VarintType)
	replyMessage   = 6<<3 | byte(protowire.BytesType)
	replyLeader    = 7<<3 | byte(protowire.BytesType)
	replyEpoch     = 8<<3 | byte(protowire.VarintType)
	replyCluster   = 9<<3 | byte(protowire.BytesType)
	replyVersion   = 10<<3 | byte(protowire.VarintType)
	replyAsked     = 11<<3 | byte(protowire.VarintType)
	replyIndex     = 12<<3 | byte(protowire.VarintType)
	replyPeerIndex = 13<<3 | byte(protowire.VarintType)
)

// appendReply appends an element to a TransactionReplyBatch.
func appendReply(b []byte, r *submitReply) []byte {
	size := 0
	if r.request.Client != 0 {
		size += 1 + 8
	}
	size += varintField(r.request.Timestamp)
	success := r.result == pb.Result_RESULT_COMMITTED
	if success {
		size += 2
	}
	size += varintField(uint64(r.result))
	if r.final {
		size += 2
	}
	size += stringField(r.message) + stringField(r.leader) + varintField(r.epoch) +
		stringField(r.cluster) + varintField(uint64(r.version)) + varintField(uint64(r.asked)) +
		varintField(r.index) + varintField(r.peerIndex)

	b = append(b, replyElement)
	b = protowire.AppendVarint(b, uint64(size))
	if r.request.Client != 0 {
		b = protowire.AppendFixed64(append(b, replyClient), r.request.Client)
	}
	b = appendVarintField(b, replyTimestamp, r.request.Timestamp)
	if success {
		b = append(b, replySuccess, 1)
	}
	b = appendVarintField(b, replyResult, uint64(r.result))
	if r.final {
		b = append(b, replyFinal, 1)
	}
	b = appendStringField(b, replyMessage, r.message)
	b = appendStringField(b, replyLeader, r.leader)
	b = appendVarintField(b, replyEpoch, r.epoch)
	b = appendStringField(b, replyCluster, r.cluster)
	b = appendVarintField(b, replyVersion, uint64(r.version))
	b = appendVarintField(b, replyAsked, uint64(r.asked))
	b = appendVarintField(b, replyIndex, r.index)
	return appendVarintField(b, replyPeerIndex, r.peerIndex)
}

// readBatch contains the fields that all reads of a ReadRequestBatch share.
type readBatch struct {
	epoch, topology uint64
	level           pb.ReadLevel
}

// parseReadBatch reads the shared fields, which may follow the reads.
func parseReadBatch(b []byte) (batch readBatch, err error) {
	var f wire.Field
	for len(b) > 0 {
		if b, err = f.Read(b); err != nil {
			return batch, err
		}
		switch {
		case f.Is(1, protowire.VarintType):
			batch.epoch = f.Value
		case f.Is(2, protowire.Fixed64Type):
			batch.topology = f.Value
		case f.Is(4, protowire.VarintType):
			batch.level = pb.ReadLevel(f.Value)
		}
	}
	return batch, nil
}

// readRequest is a NumberedRead.
type readRequest struct {
	number         uint64
	item           int64
	deadlineMillis uint32
	after          uint64
}

// nextRead reads the next element of a ReadRequestBatch. ok is false at its end.
func nextRead(batch []byte, q *readRequest) (rest []byte, ok bool, err error) {
	var f wire.Field
	for len(batch) > 0 {
		if batch, err = f.Read(batch); err != nil {
			return nil, false, err
		}
		if !f.Is(3, protowire.BytesType) {
			continue
		}
		*q = readRequest{}
		for b := f.Bytes; len(b) > 0; {
			if b, err = f.Read(b); err != nil {
				return nil, false, err
			}
			switch {
			case f.Is(1, protowire.VarintType):
				q.number = f.Value
			case f.Is(2, protowire.VarintType):
				q.item = int64(f.Value)
			case f.Is(3, protowire.VarintType):
				q.deadlineMillis = uint32(f.Value)
			case f.Is(4, protowire.VarintType):
				q.after = f.Value
			}
		}
		return batch, true, nil
	}
	return nil, false, nil
}

// readReply is a ReadReply.
type readReply struct {
	result          pb.Result
	balance         int64
	message, leader string
	epoch, index    uint64
	moved
}

func (r *readReply) proto() *pb.ReadReply {
	return &pb.ReadReply{Result: r.result, Balance: r.balance, Message: r.message, Leader: r.leader, Epoch: r.epoch,
		Cluster: r.cluster, ItemVersion: r.version, Index: r.index}
}

// Tags of NumberedReadReply and ReadReply, one byte each.
const (
	numberedElement = 1<<3 | byte(protowire.BytesType)
	numberedNumber  = 1<<3 | byte(protowire.VarintType)
	numberedReply   = 2<<3 | byte(protowire.BytesType)
	readResult      = 1<<3 | byte(protowire.VarintType)
	readBalance     = 2<<3 | byte(protowire.VarintType)
	readMessage     = 3<<3 | byte(protowire.BytesType)
	readLeader      = 4<<3 | byte(protowire.BytesType)
	readEpoch       = 5<<3 | byte(protowire.VarintType)
	readCluster     = 6<<3 | byte(protowire.BytesType)
	readVersion     = 7<<3 | byte(protowire.VarintType)
	readIndex       = 8<<3 | byte(protowire.VarintType)
)

// appendRead appends an element to a ReadReplyBatch.
func appendRead(b []byte, number uint64, r *readReply) []byte {
	inner := varintField(uint64(r.result)) + varintField(uint64(r.balance)) + stringField(r.message) + stringField(r.leader) + varintField(r.epoch) +
		stringField(r.cluster) + varintField(uint64(r.version)) + varintField(r.index)
	b = append(b, numberedElement)
	b = protowire.AppendVarint(b, uint64(varintField(number)+1+protowire.SizeBytes(inner)))
	b = appendVarintField(b, numberedNumber, number)
	b = append(b, numberedReply)
	b = protowire.AppendVarint(b, uint64(inner))
	b = appendVarintField(b, readResult, uint64(r.result))
	b = appendVarintField(b, readBalance, uint64(r.balance))
	b = appendStringField(b, readMessage, r.message)
	b = appendStringField(b, readLeader, r.leader)
	b = appendVarintField(b, readEpoch, r.epoch)
	b = appendStringField(b, readCluster, r.cluster)
	b = appendVarintField(b, readVersion, uint64(r.version))
	return appendVarintField(b, readIndex, r.index)
}

func varintField(v uint64) int {
	if v == 0 {
		return 0
	}
	return 1 + protowire.SizeVarint(v)
}

func stringField(s string) int {
	if s == "" {
		return 0
	}
	return 1 + protowire.SizeBytes(len(s))
}

func appendVarintField(b []byte, tag byte, v uint64) []byte {
	if v == 0 {
		return b
	}
	return protowire.AppendVarint(append(b, tag), v)
}

func appendStringField(b []byte, tag byte, s string) []byte {
	if s == "" {
		return b
	}
	return protowire.AppendString(append(b, tag), s)
}

// buffers are reused for the messages of streams. gRPC returns them.
var buffers grpcopts.Pool

// replyBuffer is above the size below which gRPC does not return a buffer.
const replyBuffer = 2 << 10

// outgoing returns the message in a buffer of the pool.
func outgoing(b *[]byte) grpcopts.Out { return grpcopts.Out{Bytes: b, Pool: &buffers} }
