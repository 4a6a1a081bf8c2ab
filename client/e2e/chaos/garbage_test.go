package chaos

import (
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"net"
	"strings"
	"testing"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"paxbank/client/input/outcome"
	"paxbank/internal/pbconv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
	"paxbank/proto/peerpb"
)

// garbageTimeout ends one attempt: a node need not answer invalid input.
const garbageTimeout = 2 * time.Second

// methods returns all methods that a node serves.
func methods() []protoreflect.MethodDescriptor {
	var all []protoreflect.MethodDescriptor
	for _, file := range []protoreflect.FileDescriptor{
		pb.File_paxbank_v1_bank_proto, pb.File_paxbank_v1_control_proto, pb.File_paxbank_v1_inspect_proto, peerpb.File_peerpb_replica_proto,
	} {
		for i := range file.Services().Len() {
			for j := range file.Services().Get(i).Methods().Len() {
				all = append(all, file.Services().Get(i).Methods().Get(j))
			}
		}
	}
	return all
}

func path(m protoreflect.MethodDescriptor) string {
	return fmt.Sprintf("/%s/%s", m.Parent().FullName(), m.Name())
}

// raw is a codec that sends bytes unchanged.
type raw struct{}

func (raw) Marshal(v any) ([]byte, error)   { return *v.(*[]byte), nil }
func (raw) Unmarshal(b []byte, v any) error { *v.(*[]byte) = b; return nil }
func (raw) Name() string                    { return "proto" }

// TestGarbage: after any input on its port a node still runs, with the same leader and
// the same balances, and executes transfers.
func TestGarbage(t *testing.T) {
	b := start(t, topology.Default(), patient)
	s := b.session(b.connect())
	move := func(amount int64) {
		t.Helper()
		first := b.topo.Items.Ranges
		for i := range first {
			from, to := first[i].First, first[(i+1)%len(first)].First
			if r := s.Transfer(b.ctx, from, to, amount, commitDeadline); r.Outcome != outcome.Committed {
				t.Errorf("(%d, %d, %d): %s (%s)", from, to, amount, r.Outcome, r.Message)
			}
		}
	}
	move(1)
	leaders, before := b.leaders(), b.awaitIdle()
	seed := seedOf(t)
	t.Logf("CHAOS_SEED=%d", seed)
	r := rand.New(rand.NewPCG(seed, 7))

	for _, attack := range []struct {
		name string
		do   func(*bank, *rand.Rand, *grpc.ClientConn, string)
	}{
		{"bytes on the port", bytesOnPort},
		{"undecodable requests", undecodable},
		{"absurd requests", absurd},
		{"refused commands", refusedCommands},
		{"invalid peers", invalidPeers},
	} {
		for _, id := range b.all() {
			conn, err := grpc.NewClient("passthrough:///"+b.address(id), append(b.processes.Access().DialOptions(id), grpc.WithNoProxy())...)
			if err != nil {
				t.Fatal(err)
			}
			attack.do(b, r, conn, id)
			if err := conn.Close(); err != nil {
				t.Error(err)
			}
		}
		b.checkRunning()
		for c, id := range leaders {
			if st := b.status(id); !st.GetReady() || st.GetBallot() != before[id].GetBallot() {
				t.Errorf("after %s cluster %d has another leader: %v", attack.name, c+1, st)
			}
		}
		move(1)
	}
	b.awaitIdle()
	b.checkBalances("after all garbage", b.topo.Balance)
}

// bytesOnPort sends bytes that are not gRPC.
func bytesOnPort(b *bank, r *rand.Rand, _ *grpc.ClientConn, id string) {
	b.t.Helper()
	const preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"
	settings := "\x00\x00\x00\x04\x00\x00\x00\x00\x00"
	frame := func(length uint32, kind, flags byte, stream uint32, body string) string {
		var head [9]byte
		binary.BigEndian.PutUint32(head[:4], length<<8)
		head[3], head[4] = kind, flags
		binary.BigEndian.PutUint32(head[5:], stream)
		return string(head[:]) + body
	}
	for _, text := range []string{
		"", noise(r, 1), noise(r, 100_000),
		"GET / HTTP/1.1\r\nHost: bank\r\n\r\n",
		preface + noise(r, 10_000),
		preface + settings + noise(r, 10_000),
		preface + settings + frame(math.MaxUint32>>8, 0, 0, 1, "much less"), // a frame that never ends
		preface + settings + frame(8, 1, 4, 1, noise(r, 8)),                 // malformed headers
		preface + settings + frame(4, 8, 0, 0, "\x7f\xff\xff\xff"),          // the largest window
		preface + settings + strings.Repeat(frame(4, 3, 0, 1, "\x00\x00\x00\x08"), 1000),
	} {
		c, err := net.DialTimeout("tcp", b.address(id), callTimeout)
		if err != nil {
			b.t.Errorf("%s accepts no connection: %v", id, err)
			return
		}
		_ = c.SetDeadline(time.Now().Add(garbageTimeout))
		_, _ = io.WriteString(c, text) // the node may have closed the connection
		if half, ok := c.(*net.TCPConn); ok {
			_ = half.CloseWrite()
		}
		_, _ = io.Copy(io.Discard, c)
		_ = c.Close()
	}
}

