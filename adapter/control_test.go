package adapter

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"paxbank/internal/pbconv"
	"paxbank/internal/ports"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
)

// echo is a node that sends back what other nodes send it. Its transfers wait for commit.
type echo struct {
	listener net.Listener
	commit   chan bool
}

func (e *echo) Start(c *Config) error {
	l, err := net.Listen("tcp", c.Listen)
	if err != nil {
		return err
	}
	e.listener = l
	go func() {
		for c, err := l.Accept(); err == nil; c, err = l.Accept() {
			_, _ = io.CopyN(c, c, 1)
			c.Close()
		}
	}()
	return nil
}

func (e *echo) Stop()                                           { e.listener.Close() }
func (*echo) Balances(context.Context) (map[int64]int64, error) { return nil, nil }
func (*echo) Status(context.Context) (Status, error)            { return Status{Leader: "n1"}, nil }

func (e *echo) Transfer(ctx context.Context, _ Transfer) (bool, error) {
	committed := <-e.commit
	return committed, ctx.Err()
}

// switched is an echo with a SetLive that disconnects nothing.
type switched struct {
	echo
	told []bool
}

func (s *switched) SetLive(live bool) error {
	s.told = append(s.told, live)
	return nil
}

// configure serves a node as n1 of the default bank, in epoch 1.
func configure(t *testing.T, n Node) control {
	t.Helper()
	s := serveFrom(t, n, t.TempDir())
	configureEpoch(t, s, 1)
	return s
}

// serveFrom serves a node as n1, with a data directory.
func serveFrom(t *testing.T, n Node, data string) control {
	t.Helper()
	in, err := ports.Range{First: 20_000, Last: 30_000, Step: 2}.Listen()
	if err != nil {
		t.Fatal(err)
	}
	in.Close()
	a, err := newAdapter(n, "n1", ports.Add(in.Addr().String(), -peerOffset), data)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.close() })
	return control{adapter: a}
}

func configureEpoch(t *testing.T, s control, epoch uint64) {
	t.Helper()
	q := &pb.ConfigureRequest{NodeId: "n1", Epoch: epoch, Topology: pbconv.TopologyToProto(topology.Default())}
	for _, c := range q.Topology.Clusters {
		for _, n := range c.Nodes {
			n.Address = "127.0.0.1:1"
		}
	}
	if _, err := s.Configure(t.Context(), q); err != nil {
		t.Fatal(err)
	}
}

func setLive(t *testing.T, s control, live bool) {
	t.Helper()
	if _, err := s.SetLive(t.Context(), &pb.SetLiveRequest{Live: live}); err != nil {
		t.Fatal(err)
	}
}

// ping calls the node as another node would.
func ping(s control) error {
	c, err := net.Dial("tcp", s.in.Addr().String())
	if err != nil {
		return err
	}
	defer c.Close()
	_ = c.SetDeadline(time.Now().Add(10 * time.Second))
	if _, err = c.Write([]byte("?")); err == nil {
		_, err = c.Read(make([]byte, 1))
	}
	return err
}

// A caller without a timeout does not hang on a node that is down.
func TestCallOfANodeThatIsDownFails(t *testing.T) {
	s := configure(t, &echo{})
	for _, live := range []bool{false, true, false, true} {
		setLive(t, s, live)
		if err := ping(s); (err == nil) != live || errors.Is(err, os.ErrDeadlineExceeded) {
			t.Errorf("live %t: %v", live, err)
		}
	}
}

// A node that disconnects itself is told that it begins down, and the package does not do its work.
func TestOwnSetLive(t *testing.T) {
	n := &switched{}
	s := configure(t, n)
	if err := ping(s); err != nil {
		t.Errorf("the node was cut off: %v", err)
	}
	if setLive(t, s, true); !slices.Equal(n.told, []bool{false, true}) {
		t.Errorf("SetLive was called with %v", n.told)
	}
}

