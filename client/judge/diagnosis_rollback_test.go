package judge_test

import (
	"slices"
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/judge"
	"paxbank/client/judge/judgetest"
	"paxbank/client/record"
)

// Item 1 ends with its initial balance, although line 2 has committed a payment.
func TestAPaymentMayHaveBeenRolledBack(t *testing.T) {
	transfer := func(from int64, answer outcome.Outcome) func(*record.Set) {
		return func(s *record.Set) { addTransfer(s, from, 3002, 40, answer) }
	}
	for name, tc := range map[string]struct {
		change func(*record.Set)
		rival  string
	}{
		"a later abort":            {transfer(1, outcome.Aborted), "abort-undoes-others"},
		"an abort of another item": {transfer(2, outcome.Aborted), ""},
		"a lack of money":          {transfer(1, outcome.InsufficientFunds), ""},
	} {
		set := judgetest.Interrupted(t, "n7", outcome.Committed, 10, 11)
		tc.change(set)
		c := judge.Judge(set, nil).Causes[0]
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

// The credit of line 2 is missing, and another transfer of the same kind was paid.
func TestASuspectBesideARollbackKeepsItsPreciseName(t *testing.T) {
	set := withControl(judgetest.Interrupted(t, "n1", outcome.Committed, 9, 10))
	addTransfer(set, 3001, 3, 40, outcome.Aborted)

	want := []string{"decisions-differ", "abort-undoes-others"}
	if c := judge.Judge(set, nil).Causes[0]; !slices.Equal(c.Suspects, want) {
		t.Errorf("want the suspects %v: %+v", want, c)
	}
}
