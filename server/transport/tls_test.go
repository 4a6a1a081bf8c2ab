package transport

import (
	"context"
	"log/slog"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/grpc"

	"paxbank/internal/auth"
	"paxbank/internal/topology"
	"paxbank/proto/peerpb"
)

// identities of the default bank's nodes, by name.
func identities(t *testing.T) func(name string) *auth.Identity {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "certs")
	if _, err := auth.Issue(dir, topology.Default()); err != nil {
		t.Fatal(err)
	}
	return func(name string) *auth.Identity {
		t.Helper()
		i, err := auth.Load(filepath.Join(dir, name))
		if err != nil {
			t.Fatal(err)
		}
		return i
	}
}

func TestMutualTLS(t *testing.T) {
	identity := identities(t)
	a := listenAs(t, 1, "127.0.0.1:0", identity("n1"), nil)
	b := listenAs(t, 2, "127.0.0.1:0", identity("n2"), nil)
	for _, n := range []*node{a, b} {
		n.configure(1, a, b)
		n.SetLive(true)
	}
	reach(t, a, b, 1)
	reach(t, b, a, 2)

	// A node cannot use its certificate to speak for another node.
	for name, want := range map[string]string{
		"n3":     `the certificate names "n3", the hello is of node n1`,
		"driver": `it needs a certificate with the role "peer"`,
	} {
		conn, err := grpc.NewClient("passthrough:///"+b.address, (&auth.Access{TLS: identity(name)}).DialOptions("n2")...)
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), testTimeout)
		s, err := peerpb.NewPeerClient(conn).Exchange(ctx)
		if err == nil {
			_ = s.Send(&peerpb.Envelope{Topology: 7, From: 1}) // Recv returns the reason
			_, err = s.Recv()
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("a stream with the certificate of %s: %v, want %q", name, err, want)
		}
		cancel()
		_ = conn.Close()
	}
	reach(t, a, b, 3) // over the existing stream
	a.stop()
	b.stop()
}

// lines is a log that may be read while it is written.
type lines struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lines) Write(b []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(b)
}

func (l *lines) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// TestWrongNodeBehindAnAddress: a node refuses to talk to another node than the
// configured one, and logs this once, however often it tries.
func TestWrongNodeBehindAnAddress(t *testing.T) {
	identity := identities(t)
	var log lines
	a := listenAs(t, 1, "127.0.0.1:0", identity("n1"), slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelWarn})))
	b := listenAs(t, 2, "127.0.0.1:0", identity("n3"), nil)
	for _, n := range []*node{a, b} {
		n.configure(1, a, b)
		n.SetLive(true)
	}
	deadline := time.After(testTimeout)
	for log.String() == "" {
		select {
		case <-time.After(5 * time.Millisecond):
		case <-deadline:
			t.Fatal("nothing was logged")
		}
	}
	l := (*a.links.Load())[2]
	for range 100 {
		l.refused(context.Canceled)
	}
	if text := log.String(); strings.Count(text, "\n") != 1 || !strings.Contains(text, "not the node n2") {
		t.Errorf("logged\n%s\nwant one line", text)
	}
	if got := b.Counters().Received; got != 0 {
		t.Errorf("%d messages arrived", got)
	}
	a.stop()
	b.stop()
}

func TestPartsOfAnEnvelope(t *testing.T) {
	part := func(body string, left byte) []byte {
		return append(append([]byte{partTag, byte(len(body))}, body...), 6<<3, left)
	}
	var a partialEnvelope
	if got, err := a.add(part("abc", 2)); got != nil || err != nil {
		t.Errorf("the first part: %q, %v", got, err)
	}
	if got, err := a.add(part("de", 0)); string(got) != "abcde" || err != nil {
		t.Errorf("the last part: %q, %v", got, err)
	}
	for _, bad := range [][][]byte{
		{part("", 2)}, {{partTag}}, {{partTag, 1, 'a'}}, {part("a", 1), part("bc", 0)}, {part("a", 3), part("b", 1)},
		{append(part("a", 0), 1<<3, 1)},
		{append([]byte{partTag, 1, 'a', 6 << 3}, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1)},
	} {
		var a partialEnvelope
		var err error
		for _, message := range bad {
			_, err = a.add(message)
		}
		if err == nil {
			t.Errorf("%q is taken", bad)
		}
	}
}
