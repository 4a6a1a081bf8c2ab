package runner

import (
	"strings"
	"testing"
	"time"

	"paxbank/client/input/outcome"
	"paxbank/client/input/testset"
	"paxbank/client/nodes/fakebank"
	"paxbank/client/nodes/launch"
	"paxbank/client/record"
	"paxbank/client/record/events"
)

// crashingBank is a bank whose node processes may exit unexpectedly.
type crashingBank struct {
	*fakebank.Bank
	ended map[string]string
}

func (s *crashingBank) Ended() map[string]string { return s.ended }

// crashInLine3 runs a set in which n2 crashes when the transfer of line 3 is sent.
func crashInLine3(t *testing.T, options Options) record.Set {
	b, r := bank(t, options)
	s := &crashingBank{Bank: b}
	r.options.Processes = s
	r.options.Events = func(e events.Event) {
		shown, _ := e.(events.Progress)
		text := string(shown)
		if strings.HasSuffix(text, "line 3") {
			if err := b.Kill("n2"); err != nil {
				t.Error(err)
			}
			s.ended = map[string]string{"n2": "signal: killed"}
		}
	}
	res := run(t, r, testset.Set{Number: 1, Commands: []testset.Command{
		transfer(1, 1, 2, 1), failed(2, "n6"), transfer(3, 2, 3, 1), recovered(4, "n6"), transfer(5, 3, 51, 1), failed(6, "n5"), transfer(7, 51, 1, 1),
	}})
	if len(res.Crashed) != 1 || res.Crashed["n2"] != "signal: killed" {
		t.Errorf("crashed: %v, want n2 alone", res.Crashed)
	}
	return res
}

func TestCrashEndsTheSet(t *testing.T) {
	res := crashInLine3(t, Options{})
	if len(res.Calls) != 2 || len(res.Set.Commands) != 3 || res.LeftOut != 4 {
		t.Errorf("%d calls of %d commands, and %d left out; want 2 of 3, and 4", len(res.Calls), len(res.Set.Commands), res.LeftOut)
	}
}

// With kept balances the set goes on. A node that crashes is reported once, and nothing waits for it again, neither at
// later fault commands nor at the end.
func TestCrashedNodeIsNotWaitedFor(t *testing.T) {
	res := crashInLine3(t, Options{KeepState: true})
	if len(res.Calls) != 4 || res.LeftOut != 0 {
		t.Errorf("%d calls, and %d commands left out", len(res.Calls), res.LeftOut)
	}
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
}

func TestCrashEndsTheSetAtOnceAndIsRecordedAtItsTrueTime(t *testing.T) {
	b, r := bank(t, Options{})
	r.options.Processes = &crashingBank{Bank: b, ended: map[string]string{"n2": "exit status 1"}}
	set := &record.Set{Events: []record.Event{{At: time.Second}, {At: time.Hour}}}
	parts := r.newParts(set)
	parts.exits.watch()

	r.exits.hear(launch.Exit{Node: "n2", At: r.clock.started.Add(time.Minute), Log: "n2.log"})
	if !parts.loss.endsSet() {
		t.Fatal("the set goes on")
	}

	parts.exits.recordCrashes()
	if event := set.Events[1]; event.At != time.Minute || !strings.Contains(event.Text, "n2 exited") {
		t.Errorf("events: %v", set.Events)
	}
}
