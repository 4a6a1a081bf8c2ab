package operator

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"paxbank/client/record/events"
)

// actOnStall tells of each stall, as an act of paxbank.
func (s *stage) actOnStall(e events.Event) {
	stalled, isStall := e.(Stalled)
	if !isStall {
		return
	}
	facts, limit := stalled.Facts, stalled.Limit
	var processes []string
	for _, p := range facts.Nodes {
		processes = append(processes, fmt.Sprintf("%s %s %q %q", p.ID, p.Role, p.Exception, p.Printed))
	}
	s.act("sees a stall after %q, %s left: %s", facts.Typed, limit.Left.Round(time.Second), strings.Join(processes, ", "))
}

func TestStalls(t *testing.T) {
	const start = "paxbank starts bank\n20s pass\nbank prints \"> \"\npaxbank types \"go\" to bank\n"
	const allLive, noMajority = `1,"(1, 2, 3)",`, `1,"(1, 2, 3)",[n1]`
	for name, test := range map[string]struct{ fields, set, lines string }{
		"it is reported once": {"", allLive, `bank prints "Traceback (most recent call last):\n  File \"bank.py\", line 7, in vote\n    x\nKeyError: 3\nsent\n"
			4500ms pass
			paxbank sees a stall after "go", 55s left: console running "KeyError: 3 (at bank.py:7)" ["sent"]
			50s pass`},
		"new lines put it off, and repeated ones do not": {"", allLive, `bank reads
			3500ms pass
			bank prints "retrying\n"
			3s pass
			bank prints "retrying\n"
			2s pass
			paxbank sees a stall after "go", 51s left: console waits for input "" ["retrying"]`},
		"on_timeout comes before the deadline": {", on_timeout: skip, timeout: 20s", allLive, `4500ms pass
			paxbank sees a stall after "go", 15s left…`},
		"a cluster without a majority may wait": {"", noMajority, "50s pass"},
	} {
		t.Run(name, func(t *testing.T) {
			description := "{start: bank, prompt: '> ', next: go, ask: [db]" + test.fields + "}"
			if err := playWith(t, description+"\n\n"+test.set+"\n\n"+start+test.lines, 0, true); err != nil {
				t.Error(err)
			}
		})
	}
}
