package operator

import (
	"testing"
	"time"

	"paxbank/client/internal/consoles/operator/supervisor"
)

func TestWhatShowsWork(t *testing.T) {
	idle := map[int]time.Duration{1: idleUse}
	for name, c := range map[string]struct {
		now  supervisor.Activity
		want bool
	}{
		"nothing is known":            {supervisor.Activity{}, true},
		"it computes":                 {supervisor.Activity{Used: map[int]time.Duration{1: 2 * idleUse}}, true},
		"it appends to a log":         {supervisor.Activity{Used: idle, Files: 1}, true},
		"the client sends a message":  {supervisor.Activity{Used: idle, Packets: 1, Wakeups: 1}, true},
		"all sleep":                   {supervisor.Activity{Used: idle}, false},
		"only the servers send":       {supervisor.Activity{Used: idle, Packets: 1}, false},
		"the client polls a variable": {supervisor.Activity{Used: idle, Wakeups: 1}, false},
	} {
		if got := showsWork(supervisor.Activity{}, c.now); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
