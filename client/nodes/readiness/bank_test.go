package readiness

import (
	"testing"
	"time"

	"paxbank/client/input/course"
	pb "paxbank/proto/paxbank/v1"
)

// Without Status.quiet a node is idle if many fast polls, or a few slow ones, found the same log indexes.
func TestStandstill(t *testing.T) {
	var s standstill
	for range idlePolls {
		if s.isLongEnough() {
			t.Fatalf("%d polls are enough", s.polls)
		}
		s.observe("1/1/1")
	}
	if s.observe("1/1/1"); !s.isLongEnough() {
		t.Errorf("%d polls are not enough", s.polls)
	}
	if s.observe("2/1/1"); s.isLongEnough() {
		t.Error("idle after a change")
	}
	s.since = time.Now().Add(-idleTime)
	for range minIdlePolls - 1 {
		if s.observe("2/1/1"); s.isLongEnough() {
			t.Fatalf("%d polls are enough in %s", s.polls, idleTime)
		}
	}
	if s.observe("2/1/1"); !s.isLongEnough() {
		t.Errorf("%d polls in %s are not enough", s.polls, idleTime)
	}
}

func TestOnlyAReplicaThatLacksEntriesIsWorthARead(t *testing.T) {
	for applied, want := range map[uint64]bool{4: true, 5: false} {
		replicas := []*pb.StatusReply{{NodeId: "n1", CommitIndex: 5, AppliedIndex: 5}, {NodeId: "n2", CommitIndex: applied, AppliedIndex: applied}}
		if what, behind := new(IdleTracker).WhatKeepsBusy("c1", replicas); what == "" || behind != want {
			t.Errorf("n2 has applied %d: waits for %q, behind: %t", applied, what, behind)
		}
	}
}

func TestTheReferenceServerUnderADelay(t *testing.T) {
	for _, c := range []struct {
		delay          string
		cross, refused bool
		election       uint32
	}{
		{"0", true, false, 0},
		{"40ms", true, false, 0},
		{"250ms", true, false, 2000},
		{"301ms", false, true, 2408},
		{"1ms,3s", false, false, 480},
		{"1ms,3s", true, true, 480},
	} {
		d, _ := course.ParseDelay(c.delay)
		limits, err := ReferenceLimits(d), CheckReference(d, 5*time.Second, c.cross)
		if limits.GetElectionTimeoutMs() != c.election || (err != nil) != c.refused {
			t.Errorf("%+v: limits %v, error %v", c, limits, err)
		}
	}
}
