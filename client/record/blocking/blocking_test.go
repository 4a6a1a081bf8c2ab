package blocking

import (
	"testing"

	"paxbank/client/input/outcome"
)

const c1, c2 = 0, 1

func transfer(answer outcome.Outcome) Transfer {
	return Transfer{Sender: 1, Receiver: 101, Coordinator: c1, Participant: c2, Outcome: answer, Sends: 1}
}

// without returns the situation in which one cluster has no majority.
func without(lost int) Situation {
	return Situation{Reaches: func(_, other int) bool { return other != lost }, Lenient: true}
}

func TestWhatAClusterMayKeep(t *testing.T) {
	strict, mayBlock := without(c2), without(c2)
	strict.Lenient, mayBlock.CoordinatorMayBlock = false, true
	blocked := Allowance{Item: 101, Lock: true, Prepared: true, Balance: true}

	for name, tc := range map[string]struct {
		situation Situation
		cluster   int
		answer    outcome.Outcome
		want      Allowance
	}{
		"a coordinator that reaches its participant": {without(-1), c1, outcome.Unknown, Allowance{}},
		"a participant that reaches its coordinator": {without(-1), c2, outcome.Unknown, Allowance{}},

		"a coordinator without an outcome":  {without(c2), c1, outcome.Unknown, Allowance{Item: 1, MustDecide: true, Decision: true}},
		"a coordinator that has committed":  {without(c2), c1, outcome.Committed, Allowance{Item: 1, Lock: true, Decision: true}},
		"a coordinator that has aborted":    {without(c2), c1, outcome.Aborted, Allowance{Item: 1, Lock: true, Decision: true}},
		"a sender without money":            {without(c2), c1, outcome.InsufficientFunds, Allowance{Item: 1, Decision: true}},
		"a coordinator by the strict rules": {strict, c1, outcome.Aborted, Allowance{Item: 1, Decision: true}},

		"a course that lets it block": {
			mayBlock, c1, outcome.Unknown, Allowance{Item: 1, Lock: true, Prepared: true, Balance: true, Decision: true},
		},
		"an answer binds it in such a course too": {mayBlock, c1, outcome.Aborted, Allowance{Item: 1, Lock: true, Decision: true}},

		"a participant without its coordinator": {without(c1), c2, outcome.Unknown, blocked},
		"a participant that misses the abort":   {without(c1), c2, outcome.Aborted, blocked},
		"a transfer that has had no effect":     {without(c1), c2, outcome.Unavailable, Allowance{Item: 101, Lock: true, Prepared: true}},
		"an invalid transfer":                   {without(c1), c2, outcome.Invalid, Allowance{}},
		"a cluster that takes no part":          {without(c1), 2, outcome.Unknown, Allowance{}},
	} {
		if got := tc.situation.Allowed(tc.cluster, transfer(tc.answer)); got != tc.want {
			t.Errorf("%s: %+v, want %+v", name, got, tc.want)
		}
	}
}

func TestEverySendCanLeaveARecord(t *testing.T) {
	resent := transfer(outcome.Unknown)
	resent.Sends = 3

	limits := without(c1).Limits(c2, []Transfer{transfer(outcome.Aborted), resent})
	if limits.Prepared != 4 || limits.UndoRecords != 4 || limits.Decided != 0 || len(limits.Locked) != 1 {
		t.Errorf("%+v", limits)
	}
}