func noise(r *rand.Rand, n int) string {
	b := make([]byte, 0, n+8)
	for len(b) < n {
		b = binary.LittleEndian.AppendUint64(b, r.Uint64())
	}
	return string(b[:n])
}

// undecodable sends bytes that are not a protobuf message to every method, and to
// methods that do not exist.
func undecodable(b *bank, r *rand.Rand, conn *grpc.ClientConn, id string) {
	b.t.Helper()
	paths := []string{"/paxbank.v1.Bank/Steal", "/paxbank.v1.Vault/Open", "/", "//", "/paxbank.v1.Bank", "/paxbank.v1.Bank/Submit/" + strings.Repeat("x", 4000)}
	for _, m := range methods() {
		paths = append(paths, path(m))
	}
	for i, p := range paths {
		for _, size := range []int{1, 100, 1 << 16} {
			// Field number 0 and wire type 7 do not exist, so no random bytes after them
			// can form a valid message.
			body := []byte("\x07" + noise(r, size))
			err := call(b.ctx, conn, p, body, callTimeout)
			if code := status.Code(err); code == codes.OK || i < 5 && code != codes.Unimplemented {
				b.t.Errorf("%s answers %d meaningless bytes to %s with %v", id, len(body), p, err)
			}
		}
	}
}

// call sends one message to a method, whatever its kind, and returns how the
// call ends.
func call(ctx context.Context, conn *grpc.ClientConn, method string, body []byte, timeout time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	s, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method, grpc.ForceCodec(raw{}), grpc.WaitForReady(true))
	if err != nil {
		return err
	}
	if err := s.SendMsg(&body); err != nil && err != io.EOF {
		return err
	}
	_ = s.CloseSend()
	for {
		var reply []byte
		if err := s.RecvMsg(&reply); err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
	}
}

// absurd sends well-formed requests with extreme numbers to all methods for clients. Only
// one of the numbers is an existing item, so none of the transfers can be executed.
func absurd(b *bank, r *rand.Rand, conn *grpc.ClientConn, id string) {
	b.t.Helper()
	for _, m := range methods() {
		if service := m.Parent().Name(); service != "Bank" && service != "Inspect" {
			continue
		}
		for range 20 {
			msg := newMessage(m.Input())
			scramble(r, msg, b.topo.Hash(), 3)
			body, err := proto.Marshal(msg.Interface())
			if err != nil {
				b.t.Fatal(err)
			}
			// Sometimes repeat the message, which makes its lists long.
			if r.IntN(4) == 0 {
				body = []byte(strings.Repeat(string(body), 1+r.IntN(200)))
			}
			if err := call(b.ctx, conn, path(m), body, garbageTimeout); status.Code(err) == codes.Internal || status.Code(err) == codes.Unknown {
				b.t.Errorf("%s: %s of %v: %v", id, m.Name(), msg, err)
			}
		}
	}
}

func newMessage(d protoreflect.MessageDescriptor) protoreflect.Message {
	t, err := protoregistry.GlobalTypes.FindMessageByName(d.FullName())
	if err != nil {
		panic(err)
	}
	return t.New()
}

