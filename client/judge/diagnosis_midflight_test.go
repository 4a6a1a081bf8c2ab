package judge_test

import (
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/setting"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestMidflight(t *testing.T) {
	reads := func(value int64) func(*record.Set) {
		return func(s *record.Set) { s.Calls[1].Outcome, s.Calls[1].Value = outcome.Value, value }
	}
	readsAtEnd := func(value int64) func(*record.Set) {
		return func(s *record.Set) {
			s.Audit = []record.AuditRead{{Item: 3001, Reply: outcome.Reply{Outcome: outcome.Value, Value: value, Node: "n4"}}}
		}
	}
	otherFollower := func(events ...record.Event) func(*record.Set) { // whose link is not held
		return func(s *record.Set) {
			s.Midflight.Holds = s.Midflight.Holds[:1]
			for _, e := range events {
				e.Nodes = []string{"n3"}
				s.Events = append(s.Events, e)
			}
		}
	}
	heldLater := func(s *record.Set) { // after the start of the transfer
		s.Events[0].At = 3
		for i := range s.Midflight.Holds {
			s.Midflight.Holds[i].Start = 3
		}
	}
	locked := func(s *record.Set) { s.Nodes[3].Locks = 1 }
	behind := func(s *record.Set) {
		s.Nodes[0].AppliedIndex, s.Nodes[0].Balances, s.Midflight.Lagging = 1, judgetest.Change{1: 10}, []string{s.Nodes[0].ID}
	}
	for i, c := range []struct {
		killed           string
		answer           outcome.Outcome
		sender, receiver int64
		change           func(*record.Set)
		want             string // the verdict, or the cause of a failure
	}{
		{"n1", outcome.Committed, 9, 11, reads(11), "pass"},
		{"n1", outcome.Aborted, 10, 10, nil, "pass"},
		{"n1", outcome.Unknown, 10, 10, nil, "pass"},
		{"n1", outcome.Unknown, 9, 11, reads(10), "pass"},
		{"n4", outcome.Committed, 9, 10, nil, "decisions-differ or vote-before-majority or commit-without-vote or decisions-differ"},
		{"n4", outcome.Committed, 9, 10, heldLater, "decisions-differ"},
		{"n4", outcome.Committed, 9, 10, func(s *record.Set) {
			heldLater(s)
			s.Midflight.Holds = append(s.Midflight.Holds, record.Hold{From: "n1", To: "n4", Start: 1, End: 3})
		}, "decisions-differ or vote-before-majority or commit-without-vote or decisions-differ"},
		{"n1", outcome.Committed, 9, 10, nil, "decisions-differ"},
		{"n1", outcome.Committed, 10, 10, nil, "answer-before-majority"},
		{"n1", outcome.Committed, 10, 10, func(s *record.Set) { s.Midflight.Holds = s.Midflight.Holds[:1] }, "lost-by-new-leader"},
		{"n1", outcome.Committed, 10, 10, otherFollower(record.Event{At: 1, Kind: "kill"}, record.Event{At: 6, Kind: "restart"}), "answer-before-majority"},
		{"n1", outcome.Committed, 10, 10, otherFollower(record.Event{At: 1, Kind: "fail"}, record.Event{At: 6, Kind: "recover"}), "answer-before-majority"},
		{"n1", outcome.Committed, 10, 10, otherFollower(record.Event{At: 1, Kind: "fail"}, record.Event{At: 1, Kind: "recover"}), "lost-by-new-leader"},
		{"n1", outcome.Committed, 10, 10, func(s *record.Set) { s.Nodes[0].Ready = false }, "acknowledged-and-lost"},
		{"n7", outcome.Committed, 10, 10, nil, "acknowledged-and-lost"},
		{"n7", outcome.Committed, 10, 10, func(s *record.Set) { s.Nodes[1].Ready = true }, "acknowledged-and-lost"},
		{"n1", outcome.Unknown, 10, 11, nil, "wrong-balance or credited-although-failed or not-debited"},
		{"n1", outcome.Aborted, 10, 11, nil, "credited-although-failed or commit-before-decision or abort-not-undone"},
		{"n1", outcome.Unavailable, 9, 11, nil, "executed-although-failed"},
		{"n1", outcome.Committed, 8, 12, func(s *record.Set) { s.Midflight.Resent = []int{0} }, "applied-twice or applied-twice-after-resend or applied-twice-after-recovery"},
		{"n7", outcome.Committed, 8, 12, func(s *record.Set) { s.Midflight.Resent, s.Leaders = []int{0}, []string{"n1"} }, "applied-twice-after-resend"},
		{"n1", outcome.Committed, 9, 12, func(s *record.Set) { s.Midflight.Resent = []int{0} }, orRather("credited-twice", "abort-not-undone")},
		{"n1", outcome.Committed, 8, 11, nil, orRather("debited-twice", "not-paid-back")},
		{"n1", outcome.Committed, 10, 11, nil, orRather("not-debited", "undone-too-much")},
		{"n1", outcome.Unknown, 10, 10, reads(11), "read-of-uncommitted"},
		{"n1", outcome.Committed, 9, 11, reads(10), "stale-read"},
		{"n1", outcome.Committed, 9, 11, readsAtEnd(11), "pass"},
		{"n1", outcome.Committed, 9, 11, readsAtEnd(10), "stale-read"},
		{"n1", outcome.Aborted, 10, 10, readsAtEnd(11), "read-of-uncommitted"},
		{"n1", outcome.Committed, 9, 11, readsAtEnd(4), "wrong-read"},
		{"n1", outcome.Aborted, 10, 10, locked, "lock-not-released"},
		{"n1", outcome.Aborted, 10, 10, func(s *record.Set) { locked(s); s.Nodes[3].Prepared = 1 }, "never-finished"},
		{"n1", outcome.Aborted, 10, 10, func(s *record.Set) { locked(s); s.Set.SafetyOnly = true }, "pass"},
		{"n4", outcome.Committed, 9, 10, func(s *record.Set) { s.Set.SafetyOnly = true }, "decisions-differ or vote-before-majority or commit-without-vote or decisions-differ"},
		{"n1", outcome.Aborted, 10, 10, func(s *record.Set) { s.Midflight.Due = []int{1} }, "unavailable-with-majority"},
		{"n1", outcome.Committed, 9, 11, behind, "replicas-differ"},
		{"n1", outcome.Committed, 9, 11, func(s *record.Set) { behind(s); s.Semantics = setting.Lenient }, "pass"},
		{"n1", outcome.Aborted, 10, 10, func(s *record.Set) { s.Problems = []record.Problem{{Kind: record.NotExecuted}} }, "unknown"},
		{"n1", outcome.Aborted, 10, 10, func(s *record.Set) { s.Console = &record.Console{} }, "unknown"},
	} {
		set := withControl(judgetest.Interrupted(t, c.killed, c.answer, c.sender, c.receiver))
		if c.change != nil {
			c.change(set)
		}
		v := judge.Judge(set, nil)
		got := string(v.Verdict)
		if v.Verdict == result.Fail {
			got = withSuspects(v.Causes[0])
		}
		if got != c.want {
			t.Errorf("case %d: %s, want %s: %+v", i, got, c.want, v.Checks[0])
		}
	}
}

