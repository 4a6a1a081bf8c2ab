package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/grpc/codes"

	pb "paxbank/proto/paxbank/v1"
	"paxbank/server/replica"
)

func TestTroubleOfAStatus(t *testing.T) {
	for _, c := range []struct {
		status replica.Status
		want   error
	}{
		{replica.Status{Live: true, Quorum: true, Leader: 2, LeaderCommit: 90_010, Applied: 90_000}, nil},
		{replica.Status{Live: true, Quorum: true, Leader: 1, Ready: true}, nil},
		{replica.Status{}, errDisconnected},
		{replica.Status{Live: true, Leader: 2}, errNoLeader},
		{replica.Status{Live: true, Quorum: true, Leader: 1}, errNoLeader},
		{replica.Status{Live: true, Quorum: true, Leader: 2, LeaderCommit: 55_000, CommitIndex: 5, Applied: 5}, errBehind},
	} {
		if got := (&incarnation{self: 1}).troubleOf(&c.status); !errors.Is(got, c.want) {
			t.Errorf("%+v: %v, want %v", c.status, got, c.want)
		}
	}
}

// TestReadyNeedsTheLeadersWord: what a follower has heard earlier is not enough.
func TestReadyNeedsTheLeadersWord(t *testing.T) {
	b := newBankWith(t, patient, 1, 2)
	defer b.stop()
	leader := b.leader("c1")
	follower := b.nodes[1-slices.Index(b.nodes, leader)]
	until(t, "ready nodes", func() (bool, string) {
		err := errors.Join(leader.node.Ready(b.ctx), follower.node.Ready(b.ctx))
		return err == nil, fmt.Sprint(err)
	})
	leader.node.opts.Transport.SetLive(false)
	ctx, cancel := context.WithTimeout(b.ctx, 20*time.Millisecond)
	defer cancel()
	if follower.node.Ready(ctx) == nil {
		t.Error("ready, although nothing arrives from the leader")
	}
}

// TestBackupOfALoneNode: neither a new disk nor an old one knows what the others have committed.
func TestBackupOfALoneNode(t *testing.T) {
	b := newBank(t, 1, 2)
	b.stop()
	b.topo.Clusters[0].Nodes[1].Address = ""
	for want, fs := range map[string]vfs.FS{"its disk is empty": vfs.NewMem(), "knows no leader": b.nodes[0].fs} {
		s := start(t, "n1", "127.0.0.1:0", fs)
		if err := s.node.Standalone(b.ctx, b.topo, false); err != nil {
			t.Fatal(err)
		}
		stream, err := s.Database(b.ctx, &pb.DatabaseRequest{All: true})
		if err == nil {
			_, err = stream.Recv()
		}
		refused(t, err, codes.FailedPrecondition, want)
		if s.node.Ready(b.ctx) == nil {
			t.Errorf("ready, although: %s", want)
		}
		s.stop()
	}
}

func TestProbeOfAHungDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var p prober
		result := make(chan error)
		write := func() error { return <-result }
		ctx, cancel := context.WithTimeout(t.Context(), readyTimeout)
		defer cancel()
		first := p.start(write)
		if err := first.wait(ctx); !errors.Is(err, errDisk) || p.busyFor() != readyTimeout {
			t.Errorf("%v after %v", err, p.busyFor())
		}
		if p.start(write) != first {
			t.Error("a second probe has begun")
		}
		close(result)
		if err := first.wait(t.Context()); err != nil || p.busyFor() != 0 {
			t.Errorf("once the disk answers: %v, busy for %v", err, p.busyFor())
		}
	})
}

func TestTroubleIsLoggedWithoutAFlood(t *testing.T) {
	log := troubleLog{loggedAt: map[error]time.Time{}}
	var logged []int64
	for second := range int64(100) {
		var trouble error
		switch {
		case second == 1:
			trouble = errNoLeader
		case second >= 10 && second < 80:
			trouble = fmt.Errorf("%w for %d s", errDisk, second)
		}
		if log.next(time.Unix(second, 0), trouble) != "" {
			logged = append(logged, second)
		}
	}
	if want := []int64{12, 72, 80}; !slices.Equal(logged, want) {
		t.Errorf("lines at the seconds %v, want %v", logged, want)
	}
}
