package session

import (
	"context"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/nodes/fakebank"
	pb "paxbank/proto/paxbank/v1"
)

// A session follows items that others have moved, several times if necessary, and executes
// every transfer once.
func TestMovedItems(t *testing.T) {
	bank, s := open(t)
	other, err := New(s.nodes)
	if err != nil {
		t.Fatal(err)
	}
	other.SetEpoch(1, s.nodes.Topology().Hash())
	ctx := context.Background()
	want(t, s.Transfer(ctx, 10, 20, 1, long), outcome.Committed)
	for _, c := range []string{"c2", "c1", "c2", "c2"} {
		want(t, other.Move(ctx, 10, c, long), outcome.Committed)
	}
	if r := s.Transfer(ctx, 10, 20, 1, long); r.Outcome != outcome.Committed || r.Attempts != 2 || r.Node != "n4" {
		t.Fatalf("%+v; want committed by n4, after n1 has said where the item is", r)
	}
	if r := s.Transfer(ctx, 10, 20, 1, long); r.Outcome != outcome.Committed || r.Attempts != 1 {
		t.Fatalf("%+v; want the place to be known", r)
	}
	if r := other.Read(ctx, 10, long); r.Outcome != outcome.Value || r.Value != 7 {
		t.Fatalf("%+v; want 7", r)
	}
	want(t, s.Move(ctx, 10, "c9", long), outcome.Invalid)
	if v := s.nodes.Violations(); len(v) > 0 {
		t.Errorf("answers about moved items count as violations: %v", v)
	}
	if b := bank.Balance(20); b != 13 {
		t.Errorf("item 20 has %d, want 13", b)
	}
}

// An unknown transfer is resolved at the version that was asked. If the item has moved since,
// it was not executed.
func TestResolveMovedItem(t *testing.T) {
	bank, s := open(t)
	ctx := context.Background()
	want(t, s.Move(ctx, 10, "c2", long), outcome.Committed)
	want(t, s.Read(ctx, 10, long), outcome.Value)
	bank.Decide = func(string, *pb.TransactionRequest) fakebank.Fate { return fakebank.Swallow }
	r := s.Transfer(ctx, 10, 20, 1, long/50)
	want(t, r, outcome.Unknown)
	want(t, s.Move(ctx, 10, "c1", long), outcome.Committed)
	want(t, s.Resolve(ctx, Request{Client: r.Client, Timestamp: r.Timestamp, Epoch: r.Epoch, From: 10}, long), outcome.Aborted)
	if n := len(s.asked); n > 0 {
		t.Errorf("%d places of unknown transfers are kept", n)
	}
}
