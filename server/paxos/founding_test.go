package paxos

import (
	"testing"

	"paxbank/server/ids"
)

func TestFounderDoesNotPassForLostWhileItWrites(t *testing.T) {
	n := New(Config{Self: 1, Nodes: []ids.Node{1, 2}, Disk: 1, ElectionMin: 100 * ms, HeartbeatEvery: 10 * ms, FirstElection: 10 * ms,
		MaxFrameEntries: 1, MaxFrameBytes: 1, MaxInFlight: 1, ChunkBytes: 1, MaxGap: 1}, Stable{}, 1)
	n.SetLive(1, true)
	n.Tick(1)
	for range 2 {
		n.Step(1, 2, &MeetReply{Round: n.meeting.round, Disk: 2, Blank: true})
	}
	n.Step(1, 2, &Meet{Round: 7})
	out := n.Output()
	last := out.Sends[len(out.Sends)-1]
	if reply, ok := last.Message.(*MeetReply); !ok || len(reply.Founders) == 0 || out.Write == 0 || last.After != out.Write {
		t.Errorf("sent %+v after write %d, want the founders after write %d", last.Message, last.After, out.Write)
	}
}