func TestEvidenceNamesNoFaultOfAnotherCluster(t *testing.T) {
	set := judgetest.Interrupted(t, "n7", outcome.Committed, 9, 11)
	set.Calls[1].Outcome, set.Calls[1].Value = outcome.Value, 10
	const want = "a read of item 3001 returns 10 on n5, expected 11"
	if got := judge.Judge(set, nil).Causes[0].Evidence; got != want {
		t.Errorf("evidence: %s", got)
	}
}

func TestEvidenceNamesAResend(t *testing.T) {
	set := judgetest.Interrupted(t, "n1", outcome.Aborted, 9, 11)
	set.Calls[0].Attempts, set.Midflight.Resent = 1, []int{0}
	if got := judge.Judge(set, nil).Causes[0].Evidence; !strings.Contains(got, "(it was sent again)") {
		t.Errorf("evidence: %s", got)
	}
}

func TestLagIsNoEvidenceIfACurrentNodeHasTheSameBalance(t *testing.T) {
	for _, applied := range [][2]uint64{{1, 1}, {1, 2}, {2, 1}} {
		set := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 11)
		for i, index := range applied { // n5 and n6
			set.Nodes[3+i].AppliedIndex, set.Nodes[3+i].Balances = index, map[int64]int64{3001: 10}
		}
		got := judge.Judge(set, nil).Causes[0]
		if bothBehind := applied == [2]uint64{1, 1}; strings.Contains(got.Title, "is behind") != bothBehind {
			t.Errorf("with %v entries applied: %+v", applied, got)
		} else if bothBehind && !strings.Contains(got.Evidence, "on n5 n6") {
			t.Errorf("not all nodes that are behind are named: %+v", got)
		}
	}
}

func TestTwoFinalOutcomesAreNoInvalidResult(t *testing.T) {
	set := judgetest.Interrupted(t, "n1", outcome.Committed, 9, 11)
	const stored = "all sends of a request have the same final outcome"
	set.Violations = []outcome.Violation{{Node: "n2", Call: "Submit", Field: "result", Got: "insufficient_funds", Rule: stored, Count: 1}}
	if got := judge.Judge(set, nil).Causes[0].Title; got != "a request gets two different final outcomes" {
		t.Errorf("title: %s", got)
	}
}