// scramble sets fields to extreme values. The epoch and the topology are often valid,
// because a node ignores the other fields otherwise.
func scramble(r *rand.Rand, m protoreflect.Message, topology uint64, depth int) {
	numbers := []int64{0, 1, -1, 2, 9001, math.MaxInt32, math.MaxInt64, math.MinInt64, math.MinInt64 + 1}
	fields := m.Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		n := numbers[r.IntN(len(numbers))]
		value := func() (v protoreflect.Value) {
			switch f.Kind() {
			case protoreflect.Int64Kind:
				if n == 2 && f.Name() != "amount" {
					n = 0 // item 2 is an item
				}
				return protoreflect.ValueOfInt64(n)
			case protoreflect.Uint64Kind, protoreflect.Fixed64Kind:
				switch {
				case f.Name() == "epoch" && r.IntN(4) > 0:
					n = 1
				case f.Name() == "topology" && r.IntN(4) > 0:
					return protoreflect.ValueOfUint64(topology)
				}
				return protoreflect.ValueOfUint64(uint64(n))
			case protoreflect.Uint32Kind:
				return protoreflect.ValueOfUint32(uint32(n))
			case protoreflect.BoolKind:
				return protoreflect.ValueOfBool(n&1 == 1)
			case protoreflect.StringKind:
				return protoreflect.ValueOfString(strings.Repeat("n1", int(uint8(n))))
			case protoreflect.BytesKind:
				return protoreflect.ValueOfBytes([]byte(noise(r, r.IntN(100))))
			case protoreflect.EnumKind:
				return protoreflect.ValueOfEnum(protoreflect.EnumNumber(int32(n)))
			case protoreflect.MessageKind:
				if depth > 0 {
					inner := newMessage(f.Message())
					scramble(r, inner, topology, depth-1)
					return protoreflect.ValueOfMessage(inner)
				}
			}
			return protoreflect.Value{}
		}
		if r.IntN(8) == 0 {
			continue // missing
		}
		if f.IsList() {
			list := m.Mutable(f).List()
			for range r.IntN(5) {
				if v := value(); v.IsValid() {
					list.Append(v)
				}
			}
		} else if v := value(); v.IsValid() {
			m.Set(f, v)
		}
	}
}

// refusedCommands sends invalid Control requests. Each must be refused and change
// nothing.
func refusedCommands(b *bank, _ *rand.Rand, conn *grpc.ClientConn, id string) {
	b.t.Helper()
	ctx, cancel := context.WithTimeout(b.ctx, callTimeout)
	defer cancel()
	control := pb.NewControlClient(conn)
	good := &pb.ConfigureRequest{NodeId: id, Topology: pbconv.TopologyToProto(b.topo), Epoch: 2}
	for i, change := range []func(*pb.ConfigureRequest){
		func(c *pb.ConfigureRequest) { c.NodeId = "" },
		func(c *pb.ConfigureRequest) { c.NodeId = "n\x00" },
		func(c *pb.ConfigureRequest) { c.Epoch = 0 },
		func(c *pb.ConfigureRequest) { c.Topology = nil },
		func(c *pb.ConfigureRequest) { c.Topology.Clusters = nil },
		func(c *pb.ConfigureRequest) { c.Topology.Clusters[0] = nil },
		func(c *pb.ConfigureRequest) { c.Topology.Clusters[0].Nodes = nil },
		func(c *pb.ConfigureRequest) {
			c.Topology.Clusters[1].Nodes = append(c.Topology.Clusters[1].Nodes, c.Topology.Clusters[0].Nodes...)
		},
		func(c *pb.ConfigureRequest) {
			for range 100_000 {
				c.Topology.Clusters = append(c.Topology.Clusters, &pb.Cluster{Id: "c1"})
			}
		},
		func(c *pb.ConfigureRequest) { c.Topology.InitialBalance = -1 },
		func(c *pb.ConfigureRequest) { c.Topology.InitialBalance = math.MaxInt64 },
		func(c *pb.ConfigureRequest) { c.Topology.ItemMap = nil },
		func(c *pb.ConfigureRequest) { c.Topology.ItemMap.Ranges[0].LastItem = math.MaxInt64 },
		func(c *pb.ConfigureRequest) { c.Topology.ItemMap.Ranges[0].FirstItem = math.MinInt64 },
		func(c *pb.ConfigureRequest) { c.Topology.ItemMap.Ranges[2].LastItem = math.MaxInt64 },
		func(c *pb.ConfigureRequest) { c.Topology.ItemMap.Ranges[2].LastItem = math.MaxInt64 - 1 },
		func(c *pb.ConfigureRequest) { c.Topology.ItemMap.Ranges[0].Cluster = "c9" },
		func(c *pb.ConfigureRequest) {
			c.Topology.Balances = []*pb.ItemBalance{{Item: math.MaxInt64, Balance: 1}}
		},
		func(c *pb.ConfigureRequest) {
			c.Topology.Balances = []*pb.ItemBalance{{Item: 1, Balance: math.MinInt64}}
		},
		func(c *pb.ConfigureRequest) { c.Limits = &pb.Limits{HeartbeatMs: math.MaxUint32} },
	} {
		req := proto.CloneOf(good)
		change(req)
		if _, err := control.Configure(ctx, req, waitForReady); status.Code(err) != codes.InvalidArgument {
			b.t.Errorf("%s accepts invalid configuration %d: %v", id, i, err)
		}
	}
	if _, err := control.Reset(ctx, &pb.ResetRequest{Epoch: 0}); status.Code(err) != codes.FailedPrecondition {
		b.t.Errorf("%s accepts epoch 0: %v", id, err)
	}
}

