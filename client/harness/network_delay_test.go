package harness

import (
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge/result"
	"paxbank/client/record"
)

func TestACallThatWasServedClearsTheDelayForItsLike(t *testing.T) {
	call := func(kind record.CallKind, o outcome.Outcome) record.Call {
		return record.Call{Kind: kind, Outcome: o}
	}
	aborted, committed := call("cross", outcome.Aborted), call("cross", outcome.Committed)
	duringElection, late := aborted, committed
	duringElection.Hindered, late.Resolved = true, true

	for _, c := range []struct {
		why        string
		calls      []record.Call
		waitRanOut bool
		want       bool
	}{
		{"nothing was served", []record.Call{aborted}, false, true},
		{"a like transfer committed", []record.Call{committed, aborted}, false, false},
		{"the same, and a wait ran out", []record.Call{aborted, committed}, true, false},
		{"only one within a cluster did", []record.Call{call("intra", outcome.Committed), aborted}, false, true},
		{"the other lacked money", []record.Call{call("cross", outcome.InsufficientFunds), aborted}, false, true},
		{"the other came late", []record.Call{late, aborted}, false, true},
		{"the other needed no election", []record.Call{committed, duringElection}, false, true},
		{"all were served", []record.Call{committed}, false, false},
		{"all were served, and a wait ran out", []record.Call{committed}, true, true},
	} {
		a := &attempt{record: record.Set{Calls: c.calls}}
		a.verdict.Checks = []result.Check{{Verdict: result.Fail}}
		if c.waitRanOut {
			a.record.Problems = []record.Problem{{Kind: record.NotIdle}}
		}
		if got := showsTimeouts(a); got != c.want {
			t.Errorf("%s: %t, want %t", c.why, got, c.want)
		}
	}
}
