package service

import (
	"bytes"
	"log/slog"
	"strings"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"paxbank/internal/pbconv"
	pb "paxbank/proto/paxbank/v1"
	"paxbank/server/paxos"
	"paxbank/server/storage"
)

// replaceDisk starts a node with an empty data directory.
func (b *bankOf) replaceDisk(s *server) {
	b.t.Helper()
	s.stop()
	*s = *start(b.t, s.id, s.address, vfs.NewMem())
	_, err := s.Configure(b.ctx, &pb.ConfigureRequest{NodeId: s.id, Topology: pbconv.TopologyToProto(b.topo), Epoch: b.epoch, Existing: true})
	if err != nil {
		b.t.Fatal(err)
	}
	b.live(s)
}

// ready returns the leader among these nodes, once it is ready. The others may be stopped.
func (b *bankOf) ready(nodes ...*server) (leader *server) {
	b.t.Helper()
	until(b.t, "a leader", func() (bool, string) {
		for _, s := range nodes {
			if b.status(s).Ready {
				leader = s
				return true, ""
			}
		}
		return false, "none"
	})
	return leader
}

// read returns the balance that the leader among these nodes serves.
func (b *bankOf) read(item int64, nodes ...*server) (balance int64) {
	b.t.Helper()
	until(b.t, "a read", func() (bool, string) {
		reply, err := b.ready(nodes...).Read(b.ctx, &pb.ReadRequest{Epoch: b.epoch, Topology: b.topo.Hash(), Item: item, DeadlineMs: 5000})
		if err != nil {
			b.t.Fatalf("reading item %d: %v", item, err)
		}
		balance = reply.Balance
		return reply.Result == pb.Result_RESULT_COMMITTED, reply.String()
	})
	return balance
}

// commit sends a transfer to the leader among these nodes, and again if a busy machine has cost that node its place.
func (b *bankOf) commit(transfer *pb.TransactionRequest, nodes ...*server) {
	b.t.Helper()
	until(b.t, "a commit", func() (bool, string) {
		reply, err := b.ready(nodes...).Submit(b.ctx, transfer)
		if err != nil {
			b.t.Fatal(err)
		}
		return reply.Result == pb.Result_RESULT_COMMITTED, reply.String()
	})
}

// votes waits until a node votes in this epoch. A node that moves to another epoch
// interrupts the calls of the earlier one.
func (b *bankOf) votes(s *server) {
	b.t.Helper()
	until(b.t, s.id+" to vote", func() (bool, string) {
		st, err := s.Status(b.ctx, &pb.StatusRequest{})
		if err != nil {
			return false, err.Error()
		}
		return st.Epoch == b.epoch && st.Joining == "" && st.Live && st.AppliedIndex > 0, st.String()
	})
}

// TestMajorityWithoutTheBank: n1 and n2 know a transfer that n3 has missed. Then n1 is down
// and n2 has an empty disk. n2 and n3 are a majority, but must not begin without it.
func TestMajorityWithoutTheBank(t *testing.T) {
	b := newBank(t, 1, 3)
	n1, n2, n3 := b.nodes[0], b.nodes[1], b.nodes[2]
	defer b.stop()
	b.commit(b.request(1, 1, 2, 3), n1, n2, n3)
	b.awaitIdle(b.nodes...) // a majority has answered, which need not include n3
	n3.stop()
	b.commit(b.request(2, 1, 2, 4), n1, n2)
	n1.stop()
	b.replaceDisk(n2)
	*n3 = *start(t, n3.id, n3.address, n3.fs)
	b.configure(n3)
	b.live(n3)
	until(t, "n2 to know why it does not vote", func() (bool, string) {
		s := b.status(n2)
		if s.Ready || b.status(n3).Ready {
			t.Fatal("a node leads without the bank")
		}
		return s.Joining == "n2 does not vote yet: its disk is empty, but c1 has a bank; n1 and n3 have to let it in; n1 does not answer", s.Joining
	})
	for _, s := range []*server{n2, n3} {
		until(t, s.id+" to say that the bank is not available", func() (bool, string) {
			reply, err := s.Read(b.ctx, &pb.ReadRequest{Epoch: b.epoch, Topology: b.topo.Hash(), Item: 1, DeadlineMs: 100})
			if err != nil {
				t.Fatal(err)
			}
			return reply.Result == pb.Result_RESULT_UNAVAILABLE, reply.String()
		})
	}
	*n1 = *start(t, n1.id, n1.address, n1.fs)
	b.configure(n1)
	b.live(n1)
	b.votes(n2)
	if got := b.read(1, n1, n2, n3); got != 3 {
		t.Errorf("item 1 has %d, want 10 - 3 - 4", got)
	}
	// Now n2 counts: with n3 it is a majority that knows everything.
	n1.stop()
	if got := b.read(2, n2, n3); got != 17 {
		t.Errorf("item 2 has %d, want 10 + 3 + 4", got)
	}
	*n1 = *start(t, n1.id, n1.address, n1.fs)
}

