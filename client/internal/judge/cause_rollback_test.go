package judge

import (
	"slices"
	"strings"
	"testing"
	"time"

	"paxbank/client/internal/judge/mistake"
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
		rival  *mistake.Mistake
	}{
		"a later abort":            {transfer(1, outcome.Aborted), mistake.UndoesOthers},
		"an abort of another item": {transfer(2, outcome.Aborted), nil},
		"a lack of money":          {transfer(1, outcome.InsufficientFunds), nil},
		"a later restart":          {restart(8, "n1", "n2", "n3"), mistake.MemoryLost},
		"an earlier restart":       {restart(1, "n1", "n2", "n3"), nil},
		"a restart of one node":    {restart(8, "n2"), nil},
	} {
		set := interrupted(t, "n7", outcome.Committed, 10, 11)
		tc.change(set)
		c := Judge(set, nil).Causes[0]
		right := c.Name == mistake.NotDebited.Name && c.Line == 2
		if tc.rival != nil {
			blamesPayment := c.Line != 0 || strings.Contains(c.Evidence, "committed, but")
			right = !blamesPayment && slices.Equal(c.Suspects, []string{mistake.NotDebited.Name, tc.rival.Name})
		}
		if !right {
			t.Errorf("%s: %+v", name, c)
		}
	}
}

func TestARestartLosesNoCreditWhoseDecisionWasHeld(t *testing.T) {
	for released, want := range map[bool]*mistake.Mistake{false: mistake.HalfDone, true: mistake.WrongBalance} {
		set := withControl(interrupted(t, "n7", outcome.Committed, 9, 10))
		set.Midflight.Holds = append(set.Midflight.Holds, record.Hold{From: "n1", To: "n4", Start: 2, End: 6})
		if released {
			set.Events = append(set.Events, record.Event{At: 6, Kind: "release"})
		}
		set.Events = append(set.Events, record.Event{At: 8, Kind: "restart", Nodes: []string{"n4", "n5", "n6"}})
		if c := Judge(set, nil).Causes[0]; c.Name != want.Name {
			t.Errorf("released %t: %+v", released, c)
		}
	}
}
