package harness

import (
	"strings"
	"testing"

	"paxbank/client/support/sandbox"
)

// Every run records how its nodes were sandboxed, also if they were not.
func TestContainment(t *testing.T) {
	for _, c := range []struct {
		impl Implementation
		want string
	}{
		{Implementation{Attach: true}, "unknown: the nodes were started elsewhere"},
		{Implementation{Command: []string{"node"}}, "none: the nodes had the rights of the user who ran them"},
		{Implementation{Command: []string{"node"}, Sandbox: &sandbox.Policy{Mode: sandbox.None}}, "none: the programs had the rights of the user who ran them"},
	} {
		if got := c.impl.Containment(); !strings.HasPrefix(got, c.want) {
			t.Errorf("%+v: %q, want %q", c.impl, got, c.want)
		}
	}
}
