package judge

import (
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/outcome"
	"paxbank/client/record"
)

// Item 1 ends with its initial balance, although line 2 has committed a payment.
func TestAPaymentMayHaveBeenRolledBack(t *testing.T) {
	transfer := func(from int64, answer outcome.Outcome) func(*record.Set) {
		return func(s *record.Set) { addTransfer(s, from, 3002, 40, answer) }
	}
	restart := func(at time.Duration, nodes ...string) func(*record.Set) {
		return func(s *record.Set) { s.Events = append(s.Events, record.Event{At: at, Kind: "restart", Nodes: nodes}) }
	}
	for name, tc := range map[string]struct {
		change func(*record.Set)
		rival  string
	}{
		"a later abort":            {transfer(1, outcome.Aborted), "abort-undoes-others"},
		"an abort of another item": {transfer(2, outcome.Aborted), ""},
		"a lack of money":          {transfer(1, outcome.InsufficientFunds), ""},
		"a later restart":          {restart(8, "n1", "n2", "n3"), "state-lost"},
		"an earlier restart":       {restart(1, "n1", "n2", "n3"), ""},
		"a restart of one node":    {restart(8, "n2"), ""},
	} {
		set := interrupted(t, "n7", outcome.Committed, 10, 11)
		tc.change(set)
		c := Judge(set, nil).Causes[0]
		right := c.Name == "not-debited" && c.Line == 2
		if tc.rival != "" {
			blamesPayment := c.Line != 0 || strings.Contains(c.Evidence, "committed, but")
			right = !blamesPayment && slices.Equal(c.Suspects, []string{"not-debited", tc.rival})
		}
		if !right {
			t.Errorf("%s: %+v", name, c)
		}
	}
}

func TestARestartLosesNoCreditWhoseDecisionWasHeld(t *testing.T) {
	for released, want := range map[bool]string{false: "decisions-differ", true: "wrong-balance"} {
		set := withControl(interrupted(t, "n7", outcome.Committed, 9, 10))
		set.Midflight.Holds = append(set.Midflight.Holds, record.Hold{From: "n1", To: "n4", Start: 2, End: 6})
		if released {
			set.Events = append(set.Events, record.Event{At: 6, Kind: "release"})
		}
		set.Events = append(set.Events, record.Event{At: 8, Kind: "restart", Nodes: []string{"n4", "n5", "n6"}})
		if c := Judge(set, nil).Causes[0]; c.Name != want {
			t.Errorf("released %t: %+v", released, c)
		}
	}
}
