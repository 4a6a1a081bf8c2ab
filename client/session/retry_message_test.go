package session

import "testing"

func TestAFailedNodeDoesNotDrownTheLeadersReason(t *testing.T) {
	r := &retry{s: &Session{}, conns: []*nodeConn{{id: "n1"}, {id: "n2"}}, said: make([]string, 2)}
	r.s.SetLive([]string{"n2"})
	r.op.decides = readDecided
	down := &answer{at: 0, kind: notProcessed, refused: true, message: "disconnected"}
	if r.settledBy(down); r.message != "n1: disconnected" {
		t.Errorf("the only message is %q", r.message)
	}
	r.settledBy(&answer{at: 1, kind: replied, message: "no such key"})
	if r.settledBy(down); r.message != "n2: no such key" {
		t.Errorf("the message is %q", r.message)
	}
}
