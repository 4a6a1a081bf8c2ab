package service

import (
	"bytes"
	"log/slog"
	"math"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/grpc/codes"

	"paxbank/internal/pbconv"
	"paxbank/internal/topology"
	pb "paxbank/proto/paxbank/v1"
	"paxbank/server/ids"
	"paxbank/server/paxos"
	"paxbank/server/replica"
)

// TestEpochsOutOfReach: a Reset with the highest possible epoch would be the last, so it is
func TestEpochsOutOfReach(t *testing.T) {
	b := newBank(t, 1, 2)
	defer b.stop()
	a, other := b.nodes[0], b.nodes[1]
	configure := &pb.ConfigureRequest{NodeId: "n1", Topology: pbconv.TopologyToProto(b.topo)}
	for _, epoch := range []uint64{math.MaxUint64, 1 << 63, 1<<62 + 1<<32 + 1} {
		_, err := a.Reset(b.ctx, &pb.ResetRequest{Epoch: epoch})
		refused(t, err, codes.InvalidArgument, "the highest epoch that it accepts now is 4611686022722355200")
		configure.Epoch = epoch
		_, err = a.Configure(b.ctx, configure)
		refused(t, err, codes.InvalidArgument, "the highest epoch that it accepts now is 4611686022722355200")
	}
	if st := b.status(a); st.Epoch != 1 || !st.Live {
		t.Errorf("after refused calls: %v", st)
	}
	// From the highest epoch of any value, every node can still be reset.
	reset := func(s *server, epoch uint64) {
		t.Helper()
		if _, err := s.Reset(b.ctx, &pb.ResetRequest{Epoch: epoch}); err != nil {
			t.Error(err)
		}
	}
	reset(a, 1<<62)
	reset(a, 1<<62+1)
	reset(other, 1<<62+1)
	reset(a, 1<<62+1+1<<32)
	_, err := a.Reset(b.ctx, &pb.ResetRequest{Epoch: 1<<62 + 2 + 1<<33})
	refused(t, err, codes.InvalidArgument, "is too far above it")
}

func TestEpochOfUnconfiguredNode(t *testing.T) {
	s := start(t, "n1", "127.0.0.1:0", vfs.NewMem())
	defer s.stop()
	_, err := s.Configure(t.Context(), &pb.ConfigureRequest{NodeId: "n1", Topology: pbconv.TopologyToProto(topology.Default()), Epoch: math.MaxUint64})
	refused(t, err, codes.InvalidArgument, "n1 is in epoch 0; epoch 18446744073709551615 is too far above it")
}

// TestDroppedMessagesAreLogged: the first dropped message of each sender is logged at
// once, later ones together at intervals.
func TestDroppedMessagesAreLogged(t *testing.T) {
	var log bytes.Buffer
	now := ids.Time(1)
	w := &loggingCore{core: &fakeCore{}, inc: &incarnation{names: []string{"", "n1", "n2", "n3"}}, log: slog.New(slog.NewTextHandler(&log, nil)),
		now: func() ids.Time { return now }, since: map[ids.Node]*droppedSince{}}
	forged := func(from ids.Node) {
		w.dropped(&paxos.Dropped{From: from, Ballot: ids.Ballot{Counter: math.MaxUint64, Node: from}, Highest: 7})
	}
	for range 1000 {
		forged(2)
	}
	forged(3)
	now += ids.Time(droppedLogInterval)
	forged(2)
	lines := strings.Split(strings.TrimSpace(log.String()), "\n")
	for i, want := range []string{"from=n2 ballot=18446744073709551615.n2 highest_believed=7 dropped=1", "from=n3", "dropped=1000"} {
		if len(lines) != 3 || !strings.Contains(lines[i], want) {
			t.Fatalf("logged\n%s\nwant three lines, number %d with %q", log.String(), i+1, want)
		}
	}
	if w.Effects() == nil {
		t.Error("Effects returns nil")
	}
}

var _ core = (*replica.Replica)(nil)
