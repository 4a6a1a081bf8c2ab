package links

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/connectivity"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/health"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/status"

	"paxbank/internal/grpcopts"
	"paxbank/internal/ports"
	"paxbank/internal/topology"
)

const testTimeout = 20 * time.Second

// nodes starts a server for each node of a bank of 3, and links between them.
func nodes(t testing.TB, o Options) *Links {
	t.Helper()
	top, err := topology.Uniform(1, 3, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	for i := range top.Clusters[0].Nodes {
		listener, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		top.Clusters[0].Nodes[i].Address = listener.Addr().String()
		serve(t, listener)
	}
	l, err := New(top, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
	return l
}

func serve(t testing.TB, listener net.Listener) {
	server := grpc.NewServer()
	healthpb.RegisterHealthServer(server, health.NewServer())
	go server.Serve(listener)
	t.Cleanup(server.Stop)
}

// peer is a connection from one node to another, through their link.
type peer struct {
	t      testing.TB
	client healthpb.HealthClient
	conn   *grpc.ClientConn
}

func connect(t testing.TB, l *Links, from, to string) peer {
	t.Helper()
	conn, err := grpc.NewClient(grpcopts.Target(l.Addresses(from)[to]), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	return peer{t, healthpb.NewHealthClient(conn), conn}
}

// call makes one call, again if its connection ends, and returns how long it took.
func (p peer) call() time.Duration {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()
	start := time.Now()
	for {
		_, err := p.client.Check(ctx, &healthpb.HealthCheckRequest{}, grpc.WaitForReady(true))
		if err == nil {
			return time.Since(start)
		}
		if status.Code(err) != codes.Unavailable {
			p.t.Fatal(err)
		}
	}
}

// silent checks that a call is not answered for a while.
func (p peer) silent() {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
	defer cancel()
	if r, err := p.client.Check(ctx, &healthpb.HealthCheckRequest{}, grpc.WaitForReady(true)); status.Code(err) != codes.DeadlineExceeded {
		p.t.Fatalf("the call was answered: %v, %v", r, err)
	}
}

// A node has its own address, and one of a link for each peer. The fingerprint of the topology
// is the same for all.
func TestTopologies(t *testing.T) {
	l := nodes(t, Options{})
	seen := map[string]bool{}
	for _, n := range l.topology.Nodes() {
		told := l.Topology(n.ID)
		if told.Hash() != l.topology.Hash() {
			t.Errorf("%s is told another bank", n.ID)
		}
		for _, m := range told.Nodes() {
			if own := m.ID == n.ID; own != (m.Address == l.nodes[m.ID]) || seen[m.Address] {
				t.Errorf("%s reaches %s at %s", n.ID, m.ID, m.Address)
			}
			seen[m.Address] = true
		}
	}
}

// A cut works one way, keeps connections open, and ends with its last reason.
func TestCut(t *testing.T) {
	l := nodes(t, Options{})
	to, back, late := connect(t, l, "n1", "n2"), connect(t, l, "n2", "n1"), connect(t, l, "n1", "n2")
	to.call()
	back.call()
	l.Cut("n1", "n2", "line 1")
	l.Cut("n1", "n2", "line 2")
	to.silent()
	late.silent() // connects only now
	back.call()
	l.Heal("line 1")
	to.silent()
	want := []Fault{{From: "n1", To: "n2", Reason: "line 2"}}
	if diff := cmp.Diff(want, l.Faults()); diff != "" {
		t.Error(diff)
	}
	l.Heal("line 2", "n3") // a link of n3 has no fault
	to.silent()
	// The connections are established, so nothing makes their nodes wait before they
	// reconnect. gRPC would wait for a second after a failed attempt.
	ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
	defer cancel()
	for _, p := range []peer{to, late} {
		p.conn.WaitForStateChange(ctx, connectivity.Connecting)
		if state := p.conn.GetState(); state != connectivity.Ready {
			t.Errorf("a connection is %s during the cut", state)
		}
	}
	l.Heal("", "n2")
	for _, p := range []peer{to, late} {
		p.call()
	}
}

// What a node sends is delayed, requests and answers, and nothing that the connection needs.
func TestDelay(t *testing.T) {
	l := nodes(t, Options{})
	const by = 60 * time.Millisecond
	to, back := connect(t, l, "n1", "n2"), connect(t, l, "n2", "n1")
	for _, p := range []peer{to, back} {
		p.call()
	}
	l.SetLatency(by/2, by/2)
	for _, p := range []peer{to, back} {
		if took := p.call(); took < by {
			t.Errorf("a call took %s, want at least %s", took, by)
		}
	}
	l.SetLatency(2*testTimeout, 2*testTimeout)
	l.SetLatency(0, 0)
	to.call() // would time out if the delay had stayed
}

// More than the window of a connection passes a delayed link, in both directions at once.
func TestDelayedStream(t *testing.T) {
	top, err := topology.Uniform(1, 3, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	for i := range top.Clusters[0].Nodes {
		top.Clusters[0].Nodes[i].Address = listener.Addr().String()
	}
	const size = 3 << 20
	echo := func(_ any, s grpc.ServerStream) error {
		for {
			var m healthpb.HealthCheckRequest
			if err := s.RecvMsg(&m); err != nil {
				if errors.Is(err, io.EOF) {
					return nil
				}
				return err
			}
			if err := s.SendMsg(&m); err != nil {
				return err
			}
		}
	}
	server := grpc.NewServer(grpc.UnknownServiceHandler(echo))
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	l, err := New(top, Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	l.SetLatency(5*time.Millisecond, 0)
	conn, err := grpc.NewClient("passthrough:///"+l.Addresses("n1")["n2"], grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ServerStreams: true, ClientStreams: true}, "/any/Call")
	if err != nil {
		t.Fatal(err)
	}
	text := strings.Repeat("x", size)
	sent := make(chan error, 1)
	go func() {
		for range 3 {
			if err := stream.SendMsg(&healthpb.HealthCheckRequest{Service: text}); err != nil {
				sent <- err
				return
			}
		}
		sent <- stream.CloseSend()
	}()
	for range 3 {
		var m healthpb.HealthCheckRequest
		if err := stream.RecvMsg(&m); err != nil {
			t.Fatal(err)
		}
		if m.Service != text {
			t.Fatal("another message came back")
		}
	}
	if err := <-sent; err != nil {
		t.Fatal(err)
	}
}

// A node that is down looks down, and is found again at another address.
func TestMoved(t *testing.T) {
	l := nodes(t, Options{})
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	free.Close()
	l.Moved("n2", free.Addr().String())
	p := connect(t, l, "n1", "n2")
	ctx, cancel := context.WithTimeout(context.Background(), testTimeout)
	defer cancel()
	if _, err := p.client.Check(ctx, &healthpb.HealthCheckRequest{}); err == nil || ctx.Err() != nil {
		t.Errorf("a node that is down gave %v", err)
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serve(t, listener)
	l.Moved("n2", listener.Addr().String())
	p.call()
}

// Nodes that find each other at a fixed distance from their ports do so through the links.
func TestMirrorPorts(t *testing.T) {
	t.Run("listed", func(t *testing.T) { testMirrorPorts(t, (*Links).MirrorPorts) })
	t.Run("probed, as on macOS and Windows", func(t *testing.T) {
		testMirrorPorts(t, func(l *Links) (bool, error) { return l.mirrorPorts(func(port int) bool { return taken(port, inUse) }) })
	})
}

func testMirrorPorts(t *testing.T, mirror func(*Links) (bool, error)) {
	const offset = 37
	// Below the ports of outgoing connections, like the nodes that the client starts: see taken.
	nodePorts := ports.Range{First: 20_000, Last: 30_000, Step: 2}
	top, err := topology.Uniform(1, 3, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	for i := range top.Clusters[0].Nodes {
		for tries := 0; ; tries++ { // until both ports are free
			first, err := nodePorts.Listen()
			if err != nil {
				t.Fatal(err)
			}
			second, err := ports.ListenAt(ports.Add(first.Addr().String(), offset))
			if err != nil && tries < 20 {
				first.Close()
				continue
			}
			if err != nil {
				t.Fatal(err)
			}
			t.Cleanup(func() { first.Close() })
			serve(t, second)
			top.Clusters[0].Nodes[i].Address = first.Addr().String()
			break
		}
	}
	l := linksBelowATakenPort(t, top, offset)
	if moved, err := mirror(l); !moved || err != nil {
		t.Fatalf("a port above a link is taken: moved %t, %v", moved, err)
	}
	if moved, err := mirror(l); moved || err != nil {
		t.Errorf("again: moved %t, %v", moved, err)
	}
	conn, err := grpc.NewClient("passthrough:///"+ports.Add(l.Addresses("n1")["n2"], offset), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { conn.Close() })
	p := peer{t, healthpb.NewHealthClient(conn), conn}
	p.call()
	l.Cut("n1", "n2", "cut")
	p.silent()
}

// linksBelowATakenPort returns links of which the one from n1 to n2 cannot have its port plus an offset. The test has to
// hold that port itself, since another program that has it may give it up at any moment.
func linksBelowATakenPort(t *testing.T, top *topology.Topology, offset int) *Links {
	for range 20 {
		l, err := New(top, Options{})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { l.Close() })

		if taken, err := net.Listen("tcp", ports.Add(l.Addresses("n1")["n2"], offset)); err == nil {
			t.Cleanup(func() { taken.Close() })
			return l
		}
	}
	t.Fatal("other programs have the port above each link")
	return nil
}

// Other protocols pass as bytes, with their delays and cuts.
func TestBytes(t *testing.T) {
	top, err := topology.Uniform(1, 2, 10, 10)
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	for i := range top.Clusters[0].Nodes {
		path := filepath.Join(dir, fmt.Sprint(i))
		listener, err := net.Listen("unix", path)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { listener.Close() })
		top.Clusters[0].Nodes[i].Address = "unix://" + path
		go func() {
			for {
				c, err := listener.Accept()
				if err != nil {
					return
				}
				go func() {
					io.Copy(c, c)
					c.Close()
				}()
			}
		}()
	}
	l, err := New(top, Options{Listen: func(from, to string) (net.Listener, error) {
		return net.Listen("unix", filepath.Join(dir, from+to))
	}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { l.Close() })
	if diff := cmp.Diff([]string{"n1", "n2"}, l.Unused()); diff != "" {
		t.Error(diff)
	}
	const by = 30 * time.Millisecond
	l.SetLatency(by, 0)
	c, err := net.Dial("unix", strings.TrimPrefix(l.Addresses("n1")["n2"], "unix://"))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	start := time.Now()
	// The first bytes of TLS, and a whole message that looks like nothing.
	hello := string([]byte{22, 3, 1, 2, 0}) + strings.Repeat("hello", 1000)
	if _, err := io.WriteString(c, hello); err != nil {
		t.Fatal(err)
	}
	if err := c.(*net.UnixConn).CloseWrite(); err != nil {
		t.Fatal(err)
	}
	got, err := io.ReadAll(c)
	if took := time.Since(start); err != nil || string(got) != hello || took < by {
		t.Errorf("%d bytes came back after %s, %v", len(got), took, err)
	}
	if diff := cmp.Diff([]string{"n2"}, l.Unused()); diff != "" {
		t.Error(diff)
	}
	l.Cut("n1", "n2", "cut")
	silent := tls.Client(must(net.Dial("unix", strings.TrimPrefix(l.Addresses("n1")["n2"], "unix://"))), &tls.Config{ServerName: "n2"})
	defer silent.Close()
	ctx, cancel := context.WithTimeout(context.Background(), by)
	defer cancel()
	if err := silent.HandshakeContext(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a cut link answered TLS: %v", err)
	}
}

func must(c net.Conn, err error) net.Conn {
	if err != nil {
		panic(err)
	}
	return c
}

func TestPossible(t *testing.T) {
	top := topology.Default()
	for address, want := range map[string]string{
		"127.0.0.1:1": "", "localhost:1": "", "[::1]:1": "", "unix:///tmp/x": "",
		"10.0.0.1:1": "may be on another machine", "bank.example:1": "may be on another machine", "": "missing port",
	} {
		for c := range top.Clusters {
			for i := range top.Clusters[c].Nodes {
				top.Clusters[c].Nodes[i].Address = address
			}
		}
		if err := Possible(top); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", address, err)
		}
	}
	many, err := topology.Uniform(17, 3, 1700, 10)
	if err != nil {
		t.Fatal(err)
	}
	if err := Possible(many); err == nil {
		t.Error("51 nodes have links")
	}
}

// BenchmarkCall measures a call through a link, and through one that records what is said.
func BenchmarkCall(b *testing.B) {
	for name, messages := range map[string]bool{"linked": false, "recorded": true} {
		b.Run(name, func(b *testing.B) {
			l := nodes(b, Options{Messages: messages})
			p := connect(b, l, "n1", "n2")
			p.call()
			l.Record(time.Now())
			b.ReportAllocs()
			for b.Loop() {
				p.call()
			}
			if n := len(l.Recorded().Sent); messages && n < min(b.N, maxSent) {
				b.Errorf("%d messages of %d calls", n, b.N)
			}
		})
	}
}
