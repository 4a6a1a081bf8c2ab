package main

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/encoding"
	"google.golang.org/grpc/encoding/proto"
	"google.golang.org/grpc/mem"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	protobuf "google.golang.org/protobuf/proto"

	"paxbank/internal/auth"
	"paxbank/internal/testenv"
	pb "paxbank/proto/paxbank/v1"
)

func init() { testenv.MeasuresMemory() }

// raw is a codec that sends bytes unchanged and accepts any reply.
type raw struct{}

func (raw) Marshal(v any) (mem.BufferSlice, error) {
	if b, ok := v.([]byte); ok {
		return mem.BufferSlice{mem.SliceBuffer(b)}, nil
	}
	return encoding.GetCodecV2(proto.Name).Marshal(v)
}
func (raw) Unmarshal(mem.BufferSlice, any) error { return nil }
func (raw) Name() string                         { return proto.Name }

// repeated returns up to size bytes filled with one element.
func repeated(size int, element []byte) []byte {
	b := make([]byte, 0, size)
	for len(b)+len(element) <= size {
		b = append(b, element...)
	}
	return b
}

// nested returns a message field.
func nested(n protowire.Number, body []byte) []byte {
	return protowire.AppendBytes(protowire.AppendTag(nil, n, protowire.BytesType), body)
}

// TestManyLargeCalls sends many of the largest calls of each kind at once and checks
// the peak memory of the server. It uses a real process, whose peak includes all memory
// that other processes lack.
func TestManyLargeCalls(t *testing.T) {
	testenv.Long(t)
	if _, err := os.Stat("/proc/self/status"); err != nil {
		testenv.Unsupported(t, "the peak of a process's memory is read from /proc, which this system does not have")
	}
	const (
		callers = 33
		largest = 4<<20 - 64
		most    = 2 << 30 // half of the 4 GiB that must not be reached
	)
	topo := write(t, "alone.yaml", "clusters: [{id: c1, nodes: [{id: n1}], first_item: 1, last_item: 500000}]\n")
	// Built without the race detector, which would use most of the memory.
	program := testenv.Program(t, "server")
	t.Setenv(auth.TokenVariable, "token")
	p := startCommand(t, exec.CommandContext(t.Context(), program, "--id", "n1", "--listen", "127.0.0.1:0", "--data", filepath.Join(t.TempDir(), "data"), "--topology", topo))
	transfer, err := protobuf.Marshal(&pb.TransactionRequest{Epoch: 1, ClientId: 1, Timestamp: 1, Transfer: &pb.Transfer{From: 1, To: 2, Amount: 1}})
	if err != nil {
		t.Fatal(err)
	}
	request := nested(1, transfer)
	ctx, cancel := context.WithTimeout(t.Context(), 6*testTimeout)
	defer cancel()
	ctx = metadata.AppendToOutgoingContext(ctx, "paxbank-control-token", "token")
	for _, c := range []struct {
		method string
		body   []byte
		stream bool
	}{
		{method: pb.Bank_Submit_FullMethodName, body: nested(100, make([]byte, largest))},
		{method: pb.Bank_SubmitStream_FullMethodName, body: repeated(largest, nested(1, nil)), stream: true},
		{method: pb.Bank_SubmitStream_FullMethodName, body: repeated(60_000*len(request), request), stream: true},
		{method: pb.Bank_ReadStream_FullMethodName, body: repeated(largest, nested(3, nil)), stream: true},
		// A topology of nothing but balances.
		{method: pb.Control_Configure_FullMethodName, body: nested(2, repeated(largest, nested(3, nil)))},
		{method: pb.Inspect_Balance_FullMethodName, body: nested(1, repeated(largest, []byte{1}))},
		{method: pb.Inspect_Balance_FullMethodName, body: nested(1, repeated(1<<18, []byte{1}))},
		{method: pb.Inspect_TransactionStatus_FullMethodName, body: nested(1, repeated(1<<18, []byte{1}))},
		{method: pb.Inspect_Database_FullMethodName, body: []byte{1 << 3, 1}, stream: true},
		{method: pb.Inspect_Log_FullMethodName, stream: true},
	} {
		start := time.Now()
		var wg sync.WaitGroup
		for range callers {
			conn := connect(t, p.address)
			wg.Go(func() {
				if !c.stream {
					_ = conn.Invoke(ctx, c.method, c.body, nil, grpc.ForceCodecV2(raw{}), grpc.MaxCallRecvMsgSize(64<<20)) // most are refused
					return
				}
				s, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, c.method, grpc.ForceCodecV2(raw{}))
				if err != nil {
					t.Error(err)
					return
				}
				_ = s.SendMsg(c.body)
				_ = s.CloseSend()
				for s.RecvMsg(nil) == nil {
				}
			})
		}
		wg.Wait()
		peak := peakMemory(t, p.cmd.Process.Pid)
		t.Logf("%v for %d calls of %s with %d bytes: at most %d MiB so far", time.Since(start).Round(time.Millisecond), callers, c.method, len(c.body), peak>>20)
		if peak > most {
			t.Fatalf("the server had %d MiB, more than %d", peak>>20, most>>20)
		}
	}
	if ctx.Err() != nil {
		t.Fatal("the calls took too long")
	}
	// The server still works, and refuses messages of more than 4 MiB.
	conn := connect(t, p.address)
	if _, err := pb.NewControlClient(conn).Status(ctx, &pb.StatusRequest{}); err != nil {
		t.Error(err)
	}
	err = conn.Invoke(ctx, pb.Inspect_Balance_FullMethodName, make([]byte, 4<<20+1), nil, grpc.ForceCodecV2(raw{}))
	if status.Code(err) != codes.ResourceExhausted {
		t.Errorf("a request of more than 4 MiB: %v", err)
	}
}

// peakMemory returns the peak of a process's resident memory.
func peakMemory(t *testing.T, pid int) int64 {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("/proc", strconv.Itoa(pid), "status"))
	if err != nil {
		t.Fatal(err)
	}
	m := regexp.MustCompile(`VmHWM:\s+(\d+) kB`).FindSubmatch(text)
	if m == nil {
		t.Fatalf("no VmHWM in %s", text)
	}
	kb, err := strconv.ParseInt(string(m[1]), 10, 64)
	if err != nil {
		t.Fatal(err)
	}
	return kb << 10
}
