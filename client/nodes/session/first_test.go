package session

import (
	"context"
	"testing"

	"paxbank/client/input/outcome"
)

// A read goes first to the node that AskFirst names, until that does not answer with a balance.
// Transfers go to the leader all the time.
func TestAskFirst(t *testing.T) {
	_, s := open(t)
	want(t, s.Read(context.Background(), 1, long), outcome.Value)
	s.AskFirst(0, "n3")
	r := s.Read(context.Background(), 1, long)
	want(t, r, outcome.Value)
	if r.Node != "n1" || r.Attempts != 2 {
		t.Errorf("%d attempts, answered by %s; want n3 to be asked first and n1 to answer", r.Attempts, r.Node)
	}
	want(t, s.Transfer(context.Background(), 1, 2, 1, long), outcome.Committed)
	if r = s.Read(context.Background(), 1, long); r.Node != "n1" || r.Attempts != 1 {
		t.Errorf("%d attempts, answered by %s; want n1 to be asked alone, since n3 did not answer", r.Attempts, r.Node)
	}
}
