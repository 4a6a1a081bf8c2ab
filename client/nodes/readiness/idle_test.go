package readiness

import (
	"testing"

	pb "paxbank/proto/paxbank/v1"
)

func TestADeposedLeaderHasToCatchUpToo(t *testing.T) {
	successor := &pb.StatusReply{NodeId: "n1", Leader: "n1", Ready: true, CommitIndex: 9, AppliedIndex: 9}
	for applied, want := range map[uint64]bool{7: false, 9: true} {
		deposed := &pb.StatusReply{NodeId: "n2", Leader: "n2", Ready: true, CommitIndex: applied, AppliedIndex: applied}
		for _, leader := range []*pb.StatusReply{successor, deposed} {
			if got := CaughtUp(deposed, leader, []*pb.StatusReply{successor, deposed, nil}); got != want {
				t.Errorf("applied %d, with %s as the leader: %t", applied, leader.NodeId, got)
			}
		}
	}
}

func TestALaterWaitCountsTheStandstillOfAnEarlierOne(t *testing.T) {
	status := func(index uint64) *pb.StatusReply {
		return &pb.StatusReply{NodeId: "n1", LastIndex: index, CommitIndex: index, AppliedIndex: index}
	}
	var earlier IdleTracker
	for range idlePolls + 1 {
		earlier.Observe(status(7))
	}

	for index, want := range map[uint64]bool{7: true, 8: false} {
		var later IdleTracker
		later.GoOnFrom(&earlier)
		later.Observe(status(index))
		if later.isIdle(status(index)) != want {
			t.Errorf("at index %d it is idle: %t", index, !want)
		}
	}
}
