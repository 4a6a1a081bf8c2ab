package session

import (
	"context"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/fakebank"
	pb "paxbank/proto/paxbank/v1"
)

const (
	sessionLevel  = pb.ReadLevel_READ_LEVEL_SESSION
	eventualLevel = pb.ReadLevel_READ_LEVEL_EVENTUAL
)

// localRead is a read as a node got it.
type localRead struct {
	node  string
	level pb.ReadLevel
	after uint64
}

// local lets every node of a bank answer local reads, with the index that it names. behind are
// nodes that cannot answer session reads. It returns the reads that nodes get.
func local(bank *fakebank.Bank, index uint64, behind ...string) *[]localRead {
	got := &[]localRead{}
	bank.OnRead = func(node string, q *pb.ReadRequest) *pb.ReadReply {
		*got = append(*got, localRead{node, q.Level, q.After})
		if q.Level != sessionLevel && q.Level != eventualLevel {
			return nil
		}
		if q.Level == sessionLevel && slices.Contains(behind, node) {
			return &pb.ReadReply{Result: pb.Result_RESULT_UNAVAILABLE, Message: "behind"}
		}
		return &pb.ReadReply{Result: pb.Result_RESULT_COMMITTED, Balance: 7, Index: index}
	}
	return got
}

func reads(t *testing.T, got *[]localRead, want ...localRead) {
	t.Helper()
	if diff := cmp.Diff(want, *got, cmp.AllowUnexported(localRead{})); diff != "" {
		t.Fatalf("-want +got:\n%s", diff)
	}
	*got = nil
}

// Local reads go to all live nodes in turn, followers too, and to no other one.
func TestLocalReadsInTurn(t *testing.T) {
	bank, s := open(t)
	ctx := context.Background()
	got := local(bank, 3, "n1")
	for range 3 {
		want(t, s.ReadAt(ctx, 1, eventualLevel, long), outcome.Value)
	}
	reads(t, got, localRead{"n2", eventualLevel, 0}, localRead{"n3", eventualLevel, 0}, localRead{"n1", eventualLevel, 0})

	// A node that is behind is not the only one that is asked.
	s.SetReachable([]string{"n1", "n3"})
	want(t, s.ReadAt(ctx, 1, sessionLevel, long), outcome.Value)
	want(t, s.ReadAt(ctx, 1, sessionLevel, long), outcome.Value)
	reads(t, got, localRead{"n3", sessionLevel, 3}, localRead{"n1", sessionLevel, 3}, localRead{"n3", sessionLevel, 3})

	// Without a majority the live ones still answer.
	bank.SetLive(false, "n2", "n3")
	s.SetLive([]string{"n1"})
	s.SetReachable([]string{"n1"})
	want(t, s.ReadAt(ctx, 1, eventualLevel, long), outcome.Value)
	want(t, s.ReadAt(ctx, 1, sessionLevel, long), outcome.Unavailable)
	reads(t, got, localRead{"n1", eventualLevel, 0}, localRead{"n1", sessionLevel, 3})
	s.SetReachable(nil)
	want(t, s.ReadAt(ctx, 1, eventualLevel, long), outcome.Unavailable)
	reads(t, got)
}

// A session names the highest index that it has heard of each cluster.
func TestSessionIndexes(t *testing.T) {
	bank, s := open(t)
	bank.Indexed = true
	ctx := context.Background()
	want(t, s.Transfer(ctx, 1, 2, 1, long), outcome.Committed)
	want(t, s.Transfer(ctx, 1, 51, 1, long), outcome.Committed) // 2 in c1, 1 in c2
	got := local(bank, 9)
	want(t, s.ReadAt(ctx, 1, sessionLevel, long), outcome.Value)
	want(t, s.ReadAt(ctx, 51, sessionLevel, long), outcome.Value)
	want(t, s.ReadAt(ctx, 51, sessionLevel, long), outcome.Value)
	reads(t, got, localRead{"n2", sessionLevel, 2}, localRead{"n5", sessionLevel, 1}, localRead{"n6", sessionLevel, 9})

	// The index of a transfer is missing: a linearisable read takes its place.
	bank.Indexed = false
	want(t, s.Transfer(ctx, 1, 2, 1, long), outcome.Committed)
	bank.OnRead = func(node string, q *pb.ReadRequest) *pb.ReadReply {
		*got = append(*got, localRead{node, q.Level, q.After})
		return &pb.ReadReply{Result: pb.Result_RESULT_COMMITTED, Balance: 7, Index: 12}
	}
	want(t, s.ReadAt(ctx, 1, sessionLevel, long), outcome.Value)
	want(t, s.ReadAt(ctx, 1, sessionLevel, long), outcome.Value)
	reads(t, got, localRead{"n1", pb.ReadLevel_READ_LEVEL_LINEARIZABLE, 0}, localRead{"n3", sessionLevel, 12})

	s.SetEpoch(1, s.topology.Hash())
	want(t, s.ReadAt(ctx, 1, sessionLevel, long), outcome.Value)
	reads(t, got, localRead{"n1", sessionLevel, 0})
}

// Nodes that know no levels answer as always: the leader serves the read.
func TestLevelsUnknown(t *testing.T) {
	_, s := open(t)
	ctx := context.Background()
	want(t, s.Transfer(ctx, 1, 2, 1, long), outcome.Committed)
	for _, level := range []pb.ReadLevel{pb.ReadLevel_READ_LEVEL_QUORUM, sessionLevel, eventualLevel} {
		r := s.ReadAt(ctx, 1, level, long)
		want(t, r, outcome.Value)
		if r.Value != 9 || r.Node != "n1" {
			t.Errorf("%s: %d from %s", level, r.Value, r.Node)
		}
	}
}

// A replica that does not know yet that an item has come back to it does not answer.
func TestLocalReadOfReturnedItem(t *testing.T) {
	bank, s := open(t)
	s.record(1, place{0, 3})
	bank.OnRead = func(node string, q *pb.ReadRequest) *pb.ReadReply {
		return &pb.ReadReply{Result: pb.Result_RESULT_COMMITTED, Balance: 5, ItemVersion: map[string]uint32{"n2": 1, "n3": 3}[node]}
	}
	if r := s.ReadAt(context.Background(), 1, eventualLevel, long); r.Node != "n3" || r.Attempts != 2 {
		t.Errorf("answered by %s at attempt %d", r.Node, r.Attempts)
	}
}