func TestResetWhenThePortIsTaken(t *testing.T) {
	n := &echo{}
	s := configure(t, n)
	n.listener.Close()
	other, err := net.Listen("tcp", n.listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if _, err := s.Reset(t.Context(), &pb.ResetRequest{Epoch: 2}); err != nil {
		t.Fatal(err)
	}
	setLive(t, s, true)
	if err := ping(s); err != nil {
		t.Error(err)
	}
}

func TestResendGetsTheOutcome(t *testing.T) {
	n := &echo{commit: make(chan bool, 1)}
	s := configure(t, n)
	setLive(t, s, true)
	b := bank{adapter: s.adapter}
	q := &pb.TransactionRequest{Epoch: 1, ClientId: 1, Timestamp: 1, Transfer: &pb.Transfer{From: 1, To: 2, Amount: 3}}
	gone, hangUp := context.WithCancel(t.Context())
	hangUp()
	if reply, err := b.Submit(gone, q); reply.GetResult() != pb.Result_RESULT_UNKNOWN {
		t.Fatalf("first call: %v, %v", reply, err)
	}
	n.commit <- true
	if reply, err := b.Submit(t.Context(), q); reply.GetResult() != pb.Result_RESULT_COMMITTED {
		t.Errorf("resend: %v, %v", reply, err)
	}
}

// told is a node that keeps what it is told, and refuses every transfer.
type told struct {
	echo
	sets    []Set
	contact int
}

func (n *told) BeginSet(s Set) error {
	n.sets = append(n.sets, s)
	return nil
}

func (n *told) Transfer(_ context.Context, t Transfer) (bool, error) {
	n.contact = t.Contact
	return false, Reason("locked")
}

// Without a majority the package answers status and reads, and the bank still decides transfers.
func TestRoster(t *testing.T) {
	n := &told{}
	s := configure(t, n)
	for _, begins := range []bool{true, false} {
		roster := &pb.Roster{Live: []string{"n1", "n4", "n5", "n8"}, Contacts: []string{"n5"}, BeginsSet: begins}
		if _, err := s.SetLive(t.Context(), &pb.SetLiveRequest{Live: true, Roster: roster}); err != nil {
			t.Fatal(err)
		}
	}
	if got := fmt.Sprint(n.sets); got != "[{[1 4 5 8] [1 5 8]}]" {
		t.Errorf("sets: %s", got)
	}
	if st, err := s.Status(t.Context(), nil); err != nil || st.GetReady() || st.GetQuorum() {
		t.Errorf("status: %v, %v", st, err)
	}
	b := bank{adapter: s.adapter}
	if r, err := b.Read(t.Context(), &pb.ReadRequest{Epoch: 1, Item: 1}); r.GetResult() != pb.Result_RESULT_UNAVAILABLE {
		t.Errorf("read: %v, %v", r, err)
	}
	r, err := b.Submit(t.Context(), &pb.TransactionRequest{Epoch: 1, ClientId: 1, Timestamp: 1, Transfer: &pb.Transfer{From: 1, To: 3001, Amount: 3}})
	if r.GetResult() != pb.Result_RESULT_FAILED || r.GetMessage() != "locked" || n.contact != 5 {
		t.Errorf("transfer: %v, %v, contact %d", r, err, n.contact)
	}
}

// follower is a node that names a given leader, and commits every transfer that reaches it.
type follower struct {
	echo
	leader string
}

func (f *follower) Status(context.Context) (Status, error)         { return Status{Leader: f.leader}, nil }
func (*follower) Transfer(context.Context, Transfer) (bool, error) { return true, nil }

func TestRequestsReachAClusterWithoutALeader(t *testing.T) {
	for _, c := range []struct {
		leader, standIn string
		ready           bool
		want            pb.Result
	}{
		{"", "n4", false, pb.Result_RESULT_UNAVAILABLE},
		{"", "n1", true, pb.Result_RESULT_COMMITTED},
		{"n3", "n2", false, pb.Result_RESULT_COMMITTED}, // n3 is down
		{"n2", "n1", false, pb.Result_RESULT_NOT_LEADER},
	} {
		s := configure(t, &follower{leader: c.leader})
		roster := &pb.Roster{Live: []string{"n1", "n2", "n4", "n5"}, StandIns: []string{c.standIn}}
		if _, err := s.SetLive(t.Context(), &pb.SetLiveRequest{Live: true, Roster: roster}); err != nil {
			t.Fatal(err)
		}
		if st, err := s.Status(t.Context(), nil); err != nil || st.GetReady() != c.ready {
			t.Errorf("%+v: status %v, %v", c, st, err)
		}
		q := &pb.TransactionRequest{Epoch: 1, ClientId: 1, Timestamp: 1, Transfer: &pb.Transfer{From: 1, To: 2, Amount: 3}}
		if r, err := (bank{adapter: s.adapter}).Submit(t.Context(), q); r.GetResult() != c.want {
			t.Errorf("%+v: transfer %v, %v", c, r, err)
		}
	}
}

func TestAForeignNodeFolderStays(t *testing.T) {
	s := configure(t, &echo{})
	if _, err := s.Reset(t.Context(), &pb.ResetRequest{Epoch: 2}); err != nil {
		t.Fatalf("its own folder: %v", err)
	}

	source := filepath.Join(s.nodeDir(), "paxos.py")
	if err := errors.Join(os.Remove(s.file()), os.WriteFile(source, nil, 0o644)); err != nil {
		t.Fatal(err)
	}
	if _, err := newAdapter(&echo{}, "n1", "127.0.0.1:1", s.data); err == nil {
		t.Error("an adapter starts beside a foreign folder")
	}
	if _, err := s.Reset(t.Context(), &pb.ResetRequest{Epoch: 3}); err == nil {
		t.Error("a reset takes a foreign folder")
	}
	if err := os.WriteFile(s.file(), []byte("mine\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	if _, err := s.Reset(t.Context(), &pb.ResetRequest{Epoch: 4}); err == nil {
		t.Error("a foreign file passes for the adapter's")
	}
	if _, err := os.Stat(source); err != nil {
		t.Error(err)
	}
}