// TestBankIsFoundByItself: nodes that are started with --topology and empty directories
// find out that there is no bank. A later one with an empty directory joins, also after
// resets that it has not heard of.
func TestBankIsFoundByItself(t *testing.T) {
	b := newBank(t, 1, 3)
	defer b.stop()
	for _, s := range b.nodes {
		s.stop()
		*s = *start(t, s.id, s.address, vfs.NewMem())
	}
	for _, s := range b.nodes {
		if err := s.node.Standalone(b.ctx, b.topo, false); err != nil {
			t.Fatal(err)
		}
	}
	b.commit(b.request(1, 1, 2, 3), b.nodes...)
	b.epoch = 7
	for _, s := range b.nodes {
		if _, err := s.Reset(b.ctx, &pb.ResetRequest{Epoch: b.epoch}); err != nil {
			t.Fatal(err)
		}
	}
	b.live(b.nodes...)
	b.commit(b.request(1, 1, 2, 4), b.nodes...)
	n2 := b.nodes[1]
	n2.stop()
	*n2 = *start(t, n2.id, n2.address, vfs.NewMem())
	if err := n2.node.Standalone(b.ctx, b.topo, false); err != nil {
		t.Fatal(err)
	}
	b.votes(n2)
}

// TestLostLogIsNoticed: a node whose latest writes are missing joins with what it knows to
// be chosen, and a directory of format 1 goes on as before.
func TestLostLogIsNoticed(t *testing.T) {
	b := newBank(t, 1, 3)
	defer b.stop()
	b.commit(b.request(1, 1, 2, 3), b.nodes...)
	n2 := b.nodes[1]
	until(t, "n2 to know what was chosen", func() (bool, string) {
		s := b.status(n2)
		return s.CommitIndex > 1 && s.Quiet, s.String()
	})
	n2.stop()
	if err := n2.fs.Remove("data/written"); err != nil {
		t.Fatal(err)
	}
	store, err := storage.Open("data", storage.Options{FS: n2.fs})
	if err != nil {
		t.Fatal(err)
	}
	before, _ := store.Identity()
	if !store.WentBack() {
		t.Error("nothing was noticed")
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	*n2 = *start(t, n2.id, n2.address, n2.fs)
	if s := b.status(n2); s.CommitIndex == 0 || !strings.Contains(s.Joining, "its disk is not the one that c1 knows") {
		t.Errorf("n2 starts with %v, want what it knew to be chosen, and no vote", s)
	}
	b.configure(n2)
	b.live(n2)
	b.votes(n2)
	n2.stop()
	store, err = storage.Open("data", storage.Options{FS: n2.fs})
	if err != nil {
		t.Fatal(err)
	}
	if after, _ := store.Identity(); after.Disk == before.Disk || store.WentBack() {
		t.Errorf("disk %x before, %x after; still gone back: %v", before.Disk, after.Disk, store.WentBack())
	}
	records, err := store.Load()
	if err != nil {
		t.Fatal(err)
	}
	if st, err := paxos.Replay(records); err != nil || st.Commit == 0 {
		t.Errorf("its disk is read as %+v, %v", st, err)
	}
	if err := store.Close(); err != nil {
		t.Fatal(err)
	}
	*n2 = *start(t, n2.id, n2.address, n2.fs)
}

// TestAcceptedLoss: the disks of n2 and n3 are lost for good, and n1 goes on with what it
// has. The others are started like those of a new bank, so they do not know the epoch.
func TestAcceptedLoss(t *testing.T) {
	b := newBank(t, 1, 3)
	defer b.stop()
	b.epoch = 7
	for _, s := range b.nodes {
		if _, err := s.Reset(b.ctx, &pb.ResetRequest{Epoch: b.epoch}); err != nil {
			t.Fatal(err)
		}
	}
	b.live(b.nodes...)
	b.commit(b.request(1, 1, 2, 3), b.nodes...)
	b.awaitIdle(b.nodes...)
	for _, s := range b.nodes {
		s.stop()
	}
	var log bytes.Buffer
	n1, n2, n3 := b.nodes[0], b.nodes[1], b.nodes[2]
	survivor, err := startWith(t, n1.id, n1.address, n1.fs, func(err error) { t.Error(err) }, func(o *Options) {
		o.AcceptLoss, o.Log = true, slog.New(slog.NewTextHandler(&log, nil))
	})
	if err != nil {
		t.Fatal(err)
	}
	*n1 = *survivor
	for _, s := range []*server{n1, n2, n3} {
		if s != n1 {
			*s = *start(t, s.id, s.address, vfs.NewMem())
		}
		if err := s.node.Standalone(b.ctx, b.topo, false); err != nil {
			t.Fatal(err)
		}
		if s == n1 {
			until(t, "n1 to say what it waits for", func() (bool, string) {
				joining := b.status(n1).Joining
				return strings.HasPrefix(joining, "n1 does not vote yet: it was started with --accept-loss, and goes on from its own disk, with entries up to ") &&
					strings.HasSuffix(joining, ", once n2 and n3 run with empty ones; n2 and n3 do not answer"), joining
			})
		}
	}
	b.votes(n2)
	b.votes(n3)
	n1.stop()
	if got := b.read(1, n2, n3); got != 7 {
		t.Errorf("item 1 has %d, want 10 - 3", got)
	}
	if want := "c1 goes on from the disk of n1, with entries up to "; !strings.Contains(log.String(), want) {
		t.Errorf("logged %q, want %q", &log, want)
	}
	*n1 = *start(t, n1.id, n1.address, n1.fs)
}
