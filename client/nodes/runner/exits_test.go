package runner

import (
	"strings"
	"testing"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/record"
)

// crashingBank is a bank whose node processes may exit unexpectedly.
type crashingBank struct {
	*fakebank.Bank
	ended map[string]string
}

func (s *crashingBank) Ended() map[string]string { return s.ended }

// A node that crashes is reported once. Nothing waits for it again, neither at later fault
// commands nor at the end.
func TestCrashedNodeIsNotWaitedFor(t *testing.T) {
	b, r := bank(t, Options{})
	s := &crashingBank{Bank: b}
	r.options.Processes = s
	r.options.Progress = func(text string) {
		if strings.Contains(text, "batch 2") {
			if err := b.Kill("n2"); err != nil {
				t.Error(err)
			}
			s.ended = map[string]string{"n2": "signal: killed"}
		}
	}
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{
		transfer(1, 1, 2, 1), failed(2, "n6"), transfer(3, 2, 3, 1), recovered(4, "n6"), transfer(5, 3, 51, 1), failed(6, "n5"), transfer(7, 51, 1, 1),
	}})
	for i := range res.Calls {
		if res.Calls[i].Outcome != outcome.Committed {
			t.Errorf("%s: %s (%s)", res.Calls[i].Command.Text, res.Calls[i].Outcome, res.Calls[i].Message)
		}
	}
	for _, p := range res.Problems {
		if p.Kind == record.NotIdle || p.Kind == record.NotIdleAtEnd || strings.Contains(p.Text, "timed out") ||
			strings.Contains(p.Text, "rpc error") || strings.Contains(p.Text, "transport") {
			t.Errorf("problem: %s", p.Text)
		}
	}
	if len(res.Crashed) != 1 || res.Crashed["n2"] != "signal: killed" {
		t.Errorf("crashed: %v, want n2 alone", res.Crashed)
	}
}
