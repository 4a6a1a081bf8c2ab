package wire

import (
	"math"
	"testing"

	"google.golang.org/grpc/mem"
	"google.golang.org/protobuf/proto"

	"paxbank/internal/grpcopts"
	pb "paxbank/proto/paxbank/v1"
)

func TestRequestsAreThoseOfProtobuf(t *testing.T) {
	requests := []Request{
		{Epoch: 1, Topology: 2, Client: 3, Timestamp: 4, DoneBelow: 4, From: 5, To: 6, Amount: 7, DeadlineMillis: 8},
		{Epoch: 1, Topology: 2, Client: 3, Timestamp: 5, DoneBelow: 4, From: 5, To: 6, Amount: 7, DeadlineMillis: 8, Version: 2},
		{math.MaxUint64, math.MaxUint64, math.MaxUint64, math.MaxUint64, math.MaxUint64, math.MaxInt64, math.MaxInt64, math.MaxInt64, math.MaxUint32, math.MaxUint32},
	}
	var got []byte
	want := &pb.TransactionRequestBatch{}
	for i := range requests {
		r := &requests[i]
		before := len(got)
		got = AppendRequest(got, r)
		if n := len(got) - before; n > MaxRequestBytes {
			t.Errorf("request of %d bytes, more than %d", n, MaxRequestBytes)
		}
		want.Requests = append(want.Requests, &pb.TransactionRequest{
			Epoch: r.Epoch, Topology: r.Topology, ClientId: r.Client, Timestamp: r.Timestamp, DoneBelow: r.DoneBelow,
			Transfer: &pb.Transfer{From: r.From, To: r.To, Amount: r.Amount}, DeadlineMs: r.DeadlineMillis, ItemVersion: r.Version,
		})
	}
	read := &pb.TransactionRequestBatch{}
	if err := proto.Unmarshal(got, read); err != nil {
		t.Fatal(err)
	}
	if !proto.Equal(read, want) {
		t.Errorf("decoded %v, want %v", read, want)
	}
}

func TestRepliesAreThoseOfProtobuf(t *testing.T) {
	batch := &pb.TransactionReplyBatch{Replies: []*pb.TransactionReply{
		{ClientId: 1, Timestamp: 2, Success: true, Result: pb.Result_RESULT_COMMITTED, Final: true, Epoch: 9},
		{},
		{ClientId: math.MaxUint64, Timestamp: math.MaxUint64, Result: pb.Result_RESULT_NOT_LEADER, Message: "ask n2", Leader: "n2"},
		{ClientId: 1, Timestamp: 3, Result: pb.Result_RESULT_MOVED, Final: true, Cluster: "c3", ItemVersion: 4, AskedVersion: 3},
	}}
	data, err := proto.Marshal(batch)
	if err != nil {
		t.Fatal(err)
	}
	var in grpcopts.In
	if err := (grpcopts.Codec{}).Unmarshal(mem.BufferSlice{mem.SliceBuffer(data[:3]), mem.SliceBuffer(data[3:])}, &in); err != nil {
		t.Fatal(err)
	}
	rest := in.Bytes
	for _, want := range batch.GetReplies() {
		var r Reply
		var ok bool
		if rest, ok, err = NextReply(rest, &r); err != nil || !ok {
			t.Fatalf("no reply left (%v), want %v", err, want)
		}
		if r.Client != want.GetClientId() || r.Timestamp != want.GetTimestamp() || r.Result != want.GetResult() ||
			r.Final != want.GetFinal() || string(r.Leader) != want.GetLeader() ||
			string(r.Cluster) != want.GetCluster() || r.Version != want.GetItemVersion() || r.Asked != want.GetAskedVersion() {
			t.Errorf("got %+v, want %v", r, want)
		}
	}
	if _, ok, err := NextReply(rest, &Reply{}); ok || err != nil {
		t.Errorf("one reply too many, or %v", err)
	}
}

