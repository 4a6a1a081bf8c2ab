package quota

import (
	"context"
	"errors"
	"io"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"go.uber.org/goleak"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"paxbank/client/nodes/fakebank"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

const allowance = 4 << 20

// flooded connects to a node whose answers are too large, with an allowance.
func flooded(t *testing.T, f *fakebank.Flood) (*grpc.ClientConn, *Node) {
	t.Helper()
	return floodedWith(t, f, (*Node).DialOptions)
}

func floodedWith(t *testing.T, f *fakebank.Flood, options func(*Node) []grpc.DialOption) (*grpc.ClientConn, *Node) {
	t.Helper()
	top, err := topology.Uniform(1, 1, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	bank, err := fakebank.Start(top)
	if err != nil {
		t.Fatal(err)
	}
	bank.Flood = f
	bank.Begin(1)
	n := New(0)
	n.Grant(allowance)
	conn, err := grpc.NewClient("passthrough:///"+bank.Topology().Nodes()[0].Address, append(options(n), grpc.WithTransportCredentials(insecure.NewCredentials()))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		conn.Close()
		bank.Stop()
	})
	return conn, n
}

// calls are one of each kind.
var calls = map[string]func(context.Context, *grpc.ClientConn) error{
	"Status": func(ctx context.Context, c *grpc.ClientConn) error {
		_, err := pb.NewControlClient(c).Status(ctx, &pb.StatusRequest{})
		return err
	},
	"Read": func(ctx context.Context, c *grpc.ClientConn) error {
		_, err := pb.NewBankClient(c).Read(ctx, &pb.ReadRequest{Epoch: 1, Item: 1})
		return err
	},
	"Views": func(ctx context.Context, c *grpc.ClientConn) error {
		_, err := pb.NewInspectClient(c).Views(ctx, &pb.ViewsRequest{})
		return err
	},
	"Log": func(ctx context.Context, c *grpc.ClientConn) error {
		s, err := pb.NewInspectClient(c).Log(ctx, &pb.LogRequest{})
		for err == nil {
			_, err = s.Recv()
		}
		if errors.Is(err, io.EOF) {
			return nil
		}
		return err
	},
	"SubmitStream": func(ctx context.Context, c *grpc.ClientConn) error {
		s, err := pb.NewBankClient(c).SubmitStream(ctx)
		if err != nil {
			return err
		}
		err = s.Send(&pb.TransactionRequestBatch{Requests: []*pb.TransactionRequest{{Epoch: 1, ClientId: 1, Timestamp: 1, Transfer: &pb.Transfer{From: 1, To: 2, Amount: 1}}}})
		if err == nil {
			_, err = s.Recv()
		}
		return err
	},
}

func TestLimits(t *testing.T) {
	for _, tc := range []struct {
		name  string
		flood fakebank.Flood
		// exceeded is the error of each call; "" means that the call succeeds.
		exceeded map[string]string
	}{
		{"regular answers", fakebank.Flood{}, map[string]string{"Status": "", "Read": "", "Views": "", "Log": "", "SubmitStream": ""}},
		{"small answers in gzip", fakebank.Flood{Gzip: true}, map[string]string{"Status": "", "Views": "", "Log": "", "SubmitStream": ""}},
		{"tiny entries", fakebank.Flood{Entries: 1_500_000}, map[string]string{
			"Views": "more than the limit of 4 MiB for one node", "Log": "more than the limit of 4 MiB for one node",
			"SubmitStream": "more than the limit of 4 MiB for one message",
		}},
		{"long texts", fakebank.Flood{Text: 5 << 20}, map[string]string{
			"Status": "more than the limit of 16 KiB for one message", "Read": "more than the limit of 16 KiB for one message",
			"Views": "more than the limit of 4 MiB for one node",
		}},
		{"compressed entries", fakebank.Flood{Entries: 1_500_000, Gzip: true}, map[string]string{
			"Views": "more than the limit of 4 MiB for one node", "Log": "more than the limit of 4 MiB for one node",
		}},
		{"compressed text", fakebank.Flood{Text: 5 << 20, Gzip: true}, map[string]string{
			"Status": "more than the limit of 16 KiB for one message", "Views": "more than the limit of 4 MiB for one node",
		}},
		{"a stream without end", fakebank.Flood{Entries: 100, Endless: true}, map[string]string{"Log": "more than the limit of 4 MiB for one node"}},
	} {
		for name, want := range tc.exceeded {
			t.Run(tc.name+"/"+name, func(t *testing.T) {
				conn, n := flooded(t, &tc.flood)
				ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
				defer cancel()
				err := calls[name](ctx, conn)
				exceeded := n.Passed()
				if want == "" {
					if err != nil || exceeded != nil {
						t.Errorf("%v, %q", err, exceeded)
					}
					return
				}
				want := []string{name + ": answered with " + want}
				if status.Code(err) != codes.ResourceExhausted || !slices.Equal(exceeded, want) {
					t.Errorf("got %v and %q, want %q", err, exceeded, want)
				}
			})
		}
	}
}

// A node that exceeded its allowance is not called again before the next grant.
func TestExhausted(t *testing.T) {
	conn, n := flooded(t, &fakebank.Flood{Calls: []string{"Log"}, Entries: 1_000_000})
	if err := calls["Views"](t.Context(), conn); err != nil {
		t.Fatal(err)
	}
	if err := calls["Log"](t.Context(), conn); err == nil {
		t.Fatal("the log was accepted")
	}
	for _, name := range []string{"Views", "Log"} {
		if err := calls[name](t.Context(), conn); !errors.Is(err, errExhausted) {
			t.Errorf("%s: %v", name, err)
		}
	}
	if err := calls["Status"](t.Context(), conn); err != nil {
		t.Error(err)
	}
	if exceeded := n.Passed(); len(exceeded) != 1 {
		t.Errorf("%q, want one line", exceeded)
	}
	n.Grant(allowance)
	if err := calls["Views"](t.Context(), conn); err != nil {
		t.Error(err)
	}
}

func TestSmallAnswers(t *testing.T) {
	read := func(f fakebank.Flood) error {
		conn, _ := floodedWith(t, &f, (*Node).SmallAnswerOptions)
		return calls["Read"](t.Context(), conn)
	}
	if err := read(fakebank.Flood{}); err != nil {
		t.Errorf("a regular answer: %v", err)
	}
	if err := read(fakebank.Flood{Text: 2 * smallMessage}); status.Code(err) != codes.ResourceExhausted {
		t.Errorf("a long text: %v", err)
	}
	if err := read(fakebank.Flood{Error: 2 << 20}); err == nil || len(err.Error()) > 2*headerList {
		t.Error("a long error was accepted")
	}
}

func TestLongErrors(t *testing.T) {
	conn, _ := flooded(t, &fakebank.Flood{Error: 2 << 20})
	err := calls["Status"](t.Context(), conn)
	if err == nil || len(err.Error()) > 2*headerList {
		t.Errorf("an error of %d bytes", len(err.Error()))
	}
}

// The estimate is near the memory that a message takes, and never far below it.
func TestDecodedSize(t *testing.T) {
	const n = 20_000
	filled := &pb.LogReply{}
	for i := range uint64(n) {
		filled.Entries = append(filled.Entries, &pb.LogEntry{
			Index: i, Seq: i, Ballot: "1.n1", Origin: "1.n1", Kind: "transfer", TxnId: "faf36b432261ea68/1@1.n1#1", ClientId: 1 << 60, Timestamp: i,
			Transfer: &pb.Transfer{From: 1, To: 2, Amount: 3}, Status: "E", Effect: "applied",
		})
	}
	packed := &pb.BalanceRequest{Items: make([]int64, 40*n)}
	for name, m := range map[string]proto.Message{
		"entries": filled, "empty entries": &pb.LogReply{Entries: slices.Repeat([]*pb.LogEntry{{}}, n)}, "numbers": packed,
	} {
		data, err := proto.Marshal(m)
		if err != nil {
			t.Fatal(err)
		}
		weight := decodedSize(data, m.ProtoReflect().Descriptor(), 1<<40)
		var before, after runtime.MemStats
		for range 3 { // pools are emptied by the second
			runtime.GC()
		}
		runtime.ReadMemStats(&before)
		got := m.ProtoReflect().New().Interface()
		if err := proto.Unmarshal(data, got); err != nil {
			t.Fatal(err)
		}
		runtime.GC()
		runtime.ReadMemStats(&after)
		took := int64(after.HeapAlloc) - int64(before.HeapAlloc)
		runtime.KeepAlive(got)
		if weight < took*3/4 || weight > took*2 {
			t.Errorf("%s: estimated %d bytes, it took %d", name, weight, took)
		}
		if limited := decodedSize(data, m.ProtoReflect().Descriptor(), 1000); limited <= 1000 || name != "numbers" && limited > 3000 {
			t.Errorf("%s: with a limit of 1000, estimated %d", name, limited)
		}
	}
}

func TestClip(t *testing.T) {
	long := strings.Repeat("é", 400)
	a, b := Clip(long+"a", 101), Clip(long+"b", 101)
	if a == b || !strings.HasPrefix(a, strings.Repeat("é", 50)+"… (801 bytes, checksum ") || len(a) > 150 {
		t.Errorf("%q, %q", a, b)
	}
	if got := Clip("short", 5); got != "short" {
		t.Error(got)
	}
}

// For any input decodedSize returns, and it counts every entry.
func FuzzDecodedSize(f *testing.F) {
	f.Add([]byte("\x0a\x00\x0a\x02\x08\x01"))
	f.Fuzz(func(t *testing.T, data []byte) {
		reply := &pb.LogReply{}
		weight := decodedSize(data, reply.ProtoReflect().Descriptor(), 1<<40)
		if proto.Unmarshal(data, reply) == nil && weight < int64(200*len(reply.GetEntries())) {
			t.Errorf("%d entries are estimated at %d bytes", len(reply.GetEntries()), weight)
		}
	})
}
