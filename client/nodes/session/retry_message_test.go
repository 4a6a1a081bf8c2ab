package session

import (
	"testing"

	"paxbank/client/nodes/replies"
	pb "paxbank/proto/paxbank/v1"
)

func TestAFailedNodeDoesNotDrownTheLeadersReason(t *testing.T) {
	r := &retry{s: &Session{}, conns: []*nodeConn{{id: "n1"}, {id: "n2"}}, said: make([]string, 2)}
	r.s.SetLive([]string{"n2"})
	r.op.call = replies.Read
	down := &answer{at: 0, kind: notProcessed, refused: true, message: "disconnected"}
	if r.settledBy(down); r.message != "n1: disconnected" {
		t.Errorf("the only message is %q", r.message)
	}
	r.settledBy(&answer{at: 1, kind: replied, message: "no such key"})
	if r.settledBy(down); r.message != "n2: no such key" {
		t.Errorf("the message is %q", r.message)
	}
}

func TestOnlyTheMajorityFailsATransfer(t *testing.T) {
	s := &Session{}
	s.live.Store(&map[string]bool{"n2": true, "n3": true})
	for _, result := range []pb.Result{pb.Result_RESULT_FAILED, pb.Result_RESULT_ABORTED} {
		for at, want := range []bool{false, true} {
			r := &retry{s: s, majority: true, conns: []*nodeConn{{id: "n1"}, {id: "n2"}}, said: make([]string, 2)}
			r.op = operation{first: at + 1}
			if got := r.settledBy(&answer{kind: replied, at: at, result: result, final: true}); got != want || r.unclear {
				t.Errorf("%s from %s: settled %t, unclear %t", result, r.conns[at].id, got, r.unclear)
			}
		}
	}
}