// FuzzNextReply: the decoder does not panic, and agrees with protobuf.
func FuzzNextReply(f *testing.F) {
	data, err := proto.Marshal(&pb.TransactionReplyBatch{Replies: []*pb.TransactionReply{{ClientId: 7, Timestamp: 8, Result: pb.Result_RESULT_ABORTED, Leader: "n1"}}})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	f.Add([]byte{0x0a, 0x02, 0x10, 0x01})
	f.Add([]byte{0x12, 0x00, 0x0a})
	f.Fuzz(func(t *testing.T, data []byte) {
		want := &pb.TransactionReplyBatch{}
		known := proto.Unmarshal(data, want) == nil
		rest, n := data, 0
		for {
			var r Reply
			var ok bool
			var err error
			if rest, ok, err = NextReply(rest, &r); err != nil {
				if known {
					t.Fatalf("refused (%v), but protobuf reads %v", err, want)
				}
				return
			}
			if !ok {
				break
			}
			if known {
				w := want.GetReplies()[n]
				if r.Client != w.GetClientId() || r.Timestamp != w.GetTimestamp() || r.Result != w.GetResult() || string(r.Leader) != w.GetLeader() {
					t.Fatalf("reply %d: %+v, protobuf reads %v", n, r, w)
				}
			}
			n++
		}
		if known && n != len(want.GetReplies()) {
			t.Fatalf("%d replies, protobuf reads %d", n, len(want.GetReplies()))
		}
	})
}

func TestReadsAreThoseOfProtobuf(t *testing.T) {
	want := &pb.ReadRequestBatch{Epoch: math.MaxUint64, Topology: math.MaxUint64, Level: pb.ReadLevel_READ_LEVEL_SESSION, Reads: []*pb.NumberedRead{
		{Number: 1, Item: 2, DeadlineMs: 3}, {Number: math.MaxUint64, Item: math.MaxInt64, DeadlineMs: math.MaxUint32, After: math.MaxUint64},
	}}
	got := AppendReadBatch(nil, want.GetEpoch(), want.GetTopology(), want.GetLevel())
	if len(got) > readBatchBytes {
		t.Errorf("the head of the batch takes %d bytes, more than %d", len(got), readBatchBytes)
	}
	for _, q := range want.GetReads() {
		before := len(got)
		got = AppendRead(got, q.GetNumber(), q.GetItem(), q.GetDeadlineMs(), q.GetAfter())
		if n := len(got) - before; n > maxReadBytes {
			t.Errorf("read of %d bytes, more than %d", n, maxReadBytes)
		}
	}
	read := &pb.ReadRequestBatch{}
	if err := proto.Unmarshal(got, read); err != nil {
		t.Fatal(err)
	}
	if !proto.Equal(read, want) {
		t.Errorf("decoded %v, want %v", read, want)
	}
}

// FuzzNextReadReply: the decoder does not panic, and agrees with protobuf.
func FuzzNextReadReply(f *testing.F) {
	data, err := proto.Marshal(&pb.ReadReplyBatch{Replies: []*pb.NumberedReadReply{
		{Number: 7, Reply: &pb.ReadReply{Result: pb.Result_RESULT_COMMITTED, Balance: -8, Epoch: 3, Index: 9}},
		{Number: math.MaxUint64, Reply: &pb.ReadReply{Result: pb.Result_RESULT_NOT_LEADER, Message: "ask n1", Leader: "n1"}},
		{},
	}})
	if err != nil {
		f.Fatal(err)
	}
	f.Add(data)
	f.Add([]byte{0x0a, 0x04, 0x12, 0x02, 0x08, 0x01})
	f.Add([]byte{0x0a, 0x03, 0x12, 0x02, 0x08})
	f.Fuzz(func(t *testing.T, data []byte) {
		want := &pb.ReadReplyBatch{}
		known := proto.Unmarshal(data, want) == nil
		rest, n := data, 0
		for {
			var r ReadReply
			var ok bool
			var err error
			if rest, ok, err = NextReadReply(rest, &r); err != nil {
				if known {
					t.Fatalf("refused (%v), but protobuf reads %v", err, want)
				}
				return
			}
			if !ok {
				break
			}
			if known {
				w := want.GetReplies()[n]
				if r.Number != w.GetNumber() || r.Result != w.GetReply().GetResult() || r.Balance != w.GetReply().GetBalance() || r.Index != w.GetReply().GetIndex() || string(r.Leader) != w.GetReply().GetLeader() {
					t.Fatalf("reply %d: %+v, protobuf reads %v", n, r, w)
				}
			}
			n++
		}
		if known && n != len(want.GetReplies()) {
			t.Fatalf("%d replies, protobuf reads %d", n, len(want.GetReplies()))
		}
	})
}