// invalidPeers opens streams between nodes and sends messages that no node sends. With a
// wrong topology, number or epoch the node must ignore them, even if they are valid; with
// the right ones they are malformed.
func invalidPeers(b *bank, r *rand.Rand, conn *grpc.ClientConn, id string) {
	b.t.Helper()
	number, cluster, _ := b.topo.Lookup(id)
	hash := b.topo.Hash()
	depose := &peerpb.Ballot{Counter: math.MaxUint64, Node: uint32(number)}
	harm := []*peerpb.PeerMessage{
		{Message: &peerpb.PeerMessage_Prepare{Prepare: &peerpb.Prepare{Ballot: depose, FirstIndex: 1}}},
		{Message: &peerpb.PeerMessage_PreVote{PreVote: &peerpb.PreVote{Ballot: depose}}},
		{Message: &peerpb.PeerMessage_Commit{Commit: &peerpb.Commit{Ballot: depose, CommitIndex: math.MaxUint64}}},
		{Message: &peerpb.PeerMessage_Heartbeat{Heartbeat: &peerpb.Heartbeat{Ballot: depose, CommitIndex: math.MaxUint64, SentIndex: math.MaxUint64}}},
		{Message: &peerpb.PeerMessage_Accept{Accept: &peerpb.Accept{Ballot: depose, NewView: true, FirstIndex: math.MaxUint64, Entries: []byte(noise(r, 50))}}},
		{Message: &peerpb.PeerMessage_CheckpointChunk{CheckpointChunk: &peerpb.CheckpointChunk{Ballot: depose, Index: math.MaxUint64, Total: math.MaxUint64, Data: []byte("x")}}},
	}
	malformed := []*peerpb.PeerMessage{
		{},
		{Message: &peerpb.PeerMessage_Prepare{}},
		{Message: &peerpb.PeerMessage_Prepare{Prepare: &peerpb.Prepare{Ballot: &peerpb.Ballot{Counter: 1}}}},
		{Message: &peerpb.PeerMessage_Prepare{Prepare: &peerpb.Prepare{Ballot: &peerpb.Ballot{Node: 1}}}},
		{Message: &peerpb.PeerMessage_Prepare{Prepare: &peerpb.Prepare{Ballot: &peerpb.Ballot{Counter: 9, Node: math.MaxUint32}}}},
		{Message: &peerpb.PeerMessage_Accept{Accept: &peerpb.Accept{Ballot: &peerpb.Ballot{Counter: 9, Node: 1 << 16}}}},
		{Message: &peerpb.PeerMessage_TwoPcCommitRequest{TwoPcCommitRequest: &peerpb.TwoPCCommitRequest{Seq: math.MaxUint64}}},
		{Message: &peerpb.PeerMessage_TwoPcInquiryReply{TwoPcInquiryReply: &peerpb.TwoPCInquiryReply{Answer: math.MaxInt32}}},
		{Message: &peerpb.PeerMessage_TwoPcAbortRequest{TwoPcAbortRequest: &peerpb.TwoPCAbortRequest{Reason: math.MinInt32}}},
		{Message: &peerpb.PeerMessage_TwoPcPrepareRequest{TwoPcPrepareRequest: &peerpb.TwoPCPrepareRequest{Cluster: math.MaxUint32, Amount: math.MinInt64, RemainingNs: math.MinInt64}}},
	}
	// Only a node with a lower number may open a stream, and a node of another cluster
	// must not affect the log.
	other := uint32(0)
	if cluster > 0 {
		other = 2
	}
	send := func(from uint32, hello, then uint64, epoch uint64, messages []*peerpb.PeerMessage, welcome bool) {
		b.t.Helper()
		ctx, cancel := context.WithTimeout(b.ctx, callTimeout)
		defer cancel()
		s, err := peerpb.NewPeerClient(conn).Exchange(ctx, waitForReady)
		if err != nil {
			b.t.Errorf("%s: %v", id, err)
			return
		}
		_ = s.Send(&peerpb.Envelope{Topology: hello, Epoch: epoch, From: from})
		if _, err := s.Recv(); (err == nil) != welcome {
			b.t.Errorf("%s answers the hello of number %d of topology %x: %v", id, from, hello, err)
		}
		_ = s.Send(&peerpb.Envelope{Topology: then, Epoch: epoch, From: from, Messages: messages})
		_ = s.CloseSend()
		for err == nil {
			_, err = s.Recv()
		}
	}
	send(1, hash+1, hash, 1, harm, false)
	send(uint32(number), hash, hash, 1, harm, false)
	send(math.MaxUint32, hash, hash, 1, harm, false)
	if other == 0 {
		return
	}
	send(other, hash, hash+1, 1, harm, true) // the topology changes
	send(other, hash, hash, 7, harm, true)   // a future epoch
	send(other, hash, hash, 1, harm, true)   // from another cluster
	send(other, hash, hash, 1, malformed, true)
}
